#include "harness/run/injection/acker_kills.h"

#include <algorithm>
#include <utility>

namespace harness {

bool AckerKills::take(const nemesis::FaultEvent& fault) {
  using Id = nemesis::FaultEvent::Action;
  if (fault.action != Id::kKillAckers && fault.action != Id::kRestartAckers) return false;
  wanted_ = fault.victims;
  if (fault.action == Id::kRestartAckers && !killed_.empty()) {
    faults_.begin(nemesis::event_of({}, Id::kRestart, std::exchange(killed_, {})));
  }
  return true;
}

void AckerKills::acknowledged(const checkers::List& nodes, int64_t event) {
  if (wanted_ == 0) return;
  std::vector<std::string> victims;
  for (const checkers::Value& acker : nodes) {
    if (!faults_.is_away(acker.string())) victims.push_back(acker.string());
  }
  if (victims.empty()) return;  // wait for the next acknowledged write
  // Rotate the list before taking the first few victims. The write's coordinator is first in the list, and would
  // otherwise be killed every time.
  std::rotate(victims.begin(), victims.begin() + event % static_cast<int64_t>(victims.size()), victims.end());
  victims.resize(std::min(victims.size(), static_cast<size_t>(std::exchange(wanted_, 0))));
  killed_ = victims;
  faults_.apply(nemesis::event_of({}, nemesis::FaultEvent::Action::kKill, std::move(victims)),
                checkers::Value(checkers::Map{{"acknowledged", event}}));
}

}  // namespace harness
