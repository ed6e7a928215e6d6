// The files that a run leaves beside history.jsonl: history.edn, test.edn, schedule.txt, results.json.
#pragma once

#include <expected>
#include <filesystem>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "harness/settings/settings.h"
#include "nemesis/schedule.h"

namespace harness {

// Returns a schedule that lists the operations and faults of a finished run, with their times. The schedule holds no
// results, so any subset of its lines is also a valid schedule (docs/reference/files.md).
nemesis::Schedule executed_schedule(const RunSettings& settings, const checkers::History& history,
                                    const std::vector<nemesis::FaultEvent>& executed);

// Writes history.edn, test.edn and schedule.txt. An error names the file and the reason.
std::expected<void, std::string> write_exports(const std::filesystem::path& directory, const RunSettings& settings,
                                               const checkers::History& history,
                                               const std::vector<nemesis::FaultEvent>& executed);

// Indented JSON, for people who open the file.
std::string pretty_json(const checkers::Value& value);

}  // namespace harness
