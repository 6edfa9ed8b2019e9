// A still as a picture for a slide: lanes on the left, the story on the right. It has attributes
// and no style sheet, which programs for slides do not all read.
#include "common/core/text.hpp"
#include "common/terminal/text_width.hpp"
#include "common/terminal/wrapping.hpp"
#include "common/visualizer/export.hpp"
#include "common/visualizer/labels.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::visualizer {
namespace {

constexpr std::string_view ink = "#1c2330";
constexpr std::string_view faint_ink = "#667085";
constexpr std::string_view fault_ink = "#8a5a00";
constexpr std::string_view broken_ink = "#c0202e";
constexpr std::string_view mistake_ink = "#a84a00";

std::string_view color_of(std::size_t lane) {
  constexpr std::array<std::string_view, 8> colors{"#1d63d8", "#0b7d55", "#9333b8", "#0a7590",
                                                   "#b42f78", "#5b6b12", "#5549d6", "#7c5a3a"};
  return colors[lane % colors.size()];
}

// A word that is longer than a line is cut.
std::vector<std::string> wrapped(std::string_view text, std::size_t columns) {
  constexpr std::size_t size_max = 600;
  std::vector<std::string> lines = terminal::lines_within(printable_line(text, size_max), columns);
  for (std::string& one : lines) {
    if (terminal::columns_of(one) > columns) one = printable_line(one, columns - 3);
  }
  return lines;
}

class Drawing {
 public:
  explicit Drawing(const Diagram& diagram)
      : diagram_(diagram),
        recording_(*diagram.recording),
        layout_(layout_of(recording_, diagram.detail, diagram.cut)) {}

  std::string svg() {
    add_heading();
    const double heads = bottom_ + 32;
    bottom_ = heads + 20;
    for (const std::size_t frame : layout_.rows) add_row(frame);
    for (const Band& band : layout_.bands) {
      if (band.kind == Band::Kind::split) add_split(band);
    }
    for (std::size_t lane = 0; lane < layout_.lanes.size(); ++lane) add_lane(lane, heads);
    for (const Band& band : layout_.bands) {
      if (band.kind != Band::Kind::split) add_absence(band);
    }
    for (const Arrow& arrow : layout_.arrows) add_arrow(arrow);
    add_names();
    return fmt::format(
        R"(<svg xmlns="http://www.w3.org/2000/svg" width="{0:.0f}" height="{1:.0f}" )"
        R"(viewBox="0 0 {0:.0f} {1:.0f}" font-family="Helvetica, Arial, sans-serif" font-size="15" )"
        R"(role="img">{5}<title>{2}</title>{5}<rect width="100%" height="100%" fill="#fff"/>{5})"
        "{3}{4}</svg>",
        width(), bottom_ + margin, xml_text(diagram_.title), shapes_, words_, '\n');
  }

 private:
  static constexpr double margin = 20;
  static constexpr double lanes_left = 78;
  static constexpr double line_height = 20;
  static constexpr std::size_t story_columns = 64;  // also in a wide font
  static constexpr std::size_t remark_columns = 58;

  double gap() const {
    return layout_.lanes.size() <= 4 ? 116 : layout_.lanes.size() <= 8 ? 84 : 52;
  }
  double x_of(std::size_t lane) const {
    return lanes_left + 30 + gap() * static_cast<double>(lane);
  }
  double story_left() const {
    return x_of(std::max<std::size_t>(layout_.lanes.size(), 1) - 1) + 44;
  }
  double width() const { return story_left() + 570; }

  double y_of(double height) const {
    const double row = std::clamp(std::floor(height), 0.0, static_cast<double>(ys_.size() - 1));
    const auto place = static_cast<std::size_t>(row);
    if (height < 0) return ys_[0] + height * 32;
    const double next = place + 1 < ys_.size() ? ys_[place + 1] : 2 * bottom_ - ys_[place];
    return ys_[place] + (height - row) * (next - ys_[place]);
  }

  static void text(std::string& out, double x, double y, std::string_view color,
                   std::string_view words, std::string_view more = "") {
    out += fmt::format(R"(<text x="{:.0f}" y="{:.0f}" fill="{}"{}>{}</text>{})", x, y, color, more,
                       xml_text(words), '\n');
  }

