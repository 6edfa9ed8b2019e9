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

void walk(const Datum& datum) {
  (void)datum.word();
  (void)datum.whole_number();
  if (datum.is_scalar()) return;
  for (const Datum part : datum) walk(part);
}

}  // namespace

void fuzz(std::string_view text) {
  DatumReader reader(syntax);
  const auto found = reader.read(text, true);
  expect(found != DatumReader::Found::unfinished);
  if (found == DatumReader::Found::fault) return expect(!reader.complaint().empty());
  walk(reader.datum());
  const std::string said = reader.datum().text();
  if (syntax == Syntax::json) {  // EDN may say what JSON has no value for
    DatumReader again(syntax);
    expect(again.read(said, true) == DatumReader::Found::whole && again.datum().text() == said);
  }
  // A pipe gives it in parts: none of them is taken for a whole with another meaning.
  DatumReader part(syntax);
  if (part.read(text.substr(0, reader.length() / 2), false) == DatumReader::Found::whole) {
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
