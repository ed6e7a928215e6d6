#include "harness/run/faults.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "checkers/cluster/fault_effects.h"
#include "checkers/common/looks.h"

namespace harness {

using checkers::List;
using checkers::Map;
using checkers::Value;
using nemesis::FaultEvent;
using Action = nemesis::FaultEvent::Action;

namespace {

FaultEvent fault_of(Action action, std::vector<std::string> nodes) {
  FaultEvent fault;
  fault.action = action;
  fault.nodes = std::move(nodes);
  return fault;
}

// Of what is due at one moment, faults come first.
constexpr uint16_t kRank = 0;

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
    value.set("lost_percent", fault.count);
    value.set("doubled_percent", fault.doubled);
    value.set("disordered", fault.disordered);
  } else if (action.operands == Operands::kLinks) {
    value.set("links", to_list(fault.cuts));
    value.set("milliseconds", fault.count);
  } else if (!action.number.empty()) {
    value.set(std::string(action.number), fault.count);
  }
  return value;
}

// Calls `act`, and adds to `value` what the hosts measured meanwhile.
template <typename Act>
void measure(Hosts& hosts, Value& value, const Act& act) {
  hosts.take_measurements();  // of what was no fault
  act();
  for (const auto& [name, count] : hosts.take_measurements()) value.set(name, static_cast<int64_t>(count));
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
}

void Faults::stop() {
  timer_.disarm();
  // A death that waited for others would be a fault after the last one.
  open_ -= static_cast<int>(waiting_.size());
  waiting_.clear();
  at_next_ack_.clear();
}

void Faults::next() {
  begin(schedule_.faults[next_++]);
  if (next_ < schedule_.faults.size()) {
    timer_.arm(start_ + schedule_.faults[next_].at - loop_.now());
  }
}

void Faults::begin(const FaultEvent& fault) {
  if (fault.action == Action::kKillAckers) {
    ackers_wanted_ = fault.count;
  } else if (fault.action == Action::kRestartAckers) {
    restart_ackers();
  } else if (fault.at_ack) {
    at_next_ack_.push_back(fault);
  } else if (nemesis::changes_members(fault.action)) {
    change_members(fault);
  } else {
    execute(fault);
  }
}

// One change at a time: what comes next waits for the next write.
void Faults::change_at_ack(const List& nodes, int64_t event) {
  if (at_next_ack_.empty()) return;
  FaultEvent change = at_next_ack_.front();
  if (change.nodes.empty()) {
    std::vector<std::string> ackers;
    for (const Value& acker : nodes) {
      const std::string& node = acker.string();
      if (membership_.roster->has(node) && changing_.count(node) == 0) ackers.push_back(node);
    }
    if (ackers.empty()) return;  // the next write will do
    change.nodes = {ackers[static_cast<size_t>(event) % ackers.size()]};
  }
  at_next_ack_.erase(at_next_ack_.begin());
  change_members(std::move(change), Value(Map{{"acknowledged", event}}));
}

void Faults::acknowledged(const List& nodes, int64_t event) {
  change_at_ack(nodes, event);
  if (ackers_wanted_ == 0) return;
  FaultEvent kill = fault_of(Action::kKill, {});
  for (const Value& acker : nodes) {
    const std::string& node = acker.string();
    if (!is_away(node)) kill.nodes.push_back(node);
  }
  if (kill.nodes.empty()) return;  // the next write will do
  // The coordinator is named first; not always it is to die.
  std::rotate(kill.nodes.begin(), kill.nodes.begin() + event % static_cast<int64_t>(kill.nodes.size()),
              kill.nodes.end());
  kill.nodes.resize(std::min(kill.nodes.size(), static_cast<size_t>(std::exchange(ackers_wanted_, 0))));
  killed_ackers_ = kill.nodes;
  execute(kill, Value(Map{{"acknowledged", event}}));
}

void Faults::restart_ackers() {
  ackers_wanted_ = 0;
  FaultEvent restart = fault_of(Action::kRestart, std::exchange(killed_ackers_, {}));
  if (!restart.nodes.empty()) execute(restart);
}

