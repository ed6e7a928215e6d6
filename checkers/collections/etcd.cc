// Every answer of etcd has a revision, so the order of the operations needs no search. A write without an answer gets
// its revision from a read or a watch that shows it.
#include "checkers/collections/etcd.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "checkers/collections/watch_feed.h"
#include "checkers/explain.h"
#include "checkers/input.h"

namespace checkers {
namespace {

// An operation whose revision is known.
struct EtcdCall {
  const Operation* operation = nullptr;
  int64_t revision = 0;
  bool refused = false;  // the conditions of a transaction did not hold
  bool writes = false;
  int64_t known_at = 0;          // the first event that showed the revision
  const Value* event = nullptr;  // of a watch, which counts as one call for each of its events

  const List& steps() const {
    return operation->argument()["Txn"][refused ? "OperationsOnFailure" : "OperationsOnSuccess"].list();
  }
  const List& results() const { return operation->result()["Txn"]["Results"].list(); }
  int64_t reads_at() const {
    const int64_t asked = operation->argument()["Range"]["Revision"].integer();
    return asked > 0 ? asked : revision - writes;
  }
};

struct EtcdKey {
  struct State {
    int64_t modified = 0;  // the revision of the put, or 0 if the key is absent
    const Operation* by = nullptr;
    const Value* put = nullptr;  // null if it is not known
  };
  struct Unanswered {
    EtcdCall call;
    const Value* put = nullptr;  // null for a deletion
  };
  std::map<int64_t, State> states = {{0, {0, nullptr, nullptr}}};  // by the revision from which they are known
  std::vector<Unanswered> unanswered;

  const auto& at(int64_t revision) const { return *std::prev(states.upper_bound(revision)); }
};

const Value* put_in(const Value& step) { return step["Type"].string() == "put-operation" ? &step["Put"] : nullptr; }
bool is_range(const Value& step) { return step["Type"].string() == "range-operation"; }
const std::string& key_written(const Value& step) {
  return step[put_in(step) != nullptr ? "Put" : "Delete"]["Key"].string();
}

KeyChange change_of(const EtcdCall& call, const std::string& key, const Value* put) {
  if (put == nullptr) return {call.revision, key, Value(), call.operation};
  const Value& value = (*put)["Value"];
  return {call.revision, key, value["Hash"].integer() != 0 ? value : Value(value["Value"].string()), call.operation};
}
KeyChange change_of(const EtcdCall& call) {
  const Value& event = *call.event;
  return change_of(call, event["Key"].string(), put_in(event) != nullptr ? &event : nullptr);
}

// A step of a transaction, or a range, in words.
std::string step_in_words(const Value& step) {
  if (const Value* put = put_in(step)) {
    const Value& value = (*put)["Value"];
    const bool hashed = value["Value"].string().empty() && value["Hash"].integer() != 0;
    return fmt::format("put of {} to {}", hashed ? "a large value" : excerpt(to_json(value["Value"])),
                       to_json((*put)["Key"]));
  }
  const Value& range = step["Range"];
  if (!is_range(step) && step["Type"].string() != "range") return "delete of " + to_json(step["Delete"]["Key"]);
  return fmt::format("read of {}{}{}", to_json(range["Start"]),
                     range["End"].string().empty() ? "" : " up to " + to_json(range["End"]),
                     range["Revision"].integer() > 0 ? " at revision " + to_json(range["Revision"]) : "");
}

// As describe(), but without the structs in which etcd records a request.
Text describe_request(const Operation& operation) {
  const Value &request = operation.argument(), &txn = request["Txn"];
  const auto steps = [&txn](std::string_view branch) {
    std::vector<std::string> words;
    for (const Value& step : txn[branch].list()) words.push_back(step_in_words(step));
    return words.empty() ? "nothing" : join(words, " and ");
  };
  std::vector<std::string> conditions;
  for (const Value& condition : txn["Conditions"].list()) {
    const bool version = condition["ExpectedVersion"].integer() > 0;
    conditions.push_back(fmt::format("{} has {} {}", to_json(condition["Key"]), version ? "version" : "revision",
                                     condition[version ? "ExpectedVersion" : "ExpectedRevision"].integer()));
  }
  Event call = *operation.invocation;
  call.value = Value();
  if (call.f == "range") {
    call.f = step_in_words(Map{{"Type", "range"}, {"Range", request["Range"]}});
  } else if (call.f == "watch") {
    call.f += (request["Watch"]["WithPrefix"].boolean() ? " of the prefix " : " of ") +
              to_json(request["Watch"]["Key"].string());
  } else if (call.f == "leaseRevoke") {
    call.f = "revocation of lease " + to_json(request["LeaseRevoke"]["LeaseID"]);
  } else if (call.f == "txn") {
    call.f = steps("OperationsOnSuccess");
    if (!conditions.empty())
      call.f += fmt::format(" if {}, else {}", join(conditions, " and "), steps("OperationsOnFailure"));
  }
  Operation in_words = operation;
  in_words.invocation = &call;
  return mention(in_words);
}

class EtcdJudge {
 public:
  explicit EtcdJudge(const std::vector<Operation>& operations) {
    for (const Operation& operation : operations) collect(operation);
    std::ranges::sort(calls_, {}, &EtcdCall::known_at);
  }

