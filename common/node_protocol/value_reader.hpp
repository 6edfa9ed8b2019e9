// Reads described values from JSON, using the table of their type: the inverse of
// common/trace/value_text.hpp. An error names the location of the mismatch and what was expected.
#pragma once

#include "common/core/any_value.hpp"
#include "common/formats/json_view.hpp"
#include "common/node_protocol/protocol_types.hpp"

#include <cstddef>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::node_protocol {

// "AppendEntries.entries[0].term must be a whole number from 0, not \"x\"".
class BadValue : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Reads lines of JSON. What it gives is good until it reads again, and as long as the line.
class LineReader {
 public:
  // Throws BadValue that says why it is none, or where it stops being JSON.
  JsonView read(std::string_view line);

 private:
  JsonReader reader_{Syntax::json};
};

// A value as it may be repeated in a message: shortened.
std::string shown(const JsonView& value);

class ValueReader {
 public:
  ValueReader() = default;
  explicit ValueReader(const Vocabulary& vocabulary) : vocabulary_(&vocabulary) {}

  // An object with `type` and the fields of that type, which must be in the family. `what` is what
  // it should be: "a message".
  SharedValue read_any(const JsonView& json, const TypeList& type_list, std::string_view what);

  // An object with the fields of the family's only type.
  SharedValue read_only(const JsonView& json, const TypeList& type_list);

 private:
  struct Step {
    std::string_view name;
    std::size_t index = 0;
  };

  std::size_t named_type(const JsonView& json, std::span<const Type* const> types,
                         std::string_view what) const;
  void read_tagged(const JsonView& json, const Type& type, void* value);
  // `beside` names a member that may be there and is no field; empty: none may.
  void read_fields(const JsonView& json, const Type& structure, void* value,
                   std::string_view beside);
  void read(const JsonView& json, const Type& type, void* value);
  void read_list(const JsonView& json, const Type& type, void* list);
  void read_integer(const JsonView& json, const Type& type, void* value) const;
  void read_enumerator(const JsonView& json, const Type& type, void* value) const;
  NodeId read_node(const JsonView& json) const;

  // Names the first member that is none of the fields.
  [[noreturn]] void refuse_unknown(const JsonView& json, const Type& structure,
                                   std::string_view beside) const;
  std::string place() const;
  [[noreturn]] void refuse(std::string_view right, const JsonView& found) const;

  bool may_use(const Type& type) const {
    return vocabulary_ == nullptr || vocabulary_->empty() || vocabulary_->contains(type.name);
  }

  const Vocabulary* vocabulary_ = nullptr;
  std::vector<Step> path_;
};

}  // namespace dsys::node_protocol
