// A run of every workload is exported as history.edn, in the form that Jepsen's checkers expect. Checking the export
// must give the same verdict.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <sstream>

#include "checkers/history_file.h"
#include "tests/system/program.h"
#include "workloads/workload.h"

namespace system_test {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;
using Kind = workloads::Operation::Kind;
using Words = std::vector<std::string>;

// How to run the workloads of one kind of data, and what to expect of their exports.
struct Recipe {
  std::string target;  // a target file in docs/examples; empty for the built-in store in the simulator
  std::string form;    // a text that some line of history.edn must contain
  // These three fields describe an operation that the checkers must reject if it appears twice in a history. `f` is its
  // function, `asked` its argument and `answered` its result.
  std::string f;
  json asked, answered;
};

// The switch has no default, so the compiler demands a case for each new kind of data.
Recipe recipe_of(Kind kind) {
  const std::string coordinator = "coordinator/coordinator.toml", transactions = "transactions/transactions.toml";
  const auto step = [](const json& read) { return json::array({json::array({"r", 1, read})}); };
  switch (kind) {
    case Kind::kCart:
      return {"", "\" [{:item \"", "read", nullptr, json::parse(R"([{"item":"ghost","quantity":1,"tags":{"g:1":1}}])")};
    case Kind::kCounter:
      return {"", ":f :add, :value [\"", "read", nullptr, 1'000'000};
    case Kind::kRegister:
      return {"", ":f :write, :value [\"", "read", nullptr, json::array({"ghost"})};
    case Kind::kSet:
      return {"", "], :session \"", "read", nullptr, json::parse(R"([{"member":"ghost","tags":["g:1"]}])")};
    case Kind::kEcho:
      return {coordinator, ":f :echo", "echo", "hello", "ghost"};
    case Kind::kUniqueIds:
      return {coordinator, ":f :generate", "generate", nullptr, -1};
    case Kind::kLock:
      return {coordinator, ":f :acquire, :value [\"", "acquire", "ghost", "ghost"};
    case Kind::kQueue:
      return {coordinator, ":error :empty", "dequeue", nullptr, "ghost"};
    case Kind::kAppend:
      return {transactions, "[:append ", "txn", step(nullptr), step(json::array({-1}))};
    case Kind::kTxnRegister:
      return {transactions, "[:w ", "txn", step(nullptr), step(-1)};
    case Kind::kBank:
      return {transactions, ":f :read, :value {1 ", "read", nullptr, json::parse(R"({"1":1})")};
    case Kind::kCustom:
    case Kind::kOther:
      break;
    case Kind::kLog:
      return {"redis-everysec/redis-everysec.toml", ":f :append", "read", nullptr,
              json::parse(R"([[1000000,"ghost"]])")};
    case Kind::kWatch:
      return {"../../tests/liars/watch.toml", ":f :watch", "watch", json::parse(R"({"from":1,"until":0})"),
              json::parse(R"({"events":[[1,"ghost"]]})")};
    case Kind::kElection:
      return {"maelstrom/../../../lab/17-back-from-the-disk/solutions/python/node.py", ":term 1", "read", nullptr,
              json::parse(R"({"term":1,"leader":"ghost"})")};
    case Kind::kKafka:
      return {"maelstrom/kafka.py", ":f :poll", "poll", json::parse(R"({"0":0})"), json::parse(R"({"0":[[0,-1]]})")};
  }
  return {};
}

std::string text_in(const fs::path& file) {
  std::ostringstream text;
  text << std::ifstream(file).rdbuf();
  return text.str();
}

std::vector<json> operations_in(const std::string& json_lines) {
  std::vector<json> operations;
  std::istringstream in(json_lines);
  for (std::string line; std::getline(in, line);) {
    if (json record = json::parse(line); record.contains("process")) operations.push_back(std::move(record));
  }
  return operations;
}

class Exports : public testing::Test {
 protected:
  using Verdicts = std::map<std::string, std::string>;  // keyed by checker name; "all" has the overall verdict

  // Runs the harness, and copies the run's files to the folder "run".
  void run(Words flags, int exit_code) const {
    flags.insert(flags.begin(), {"run", "--seed", "1"});
    const Ended ended = workshop_.run(flags);
    ASSERT_EQ(ended.exit_code, exit_code) << ended.output << ended.errors;
    fs::create_directory(path("run"));
    for (const char* name : {"history.jsonl", "history.edn", "test.edn"})
      fs::copy_file(workshop_.store() / "latest" / name, path("run") / name);
  }