  bool began_empty() const { return calls_.empty() || is_reachable(std::ranges::min(calls_, {}, &EtcdCall::revision)); }

  void judge(ProgressMeter& progress) {
    for (const EtcdCall& call : std::vector(calls_)) {
      place_writers(call, call.operation->result()["Range"]);
      for (const Value& result : call.results()) place_writers(call, result);
    }
    for (const EtcdCall& call : events_) {
      if (put_in(*call.event) != nullptr) place_writer(call, *call.event, call.revision);
    }
    judge_revisions();
    calls_.insert(calls_.end(), events_.begin(), events_.end());
    std::ranges::stable_sort(calls_, {}, &EtcdCall::reads_at);
    for (const EtcdCall& call : calls_) {
      if (!progress.advance()) return;
      if (call.operation->is(Op::kTxn)) judge_transaction(call);
      if (call.operation->f() == "range")
        judge_range(call, call.operation->argument()["Range"], call.operation->result()["Range"], {});
      if (call.event != nullptr) judge_event(call);
    }
    for (const Watch& watch : watches_) {
      if (!progress.advance()) return;
      feed_.check(watch);
    }
  }

  Findings findings;
  int64_t judged = 0;
  std::map<Gap, int64_t> left_out;

 private:
  void collect_watch(const Operation& operation) {
    const Value& request = operation.argument()["Watch"];
    Watch watch{&operation, request["Key"].string(), request["WithPrefix"].boolean(), request["Revision"].integer()};
    for (const Value& response : operation.result()["Responses"].list()) {
      watch.responses.push_back({{}, response["IsProgressNotify"].boolean() ? response["Revision"].integer() : 0});
      for (const Value& event : response["Events"].list()) {
        const int64_t revision = std::max<int64_t>(1, event["Revision"].integer());
        events_.push_back({&operation, revision, false, true, kNever, &event});
        watch.responses.back().events.push_back(change_of(events_.back()));
        marks_creations_ = marks_creations_ || !event["IsCreate"].is_null();
      }
    }
    watches_.push_back(std::move(watch));
  }

  void collect(const Operation& operation) {
    if (operation.is(Op::kWatch)) return collect_watch(operation);
    const Value& answer = operation.result();
    EtcdCall call{&operation, answer["Revision"].integer(), answer["Txn"]["Failure"].boolean(), false,
                  operation.returned};
    const bool revokes = operation.f() == "leaseRevoke";
    if (revokes) revocations_.emplace(operation.argument()["LeaseRevoke"]["LeaseID"].integer(), call);
    const bool has_revision = call.revision > 0 && operation.f() != "compact" && operation.f() != "defragment";
    if (has_revision && call.steps().size() == call.results().size()) {
      for (size_t i = 0; i < call.steps().size(); ++i)
        call.writes = call.writes || put_in(call.steps()[i]) != nullptr || call.results()[i]["Deleted"].integer() > 0;
      place(call);
    } else {
      left_out[Gap::kOtherEtcdRequests] += operation.ok();
      for (const bool refused : {false, true}) {
        call.refused = refused;
        for (const Value& step : call.steps()) {
          if (is_range(step)) continue;
          call.writes = true;
          keys_[key_written(step)].unanswered.push_back({call, put_in(step)});
        }
      }
    }
    if (call.writes || revokes) writes_began_.push_back(operation.invoked);
  }

