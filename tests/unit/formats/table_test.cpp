// Tables of keys and requests, as people save them.
#include "common/formats/table/reader.hpp"

#include "common/core/error.hpp"
#include "tests/support/saved_file.hpp"

#include <doctest/doctest.h>

#include <cstddef>
#include <string>
#include <string_view>

namespace dsys::table {
namespace {

struct ReadTable {
  std::string keys;  // each with a / behind it
  std::string said;  // the account, or the complaint

  bool says(std::string_view part) const { return said.find(part) != std::string::npos; }
};

ReadTable read_table(const std::string& text, const LayoutRequest& wish = {}) {
  const SavedFile file(text);
  try {
    Input input(file.path());
    Reader reader(input, wish);
    std::string keys;
    while (reader.next()) keys.append(reader.key()).append("/");
    return {keys, reader.account()};
  } catch (const UsageError& error) {
    return {"refused", error.what()};
  }
}

std::string bytes_of(std::u16string_view text, unsigned first_shift) {
  std::string bytes;
  for (const char16_t unit : text) {
    bytes += static_cast<char>(unit >> first_shift);
    bytes += static_cast<char>(unit >> (8 - first_shift));
  }
  return bytes;
}

}  // namespace

TEST_CASE("a table has the same keys however it is saved") {
  for (const std::string text : {
           "time,key\n1,a\n2,b\n",
           "time;key\r\n1,5;a\r\n2,5;b",
           "time\tkey\r1\ta\r2\tb\r",
           "  time   key\n  1   a \n 2\tb\n",
           "time | key\n1 | a\n2 | b\n",
           "\uFEFFkey,size\na,1\n\uFEFFkey,size\nb,1\n",
           "\"Time\", \"KEY\"\n\"1\", \"a\"\n\"2\", \"b\"\n",
           "Timestamp,Object ID,\n1,a,\n,,\n  \n2,b,\n",
           "# time, object\n1, a\n# a gap\n2, b\n",
           "#time key\n1 a\n2 b\n",
           "# the key and the time of each request\ntime,key\n1,a\n2,b\n",
           "Report of May,\n,\nwho,key\nx,a\ny,b\n",
           "sep=:\ntime:key\n1:a\n2:b\n",
           "```csv\nid,key\n1,a\n2,b\n```\n",
           "key,note\na,\"two\nlines\"\nb,\n",
           "Key\na\nb\n",
           "sep=,\nkey\na\nb\n",
           "user_id\na\nb\n",
           "\uFEFFa \r \"b\"\r",
       }) {
    CAPTURE(text);
    CHECK(read_table(text).keys == "a/b/");
    CHECK(read_table(text, {.use = Use::keys}).keys == "a/b/");
  }
}

TEST_CASE("quotes keep separators, blanks and quotes in a key") {
  CHECK(read_table("key,size\n\"a,b\",1\n\" c\",1\n\"d\"\"e\",1\n\"f\"g,1\n").keys ==
        "a,b/ c/d\"e/\"f\"g/");
  CHECK(read_table("key,size\na,1\n\"b,1\nc,1\n").says("line 3 opens a quote"));
  CHECK(read_table("size,key\n1,a\n1,b,c\n").says("line 3 has more than 2 columns"));
}

TEST_CASE("UTF-16 is read in both orders, with and without its mark") {
  for (const unsigned shift : {0U, 8U}) {
    CHECK(read_table(bytes_of(u"\uFEFFkey\r\nZo\u00EB\r\n\U0001F600", shift)).keys ==
          "Zo\u00EB/\U0001F600/");
    CHECK(read_table(bytes_of(u"a\nb\n", shift)).keys == "a/b/");
  }
}

TEST_CASE("a line end or a letter may lie across two pieces of a long file") {
  for (std::size_t shift = 1; shift <= 4; ++shift) {
    std::u16string text = u"\uFEFF" + std::u16string(shift, u' ');
    std::string keys;
    for (int i = 0; i < 40'000; ++i) {
      text += u"\U0001F600\r\n";
      keys += "\U0001F600/";
    }
    CHECK((read_table(bytes_of(text, 0)).keys == keys));
    CHECK(read_table(bytes_of(text + u'\0', 0)).says("line 40001 is no text"));
  }
}

TEST_CASE("keys that only look like a head, a comment or columns stay keys") {
  CHECK(read_table("door\nkey\nlock\n").keys == "door/key/lock/");
  CHECK(read_table("id\nname\nid\n").keys == "id/name/id/");
  CHECK(read_table("#tag\n\"open\n#1\n").keys == "#tag/\"open/#1/");
  CHECK(read_table("key 1\nkey 2\n").keys == "key 1/key 2/");
  CHECK(read_table("key lime\nnew york\n").keys == "key lime/new york/");
  CHECK(read_table("Doe, Jo\nRoe, Al\n", {.use = Use::keys}).keys == "Doe, Jo/Roe, Al/");
  CHECK(read_table("key\n# 1\n\"1,2\"\n", {.separator = no_separator}).keys == "key/# 1/\"1,2\"/");
}

TEST_CASE("published traces are known by their shape") {
  CHECK(read_table("1 7 100\n2 7 100\n").keys == "7/7/");
  CHECK(read_table("0,a,1,9,1,get,0\n").keys == "a/");
  CHECK(read_table("9,web,0,Read,512,8,3\n").keys == "web,0,512/");
}

TEST_CASE("what is ambiguous is refused with the option that decides") {
  for (const std::string text : {"1;a\n2;b\n", "1\ta\n", "1 a\n2 b\n", "8 1 0 1\n9 1 0 2\n",
                                 "9 1 5\n3 1 5\n", "get a\nset a\n", "id,url\n1,a\n"}) {
    CAPTURE(text);
    CHECK(read_table(text).keys == "refused");
    CHECK(read_table(text).says("--columns"));
  }
  CHECK(read_table("{\"key\":\"a\"}\n").says("looks like JSON"));
  CHECK(read_table("::1 - - [1/May/2025 +0000] \"GET /a HTTP/1.1\" 200 5\n").says("awk"));
}

TEST_CASE("columns that the user names are found with any separator, below any head") {
  for (const std::string text : {"1,a\n2,b\n", "1;a;x\n2;b;y\n", "when\twho\n1\ta\n2\tb\n",
                                 "OK\n1.5 \"a\" \"\\\"\"\n1.6 \"b\"\n"}) {
    CAPTURE(text);
    CHECK(read_table(text, {.columns = columns_named("time,key")}).keys == "a/b/");
  }
  CHECK(read_table("1,23,x\n12,3,x\n", {.columns = columns_named("key,key,-")}).keys ==
        "1,23/12,3/");
}

TEST_CASE("one line says what was taken for what, and what was left out") {
  CHECK(read_table("May\nURL,type,Bytes\na,image,1\n,,1\n")
            .says("took 'URL' as key, 'Bytes' as size; left out 'type', 1 line at the top, 1 line "
                  "without a key"));
  CHECK(read_table("customer\n1\n2\n3\n4\n5\n").says("the lines below 'customer'"));
  CHECK(read_table("new york\n").says("each whole line as a key"));
  CHECK(read_table("a\nb\n").said.empty());
}

TEST_CASE("a refusal shows the fields of a row, and guesses no key") {
  CHECK(read_table("1008 1 0 1\n").says("4 fields are '1008' '1' '0' '1'; name each"));
  CHECK(read_table("#Software: IIS\n1 a 5\n2 b 5\n").says("'1' 'a' '5'"));
  CHECK_FALSE(read_table("1,16,8192,R\n").says(",key"));
  CHECK(read_table("when,who\n1,a\n2,b\n", {.columns = columns_named("-,key")}).keys == "a/b/");
}

TEST_CASE("rules, borders and footers of a database are no keys") {
  for (const std::string text : {
           " key\n-----\n a\n b\n(2 rows)\n",
           "key\na\nb\n(2 rows)\n",
           "who\r\n---\r\na  \r\nb  \r\n\r\n(2 rows affected)\r\n",
           "\nKEY SIZE\n--- ----\na 1\n\nKEY SIZE\n--- ----\nb 1\n\n2 rows selected.\n",
           " ts | key\n----+----\n 1 | a\n 2 | b\n(2 rows)\n",
           "+---+\n| who |\n+---+\n| a |\n| b |\n+---+\n2 rows in set (0.00 sec)\n",
           "+---+\n| a |\n| b |\n+---+\n",
           "| key | size |\n|:--|--:|\n| a | 5 |\n| b | 5 |\n",
           "┌───┐\n│ key │\n├───┤\n│ a │\n│ b │\n└───┘\n",
       }) {
    CAPTURE(text);
    CHECK(read_table(text).keys == "a/b/");
    CHECK(read_table(text).says("of rule or footer"));
  }
  CHECK(read_table("x | y\n--+--\nc | a\n", {.columns = columns_named("-,key")}).keys == "a/");
  CHECK(read_table("alice\n--\n2 rows selected\n").keys == "alice/--/2 rows selected/");
}

TEST_CASE("the head of a list is left out where that is clear, and named where it is not") {
  CHECK(read_table("name\nage\nname\ncity\n").keys == "name/age/name/city/");
  CHECK(read_table("email\na\nb\n").keys == "a/b/");
  CHECK(read_table("sku\n1\nsku\n2\n").keys == "1/2/");
  CHECK(read_table("key\na\nkey\nb\n").says("1 line with the head again"));
  CHECK(read_table("home\n/a\n/b\n").keys == "home//a//b/");
  CHECK(read_table("home\n/a\n/b\n").says("'home' too"));
}

TEST_CASE("quotes in a list stay if they are not those of CSV, and never go without a word") {
  CHECK(read_table("\"a\"\na\n").keys == "\"a\"/a/");
  CHECK(read_table("\"a\"\n\"b\"\n").says("the quotes around keys"));
}

TEST_CASE("a packed file is told the command that unpacks it") {
  CHECK(read_table("\x1f\x8b\x08").says("gzip -dc FILE |"));
  CHECK(read_table("\x28\xb5\x2f\xfd").says("zstd -dc FILE |"));
  CHECK(read_table("\xfd\x37zXZ").says("xz -dc FILE |"));
  CHECK(read_table("BZh91AY&SY").says("bzip2 -dc FILE |"));
  CHECK(read_table("\x04\x22\x4d\x18").says("lz4 -dc FILE |"));
  CHECK(read_table("PK\x03\x04").says("unzip -p FILE |"));
  CHECK(read_table("BZh9-is-a-key").keys == "BZh9-is-a-key/");
}

TEST_CASE("a date is its seconds since 1970, in whatever zone") {
  CHECK(date_in("2001-09-09 01:46:40") == 1'000'000'000U);
  CHECK(date_in("2001-09-09T03:16:40.25+01:30") == 1'000'000'000U);
  CHECK_FALSE(date_in("2001-02-30T00:00:00Z"));
  CHECK_FALSE(date_in("2001-09-09 01:46:40 PM"));
}

}  // namespace dsys::table
