// A grade for other tools: the JSON of `--json`, JUnit XML, and Gradescope's results.json.
#pragma once

#include "common/formats/json.hpp"
#include "common/grading/grade.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace dsys::grading {

// The machine-readable reports that were requested.
struct ReportOptions {
  bool json = false;       // on standard output, instead of the text report
  std::string junit;       // a file to write; empty: none
  std::string gradescope;  // a file to write, or a folder for a class; empty: none
};

constexpr std::string_view xml_head = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n";

Json grade_json(const Graded& graded);

// Of a student of a class; without a name, of the only program.
std::string junit_suite(const Graded& graded, const std::vector<std::string>& stories,
                        const std::string& student);

Json gradescope_json(const Graded& graded, const std::vector<std::string>& stories);

}  // namespace dsys::grading
