// All that differs between stores and between worlds, decided before the run begins (harness/session/run_plan.cc).
#pragma once

#include <chrono>
#include <functional>
#include <memory>

#include "harness/run/injection/faults.h"
#include "harness/systems/procedure.h"

namespace harness {

struct RunContext;

// The store's procedure, completed by the settings of the run.
struct RunPlan : Procedure {
  std::chrono::nanoseconds time_step{1};  // operations are due at multiples of this
  // Makes the handler that carries out joins and leaves: member_changes.h or member_commands.h.
  std::unique_ptr<FaultHandler> (*member_handler)(RunContext&) = nullptr;
  // Lets the replicas settle for exactly this long: one of the functions of settling.h.
  void (*pass_time)(RunContext&, std::chrono::milliseconds) = nullptr;
  std::function<void(workloads::Workload&)> at_each_fault = [](workloads::Workload&) {};
};

}  // namespace harness
