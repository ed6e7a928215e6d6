// The processes in which isolated parts run (isolated_part.h). The node trusts nothing that they send.
#pragma once

#include <string>
#include <tl/expected.hpp>

#include "harness/base/subprocess.h"
#include "harness/mend/channel.h"

namespace harness::isolated {

// An idle copy of this process, which forks the processes of parts and never loads the library itself. Forking the
// simulation at every start of a node would cost several times as much as the run. All parts end with this object.
class PartStarter {
 public:
  // Parts call join(), hash() and is_tombstone() on their forked copy of `functions`. If `functions` is null, a part
  // only reports the library's role and exits.
  static tl::expected<PartStarter, std::string> make(const std::string& library, const mend::Node* functions);

  // A new process that confines itself, loads the library, sends kDone or kFailed, and then hands events to the part
  // until the channel is closed. Sending and receiving give up after `timeout`.
  tl::expected<Channel, std::string> start_part(std::chrono::seconds timeout);

 private:
  PartStarter(Subprocess process, Fd orders) : process_(std::move(process)), orders_(std::move(orders)) {}

  Subprocess process_;
  Fd orders_;
};

}  // namespace harness::isolated
