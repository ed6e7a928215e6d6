// Reads the logs of nodes: crash reports, their last lines, and the whole text for the checker `logs`.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "checkers/judging.h"

namespace harness {

// Returns the crash report in a log: the message of a sanitizer, an assertion or an uncaught exception, with some lines
// that follow. Empty if there is no such message or no log. A line that contains one of the `findings` of a target file
// begins a report, too.
std::string crash_report(const std::filesystem::path& log, const std::vector<std::string>& findings = {});

// The last `lines` lines, for a node that did not start.
std::string log_tail(const std::filesystem::path& log, size_t lines);

// The last lines of the logs in `folder` that may explain why `nodes` failed: the logs of these nodes, of their
// sidecars and of the client programs. If there are many nodes, only the first few are shown. Each excerpt begins with
// a line break and the name of its log.
std::string log_ends(const std::filesystem::path& folder, const std::vector<std::string>& nodes);

// The logs that a run left in its directory (nodes/n1.log …), by name.
std::vector<checkers::NodeLog> read_logs(const std::filesystem::path& run);

}  // namespace harness