  void box(double x, double top, double across, double down, std::string_view more) {
    shapes_ += fmt::format(R"(<rect x="{:.0f}" y="{:.0f}" width="{:.0f}" height="{:.0f}" {}/>{})",
                           x, top, across, down, more, '\n');
  }

  void path(const std::string& path_data, std::string_view color, std::string_view more) {
    shapes_ += fmt::format(R"(<path d="{}" stroke="{}" {}/>{})", path_data, color, more, '\n');
  }

  void add_lines(std::string_view words, std::size_t columns, std::string_view color,
                 std::string_view more) {
    for (const std::string& line : wrapped(words, columns)) {
      bottom_ += line_height;
      text(words_, story_left() + 34, bottom_, color, line, more);
    }
  }

  void add_heading() {
    for (const std::string& line :
         wrapped(diagram_.title, static_cast<std::size_t>(width() / 11.5))) {
      bottom_ += 26;
      text(words_, margin, bottom_, ink, line, R"( font-size="20" font-weight="bold")");
    }
    if (diagram_.premise.empty()) return;
    bottom_ += 6;
    for (const std::string& line :
         wrapped(diagram_.premise, static_cast<std::size_t>(width() / 8.5))) {
      bottom_ += line_height;
      text(words_, margin, bottom_, ink, line);
    }
  }

