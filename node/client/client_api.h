// The entry point for clients' requests. It parses them, keeps each connection's state, answers the commands that
// concern no key, and passes the others to the coordinator.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "node/client/pipelines.h"
#include "node/commands/info.h"
#include "node/commands/ring_view.h"
#include "node/commands/session.h"
#include "node/commands/snapshot.h"
#include "node/coordinator/coordinator.h"
#include "node/coordinator/once_only.h"
#include "node/handoff/handoff.h"
#include "node/reconfiguration/membership.h"

namespace node {

class ClientApi {
 public:
  ClientApi(Replica& replica, Coordinator& coordinator, const Handoff& handoff, Membership& membership);

  // Sets the node's listening addresses (Start::addresses).
  void set_addresses(const std::array<std::string, 2>& addresses) { addresses_ = addresses; }
  void on_came(const ClientCame& came, Instant now);
  void on_request(Turn& turn, ClientRequest&& request);
  // Called for every reply. Starts the pipelined requests that were waiting for the answered request, and
  // returns whether there were any.
  bool on_answered(Turn& turn, const Reply& reply);
  void on_gone(ClientId client) {
    if (pipelines_.hang_up(client)) sessions_.erase(client);
    had_refusal_.erase(client);
  }
  // Coordinates a write that another node forwarded. Duplicates of the message are ignored.
  void on_forward(Turn& turn, NodeIndex from, const RequestId& id, const Forward& message);
  // Returns true if, since the last call, a client's request has carried a newer routing table epoch than ours. The
  // node should then ask its peers for the newer table.
  bool heard_of_newer_table() { return std::exchange(heard_of_newer_table_, false); }

  Snapshots snapshots;

 private:
  // Returns the -BUSY reply if the node is overloaded, and otherwise null.
  const std::string* refuse(Turn& turn, const ClientRequest& request);
  Pipelines::Scope scope_of(const ClientRequest& request) const;
  // Starts a request. `waited` is set if the request had to wait for earlier requests of its connection.
  void begin(Turn& turn, const ClientRequest& request, std::optional<Duration> waited);
  void run_data_command(Turn& turn, Asker asker, Session& session, int listener, const Words& words);
  // Returns a STALE or MOVED error if the client should ask another node, and otherwise an empty string.
  std::string redirection(Turn& turn, const Command& command, const Session& session, int listener);
  // Why a RESTORE is refused because its snapshot is too old, or an empty string.
  std::string why_restore_is_refused(const Command& command, const Asker& asker, const Session& session) const;
  Result<void> may_be_queued(const Words& words) const;  // checks a command between MULTI and EXEC
  void run_local_command(Turn& turn, Asker asker, Session& session, int listener, const Words& words);
  // Returns the reply to a command that the node answers locally. The caller has checked the number of arguments.
  std::string local_reply(Turn& turn, std::string_view command, Session& session, int listener, const Words& words);
  std::string show_ring(const RingView& view, std::string_view command, const Words& words) const;
  Stats stats() const;

  Replica& replica_;
  Coordinator& coordinator_;
  const Handoff& handoff_;
  Membership& membership_;
  Sessions sessions_;
  Traffic traffic_;
  Pipelines pipelines_;
  // Connections whose latest request was refused. If such a connection has an open transaction, its EXEC must fail.
  std::set<ClientId> had_refusal_;
  OnceOnly forwards_;
  std::array<std::string, 2> addresses_;
  bool heard_of_newer_table_ = false;
  // The two -BUSY replies, encoded in advance so that refusing is cheap.
  const std::string too_late_;
  const std::string too_many_;
  // The time since which every request has had a long queueing delay; -1 if the latest request had a short delay.
  Instant queue_since_{-1};
};

}  // namespace node