  void place(const EtcdCall& call) {
    calls_.push_back(call);
    placed_.insert(call.operation);
    if (!call.writes) return;
    if (const auto [other, fresh] = writers_.emplace(call.revision, call.operation); !fresh)
      report(Anomaly::kSharedRevision, call, other->second, Text("Both writes created revision {}", call.revision));
    for (size_t i = 0; i < call.steps().size(); ++i) {
      const Value &step = call.steps()[i], *put = put_in(step);
      if (is_range(step)) continue;
      keys_[key_written(step)].states[call.revision] = {put != nullptr ? call.revision : 0, call.operation, put};
      if (put != nullptr || (i < call.results().size() && call.results()[i]["Deleted"].integer() > 0))
        feed_.add(change_of(call, key_written(step), put));
    }
  }

  // The writes to `key` that have no revision yet, may precede `reader`, and whose put `fits`.
  template <typename Fits>
  std::vector<EtcdCall> candidates(const EtcdKey& key, const EtcdCall& reader, Fits fits) const {
    std::vector<EtcdCall> found;
    for (const auto& [call, put] : key.unanswered) {
      if (call.operation->invoked < reader.known_at && fits(put) && !placed_.contains(call.operation))
        found.push_back(call);
    }
    return found;
  }

  void place_writers(const EtcdCall& reader, const Value& range) {
    for (const Value& shown : range["KVs"].list()) place_writer(reader, shown, shown["ModRevision"].integer());
  }

  void place_writer(const EtcdCall& reader, const Value& shown, int64_t revision) {
    const EtcdKey& key = keys_[shown["Key"].string()];
    if (revision <= 0 || key.states.contains(revision)) return;
    const auto found =
        candidates(key, reader, [&](const Value* put) { return put != nullptr && (*put)["Value"] == shown["Value"]; });
    if (found.size() == 1) place({found[0].operation, revision, found[0].refused, true, reader.known_at});
  }

  // An empty store has revision 1, and each write adds one.
  bool is_reachable(const EtcdCall& call) const {
    return call.revision - 1 <= std::ranges::lower_bound(writes_began_, call.known_at) - writes_began_.begin();
  }

  void judge_revisions() {
    std::ranges::stable_sort(calls_, {}, &EtcdCall::known_at);
    std::map<int64_t, const EtcdCall*> highest;  // by the event at which the revision rose
    for (const EtcdCall& call : calls_) {
      if (!is_reachable(call) || call.reads_at() > call.revision)
        report(Anomaly::kRevisionFromFuture, call, nullptr,
               Text("It returned revision {}, but not enough writes had started to reach that revision",
                    std::max(call.revision, call.reads_at())));
      const auto later = highest.lower_bound(call.operation->invoked);
      const EtcdCall* earlier = later == highest.begin() ? nullptr : std::prev(later)->second;
      if (earlier != nullptr && call.revision - call.writes < earlier->revision) {
        report(Anomaly::kRevisionGoesBack, call, earlier->operation,
               Text("{B} returned revision {} before {A} began, yet {A} found the store at the older revision {}",
                    earlier->revision, call.revision - call.writes));
      }
      if (highest.empty() || highest.rbegin()->second->revision < call.revision) highest[call.known_at] = &call;
    }
  }

  void judge_transaction(const EtcdCall& call) {
    const List& conditions = call.operation->argument()["Txn"]["Conditions"].list();
    for (const Value& condition : conditions) {
      const int64_t expected = condition["ExpectedRevision"].integer();
      if (condition["ExpectedVersion"].integer() > 0 || (call.refused && conditions.size() > 1)) {
        ++left_out[Gap::kEtcdConditions];
      } else if (call.refused) {
        found_other(call, condition["Key"].string(), expected);
      } else {
        found(call, condition["Key"].string(), call.reads_at(), expected);
      }
    }
    std::set<std::string> written;
    for (size_t i = 0; i < std::min(call.steps().size(), call.results().size()); ++i) {
      const Value &step = call.steps()[i], &result = call.results()[i];
      if (is_range(step)) judge_range(call, step["Range"], result, written);
      if (is_range(step) || !written.insert(key_written(step)).second || put_in(step) != nullptr) continue;
      if (result["Deleted"].integer() > 1) {
        report(Anomaly::kMalformedAnswer, call, nullptr,
               "It names one key to delete, yet says that it has deleted several");
      } else if (result["Deleted"].integer() > 0) {
        found_other(call, key_written(step), 0);
      } else {
        found(call, key_written(step), call.reads_at(), 0);
      }
    }
  }

