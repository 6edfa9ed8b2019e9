#include "apps/dsys/output/anki_export.hpp"

#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/text.hpp"
#include "common/os/text_file.hpp"
#include "common/study/interview/anki_cards.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

namespace dsys::cli {
namespace {

// A device or a pipe has nothing to lose.
void check_replaceable(const std::string& file) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(file, ignored)) return;
  const std::string head = interview::anki_text({});
  const std::optional<std::string> text = read_text_file(file, head.size());
  if (text && (text->empty() || text->starts_with(head))) return;
  throw UsageError(fmt::format(
      "--anki {}: is no deck of dsys, and is not overwritten; name a new file", in_quotes(file)));
}

}  // namespace

int write_cards(const std::vector<const problem::Problem*>& problems, const std::string& file,
                terminal::Terminal& terminal) {
  std::vector<interview::FlashCard> cards;
  for (const problem::Problem* const problem : problems) {
    const std::vector<interview::FlashCard> more = interview::cards_of(*problem);
    cards.insert(cards.end(), more.begin(), more.end());
  }
  if (cards.empty()) throw UsageError("--anki: there is neither a quiz nor a follow-up yet");
  if (file.ends_with(".apkg") || file.ends_with(".colpkg")) {
    throw UsageError(fmt::format(
        "--anki {}: the deck is a text, and Anki goes by the name; give one such as dsys.txt",
        in_quotes(file)));
  }
  if (file == "-") {
    terminal.part(anki_text(cards));
    return exit_fine;
  }
  check_replaceable(file);
  terminal::Terminal deck("--anki", file);
  deck.part(anki_text(cards));
  deck.finish();
  terminal.paragraph(fmt::format("Wrote {} to {}. In Anki: File, Import.",
                                 counted(cards.size(), "card"), in_quotes(file)));
  return exit_fine;
}

}  // namespace dsys::cli
