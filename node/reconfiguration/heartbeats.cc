#include "node/reconfiguration/heartbeats.h"

#include <algorithm>

#include "node/base/contains.h"
#include "node/base/hash.h"

namespace node {

namespace {
constexpr Duration kJitter = std::chrono::milliseconds(200);
}  // namespace

// The bits of `heartbeat.hears` refer to positions in the routing table, so call this function only if the sender has
// the same epoch as this node.
void Heartbeats::vouch(const Heartbeat& heartbeat, NodeIndex from, Instant now) {
  const std::vector<Member>& members = replica_.table().members;
  for (size_t place = 0; place < std::min(members.size(), 8 * heartbeat.hears.size()); ++place) {
    if (!((heartbeat.hears[place / 8] >> place % 8) & 1)) continue;
    const NodeIndex peer = replica_.nodes().index(members[place].name);
    if (peer != replica_.self() && peer != from) replica_.liveness.vouched(peer, now);
  }
}

void Heartbeats::on_heartbeat(Turn& turn, NodeIndex from, const Heartbeat& heartbeat) {
  bool was_silent = !replica_.liveness.hears(from, turn.now);
  bool came_back = replica_.liveness.heard(from, heartbeat.hears_you, turn.now);
  replica_.liveness.set_stalled(from, heartbeat.stalled);
  // If the peer was silent until now, send it a Hello and then an immediate heartbeat. The Hello goes first because it
  // lets the peer detect that its disk was rolled back. The peer must know that before it gets requests from us.
  if (was_silent) membership_.introductions.meet(turn, from);
  if (was_silent || heartbeat.asks) send(turn, from);
  if (!came_back) return;
  // A peer that was down has missed gossip, including the addresses at which clients reach other nodes.
  replica_.send(turn, from, {}, replica_.profiles.tell());
  // Start handoff and anti-entropy soon, after a random delay, so that not all pairs of nodes start at the same moment.
  const uint64_t drawn = hash64(replica_.incarnation().to_string(), from + static_cast<uint64_t>(turn.now.count()));
  replica_.timers.add(turn.now + Duration(drawn % static_cast<uint64_t>(kJitter.count())),
                      {Timer::Kind::kReconcile, from});
}

void Heartbeats::send(Turn& turn, NodeIndex to) {
  if (contains(replica_.others(), to)) send(turn, {&to, 1});
}

// Returns the peers to send the next heartbeat to: the next few in rotation, plus any whose own heartbeat is overdue.
// Each node starts the rotation at a different peer, which spreads the load.
std::vector<NodeIndex> Heartbeats::whose_turn(Instant now) {
  const std::vector<NodeIndex>& others = replica_.others();
  const size_t fanout = std::min(replica_.options().heartbeat_fanout, others.size());
  if (fanout == others.size()) return others;
  std::vector<NodeIndex> to;
  for (size_t i = 0; i < fanout; ++i) to.push_back(others[(replica_.self() + turns_++) % others.size()]);
  for (const NodeIndex node : others) {
    if (replica_.liveness.late(node, now) && !contains(to, node)) to.push_back(node);
  }
  return to;
}

void Heartbeats::send(Turn& turn, std::span<const NodeIndex> to) {
  if (!replica_.member()) return;
  Heartbeat heartbeat;
  const std::vector<Member>& members = replica_.table().members;
  heartbeat.hears.resize((members.size() + 7) / 8);
  for (size_t place = 0; place < members.size(); ++place) {
    if (!replica_.liveness.hears(replica_.nodes().index(members[place].name), turn.now)) continue;
    heartbeat.hears[place / 8] = static_cast<char>(heartbeat.hears[place / 8] | 1 << place % 8);
  }
  heartbeat.done = membership_.done(turn.now);
  heartbeat.stalled = replica_.stalled();
  for (const NodeIndex node : to) {
    heartbeat.asks = replica_.liveness.late(node, turn.now);
    heartbeat.hears_you = replica_.liveness.hears(node, turn.now);
    membership_.voters.put_into(heartbeat, node);
    replica_.send(turn, node, {}, heartbeat);
  }
}

void Heartbeats::gossip(Turn& turn) {
  if (!replica_.member()) return;
  Load load = replica_.meter.load();
  load.keys = replica_.records.size();
  load.bytes = replica_.records.bytes();
  replica_.profiles.publish(load, replica_.table().epoch);
  std::vector<std::string> up, down;
  for (const Member& member : replica_.table().members) {
    if (member.name == replica_.options().name || member.state == Member::State::kLeft) continue;
    (replica_.up(replica_.nodes().index(member.name), turn.now) ? up : down).push_back(member.name);
  }
  const std::string partner = replica_.profiles.draw_partner(up, down);
  if (!partner.empty()) {
    replica_.send(turn, replica_.nodes().index(partner), {}, replica_.profiles.tell());
  }
}

// Asks for a newer routing table by sending a heartbeat to every peer. A peer that has a newer table replies with it.
// Sends at most once per heartbeat_interval.
void Heartbeats::ask_for_table(Turn& turn) {
  if (turn.now < may_ask_for_table_at_) return;
  may_ask_for_table_at_ = turn.now + replica_.options().heartbeat_interval;
  send(turn, replica_.others());
}

void Heartbeats::on_gossip(Turn& turn, NodeIndex from, const Gossip& gossip) {
  const std::optional<Gossip> answer = replica_.profiles.hear(gossip);
  if (answer) replica_.send(turn, from, {}, *answer);
}

}  // namespace node
