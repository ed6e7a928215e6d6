#include "tests/checkers/weak/weak_run.h"

#include <numeric>

#include "checkers/input.h"
#include "checkers/quiet/quiet_writes.h"
#include "workloads/quiet_round.h"

namespace weak {
namespace {

using checkers::EventType;
using checkers::List;
using checkers::Map;
using checkers::Value;
using workloads::Operation;
using namespace std::chrono_literals;

constexpr int kOperations = 80;
constexpr Nanos kMaxLatency = 5ms;

class Run : workloads::QuietClient {
 public:
  Run(const Design& design, uint64_t seed) : design_(design), random_(seed), store_(design, time_, random_) {
    checkers::TestInfo& test = history_.test;
    const bool siblings = design.workload == "register" && !design.has_timestamps();
    test.workload = design.workload;
    if (design.deletes) test.drawn_by = "register-delete";
    test.capabilities = {"black-box", std::string(checkers::kQuietRound)};
    if (siblings) test.capabilities.emplace_back("contexts");
    for (size_t node = 1; node <= design.nodes; ++node) test.nodes.push_back("n" + std::to_string(node));
    test.guarantees = design.declaration();
    test.convergence_limit = kSettle;
    test.promises = checkers::derive_promises(test);
    workload_ = workloads::make_workload(
        design.deletes ? test.drawn_by : design.workload,
        {.keys_at_once = 1 + static_cast<int>(random_.below(3)),
         .registers = siblings ? workloads::Registers::kSiblings : workloads::Registers::kPlain,
         .tags = design.workload == "cart",
         .single_writes = design.workload != "register"});
  }

  checkers::History all_phases() && {
    if (design_.removes()) calm_start();
    main_phase();
    history_.phases.push_back({now(), "heal"});
    time_.pass(kSettle);
    history_.phases.push_back({now(), "final-reads"});
    std::vector<size_t> nodes(design_.nodes);
    std::iota(nodes.begin(), nodes.end(), 0);
    for (const std::string& key : workload_->written_keys()) {
      for (const size_t node : nodes) await(workload_->final_read(key), node);
    }
    history_.phases.push_back({now(), std::string(checkers::kQuietRound)});
    workloads::QuietRound(history_, *this, nodes).run();
    return std::move(history_);
  }

 private:
  // As in harness/settings/calm_start.h.
  void calm_start() {
    constexpr Nanos kSettled = kSettle + checkers::kStarved + 20ms;
    std::vector<Operation> removals;
    for (int i = 0; i < 4; ++i) {
      std::vector<Operation> operations = workload_->early_removal(random_);
      removals.push_back(operations.back());
      operations.pop_back();
      for (const Operation& write : operations) await(workload_->bind(processes_, write), random_.below(design_.nodes));
    }
    time_.pass(kSettled);
    for (const Operation& each : removals) await(workload_->bind(processes_, each), random_.below(design_.nodes));
    if (design_.has_items() && design_.resolution != Resolution::kKeepAll) time_.pass(kSettled);
    idle_ = {processes_++};
  }

  // In some runs most writes overlap, and in others most have their time to settle.
  void main_phase() {
    const Nanos max_pause = std::array<Nanos, 4>{10ms, 200ms, 2s, 8s}[random_.below(4)];
    const bool has_faults = random_.chance(70);
    unanswered_percent_ = has_faults && random_.chance(50) ? 5 : 0;
    for (int i = 0; i < kOperations; ++i) {
      if (has_faults && random_.chance(undo_ ? 15 : 5)) undo_ ? std::exchange(undo_, nullptr)() : inject_fault();
      if (idle_.empty()) idle_.push_back(processes_++);
      const int64_t process = idle_.back();
      idle_.pop_back();
      begin(process, workload_->next(process, random_), random_.below(design_.nodes));
      time_.pass(up_to(max_pause, random_));
    }
    if (undo_) undo_();
    time_.pass(2 * kMaxLatency);
    unanswered_percent_ = 0;
  }

  void inject_fault() {
    const size_t node = random_.below(design_.nodes);
    const List one = {history_.test.nodes[node]}, all(history_.test.nodes.begin(), history_.test.nodes.end());
    const uint64_t kind = random_.below(10);
    if (kind < 5) {
      record_fault("start-partition", "cut", Map{});
      store_.partition(random_.next());
      undo_ = [this] {
        store_.heal();
        record_fault("stop-partition", "whole", Map{});
      };
    } else if (kind < 7) {
      const auto skew = std::chrono::floor<std::chrono::milliseconds>(up_to(40s, random_) - 20s);
      record_fault("skew-clock", "clock-off", Map{{"nodes", one}, {"milliseconds", skew.count()}});
      store_.shift_clock(node, skew);
      undo_ = [=, this] {
        store_.shift_clock(node, -skew);
        record_fault("true-clock", "clock-true", Map{{"nodes", one}});
      };
    } else if (kind < 9 || design_.read_repair_only) {
      record_fault("cut-power", "down", Map{{"nodes", all}});
      store_.cut_power();
      record_fault("restart", "up", Map{{"nodes", all}});
    } else {
      record_fault("lose-disk", "disk-lost", Map{{"nodes", one}});
      store_.lose_disk(node);
      store_.heal();
      record_fault("restart", "up", Map{{"nodes", one}});
    }
  }