// Who joins may become a member at any time: it goes once it is one. Nobody dies for good before all that was begun is
// over, and nobody leaves while a dead one is being removed: there may be too few others until those that join are
// members.
bool Faults::must_wait(const FaultEvent& change) const {
  if (change.action == Action::kJoin) return false;
  if (change.action == Action::kRemove) return !changing_.empty();
  const auto dead = [this](const std::string& node) { return removed_.count(node) > 0; };
  return changing(change.nodes.front()) || std::any_of(changing_.begin(), changing_.end(), dead);
}

void Faults::begin_waiting_changes() {
  for (const FaultEvent& change : std::exchange(waiting_, {})) {
    --open_;
    change_members(change);  // or it waits again
  }
}

// One node at a time in the history: each change takes its own time, and is done when the members say so.
void Faults::change_members(FaultEvent fault, const Value& about) {
  fault.at = std::chrono::duration_cast<nemesis::Millis>(loop_.now() - start_);
  fault.at_ack = false;  // it has come
  note_(to_text(fault));
  for (const std::string& node : fault.nodes) {
    FaultEvent one = fault;
    one.nodes = {node};
    const Action action = fault.action;
    if (must_wait(one)) {
      ++open_;
      waiting_.push_back(std::move(one));
      continue;
    }
    record(one, false, about);
    ++open_;
    changing_.insert(node);
    const bool was_member = membership_.roster->has(node);
    if (action == Action::kRemove) {
      membership_.roster->leave(node);
      removed_.insert(node);
      remember(fault_of(Action::kRestart, {node}));  // nobody is to bring it back
    }
    if (action == Action::kJoin) removed_.erase(node);
    auto error = std::make_shared<std::string>();
    auto measured = std::make_shared<Value>();
    const auto done = [this, one, node, action, measured, was_member](const std::string& failed) {
      --open_;
      changing_.erase(node);
      if (action == Action::kJoin && failed.empty()) membership_.roster->enter(node);
      if (action == Action::kLeave && failed.empty()) membership_.roster->leave(node);
      Value more = *measured;
      const bool changed = failed.empty() && was_member != (action == Action::kJoin);
      more.set(std::string(checkers::kChangedMembers), int64_t{changed ? 1 : 0});
      if (!failed.empty()) {
        failures_.push_back(fmt::format("{}: {}", to_text(one), failed));
        note_(failures_.back());
        more.set("error", failed);
      }
      record(one, true, more);
      begin_waiting_changes();
    };
    hosts_.run(
        [commands = membership_.commands[node], node, action, error, measured](Hosts& hosts) {
          nemesis::FaultTarget::Status status;
          if (action == Action::kRemove) measure(hosts, *measured, [&] { status = hosts.kill(node); });
          for (const auto& [process, argv] : commands) {
            if (action == Action::kJoin && status) status = hosts.start(process, argv);
          }
          if (!status) *error = status.error();
        },
        [this, node, action, error, done] {
          if (!error->empty()) return done(*error);
          const auto wanted = action == Action::kJoin    ? Members::Wanted::kMember
                              : action == Action::kLeave ? Members::Wanted::kLeft
                                                         : Members::Wanted::kRemoved;
          membership_.members->see_to(wanted, node, done);
        });
  }
}

