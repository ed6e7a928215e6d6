// Finds out whether this machine allows a kind of fault, by trying it in new namespaces. The calling process must be
// single-threaded. It remains in the new namespaces afterwards.
#pragma once

#include <expected>
#include <string>

namespace harness::faults {

// Each function tries one kind of fault. The error says what this machine lacks for it.
std::expected<void, std::string> probe_disk();
std::expected<void, std::string> probe_cuts();
std::expected<void, std::string> probe_packet_queue();
std::expected<void, std::string> probe_resets();
std::expected<void, std::string> probe_clock();  // needs no namespace

}  // namespace harness::faults
