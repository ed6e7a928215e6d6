// A history has one verdict, whatever its format, and whatever flags are added that do not concern it.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <sstream>

#include "checkers/formats/read.h"
#include "checkers/formats/syntax/edn.h"
#include "checkers/judge/conclusion.h"
#include "tests/checkers/random.h"

namespace checkers {
namespace {
namespace every_format {

struct Call {
  int process = 0;
  std::string f;
  int key = 0;
  Value input = {}, output = {};
  std::string outcome = "ok";
  int start = 0, end = 0;
};

struct Sample {
  std::vector<Call> calls;
  bool keyed = false;
  Value first;  // what every key holds before its first write
  bool stale = false;
};

// Three clients of a correct store. Each operation takes effect at its end, so that the ends are in order.
Sample random_sample(Random& random) {
  Sample sample{{}, random.one_in(2), std::array{Value(), Value(), Value(0), Value(7)}[random.below(4)]};
  std::map<int, Value> held;
  int now = 10;
  std::array<int, 3> free_from = {1, 3, 5}, process = {0, 1, 2};
  const auto small = [&random] { return Value(static_cast<int>(random.below(4))); };
  for (uint32_t left = 4 + random.below(14); left > 0; --left) {
    const size_t client = random.below(3);
    Call call{process[client], std::array{"read", "read", "write", "cas"}[random.below(4)]};
    call.key = sample.keyed ? static_cast<int>(random.below(3)) : 0;
    call.start = free_from[client];
    call.end = now += 2;
    free_from[client] = now + 1;
    Value& value = held.try_emplace(call.key, sample.first).first->second;
    if (call.f == "read") {
      call.output = value;
    } else {
      const Value expected = value.is_null() || random.one_in(3) ? small() : value, written = small();
      call.output = call.input = call.f == "cas" ? Value(List{expected, written}) : written;
      call.outcome = call.f == "cas" && expected != value ? "fail" : random.one_in(8) ? "info" : "ok";
      if (call.outcome == "ok" || (call.outcome == "info" && random.one_in(2))) value = written;
      if (call.outcome == "info") process[client] += 3;
    }
    sample.calls.push_back(call);
  }
  sample.stale = random.one_in(3);
  for (const auto& [f, value] : {std::pair("write", 8), {"write", 9}, {"read", sample.stale ? 8 : 9}}) {
    now += 4;
    sample.calls.push_back({99, f, 0, f == std::string("read") ? Value() : Value(value), value, "ok", now - 1, now});
  }
  return sample;
}

enum class Format { kEdn, kLog, kJsonLines, kJsonRows, kCsv };

struct Layout {
  Format format = Format::kEdn;
  bool pairs = false;  // keys stand in the values
  bool key_field = false;
  bool stamps = false;  // a field that no checker knows
};

std::string as_edn(const Value& value) {
  std::string text;
  append_edn(text, value);
  return text;
}

std::string line_of(const Map& fields, Format format) {
  const Value all = fields;
  if (format == Format::kJsonLines || format == Format::kJsonRows) return to_json(all) + "\n";
  if (format == Format::kLog)
    return fmt::format("{}\t:{}\t:{}\t{}\n", to_json(all["process"]), all["type"].string(), all["f"].string(),
                       as_edn(all["value"]));
  std::string line;
  for (const auto& [name, value] : fields) {
    if (format == Format::kCsv) {
      line += fmt::format("{}\"{}\"", line.empty() ? "" : ",", text_of_cell(value));
    } else {
      line += fmt::format(":{} {} ", name, value.is_string() ? ":" + value.string() : as_edn(value));
    }
  }
  return format == Format::kCsv ? line + "\n" : "{" + line + "}\n";
}

std::string file_of(const std::vector<Call>& calls, const Layout& layout) {
  std::map<int, std::string> lines;  // by time
  for (const Call& call : calls) {
    const auto shown = [&](const Value& value) { return layout.pairs ? Value(List{call.key, value}) : value; };
    const auto add = [&](int time, Map fields) {
      fields.insert(fields.end(), {{"process", call.process}, {"f", call.f}});
      if (layout.key_field) fields.emplace_back("key", call.key);
      if (layout.stamps) fields.emplace_back("stamp", time);
      lines[time] = line_of(fields, layout.format);
    };
    if (layout.format < Format::kJsonRows) {
      add(call.start, {{"type", "invoke"}, {"time", call.start}, {"value", shown(call.input)}});
      add(call.end, {{"type", call.outcome}, {"time", call.end}, {"value", shown(call.output)}});
    } else {
      add(call.start, {{"start", call.start},
                       {"end", call.end},
                       {"outcome", call.outcome},
                       {"input", shown(call.input)},
                       {"output", call.f == "read" ? shown(call.output) : Value()}});
    }
  }
  std::string text;
  if (layout.format == Format::kCsv)
    text = fmt::format("start,end,outcome,input,output,process,f{}{}\n", layout.key_field ? ",key" : "",
                       layout.stamps ? ",stamp" : "");
  for (const auto& line : lines) text += line.second;
  return text;
}

// The verdict, or the error.
std::string verdict_on(const std::string& text, const ReadingFlags& flags = {}, bool per_key = false,
                       const CheckOptions& how = {}, Keep keep = Keep::kNone) {
  HistoryOrigin origin;
  origin.how.keyed = per_key;
  for (const ReadingFlag& flag : flags) EXPECT_EQ(origin.rows.given.set(flag), "");
  std::istringstream in(text);
  auto packed = read_named(in, "h", origin.how, origin.rows);
  if (!packed) return packed.error();
  return std::string(to_string(judge_file(std::move(*packed), origin, how, keep).judgement.verdict));
}

// Changes the file so that it needs flags, and returns these among others that change nothing.
ReadingFlags add_noise(Random& random, std::vector<Call>& calls, Layout& layout) {
  const ReadingFlags idle = {{"absent", "missing"},
                             {"failed", "no room"},
                             {"unknown", "colour=red"},
                             {"refused", "conflict"},
                             {"ok", "fine"},
                             {"skip", "compact"},
                             {"ignore", "colour"},
                             {"operation", "store=put"},
                             {"values", "exact"},
                             {"values", "text"},
                             {"times", "exact"},
                             {"cas-output", "ignored"},
                             {"append-output", "ignored"},
                             {"ignore", "input-of-reads"},
                             {"ignore", "output-of-writes"}};
  ReadingFlags flags = {idle[random.below(static_cast<uint32_t>(idle.size()))]};
  layout.stamps = random.one_in(2);
  if (layout.stamps) flags.push_back({"ignore", "stamp"});
  if (random.one_in(3)) {
    for (Call& call : calls) call.f = call.f == "cas" ? "swap" : call.f;
    flags.push_back({"operation", "swap=cas"});
  }
  if (random.one_in(3)) {
    calls.push_back({100, "ping", 0, 5, 6, "ok", 2, 10});
    flags.push_back({"skip", "ping"});
  }
  if (random.one_in(3)) {
    for (const Call& call : calls) {
      if (call.outcome == "fail") return flags;  // skipping it might hide that no cas succeeded
    }
    calls.push_back({101, "write", 0, 5, 5, "fail", 4, 8});
    flags.push_back({"skip", "fail"});
  }
  if (layout.format != Format::kLog && random.one_in(4)) flags.push_back({"field", "operation=f"});
  return flags;
}

// What is known without a checker: the store is correct, apart from the last read.
void expect_truth(const Sample& sample, const std::string& verdict, const std::string& edn) {
  const auto is_cas = [](const Call& call) { return call.f == "cas"; };
  const auto swaps = [&](const Call& call) { return is_cas(call) && call.outcome == "ok"; };
  const bool tested = std::ranges::none_of(sample.calls, is_cas) || std::ranges::any_of(sample.calls, swaps);
  const std::string truth = sample.stale ? "invalid" : tested ? "valid" : "unknown";
  EXPECT_EQ(verdict_on(edn, {}, false, {.initial = sample.first}), truth);
  if (sample.first.is_null() || verdict != "unknown" || sample.stale) {
    EXPECT_EQ(verdict, truth);
  }
}

TEST(EveryFormat, GivesTheSameVerdictUnderFlagsThatDoNotMatter) {
  std::map<std::string, int> verdicts;
  for (uint64_t seed = 0; seed < 300 && !HasFailure(); ++seed) {
    Random random(seed);
    const Sample sample = random_sample(random);
    const std::string edn = file_of(sample.calls, {.pairs = sample.keyed}), verdict = verdict_on(edn);
    SCOPED_TRACE(fmt::format("seed {}\n{}", seed, edn));
    ++verdicts[verdict];
    expect_truth(sample, verdict, edn);
    for (const Format format : {Format::kEdn, Format::kLog, Format::kJsonLines, Format::kJsonRows, Format::kCsv}) {
      Layout layout{format, sample.keyed && (format == Format::kLog || random.one_in(2))};
      layout.key_field = sample.keyed && !layout.pairs;
      std::vector<Call> calls = sample.calls;
      EXPECT_EQ(verdict_on(file_of(calls, layout)), verdict) << file_of(calls, layout);
      const ReadingFlags flags = add_noise(random, calls, layout);
      const bool per_key = layout.pairs && random.one_in(2);
      const std::string text = file_of(calls, layout);
      EXPECT_EQ(verdict_on(text, flags, per_key, {}, random.one_in(2) ? Keep::kAll : Keep::kNone), verdict)
          << as_typed(flags) << (per_key ? " --per-key\n" : "\n") << text;
    }
  }
  for (const char* verdict : {"valid", "invalid", "unknown"}) EXPECT_GT(verdicts[verdict], 30) << verdict;
}

void expect_everywhere(const std::vector<Call>& calls, const ReadingFlags& flags, const std::string& verdict) {
  for (const Format format : {Format::kEdn, Format::kLog, Format::kJsonLines, Format::kJsonRows, Format::kCsv}) {
    for (const bool pairs : {false, true}) {
      const std::string text = file_of(calls, {format, pairs});
      EXPECT_EQ(verdict_on(text, flags), verdict) << as_typed(flags) << "\n" << text;
    }
  }
}

TEST(EveryFormat, ObeysTheFlagsThatMatter) {
  const Call write{0, "write", 1, 1, 1, "ok", 1, 2}, read{0, "read", 1, {}, 1, "ok", 7, 8};
  expect_everywhere({write, read, {1, "read", 1, {}, -1, "ok", 0, 9}}, {{"absent", "-1"}}, "valid");
  expect_everywhere({write, read, {1, "read", 1, {}, -1, "ok", 3, 4}}, {{"absent", "-1"}}, "invalid");
  expect_everywhere({write, read, {1, "read", 1, {}, -1, "ok", 3, 4}}, {{"unknown", "-1"}}, "valid");
  const std::vector<Call> failed = {write, {1, "write", 1, 2, 2, "fail", 3, 4}, {0, "read", 1, {}, 2, "ok", 5, 6}};
  expect_everywhere(failed, {}, "invalid");
  expect_everywhere(failed, {{"unknown", "fail"}}, "valid");
  const std::vector<Call> lost = {write, {1, "write", 1, 2, 2, "info", 3, 4}, {0, "read", 1, {}, 2, "ok", 5, 6}};
  expect_everywhere(lost, {}, "valid");
  expect_everywhere(lost, {{"failed", "info"}}, "invalid");
  expect_everywhere(lost, {{"skip", "process=1"}}, "invalid");
}

TEST(EveryFormat, IsUnknownIfNoCompareAndSetSucceeded) {
  const std::vector<Call> calls = {{0, "write", 1, 1, 1, "ok", 1, 2},
                                   {0, "cas", 1, List{2, 3}, List{2, 3}, "fail", 3, 4},
                                   {0, "read", 1, {}, 1, "ok", 5, 6}};
  expect_everywhere(calls, {}, "unknown");
  expect_everywhere(calls, {{"refused", "fail"}}, "unknown");
  expect_everywhere(calls, {{"skip", "cas"}}, "valid");
  const std::string rows = "f,input,output,start,end\nwrite,1,,1,2\nread,,1,3,4\ncas,\"[2, 3]\",false,5,6\n";
  EXPECT_EQ(verdict_on(rows), "unknown");
  EXPECT_EQ(verdict_on(rows + "cas,\"[1, 3]\",true,7,8\n"), "valid");
}

TEST(EveryFormat, KeepsAGuessInDoubtIfTheOtherReadingOnlyLacksEvidence) {
  EXPECT_EQ(verdict_on("f,input,output,shard,start,end\nadd,1,,1,1,2\nadd,1,,2,3,4\nread,,1,1,5,6\n"), "unknown");
  EXPECT_EQ(verdict_on("f,input,output,id,outcome,start,end\nwrite,1,,1,ok,1,2\nwrite,2,,2,ok,3,4\nread,,1,1,ok,5,6\n"
                       "cas,\"[8, 9]\",,1,fail,7,8\n"),
            "unknown");
}

TEST(EveryFormat, TakesFieldsOfEventsInRules) {
  const std::string history = R"({:process 0 :type :invoke :f :write :value 1 :meta {:colour 1}}
{:process 0 :type :ok :f :write :value 1 :stored true}
{:process 0 :type :invoke :f :write :value 2}
{:process 0 :type :ok :f :write :value 2 :stored false}
{:process 0 :type :invoke :f :read :value nil}
{:process 0 :type :ok :f :read :value 1}
)";
  EXPECT_EQ(verdict_on(history, {{"failed", "stored=false"}}), "unknown");
  EXPECT_EQ(verdict_on(history, {{"failed", "stored=false"}, {"ignore", "meta.colour"}}), "valid");
  EXPECT_EQ(verdict_on(history, {{"skip", "stored=false"}, {"ignore", "meta"}}), "valid");
  EXPECT_EQ(verdict_on(history, {{"ignore", "stored,meta"}}), "invalid");
}

// Texts that mean something as an outcome, as an error or in a spreadsheet. Neighbours resemble each other.
const std::vector<std::string> kHostile = {"leader",
                                           "timeout",
                                           "NA",
                                           "null",
                                           "None",
                                           "nil",
                                           "NaN",
                                           "1.10",
                                           "1.1",
                                           "1.0",
                                           "1",
                                           "01",
                                           "0",
                                           "-1",
                                           "503",
                                           "ok",
                                           "OK",
                                           "fail",
                                           "aborted",
                                           "error",
                                           "true",
                                           "True",
                                           "false",
                                           "get",
                                           "a,b",
                                           "reset",
                                           "NotFound",
                                           "not found",
                                           "connection closed"};

struct Step {
  std::string f;
  uint32_t key = 0;
  std::vector<uint32_t> values;  // what a write writes, a cas expects and writes, or a read returns
  std::string outcome;           // as in Jepsen
  bool error_quotes = false;     // in rows, the error of an `info` names the key and the values
};

// A store that sometimes returns an old value, or none.
std::vector<Step> random_steps(Random& random) {
  std::vector<Step> steps;
  std::map<uint32_t, std::vector<uint32_t>> past;
  for (uint32_t left = 5 + random.below(8); left > 0; --left) {
    Step step{"write", random.below(3), {random.below(6)}, random.one_in(5) ? "info" : "ok", random.one_in(2)};
    std::vector<uint32_t>& written = past[step.key];
    if (!written.empty() && random.one_in(2)) {
      step.f = "read";
      step.values = {random.one_in(8) ? written[random.below(static_cast<uint32_t>(written.size()))] : written.back()};
      if (step.outcome != "ok" || random.one_in(12)) step.values.clear();
    } else {
      if (!written.empty() && random.one_in(3)) step.f = "cas", step.values = {written.back(), step.values[0]};
      if (random.one_in(8)) step.outcome = "fail";
      if (step.outcome == "ok" || random.one_in(2)) written.push_back(step.values.back());
    }
    steps.push_back(step);
  }
  return steps;
}

std::string csv_cell(const Value& value) {
  if (value.is_null() || value.is_int()) return text_of_cell(value);
  std::string cell = "\"";
  for (const char c : text_of_cell(value)) cell += c == '"' ? "\"\"" : std::string(1, c);
  return cell + "\"";
}

// `names` has three keys, and then six values.
std::string file_with_names(const std::vector<Step>& steps, const std::vector<std::string>& names, Format format) {
  std::string text = format == Format::kCsv ? "f,key,input,output,status,error,start,end\n" : "";
  int at = 0;
  for (const Step& step : steps) {
    List values;
    for (const uint32_t value : step.values) values.push_back(names[3 + value]);
    const Value key = names[step.key], value = values.size() == 2 ? Value(values)
                                               : values.empty()   ? Value()
                                                                  : values[0];
    const Value input = step.f == "read" ? Value() : value, output = step.f == "read" ? value : Value();
    const std::string error = step.error_quotes ? fmt::format("bad {} in {}", to_json(input), key.string()) : "timeout";
    const Map row = {{"f", step.f},
                     {"key", key},
                     {"input", input},
                     {"output", output},
                     {"status", step.outcome == "info" ? Value() : Value(step.outcome == "ok" ? "ok" : "aborted")},
                     {"error", step.outcome == "info" ? Value(error) : Value()},
                     {"start", at += 2},
                     {"end", at + 1}};
    if (format == Format::kJsonRows) text += line_of(row, format);
    for (size_t i = 0; format == Format::kCsv && i < row.size(); ++i)
      text += csv_cell(row[i].second) + (i + 1 < row.size() ? "," : "\n");
    for (const auto& [type, shown] : {std::pair<std::string, Value>("invoke", input), {step.outcome, value}}) {
      if (format < Format::kJsonRows)
        text += line_of({{"process", at}, {"type", type}, {"f", step.f}, {"value", List{key, shown}}}, format);
    }
  }
  return text;
}

std::vector<std::string> hostile_names(Random& random) {
  std::vector<std::string> names;
  for (const uint32_t count : {3U, 6U}) {
    std::vector<std::string> left = kHostile;
    const uint32_t near = random.below(static_cast<uint32_t>(left.size()));
    for (uint32_t i = 0; i < count; ++i) {
      const auto place = left.begin() + (random.one_in(4) ? random.below(100) : near) % std::ssize(left);
      names.push_back(*place);
      left.erase(place);
    }
  }
  return names;
}

TEST(EveryFormat, GivesTheSameVerdictIfKeysAndValuesAreRenamed) {
  const std::vector<std::string> plain = {"kx", "ky", "kz", "va", "vb", "vc", "vd", "ve", "vf"};
  std::map<std::string, int> verdicts;
  for (uint64_t seed = 0; seed < 600 && !HasFailure(); ++seed) {
    Random random(seed);
    const std::vector<Step> steps = random_steps(random);
    const std::vector<std::string> names = hostile_names(random);
    CheckOptions how;
    // Keys may start with 0 unless the user says otherwise (judge/first_values.h).
    if (std::ranges::count(names, "0") > 0) how.initial = Value();
    for (const Format format : {Format::kEdn, Format::kLog, Format::kJsonLines, Format::kJsonRows, Format::kCsv}) {
      const std::string text = file_with_names(steps, plain, format), renamed = file_with_names(steps, names, format);
      const std::string verdict = verdict_on(text, {}, false, how);
      ++verdicts[verdict];
      EXPECT_EQ(verdict_on(renamed, {}, false, how), verdict) << "seed " << seed << "\n" << text << "\n" << renamed;
    }
  }
  EXPECT_EQ(verdicts.size(), 3U) << "no file is refused";
  for (const char* verdict : {"valid", "invalid", "unknown"}) EXPECT_GT(verdicts[verdict], 150) << verdict;
}

}  // namespace every_format
}  // namespace
}  // namespace checkers
