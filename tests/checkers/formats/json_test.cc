// Compares the JSON reader with nlohmann::json: both must accept the same texts, and read the same values.
#include "checkers/formats/syntax/json.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/checkers/draws.h"
#include "tests/checkers/random.h"
#include "tests/generators.h"

namespace checkers {
namespace {

std::string reread(std::string_view text) {
  JsonReader reader(text);
  Value value;
  if (!reader.read(value) || !reader.end()) return std::to_string(reader.column()) + ": " + reader.reason();
  return to_json(value);
}

TEST(Json, EveryKindOfValueIsRead) {
  for (const std::string text : {"null", "true", "false", "0", "-7", "2.5", "1e+30", "\"\"", "\"text\"", "[]",
                                 "[1,[2]]", "{}", R"({"a":1,"b":{"c":null}})", "9223372036854775807",
                                 "-9223372036854775808", "92233720368547758080", "123456789012345678901234567890"})
    EXPECT_EQ(reread(text), text);
  EXPECT_EQ(reread(R"("\u00e4\ud83e\uddc0\n\/")"), "\"ä🧀\\n/\"");
  EXPECT_EQ(reread(" { \"a\" : [ 1 , 2 ] } "), R"({"a":[1,2]})");
}

// The reader scans strings eight bytes at a time, so try every position.
TEST(Json, EveryByteCountsAtEveryPlaceOfAString) {
  for (int byte = 0; byte < 256; ++byte) {
    for (size_t place = 1; place <= 20; ++place) {
      std::string text = R"("n!#[]~ n!#[]~ n!#[]~")";
      text[place] = static_cast<char>(byte);
      ASSERT_EQ(reread(text).starts_with('"'), nlohmann::json::accept(text)) << byte << " at " << place;
      text = "[" + text + "]";
      ASSERT_EQ(reread(text).starts_with('['), nlohmann::json::accept(text)) << byte << " at " << place;
    }
  }
}

// The reader caches values that it has parsed. A slightly different text must not get a cached value. Such texts are
// common, for example in successive reads of a growing list.
TEST(Json, WhatWasReadBeforeChangesNothing) {
  Random random(1);
  Repeats repeats;
  std::vector<std::vector<int>> lists(5);
  for (int i = 0; i < 20'000; ++i) {
    std::vector<int>& list = lists[random.below(5)];
    if (random.one_in(50)) list.clear();
    if (random.one_in(3)) list.push_back(random.one_in(5) ? i : static_cast<int>(list.size()));
    if (!list.empty() && random.one_in(20)) list[random.below(static_cast<uint32_t>(list.size()))] = i;
    std::string numbers, names;
    const size_t shown = random.one_in(3) ? list.size() : random.below(static_cast<uint32_t>(list.size()) + 1);
    for (size_t k = 0; k < shown; ++k) {
      (numbers += k == 0 ? "" : ",") += std::to_string(list[k]);
      (names += k == 0 ? "" : ",") += "\"s" + std::to_string(k) + "\":" + std::to_string(list[k]);
    }
    const std::string text = "[[\"r\",1,[" + numbers + "]],{\"item\":\"a long name\",\"tags\":{" + names + "}}]";
    JsonReader reader(text, &repeats);
    Value value;
    ASSERT_TRUE(reader.read(value) && reader.end()) << text;
    ASSERT_EQ(to_json(value), text);
  }
}

TEST(Json, ListsThatGrowShareTheirElements) {
  Repeats repeats;
  const auto read = [&repeats](std::string_view text) {
    Value value;
    EXPECT_TRUE(JsonReader(text, &repeats).read(value));
    return value;
  };
  const Value four = read("[1,2,3,4]"), six = read("[1,2,3,4,5,6]"), five = read("[1,2,3,4,5]"),
              other = read("[1,2,3,5]");
  EXPECT_TRUE(share_elements(four.list(), six.list()));
  EXPECT_TRUE(share_elements(six.list(), five.list()));
  EXPECT_FALSE(share_elements(six.list(), other.list()));
}

TEST(Json, IntegersBeyond64BitsStayDifferent) {
  Value a, b;
  ASSERT_TRUE(JsonReader("18446744073709551616").read(a));
  ASSERT_TRUE(JsonReader("18446744073709551617").read(b));
  EXPECT_NE(a, b);
  EXPECT_EQ(a.number(), b.number());
}

// The scalars at the start of a list are read apart from the rest of it.
TEST(Json, EveryShortListIsReadAsTheLibraryReadsIt) {
  constexpr std::string_view kParts[] = {"1", "null", "\"a\"", "true", ",", " ", "[", "]"};
  for (size_t number = 0; number < 8 * 8 * 8 * 8 * 8; ++number) {
    std::string text = "[";
    for (size_t rest = number, i = 0; i < 5; ++i, rest /= 8) text += kParts[rest % 8];
    text += ']';
    const auto expected = nlohmann::json::parse(text, nullptr, /*allow_exceptions=*/false);
    const std::string read = reread(text);
    ASSERT_EQ(read.starts_with('[') ? read : "<discarded>", expected.dump()) << text;
  }
}

TEST(Json, NumbersInAListOfDataAreReadAsData) {
  Value value;
  ASSERT_TRUE(JsonReader("[1.0,NaN,[2.0],3.0]").read_data(value));
  EXPECT_EQ(to_json(value), "[1,null,[2],3]");
}

TEST(Json, ErrorsSayWhatWasExpectedAndWhere) {
  EXPECT_EQ(reread("[1,2,]"), "6: expected a value, found ']'");
  EXPECT_EQ(reread("[1,"), "4: expected a value, found the end of the line");
  EXPECT_EQ(reread("{\"a\" 1}"), "6: expected ':', found '1'");
  EXPECT_EQ(reread("{a:1}"), "2: expected '\"', found 'a'");
  EXPECT_EQ(reread("[1 2]"), "4: expected ',' or ']', found '2'");
  EXPECT_EQ(reread("\"a\tb\""), "3: expected a printable character or a valid escape, found byte 0x09");
  EXPECT_EQ(reread("\"\xff\""), "2: byte 0xff is not UTF-8");
  EXPECT_EQ(reread("\"\\x\""), "3: expected a printable character or a valid escape, found 'x'");
  EXPECT_EQ(reread("\"\\ud83e\""), "8: half a surrogate pair");
  EXPECT_EQ(reread("\"\\udc00\"").substr(3), "half a surrogate pair");
  EXPECT_EQ(reread("[NaN]"), "2: expected a value, found NaN");
  EXPECT_EQ(reread("[-Infinity]"), "2: expected a value, found -Infinity");
  EXPECT_EQ(reread("0.0000000000001e-2147483639"), "0.0");
  EXPECT_EQ(reread("01"), "2: expected the end of the line, found '1'");
  EXPECT_EQ(reread("1."), "3: expected a digit, found the end of the line");
  EXPECT_EQ(reread("1e999"), "1: the number is out of range");
  EXPECT_EQ(reread("1e-999"), "0.0") << "the nearest double";
  EXPECT_EQ(reread("nul"), "4: expected a value, found the end of the line");
  EXPECT_EQ(reread("1 1"), "3: expected the end of the line, found '1'");
  EXPECT_EQ(reread("{\"a\":1,\"b\":2,\"a\":3}"), "1: field \"a\" appears twice");
}

// True if some object has a name twice. Our reader rejects that, and nlohmann::json does not.
bool has_name_twice(const std::string& text) {
  struct Seen : nlohmann::json_sax<nlohmann::json> {
    std::vector<std::vector<std::string>> open;
    bool twice = false;
    bool null() override { return true; }
    bool boolean(bool) override { return true; }
    bool number_integer(int64_t) override { return true; }
    bool number_unsigned(uint64_t) override { return true; }
    bool number_float(double, const std::string&) override { return true; }
    bool string(std::string&) override { return true; }
    bool binary(std::vector<uint8_t>&) { return true; }
    bool binary(nlohmann::json::binary_t&) override { return true; }
    bool start_object(size_t) override { return open.emplace_back(), true; }
    bool key(std::string& name) override {
      twice = twice || std::find(open.back().begin(), open.back().end(), name) != open.back().end();
      open.back().push_back(name);
      return true;
    }
    bool end_object() override { return open.pop_back(), true; }
    bool start_array(size_t) override { return true; }
    bool end_array() override { return true; }
    bool parse_error(size_t, const std::string&, const nlohmann::json::exception&) override { return false; }
  } seen;
  nlohmann::json::sax_parse(text, &seen);
  return seen.twice;
}

// Generates texts that are valid or almost valid JSON.
rc::Gen<std::string> nearly_json() {
  static const std::vector<std::string> kParts = {
      "{",       "}",       "[",     "]",         ",",    ":",    "\"a\"",       "\"b\"", "null",  "true",
      "false",   "0",       "1",     "-",         "-1",   "1.5",  "1e5",         "\"",    "\\",    "\\n",
      "\\u00e4", "\\ud83e", "nul",   " ",         "\t",   "ä",    "\xff",        "01",    "1e999", "2.5e-3",
      "\x01",    "\"a\":1", "[1,2]", "{\"a\":0}", "1e-5", "\xc3", "\xed\xa0\x80"};
  return rc::gen::map(rc::gen::container<std::vector<uint16_t>>(generators::any_bits<uint16_t>()),
                      [](const std::vector<uint16_t>& picks) {
                        std::string text;
                        for (const uint16_t pick : picks) text += kParts[pick % kParts.size()];
                        return text;
                      });
}

void compare(const std::string& text) {
  JsonReader reader(text);
  Value value;
  const bool accepted = reader.read(value) && reader.end();
  const auto theirs = nlohmann::json::parse(text, nullptr, false);
  if (has_name_twice(text)) {
    RC_ASSERT(!accepted);
    return;
  }
  if (accepted != !theirs.is_discarded()) RC_LOG() << text << " : " << reader.reason();
  RC_ASSERT(accepted == !theirs.is_discarded());
  if (accepted) RC_ASSERT(nlohmann::json::parse(to_json(value)) == theirs);
}

RC_GTEST_PROP(Json, TheLibraryAcceptsTheSameTextsAndSeesTheSame, ()) {
  for (int i = 0; i < 50; ++i) compare(*nearly_json());
}

RC_GTEST_PROP(Json, DamagedLinesAreSeenTheSame, ()) {
  const auto damage = *some_damage();
  std::string text =
      R"({"type":"ok","index":12,"time":1234567,"process":3,"f":"read","key":"cart:1","value":[{"item":"milk","quantity":2.5,"tags":{"s1:1":-2}}],"r":2,"mode":"strict","ä":null})";
  for (const auto& [position, byte] : damage) text[position % text.size()] = static_cast<char>(byte);
  compare(text);
}

}  // namespace
}  // namespace checkers
