// The page: its files, and the album as JSON. Lists stand for structs where there are many of them;
// page.js names their parts in the same order.
#include "common/core/embedded.hpp"
#include "common/core/text.hpp"
#include "common/visualizer/export.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <cstddef>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::page {

extern const std::span<const EmbeddedFile> embedded_files;

namespace {

template <typename Rows, typename Json>
std::string list_of(const Rows& rows, Json json) {
  std::string out = "[";
  for (const auto& one : rows) out.append(out.size() == 1 ? "" : ",").append(json(one));
  return out + "]";
}

// Each text is written once, and named by its number.
class Texts {
 public:
  std::size_t operator()(const std::string& text) {
    const auto [known, is_new] = numbers_.emplace(text, numbers_.size());
    if (is_new) quoted_.push_back(json_quoted(text));
    return known->second;
  }
  std::string json() const { return fmt::format("[{}]", fmt::join(quoted_, ",")); }

 private:
  std::map<std::string, std::size_t> numbers_;
  std::vector<std::string> quoted_;
};

std::string layout_json(const Layout& layout) {
  const auto arrow = [](const Arrow& one) {
    return fmt::format("[{},{},{},{},{:.9g},{:.9g},{},{:.9g}]", one.sending, one.end, one.from,
                       one.to, static_cast<double>(static_cast<long>(one.top * 100)) / 100,
                       static_cast<double>(static_cast<long>(one.bottom * 100)) / 100,
                       static_cast<int>(one.fate), one.named_at.value_or(-1));
  };
  const auto band = [](const Band& one) {
    constexpr std::array kinds{"down", "paused", "split"};
    return fmt::format(R"({{"kind":"{}","top":{:.2f},"bottom":{:.2f},"lane":{},"sides":[{}]}})",
                       kinds[static_cast<std::size_t>(one.kind)], one.top, one.bottom, one.lane,
                       fmt::join(one.sides, ","));
  };
  return fmt::format(R"({{"lanes":{},"rows":[{}],"arrows":{},"bands":{}}})",
                     list_of(layout.lanes, [](NodeId one) { return json_quoted(to_string(one)); }),
                     fmt::join(layout.rows, ","), list_of(layout.arrows, arrow),
                     list_of(layout.bands, band));
}

std::string frames_json(const Film& film, Texts& texts) {
  return list_of(film.frames, [&](const Frame& one) {
    const trace::Entry& entry = one.entry;
    const auto name = [](NodeId node) { return node == NodeId{} ? "" : to_string(node); };
    const std::array parts{texts(std::string(to_string(entry.kind))),
                           texts(when_text(film, one)),
                           texts(name(entry.node)),
                           texts(name(entry.peer)),
                           texts(entry.type),
                           texts(entry.type.empty() ? "" : entry.fields),
                           texts(one.sentence),
                           one.turn,
                           std::size_t{one.matters ? 1U : 0U}};
    return fmt::format("[{}]", fmt::join(parts, ","));
  });
}

std::string film_json(const Film& film) {
  Texts texts;
  const std::string frames = frames_json(film, texts);
  const std::string changes = list_of(film.changes, [&](const Change& one) {
    const std::array parts{one.frame, texts(one.name), texts(one.text)};
    return fmt::format("[{}]", fmt::join(parts, ","));
  });
  const std::string remarks = list_of(film.remarks, [](const Remark& one) {
    constexpr std::array tones{"plain", "mistake", "broken"};
    return fmt::format(R"({{"frame":{},"tone":"{}","text":{}}})", one.frame,
                       tones[static_cast<std::size_t>(one.tone)], json_quoted(one.text));
  });
  return fmt::format(
      R"({{"name":{},"point":{},"broken":{},"focus":{},"remarks":{},"texts":{},"frames":{},)"
      R"("changes":{},"layouts":{{"story":{},"messages":{},"all":{}}}}})",
      json_quoted(film.name), json_quoted(film.point), film.is_broken, film.focus, remarks,
      texts.json(), frames, changes, layout_json(layout_of(film, trace::Detail::story)),
      layout_json(layout_of(film, trace::Detail::messages)),
      layout_json(layout_of(film, trace::Detail::all)));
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

std::string album_json(const Album& album, std::string_view game) {
  const auto sight = [](const Sight& one) {
    return fmt::format(R"({{"title":{},"about":{},"command":{},"films":{}}})",
                       json_quoted(one.title), json_quoted(one.about), json_quoted(one.command),
                       list_of(one.films, film_json));
  };
  return fmt::format(R"({{"title":{},"if_empty":{},"sights":{},"game":{}}})",
                     json_quoted(album.title), json_quoted(album.if_empty),
                     list_of(album.sights, sight), game);
}

// A {{NAME}} in page.html is the album, or the file of that name.
std::string html_of(const Album& album, std::string_view game) {
  std::string out;
  std::string_view rest = text_of(embedded_files, "page.html");
  for (auto open = rest.find("{{"); open != std::string_view::npos; open = rest.find("{{")) {
    const std::size_t close = rest.find("}}", open);
    const std::string_view name = rest.substr(open + 2, close - open - 2);
    out += rest.substr(0, open);
    out += name == "album"   ? within_script(album_json(album, game))
           : name == "title" ? xml_text(album.title)
                             : std::string(text_of(embedded_files, name));
    rest.remove_prefix(close + 2);
  }
  return out.append(rest);
}

}  // namespace dsys::page
