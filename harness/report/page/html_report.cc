#include "harness/report/page/html_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <map>
#include <set>
#include <unordered_set>

#include "checkers/cluster/assertions.h"
#include "checkers/semantics/kind_rules.h"
#include "harness/pages/page.h"
#include "harness/report/fault_bands.h"
#include "harness/report/findings.h"
#include "harness/report/page/columns.h"
#include "harness/report/wording.h"

namespace harness {

namespace {

using checkers::Dump;
using checkers::History;
using checkers::List;
using checkers::Map;
using checkers::Record;
using checkers::Value;

Value strings_of(const std::vector<std::string>& strings) { return List(strings.begin(), strings.end()); }

Value bands_of(const History& history, const Axis& axis) {
  List bands;
  for (const FaultBand& band : fault_bands(history)) {
    std::string text = band.text;
    for (const std::string& effect : effects_in_words(band)) text += "; " + effect;
    bands.emplace_back(Map{{"node", band.node},
                           {"kind", band.kind},
                           {"from", axis.at(*band.from)},
                           {"to", band.to != nullptr ? Value(axis.at(*band.to)) : Value()},
                           {"text", text},
                           {"side", band.side ? Value(*band.side) : Value()}});
  }
  return bands;
}

// Returns the markers for the timeline: the starts of phases, and crashes of nodes.
Value moments_of(const History& history, const Axis& axis) {
  std::multimap<int64_t, std::string> moments;
  for (const checkers::Phase& phase : history.phases) moments.emplace(axis.at(phase.time), phase.name);
  for (const checkers::NodeExit& exit : history.exits) {
    if (!exit.expected) moments.emplace(axis.at(exit.time), exit.node + " crashed");
  }
  for (const checkers::Event& event : history.events) {
    if (const std::string failure = checkers::failed_assertion_in(event); !failure.empty())
      moments.emplace(axis.at(event.time), failure);
  }
  List list;
  for (const auto& [time, name] : moments) list.emplace_back(Map{{"time", time}, {"name", name}});
  return list;
}

Value polls_of(const History& history, const Axis& axis) {
  List polls;
  for (const checkers::Poll& poll : history.polls)
    polls.emplace_back(Map{{"time", axis.at(poll.time)}, {"differing", poll.differing}});
  return polls;
}

// Returns how many keys and hints each dump (a snapshot of a node's data) contains. Only keys that clients used are
// counted.
Value dumps_of(const History& history, const Axis& axis) {
  std::unordered_set<std::string_view> keys;
  for (const checkers::Event& event : history.events) {
    if (event.process != checkers::kNemesisProcess) keys.insert(event.key);
  }
  const auto of_clients = [&keys](const Record& record) { return keys.count(record.key) > 0; };
  const bool has_siblings = rules_of(history.test).siblings && history.test.has("contexts");
  List dumps;
  for (const Dump& dump : history.dumps) {
    std::map<std::string, int64_t> hints;
    for (const Record& hint : dump.hints) {
      if (of_clients(hint)) ++hints[hint.home];
    }
    const auto records = std::count_if(dump.records.begin(), dump.records.end(), of_clients);
    const auto siblings = std::count_if(dump.records.begin(), dump.records.end(), [&](const Record& record) {
      return of_clients(record) && record.versions.size() > 1;
    });
    dumps.emplace_back(Map{{"time", axis.at(dump.time)},
                           {"node", dump.node},
                           {"stage", dump.stage},
                           {"records", int64_t{records}},
                           {"siblings", has_siblings ? Value(int64_t{siblings}) : Value()},
                           {"hints", Map(hints.begin(), hints.end())},
                           {"behind", List(dump.behind.begin(), dump.behind.end())},
                           {"error", dump.error}});
  }
  return dumps;
}

// Returns the keys on which replicas differed, with each replica's value. It compares the snapshots of the replicas
// (dumps) from before the final reads, because those reads repair the replicas.
Value differing_of(const History& history) {
  constexpr size_t kMostKeys = 20, kLongest = 100;
  std::vector<Dump> dumps;
  for (const Dump& dump : history.dumps) {
    if (&dump == history.dump(dump.node, "before-reads")) dumps.push_back(dump);
  }
  std::vector<std::string> keys = checkers::differing_keys(history, dumps);
  Value differing;
  differing.set("count", static_cast<int64_t>(keys.size()));
  keys.resize(std::min(keys.size(), kMostKeys));
  List rows;
  for (const std::string& key : keys) {
    Map held;
    for (const Dump& dump : dumps) {
      const auto record = std::ranges::find(dump.records, key, &Record::key);
      if (record != dump.records.end())
        held.emplace_back(dump.node, brief_json(Value(record->versions.list()), kLongest));
    }
    rows.emplace_back(Map{{"key", key}, {"held", std::move(held)}});
  }
  differing.set("keys", std::move(rows));
  return differing;
}

// For each finding the names of its checkers, the leading one first. The page begins with the first story.
Value checkers_by_finding(const checkers::Judgement& judgement, const std::vector<WitnessStory>& stories) {
  List findings;
  for (const Finding& finding : findings_of(judgement, stories.empty() ? "" : stories.front().subject.checker)) {
    List names(1, finding.lead->checker);
    for (const checkers::Result* other : finding.others) names.emplace_back(other->checker);
    findings.emplace_back(std::move(names));
  }
  return findings;
}

Value promises_of(const History& history) {
  List promises;
  for (const checkers::Promise& promise : history.test.promises) {
    const char* status = promise.status == checkers::Promise::Status::kPromised   ? "promised"
                         : promise.status == checkers::Promise::Status::kExpected ? "expected"
                                                                                  : "not checked";
    promises.emplace_back(Map{{"checker", promise.checker}, {"status", status}, {"text", promise.text}});
  }
  return promises;
}

}  // namespace

std::string report_json(const History& history, const checkers::Judgement& judgement, const ReportFacts& facts) {
  const Axis axis(history);
  std::set<int64_t> witness_events;
  for (const checkers::Result& result : judgement.results) {
    for (const checkers::Witness& witness : result.witnesses)
      witness_events.insert(witness.events.begin(), witness.events.end());
  }
  auto columns = std::async([&] { return columns_json(history, axis, witness_events); });
  List lines;
  for (const Fact& fact : facts.facts) {
    if (!fact.value.empty()) lines.emplace_back(List{fact.name, fact.value});
  }
  Value report;
  report.set("title", facts.title);
  report.set("store", facts.store.empty() && !history.test.promises.empty() ? history.test.system : facts.store);
  report.set("findings", checkers_by_finding(judgement, facts.stories));
  report.set("logs", facts.logs);
  report.set("judgement", checkers::to_value(judgement));
  const std::string losses = allowed_losses(judgement, history.test);
  List lossy_checkers;
  for (const checkers::Result& result : judgement.results) {
    if (has_allowed_loss(result)) lossy_checkers.emplace_back(result.checker);
  }
  report.set("losses", losses);
  report.set("lossy_checkers", std::move(lossy_checkers));
  report.set("names", Map{{"siblings", shown_name("siblings", history.test)},
                          {"quorum-reads", shown_name("quorum-reads", history.test)}});
  report.set("notes", strings_of(facts.notes));
  report.set("facts", std::move(lines));
  report.set("schedule", facts.schedule);
  List stories;
  for (const WitnessStory& each : facts.stories) {
    constexpr size_t kMaxSteppers = 3;  // for each checker
    Value story = to_value(each.story);
    if (each.subject.witness < kMaxSteppers) story.set("stepper", each.story.stepper);
    if (each.subject.allowed) {
      report.set("story_of_loss", std::move(story));
      continue;
    }
    stories.emplace_back(Map{{"checker", each.subject.checker},
                             {"witness", static_cast<int64_t>(each.subject.witness)},
                             {"story", std::move(story)}});
  }
  report.set("stories", std::move(stories));
  report.set("ring", facts.ring);
  report.set("places", facts.places);
  report.set("promises", promises_of(history));
  report.set("nodes", strings_of(nodes_of(history)));
  report.set("bands", bands_of(history, axis));
  report.set("moments", moments_of(history, axis));
  report.set("polls", polls_of(history, axis));
  report.set("dumps", dumps_of(history, axis));
  report.set("differing", differing_of(history));
  std::string json = checkers::to_json(report);
  json.pop_back();
  return std::move(json) + ",\"history\":" + columns.get() + "}";
}

std::string html_report(const History& history, const checkers::Judgement& judgement, const ReportFacts& facts) {
  return web::page(fmt::format("{}: {}", checkers::to_string(judgement.verdict), facts.title), "report",
                   report_json(history, judgement, facts));
}

}  // namespace harness
