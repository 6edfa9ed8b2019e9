#include "common/starter_kits/solution_viewer/source_functions.hpp"

#include "common/core/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::starter_kits {
namespace {

constexpr std::size_t nowhere = std::string_view::npos;

bool is_of_name(char letter) {
  return std::isalnum(static_cast<unsigned char>(letter)) != 0 || letter == '_';
}

std::string_view name_before(std::string_view text, std::size_t end) {
  std::size_t begin = end;
  while (begin > 0 && is_of_name(text[begin - 1])) --begin;
  return text.substr(begin, end - begin);
}

std::string_view without_indent(std::string_view line) {
  return line.substr(std::min(line.find_first_not_of(' '), line.size()));
}

// What ends the comment or the text in quotes that begins here; empty if none does.
std::string_view end_of_prose(std::string_view text, std::size_t at, bool is_python) {
  const std::string_view rest = text.substr(at);
  if (rest.starts_with(is_python ? "#" : "//")) return "\n";
  if (!is_python && rest.starts_with("/*")) return "*/";
  if (rest.starts_with(R"(""")") || rest.starts_with("'''")) return rest.substr(0, 3);
  const bool is_in_number = !is_python && at > 0 && is_of_name(text[at - 1]);  // 1'000
  const bool is_quote = rest[0] == '"' || rest[0] == '`' || (rest[0] == '\'' && !is_in_number);
  return rest.substr(0, is_quote ? 1 : 0);
}

// The same lines with blanks for comments and texts in quotes.
std::vector<std::string> code_of(const std::vector<std::string>& lines, bool is_python) {
  std::string text;
  for (const std::string& line : lines) text += line + '\n';
  std::string code = text;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::string_view mark = end_of_prose(text, at, is_python);
    if (mark.empty()) continue;
    const bool has_one_line = mark == "\"" || mark == "'" || mark == "\n";
    std::size_t end = at + mark.size();
    while (end < text.size() && text.compare(end, mark.size(), mark) != 0) {
      if (has_one_line && text[end] == '\n') break;
      end += text[end] == '\\' && mark != "\n" ? 2U : 1U;
    }
    end = std::min(end + mark.size(), text.size());
    for (std::size_t i = at; i < end; ++i) code[i] = text[i] == '\n' ? '\n' : ' ';
    at = end - 1;
  }
  std::istringstream rows(code);
  std::vector<std::string> all;
  for (std::string row; std::getline(rows, row);) all.push_back(row);
  return all;
}

class FunctionFinder {
 public:
  FunctionFinder(std::string_view text, std::string_view language)
      : language_(language), lines_(source_lines(text)), code_(code_of(lines_, is_python())) {}

  std::vector<SourceFunction> all() const {
    std::vector<SourceFunction> functions;
    for (std::size_t head = 0; head < code_.size(); ++head) {
      const std::string_view name = name_in(code_[head]);
      if (function_key(name).empty()) continue;
      const auto last = is_python() ? last_indented(head) : last_in_braces(head);
      if (!last) continue;
      functions.push_back(function_of(name, head, *last));
      head = *last;
    }
    return functions;
  }

 private:
  bool is_python() const { return language_ == "python"; }

  // Of the function that may begin in this line.
  std::string_view name_in(std::string_view line) const {
    line = without_indent(line);
    if (is_python() && !line.starts_with("def ")) return {};
    if (language_ == "go" && !line.starts_with("func ")) return {};
    const std::size_t bracket = line.find('(', line.starts_with("func (") ? line.find(')') : 0);
    if (bracket == nowhere) return {};
    const std::string_view name = name_before(line, bracket);
    const std::string_view before = line.substr(0, bracket);
    const bool is_other = before.find_first_of("=@") != nowhere || name.starts_with("DSYS_") ||
                          fmt::format(" {}", before).find(" record ") != nowhere;
    return is_other ? std::string_view() : name;
  }

  std::optional<std::size_t> last_indented(std::size_t head) const {
    const std::size_t indent = code_[head].find_first_not_of(' ');
    std::size_t last = head;
    std::ptrdiff_t open = 0;
    for (std::size_t i = head; i < code_.size(); ++i) {
      const std::string& line = code_[i];
      if (i > head && open <= 0 && line.find_first_not_of(' ') <= indent) break;
      open += std::count(line.begin(), line.end(), '(') - std::count(line.begin(), line.end(), ')');
      const std::size_t written = lines_[i].find_first_not_of(' ');
      if (written != nowhere && written > indent) last = i;
    }
    return last;
  }

  // Nothing if it is only declared, or called.
  std::optional<std::size_t> last_in_braces(std::size_t head) const {
    int brackets = 0;
    int braces = 0;
    bool has_body = false;
    for (std::size_t i = head; i < code_.size(); ++i) {
      for (const char letter : code_[i]) {
        brackets += (letter == '(' ? 1 : 0) - (letter == ')' ? 1 : 0);
        if (brackets > 0) continue;
        if (letter == ';' && !has_body) return std::nullopt;
        has_body = has_body || letter == '{';
        braces += (letter == '{' ? 1 : 0) - (letter == '}' ? 1 : 0);
      }
      if (has_body && braces <= 0) return i;
    }
    return std::nullopt;
  }

  bool belongs_to_next(std::size_t i) const {
    const std::string_view line = without_indent(lines_[i]);
    const bool is_comment = !line.empty() && without_indent(code_[i]).empty() &&
                            !(is_python() && !line.starts_with('#'));
    return (is_comment && line.find(" --- ") == nowhere) || line.starts_with('@') ||
           line.starts_with("template");
  }

  // Handlers in C++ all have one name: the type of the last parameter tells them apart.
  std::string key_of(std::string_view name, const std::string& code) const {
    if (language_ != "cpp" || (name != "handle" && name != "expire")) return function_key(name);
    const std::string_view parameters = std::string_view(code).substr(0, code.find(')'));
    std::istringstream words(std::string(parameters.substr(parameters.find_last_of(",(") + 1)));
    std::string type;
    while (words >> type && type == "const") {
    }
    return function_key("on" + type.substr(0, type.find('&')));
  }

  SourceFunction function_of(std::string_view name, std::size_t head, std::size_t last) const {
    std::string code;
    for (std::size_t i = head; i <= last; ++i) code += code_[i];
    SourceFunction function{.key = key_of(name, code), .lines = {}, .calls = {}};
    for (std::size_t at = 0; (at = code.find('(', at)) != nowhere; ++at) {
      function.calls.insert(function_key(name_before(code, at)));
    }
    for (std::size_t at = 0; (at = code.find("self.", at)) != nowhere;) {  // to be called later
      const std::size_t begin = at + std::string_view("self.").size();
      for (at = begin; at < code.size() && is_of_name(code[at]);) ++at;
      function.calls.insert(function_key(code.substr(begin, at - begin)));
    }
    std::size_t first = head;
    while (first > 0 && belongs_to_next(first - 1)) --first;
    const std::size_t indent = lines_[head].find_first_not_of(' ');
    for (std::size_t i = first; i <= last; ++i) {
      const std::string& line = lines_[i];
      function.lines.push_back(
          line.substr(std::min({indent, line.find_first_not_of(' '), line.size()})));
    }
    return function;
  }

  std::string_view language_;
  std::vector<std::string> lines_;
  std::vector<std::string> code_;
};

}  // namespace

std::string function_key(std::string_view name) {
  std::string key = to_lower(name);
  std::erase(key, '_');
  return key;
}

std::vector<std::string> source_lines(std::string_view text) {
  std::vector<std::string> lines;
  std::istringstream rows{std::string(text)};
  for (std::string row; std::getline(rows, row);) {
    row.erase(row.find_last_not_of(" \t\r") + 1);
    for (std::size_t at = 0; (at = row.find('\t', at)) != nowhere;) row.replace(at, 1, "    ");
    lines.push_back(printable(row));
  }
  return lines;
}

std::vector<SourceFunction> functions_in(std::string_view text, std::string_view language) {
  return FunctionFinder(text, language).all();
}

}  // namespace dsys::starter_kits
