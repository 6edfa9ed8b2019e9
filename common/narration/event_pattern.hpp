// Events as a story names them: as the steps of a script do, and a little more.
//
//   n1 sends Fill to a2 key=k1 row.version>=2      a* receives *      n1 says refuses
//
// `a*` is any node with that letter. `says` and `world` take a part of a note's or a fault's text.
#pragma once

#include "common/core/context.hpp"
#include "common/trace/trace.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::narration {

class Pattern {
 public:
  // Throws UsageError for a word that the protocol does not have. Points into the text.
  Pattern(std::string_view text, const ProtocolTypes& protocol);

  bool means(const trace::Entry& entry) const;
  // Cheap, and true for each event whose entry it means.
  bool may_mean(const Event& event) const;

  // WHAT is time, node, peer, text, a field (row.version, or version), or FIELD#: a list's length.
  void check_has(std::string_view what) const;  // throws UsageError
  std::string told(std::string_view what, const trace::Entry& entry) const;

 private:
  struct Condition {
    std::string_view what;
    char comparison = '=';  // or the letter before the =: ! < >
    std::string_view value;
  };

  void take_type(std::string_view name, const ProtocolTypes& protocol);
  void take_condition(std::string_view word);
  bool holds(const Condition& condition, const trace::Entry& entry) const;

  std::string_view node_;  // empty: any
  std::string_view peer_;
  EventKind kind_{};
  const Type* type_ = nullptr;  // null: any
  std::string_view words_;      // of a note or a fault
  std::vector<Condition> conditions_;
};

// With ; between them.
std::vector<Pattern> patterns_in(std::string_view text, const ProtocolTypes& protocol);
bool any_means(const std::vector<Pattern>& patterns, const trace::Entry& entry);

// What a value counts as where it is compared or added: a whole number, or a time in nanoseconds.
std::optional<long long> amount_of(std::string_view value);

}  // namespace dsys::narration
