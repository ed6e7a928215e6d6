#include "harness/search/shrink/simplify.h"

#include <algorithm>
#include <cassert>
#include <map>
#include <ranges>

#include "harness/dynamo/system/settings.h"
#include "harness/search/shrink/legal.h"
#include "harness/settings/run_flags.h"

namespace harness::shrinking {
namespace {

// Reduces the share of messages and disk syncs that get a random latency. All others get the shortest latency.
void fewer_drawn_times(Trial& trial) {
  constexpr uint32_t kMostParts = 4096;
  trial.try_settings([](RunSettings& s) { s.world.longest_latency = s.world.shortest_latency; });
  trial.try_settings([](RunSettings& s) { s.world.longest_sync = s.world.shortest_sync; });
  const auto leave = [&trial](uint32_t part, uint32_t of) {
    assert(part < of);
    return trial.try_settings([&](RunSettings& s) { s.world.drawn = {part, of}; });
  };
  if (leave(trial.settings().world.drawn.part, std::max(kMostParts, trial.settings().world.drawn.of)))
    return;  // the usual outcome
  for (uint32_t half = trial.settings().world.drawn.of; 2 * half <= kMostParts;
       half *= 2) {  // halves the share each time
    const uint32_t part = trial.settings().world.drawn.part;
    if (!leave(part, 2 * half) && !leave(part + half, 2 * half)) return;
  }
}

// Removes a nemesis if it has no line left. It then affects only the title, and which guarantees are checked.
void drop_if_idle(size_t index, RunSettings& s) {
  const std::vector<Action>& actions = nemesis::find_nemesis(s.nemeses[index])->actions;
  const auto is_its = [&](const FaultEvent& fault) { return std::ranges::count(actions, fault.action) > 0; };
  if (std::ranges::any_of(s.schedule->faults, is_its)) return;
  s.nemeses.erase(s.nemeses.begin() + static_cast<std::ptrdiff_t>(index));
  if (s.nemeses.empty())
    s.nemeses = {std::ranges::count(s.schedule->faults, Action::kBeginCustom, &FaultEvent::action) > 0 ? "custom"
                                                                                                       : "none"};
  if (std::ranges::count(s.nemeses, "custom") == 0) s.custom.clear();
  s.kill_targets.clear();
  s.partition_shape.clear();
}

void fewer_nemeses(Trial& trial) {
  for (size_t i = trial.settings().nemeses.size(); i-- > 0;) trial.try_settings(std::bind_front(drop_if_idle, i));
}

void drop_node(FaultEvent& fault, const std::string& node) {
  std::erase(fault.nodes, node);
  std::erase_if(fault.cuts, [&](const nemesis::Cut& cut) { return cut.from == node || cut.to == node; });
  for (auto& side : fault.sides) std::erase(side, node);
  std::erase_if(fault.sides, [](const auto& side) { return side.empty(); });
}

// Tries to remove the last node, from the cluster and from every line, until the run no longer fails.
void fewer_nodes(Trial& trial) {
  while (trial.settings().nodes > 2) {
    const std::string last = node_names(trial.settings().nodes, trial.settings().programs.first_node).back();
    RunSettings settings = trial.settings();
    --settings.nodes;
    count_replicas(settings);
    if (settings.cluster.replicas > settings.nodes) return;
    Lines lines;
    for (Line line : trial.lines()) {
      if (auto* fault = std::get_if<FaultEvent>(&line)) {
        const bool had_links = !fault->cuts.empty(), had_nodes = !fault->nodes.empty();
        drop_node(*fault, last);
        if ((had_links && fault->cuts.empty()) || (had_nodes && fault->nodes.empty())) continue;
      } else if (auto& operation = std::get<OperationEvent>(line); operation.node == last) {
        operation.node = node_names(1, trial.settings().programs.first_node).front();
      }
      lines.push_back(std::move(line));
    }
    if (!trial.attempt(std::move(settings), std::move(lines))) return;
  }
}

// Tries these settings and lines with as few clients as they need.
bool fewer_clients(Trial& trial, RunSettings settings, Lines lines) {
  std::map<int, int> numbers;
  for (Line& line : lines) {
    auto* operation = std::get_if<OperationEvent>(&line);
    if (operation == nullptr) continue;
    const int client = operation->client % trial.settings().concurrency;
    operation->client = numbers.try_emplace(client, static_cast<int>(numbers.size())).first->second;
  }
  settings.concurrency = std::max<int>(1, static_cast<int>(numbers.size()));
  return trial.attempt(std::move(settings), std::move(lines));
}

bool replace(Trial& trial, size_t i, Line line) {
  assert(line.index() == trial.lines()[i].index() && at(line) == at(trial.lines()[i]) &&
         "a simpler line keeps its kind and time");
  Lines lines = trial.lines();
  lines[i] = std::move(line);
  return trial.attempt(std::move(lines));
}

// Tries a crash at a time, which real processes can replay: at that of its line, or soon after one of the next lines.
// Otherwise tries the first matching call, which needs the fewest operations.
void simplify_crash_point(Trial& trial, size_t i) {
  const auto* found = std::get_if<FaultEvent>(&trial.lines()[i]);
  if (found == nullptr || !found->point || nemesis::is_at_start(found->action)) return;
  FaultEvent earlier = *found, timed = *found;
  timed.point.reset();
  for (size_t next = i; next < std::min(trial.lines().size(), i + 2); ++next) {
    if (next > i) timed.at = std::min(at(trial.lines()[next]) + Millis(100), trial.settings().time_limit);
    Lines lines = trial.lines();
    lines[i] = timed;
    std::ranges::stable_sort(lines, {}, at);
    if (trial.attempt(std::move(lines))) return;
  }
  if (std::exchange(earlier.point->nth, 1) > 1) replace(trial, i, earlier);
}

// Tries to make the fault affect fewer nodes. For a partition, also tries to cut fewer links.
void simplify_fault(Trial& trial, size_t i, FaultEvent fault) {
  for (size_t n = fault.nodes.size(); n-- > 0 && fault.nodes.size() > 1;) {
    FaultEvent fewer = fault;
    fewer.nodes.erase(fewer.nodes.begin() + static_cast<std::ptrdiff_t>(n));
    if (replace(trial, i, fewer)) fault = fewer;
  }
  if (fault.action != Action::kPartition || trial.options().runs_are_slow) return;
  for (size_t n = fault.cuts.size(); n-- > 0 && fault.cuts.size() > 1;) {
    FaultEvent fewer = fault;
    fewer.cuts.erase(fewer.cuts.begin() + static_cast<std::ptrdiff_t>(n));
    fewer.sides.clear();  // with this link restored, the partition no longer splits the nodes into groups
    fewer.shape = "some";
    if (replace(trial, i, fewer)) fault = fewer;
  }
}

bool is_stalls(const Line& line) {
  return std::holds_alternative<FaultEvent>(line) && std::get<FaultEvent>(line).action == Action::kStallThreads;
}

// Keeps either half of the line's moments, again and again. If the failure needs stalls of both, other parts of that
// size may show it in a simpler way. Returns false if it has to stop before the parts are as small as they can be.
bool halve_moments(Trial& trial, size_t i) {
  constexpr int kPartsTried = 4;
  const auto keep = [&](int part, int of) {
    FaultEvent fewer = std::get<FaultEvent>(trial.lines()[i]);
    fewer.moments = {part, of};
    return replace(trial, i, fewer);
  };
  while (true) {
    const auto [part, of] = std::get<FaultEvent>(trial.lines()[i]).moments;
    if (2 * of > nemesis::MomentShare::kMaxParts) return true;
    const auto keeps_half = [&](int other) { return keep(other % of, 2 * of) || keep(other % of + of, 2 * of); };
    if (!std::ranges::any_of(std::views::iota(part, part + kPartsTried), keeps_half)) return false;
  }
}

// Moves a line as far towards `limit` as the failure allows, by bisection. Returns its new time.
Millis move_towards(Trial& trial, FaultEvent line, Millis limit) {
  while (std::chrono::abs(limit - line.at) > Millis(2) && !trial.over()) {
    Lines lines = trial.lines();
    FaultEvent moved = line;
    moved.at = (line.at + limit) / 2;
    *std::ranges::find_if(lines, [&line](const Line& each) {
      return std::holds_alternative<FaultEvent>(each) && std::get<FaultEvent>(each) == line;
    }) = moved;
    std::ranges::stable_sort(lines, {}, at);
    (trial.attempt(std::move(lines)) ? line.at : limit) = moved.at;
  }
  return line.at;
}

// Lets the stalls of this line begin later and end earlier.
void shorten_stalls(Trial& trial, const FaultEvent& stalls) {
  const std::vector<FaultEvent> faults = trial.settings().schedule->faults;
  const auto end = std::find_if(std::ranges::find(faults, stalls), faults.end(), [&stalls](const FaultEvent& each) {
    return each.action == Action::kResumeThreads &&
           std::ranges::find_first_of(each.nodes, stalls.nodes) != each.nodes.end();
  });
  const Millis begin = move_towards(trial, stalls, end == faults.end() ? trial.settings().time_limit : end->at);
  if (end != faults.end()) move_towards(trial, *end, begin);
}

void simplify_operation(Trial& trial, size_t i, OperationEvent operation) {
  const checkers::Value value = operation.operation.value;
  const auto with = [&](checkers::Value simpler) {
    OperationEvent changed = operation;
    changed.operation.value = std::move(simpler);
    if (replace(trial, i, changed)) operation = changed;
  };
  if (value.is_int() && value.integer() != 1) with(1);
  if (value["quantity"].is_int() && value["quantity"].integer() != 1) {
    checkers::Value one = value;
    one.set("quantity", 1);
    with(std::move(one));
  }
}

// Rounds times down to seconds, tenths or hundredths, which are easier to read.
void round_times(Trial& trial) {
  for (const Millis unit : {Millis(1000), Millis(100), Millis(10)}) {
    for (size_t i = 0; i < trial.lines().size() && !trial.over(); ++i) {
      const Millis rounded = at(trial.lines()[i]) / unit * unit;
      if (rounded == at(trial.lines()[i])) continue;
      Lines lines = trial.lines();
      std::visit([&](auto& event) { event.at = rounded; }, lines[i]);
      std::stable_sort(lines.begin(), lines.end(), [](const Line& a, const Line& b) { return at(a) < at(b); });
      trial.attempt(std::move(lines));
    }
  }
}

}  // namespace

void drop_performance_limits(Trial& trial) {
  const auto drop = [&trial](auto change) {
    return has_performance_limits(trial.settings()) && trial.try_settings(change);
  };
  drop([](RunSettings& s) {
    s.require_availability.reset();
    s.programs.most_msgs_per_op = 0;
    s.programs.most_median_latency = s.programs.most_latency = Millis(0);
  });
  drop([](RunSettings& s) { s.require_availability.reset(); });
  drop([](RunSettings& s) { s.programs.most_msgs_per_op = 0; });
  drop([](RunSettings& s) { s.programs.most_median_latency = Millis(0); });
  drop([](RunSettings& s) { s.programs.most_latency = Millis(0); });
}

void shorten_tour(Trial& trial) {
  const std::vector<std::string> nodes = tour_of(trial.settings());
  if (nodes.empty() || trial.try_settings([](RunSettings& s) { tour_of(s).clear(); })) return;
  // While the schedule is long, removing a line may change which node leads.
  if (nodes.size() == 1 || trial.lines().size() == lines_of(*trial.original().schedule)) return;
  for (const std::string& node : nodes) {
    if (trial.try_settings([&node](RunSettings& s) { tour_of(s) = {node}; })) return;
  }
}

void simplify_settings(Trial& trial) {
  // Ends the main phase at the first whole second after the last line.
  const Millis last = trial.lines().empty() ? Millis(0) : at(trial.lines().back());
  const auto seconds = [](Millis time) { return std::chrono::ceil<std::chrono::seconds>(time + Millis(1)); };
  if (seconds(last) < trial.settings().time_limit) {
    trial.try_settings([&](RunSettings& s) { s.time_limit = seconds(last); });
  }
  const RunSettings& usual = trial.options().usual;
  const ClusterSettings& usual_cluster = usual.cluster;
  fewer_nemeses(trial);
  trial.try_settings([&](RunSettings& s) { s.cluster.dynamo.rare_paths = 0; });
  trial.try_settings([&](RunSettings& s) { s.coordination = usual.coordination; });
  trial.try_settings([&](RunSettings& s) { s.cluster.dynamo.hints = true; });
  trial.try_settings([&](RunSettings& s) { s.cluster.dynamo.anti_entropy = true; });
  trial.try_settings([&](RunSettings& s) { s.cluster.dynamo.repair_first = true; });
  trial.try_settings([&](RunSettings& s) { s.cluster.merge = usual_cluster.merge; });
  trial.try_settings([&](RunSettings& s) { s.cluster.storage = usual_cluster.storage; });
  trial.try_settings([&](RunSettings& s) { s.cluster.request_timeout = usual_cluster.request_timeout; });
  trial.try_settings([&](RunSettings& s) { s.world = usual.world; });
  fewer_nodes(trial);
  fewer_clients(trial, trial.settings(), trial.lines());
  fewer_drawn_times(trial);
}

void simplify_lines(Trial& trial) {
  if (has_performance_limits(trial.settings())) return;  // they were required for these faults, at these times
  for (size_t i = 0; i < trial.lines().size() && !trial.over(); ++i) {
    simplify_crash_point(trial, i);
    if (const auto* fault = std::get_if<FaultEvent>(&trial.lines()[i])) {
      simplify_fault(trial, i, *fault);
    } else if (!trial.options().runs_are_slow) {
      simplify_operation(trial, i, std::get<OperationEvent>(trial.lines()[i]));
    }
  }
  if (!trial.options().runs_are_slow) round_times(trial);
}

void thin_out_stalls(Trial& trial) {
  if (!std::ranges::contains(trial.settings().schedule->faults, Action::kStallThreads, &FaultEvent::action)) return;
  // With fixed latencies, an operation reaches its node at the same time whatever others are removed.
  trial.try_settings([](RunSettings& s) {
    s.world.longest_latency = s.world.shortest_latency;
    s.world.longest_sync = s.world.shortest_sync;
  });
  for (size_t i = trial.lines().size(); i-- > 0;) {
    if (!is_stalls(trial.lines()[i])) continue;
    Lines without = trial.lines();
    without.erase(without.begin() + static_cast<std::ptrdiff_t>(i));
    if (!trial.attempt(std::move(without))) halve_moments(trial, i);
  }
}

void narrow_stalls(Trial& trial) {
  std::vector<FaultEvent> still_dense;
  for (size_t i = 0; i < trial.lines().size(); ++i) {
    if (is_stalls(trial.lines()[i]) && !halve_moments(trial, i))
      still_dense.push_back(std::get<FaultEvent>(trial.lines()[i]));
  }
  for (const FaultEvent& stalls : still_dense) shorten_stalls(trial, stalls);
}

void simplify_at_once(Trial& trial) {
  RunSettings settings = trial.settings();
  for (size_t i = settings.nemeses.size(); i-- > 0;) drop_if_idle(i, settings);
  RunSettings plainest = settings;
  plainest.world = trial.options().usual.world;
  plainest.cluster.value_padding = 0;
  Lines rounded = trial.lines();
  for (Line& line : rounded) std::visit([](auto& event) { event.at -= event.at % Millis(100); }, line);
  if (!fewer_clients(trial, plainest, rounded)) trial.attempt(settings, trial.lines());
  fewer_nodes(trial);
}

}  // namespace harness::shrinking