  fs::path path(const std::string& name) const { return workshop_.path() / name; }

  Verdicts verdicts(const std::string& file) const {
    const Ended ended = workshop_.run({"check", file, "--json"});
    if (ended.exit_code < 0 || ended.exit_code > 2) return {{"error", ended.errors}};
    const json results = json::parse(ended.output);
    Verdicts all = {{"all", results.at("verdict")}};
    for (const json& result : results.at("results")) all[result.at("checker")] = result.at("verdict");
    return all;
  }

  // Writes history.edn and test.edn in the format of older harness versions, which did not convert values to Jepsen's
  // form.
  void export_as_before() const {
    std::ifstream in(path("run/history.jsonl"));
    const auto history = checkers::read_history(in);
    ASSERT_TRUE(history.has_value());
    fs::create_directory(path("old"));
    std::ofstream(path("old/test.edn")) << to_edn(history->test);
    std::ofstream beside(path("old/history.edn")), alone(path("old-alone.edn"));
    for (const checkers::Event& event : history->events) {
      beside << to_edn(event);
      alone << to_edn(event);
    }
  }

  // Expects the verdict `verdict` for the run and for its complete export. Expects the verdict `by_operations` for an
  // export that omits the replicas' final contents.
  void expect_round_trip(const std::string& verdict, const std::string& by_operations) const {
    Verdicts expected = verdicts("run/history.jsonl");
    ASSERT_EQ(expected["all"], verdict);
    EXPECT_EQ(verdicts("run/history.edn"), expected);

    ASSERT_EQ(workshop_.run({"convert", "run", "--output", "alone.edn"}).exit_code, 0);
    EXPECT_EQ(text_in(path("alone.edn")), text_in(path("run/history.edn")));
    EXPECT_EQ(operations_in(workshop_.run({"convert", "alone.edn", "--to", "jsonl"}).output),
              operations_in(text_in(path("run/history.jsonl"))));
    if (text_in(path("run/test.edn")).find("\"dump\"") != std::string::npos) expected.erase("convergence");
    expected["all"] = by_operations;
    EXPECT_EQ(verdicts("alone.edn"), expected);

    export_as_before();
    EXPECT_EQ(verdicts("old/history.edn")["all"], by_operations);
    const std::string without_settings = verdicts("old-alone.edn")["all"];
    EXPECT_TRUE(without_settings == by_operations || without_settings == "unknown") << without_settings;
  }

  const Workshop workshop_;
};

class ExportOfWorkload : public Exports, public testing::WithParamInterface<std::string> {
 protected:
  void append_lie(const Recipe& recipe) const {
    const std::vector<json> operations = operations_in(text_in(path("run/history.jsonl")));
    json event = operations.front();
    event["time"] = operations.back()["time"];
    event["f"] = recipe.f;
    int64_t index = operations.back()["index"];
    std::ofstream history(path("run/history.jsonl"), std::ios::app);
    for (const int process : {1'000'000, 1'000'001}) {
      for (const bool answer : {false, true}) {
        event.update({{"index", ++index}, {"process", process}, {"type", answer ? "ok" : "invoke"}});
        event["value"] = answer ? recipe.answered : recipe.asked;
        history << event << '\n';
      }
    }
  }

