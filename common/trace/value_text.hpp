// Described values as text and as JSON, by the table of their type.
//
//   RequestVote term=1 last_log_index=0        {"type":"RequestVote","term":1,"last_log_index":0}
//
// This runs for every event, so it appends to a string and builds no Json. To put its output into a
// document, use Json::raw.
#pragma once

#include "common/core/type.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace dsys {

// A JSON string with quotes, for the per-event writers. Bytes that are not UTF-8 are replaced.
std::string json_quoted(std::string_view text);

// A value as a field shows it. Long lists are cut in texts, never in JSON.
void append_text(std::string& out, const Value& value);
void append_json(std::string& out, const Value& value);

// "term=1 voted_for=n2": the fields of a struct. Blank ones are left out: an empty list or string,
// nobody, none.
void append_fields_text(std::string& out, const Value& structure);

// {"type":"RequestVote","term":1}
void append_tagged_json(std::string& out, const Value& structure);

// The text of one field of a struct, or of a struct within it; nothing if it has no such field.
std::optional<std::string> field_text(const Value& structure, std::string_view field_name);

std::string fields_text(const Value& structure);
std::string fields_json(const Value& structure);

}  // namespace dsys