  // An event shows what its key held before and after the change.
  void judge_event(const EtcdCall& call) {
    const Value &event = *call.event, &before = event["PrevValue"];
    const std::string& key = event["Key"].string();
    const bool puts = put_in(event) != nullptr;
    const int64_t violations = findings.count();
    if (before.is_map()) found(call, key, call.reads_at(), before["ModRevision"].integer(), &before["Value"]);
    if (event["IsCreate"].boolean()) {
      found(call, key, call.reads_at(), 0);
    } else if (!puts || marks_creations_) {
      found_other(call, key, 0);
    }
    found(call, key, call.revision, puts ? call.revision : 0, puts ? &event["Value"] : nullptr);
    if (findings.count() == violations) feed_.add(change_of(call));
  }

  // `written` has the keys that earlier steps of the same transaction wrote.
  void judge_range(const EtcdCall& call, const Value& asked, const Value& answer,
                   const std::set<std::string>& written) {
    const List& shown = answer["KVs"].list();
    const std::string &from = asked["Start"].string(), &to = asked["End"].string();
    const int64_t limit = asked["Limit"].integer();
    const bool full = !shown.empty() && std::ssize(shown) == limit;
    const auto in_range = [&](const std::string& key) { return to.empty() ? key == from : key < to || to[0] == '\0'; };
    const Value* next = shown.begin();
    for (auto key = keys_.lower_bound(from);
         key != keys_.end() && in_range(key->first) && !(full && next == shown.end()); ++key) {
      const int64_t at = written.contains(key->first) ? call.revision : call.reads_at();
      if (next != shown.end() && (*next)["Key"].string() == key->first) {
        const Value& pair = *next++;
        found(call, key->first, at, pair["ModRevision"].integer(),
              asked["KeysOnly"].boolean() ? nullptr : &pair["Value"]);
        if (pair["Version"].integer() != 0) ++left_out[Gap::kEtcdVersions];
      } else if (key->second.at(at).second.modified != 0) {
        found(call, key->first, at, 0);
      }
    }
    judged += shown.empty();
    if (full) ++left_out[Gap::kEtcdCounts];
    if (next != shown.end() || (!full && answer["Count"].integer() != std::ssize(shown)))
      report(Anomaly::kMalformedRange, call, nullptr,
             "The keys that it returned are unsorted or outside the requested range, or their number differs from the "
             "count in the response");
    if (limit > 0 && std::ssize(shown) > limit)
      report(Anomaly::kMalformedRange, call, nullptr,
             Text("It returned {} keys, although its limit was {}", shown.size(), limit));
  }

  // A revocation of the key's lease that may have happened by revision `at`: an answered one if there is any.
  const EtcdCall* revocation(const EtcdKey::State& state, const EtcdCall& reader, int64_t at) const {
    const int64_t lease = state.put != nullptr ? (*state.put)["LeaseID"].integer() : 0;
    const EtcdCall* best = nullptr;
    for (auto [each, end] = revocations_.equal_range(lease); lease != 0 && each != end; ++each) {
      const EtcdCall& call = each->second;
      if (call.operation->invoked < reader.known_at && call.revision <= at && (best == nullptr || call.revision > 0))
        best = &call;
    }
    return best;
  }

