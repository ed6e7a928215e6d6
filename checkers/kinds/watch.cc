// Watched keys: each change gets a revision, and a watch delivers the changes from a revision on.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "checkers/collections/watch.h"
#include "checkers/kinds/key_writes.h"
#include "checkers/kinds/shared.h"
#include "checkers/linear/fields.h"
#include "checkers/semantics/kind_rules.h"

namespace checkers::kinds {
namespace {

// A register whose changes are answered with their revisions.
struct RevisedWrite : RegisterWrite {
  Text argument(const Operation& change) const override { return Semantics::argument(change); }
  Words answer(const Operation& change, const Words&) const override {
    return "gets OK, with revision " + to_json(change.result()["revision"]);
  }
  // Which of two changes with one revision the watches delivered.
  Words remark(Anomaly anomaly, const Others& cited, const Others& all) const override {
    if (anomaly != Anomaly::kSharedRevision || &semantics_of(*cited.back()) != this) return "";
    const Value& revision = cited.front()->result()["revision"];
    std::set<std::string> delivered;
    for (const Operation* each : all) {
      for (const Value& event : each->result()["events"].list()) {
        if (const List& pair = event.list(); pair.size() == 2 && pair[0] == revision)
          delivered.insert(pair[1].is_null() ? "a deletion" : "the write of " + plain_text(pair[1]));
      }
    }
    if (delivered.size() != 1) return "";
    return fmt::format(
        "At revision {}, watches delivered only {}, as if the other change had been acknowledged but not applied.",
        plain_text(revision), *delivered.begin());
  }
};

struct Watching : Semantics {
  Words request(const Operation& watch) const override {
    return "watches from revision " + to_json(watch.argument()["from"]);
  }
  Words answer(const Operation& watch, const Words&) const override {
    std::vector<std::string> events;
    for (const Value& event : watch.result()["events"].list()) {
      if (const List& pair = event.list(); pair.size() == 2)
        events.push_back(
            fmt::format("{} ({})", plain_text(pair[0]), pair[1].is_null() ? "deleted" : plain_text(pair[1])));
    }
    std::string text =
        events.empty() ? "no event" : (events.size() == 1 ? "revision " : "revisions ") + excerpt(all_of(events));
    if (const Value& oldest = watch.result()["compacted"]; oldest.is_int())
      text += fmt::format("; the store says that its history now begins at revision {}", oldest.integer());
    return "gets " + text;
  }
};

const Semantics& describe_on_watched_key(const Operation& operation) {
  if (operation.is(Op::kWatch)) return kSemantics<Watching>;
  return operation.result()["revision"].is_int() ? kSemantics<RevisedWrite> : describe_on_key(operation);
}

bool is_answer_of_watch(const Value& value) {
  return std::ranges::count(value.map(), "events", [](const auto& field) { return field.first; }) > 0 &&
         is_numbered_list(value["events"]) && is_int_or_null(value["compacted"]);
}

constexpr ValueForm kRevision = {R"({"revision": 7})", [](const Value& v) { return v["revision"].is_int(); }};
constexpr ValueForm kRevisionOrNone = {
    kRevision.words, [](const Value& v) {
      return kRevision.fits(v) || linear::is_blank(v) || v == Value(Map{{"revision", Value()}});
    }};
constexpr ValueForm kRevisions = {R"({"from": 5, "until": 9})",
                                  [](const Value& v) { return v["from"].is_int() && is_int_or_null(v["until"]); }};
constexpr ValueForm kWatchEvents = {R"({"events": [[7, "a"], [9, null]]})", is_answer_of_watch};

}  // namespace

KindRules watch() {
  return {.name = "watch",
          .describe = describe_on_watched_key,
          .checkers = {"watch"},
          .promises =
              [](const TestInfo&, const Promises&, const PromiseLimits& limits) {
                return std::vector<Promise>{
                    {"watch", Promise::Status::kPromised, std::string(kWatchPromise) + limits.of_writes}};
              },
          .readers = {"watch"},
          .shapes = {{" write ", kSomething, kRevision},
                     {" delete ", kAnything, kRevisionOrNone},
                     {" watch ", kRevisions, kWatchEvents}}};
}

}  // namespace checkers::kinds
