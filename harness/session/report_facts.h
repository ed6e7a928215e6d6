// What the report of a run tells beside its history and verdict: how to see it again, its faults, where keys are kept.
#pragma once

#include <vector>

#include "harness/report/page/html_report.h"
#include "harness/settings/settings.h"
#include "harness/systems/system.h"
#include "nemesis/schedule.h"

namespace harness {

ReportFacts report_facts(const RunSettings& settings, const System& system,
                         const std::vector<nemesis::FaultEvent>& executed, const checkers::Judgement& judgement);

}  // namespace harness
