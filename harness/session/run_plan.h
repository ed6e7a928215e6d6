// Makes the choices that depend on the store and on the world, so that the runner need not know either.
#pragma once

#include "harness/run/plan.h"
#include "harness/settings/settings.h"
#include "harness/systems/system.h"

namespace harness {

RunPlan run_plan(const RunSettings& settings, const System& system);

}  // namespace harness
