// What students have handed in, as it lies in a teacher's folders.
#pragma once

#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::grading {

struct Student {
  std::string name;  // printable, and no other student's
  std::filesystem::path folder;
  std::filesystem::path kit{};  // the folder with the dsys.json, which may lie deeper
  std::string complaint{};      // why there is nothing to grade
};

struct Roster {
  std::vector<Student> students;
  std::vector<std::string> left_out;  // files that are nobody's work
};

// Whether this is no kit, and folders in it hold some.
bool is_class_folder(const std::string& folder);

// A kit that a student has unpacked into a class's folder would hide the class. That is said; if
// a class is meant, by UsageError.
void mind_kits_within(const std::string& folder, bool means_class);

// What stands in it; or in its only folder, if an archive of the class has added that.
std::vector<std::string> entries_of_class(const std::string& folder);

// Each entry is a student's folder, or a file. Those that dsys itself writes are passed over.
// Throws UsageError if one is not there, or none is a student's.
Roster roster_of(std::string_view problem, const std::vector<std::string>& entries,
                 const std::vector<std::string>& written);

// Of the kits in and below these folders.
std::optional<std::string> commonest_problem(const std::vector<std::string>& folders);

// The students' folders, and those in which they lie.
std::set<std::filesystem::path> folders_of(const Roster& roster);

// Links are copied as links. Throws UsageError if it is too large, or cannot be read.
void copy_kit(const std::filesystem::path& kit, const std::filesystem::path& copy);

}  // namespace dsys::grading
