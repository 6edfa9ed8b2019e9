#include "common/history/input/records.hpp"

#include "common/core/error.hpp"
#include "common/os/input_file.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <initializer_list>
#include <utility>

namespace dsys::history {
namespace {

constexpr std::size_t chunk = 1U << 16U;
constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
constexpr std::string_view where_edn_is =
    "name the history.edn that Jepsen writes beside it when a test runs to its end";

std::string_view example_of(Syntax syntax) {
  return syntax == Syntax::json ? R"({"process":1,"type":"invoke","f":"write","key":"x","value":3})"
                                : "{:process 1, :type :invoke, :f :write, :value 3}";
}

// A # with anything else behind it is EDN's.
bool begins_comment(std::string_view text) {
  if (text.starts_with('#')) return text.find_first_of(" \t\r\n#-=!", 1) == 1;
  return text.starts_with(';') || text.starts_with("//");
}

// JSON has quotes in front of the first member, EDN has a colon or a tag. None: more must be read.
std::optional<Syntax> syntax_of(std::string_view text) {
  while (true) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n,[({"), text.size()));
    if (text.size() < 2) return std::nullopt;
    if (!begins_comment(text)) break;
    text.remove_prefix(std::min(text.find_first_of("\r\n"), text.size()));
  }
  return text[0] == ':' || text[0] == '#' || text[0] == '^' ? Syntax::edn : Syntax::json;
}

// Of a folder in which Jepsen or Maelstrom keeps what a test left: its history.
std::string history_in(const std::string& path) {
  struct stat found {};
  if (::stat(path.c_str(), &found) != 0 || !S_ISDIR(found.st_mode)) return path;
  // The last three are refused for what they are.
  for (const std::string_view name : {"history.edn", "history.jsonl", "history.json",
                                      "history.edn.gz", "test.jepsen", "history.txt"}) {
    std::string file = fmt::format("{}/{}", path, name);
    if (::access(file.c_str(), F_OK) == 0) return file;
  }
  throw UsageError(
      fmt::format("{}: is a folder without history.edn, history.jsonl or history.json; name the "
                  "file of the history",
                  in_quotes(path)));
}

}  // namespace

// --- The file ---

RecordReader::RecordReader(const HistoryFile& file, Origins& origins)
    : origins_(origins), record_max_(file.record_max), syntax_(file.syntax) {
  if (file.path == "-") {
    source_ = "standard input";
    file_ = ::dup(STDIN_FILENO);
  } else {
    const std::string path = history_in(file.path);
    source_ = in_quotes(path);
    file_ = open_input(path);
  }
  if (file_ < 0) refuse_file();
}

RecordReader::~RecordReader() {
  ::close(file_);
}

void RecordReader::refuse_file() const {
  throw UsageError(fmt::format("{}: cannot be read ({}); name a file, or - for standard input",
                               source_, std::strerror(errno)));
}

void RecordReader::refuse(std::string_view complaint) const {
  const std::string record = origins_.has_shared_lines() ? origins_.text(at_.record) + ", " : "";
  throw UsageError(fmt::format("{}, {}line {}: {}", source_, record, at_.line, complaint));
}

void RecordReader::refuse_other_form() const {
  const std::string_view head = rest().substr(0, std::min<std::size_t>(rest().find('\n'), 40));
  const auto has = [&](std::string_view part) { return head.find(part) != std::string_view::npos; };
  if (const auto packing = detect_encoding(rest())) {
    throw UsageError(fmt::format("{}: is {}; read it through a pipe: {} FILE | dsys history ...",
                                 source_, packing->name, packing->unpacker));
  }
  if (head.starts_with("JEPSEN") || source_.ends_with(".jepsen'") ||
      source_.ends_with(".fressian'")) {
    throw UsageError(fmt::format("{}: is Jepsen's binary form; {}", source_, where_edn_is));
  }
  if ((has("\t:invoke") || has("\t:info")) && !has(":type")) {
    throw UsageError(fmt::format("{}: is Jepsen's table for people; {}", source_, where_edn_is));
  }
}

// Until so much lies ahead, or the file ends.
void RecordReader::fill(std::size_t size) {
  if (!held_) buffer_.erase(0, std::exchange(at_.start, 0));
  std::array<char, chunk> piece;  // NOLINT(cppcoreguidelines-pro-type-member-init): read fills it
  while (rest().size() < size && !at_end_) {
    const ssize_t got = ::read(file_, piece.data(), piece.size());
    if (got < 0 && errno != EINTR) refuse_file();
    if (got > 0) buffer_.append(piece.data(), static_cast<std::size_t>(got));
    at_end_ = got == 0;
  }
}

void RecordReader::begin() {
  has_begun_ = true;
  fill(16);
  refuse_other_form();
  if (rest().starts_with(byte_order_mark)) buffer_.erase(0, byte_order_mark.size());
  while (!at_end_ && rest().size() <= record_max_ && !syntax_of(rest())) {
    fill(2 * rest().size());
  }
  if (!syntax_) syntax_ = syntax_of(rest()).value_or(Syntax::json);
  reader_ = JsonReader(*syntax_);
  const bool has_returns_only =
      rest().find('\n') == std::string_view::npos && rest().find('\r') < rest().size() - 1;
  if (has_returns_only) line_end_ = '\r';
}

void RecordReader::rewind() {
  at_ = *std::exchange(held_, std::nullopt);
}

// --- What stands between records ---

void RecordReader::pass(std::size_t count) {
  const std::string_view passed = rest().substr(0, count);
  for (std::size_t end = passed.find(line_end_); end != std::string_view::npos;
       end = passed.find(line_end_, end + 1)) {
    ++at_.line;
  }
  at_.start += count;
}

void RecordReader::pass_comment() {
  while (true) {
    at_.start += std::min(rest().find_first_of("\r\n"), rest().size());
    if (!rest().empty() || at_end_) return;
    fill(1);
  }
}

// Also commas, comments, and the marks of files that were joined. False at the end.
bool RecordReader::pass_space() {
  while (true) {
    if (rest().size() < byte_order_mark.size()) fill(byte_order_mark.size());
    if (rest().empty()) return false;
    const char letter = rest()[0];
    if (letter == '{') return true;
    if (letter == '\n' || letter == ' ' || letter == ',' || letter == '\r' || letter == '\t') {
      if (letter == line_end_) ++at_.line;
      ++at_.start;
    } else if (rest().starts_with(byte_order_mark)) {
      at_.start += byte_order_mark.size();
    } else if (begins_comment(rest().substr(0, 2))) {
      pass_comment();
    } else {
      return true;
    }
  }
}

// Over the brackets of the list, and over what EDN discards with #_. False at the end.
bool RecordReader::pass_to_record() {
  while (pass_space()) {
    const char letter = rest()[0];
    if (letter == '#' && !is_json() && rest().starts_with("#_")) {
      at_.start += 2;
      read_value();
      pass(reader_.length());
    } else if (at_.list == List::closed) {
      refuse("stands behind the end of the list that holds the operations");
    } else if (at_.record == 0 && at_.list == List::none && (letter == '[' || letter == '(')) {
      at_.list = List::open;
      ++at_.start;
    } else if (at_.list == List::open && (letter == ']' || letter == ')')) {
      at_.list = List::closed;
      ++at_.start;
    } else {
      return true;
    }
  }
  return false;
}

// --- The records ---

void RecordReader::refuse_value() const {
  constexpr std::size_t shown_max = 24;
  const std::string_view read = rest().substr(0, reader_.length() + 1);
  std::string_view near = read.substr(0, read.find_last_not_of(" \t\r\n") + 1);
  near.remove_prefix(
      std::max(near.size() - std::min(near.size(), shown_max), near.find_last_of("\r\n") + 1));
  const bool is_at_end = at_end_ && reader_.length() == rest().size();
  refuse(fmt::format("{}{}; an operation is such as {}", reader_.complaint(),
                     is_at_end ? ", or is cut off" : " near " + in_quotes(near),
                     example_of(*syntax_)));
}

void RecordReader::read_value() {
  while (true) {
    switch (reader_.read(rest(), at_end_)) {
      case JsonReader::Found::whole:
        return;
      case JsonReader::Found::fault:
        refuse_value();
      case JsonReader::Found::unfinished:
        if (rest().size() > record_max_) {
          refuse(
              fmt::format("has an operation of more than {} KiB; unless a quote or a bracket is "
                          "missing, give --memory more",
                          record_max_ >> 10U));
        }
        // Twice as much, because each try begins anew.
        fill(std::min(2 * rest().size(), record_max_) + 1);
    }
  }
}

std::optional<JsonView> RecordReader::next() {
  if (!has_begun_) begin();
  pass(std::exchange(at_.given, 0));
  if (!pass_to_record()) return std::nullopt;
  origins_.add_record(++at_.record, at_.line);
  read_value();
  at_.given = reader_.length();
  if (reader_.view().kind() != JsonKind::map) {
    refuse(fmt::format("must be an operation such as {}", example_of(*syntax_)));
  }
  return reader_.view();
}

}  // namespace dsys::history