  void add_row(std::size_t place) {
    const Frame& frame = recording_.frames[place];
    const double top = bottom_;
    const double y = ys_.emplace_back(top + 15);
    text(words_, lanes_left - 6, y + 4, faint_ink, when_text(recording_, frame),
         R"( font-size="12" text-anchor="end")");
    if (const auto lane = layout_.lane_of(frame.entry.node)) {
      text(words_, story_left(), y + 5, color_of(*lane), to_string(frame.entry.node),
           R"( font-weight="bold")");
      words_ += fmt::format(R"(<circle cx="{:.0f}" cy="{:.0f}" r="5" fill="{}" stroke="#fff"/>{})",
                            x_of(*lane), y, color_of(*lane), '\n');
    }
    const bool is_fault = frame.entry.kind == EventKind::fault;
    add_lines(frame.sentence, story_columns,
              is_fault        ? fault_ink
              : frame.matters ? ink
                              : faint_ink,
              is_fault ? R"( font-style="italic")" : "");
    Tone worst = Tone::plain;
    for (const Remark& one : recording_.remarks) {
      if (one.frame != place) continue;
      worst = std::max(worst, one.tone);
      const std::array colors{faint_ink, mistake_ink, broken_ink};
      add_lines(one.text, remark_columns, colors[static_cast<std::size_t>(one.tone)],
                R"( font-size="14" font-weight="bold")");
    }
    bottom_ += 12;
    if (worst == Tone::plain) return;
    box(margin / 2, top, width() - margin, bottom_ - top - 2,
        worst == Tone::broken ? R"(rx="6" fill="#fdeaec")" : R"(rx="6" fill="#fff1dc")");
  }

  void add_lane(std::size_t lane, double heads) {
    const double x = x_of(lane);
    path(fmt::format("M{:.0f} {:.0f}V{:.0f}", x, heads, bottom_), color_of(lane),
         R"(stroke-width="2" stroke-opacity=".4")");
    box(x - 21, heads - 13, 42, 26, fmt::format(R"(rx="13" fill="{}")", color_of(lane)));
    text(words_, x, heads + 5, "#fff", to_string(layout_.lanes[lane]),
         R"( font-weight="bold" text-anchor="middle")");
  }

  void add_split(const Band& band) {
    const double top = y_of(band.top);
    const double bottom = y_of(band.bottom);
    box(lanes_left + 4, top, story_left() - lanes_left - 20, bottom - top,
        R"(fill="#e0a100" fill-opacity=".12")");
    for (std::size_t lane = 0; lane < band.sides.size(); ++lane) {
      const int side = band.sides[lane];
      if (side < 0) continue;
      text(words_, x_of(lane) - 16, top + 13, fault_ink,
           std::string(1, static_cast<char>('A' + side % 26)),
           R"( font-size="11" font-weight="bold")");
      if (lane == 0 || band.sides[lane - 1] < 0 || band.sides[lane - 1] == side) continue;
      path(fmt::format("M{:.0f} {:.0f}V{:.0f}", x_of(lane) - gap() / 2, top, bottom), fault_ink,
           R"(stroke-width="2" stroke-dasharray="7 5")");
    }
  }

  void add_absence(const Band& band) {
    const double x = x_of(band.lane);
    const double top = y_of(band.top);
    const bool is_down = band.kind == Band::Kind::down;
    box(x - 6, top, 12, y_of(band.bottom) - top,
        is_down
            ? R"(rx="3" fill="#475063")"
            : R"(rx="3" fill="#fff" stroke="#8a5a00" stroke-width="1.5" stroke-dasharray="3 3")");
    text(words_, x + 10, top + 11, fault_ink, is_down ? "down" : "paused", R"( font-size="11")");
  }

  static bool is_named(const Arrow& arrow) {
    return arrow.named_at || arrow.outcome == Arrow::Outcome::is_lost;
  }

  Stroke stroke_of(const Arrow& arrow) const {
    const double x = x_of(arrow.from);
    const double across = arrow.from == arrow.to ? 30 : x_of(arrow.to) - x;
    const double short_by = arrow.outcome == Arrow::Outcome::arrives ? 6 : 22;
    return {{x, y_of(arrow.top)},
            {x + across - std::copysign(short_by, across), y_of(arrow.bottom)}};
  }

  static double degrees_of(const Stroke& line) {
    return std::atan2(line.to.y - line.from.y, line.to.x - line.from.x) * 57.2958;
  }

  void add_arrow(const Arrow& arrow) {
    const bool arrives = arrow.outcome == Arrow::Outcome::arrives;
    const Stroke line = stroke_of(arrow);
    const auto [x, y] = line.from;
    const auto [end_x, end_y] = line.to;
    const std::string_view color = color_of(arrow.from);
    const std::string_view strength =
        is_named(arrow) ? R"(stroke-width="1.6")" : R"(stroke-width="1" opacity=".3")";
    path(fmt::format("M{:.0f} {:.0f}L{:.0f} {:.0f}", x, y, end_x, end_y), color,
         fmt::format("{}{}", strength, arrives ? "" : R"( stroke-dasharray="4 3")"));
    if (arrow.outcome == Arrow::Outcome::is_lost) {
      path(fmt::format("M{:.0f} {:.0f}l10 10m0-10l-10 10", end_x - 5, end_y - 5), broken_ink,
           R"(stroke-width="2")");
    } else if (arrives) {
      path("M0 0l-8-3.5v7z", color,
           fmt::format(R"svg(fill="{}" {} transform="translate({:.0f} {:.0f}) rotate({:.0f})")svg",
                       color, strength, end_x, end_y, degrees_of(line)));
    }
  }

  void add_names() {
    std::vector<Stroke> strokes;
    for (const Arrow& arrow : layout_.arrows) {
      Stroke& line = strokes.emplace_back(stroke_of(arrow));
      if (arrow.named_at.value_or(arrow.bottom) == arrow.bottom) std::swap(line.from, line.to);
    }
    Labels labels(std::move(strokes), lanes_left, story_left() - 4);
    for (std::size_t i = 0; i < layout_.arrows.size(); ++i) {
      const Arrow& arrow = layout_.arrows[i];
      if (!is_named(arrow)) continue;
      const std::string& name = recording_.frames[arrow.sending].entry.type;
      const Stroke label = labels.place(i, name.size());
      const std::string place = fmt::format(
          R"svg( font-size="11" text-anchor="middle" transform="translate({:.0f} {:.0f}) rotate({:.0f})")svg",
          (label.from.x + label.to.x) / 2, (label.from.y + label.to.y) / 2, degrees_of(label));
      // First in white and thick, so that lines below it do not cross the letters.
      text(words_, 0, 4, "#fff", name,
           place + R"( stroke="#fff" stroke-width="4" stroke-linejoin="round")");
      text(words_, 0, 4, color_of(arrow.from), name, place);
    }
  }

  const Diagram& diagram_;
  const Recording& recording_;
  Layout layout_;
  std::vector<double> ys_;  // of the rows
  double bottom_ = 10;      // of what is drawn so far
  std::string shapes_;
  std::string words_;  // lie above the shapes
};

}  // namespace

std::string svg_of(const Diagram& diagram) {
  return Drawing(diagram).svg();
}

}  // namespace dsys::visualizer
