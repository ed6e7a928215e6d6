// Runs membership changes: executes ADMIN commands and join requests, spreads the routing table, and ends each change.
//
//   1. The members agree (paxos.h) on a table in transition, in which both the old and the new owners own the slots.
//      Every request needs a quorum of both.
//   2. The new owners fetch what they lack (transfer.h), and leaving members deliver their hints. Each reports in its
//      heartbeats when it is done.
//   3. When all are done, the members agree on a table with only the new owners. The old owners drop their copies once
//      the new ones have them (handoff/misplaced.h).
//
// Any member can drive a change. It keeps proposing until the table reflects the change, or the change is impossible.
// So concurrent changes happen one after the other. A member is never removed because of a timeout.
//
// Every message carries its sender's epoch. A node that sees an older epoch sends its table. A node that sees a newer
// epoch sends a heartbeat, which makes the peer send its table. Replicas refuse requests from coordinators with an
// older table; those adopt the new table and continue under it (coordinator/).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/reconfiguration/change.h"
#include "node/reconfiguration/introductions.h"
#include "node/reconfiguration/paxos.h"
#include "node/reconfiguration/transfer.h"
#include "node/reconfiguration/voters.h"

namespace node {

class Membership {
 public:
  Membership(Replica& replica, Transfer& transfer, OldImage& old_image)
      : voters(replica),
        paxos(replica, voters),
        introductions(replica, voters, old_image),
        replica_(replica),
        transfer_(transfer) {}

  // Called at start-up, and after each new table is installed.
  void begin_epoch(Turn& turn);
  void tick(Turn& turn);  // at every heartbeat
  void on_heartbeat(Turn& turn, NodeIndex from, const Heartbeat& heartbeat, bool same_epoch);
  void on_join(Turn& turn, const Join& request);
  void on_table(Turn& turn, const RoutingTable& table);
  void on_link_up(Turn& turn, NodeIndex peer);
  // Whether `table` makes this node an owner of slots that it has not fetched.
  bool needs_refill(const RoutingTable& table) const {
    return transfer_.is_cut_short_by(table) || returned_in_ == table.epoch;
  }

  // Sends the routing table to a node that has an older one.
  void tell_table(Turn& turn, NodeIndex to);
  // Rate-limits messages that point out an epoch mismatch. Returns true at most once per 20 ms for each peer.
  bool may_speak_to(NodeIndex peer, Instant now);

  // Whether this node has finished its part of the current change.
  bool done(Instant now) const;

  // Executes an ADMIN command. Replies at once if the command is refused, and otherwise when the change has begun or
  // timed out.
  void command(Turn& turn, ClientId client, uint64_t ticket, const Words& words);
  // The reply to ADMIN STATUS, encoded.
  std::string status(Instant now) const;
  size_t slots_to_fetch() const { return transfer_.slots_left(); }

  Voters voters;
  Paxos paxos;
  Introductions introductions;

 private:
  struct PendingChange {
    Change change;
    std::optional<std::pair<ClientId, uint64_t>> asker;  // the client and ticket to reply to; none if a node asked
    Instant until{0};
  };
  bool may_finish(Instant now) const;
  bool takes_part(const Member& member) const;  // whether the member has data to fetch or to hand over
  bool is_done(NodeIndex node, Instant now) const;
  // Whether this node is the designated Paxos proposer for the routing tables that complete a membership change or give
  // the cluster its name.
  bool proposes_for_all(Instant now) const;
  bool can_hand_over(const std::string& name, Instant now) const;
  void return_to_cluster(Turn& turn, const RoutingTable& table);
  bool is_before_its_cluster() const;
  bool awaits_members(Instant now) const;
  void advance_changes(Turn& turn);
  void maintain_votes(Turn& turn);
  void refresh_links(Turn& turn);
  std::string expected_at(const Member& member, Instant now);
  bool takes_any_cluster(Instant now) const;
  std::string own_address() const;  // empty if this node's address is a wildcard or has port 0
  void tell_address(Turn& turn);
  void refuse(Turn& turn, std::string why);  // logs why a node's request was refused
  std::string why_not(const Change& change, Instant now) const;
  std::string waits_for(Instant now) const;
  std::string in_force() const;
  void send_table_to_silent_members(Turn& turn);
  void reply(Turn& turn, const PendingChange& request, std::string resp) const;
  std::vector<uint64_t> busy() const;

  Replica& replica_;
  Transfer& transfer_;
  std::vector<PendingChange> pending_;
  std::map<NodeIndex, bool> done_;       // which peers report that they are done in this epoch
  std::map<NodeIndex, Instant> spoken_;  // per peer: when may_speak_to() last returned true
  std::optional<Links> links_;
  std::optional<uint64_t> returned_in_;  // the epoch in which this node gave up the cluster that it had founded
  struct Place {
    bool as_asked = true;  // true: the address from --peers is being tried; false: the address from the table
    Instant since{0};
  };
  // The address currently being tried for each member whose addresses in --peers and in the routing table disagree.
  std::map<std::string, Place> places_;
  Instant reminded_{0};
  Instant asked_to_join_{0};
  Instant told_address_{0};
  size_t next_contact_ = 0;
  std::string told_in_force_;
  std::string refused_;  // the most recently refused request from another node, and the reason
};

}  // namespace node
