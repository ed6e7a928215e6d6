#include "harness/run/phases/absences.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "checkers/common/looks.h"
#include "harness/base/duration.h"
#include "harness/run/injection/leader_search.h"
#include "nemesis/track.h"
#include "workloads/kind_usage.h"

namespace harness {
namespace {

// A write that a healthy store must accept, and that has something to replicate even if its key is new.
workloads::Operation first_write_of(workloads::Workload& generator, workloads::Random& random) {
  constexpr std::array kUnfit = {"dequeue", "cas", "remove", "delete"};
  for (;;) {
    workloads::Operation drawn = generator.next(0, random);
    if (workloads::writes(drawn) && !std::ranges::contains(kUnfit, drawn.f)) return drawn;
  }
}

}  // namespace

Absences::Absences(RunContext& run)
    : run_(run),
      patience_(2 * std::max(nemesis::outlasting(run.settings.cluster.faults.elects_within),
                             run.settings.cluster.request_timeout)) {
  for (size_t node = 0; node < run.environment.hosts.hosts().size(); ++node) {
    if (run.roster.has(name_of(node))) members_.push_back(node);
  }
}

Absences::Stop Absences::without_nobody() { return write_within(limit_, std::nullopt); }

// The first try follows the previous stop at once. That is cheap, and the former leader then lacks a write, so a node
// that has not led yet usually takes over. But a correct store may need that node back first, so only the last try
// counts.
Absences::Stop Absences::without(size_t node) {
  const std::array<std::pair<Millis, Millis>, 3> tries = {
      {{Millis(0), patience_}, {run_.settings.convergence_limit, 2 * patience_}, {limit_, limit_}}};
  Stop stop{node, std::nullopt};
  for (const auto& [rest, patience] : tries) {
    bring_back();
    if (rest > Millis(0)) {
      run_.display.show_detail(
          fmt::format("no write was accepted without {}; trying again after {}", name_of(node), to_flag(rest)));
      run_.sleep_until(run_.loop.now() + rest);
    }
    if (run_.ended()) break;
    take_away(node);
    const auto began = run_.loop.now();
    stop = write_within(std::min(patience, limit_), node);
    if (!stop.accepted_by) continue;
    patience_ = std::max(patience_, 2 * std::chrono::ceil<Millis>(run_.loop.now() - began));
    break;
  }
  return stop;
}

void Absences::take_away(size_t node) {
  using enum nemesis::FaultEvent::Action;
  run_.display.show_detail("writing without " + name_of(node));
  std::vector<std::string> all;
  for (const Host& host : run_.environment.hosts.hosts()) all.push_back(host.name);
  nemesis::FaultEvent cut = nemesis::event_of({}, kPartition);
  cut.shape = "isolate-one";
  nemesis::take_aim(cut, "isolate-one", name_of(node), all);
  run_.faults.apply(cut);
  run_.faults.apply(nemesis::event_of({}, kCutClients, {name_of(node)}));
  run_.loop.run_until([this] { return run_.faults.idle(); });
}

void Absences::bring_back() {
  run_.faults.undo_all();
  run_.loop.run_until([this] { return run_.faults.idle(); });
}

// The last round of writes begins when the time is up.
Absences::Stop Absences::write_within(Millis time, std::optional<size_t> away) {
  constexpr Millis kFirstPause{200}, kMaxPause{4'000};
  const auto deadline = run_.loop.now() + time;
  Stop stop{away, std::nullopt};
  for (Millis pause = kFirstPause; !run_.ended(); pause = std::min(pause * 3 / 2, kMaxPause)) {
    const bool is_last = run_.loop.now() >= deadline;
    write_through_each(stop);
    if (stop.accepted_by || is_last) break;
    run_.sleep_until(std::min(run_.loop.now() + pause, deadline));
  }
  return stop;
}

// Each round has keys of its own, because the absent node may be the only one for some keys. They depend on nothing
// that a replay or shrinking changes.
void Absences::write_through_each(Stop& stop) {
  constexpr int kFirstKey = 1'000'000, kKeysPerRound = 1'000;
  const workloads::Load& usual = run_.plan.load;
  const auto generator =
      workloads::make_workload(run_.settings.workload, {.registers = usual.registers,
                                                        .layout = usual.layout,
                                                        .shape = {.keys_before = kFirstKey + kKeysPerRound * rounds_++},
                                                        .tags = usual.tags,
                                                        .many_sets = usual.many_sets});
  std::vector<size_t> nodes = members_;
  std::ranges::rotate(nodes, std::ranges::find(nodes, stop.away));
  std::erase(nodes, stop.away);
  stop.errors.clear();
  for (const size_t node : nodes) {
    workloads::Operation write = first_write_of(*generator, random_);
    write.tour = true;
    run_.clients.begin_single(std::move(write), node);
    run_.await_clients();
    const Clients::SingleResult& result = run_.clients.single_result();
    if (result.completion.outcome == checkers::EventType::kOk) stop.accepted_by = result.node;
    if (stop.accepted_by || run_.ended()) return;
    stop.errors.emplace_back(name_of(node), result.completion.fields["error"]);
  }
}

std::optional<size_t> Absences::leader_after(const Stop& stop) {
  if (!run_.system.traits().has_leader || run_.ended()) return std::nullopt;
  std::optional<std::string> found;
  LeaderSearch search(run_.environment, run_.system, run_.settings.cluster);
  search.start([&found](const std::string& leader) { found = leader; });
  run_.loop.run_until([&] { return found.has_value() || run_.ended(); });
  const auto leader = std::ranges::find_if(members_, [&](size_t node) { return name_of(node) == found; });
  return leader == members_.end() || *leader == stop.away ? std::nullopt : std::optional(*leader);
}

void Absences::record(const Stop& stop, const std::string& allowed) {
  if (!stop.away || run_.ended()) return;
  checkers::Value value = checkers::Map{{"node", name_of(*stop.away)}};
  if (stop.accepted_by) {
    value.set("accepted_by", name_of(*stop.accepted_by));
  } else {
    value.set("errors", stop.errors);
    value.set("limit_ns", checkers::Nanos(limit_).count());
  }
  if (!allowed.empty()) value.set("allowed", allowed);
  run_.recorder.add(nemesis_record(checkers::kTourStopRecord, std::move(value)));
}

}  // namespace harness