  void record(checkers::Event event) {
    event.index = std::ssize(history_.events);
    event.time = now();
    history_.events.push_back(std::move(event));
  }

  void record_fault(const char* name, const char* effect, const Value& value) {
    for (const bool done : {false, true})
      record({0,
              {},
              EventType::kInfo,
              checkers::kNemesisProcess,
              name,
              "",
              value,
              Map{{"effect", effect}, {"done", done}}});
  }

  void begin(int64_t process, Operation operation, size_t node) {
    if (design_.workload == "set") operation.has_observed = false, operation.observed.clear();
    checkers::Event event{
        0,
        {},
        EventType::kInvoke,
        process,
        operation.f,
        operation.key,
        operation.value,
        Map{{"node", history_.test.nodes[node]}, {"final", operation.final}, {"quiet", operation.quiet}}};
    record(event);
    time_.after(up_to(kMaxLatency, random_), [=, this]() mutable {
      serve(operation, node, event);
      time_.after(up_to(kMaxLatency, random_), [=, this] {
        record(event);
        workload_->completed(process, operation, event.type, event.value);
        if (event.type != EventType::kInfo) idle_.push_back(process);
      });
    });
  }

  // Turns `event` into the completion.
  void serve(const Operation& operation, size_t node, checkers::Event& event) {
    if (operation.f == "read") {
      const std::optional<Value> value = store_.read(operation.key, node);
      event.type = value ? EventType::kOk : EventType::kFail;
      event.value = value.value_or(Value());
    } else if (random_.chance(unanswered_percent_)) {
      event.type = EventType::kInfo;
      time_.after(up_to(5 * kSettle, random_), [=, this] { store_.write(operation, node); });
    } else {
      const std::optional<List> replaced = store_.write(operation, node);
      event.type = replaced ? EventType::kOk : EventType::kFail;
      if (replaced && history_.test.has("contexts")) event.fields.set("parents", *replaced);
      const bool takes_out = operation.f == "delete" || (operation.f == "remove" && design_.workload == "set");
      if (replaced && takes_out && design_.tells_found) event.fields.set("found", !replaced->empty());
      if (!replaced || design_.workload != "cart" || operation.f != "remove") return;
      event.value.set("removed", *replaced);
      event.fields.set("observed", *replaced);
    }
  }

  Answer await(Operation operation, size_t node) {
    begin(processes_, std::move(operation), node);
    time_.pass(2 * kMaxLatency);
    return {history_.events.back().type, history_.events.back().value};
  }

  Answer carry_out(Operation operation, size_t node) override {
    operation.quiet = true;
    return await(workload_->bind(processes_, std::move(operation)), node);
  }
  Nanos now() const override { return time_.now(); }
  bool sleep(Nanos time) override {
    time_.pass(std::max(time, Nanos(0)));
    return true;
  }

  const Design design_;
  workloads::Random random_;
  Timeline time_;
  Store store_;
  checkers::History history_;
  std::unique_ptr<workloads::Workload> workload_;
  std::vector<int64_t> idle_;
  int64_t processes_ = 0;
  int unanswered_percent_ = 0;
  std::function<void()> undo_;  // ends the current fault
};

}  // namespace

Design random_design(workloads::Random& random) {
  Design design{.workload = std::array{"cart", "set", "register", "counter"}[random.below(4)]};
  design.resolution = static_cast<Resolution>(random.below(5));
  if (design.workload == "counter" || (!design.has_items() && design.resolution == Resolution::kUnion))
    design.resolution = Resolution::kKeepAll;
  design.nodes = 1 + random.below(5);
  design.copies = random.chance(50) ? design.nodes : 1 + random.below(design.nodes);
  design.quorums = random.chance(60);
  design.caches = random.chance(25);
  design.stand_ins = random.chance(35);
  design.read_repair_only = design.quorums && !design.stand_ins && random.chance(40);
  design.forwards = !design.read_repair_only && random.chance(30);
  // A fresh read would show that a removal from a set has missed an addition.
  design.local_base = random.chance(50) && !(design.workload == "set" && design.has_fresh_reads());
  design.whole_seconds = design.has_timestamps() && design.resolution != Resolution::kVersions && random.chance(25);
  design.deletes = design.workload == "register" && random.chance(50);
  // A fresh read would show a value that such a deletion has missed.
  design.skips_absent = random.chance(50) && !(design.local_base && design.has_fresh_reads());
  design.tells_found = random.chance(50);
  return design;
}

checkers::History run(const Design& design, uint64_t seed) { return Run(design, seed).all_phases(); }

}  // namespace weak
