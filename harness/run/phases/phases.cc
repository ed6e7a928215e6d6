#include "harness/run/phases/phases.h"

#include "harness/run/phases/aftermath.h"
#include "harness/run/phases/integrity.h"
#include "harness/run/phases/recovery.h"
#include "harness/run/phases/settling.h"

namespace harness {

Phases::Status Phases::start_nodes() {
  const Status started = startup_.run();
  return exits_.take_crash_at_start() ? Status() : started;
}

Phases::Status Phases::main_phase() {
  Status done = main_.run();
  exits_.record_crash_at_start();
  return done;
}

// Undoes every fault, and waits for the remaining operations to finish or time out.
void Phases::heal() {
  run_.display.show(ended() ? "interrupted, healing" : "healing");
  run_.healed = run_.loop.now();  // from here on, NodeExits must restart a node
  run_.faults.heal();
  run_.loop.run_until([this] { return run_.faults.idle(); });
  run_.healed = run_.loop.now();
  if (ended()) {
    run_.clients.abandon("the run was interrupted");
  } else {
    for (const auto& audit : run_.environment.audits) audit(run_);
    run_.await_clients();
    run_.await_nodes(Replicas::Need::kAnswering);
  }
  run_.recorder.phase("heal");
}

// Replicas settle before anything reads them, because read repair would hide a replica that stays behind.
void Phases::settle_and_test_recovery() {
  if (!stopped_early()) {
    Aftermath after{run_, exits_, run_.written_keys()};
    for (const SettlingStep step : run_.plan.settling) {
      if (!ended()) take_step(step, after);
    }
    for (const RecoveryStep step : run_.plan.recovery) {
      if (!ended()) take_step(step, after);
    }
  }
  run_.faults.stop_watching();
  if (!ended() && !stopped_early() && !run_.settings.calibrates_tour) check_integrity(run_);
}

}  // namespace harness
