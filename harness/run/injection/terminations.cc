#include "harness/run/injection/terminations.h"

#include <algorithm>

#include "checkers/common/missed_faults.h"

namespace harness {

Shutdown::Shutdown(const Environment& environment, std::vector<std::string> nodes, std::chrono::milliseconds grace,
                   Done done)
    : environment_(environment),
      nodes_(std::move(nodes)),
      deadline_(environment.loop.now() + grace),
      done_(std::move(done)),
      timer_(environment.loop, [this] { look(); }) {
  environment_.worker.run(
      [this](Hosts& hosts) { signalled_ = hosts.apply_to(nemesis::FaultEvent::Action::kTerminate, nodes_); },
      [this] { look(); });
}

void Shutdown::look() {
  environment_.worker.run(
      [this, is_late = environment_.loop.now() >= deadline_](Hosts& hosts) {
        if (is_late) kill(hosts);
        any_runs_ = !is_late && std::ranges::any_of(nodes_, std::bind_front(&Hosts::is_running, &hosts));
      },
      [this] { any_runs_ ? timer_.arm(std::chrono::milliseconds(10)) : std::exchange(done_, nullptr)(signalled_); });
}

void Shutdown::kill(Hosts& hosts) {
  const nemesis::Applied killed = hosts.apply_to(nemesis::FaultEvent::Action::kKill, nodes_);
  if (!killed || !signalled_) return;
  if (const auto missed = killed->find(std::string(checkers::kMissedNodes)); missed != killed->end())
    signalled_->insert(*missed);
}

bool Terminations::take(const nemesis::FaultEvent& fault) {
  if (fault.action != nemesis::FaultEvent::Action::kTerminate) return false;
  faults_.announce(fault);
  faults_.record_begin(fault, {});
  faults_.remember(fault);
  ++under_way_;
  faults_.hold_others([this, fault] {
    shutdown_.emplace(environment_, fault.nodes, grace_, std::bind_front(&Terminations::finish, this, fault));
  });
  return true;
}

void Terminations::finish(const nemesis::FaultEvent& fault, const nemesis::Applied& signalled) {
  checkers::Value measured;
  if (signalled) add_measurements(measured, *signalled);
  faults_.record_end(fault, measured, signalled ? "" : signalled.error());
  --under_way_;
  faults_.release_others();
}

}  // namespace harness
