#include "common/formats/table/sample.hpp"

#include "common/core/text.hpp"
#include "common/formats/table/frame.hpp"
#include "common/formats/table/input.hpp"
#include "common/formats/table/words.hpp"

#include <utility>

namespace dsys::table {
namespace {

constexpr std::size_t sampled_max = 200;  // rows
constexpr std::size_t prompt_max = 3;     // rows above a rule: a query, and the head

// Excel's way: a first line such as "sep=;".
std::optional<char> separator_declared(std::string_view text) {
  text = without_mark(text);
  const bool declares = text.starts_with("sep=") && text.find_first_of("\r\n") == 5;
  return declares ? std::optional(text[4]) : std::nullopt;
}

// Dashes may be a key as well. A frame begins at the top, and has corners or underlines a name.
bool begins_frame(std::string_view rule, Rows above) {
  if (above.size() > prompt_max) return false;
  if (rule.find_first_not_of("-=") != std::string_view::npos) return true;
  if (above.empty()) return false;
  const std::string_view name = above.back().line;
  return column_called(name) == Column::key ||
         (rule.size() >= name.size() && std::none_of(name.begin(), name.end(), is_digit));
}

// False if the line is no part of a frame.
bool take_frame(std::string_view line, Sample& sample) {
  if (is_footer(line)) return sample.has_frame || line.starts_with('(');
  if (!is_rule(line)) return false;
  const bool is_lid = !sample.has_frame && (line.starts_with('+') || line.starts_with("┌"));
  sample.has_frame = sample.has_frame || begins_frame(trimmed(line), sample.rows);
  const bool is_at_top = !sample.rows.empty() && sample.rows.size() <= prompt_max;
  if (sample.has_frame && is_at_top && !is_lid && !sample.underlined) {
    sample.underlined = sample.rows.size() - 1;
  }
  return sample.has_frame;
}

}  // namespace

Sample sample_of(std::string_view text, char separator) {
  Sample sample{.separator = separator};
  Fields fields;
  const bool skips_first = separator_declared(text).has_value();
  for (std::size_t number = 1; sample.rows.size() < sampled_max; ++number) {
    const std::size_t end = text.find('\n');
    if (end > line_max) break;
    std::string_view line = without_mark(text.substr(0, end));
    text.remove_prefix(end + 1);
    if ((number == 1 && skips_first) || take_frame(line, sample)) continue;
    if (sample.has_frame || is_rule(text.substr(0, text.find('\n')))) line = without_borders(line);
    const bool is_remark = is_comment(line) || (line.starts_with('#') && sample.rows.empty() &&
                                                separator != no_separator);
    (void)fields.split(line.substr(is_remark ? 1 : 0), separator);
    Row row{.number = number,
            .line = trimmed(line),
            .fields = {fields.all().begin(), fields.all().end()},
            .width = fields.all().size(),
            .follows_gap = sample.rows.empty() || sample.rows.back().number + 1 < number};
    while (!row.fields.empty() && row.fields.back().empty()) row.fields.pop_back();
    if (row.fields.empty()) continue;
    if (is_remark && sample.rows.empty()) sample.comments.push_back(row);
    if (!is_comment(line)) sample.rows.push_back(std::move(row));
  }
  if (sample.underlined == sample.rows.size() - 1) sample.underlined.reset();  // the bottom rule
  return sample;
}

std::vector<Sample> samples_of(std::string_view text, std::optional<char> separator) {
  if (!separator) separator = separator_declared(text);
  if (separator) return {sample_of(text, *separator), sample_of(text, no_separator)};
  std::vector<Sample> samples;
  for (const char one : {',', '\t', ';', '|', no_separator, blanks}) {
    samples.push_back(sample_of(text, one));
  }
  return samples;
}

}  // namespace dsys::table