void Faults::execute(FaultEvent fault, const Value& about) {
  if (fault.action == Action::kRestart && membership_.roster != nullptr) {  // who was removed stays away
    std::erase_if(fault.nodes, [this](const std::string& node) {
      const bool joins = changing_.count(node) > 0 && removed_.count(node) == 0;
      return !membership_.roster->has(node) && !joins;
    });
    if (fault.nodes.empty()) return;
    for (const std::string& node : fault.nodes) {
      if (!membership_.commands[node].empty()) membership_.members->newcomer_restarts(node);
    }
  }
  fault.at = std::chrono::duration_cast<nemesis::Millis>(loop_.now() - start_);
  note_(to_text(fault));
  record(fault, false, about);
  ++open_;
  remember(fault);
  auto applied = std::make_shared<nemesis::Action::Applied>();
  auto measured = std::make_shared<Value>();
  hosts_.run(
      [fault, applied, measured](Hosts& hosts) {
        measure(hosts, *measured, [&] { *applied = nemesis::info(fault.action).apply(hosts, fault); });
      },
      [this, fault, applied, measured, about] {
        --open_;
        Value more = about;
        for (const auto& [name, count] : measured->map()) more.set(name, count);
        const std::string counts(nemesis::info(fault.action).counts);
        if (!*applied) {
          failures_.push_back(fmt::format("{}: {}", to_text(fault), applied->error()));
          note_(failures_.back());
          more.set("error", applied->error());
        } else if (!counts.empty()) {
          more.set(counts, static_cast<int64_t>(**applied - std::exchange(counted_[counts], **applied)));
        }
        record(fault, true, more);
      });
}

void Faults::record(const FaultEvent& fault, bool done, const Value& more) {
  checkers::Event event;
  event.type = checkers::EventType::kInfo;
  event.process = checkers::kNemesisProcess;
  const nemesis::Action& action = nemesis::info(fault.action);
  event.f = action.in_history.empty() ? action.name : action.in_history;
  if (action.effect != checkers::Effect::kNone) event.fields.set("effect", std::string(to_string(action.effect)));
  event.value = history_value(fault);
  if (done) event.fields.set("done", true);
  for (const auto& [name, value] : more.map()) {
    if (name == "error") {
      event.fields.set(name, value);
    } else {
      event.value.set(name, value);
    }
  }
  recorder_.add(std::move(event));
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
  if (fault.action == Action::kSlowLinks) {
    slowest_link_ = std::max(slowest_link_, std::chrono::milliseconds(fault.count));
  } else if (fault.action == Action::kFastLinks) {
    links_drained_ = loop_.now() + 2 * slowest_link_;  // with the answers
  }
}

bool Faults::is_away(const std::string& node) const {
  const auto in = [&](Action undo) {
    const auto state = in_force_.find(undo);
    return state != in_force_.end() && state->second.nodes.count(node) > 0;
  };
  return in(Action::kRestart) || in(Action::kResume) || in(Action::kRestartStorage);
}

void Faults::ended_by_itself(const std::string& node) { remember(fault_of(Action::kKill, {node})); }

void Faults::heal() {
  stop();
  ackers_wanted_ = 0;
  if (membership_.members != nullptr) membership_.members->set_limit();
  undo_all();
  record_late_measurements();
}

void Faults::record_late_measurements() {
  ++open_;
  auto late = std::make_shared<Hosts::Measurements>();
  hosts_.run([late](Hosts& hosts) { *late = hosts.take_late_measurements(); },
             [this, late] {
               --open_;
               if (late->empty()) return;
               checkers::Event event;
               event.type = checkers::EventType::kInfo;
               event.process = checkers::kNemesisProcess;
               event.f = checkers::kMeasurementRecord;
               event.fields.set("done", true);
               for (const auto& [name, count] : *late) event.value.set(name, static_cast<int64_t>(count));
               recorder_.add(std::move(event));
             });
}

void Faults::undo_all() {
  for (const auto& [undo, state] : std::map(in_force_)) {
    const bool names_nodes = nemesis::info(undo).operands == nemesis::Action::Operands::kNodes;
    execute(
        fault_of(undo, names_nodes ? std::vector(state.nodes.begin(), state.nodes.end()) : std::vector<std::string>()));
  }
}

std::string Faults::current() const {
  std::vector<std::string> words;
  for (const auto& [undo, state] : in_force_) {
    const std::string what = state.shape.empty() ? fmt::format("{}", fmt::join(state.nodes, " ")) : state.shape;
    words.push_back(fmt::format(fmt::runtime(state.words), what));
  }
  if (!changing_.empty()) words.push_back(fmt::format("{} coming or going", fmt::join(changing_, " ")));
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

std::string to_text(const FaultEvent& fault) {
  if (fault.action == Action::kPartition) {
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
