#include "common/formats/table/layout.hpp"

#include "common/core/error.hpp"
#include "common/core/text.hpp"
#include "common/formats/table/sample.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <utility>

namespace dsys::table {
namespace {

constexpr std::size_t title_max = 30;  // rows above a head

template <typename Test>
std::size_t rows_that(Rows rows, const Test& test) {
  return static_cast<std::size_t>(std::count_if(rows.begin(), rows.end(), test));
}

// A title, a sum or a broken line must not change what a file is taken for.
template <typename Test>
bool most_rows(Rows rows, const Test& test) {
  return !rows.empty() && 3 * rows_that(rows, test) >= 2 * rows.size();
}

// A number, a date, a time of day or an address: no name of a column.
bool is_numeric(std::string_view field) {
  return std::any_of(field.begin(), field.end(), is_digit) &&
         field.find_first_not_of("0123456789.,:/+-eETZ[] ") == std::string_view::npos;
}

bool has_number(const Row& row) {
  return std::any_of(row.fields.begin(), row.fields.end(), is_numeric);
}

// Whether the field shows that it is a value of this column. Of a key nothing does.
bool is_value_of(Column column, std::string_view field, const LayoutRequest& request) {
  if (column == Column::key || column == Column::ignored) return false;
  if (column == Column::time) return std::any_of(field.begin(), field.end(), is_digit);
  if (column != Column::operation) return is_numeric(field);
  return operation_called(field) ||
         std::count(request.operations.begin(), request.operations.end(), plain_name(field)) > 0;
}

// --- A head ---

struct Head {
  const Sample* sample = nullptr;
  const Row* row = nullptr;
  std::size_t known = 0;  // names; 0: there is no head
};

bool is_plain_word(const Row& row) {
  return row.line.find_first_of("0123456789:/@.") == std::string_view::npos;
}

// As `cat` leaves a head: it is the first line, and wherever it stands other rows follow.
// Among other words, a `name` or a `path` that comes again is rather one of them.
bool heads_each_piece(Rows rows, const Row& head) {
  const std::size_t copies = rows_that(rows, [&](const Row& row) { return row.line == head.line; });
  const bool is_technical = plain_name(head.fields[0]) == "key" || head.line.ends_with("_id");
  if (copies > 1 && !is_technical && rows_that(rows, is_plain_word) > copies) return false;
  const auto are_both = [&](const Row& one, const Row& next) {
    return one.line == head.line && next.line == head.line;
  };
  return rows.front().number == head.number && rows.back().line != head.line &&
         std::adjacent_find(rows.begin(), rows.end(), are_both) == rows.end();
}

// A word such as `id` may be a key as well. As a name it stands above the rows, and only there.
bool is_lone_name(const Sample& sample, const Row& row, std::size_t place) {
  const auto repeats = [&](const Row& other) {
    return other.field(place) == row.field(place) && (row.width == 1 || other.line != row.line);
  };
  const auto is_like_and_above = [&](const Row& other) {
    return other.number < row.number && other.fields.size() >= row.fields.size();
  };
  const Rows below = sample.below(row.number);
  if (rows_that(below, repeats) > 0) return row.width == 1 && heads_each_piece(sample.rows, row);
  // "key lime" above "new york" is no head; "key hits" above "a 7" is.
  if (sample.separator == blanks && !most_rows(below, has_number)) return false;
  if (sample.underlined) return sample.rows[*sample.underlined].number == row.number;
  return row.follows_gap || rows_that(sample.rows, is_like_and_above) == 0;
}

// 0 if the row is no head.
std::size_t names_known(const Sample& sample, const Row& row) {
  if (row.width == 1 && sample.separator != no_separator) return 0;
  std::size_t known = 0;
  std::optional<std::size_t> key;
  for (std::size_t i = 0; i < row.fields.size(); ++i) {
    const Column column = column_called(row.fields[i]);
    known += column == Column::ignored ? 0 : 1;
    if (column == Column::key) key = i;
  }
  if (!key) return 0;
  // A sentence may have such words too, but the rows below do not have its length.
  const Rows below = sample.below(row.number);
  const bool may_be_prose = sample.separator == blanks || is_comment(row.line);
  const auto is_as_wide = [&](const Row& other) { return other.width == row.width; };
  if (may_be_prose && !below.empty() && rows_that(below, is_as_wide) == 0) return 0;
  if (known > 1) return known;
  if (is_comment(row.line) && (row.width == 1 || sample.separator == blanks)) return 0;
  if (has_number(row)) return 0;
  return is_lone_name(sample, row, *key) ? 1 : 0;
}

Head head_of(const std::vector<Sample>& samples) {
  Head best;
  for (const Sample& sample : samples) {
    const Rows first = Rows(sample.rows).first(std::min(title_max, sample.rows.size()));
    for (const Rows rows : {first, Rows(sample.comments)}) {
      for (const Row& row : rows) {
        const std::size_t known = names_known(sample, row);
        if (known > best.known) best = {&sample, &row, known};
      }
    }
  }
  return best;
}

// A column's own name goes before its synonyms, and a `type` of images is no operation.
Column column_at(const Head& head, std::size_t place, const LayoutRequest& request) {
  const std::vector<std::string>& names = head.row->fields;
  const Column column = column_called(names[place]);
  const auto is_own = [&](const std::string& name) {
    return plain_name(name) == plain_name(name_of(column));
  };
  if (is_own(names[place])) return column;
  if (std::any_of(names.begin(), names.end(), is_own)) return Column::ignored;
  if (column == Column::key || plain_name(names[place]) == "op") return column;
  const auto fits = [&](const Row& row) {
    const bool may_be_data_type =
        plain_name(names[place]) == "type" && plain_name(row.field(place)) == "set";
    return !may_be_data_type && is_value_of(column, row.field(place), request);
  };
  return rows_that(head.sample->below(head.row->number), fits) > 0 ? column : Column::ignored;
}

Layout layout_by_head(const Head& head, const LayoutRequest& request) {
  Layout layout{.separator = head.sample->separator,
                .columns = request.columns,
                .names = head.row->fields,
                .lines_above = head.row->number};
  for (std::size_t i = 0; request.columns.empty() && i < layout.names.size(); ++i) {
    layout.columns.push_back(column_at(head, i, request));
  }
  layout.columns.resize(std::max(layout.columns.size(), head.row->width), Column::ignored);
  layout.names.resize(layout.columns.size());
  return layout;
}

void refuse_rival_names(const Layout& layout, const Input& input) {
  std::string choice;
  std::string rivals;
  for (std::size_t i = 0; i < layout.columns.size(); ++i) {
    const Column column = layout.columns[i];
    const auto first = static_cast<std::size_t>(
        std::find(layout.columns.begin(), layout.columns.end(), column) - layout.columns.begin());
    const bool is_rival = first < i && column != Column::ignored && layout.names[i] != "size" &&
                          (column != Column::time || layout.has(Column::ttl));
    choice += fmt::format("{}{}", i == 0 ? "" : ",", is_rival ? "-" : name_of(column));
    if (!is_rival) continue;
    rivals = fmt::format("both {} and {} may be the {}", in_quotes(layout.names[first]),
                         in_quotes(layout.names[i]), name_of(column));
  }
  if (rivals.empty()) return;
  input.refuse(fmt::format("{}; say which: --columns {} would take the first", rivals, choice));
}

// --- No head ---

bool has_columns(const Sample& sample) {
  return most_rows(sample.rows, [](const Row& row) { return row.fields.size() > 1; });
}

// "New York", "user 7" and "tenant|7" are keys, and in a list of keys so is "Smith, John".
bool is_surely_table(const Sample& sample, Use use) {
  if (!has_columns(sample)) return false;
  if (sample.has_frame && sample.separator == '|') return true;
  const bool is_common_in_keys = sample.separator == blanks || sample.separator == '|';
  if (!is_common_in_keys && use == Use::requests) return true;
  const auto has_value = [&](const Row& row) {
    if (is_common_in_keys && row.fields.size() < 3) return is_numeric(row.fields[0]);
    return has_number(row);
  };
  const auto writes = [](const Row& row) {
    return operation_called(row.field(0)) == Operation::set ||
           operation_called(row.field(1)) == Operation::set;
  };
  const auto operates = [](const Row& row) {
    return operation_called(row.field(0)) || operation_called(row.field(1));
  };
  return most_rows(sample.rows, has_value) ||
         (most_rows(sample.rows, operates) && rows_that(sample.rows, writes) > 0);
}

// Else it is a title, or a head in unknown words.
bool is_data(const Row& row, const Layout& layout, const LayoutRequest& request) {
  std::size_t values = 0;
  bool has_name = false;
  for (std::size_t i = 0; i < layout.columns.size(); ++i) {
    const Column column = layout.columns[i];
    values += is_value_of(column, row.field(i), request) ? 1 : 0;
    if (column == Column::ignored || row.field(i).empty()) continue;
    const bool takes_words = column == Column::key || column == Column::operation;
    has_name = has_name || !takes_words || column_called(row.field(i)) == column;
  }
  return row.width < layout.fields_min() ? values > 1 : values > 0 || !has_name;
}

// If no row fits, none is passed over: the first one is then refused for what it lacks.
Layout with_title(Layout layout, const Sample& sample, const LayoutRequest& request) {
  const Rows rows = Rows(sample.rows).first(std::min(title_max, sample.rows.size()));
  const bool has_numbers = layout.columns.size() > 1 && most_rows(sample.rows, has_number);
  const auto first = std::find_if(rows.begin(), rows.end(), [&](const Row& row) {
    const bool is_all_names = has_numbers && !layout.has(Column::operation) &&
                              std::none_of(row.line.begin(), row.line.end(), is_digit);
    return !is_all_names && is_data(row, layout, request);
  });
  layout.lines_above = first == rows.end() ? 0 : first->number - 1;
  return layout;
}

// The separator is the first with which most rows fit; better, with no field left over.
Layout requested_layout(const std::vector<Sample>& samples, const LayoutRequest& request) {
  const Sample* best = &samples.front();
  int best_fit = 0;
  for (const Sample& sample : samples) {
    const Layout layout{.separator = sample.separator, .columns = request.columns};
    if (request.columns.size() == 1 && !is_surely_table(sample, Use::requests)) continue;
    const auto is_wide = [](const Row& row) { return row.width > 1; };
    const auto fits = [&](const Row& row) { return is_wide(row) && is_data(row, layout, request); };
    const auto is_exact = [&](const Row& row) { return row.width == request.columns.size(); };
    const int fit = (most_rows(sample.rows, fits) ? 4 : 0) +
                    (most_rows(sample.rows, is_exact) ? 2 : 0) +
                    (most_rows(sample.rows, is_wide) ? 1 : 0);
    if (fit > best_fit) best = &sample;
    best_fit = std::max(best_fit, fit);
  }
  if (best->underlined) return layout_by_head({best, &best->rows[*best->underlined]}, request);
  return with_title({.separator = best->separator, .columns = request.columns}, *best, request);
}

struct Published {
  std::string_view maker;
  std::string_view separators;
  std::string_view shape;  // of each field: a number, an operation, or anything
  std::string_view columns;
};
constexpr std::array<Published, 3> published{
    {{"Twitter", ",;\t", "n.nn.on", "time,key,key-size,size,-,operation,ttl"},
     {"MSR Cambridge", ",;\t", "n.nonnn", "time,key,key,operation,key,size,-"},
     {"webcachesim", " \t", "nnn", "time,key,size"}}};

bool is_of_kind(const Sample& sample, const Published& kind) {
  if (kind.separators.find(sample.separator) == std::string_view::npos) return false;
  const auto has_shape = [&](const Row& row) {
    return std::equal(row.fields.begin(), row.fields.end(), kind.shape.begin(), kind.shape.end(),
                      [](const std::string& field, char shape) {
                        if (shape == 'n') return is_numeric(field);
                        return shape == '.' || operation_called(field).has_value();
                      });
  };
  if (!most_rows(sample.rows, has_shape)) return false;
  if (kind.shape.find('o') != std::string_view::npos) return true;
  // Numbers alone say little: the first must run like a time, and no head may say otherwise.
  const auto is_earlier = [](const Row& left, const Row& right) {
    return number_in(left.fields[0]) < number_in(right.fields[0]);
  };
  return has_shape(sample.rows.front()) &&
         std::is_sorted(sample.rows.begin(), sample.rows.end(), is_earlier);
}

// Which field is the key only the user knows: a guess would give numbers that look right.
[[noreturn]] void refuse_nameless(const Sample& sample, const Input& input) {
  constexpr std::size_t shown_max = 12;
  const auto rank = [](const Row& one) {
    return std::pair(one.fields.size() > 1, !one.line.starts_with('#'));
  };
  const Row& row = *std::max_element(
      sample.rows.begin(), sample.rows.end(),
      [&](const Row& left, const Row& right) { return rank(left) < rank(right); });
  if (row.line.find(" HTTP/") != std::string_view::npos) {
    input.refuse("looks like an access log; make keys of it: awk '{print $7}' FILE | dsys ... -");
  }
  std::string shown;
  for (std::size_t i = 0; i < std::min(shown_max, row.fields.size()); ++i) {
    shown += fmt::format(" {}", in_quotes(row.fields[i]));
  }
  input.refuse(fmt::format(
      "line {} names no column \"key\"; its {} fields are{}{}; name each in turn with --columns "
      "NAME,NAME,... (key for every part of the key, time, size, ttl, operation, or - to leave it "
      "out), or say --separator none if each line is a key",
      row.number, row.fields.size(), shown, row.fields.size() > shown_max ? " ..." : ""));
}

// Beside other columns these words do not tell which is the key; alone they do.
bool names_list(const Row& row) {
  constexpr std::string_view names =
      " email emailaddress sku user username userid name customer customerid product productid "
      "account tenant session sessionid host hostname domain ip uuid guid isbn query filename ";
  const std::string_view name = row.fields[0];
  const std::size_t gap = name.find_last_of("_ ");
  return (gap < name.size() && plain_name(name.substr(gap)) == "id") ||
         names.find(fmt::format(" {} ", plain_name(name))) != std::string_view::npos;
}

// No writer of CSV leaves a quote open, or spells one key both with quotes and without.
bool has_quotes_in_keys(Rows rows) {
  return std::any_of(rows.begin(), rows.end(), [&](const Row& row) {
    const auto is_bare = [&](const Row& other) { return other.line == row.fields[0]; };
    return row.line.starts_with('"') && rows_that(rows, is_bare) > 0;
  });
}

// A list may have a head in an unknown word: an underlined one, the only one above numbers, or the
// only one like user_id.
Layout layout_of_list(const Sample& sample) {
  constexpr std::size_t numbers_min = 3;
  if (sample.rows.size() < 2) return {};
  const Row& first = sample.rows[sample.underlined.value_or(0)];
  const auto is_text = [](const Row& row) { return !has_number(row); };
  const std::size_t copies =
      rows_that(sample.rows, [&](const Row& row) { return row.line == first.line; });
  const auto only_first = [&](const auto& test) {
    return test(first) && rows_that(sample.rows, test) == copies &&
           heads_each_piece(sample.rows, first);
  };
  const bool is_above_numbers =
      copies == 1 && sample.rows.size() > numbers_min && only_first(is_text);
  const bool has_name = std::none_of(first.line.begin(), first.line.end(), is_digit) &&
                        (only_first(names_list) || is_above_numbers);
  if (has_name || sample.underlined) return {.names = first.fields, .lines_above = first.number};
  return {.lines_above = first.number - 1,
          .keeps_quotes = has_quotes_in_keys(sample.rows),
          .doubtful_head = only_first(is_plain_word) ? first.fields[0] : ""};
}

Layout layout_by_shape(const std::vector<Sample>& samples, const LayoutRequest& request,
                       const Input& input) {
  for (const Sample& sample : samples) {
    for (const Published& kind : published) {
      if (!is_of_kind(sample, kind)) continue;
      return with_title({.separator = sample.separator,
                         .columns = columns_named(kind.columns),
                         .maker = kind.maker},
                        sample, request);
    }
  }
  for (const Sample& sample : samples) {
    const bool is_table =
        request.separator ? has_columns(sample) : is_surely_table(sample, request.use);
    if (is_table) refuse_nameless(sample, input);
  }
  Layout list = layout_of_list(sample_of(input.ahead(), no_separator));
  list.may_have_columns = std::any_of(samples.begin(), samples.end(), has_columns);
  return list;
}

void refuse_json(const Input& input) {
  const std::string_view text = without_mark(input.ahead());
  const std::size_t second = text.find_first_not_of(" \t\r\n", 1);
  if (second == std::string_view::npos || (text[0] != '{' && text[0] != '[')) return;
  if (text[second] != '"' && text.substr(second, 1) != "{") return;
  input.refuse(
      "looks like JSON; make keys of it, such as jq -r .key FILE | dsys ... -, or say --separator "
      "none if each line is a key");
}

Layout for_use(Layout layout, Use use) {
  for (Column& column : layout.columns) {
    if (use == Use::keys && column != Column::key) column = Column::ignored;
  }
  return layout;
}

Layout layout_by_samples(const std::vector<Sample>& samples, const Input& input,
                         const LayoutRequest& request, const Layout* before) {
  const Head head = head_of(samples);
  if (!request.columns.empty()) {
    return for_use(
        head.known > 1 ? layout_by_head(head, request) : requested_layout(samples, request),
        request.use);
  }
  refuse_json(input);
  if (head.known > 0) {
    Layout layout = for_use(layout_by_head(head, request), request.use);
    refuse_rival_names(layout, input);
    return layout;
  }
  if (before == nullptr || before->names.size() < 2) {
    return for_use(layout_by_shape(samples, request, input), request.use);
  }
  return {.separator = before->separator, .columns = before->columns, .names = before->names};
}

}  // namespace

bool Layout::has(Column column) const {
  return std::find(columns.begin(), columns.end(), column) != columns.end();
}

// Between blanks no field can be empty, so the row of an operation without a size just ends.
std::size_t Layout::fields_min() const {
  const bool may_end = separator == blanks && has(Column::operation);
  const auto last = std::find_if(columns.rbegin(), columns.rend(), [&](Column one) {
    return one != Column::ignored && !(may_end && (one == Column::size || one == Column::ttl));
  });
  return static_cast<std::size_t>(columns.rend() - last);
}

Layout layout_of(const Input& input, const LayoutRequest& request, const Layout* before) {
  if (request.separator == no_separator) return {};
  const std::vector<Sample> samples = samples_of(input.ahead(), request.separator);
  Layout layout = layout_by_samples(samples, input, request, before);
  layout.has_frame = samples.front().has_frame;
  return layout;
}

}  // namespace dsys::table
