// Reads the logs of nodes: crash reports, their last lines, and the whole text for the checker `logs`.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "checkers/judging.h"

namespace harness {

// The words of a sanitizer, an assertion or an uncaught exception, with some lines that follow them; empty if there are
// none, or there is no log.
// A line that contains one of the `findings` of a target file begins a report, too.
std::string crash_report(const std::filesystem::path& log, const std::vector<std::string>& findings = {});

// The last `lines` lines, for a node that did not start.
std::string log_tail(const std::filesystem::path& log, size_t lines);

// The last lines of the logs in `folder` that may explain why these nodes failed: those of the nodes, their sidecars
// and the client programs. If there are many nodes, only the first few are shown. Each log begins with a line break and
// its name.
std::string log_ends(const std::filesystem::path& folder, const std::vector<std::string>& nodes);

// The logs that a run left in its directory (nodes/n1.log …), by name.
std::vector<checkers::NodeLog> read_logs(const std::filesystem::path& run);

}  // namespace harness