  // Knossos and Jepsen compare values directly, so exported values must be plain. For example, a single value must not
  // be wrapped in a list of siblings, and a set member must not carry the ids of its additions.
  void expect_plain_values(Kind kind) const {
    std::ifstream in(path("run/history.edn"));
    const auto history = checkers::read_history(in);
    ASSERT_TRUE(history.has_value());
    for (const checkers::Event& event : history->events) {
      if (event.process == checkers::kNemesisProcess) continue;
      const checkers::Value& value = event.value;
      const bool one_sibling = kind == Kind::kRegister && value.is_list() && value.list().size() < 2;
      const bool tagged = kind == Kind::kSet && (value.list().empty() ? value : value.list()[0]).is_map();
      ASSERT_FALSE(one_sibling || tagged) << to_edn(event);
    }
  }
};

TEST_P(ExportOfWorkload, SLOW_HasJepsensFormAndComesBackWithItsVerdict) {
  const Kind kind = workloads::find_workload(GetParam())->data;
  const Recipe recipe = recipe_of(kind);
  Words flags = {"--workload", GetParam(), "--time-limit", "2s", "--rate", "100"};
  if (recipe.target.empty()) {
    flags.insert(flags.end(), {"--sim", "--nemesis", "partition", "--nemesis-interval", "500ms"});
  } else if (recipe.target.starts_with("maelstrom/")) {
    flags.insert(flags.end(), {"--sim", "--target", "maelstrom", "--bin", std::string(EXAMPLES) + "/" + recipe.target});
    if (kind == Kind::kElection) flags.insert(flags.end(), {"--storage", "disk"});
  } else {
    flags.insert(flags.end(), {"--target", std::string(EXAMPLES) + "/" + recipe.target, "--concurrency", "2"});
  }
  ASSERT_NO_FATAL_FAILURE(run(flags, 0));
  EXPECT_NE(text_in(path("run/history.edn")).find(recipe.form), std::string::npos) << recipe.form;
  expect_plain_values(kind);
  expect_round_trip("valid", "valid");

  append_lie(recipe);
  ASSERT_EQ(workshop_.run({"convert", "run", "--output", "run/history.edn"}).exit_code, 0);
  expect_round_trip("invalid", "invalid");
}

Words names_of_workloads() {
  Words names;
  for (const auto& workload : workloads::all_workloads()) names.emplace_back(workload.name);
  std::erase(names, "custom");  // it needs a model: models_test.py
  return names;
}

INSTANTIATE_TEST_SUITE_P(All, ExportOfWorkload, testing::ValuesIn(names_of_workloads()), [](const auto& workload) {
  std::string name = workload.param;
  std::replace(name.begin(), name.end(), '-', '_');
  return name;
});

TEST_F(Exports, SLOW_WhatOnlyDumpsShowNeedsTheTestEdn) {
  ASSERT_NO_FATAL_FAILURE(
      run({"--sim", "--bug", "no-anti-entropy", "--workload", "counter", "--strict", "--no-hints", "--nemesis",
           "partition", "--time-limit", "8s", "--nemesis-interval", "2s", "--convergence-limit", "5s"},
          1));
  expect_round_trip("invalid", "valid");
  EXPECT_NE(workshop_.run({"check", "alone.edn"}).output.find("convergence was not checked"), std::string::npos);
}

// This run's settings allow stale reads, so by default its exported history is not rejected. It is rejected only if
// --model asks for linearizability.
TEST_F(Exports, SLOW_AreHeldToWhatTheRunPromisedUnlessAModelIsNamed) {
  ASSERT_NO_FATAL_FAILURE(run({"--sim", "--workload", "register", "--plain", "--nemesis", "partition", "--time-limit",
                               "5s", "--nemesis-interval", "1s"},
                              0));
  expect_round_trip("valid", "valid");
  EXPECT_EQ(verdicts("old-alone.edn")["all"], "unknown");
  for (const char* file : {"run/history.edn", "alone.edn", "old/history.edn", "old-alone.edn"})
    EXPECT_EQ(workshop_.run({"check", file, "--model", "cas-register"}).exit_code, 1) << file;
}

TEST_F(Exports, OfALinearizableRunAreHistoriesOfRegisters) {
  ASSERT_NO_FATAL_FAILURE(run({"--sim", "--workload", "register", "--lin", "--time-limit", "2s"}, 0));
  export_as_before();
  EXPECT_EQ(verdicts("old-alone.edn")["all"], "valid");
  for (const char* file : {"run/history.edn", "old/history.edn"})
    EXPECT_EQ(workshop_.run({"check", file, "--model", "cas-register"}).exit_code, 0) << file;

  std::ofstream(path("run/test.edn")) << "{:workload \"register\", :nodes";
  const Ended broken = workshop_.run({"check", "run/history.edn"});
  EXPECT_EQ(broken.exit_code, 254);
  EXPECT_NE(broken.errors.find("test.edn:1:"), std::string::npos) << broken.errors;
}

}  // namespace
}  // namespace system_test
