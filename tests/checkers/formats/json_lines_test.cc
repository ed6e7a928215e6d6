#include "checkers/history_file.h"

#include <gtest/gtest.h>

#include <cerrno>
#include <sstream>

#include "checkers/formats/syntax/text_input.h"
#include "tests/checkers/formats/reading.h"
#include "tests/checkers/scenario.h"

namespace checkers {
namespace {

const std::string kTest = "{\"type\":\"test\",\"version\":1}\n";
const std::string kInvoke = R"({"type":"invoke","index":0,"time":1,"process":0,"f":"read","key":"k","value":null})"
                            "\n";

TEST(HistoryFile, IsRefusedWithTheSystemsReasonIfItsStreamFails) {
  struct FailsAtItsEnd : std::stringbuf {
    using std::stringbuf::basic_stringbuf;
    int_type underflow() override {
      errno = ESTALE;
      throw std::ios::failure("as a file's buffer does");
    }
  } buffer(kInvoke + std::string(100'000, '\n'));
  std::istream in(&buffer);
  const auto history = read_history(in);
  ASSERT_FALSE(history);
  EXPECT_EQ(history.error().reason, "cannot read it to its end: Stale file handle");
}

TEST(HistoryFile, HasOneKindOfNumberInItsValues) {
  const auto history = read(R"({"type":"invoke","process":0,"f":"write","key":"k","value":[1.0,1e2,1.5,1e30]})");
  EXPECT_EQ(history.value().events[0].value, Value(List{1, 100, 1.5, 1e30}));
}

TEST(HistoryFile, EverythingThatARunRecordsComesBack) {
  Scenario s("cart", "strict");
  s.history.test.seed = 18'000'000'000'000'000'000u;  // above 2^63
  s.history.test.bug = "forget-hints";
  s.history.test.require_availability = 0.99;
  s.history.test.promises = derive_promises(s.history.test);
  s.fault("start-partition", Value(Map{{"shape", "halves"}}));
  s.invoke(3, "add", "cart:1", addition("milk", 2, "s3:1"), Value(Map{{"session", "s3"}, {"seq", 1}, {"r", 2}}))
      .ok(3, {}, Value(Map{{"acks", texts({"n1", "n2"})}}));
  s.phase("heal").dump("n1", "before-reads", {{"cart:1", {addition("milk", 2, "s3:1")}, "ctx", ""}},
                       {{"cart:2", {}, "c", "n3"}});
  s.history.dumps.push_back({Nanos(7), "n2", "before-reads", {}, {}, "connection refused"});
  s.history.polls.push_back({Nanos(5), 2, {"a", "b"}});
  s.history.exits.push_back({Nanos(9), "n2", 75, 9, true, "a report"});

  std::string text = to_line(s.history.test);
  for (const Event& event : s.history.events) text += to_line(event);
  for (const Phase& phase : s.history.phases) text += to_line(phase);
  for (const Poll& poll : s.history.polls) text += to_line(poll);
  for (const Dump& dump : s.history.dumps) text += to_line(dump);
  for (const NodeExit& exit : s.history.exits) text += to_line(exit);
  text += lateness_line(Nanos(99), Nanos(1234));

  const auto back = read(text);
  ASSERT_TRUE(back.has_value()) << to_string(back.error(), "h");
  std::string again = to_line(back->test);
  for (const Event& event : back->events) again += to_line(event);
  for (const Phase& phase : back->phases) again += to_line(phase);
  for (const Poll& poll : back->polls) again += to_line(poll);
  for (const Dump& dump : back->dumps) again += to_line(dump);
  for (const NodeExit& exit : back->exits) again += to_line(exit);
  again += lateness_line(Nanos(99), back->lateness);
  EXPECT_EQ(text, again);
  EXPECT_EQ(back->test.seed, s.history.test.seed);
  EXPECT_EQ(back->test.promises.size(), s.history.test.promises.size());
  EXPECT_EQ(back->events[0].process, kNemesisProcess);
  EXPECT_EQ(back->dump("n2", "before-reads")->error, "connection refused");
}

TEST(HistoryFile, AnEventIsOneLineInTheDocumentedOrder) {
  Scenario s("register");
  s.invoke(1, "write", "k", Value("a"), Value(Map{{"r", 2}, {"node", "n1"}}));
  EXPECT_EQ(
      to_line(s.history.events[0]),
      R"({"type":"invoke","index":0,"time":10000000,"process":1,"f":"write","key":"k","value":"a","r":2,"node":"n1"})"
      "\n");
}

TEST(HistoryFile, WithoutAVersionItHasTheFirst) {
  const auto history = read("{\"type\":\"test\"}\n" + kInvoke);
  ASSERT_TRUE(history);
  EXPECT_EQ(history->test.version, 1);
}

TEST(HistoryFile, MalformedLinesAreNamedByLineAndColumn) {
  EXPECT_EQ(error_of(kTest + "{\"type\":oops}\n").substr(0, 6), "h:2:9:") << error_of(kTest + "{\"type\":oops}\n");
  EXPECT_EQ(error_of(kTest + kInvoke + "[1,2]\n"), "h:3:1: expected a JSON object");
  EXPECT_EQ(error_of(kTest + "\n\n{\"type\":\"nonsense\"}\n"), "h:4:2: unknown type \"nonsense\"");
  EXPECT_EQ(error_of("{\"type\":\"test\",\"version\":2}\n"),
            "h:1:16: the history's format has version 2, and this program knows versions up to 1");
  EXPECT_NE(error_of("{\"type\":\"test\",\"version\":4294967297}\n").find("has version 4294967297,"),
            std::string::npos);
  EXPECT_EQ(error_of(kTest + "{\"type\":\"invoke\",\"index\":\"0\",\"process\":0,\"f\":\"read\"}\n"),
            "h:2:18: field \"index\" must be an integer, found \"0\"");
  EXPECT_EQ(error_of(kTest + "{\"type\":\"ok\",\"process\":true,\"f\":\"read\"}\n"),
            "h:2:14: field \"process\" must be an integer from 0, \"nemesis\" or a name, found true");
  EXPECT_EQ(error_of(kTest + "{\"type\":\"poll\",\"time\":1,\"time\":2}\n"), "h:2:1: field \"time\" appears twice");
  EXPECT_EQ(error_of(kTest + "{\"type\":\"dump\",\"time\":1,\"node\":\"n1\",\"stage\":\"x\"}\n"),
            "h:2:1: field \"records\" is missing");
  EXPECT_EQ(error_of(kInvoke + kTest), "h:2:2: the test record must be the first line");
  EXPECT_EQ(error_of(""), "h:1:1: expected a history, found nothing");
}

TEST(HistoryFile, WhatNoRunCanHaveRecordedIsRefused) {
  EXPECT_EQ(error_of(kTest + R"({"type":"ok","index":0,"time":1,"process":4,"f":"read","key":"k","value":null})"
                             "\n"),
            "h:2:14: process 4 completes read without an invocation");
  EXPECT_EQ(error_of(kTest + kInvoke +
                     R"({"type":"invoke","index":1,"time":2,"process":0,"f":"write","key":"k","value":"a"})"
                     "\n"),
            "h:3:18: process 0 invokes write while its read of index 0 is still open");
  EXPECT_EQ(error_of(kTest + kInvoke +
                     R"({"type":"ok","index":1,"time":0,"process":0,"f":"read","key":"k","value":null})"
                     "\n"),
            "h:3:14: time runs backwards: 0 ns after 1 ns");
  EXPECT_EQ(error_of(kTest + kInvoke +
                     R"({"type":"ok","index":0,"time":2,"process":0,"f":"read","key":"k","value":null})"
                     "\n"),
            "h:3:14: index 0 does not follow index 0");
  EXPECT_EQ(error_of(kTest + kInvoke +
                     R"({"type":"ok","index":1,"time":2,"process":0,"f":"read","key":"other","value":null})"
                     "\n"),
            "h:3:14: process 0 completes read of key other, but its open operation of index 0 is of key k");
}

TEST(HistoryFile, TheFirstLineThatIsWrongIsTold) {
  const std::string twice = kInvoke + kInvoke + "{\"type\":oops}\n";
  EXPECT_EQ(error_of(twice).substr(0, 7), "h:2:18:") << error_of(twice) << ": before the syntax error of line 3";
}

TEST(HistoryFile, FieldsThatAPhaseDoesNotKnowAreIgnoredWhateverTheyAre) {
  EXPECT_EQ(error_of("{\"process\":true,\"type\":\"phase\",\"time\":1,\"name\":\"main\"}\n"), "no error");
}

TEST(HistoryFile, ProcessesAreCountedFromZero) {
  EXPECT_EQ(error_of("{\"type\":\"invoke\",\"process\":-1,\"f\":\"read\"}\n"),
            "h:1:18: field \"process\" must be an integer from 0, \"nemesis\" or a name, found -1");
}

// Files are read in blocks, and each block is parsed in parallel pieces. A line may be longer than a piece or a block.
TEST(HistoryFile, LargeFilesAreReadInPiecesAndComeOutTheSame) {
  std::string text = kTest;
  const std::string filler(300'000, 'x');
  for (int i = 0; i < 60'000; ++i) {
    const std::string process = std::to_string(i % 7), at = std::to_string(2 * i), then = std::to_string(2 * i + 1);
    text += R"({"index":)" + at + R"(,"time":)" + at + R"(,"type":"invoke","process":)" + process +
            R"(,"f":"write","key":0,"value":)" + at + (i % 20'000 == 0 ? ",\"note\":\"" + filler + "\"" : "") + "}\n";
    text += R"({"index":)" + then + R"(,"time":)" + then + R"(,"type":"ok","process":)" + process +
            R"(,"f":"write","key":0,"value":)" + at + "}\n";
  }
  const auto whole = read(text);
  ASSERT_TRUE(whole.has_value()) << to_string(whole.error(), "h");
  ASSERT_EQ(whole->events.size(), 120'000u);
  EXPECT_EQ(whole->events[119'999].index, 119'999);
  EXPECT_EQ(whole->events[40'000].fields["note"].string().size(), filler.size());

  size_t pieces = 0;
  std::istringstream in(text);
  const auto backwards = read_history(in, {.for_each = [&pieces](size_t count, const CheckOptions::Work& work) {
                                        pieces += count;
                                        for (size_t i = count; i > 0; --i) work(i - 1);
                                      }});
  ASSERT_TRUE(backwards.has_value());
  EXPECT_GT(pieces, 10u);
  EXPECT_EQ(backwards->events.back().index, 119'999);

  text += "{\"type\":oops}\n";
  EXPECT_EQ(error_of(text), "h:120002:9: expected a value, found 'o'");
  // The reader parses the second block before it has finished with the first. If both blocks have an error, the reader
  // must still report the earlier error.
  ASSERT_GT(text.size(), TextInput::kBlock);
  EXPECT_EQ(error_of(text.insert(text.find('\n') + 1, "\n7\n")), "h:3:1: expected a JSON object");
}

TEST(HistoryFile, ReadingEndsWhereTheCallerWantsIt) {
  std::istringstream in(kTest);
  const auto history = read_history(in, {.stop = [] { return true; }});
  ASSERT_FALSE(history.has_value());
  EXPECT_EQ(history.error().reason, "interrupted while it was read");
}

TEST(HistoryFile, TheFormatIsToldByTheContentOrByTheCaller) {
  EXPECT_EQ(error_of("hello\n"),
            "h:1:1: no line of the file is an operation; expected JSON, EDN, a Jepsen log, or CSV with a header that "
            "includes f (the operation) and start (its start time)");
  EXPECT_EQ(error_of("\x1F\x8B\b"),
            "h:1:1: this file is compressed with gzip: decompress it first, as in zcat FILE | harness check -");
  EXPECT_EQ(error_of("\x28\xB5\x2F\xFD"),
            "h:1:1: this file is compressed with Zstandard: decompress it first, as in zstdcat FILE | harness check -");
  EXPECT_EQ(error_of("JEPSEN"),
            "h:1:1: this is Jepsen's binary format: pass the history.edn or history.txt from the same folder");
  std::istringstream in("[1]\n");
  const auto forced = read_history(in, {.format = "jsonl"});
  ASSERT_FALSE(forced.has_value());
  EXPECT_EQ(to_string(forced.error(), "h"), "h:1:2: expected a JSON object");
}

// elle-cli writes an array, and `jq .` spreads objects over many lines.
TEST(HistoryFile, ObjectsMayStandInAnArrayOrOnManyLines) {
  const std::string write = R"({"type":"invoke","process":0,"f":"write","value":[1,{"a":"]}"}]})";
  const std::string ok = R"({"type":"ok","process":0,"f":"write","value":[1,{"a":"]}"}]})";
  const std::string spread =
      "{\n  \"type\": \"invoke\",\n  \"process\": 0,\n  \"f\": \"write\",\n  \"value\": [\n    1\n  ]\n}\n";
  for (const std::string& text : {"[" + write + "," + ok + "]", "[\n  " + write + ",\n  " + ok + "\n]\n", write + ok,
                                  write + " " + ok + "\n", spread + ok, "\n[" + spread + "," + ok + "]"}) {
    const auto h = read(text);
    ASSERT_TRUE(h.has_value()) << to_string(h.error(), "h") << " in " << text;
    ASSERT_EQ(h->events.size(), 2u) << text;
    EXPECT_EQ(h->events[1].type, EventType::kOk);
  }
  EXPECT_EQ(error_of(spread + "{\n  \"type\": oops\n}\n"), "h:10:11: expected a value, found 'o'");
  EXPECT_EQ(error_of("[" + write + ",\n " + write + "]"),
            "h:2:2: process 0 invokes write while its write of index 0 is still open");
  EXPECT_EQ(error_of("[" + write), "h:1:66: expected ']', found the end of the file");
  EXPECT_EQ(error_of("[" + write + "] 5"), "h:1:68: expected the end of the file after the history");
  const auto cut = read(spread + "{\n  \"type\": \"o");
  ASSERT_TRUE(cut.has_value()) << to_string(cut.error(), "h");
  EXPECT_EQ(cut->events.size(), 1u);
  EXPECT_EQ(cut->notes.size(), 1u);
}

TEST(HistoryFile, AnArrayMayBeLongerThanABlock) {
  std::string text = "[";
  for (int i = 0; i < 150'000; ++i)
    text += "{\"type\":\"invoke\",\"process\":" + std::to_string(i) +
            ",\n\"f\":\"write\",\"value\":" + std::to_string(i) + "},\n";
  ASSERT_GT(text.size(), TextInput::kBlock);
  const auto h = read(text + "{\"type\":\"invoke\",\"process\":150000,\"f\":\"write\"}]");
  ASSERT_TRUE(h.has_value()) << to_string(h.error(), "h");
  ASSERT_EQ(h->events.size(), 150'001u);
  for (const Event& event : h->events) ASSERT_EQ(event.process, event.index);
  EXPECT_EQ(error_of(text + "  oops]"), "h:300001:3: expected a JSON object");
}

// In imported JSON, an operation's value may be a [key, value] pair, as in EDN. The harness's own histories have a
// separate field for the key.
TEST(HistoryFile, AKeyMayBePartOfTheValueInHistoriesFromElsewhere) {
  const std::string pair = R"({"type":"invoke","process":"c1","f":"read","value":["x",null]})"
                           "\n"
                           R"({"type":"ok","process":"c1","f":"read","value":["x",5],"time":null})"
                           "\n";
  const auto h = read(pair);
  ASSERT_TRUE(h.has_value()) << to_string(h.error(), "h");
  EXPECT_EQ(h->events[1].key, "x");
  EXPECT_EQ(h->events[1].value, Value(5));
  EXPECT_EQ(h->events[1].process, 0);
  EXPECT_TRUE(h->events[1].fields.is_null());
  const auto ours = read(kTest + pair);
  ASSERT_TRUE(ours.has_value());
  EXPECT_EQ(ours->events[1].key, "");
}

TEST(HistoryFile, TimesOfHistoriesFromElsewhereMayRunBackwards) {
  const auto h = read(
      "{\"type\":\"invoke\",\"process\":0,\"f\":\"read\",\"time\":7}\n"
      "{\"type\":\"ok\",\"process\":0,\"f\":\"read\",\"time\":5}\n");
  ASSERT_TRUE(h.has_value()) << to_string(h.error(), "h");
  ASSERT_EQ(h->notes.size(), 1u);
  EXPECT_EQ(h->notes[0],
            "timestamps are out of order on 1 line (first on line 2, by at most 2 ns), so events are ordered by line "
            "instead");
}

TEST(HistoryFile, ErrorsQuoteNoMoreThanCanBeRead) {
  const std::string error =
      error_of("{\"type\":\"invoke\",\"process\":{\"ä\":\"" + std::string(1'000'000, 'x') + "\"},\"f\":\"read\"}\n");
  EXPECT_LT(error.size(), 500u);
  EXPECT_NE(error.find("must be an integer"), std::string::npos) << error;
  EXPECT_LT(error_of("{:type " + std::string(1'000'000, '9') + "x}").size(), 500u);
}

// Windows PowerShell writes files in UTF-16.
TEST(HistoryFile, Utf16IsRead) {
  const std::string text =
      "{:type :invoke, :process 0, :f :write, :value \"ä€🧀\"}\n{:type :ok, :process 0, :f :write}\n";
  const std::u16string units =
      u"{:type :invoke, :process 0, :f :write, :value \"ä€🧀\"}\n{:type :ok, :process 0, :f :write}\n";
  for (const bool little : {true, false}) {
    for (const bool marked : {true, false}) {
      std::string bytes;
      for (const char16_t unit : (marked ? u"\uFEFF" : u"") + units) {
        const char low = static_cast<char>(unit & 0xFF), high = static_cast<char>(unit >> 8);
        (bytes += little ? low : high) += little ? high : low;
      }
      const auto h = read(bytes), expected = read(text);
      if (!marked) {
        EXPECT_EQ(error_of(bytes), std::string("h:1:1: ") + kHasZeroBytes);
        continue;
      }
      ASSERT_TRUE(h.has_value()) << to_string(h.error(), "h");
      ASSERT_EQ(h->events.size(), 2u);
      EXPECT_EQ(h->events[0].value, expected->events[0].value);
    }
  }
}

TEST(HistoryFile, BytesThatAreNoTextAreRefusedWithTheCause) {
  using namespace std::string_literals;
  EXPECT_EQ(as_utf8("\xFE\xFF\0a\xD8\x3E\xDD\xC0"s), "a🧀");
  EXPECT_EQ(as_utf8("a\ncaf\xE9").error(), "line 2: byte 0xe9 is not UTF-8: save the file as UTF-8");
  EXPECT_EQ(as_utf8("\xFE\xFF\0a\xD8\x3E"s).error(), "the file ends inside a character of UTF-16");
  EXPECT_EQ(as_utf8("a\0b\0"s).error(), kHasZeroBytes);
  EXPECT_NE(error_of("\xFE\xFF\0{\xDD\xC0\0}"s).find("half a surrogate pair"), std::string::npos);
  // The last byte is no UTF-8, and dropping it would change the value.
  EXPECT_NE(error_of("process,f,key,start,end,input\n0,put,k,1,2,caf\xE9").find("not UTF-8"), std::string::npos);
}

// A run that is killed leaves half a line in its history. The events before that line still count.
TEST(HistoryFile, AnUnfinishedLastLineIsNoError) {
  const auto history = read(kTest + kInvoke + R"({"type":"ok","index":1,"ti)");
  ASSERT_TRUE(history.has_value());
  EXPECT_EQ(history->events.size(), 1u);
  EXPECT_EQ(history->notes.size(), 1u) << "and it is told";
  for (size_t cut = 1; cut < kInvoke.size() - 1; ++cut)  // cut the line at every position
    EXPECT_TRUE(read(kTest + kInvoke.substr(0, cut)).has_value()) << kInvoke.substr(0, cut);
  EXPECT_TRUE(read(kTest + "{\"type\":\"phase\",\"name\":\"\xc3").has_value()) << "in the middle of a character";
  EXPECT_FALSE(read(kTest + kInvoke + "{\"type\":\"ok\",\"index\":1,\"ti\n").has_value())
      << "a finished line is no excuse";
}

TEST(HistoryFile, DeepNestingIsRefusedInsteadOfExhaustingTheStack) {
  const std::string deep(100'000, '[');
  EXPECT_NE(error_of(kTest + "{\"type\":\"poll\",\"x\":" + deep + "\n").find("nested deeper than"), std::string::npos);
  EXPECT_NE(error_of("[{:value " + deep).find("nested deeper than"), std::string::npos);
}

TEST(HistoryFile, UnknownFieldsAreKeptOnEventsAndIgnoredElsewhere) {
  const auto history = read("{\"type\":\"test\",\"version\":1,\"why\":\"because\"}\n" + kInvoke);
  ASSERT_TRUE(history.has_value());
  const auto event = read(R"({"type":"invoke","process":0,"f":"read","key":7,"value":null,"colour":"red"})"
                          "\n");
  ASSERT_TRUE(event.has_value());
  EXPECT_EQ(event->events[0].fields["colour"].string(), "red");
  EXPECT_EQ(event->events[0].key, "7");
}

}  // namespace
}  // namespace checkers
