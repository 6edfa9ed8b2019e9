#include "common/formats/table/frame.hpp"

#include "common/formats/table/fields.hpp"

#include <cstddef>

namespace dsys::table {

bool is_rule(std::string_view line) {
  const auto has = [&](std::string_view part) { return line.find(part) != std::string_view::npos; };
  if (line.starts_with("\xe2\x94")) return has("──") && !line.starts_with("│");
  return line.find_first_not_of("-=+|:,; \t\r") == std::string_view::npos &&
         (has("--") || has("==") || has("|-") || has(":-"));
}

bool is_footer(std::string_view line) {
  line = trimmed(line);
  if (line.starts_with("Time: ")) return line.find(" ms") != std::string_view::npos;
  const bool has_brackets = line.starts_with('(') && line.ends_with(')');
  if (has_brackets) line.remove_prefix(1);
  const std::size_t digits = line.find_first_not_of("0123456789");
  if (digits == 0 || digits == std::string_view::npos) return false;
  line.remove_prefix(digits);
  if (!line.starts_with(" row") && !line.starts_with(" record")) return false;
  return has_brackets || line.find(" selected") != std::string_view::npos ||
         line.find(" in set") != std::string_view::npos;
}

std::string_view without_borders(std::string_view line) {
  for (const std::string_view bar : {"|", "│"}) {
    if (!line.starts_with(bar)) continue;
    const std::string_view rest = trimmed(line.substr(bar.size()));
    if (rest.ends_with(bar)) return rest.substr(0, rest.size() - bar.size());
  }
  return line;
}

}  // namespace dsys::table