  // At revision `at`, `call` found the put of revision `modified` in the key, or nothing if that is 0.
  void found(const EtcdCall& call, const std::string& name, int64_t at, int64_t modified,
             const Value* value = nullptr) {
    ++judged;
    EtcdKey& key = keys_[name];
    const auto [since, state] = key.at(at);
    const auto has_value = [value](const Value* put) {
      return value == nullptr || put == nullptr || (*put)["Value"] == *value;
    };
    const EtcdCall* revoked = revocation(state, call, at);
    if (modified == state.modified && has_value(state.put)) {
      if (revoked != nullptr && revoked->revision >= since)
        report(Anomaly::kKeyOutlivesItsLease, call, revoked->operation,
               Text("{A} found \"{}\" after {B} had revoked its lease", name));
      return;
    }
    const auto fits = [&](const Value* put) { return (put == nullptr) == (modified == 0) && has_value(put); };
    // A put that nobody saw may have given the key a lease.
    const auto leases = [&](const Value* put) { return revocation({0, nullptr, put}, call, at) != nullptr; };
    const bool has_room =
        modified == 0 ? since < at : since < modified && modified <= at && !writers_.contains(modified);
    const bool expired = modified == 0 && (revoked != nullptr || !candidates(key, call, leases).empty());
    if (has_room && (expired || !candidates(key, call, fits).empty())) {
      ++left_out[Gap::kEtcdResponses];
      key.states[modified == 0 ? at : modified] = {modified, call.operation, nullptr};
      return;
    }
    report(Anomaly::kWrongStateOfKey, call, state.by,
           Text("At revision {}, {A} found {} in \"{}\", yet at that revision the key held {}", at,
                in_words(modified, value), name, in_words(state)));
  }

  // `call` found anything but what found() stands for.
  void found_other(const EtcdCall& call, const std::string& name, int64_t modified) {
    ++judged;
    const EtcdKey& key = keys_[name];
    const EtcdKey::State& state = key.at(call.reads_at()).second;
    if (state.modified != modified) return;
    if (revocation(state, call, call.reads_at()) != nullptr ||
        !candidates(key, call, [](const Value*) { return true; }).empty()) {
      ++left_out[Gap::kEtcdResponses];
      return;
    }
    report(Anomaly::kWrongStateOfKey, call, state.by,
           Text("At revision {}, \"{}\" held {}, which contradicts {A}'s response", call.reads_at(), name,
                in_words(state)));
  }

  static Text in_words(int64_t modified, const Value* value) {
    if (modified == 0) return "nothing";
    return Text("{} of revision {}", value != nullptr ? excerpt(to_json(*value)) : "the value", modified);
  }
  static Text in_words(const EtcdKey::State& state) {
    return in_words(state.modified, state.put != nullptr ? &(*state.put)["Value"] : nullptr) +
           (state.by != nullptr ? " since {B}" : "");
  }

  void report(Anomaly anomaly, const EtcdCall& a, const Operation* b, const Text& text) {
    findings.add([&] {
      return prove(anomaly,
                   {{a.operation, describe_request(*a.operation)}, {b, b != nullptr ? describe_request(*b) : ""}},
                   text + ".");
    });
  }

  std::vector<EtcdCall> calls_, events_;
  std::vector<Watch> watches_;
  ChangeFeed feed_{describe_request, findings};
  bool marks_creations_ = false;       // older reports lack the field IsCreate
  std::set<const Operation*> placed_;  // the operations of calls_
  std::map<std::string, EtcdKey> keys_;
  std::map<int64_t, const Operation*> writers_;   // by revision
  std::multimap<int64_t, EtcdCall> revocations_;  // by lease
  std::vector<int64_t> writes_began_;             // the invocations of all that may have made a revision
};

}  // namespace

Result check_etcd(const CheckerInput& input) {
  Result result = result_of("etcd", std::string(kEtcdPromise));
  if (refuse_other_than("etcd", input, result)) return result;
  EtcdJudge etcd(input.operations.all());
  if (!etcd.began_empty())
    return result.refuse(
        {Unknown::kOtherData, "the store was not empty at first, or the operations of some clients are missing"});
  ProgressMeter progress(input.options, "etcd", input.operations.all().size());
  etcd.judge(progress);
  result.summary =
      fmt::format("compared {} in responses and watch events with the writes", count(etcd.judged, "value"));
  result.evidence = {{"observations of a key", etcd.judged}};
  result.conclude(result.evidence[0]);
  for (const auto& [what, number] : etcd.left_out) result.leave_out(what, number);
  etcd.findings.move_into(result);
  return result;
}

}  // namespace checkers
