// A value as people and programs write it, in JSON or EDN: read once, and looked at in the text
// where it stands. Tags of EDN other than #inst and #uuid are passed over: what is tagged counts.
// For what comes by the million: lines of histories and of programs under test.
//
//   JsonReader reader(Syntax::json);
//   if (reader.read(R"({"f":"read"})", true) == JsonReader::Found::whole) {
//     reader.view().member("f")->word();
//   }
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys {

enum class Syntax : std::uint8_t { json, edn };

enum class JsonKind : std::uint8_t {
  null,
  boolean,
  number,
  text,
  name,  // a keyword or symbol of EDN
  list,
  set,
  map,
};

enum class EdnTag : std::uint8_t { none, instant, uuid };

// A part of a text, and behind it the parts within it.
struct JsonToken {
  JsonKind kind = JsonKind::null;
  bool has_escapes = false;    // a text in which \ stands for something
  EdnTag tag = EdnTag::none;   // of a text
  std::uint32_t size = 0;      // of a list or set its elements, of a map keys and values together
  std::uint32_t length = 1;    // this part and all parts within it
  std::string_view written{};  // of a text: without its quotes
};

// Valid as long as the reader's text, and until it reads again.
class JsonView {
 public:
  class Iterator {
   public:
    explicit Iterator(const JsonToken* part) : part_(part) {}
    JsonView operator*() const { return JsonView(part_); }
    Iterator& operator++() {
      part_ += part_->length;
      return *this;
    }
    bool operator==(const Iterator&) const = default;

   private:
    const JsonToken* part_;
  };

  explicit JsonView(const JsonToken* part) : part_(part) {}

  JsonKind kind() const { return part_->kind; }
  bool is_null() const { return kind() == JsonKind::null; }
  bool is_list() const { return kind() == JsonKind::list || kind() == JsonKind::set; }
  bool is_scalar() const { return kind() < JsonKind::list; }

  // What is within a list, a set or a map; keys and values of a map take turns.
  std::size_t size() const { return part_->size; }
  Iterator begin() const { return Iterator(part_ + 1); }
  Iterator end() const { return Iterator(part_ + part_->length); }
  JsonView operator[](std::size_t place) const;

  // Of a map; none if it is no map, or has no such member.
  std::optional<JsonView> member(std::string_view name) const;

  // A text, or a name without its colon: "read" in JSON is :read in EDN. Empty for anything else.
  std::string_view word() const;
  std::optional<std::int64_t> integer() const;
  std::optional<std::uint64_t> unsigned_number() const;
  bool is_true() const { return kind() == JsonKind::boolean && part_->written == "true"; }

  // Of a text such as "2026-01-31" or "2026-01-31T12:00:00.5+01:00": nanoseconds since 1970.
  std::optional<std::int64_t> instant() const;

  // A text without its escapes; empty for anything else.
  std::string unescaped() const;
  bool is_text(std::string_view text) const;

  // As it stands there, a text with its quotes.
  std::string_view source() const;

  // In one line, as JSON where JSON has such a value. Values that are equal have the same text, in
  // whatever order a map or a set was written.
  std::string text() const;

  // The same without a copy, if it stands there as it is; else it is put into `room`.
  std::string_view text(std::string& room) const;

 private:
  void add_text(std::string& text) const;
  void add_number(std::string& text) const;
  void add_tagged(std::string& text) const;
  void add_parts(std::string& text) const;

  const JsonToken* part_;
};

class JsonReader {
 public:
  enum class Found : std::uint8_t {
    whole,
    unfinished,  // the text ends within the value, and there may be more of it
    fault,       // see complaint()
  };

  explicit JsonReader(Syntax syntax) : syntax_(syntax) {}

  // Reads the value that the text begins with. `is_all`: nothing comes after the text.
  Found read(std::string_view text, bool is_all);

  JsonView view() const { return JsonView(parts_.data()); }
  std::size_t length() const { return at_; }                   // of the text that was read
  const std::string& complaint() const { return complaint_; }  // a predicate: "is no JSON"

 private:
  Found value(unsigned depth);
  Found json_value(unsigned depth);
  Found json_list(unsigned depth);
  Found json_map(unsigned depth);
  Found json_separator(char end, bool& is_over);
  Found json_scalar();
  Found edn_value(unsigned depth);
  Found edn_tagged(unsigned depth);
  Found edn_with_tag(unsigned depth);
  Found edn_list(JsonKind kind, char end, unsigned depth);
  Found edn_scalar();
  Found quoted();
  Found token(std::string_view& written);

  bool at_end() const { return at_ == text_.size(); }
  void pass_space() {  // mostly there is none
    const char next = at_end() ? '"' : text_[at_];
    if (next <= ' ' || (syntax_ == Syntax::edn && (next == ',' || next == ';'))) pass_all_space();
  }
  void pass_all_space();
  JsonToken& add(JsonKind kind, std::string_view written = {}) {
    JsonToken& part = parts_.emplace_back();  // and filled where it stays
    part.kind = kind;
    part.written = written;
    return part;
  }
  void close(std::size_t part, std::size_t from, std::uint32_t size);
  Found ended() { return is_all_ ? no_value() : Found::unfinished; }
  Found no_value();
  Found refuse(std::string complaint);

  Syntax syntax_;
  std::string_view text_;
  bool is_all_ = false;
  std::size_t at_ = 0;
  std::vector<JsonToken> parts_;
  std::string complaint_;
};

}  // namespace dsys
