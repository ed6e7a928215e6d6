// The processes in which students' plug-ins run (isolated_part.h). The node trusts nothing that they send.
#pragma once

#include <expected>
#include <string>

#include "harness/base/subprocess.h"
#include "harness/dynamo/plugin/channel.h"

namespace harness::isolated {

// A fork server: an idle copy of this process that forks the plug-ins' processes, and never loads the library itself.
// It exists for speed: forking the whole simulator at every node start would take several times as long as the run
// itself. Destroying this object ends all plug-in processes.
class PartStarter {
 public:
  // Starts the fork server. Each plug-in process inherits a copy of `functions`, and calls join(), hash() and
  // is_tombstone() on that copy without contacting the node. If `functions` is null, a plug-in process only reports
  // which node component the library replaces (its role), and exits.
  static std::expected<PartStarter, std::string> make(const std::string& library, const plugin::Node* functions);

  // Starts a plug-in process, and returns the channel to it. The process confines itself, loads the library, and sends
  // kDone or kFailed. It then passes events to the plug-in until the channel is closed. Sending gives up after
  // `timeout`, and receiving after ProgramTimer::kLookEvery.
  std::expected<Channel, std::string> start_part(std::chrono::seconds timeout);

 private:
  PartStarter(Subprocess process, Fd orders) : process_(std::move(process)), orders_(std::move(orders)) {}

  Subprocess process_;
  Fd orders_;
};

}  // namespace harness::isolated
