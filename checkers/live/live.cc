#include "checkers/live/live.h"

#include <algorithm>

#include "checkers/common/deletions.h"
#include "checkers/common/effects.h"
#include "checkers/datatypes/kind_rules.h"

namespace checkers {

LiveJudge::LiveJudge(const TestInfo& test) : defaults_(test), promises_(test) {
  if (deletes_keys(test)) return;  // the live checkers of registers know only reads and writes
  for (const auto make : rules_of(test).live_checkers) {
    if (std::unique_ptr<LiveChecker> checker = make(test)) checkers_.push_back(std::move(checker));
  }
}

void LiveJudge::lost_disk() {
  for (const auto& checker : checkers_) checker->disk_lost();
}

void LiveJudge::add(const Event& event) {
  if (event.process == kNemesisProcess) {
    const Effect effect = effect_of(event);
    if (effect == Effect::kDiskLost || effect == Effect::kStorageLost ||
        (effect == Effect::kDown && (promises_.kill_loses_disk || promises_.guarantees.may_lose_at_kill)) ||
        ((event.f == "cut-power" || event.f == "tear-disk") && !promises_.guarantees.survives_power_loss)) {
      lost_disk();
    }
    return;
  }
  if (event.type == EventType::kInvoke) {
    if (event.fields["quiet"].boolean()) return;
    auto open = std::make_unique<Open>();
    open->invocation = event;
    open->operation.invocation = &open->invocation;
    settle(open->operation, defaults_);
    const Operation& operation = open->operation;
    open_[event.process] = std::move(open);
    for (const auto& checker : checkers_) checker->begin(operation);
    return;
  }
  const auto found = open_.find(event.process);
  if (found == open_.end()) return;
  Operation& operation = found->second->operation;
  operation.completion = &event;
  settle(operation, defaults_);
  for (const auto& checker : checkers_) {
    checker->end(operation);
    if (failed_checker_ == nullptr && checker->violation()) failed_checker_ = checker.get();
  }
  open_.erase(found);
}

void LiveJudge::add(const NodeExit& /*exit*/) {
  if (promises_.kill_loses_disk) lost_disk();
}

std::vector<std::string> LiveJudge::names() const {
  std::vector<std::string> names;
  for (const auto& checker : checkers_) names.push_back(checker->name());
  return names;
}

int64_t LiveJudge::judged() const {
  int64_t judged = 0;
  for (const auto& checker : checkers_) judged += checker->judged();
  return judged;
}

size_t LiveJudge::remembered() const {
  size_t remembered = open_.size();
  for (const auto& checker : checkers_) remembered += checker->remembered();
  return remembered;
}

}  // namespace checkers
