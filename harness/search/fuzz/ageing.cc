#include "harness/search/fuzz/ageing.h"

#include <algorithm>

#include "harness/base/signals.h"
#include "harness/session/formed_cluster.h"
#include "harness/session/session.h"

namespace harness {
namespace {

constexpr int kYoungWrites = 500;  // ordinary seeds get about so far
constexpr int kMaxWrites = 12'000;
constexpr uint64_t kMaxSystemCalls = 1'000'000;

bool is_old_seed(const SwarmFrame& frame, uint64_t seed) {
  return frame.pace.ageing && seed >= kFirstOldSeed && seed % 4 == 0;
}

SwarmFrame frame_of_old_seeds(SwarmFrame frame) {
  frame.workload = frame.pace.ageing->workload;
  frame.workloads.clear();
  return frame;
}

// Watches the file calls of a store while it is written to.
class LateMoments {
 public:
  // Calls belong to one moment unless a young store's worth of writes lies between them.
  void see(nemesis::CrashPoint point, int writes) {
    if (point.is_message() || point.is_after) return;
    point.file = nemesis::pattern_of_file(point.file);
    if (writes <= kYoungWrites) young_.insert(point);
    if (young_.contains(point)) return;
    calls.insert(point);
    if (writes > std::exchange(latest_, writes) + kYoungWrites) moments.push_back(writes);
  }

  std::set<nemesis::CrashPoint> calls;
  std::vector<int> moments;  // after how many writes each began

 private:
  std::set<nemesis::CrashPoint> young_;
  int latest_ = 0;
};

// The second moment is better than the first, because it replaces or removes what the first has made. A crash ends the
// ageing too, and the old seeds then report it.
StoreAge find_age(const RunSettings& run, int lead, const System& system, const std::function<bool()>& must_stop) {
  LateMoments late;
  Session::Options options;
  options.watcher.interrupted = must_stop;
  const auto made = Session::create(forming_run(run, system), system, std::move(options));
  if (!made) return {.error = made.error().message};
  Session& session = **made;
  Phases& phases = session.phases();
  const auto sent = [&phases] { return static_cast<int>(phases.clients().counts().sent); };
  session.testbed().observe(
      {.on_call = [&](const std::string&, const nemesis::CrashPoint& point) { late.see(point, sent()); }});
  if (const auto started = session.start_nodes(); !started) return {.error = started.error().message};
  const uint64_t budget = session.testbed().work().events + kMaxSystemCalls;
  phases.clients().on_completion = [&](int, const checkers::Event&) {
    const bool has_seen_two = late.moments.size() >= 2 && sent() >= late.moments.back() + lead;
    if (has_seen_two || !session.first_crashed().empty() || sent() >= kMaxWrites ||
        session.testbed().work().events >= budget)
      phases.end_main_phase();
  };
  (void)phases.main_phase();
  session.testbed().observe({});
  const int writes = !session.first_crashed().empty() ? sent() : late.moments.empty() ? 0 : late.moments.back() - lead;
  return {std::min(sent(), kMaxWrites), writes, std::move(late.calls)};
}

}  // namespace

// A workload that overwrites its values would leave few of the old writes to be checked.
std::shared_ptr<Ageing> ageing_for(std::vector<std::string> workloads) {
  std::erase_if(workloads, [](const std::string& name) { return !workloads::find_workload(name)->ages; });
  if (workloads.empty()) return nullptr;
  const auto overwrites = [](const std::string& name) { return rules_of(workloads::data_of(name)).overwrites; };
  return std::make_shared<Ageing>(std::ranges::min(workloads, {}, overwrites));
}

bool needs_ageing(const SwarmFrame& frame, uint64_t seed) {
  return is_old_seed(frame, seed) && !frame.pace.ageing->age;
}

// An episode has sent about a quarter of its operations as writes when its fault is in force.
void age_store(const SwarmFrame& frame, const SearchStrategy& strategy, const std::function<bool()>& must_stop) {
  constexpr int kLeastLead = 50;
  RunSettings run = strategy.sample(frame_of_old_seeds(frame), {{"sim", ""}, {"seed", "1"}}).value();
  run.world.old_writes = kMaxWrites;
  StoreAge age = find_age(run, std::max(kLeastLead, frame.pace.operations / 4), strategy.system(), must_stop);
  if (Signals::interrupted() || must_stop()) return;
  run.world.old_writes = age.writes;
  frame.pace.ageing->age = std::move(age);
  if (run.world.old_writes > 0) (void)keep_formed(run, strategy.system());  // a seed reports its error
}

RunSettings draw_seed(const SwarmFrame& frame, const SearchStrategy& strategy, uint64_t seed) {
  if (needs_ageing(frame, seed)) age_store(frame, strategy, [] { return false; });
  const int writes = is_old_seed(frame, seed) ? frame.pace.ageing->age.value_or(StoreAge()).writes : 0;
  if (writes == 0) return draw_swarm(frame, strategy, seed);
  RunSettings s = draw_swarm(frame_of_old_seeds(frame), strategy, seed);
  if (needs_first_start(s) || (frame.pace.alone && s.nodes == 1)) return draw_swarm(frame, strategy, seed);
  s.world.starts_formed = false;
  s.world.old_writes = writes;
  if (!frame.flags.contains("value-padding")) s.cluster.value_padding = 0;  // other values would need another ageing
  return s;
}

}  // namespace harness
