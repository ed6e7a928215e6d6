// Reads the logs of nodes: crash reports, their last lines, and the whole text for the checker `logs`.
#pragma once

#include <expected>
#include <filesystem>
#include <string>
#include <vector>

#include "checkers/check_options.h"

namespace harness {

// Returns the crash report in a log, or "" if there is no report or no log. A report is the message of a sanitizer, a
// failed assertion or an uncaught exception, plus some following lines. A line that contains one of `findings` (error
// texts listed in the target file) also starts a report. It must begin between the offsets `from` and `to`.
std::string crash_report(const std::filesystem::path& log, const std::vector<std::string>& findings = {},
                         std::streamoff from = 0, std::streamoff to = INT64_MAX);

// Returns the last `lines` lines of the log. Used to explain why a node did not start.
std::string log_tail(const std::filesystem::path& log, size_t lines, std::streamoff from = 0);

// Returns the last lines of those logs in `folder` that may explain why `nodes` failed. These are the logs of the
// nodes, of their sidecar processes and of the client programs. If there are many nodes, only the first few are shown.
// Each excerpt begins with a line break and the name of its log.
std::string log_ends(const std::filesystem::path& folder, const std::vector<std::string>& nodes);

// The logs that a run left in its directory (nodes/n1.log …), by name.
std::expected<std::vector<checkers::NodeLog>, std::string> read_logs(const std::filesystem::path& run);

}  // namespace harness
