#include "harness/hosts/kind.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/hosts/real_fault.h"
#include "nemesis/connections.h"

namespace harness {
namespace {

constexpr char kWhereThreadsStall[] = "stalling threads needs --sim and a store from a target file";
constexpr char kWhereConnectionsBreak[] = "faults inside connections need --sim and a store from a target file";

bool is_about_threads(nemesis::FaultEvent::Action action) {
  return nemesis::info(action).undo == nemesis::FaultEvent::Action::kResumeThreads;
}

std::string why_not_simulated(nemesis::FaultEvent::Action action) {
  using Id = nemesis::FaultEvent::Action;
  if (is_about_threads(action)) return kWhereThreadsStall;
  if (nemesis::needs_connections(action)) return kWhereConnectionsBreak;
  switch (action) {
    case Id::kTerminate:
      return "only real nodes and the stores of target files can be sent SIGTERM";
    case Id::kUpgrade:
      return "simulated nodes do not run as separate programs";
    case Id::kResetConnections:
    case Id::kFlipBit:
    case Id::kTruncateFile:
    case Id::kBeginCustom:
    case Id::kEndCustom:
      return fmt::format("the simulator cannot inject the fault {}: run without --sim", nemesis::to_string(action));
    default:
      return "";
  }
}

std::string why_not_real(nemesis::FaultEvent::Action action) {
  if (is_about_threads(action)) return kWhereThreadsStall;
  if (nemesis::needs_connections(action)) return kWhereConnectionsBreak;
  if (nemesis::info(action).by_runner || find_real_fault(action) != nullptr) return "";
  return fmt::format("only simulated hosts can do {}: add --sim", nemesis::to_string(action));
}

std::string why_not_for_servers(nemesis::FaultEvent::Action action) {
  using Id = nemesis::FaultEvent::Action;
  constexpr Id kOnlyReal[] = {Id::kDropAcks,    Id::kPassAcks,     Id::kNarrowLinks,   Id::kWideLinks,
                              Id::kFlipBit,     Id::kTruncateFile, Id::kCopyDisk,      Id::kOldDisk,
                              Id::kKillStorage, Id::kLoseStorage,  Id::kRestartStorage};
  if (is_about_threads(action) || nemesis::info(action).undo == Id::kPassMessages) return "";
  if (!why_not_real(action).empty())
    return fmt::format("{} is not supported for a store from a target file", nemesis::to_string(action));
  if (std::ranges::count(kOnlyReal, action) == 0) return "";
  return fmt::format("for this store, the fault {} needs real hosts: leave out --sim", nemesis::to_string(action));
}

}  // namespace

const HostsKind kSimulatedHosts = {why_not_simulated, nemesis::Nemesis::InAll::kAlways};
const HostsKind kServerHosts = {why_not_for_servers};
const HostsKind kRealHosts = {why_not_real};

}  // namespace harness
