// A decision of a protocol: a member of its problem's `Rules`, written like a function.
//
//   struct Rules {
//     // Everybody has a veto.
//     DSYS_RULE(bool, may_commit, (int yes_votes, int voters)) { return yes_votes == voters; }
//   };
//
// The member is a plain pointer to a function, and the body is what it points to unless a flaw
// says otherwise:
//
//   constexpr Rules no_veto{.may_commit = [](int yes_votes, int) { return yes_votes > 0; }};
#pragma once

// NOLINTBEGIN(bugprone-macro-parentheses): these are parts of declarations
#define DSYS_RULE(Result, name, facts)    \
  Result(*name) facts = reference_##name; \
  static Result reference_##name facts
// NOLINTEND(bugprone-macro-parentheses)
