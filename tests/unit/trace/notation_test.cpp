#include "common/trace/notation.hpp"

#include "common/core/error.hpp"
#include "common/formats/statements.hpp"
#include "common/trace/value_text.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::notation_test {
namespace {

enum class Deed : std::uint8_t { get, put };
BOOST_DESCRIBE_ENUM(Deed, get, put)

struct Errand {
  std::string key;
  Deed deed{};
  std::int8_t amount = 0;
};
DSYS_DESCRIBE(Errand, key, deed, amount)

struct Shopper {
  NodeId shop{};
  std::vector<Errand> errands{};
  Duration pause = 5ms;
  bool tells = false;
  std::optional<std::uint64_t> budget = 7;
};
DSYS_DESCRIBE(Shopper, shop, errands, pause, tells, budget)

Shopper shopper(std::string_view text, std::string_view form = {}) {
  Shopper read;
  Notation(text, FieldForm(form)).read_rest(read);
  return read;
}

std::string complaint(std::string_view text, std::string_view form = {}) {
  try {
    (void)shopper(text, form);
  } catch (const UsageError& error) {
    return error.what();
  }
  return "none";
}

}  // namespace

TEST_CASE("what a trace prints of a value is read back as that value") {
  const Shopper one{node_id('n', 2), {{"x", Deed::put, -3}, {"y"}}, 1500ms, true, 12};
  CHECK(shopper(fields_text(value_of(one))) == one);
  CHECK(shopper("n2 [(x put -3), y] tells 1.5s budget = 12") == one);
}

TEST_CASE("what is not written stays; a list can repeat, a text be quoted, an optional be none") {
  CHECK(shopper("") == Shopper{});
  CHECK(shopper(R"(errands=[2*"a [\"\x21" ""] budget=none)") ==
        Shopper{.errands = {{"a [\"!"}, {"a [\"!"}, {""}}, .budget = {}});
}

TEST_CASE("a form says which fields may be written, in which order and within which bounds") {
  constexpr std::string_view form =
      "pause:1ms..1s errands budget:..18446744073709551615 .amount:1..";
  CHECK(shopper("9ms budget=18446744073709551615", form) ==
        Shopper{.pause = 9ms, .budget = UINT64_MAX});
  CHECK(complaint("0ms", form) == "pause '0ms': must be a time with its unit, from 1ms to 1s");
  CHECK(complaint("errands=[(x put 128)]", form) ==
        "amount '128': must be a whole number from 1 to 127");
  CHECK(complaint("shop=n1", form) == "'shop' is no field here; one of pause, errands, budget");
}

TEST_CASE("a value that does not fit is named, with what would") {
  CHECK(complaint("puase=1s") == "'puase' is no field here; did you mean pause?");
  CHECK(complaint("7") == "shop '7': must be a node such as n1");
  CHECK(complaint("budget=-1") == "budget '-1': must be a whole number from 0 to 1000000");
  CHECK(complaint("n1 [(x take)]") == "deed 'take': must be one of get, put");
  CHECK(complaint("n1 [(x get]") == "a ( is not closed; end its fields with )");
  CHECK(complaint("n1 [(\"x)]") == "a \" is not closed; end the text with another");
  CHECK(complaint("n1 pause=") == "pause: a word or a number is missing at the end");
  CHECK(complaint("n1 [x] )") == "')' is too much; leave it out");
  CHECK(complaint("n1 [9000*x 9000*y]") == "errands: must have 10000 elements at most");
}

TEST_CASE("a statement goes on behind a backslash and within brackets, and knows its first line") {
  const auto all = statements_of("f", "# why\n\n a b \\\n   c # so\nd [e # [\n \"] #\"] f#1 #2\ng");
  REQUIRE(all.size() == 3);
  CHECK(std::string(all[0].rest) == "b c");
  CHECK(std::string(all[1].text) == "d [e \"] #\"] f#1 #2");
  CHECK_THROWS_WITH(all[2].refuse("no"), "f:7: no");
  CHECK_THROWS_WITH(statements_of("f", "a\nb [c\n\nd]"),
                    "f:2: a [ is not closed; end the list with ]");
}

}  // namespace dsys::notation_test
