#include "common/history/report/timeline.hpp"

#include "common/core/text.hpp"
#include "common/history/report/wording.hpp"
#include "common/terminal/text_width.hpp"
#include "common/terminal/wrapping.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <span>
#include <string_view>

namespace dsys::history {
namespace {

constexpr std::size_t drawn_max = 100;  // operations

// All in pixels.
constexpr double letter = 7.3;  // of 12 pixels, in a type where all are as wide
constexpr double bar_height = 24;
constexpr double row_height = 44;
constexpr double line_height = 18;
constexpr double margin = 12;
constexpr double event_gap = 12;  // between two events
constexpr double width_min = 720;

constexpr std::string_view picture_style = R"(<style>
svg text { font: 12px ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace; fill: #111; }
.bar { fill: #e8f0fa; stroke: #2f4a66; }
.unknown .bar { stroke-dasharray: 6 3; }
.failed .bar { fill: #fff; stroke-dasharray: 2 3; }
.failed text { text-decoration: line-through; }
.wrong .bar { fill: #ffe2de; stroke: #8c0000; stroke-width: 3.5; }
.edge { fill: none; stroke: #8c0000; stroke-width: 1.5; marker-end: url(#tip); }
#tip { fill: #8c0000; }
.badge { fill: #fff; stroke: #8c0000; }
svg .number { text-anchor: middle; font-weight: bold; }
.gap { stroke: #555; stroke-width: 2; stroke-dasharray: 2 5; }
g:focus { outline: 3px solid #0050c8; }
</style>
)";

constexpr std::string_view page_style = R"(<style>
body { font: 16px/1.5 system-ui, sans-serif; color: #111; background: #fff; margin: 1.5rem; }
h1 { font-size: 1.3rem; }
p, ol { max-width: 50rem; }
.picture { overflow-x: auto; border: 1px solid #999; }
table { border-collapse: collapse; font-size: 0.9rem; }
th, td { border-bottom: 1px solid #ccc; padding: 0.15rem 0.8rem 0.15rem 0; text-align: left; }
tr.wrong { font-weight: bold; }
</style>
)";

constexpr std::string_view legend =
    "A bar is an operation, from its invocation to its completion. Its number is its place in an "
    "order that explains the answers; a thick border marks what is wrong. Struck out: it failed. "
    "Open to the right: nobody knows whether it happened.";

std::string_view outcome_word(LineType outcome) {
  switch (outcome) {
    case LineType::ok:
      return "ok";
    case LineType::fail:
      return "failed";
    default:
      return "unknown";
  }
}

std::string value_text(const HistoryLine& line) {
  return line.value && !line.value->is_null() ? short_text(line.value->text()) : "";
}

}  // namespace

// --- What is drawn ---

void HistoryDrawing::begin(const HistoryLine& line) {
  const bool only_asks =
      !has_transactions_ && (line.f == "read" || line.f == "get" || line.f == "dequeue");
  bars_.push_back(
      {.process = line.process,
       .invoked = line.record,
       .key = line.key ? short_text(line.key->text()) : std::string(),
       .name = has_transactions_ ? fmt::format("T{}", bars_.size() + 1) : std::string(line.f),
       .given = only_asks ? "" : value_text(line)});
}

void HistoryDrawing::end(std::size_t operation, const HistoryLine& line) {
  Bar& bar = bars_[operation];
  bar.completed = line.record;
  bar.outcome = line.type;
  if (line.type != LineType::ok) return;
  // The reads of a transaction are filled in, and so are the offsets of a log.
  if (has_transactions_ || line.f == "txn" || line.f == "send" || line.f == "poll") {
    bar.given = value_text(line);
  } else if (bar.given.empty()) {
    bar.answer = value_text(line);
  }
}

// Of a long history the operations that are wrong, and as many of those as there is room for that
// began before the last of them ended.
std::vector<std::size_t> HistoryDrawing::shown(const HistoryMarks& marks) const {
  const std::set<std::uint64_t> wrong(marks.wrong.begin(), marks.wrong.end());
  const auto is_wrong = [&](const Bar& bar) { return wrong.contains(bar.invoked); };
  const auto last = std::find_if(bars_.rbegin(), bars_.rend(), is_wrong);
  std::vector<std::size_t> chosen;
  if (bars_.size() <= drawn_max || last == bars_.rend()) {
    chosen.resize(std::min(bars_.size(), drawn_max));
    std::iota(chosen.begin(), chosen.end(), 0);
    return chosen;
  }
  const std::uint64_t end = std::max(last->invoked, last->completed);
  std::size_t others = drawn_max - std::min(drawn_max, wrong.size());
  for (std::size_t i = bars_.size(); i-- > 0;) {
    const Bar& bar = bars_[i];
    const bool is_near = others > 0 && bar.invoked < end && bar.key == last->key;
    if (!is_wrong(bar) && !is_near) continue;
    chosen.push_back(i);
    if (!is_wrong(bar)) --others;
  }
  std::reverse(chosen.begin(), chosen.end());
  return chosen;
}

// --- The picture ---

class HistoryDrawing::Picture {
 public:
  Picture(const HistoryDrawing& drawing, const HistoryMarks& marks);

  // With the sentences under it.
  std::string svg(std::span<const std::string> sentences) const;
  std::string table() const;

  // What is left out, as a sentence; empty if nothing is.
  std::string omission() const;

 private:
  struct Placed {
    const Bar* bar = nullptr;
    std::size_t place = 0;  // in the order of its object, from 1; 0: in none
    bool is_wrong = false;
    std::size_t omitted = 0;  // operations that began since the one before it
    double left = 0;
    double right = 0;
    double top = 0;

    std::string label() const {
      const auto part = [](std::string_view before, const std::string& text,
                           std::string_view after = "") {
        return text.empty() ? text : fmt::format("{}{}{}", before, text, after);
      };
      return (place == 0 ? "" : fmt::format("{}. ", place)) + bar->name + part(" ", bar->given) +
             part(" (key ", bar->key, ")") + part(" -> ", bar->answer);
    }
    double room() const { return static_cast<double>(terminal::columns_of(label()) + 2) * letter; }
  };

  std::string where(const Placed& one) const {
    return origins_.text({one.bar->invoked, one.bar->completed});
  }
  std::string who(std::uint64_t process) const { return origins_.process_text(process); }
  const Placed* find(std::uint64_t record) const;
  void place_in_rows();
  void place_in_time();
  std::string bar_text(const Placed& one) const;
  std::string edge_text(std::size_t number, const HistoryMarks::Edge& edge) const;

  const Origins& origins_;
  const HistoryMarks& marks_;
  std::size_t count_;  // of all operations
  std::vector<Placed> bars_;
  std::map<std::uint64_t, double> rows_;  // where that of a process begins
  double first_ = 0;                      // right of the names of the rows
  double width_ = 0;
  double height_ = 0;
};

HistoryDrawing::Picture::Picture(const HistoryDrawing& drawing, const HistoryMarks& marks)
    : origins_(drawing.origins_), marks_(marks), count_(drawing.bars_.size()) {
  std::map<std::uint64_t, std::size_t> places;
  for (const std::vector<std::uint64_t>& order : marks.orders) {
    for (std::size_t i = 0; i < order.size(); ++i) places[order[i]] = i + 1;
  }
  std::size_t next = 0;
  for (const std::size_t i : drawing.shown(marks)) {
    const Bar& bar = drawing.bars_[i];
    const auto place = places.find(bar.invoked);
    bars_.push_back({.bar = &bar,
                     .place = place == places.end() ? 0 : place->second,
                     .is_wrong = std::find(marks.wrong.begin(), marks.wrong.end(), bar.invoked) !=
                                 marks.wrong.end(),
                     .omitted = i - next});
    next = i + 1;
  }
  place_in_rows();
  place_in_time();
}

void HistoryDrawing::Picture::place_in_rows() {
  for (const Placed& one : bars_) rows_[one.bar->process] = 0;
  height_ = margin;
  for (auto& [process, top] : rows_) {
    top = height_;
    height_ += row_height;
    const auto letters = static_cast<double>(terminal::columns_of("process " + who(process)));
    first_ = std::max(first_, margin + letters * letter);
  }
  for (Placed& one : bars_) one.top = rows_[one.bar->process];
}

// Each event is right of the one before it, and a bar has room for its text.
void HistoryDrawing::Picture::place_in_time() {
  std::map<std::uint64_t, Placed*> events;  // by record
  for (Placed& one : bars_) {
    events[one.bar->invoked] = &one;
    if (one.bar->completed != 0) events[one.bar->completed] = &one;
  }
  double now = first_;
  for (const auto& [record, one] : events) {
    now += event_gap;
    if (record == one->bar->invoked) {
      if (one->omitted > 0) now += event_gap;
      one->left = now;
    }
    if (record == one->bar->completed) {
      now = std::max(now, one->left + one->room());
      one->right = now;
    }
  }
  for (const Placed& one : bars_) now = std::max(now, one.left + one.room());
  for (Placed& one : bars_) {
    if (one.bar->completed == 0) one.right = now;
  }
  width_ = std::max(now + margin, width_min);
}

const HistoryDrawing::Picture::Placed* HistoryDrawing::Picture::find(std::uint64_t record) const {
  const auto found = std::find_if(bars_.begin(), bars_.end(),
                                  [&](const Placed& one) { return one.bar->invoked == record; });
  return found == bars_.end() ? nullptr : &*found;
}

std::string HistoryDrawing::Picture::bar_text(const Placed& one) const {
  const std::string_view outcome = outcome_word(one.bar->outcome);
  const std::string words =
      xml_text(fmt::format("process {}, {}: {}; {}{}", who(one.bar->process), where(one),
                           one.label(), outcome, one.is_wrong ? "; this is wrong" : ""));
  std::string text;
  if (one.omitted > 0) {
    text = fmt::format(
        "<path class=\"gap\" d=\"M{0:.0f} 0V{1:.0f}\"><title>{2} left out</title></path>\n",
        one.left - event_gap, height_, counted(one.omitted, "operation"));
  }
  return text +
         fmt::format(
             "<g class=\"{}{}\" tabindex=\"0\" role=\"img\" aria-label=\"{}\"><title>{}</title>"
             "<path class=\"bar\" d=\"M{:.0f} {:.0f}H{:.0f}v{:.0f}H{:.0f}{}\"/>"
             "<text x=\"{:.0f}\" y=\"{:.0f}\">{}</text></g>\n",
             outcome, one.is_wrong ? " wrong" : "", words, words, one.right, one.top, one.left,
             bar_height, one.right, one.bar->outcome == LineType::info ? "" : "Z",
             one.left + letter, one.top + 16, xml_text(one.label()));
}

// An arc between two bars, with its number on it.
std::string HistoryDrawing::Picture::edge_text(std::size_t number,
                                               const HistoryMarks::Edge& edge) const {
  const Placed* const from = find(edge.from);
  const Placed* const to = find(edge.to);
  if (from == nullptr || to == nullptr) return "";
  // There and back again are two lines.
  const double shift = from->left < to->left ? -letter : letter;
  const double x1 = (from->left + from->right) / 2 + shift;
  const double x2 = (to->left + to->right) / 2 + shift;
  const double y1 = from->top + (from->top <= to->top ? bar_height : 0);
  const double y2 = to->top + (from->top < to->top ? 0 : bar_height);
  const double x = (x1 + x2) / 2;
  const double y = (y1 + y2) / 2 + (from->top == to->top ? row_height / 4 : 0);
  return fmt::format(
      "<path class=\"edge\" d=\"M{:.0f} {:.0f}Q{:.0f} {:.0f} {:.0f} {:.0f}\"/>"
      "<circle class=\"badge\" cx=\"{:.0f}\" cy=\"{:.0f}\" r=\"8\"/>"
      "<text class=\"number\" x=\"{:.0f}\" y=\"{:.0f}\">{}</text>\n",
      x1, y1, x, 2 * y - (y1 + y2) / 2, x2, y2, x, y, x, y + 4, number);
}

std::string HistoryDrawing::Picture::svg(std::span<const std::string> sentences) const {
  std::string text;
  for (const auto& [process, top] : rows_) {
    text += fmt::format("<text x=\"{:.0f}\" y=\"{:.0f}\">process {}</text>\n", margin, top + 16,
                        xml_text(who(process)));
  }
  for (const Placed& one : bars_) text += bar_text(one);
  for (std::size_t i = 0; i < marks_.cycle.size(); ++i) text += edge_text(i + 1, marks_.cycle[i]);
  double y = height_ + line_height;
  const auto columns = static_cast<std::size_t>((width_min - 2 * margin) / letter);
  for (const std::string& sentence : sentences) {
    for (const std::string& line : terminal::lines_within(sentence, columns)) {
      text += fmt::format("<text x=\"{:.0f}\" y=\"{:.0f}\">{}</text>\n", margin, y, xml_text(line));
      y += line_height;
    }
    y += line_height / 2;
  }
  return fmt::format(
      "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{0:.0f}\" height=\"{1:.0f}\" "
      "viewBox=\"0 0 {0:.0f} {1:.0f}\">\n{2}<defs><marker id=\"tip\" viewBox=\"0 0 8 8\" "
      "refX=\"7\" "
      "refY=\"4\" markerWidth=\"8\" markerHeight=\"8\" orient=\"auto\"><path d=\"M0 0L8 4L0 "
      "8Z\"/></marker></defs>\n<rect width=\"100%\" height=\"100%\" fill=\"#fff\"/>\n{3}</svg>\n",
      width_, y, picture_style, text);
}

std::string HistoryDrawing::Picture::table() const {
  std::string text =
      "<table>\n<tr><th>where</th><th>process</th><th>operation</th><th>outcome</th></tr>\n";
  for (const Placed& one : bars_) {
    text += fmt::format("<tr{}><td>{}</td><td>{}</td><td>{}</td><td>{}{}</td></tr>\n",
                        one.is_wrong ? " class=\"wrong\"" : "", where(one),
                        xml_text(who(one.bar->process)), xml_text(one.label()),
                        outcome_word(one.bar->outcome), one.is_wrong ? ", wrong" : "");
  }
  return text + "</table>\n";
}

std::string HistoryDrawing::Picture::omission() const {
  if (bars_.size() == count_) return "";
  return fmt::format("{} of {} are drawn, those around what is wrong or else the first.",
                     bars_.size(), counted(count_, "operation"));
}

// --- The files ---

std::string HistoryDrawing::svg(const HistoryMarks& marks) const {
  const Picture picture(*this, marks);
  std::vector<std::string> sentences{marks.headline};
  sentences.insert(sentences.end(), marks.reasons.begin(), marks.reasons.end());
  for (std::size_t i = 0; i < marks.cycle.size(); ++i) {
    sentences.push_back(fmt::format("({}) {}", i + 1, marks.cycle[i].reason));
  }
  if (!picture.omission().empty()) sentences.push_back(picture.omission());
  sentences.emplace_back(legend);
  return picture.svg(sentences);
}

std::string HistoryDrawing::html(const HistoryMarks& marks) const {
  const Picture picture(*this, marks);
  std::string words;
  for (const std::string& reason : marks.reasons) words += "<p>" + xml_text(reason) + "</p>\n";
  if (!marks.cycle.empty()) words += "<ol>\n";
  for (const HistoryMarks::Edge& edge : marks.cycle) {
    words += "<li>" + xml_text(edge.reason) + "</li>\n";
  }
  if (!marks.cycle.empty()) words += "</ol>\n";
  return fmt::format(
      "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
      "<meta name=\"viewport\" content=\"width=device-width\">\n<title>{0}</title>\n{1}</head>\n"
      "<body>\n<h1>{0}</h1>\n{2}"
      "<div class=\"picture\" tabindex=\"0\" role=\"region\" aria-label=\"The "
      "history\">\n{3}</div>\n"
      "<p>{4} {5}</p>\n{6}</body>\n</html>\n",
      xml_text(marks.headline), page_style, words, picture.svg({}), xml_text(picture.omission()),
      xml_text(legend), picture.table());
}

}  // namespace dsys::history
