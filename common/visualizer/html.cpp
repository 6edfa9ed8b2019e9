// The page: its files, and its runs as JSON. Lists stand for structs where there are many of them;
// page.js names their parts in the same order.
#include "common/core/embedded.hpp"
#include "common/core/ordered.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/visualizer/export.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace dsys::visualizer {

extern const std::span<const EmbeddedFile> embedded_files;

namespace {

// A page has several rows of numbers per event. As Json arrays they would take many times the
// memory and time of their text, so each row is written directly.
template <typename Numbers>
Json number_row(const Numbers& numbers) {
  return Json::raw(fmt::format("[{}]", fmt::join(numbers, ",")));
}

// Each text is written once, and named by its number.
class Texts {
 public:
  std::size_t operator()(const std::string& text) {
    const auto [known, is_new] = numbers_.try_emplace(text, numbers_.size());
    if (is_new) texts_.push_back(text);
    return known->second;
  }
  const Json& json() const { return texts_; }

 private:
  Map<std::string, std::size_t> numbers_;
  Json texts_ = Json::array();
};

// Written directly, like a number_row.
Json arrow_json(const Arrow& arrow) {
  const auto truncated = [](double row) {
    return static_cast<double>(static_cast<long>(row * 100)) / 100;
  };
  return Json::raw(fmt::format("[{},{},{},{},{:.9g},{:.9g},{},{:.9g}]", arrow.sending, arrow.end,
                               arrow.from, arrow.to, truncated(arrow.top), truncated(arrow.bottom),
                               static_cast<int>(arrow.outcome), arrow.named_at.value_or(-1)));
}

Json band_json(const Band& band) {
  constexpr std::array kinds{"down", "paused", "split"};
  return {{"kind", kinds[static_cast<std::size_t>(band.kind)]},
          {"top", Json::fixed(band.top, 2)},
          {"bottom", Json::fixed(band.bottom, 2)},
          {"lane", band.lane},
          {"sides", band.sides}};
}

Json layout_json(const Layout& layout) {
  return {{"lanes", Json::array_of(layout.lanes, [](NodeId node) { return to_string(node); })},
          {"rows", number_row(layout.rows)},
          {"arrows", Json::array_of(layout.arrows, arrow_json)},
          {"bands", Json::array_of(layout.bands, band_json)}};
}

Json frames_json(const Recording& recording, Texts& texts) {
  return Json::array_of(recording.frames, [&](const Frame& one) {
    const trace::Entry& entry = one.entry;
    const auto name = [](NodeId node) { return node == NodeId{} ? "" : to_string(node); };
    const std::array parts{texts(std::string(to_string(entry.kind))),
                           texts(when_text(recording, one)),
                           texts(name(entry.node)),
                           texts(name(entry.peer)),
                           texts(entry.type),
                           texts(entry.type.empty() ? "" : entry.fields),
                           texts(one.sentence),
                           one.turn,
                           std::size_t{one.matters ? 1U : 0U}};
    return number_row(parts);
  });
}

Json remark_json(const Remark& remark) {
  constexpr std::array tones{"plain", "mistake", "broken"};
  return {{"frame", remark.frame},
          {"tone", tones[static_cast<std::size_t>(remark.tone)]},
          {"text", remark.text}};
}

Json recording_json(const Recording& recording) {
  Texts texts;
  Json frames = frames_json(recording, texts);
  Json changes = Json::array_of(recording.changes, [&](const Change& one) {
    return number_row(std::array{one.frame, texts(one.name), texts(one.text)});
  });
  return {{"name", recording.name},
          {"point", recording.point},
          {"broken", recording.is_broken},
          {"focus", recording.focus},
          {"remarks", Json::array_of(recording.remarks, remark_json)},
          {"texts", texts.json()},
          {"frames", std::move(frames)},
          {"changes", std::move(changes)},
          {"layouts", Json{{"story", layout_json(layout_of(recording, trace::Detail::story))},
                           {"messages", layout_json(layout_of(recording, trace::Detail::messages))},
                           {"all", layout_json(layout_of(recording, trace::Detail::all))}}}};
}

Json view_json(const RunView& view) {
  return {{"title", view.title},
          {"about", view.about},
          {"command", view.command},
          {"films", Json::array_of(view.recordings, recording_json)}};
}

// Only a < could end the script in which it stands, and JSON has that only within texts.
std::string within_script(std::string_view json) {
  std::string out;
  for (const char letter : json) {
    if (letter == '<') {
      out += R"(\u003c)";
    } else {
      out += letter;
    }
  }
  return out;
}

}  // namespace

Json page_json(const Page& page, const Json& game) {
  return {{"title", page.title},
          {"if_empty", page.if_empty},
          {"sights", Json::array_of(page.views, view_json)},
          {"game", game}};
}

// A {{NAME}} in page.html is the runs as JSON, or the file of that name.
std::string html_of(const Page& page, const Json& game) {
  std::string out;
  std::string_view rest = text_of(embedded_files, "page.html");
  for (auto open = rest.find("{{"); open != std::string_view::npos; open = rest.find("{{")) {
    const std::size_t close = rest.find("}}", open);
    const std::string_view name = rest.substr(open + 2, close - open - 2);
    out += rest.substr(0, open);
    out += name == "album"   ? within_script(page_json(page, game).dump())
           : name == "title" ? xml_text(page.title)
                             : std::string(text_of(embedded_files, name));
    rest.remove_prefix(close + 2);
  }
  return out.append(rest);
}

}  // namespace dsys::visualizer
