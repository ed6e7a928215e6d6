#include "harness/run/injection/faults.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cassert>
#include <memory>
#include <utility>

#include "checkers/common/looks.h"
#include "harness/hosts/file_effects.h"

namespace harness {

using checkers::List;
using checkers::Value;
using nemesis::FaultEvent;
using Action = nemesis::FaultEvent::Action;

namespace {

List to_list(const std::vector<std::string>& words) { return List(words.begin(), words.end()); }

List to_list(const std::vector<nemesis::Cut>& cuts) {
  List list;
  for (const nemesis::Cut& cut : cuts) list.emplace_back(List{cut.from, cut.to});
  return list;
}

Value history_value(const FaultEvent& fault) {
  using Operands = nemesis::Action::Operands;
  Value value;
  const nemesis::Action& action = nemesis::info(fault.action);
  if (action.operands == Operands::kCuts) {
    List sides;
    for (const auto& side : fault.sides) sides.emplace_back(to_list(side));
    value.set("shape", fault.shape);
    value.set("sides", std::move(sides));
    value.set("cuts", to_list(fault.cuts));
  } else if (!fault.nodes.empty()) {
    value.set("nodes", to_list(fault.nodes));
  }
  if (action.operands == Operands::kNetwork) {
    value.set("lost_percent", fault.lost_percent);
    value.set("doubled_percent", fault.doubled_percent);
    value.set("disordered", fault.disordered);
  } else if (action.operands == Operands::kLinks) {
    value.set("links", to_list(fault.cuts));
    value.set("milliseconds", static_cast<int64_t>(fault.delay.count()));
  } else if (fault.action == FaultEvent::Action::kSlowDisk && fault.delay.count() > 0) {
    value.set("milliseconds", static_cast<int64_t>(fault.delay.count()));
  } else if (action.operands == Operands::kBandwidth) {
    value.set("links", to_list(fault.cuts));
    value.set("kilobits_per_second", fault.kilobits_per_second);
  } else if (action.operands == Operands::kMessages) {
    value.set("type", fault.message_type);
    value.set("links", to_list(fault.cuts));
    value.set("once", fault.once);
  } else if (action.operands == Operands::kStalls) {
    value.set("milliseconds", static_cast<int64_t>(fault.delay.count()));
    value.set("part", fault.moments.part);
    value.set("parts", fault.moments.of);
  } else if (action.operands == Operands::kCustom) {
    value.set("fault", fault.custom);
  } else if (action.operands == Operands::kSkew) {
    value.set("milliseconds", static_cast<int64_t>(fault.clock_skew.count()));
  } else if (action.operands == Operands::kDrift) {
    value.set("millionths", fault.drift_millionths);
  } else if (action.operands == Operands::kStrobe) {
    value.set("milliseconds", static_cast<int64_t>(fault.clock_skew.count()));
    value.set("period_milliseconds", static_cast<int64_t>(fault.strobe_period.count()));
  }
  return value;
}

checkers::Event record_of(const FaultEvent& fault, const Value& more) {
  const nemesis::Action& action = nemesis::info(fault.action);
  checkers::Event event = nemesis_record(action.in_history.empty() ? action.name : action.in_history);
  if (action.effect != checkers::Effect::kNone) event.fields.set("effect", std::string(to_string(action.effect)));
  event.value = history_value(fault);
  for (const auto& [name, value] : more.map()) event.value.set(name, value);
  return event;
}

}  // namespace

Faults::Faults(Loop& loop, HostsWorker& hosts, Recorder& recorder, nemesis::Schedule schedule,
               std::function<void(const std::string&)> note)
    : loop_(loop),
      hosts_(hosts),
      recorder_(recorder),
      schedule_(std::move(schedule)),
      note_(std::move(note)),
      timer_(
          loop, [this] { next(); }, kRank) {}

void Faults::start() {
  start_ = loop_.now();
  if (!schedule_.faults.empty()) timer_.arm(schedule_.faults.front().at);
  for (const auto& handler : handlers_) handler->start_watching();
}

void Faults::stop_watching() {
  for (const auto& handler : handlers_) handler->stop_watching();
}

void Faults::next() {
  begin(schedule_.faults[next_++]);
  if (next_ < schedule_.faults.size()) {
    timer_.arm(start_ + schedule_.faults[next_].at - loop_.now());
  }
}

void Faults::append(const FaultEvent& fault) {
  assert(next_ == schedule_.faults.size());
  schedule_.faults.push_back(fault);
  next();
}

void Faults::catch_up(std::chrono::milliseconds until) {
  while (next_ < schedule_.faults.size() && schedule_.faults[next_].at <= until) next();
  timer_.disarm();
}

void Faults::begin(const FaultEvent& fault) {
  for (const auto& handler : handlers_) {
    if (handler->take(fault)) return;
  }
  apply(fault);
}

void Faults::acknowledged(const List& nodes, int64_t event) {
  for (const auto& handler : handlers_) handler->acknowledged(nodes, event);
}

bool Faults::idle() const {
  return open_ == 0 && loop_.now() >= links_drained_ && std::ranges::all_of(handlers_, &FaultHandler::idle);
}

bool Faults::changing(const std::string& node) const {
  return std::any_of(handlers_.begin(), handlers_.end(),
                     [&node](const auto& handler) { return handler->changing(node); });
}

bool Faults::may_exit(const std::string& node) const {
  return std::ranges::any_of(handlers_, [&node](const auto& handler) { return handler->may_exit(node); });
}

std::vector<std::string> Faults::stalled() const {
  std::vector<std::string> nodes;
  for (const auto& handler : handlers_) {
    for (std::string& node : handler->stalled()) nodes.push_back(std::move(node));
  }
  return nodes;
}

void Faults::apply(const FaultEvent& fault, const Value& more) {
  announce(fault);
  record_begin(fault, more);
  ++open_;
  remember(fault);
  in_turn(Turn::kNone, [this, fault, more] {
    auto applied = std::make_shared<nemesis::Applied>();
    auto all = std::make_shared<Value>(more);
    hosts_.run(
        [fault, applied, all](Hosts& hosts) {
          *applied = hosts.apply(fault);
          add_file_effects(*all, hosts.take_file_effects());
          add_stalls(*all, hosts.take_stalls());
        },
        [this, fault, applied, all] {
          --open_;
          if (*applied) add_measurements(*all, **applied);
          record_end(fault, *all, *applied ? "" : applied->error());
          for (const auto& handler : handlers_) handler->applied(fault);
        });
  });
}

void Faults::in_turn(Turn wanted, Loop::Call action) {
  const bool overtakes =
      wanted == Turn::kNone && turn_ == Turn::kInterruptible &&
      std::ranges::all_of(waiting_, [](const auto& each) { return each.first == Turn::kInterruptible; });
  if (!is_held_ && (turn_ == Turn::kNone || overtakes)) return action();
  waiting_.emplace_back(wanted, std::move(action));
}

void Faults::take_turn(Loop::Call action, Turn turn) {
  in_turn(turn, [this, turn, action = std::move(action)] {
    if (turn != Turn::kNone) turn_ = turn;
    hosts_.run([](Hosts&) {}, action);
  });
}

void Faults::end_turn() {
  turn_ = Turn::kNone;
  call_waiting();
}

void Faults::hold_others(Loop::Call action) {
  in_turn(Turn::kNone, [this, action = std::move(action)] {
    is_held_ = true;
    action();
  });
}

void Faults::release_others() {
  is_held_ = false;
  call_waiting();
}

void Faults::call_waiting() {
  for (auto& [turn, action] : std::exchange(waiting_, {})) in_turn(turn, std::move(action));
}

void Faults::announce(const FaultEvent& fault) const { note_(to_text(fault)); }

void Faults::record_begin(const FaultEvent& fault, const Value& more) {
  count_kills(fault, 1);
  recorder_.add(record_of(fault, more));
}

void Faults::record_end(const FaultEvent& fault, const Value& more, const std::string& error) {
  checkers::Event event = record_of(fault, more);
  event.fields.set("done", true);
  if (!error.empty()) event.fields.set("error", error);
  recorder_.add(std::move(event));
  count_kills(fault, -1);
  if (!error.empty()) report_failure(fault, error);
}

void Faults::report_failure(const FaultEvent& fault, const std::string& why, bool is_required) {
  failures_.push_back(fmt::format("{}: {}", to_text(fault), why));
  note_(failures_.back());
  if (nemesis::changes_members(fault.action)) return;  // the store was asked, and may still make the change
  Value skipped = checkers::Map{{"action", to_text(fault)}, {"why", why}};
  if (is_required) skipped.set("required", true);
  recorder_.add(nemesis_record(checkers::kSkippedRecord, std::move(skipped)));
}

void Faults::count_kills(const FaultEvent& fault, int change) {
  if (nemesis::info(fault.action).undo != Action::kRestart && fault.action != Action::kUpgrade) return;
  for (const std::string& node : fault.nodes) kills_[node] = {kills_[node].under_way + change, loop_.now()};
}

bool Faults::killed_since(const std::string& node, SteadyClock::time_point time) const {
  const auto kills = kills_.find(node);
  return kills != kills_.end() && (kills->second.under_way > 0 || kills->second.last_done >= time);
}

void Faults::remember(const FaultEvent& fault) {
  const nemesis::Action& action = nemesis::info(fault.action);
  if (!action.in_force.empty()) {
    InForce& state = in_force_[action.undo];
    state.words = action.in_force;
    state.shape = fault.shape;
    state.sides = fault.sides;
    state.nodes.insert(fault.nodes.begin(), fault.nodes.end());
  } else if (const auto state = in_force_.find(fault.action); state != in_force_.end()) {
    for (const std::string& node : fault.nodes) state->second.nodes.erase(node);
    if (state->second.nodes.empty() || fault.nodes.empty()) in_force_.erase(state);
  }
  if (fault.action == Action::kSlowLinks) longest_delay_ = std::max(longest_delay_, fault.delay);
  // Allow one round trip for delayed messages to arrive.
  if (fault.action == Action::kFastLinks) links_drained_ = loop_.now() + 2 * longest_delay_;
}

bool Faults::is_away(const std::string& node) const {
  const auto in = [&](Action undo) {
    const auto state = in_force_.find(undo);
    return state != in_force_.end() && state->second.nodes.count(node) > 0;
  };
  return in(Action::kRestart) || in(Action::kResume) || in(Action::kRestartStorage);
}

void Faults::ended_by_itself(const std::string& node) { remember(nemesis::event_of({}, Action::kKill, {node})); }

void Faults::heal() {
  timer_.disarm();
  for (const auto& handler : handlers_) handler->stop();
  undo_all();
  record_late_measurements();
}

void Faults::record_late_measurements() {
  ++open_;
  auto late = std::make_shared<nemesis::Measurements>();
  hosts_.run([late](Hosts& hosts) { *late = hosts.take_late_measurements(); },
             [this, late] {
               --open_;
               if (late->empty()) return;
               checkers::Event event = nemesis_record(checkers::kMeasurementRecord);
               event.fields.set("done", true);
               add_measurements(event.value, *late);
               recorder_.add(std::move(event));
             });
}

void Faults::undo_all() {
  for (const auto& [undo, state] : std::map(in_force_)) {
    begin(nemesis::ending(undo, {state.nodes.begin(), state.nodes.end()}));
  }
}

std::string Faults::current() const {
  std::vector<std::string> words;
  for (const auto& [undo, state] : in_force_) {
    const std::string what = state.shape.empty() ? fmt::format("{}", fmt::join(state.nodes, " ")) : state.shape;
    words.push_back(fmt::format(fmt::runtime(state.words), what));
  }
  for (const auto& handler : handlers_) {
    if (std::string more = handler->current(); !more.empty()) words.push_back(std::move(more));
  }
  return fmt::format("{}", fmt::join(words, ", "));
}

std::vector<std::string> Faults::undone_by(const std::string& node) const {
  std::vector<std::string> actions;
  for (const auto& [undo, state] : in_force_) {
    if (state.nodes.count(node) > 0) actions.emplace_back(nemesis::to_string(undo));
  }
  return actions;
}

std::vector<std::vector<std::string>> Faults::sides() const {
  const auto cut = in_force_.find(Action::kHeal);
  return cut == in_force_.end() ? std::vector<std::vector<std::string>>() : cut->second.sides;
}

void add_measurements(Value& value, const nemesis::Measurements& measurements) {
  for (const auto& [name, count] : measurements) value.set(name, static_cast<int64_t>(count));
}

std::string to_text(const FaultEvent& fault) {
  if (fault.action == Action::kPartition && !fault.cuts.empty()) {
    std::vector<std::string> sides;
    for (const auto& side : fault.sides) sides.push_back(fmt::format("{}", fmt::join(side, " ")));
    if (sides.empty()) return fmt::format("partition {}, {} directed cuts", fault.shape, fault.cuts.size());
    return fmt::format("partition {}: {}", fault.shape, fmt::join(sides, " | "));
  }
  if (const std::string_view said = nemesis::info(fault.action).said; !said.empty()) return std::string(said);
  const std::string line = nemesis::to_line(fault);
  return line.substr(line.find(' ') + 1);
}

}  // namespace harness
