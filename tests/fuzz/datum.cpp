// Values of histories, in EDN or in JSON as the build says, and lines of programs.
#include "common/formats/json.hpp"
#include "common/formats/json_view.hpp"
#include "common/node_protocol/value_reader.hpp"
#include "tests/fuzz/fuzz.hpp"

#include <string>
#include <string_view>

namespace dsys {
namespace {

constexpr Syntax syntax = Syntax::FUZZED_SYNTAX;

void walk(const JsonView& view) {
  (void)view.word();
  (void)view.integer();
  if (view.is_scalar()) return;
  for (const JsonView part : view) walk(part);
}

}  // namespace

void fuzz(std::string_view text) {
  JsonReader reader(syntax);
  const auto found = reader.read(text, true);
  expect(found != JsonReader::Found::unfinished);
  if (found == JsonReader::Found::fault) return expect(!reader.complaint().empty());
  walk(reader.view());
  const std::string said = reader.view().text();
  if (syntax == Syntax::json) {  // EDN may say what JSON has no value for
    JsonReader again(syntax);
    expect(again.read(said, true) == JsonReader::Found::whole && again.view().text() == said);
  }
  // A pipe gives it in parts: none of them is taken for a whole with another meaning.
  JsonReader part(syntax);
  if (part.read(text.substr(0, reader.length() / 2), false) == JsonReader::Found::whole) {
    expect(part.length() <= reader.length());
  }
  JsonFault fault;
  const bool is_json = parse_strictly(text, fault).has_value();
  expect(is_json || !fault.complaint.empty());
  // The quick way to read what programs print knows the same JSON; only that parser passes over a
  // mark at the beginning, and ends at a zero.
  const bool is_odd = text.starts_with("\xEF\xBB\xBF") || text.find('\0') != text.npos;
  try {
    (void)node_protocol::LineReader().read(text);
    expect(is_json);
  } catch (const node_protocol::BadValue&) {
    expect(!is_json || is_odd);
  }
}

}  // namespace dsys
