#include "node/reconfiguration/membership.h"

#include <algorithm>

#include "node/base/contains.h"
#include "node/base/error.h"
#include "node/base/joined.h"
#include "node/ring/rebalance.h"
#include "node/ring/table_digest.h"
#include "node/wire/command.h"
#include "node/wire/resp.h"

namespace node {

namespace {

constexpr Duration kCommandPatience = std::chrono::seconds(10);
constexpr Duration kJoinPatience = std::chrono::seconds(3);  // a node that wants to join says so again and again
constexpr Duration kJoinInterval = std::chrono::milliseconds(500);
constexpr Duration kSpeakInterval = std::chrono::milliseconds(20);
constexpr Duration kRemindInterval = std::chrono::seconds(1);
constexpr int64_t kRangesAtOnce = 16;  // that a rebalancing moves unless told otherwise

constexpr const char* kUsage =
    "ADMIN JOIN name ip:port [REPLACE name], ADMIN LEAVE [name], ADMIN REMOVE name, ADMIN REBALANCE [ranges], "
    "ADMIN QUORUMS n r w, ADMIN STATUS";

std::string refusal_reply(Error::Kind kind, std::string text) {
  std::string resp;
  resp::error(resp, to_line(Error{kind, std::move(text)}));
  return resp;
}

}  // namespace

// ---- Spreading tables

void Membership::begin_epoch(Turn& turn) {
  paxos.begin_epoch();
  done_.clear();
  refresh_links(turn);
  if (std::string now = in_force(); now != told_in_force_) {
    told_in_force_ = now;
    turn.effects.push_back(LogLine{std::move(now)});
  }
  for (const Member& member : replica_.table().members) {
    const NodeIndex node = replica_.nodes().index(member.name);
    if (member.state == Member::State::kJoining && node != replica_.self()) tell_table(turn, node);
  }
  look_after_wishes(turn);
}

void Membership::on_heartbeat(Turn& turn, NodeIndex from, const Heartbeat& heartbeat, bool same_epoch) {
  if (same_epoch) done_[from] = heartbeat.done;
  voters.on_heartbeat(turn, from, heartbeat);
}

void Membership::on_table(Turn& turn, const RoutingTable& table) { replica_.adopt(turn, table); }

// What the members have agreed on, and where this node was asked for something else.
std::string Membership::in_force() const {
  const RoutingTable& table = replica_.table();
  const Options& options = replica_.options();
  if (table.epoch == 0) return "joins through " + joined(options.join, " or ");
  const size_t members = table.count_after();
  std::string text = std::to_string(members) + (members == 1 ? " member, N=" : " members, N=") +
                     std::to_string(options.replicas) + " R=" + std::to_string(options.read_quorum) +
                     " W=" + std::to_string(options.write_quorum) + " " + std::string(name_of(options.mode));
  const Asked& asked = options.asked;
  std::vector<std::string> unheeded;
  const auto compare = [&](const char* flag, int wanted, int holds) {
    if (wanted != 0 && wanted != holds) unheeded.push_back(flag + std::to_string(wanted));
  };
  compare("--replicas ", asked.replicas, options.replicas);
  compare("--read-quorum ", asked.read_quorum, options.read_quorum);
  compare("--write-quorum ", asked.write_quorum, options.write_quorum);
  if (asked.ring && !(*asked.ring == table.ring)) {
    unheeded.push_back("--ring " + asked.ring->to_string() + " (it is " + table.ring.to_string() + ")");
  }
  for (const Peer& peer : options.peers) {
    const Member* member = table.find(peer.name);
    if (member == nullptr || !member->after()) unheeded.push_back(peer.name + " in --peers, who is no member");
  }
  if (unheeded.empty()) return text;
  return text + "; not heeded, for the members have agreed on other things: " + joined(unheeded, ", ");
}

bool Membership::may_speak_to(NodeIndex peer, Instant now) {
  auto [it, first] = spoken_.try_emplace(peer, now);
  if (!first && now - it->second < kSpeakInterval) return false;
  it->second = now;
  return true;
}

void Membership::tell_table(Turn& turn, NodeIndex to) {
  if (replica_.table().epoch == 0 || !may_speak_to(to, turn.now)) return;
  refresh_links(turn);  // it may be one that has left, and does not know it
  replica_.send(turn, to, {}, NewTable{replica_.table()});
}

// A member that is connected and silent may have lost its disk, and with it the names of all who have joined since. It
// hears nobody whom it does not know, but takes a table from anybody.
void Membership::remind_the_silent(Turn& turn) {
  if (replica_.table().epoch == 1 || turn.now - reminded_ < kRemindInterval) return;
  reminded_ = turn.now;
  for (const NodeIndex node : replica_.others()) {
    const bool silent = replica_.liveness.linked(node) && !replica_.liveness.hears(node, turn.now);
    if (silent) replica_.send(turn, node, {}, NewTable{replica_.table()});
  }
}

std::string Membership::own_address() const {
  const Options& options = replica_.options();
  std::string address = options.address;
  for (const Peer& peer : options.peers) {
    if (peer.name == options.name) address = peer.address;
  }
  const bool vague = address.starts_with("0.0.0.0:") || address.starts_with("[::]:") || address.ends_with(":0");
  return vague ? "" : address;
}

// An operator who moves nodes says so in --peers; and --peers may be older than the table. If they differ, the one that
// leads to the member is right. Who has moved itself, perhaps with a copied disk, never tries where others were before.
std::string Membership::expected_at(const Member& member, Instant now) {
  constexpr Duration kTry = std::chrono::seconds(3);
  const std::vector<Peer>& peers = replica_.options().peers;
  const auto peer = std::find_if(peers.begin(), peers.end(), [&](const Peer& p) { return p.name == member.name; });
  if (peer == peers.end() || peer->address == member.address) return member.address;
  const Member* me = replica_.table().find(replica_.name(replica_.self()));
  const std::string own = own_address();
  if (me != nullptr && !own.empty() && me->address != own) return peer->address;
  Place& place = places_.try_emplace(member.name, Place{true, now}).first->second;
  const bool silent = !replica_.up(replica_.nodes().index(member.name), now);
  if (silent && now - place.since >= kTry) place = {!place.as_asked, now};
  return place.as_asked ? peer->address : member.address;
}

// The table says that this node is elsewhere: others must agree on where it is now.
void Membership::tell_address(Turn& turn) {
  const std::string address = own_address();
  const Member* me = replica_.table().find(replica_.name(replica_.self()));
  if (address.empty() || me == nullptr || me->address == address || turn.now - told_address_ < kJoinInterval) return;
  told_address_ = turn.now;
  const Join here{me->name, address, "", voters.disk()};
  for (const NodeIndex node : replica_.others()) replica_.send(turn, node, {}, here);
  on_join(turn, here);
}

// It joins; or it has lost its disk, and all those that it was told of may have left since.
bool Membership::takes_any_cluster(Instant now) const {
  constexpr Duration kLongAlone = std::chrono::seconds(5);
  const RoutingTable& table = replica_.table();
  if (table.epoch != 1 || !table.cluster.is_null()) return table.epoch == 0;
  const std::vector<NodeIndex>& others = replica_.others();
  return now - replica_.counters.since > kLongAlone &&
         std::none_of(others.begin(), others.end(), [&](NodeIndex node) { return replica_.liveness.hears(node, now); });
}

// To all members; to those that have left as long as they are heard, so that they can be told; to the contacts of a
// node that joins.
void Membership::refresh_links(Turn& turn) {
  Links links;
  const RoutingTable& table = replica_.table();
  links.known.self = {table.cluster, voters.disk(), own_address(), takes_any_cluster(turn.now)};
  for (const Member& member : table.members) {
    const NodeIndex node = replica_.nodes().index(member.name);
    if (node == replica_.self() || member.address.empty()) continue;
    const std::string address = expected_at(member, turn.now);
    const bool counts = member.before() || member.after();
    if (counts) links.known.members[member.name] = address;
    if ((counts && replica_.member()) || replica_.liveness.hears(node, turn.now)) {
      links.to.emplace_back(member.name, address);
    }
  }
  if (table.epoch == 0) {
    for (const std::string& contact : replica_.options().join) links.to.emplace_back(contact, contact);
  }
  if (links_ && links_->to == links.to && links_->known == links.known) return;
  links_ = links;
  turn.effects.push_back(std::move(links));
}

// ---- Changes

bool Membership::done(Instant now) const {
  if (!transfer_.done(now)) return false;
  return !replica_.leaving() || (replica_.hints.empty() && misplaced_.slots() == 0);
}

// Have all who take part said that they are done?
bool Membership::may_finish(Instant now) const {
  const std::vector<Member>& members = replica_.table().members;
  return std::all_of(members.begin(), members.end(), [&](const Member& member) {
    return !takes_part(member) || is_done(replica_.nodes().index(member.name), now);
  });
}

bool Membership::takes_part(const Member& member) const {
  return transfer_.gaining().count(replica_.nodes().index(member.name)) > 0 || member.state == Member::State::kLeaving;
}

bool Membership::is_done(NodeIndex node, Instant now) const {
  if (node == replica_.self()) return done(now);
  const auto said = done_.find(node);
  return said != done_.end() && said->second;
}

void Membership::tick(Turn& turn) {
  refresh_links(turn);
  if (replica_.table().epoch == 0) {
    if (!voters.name_is_stored()) return;
    if (turn.now - asked_to_join_ < kJoinInterval && asked_to_join_.count() > 0) return;
    asked_to_join_ = turn.now;
    const Options& options = replica_.options();
    // The next one each time: any may be down, or have left since.
    replica_.send(turn, replica_.contacts()[next_contact_++ % replica_.contacts().size()], {},
                  Join{options.name, options.address, options.replaces, voters.disk()});
    return;
  }
  paxos.tick(turn);
  if (!replica_.member()) return;
  remind_the_silent(turn);
  tell_address(turn);
  look_after_votes(turn);
  look_after_wishes(turn);
  if (paxos.proposing() || !proposes_for_all(turn.now)) return;
  const RoutingTable& table = replica_.table();
  if (table.in_transition()) {
    if (may_finish(turn.now)) paxos.propose(turn, finished(table));
  } else if (table.cluster.is_null() && voters.votes() && introductions.not_at_one().empty()) {
    paxos.propose(turn, named(table, replica_.incarnation()));
  }
}

// The first member that is up does.
bool Membership::proposes_for_all(Instant now) const {
  const std::vector<Member>& members = replica_.table().members;
  const auto first = std::find_if(members.begin(), members.end(), [&](const Member& member) {
    return member.before() && replica_.up(replica_.nodes().index(member.name), now);
  });
  return first != members.end() && first->name == replica_.name(replica_.self());
}

void Membership::on_join(Turn& turn, const Join& wish) {
  if (replica_.table().epoch == 0 || !replica_.member()) return;
  Change change{Change::Kind::kJoin, wish.name, wish.address, wish.replaces};
  change.disk = wish.disk;
  const NodeIndex node = replica_.nodes().index(wish.name);
  change.moved = node == replica_.self() ||
                 (node != Directory::kNobody && !wish.disk.is_null() && introductions.disk_of(node) == wish.disk);
  if (std::string why = why_not(change, turn.now); !why.empty()) return refuse(turn, wish.name + ": " + why);
  auto known = std::find_if(wishes_.begin(), wishes_.end(), [&](const Wish& w) { return w.change == change; });
  if (known == wishes_.end()) known = wishes_.insert(known, Wish{std::move(change), std::nullopt, {}});
  known->until = std::max(known->until, turn.now + kJoinPatience);
  look_after_wishes(turn);
}

// What the table alone does not tell: nobody takes the place, or the address, of a member that lives.
std::string Membership::why_not(const Change& change, Instant now) const {
  const auto lives = [&](const std::string& name) {
    const Member* member = replica_.table().find(name);
    return member != nullptr && member->before() && member->after() && replica_.up(replica_.nodes().index(name), now);
  };
  if (!change.replaces.empty() && change.replaces != change.name && lives(change.replaces)) {
    return change.replaces + " is up, and cannot be replaced: ADMIN LEAVE " + change.replaces +
           " lets it hand its data over first";
  }
  return "";
}

void Membership::refuse(Turn& turn, std::string why) {
  if (refused_ == why) return;
  refused_ = std::move(why);
  turn.effects.push_back(LogLine{"refused: " + refused_});
}

void Membership::reply(Turn& turn, const Wish& wish, std::string resp) const {
  if (wish.asker) turn.effects.push_back(Reply{wish.asker->first, wish.asker->second, std::move(resp)});
}

// Its own: it asks for one if it has none. And those of the dead, which a new cluster does not wait for.
void Membership::look_after_votes(Turn& turn) {
  Change renewal;
  renewal.kind = Change::Kind::kRenew;
  renewal.name = replica_.name(replica_.self());
  renewal.disk = voters.disk();
  const auto asked = [&](const Wish& wish) { return wish.change == renewal; };
  if (voters.must_be_named() && std::none_of(wishes_.begin(), wishes_.end(), asked)) {
    wishes_.push_back({std::move(renewal), std::nullopt, turn.now + kCommandPatience});
  }
  std::vector<std::string> dead;
  for (const Wish& wish : wishes_) {
    if (wish.change.kind == Change::Kind::kRemove) dead.push_back(wish.change.name);
    if (!wish.change.replaces.empty()) dead.push_back(wish.change.replaces);
  }
  voters.give_up(turn, std::move(dead));
}

// Each wish is fulfilled, impossible, out of time, or proposed in its turn.
void Membership::look_after_wishes(Turn& turn) {
  for (auto wish = wishes_.begin(); wish != wishes_.end();) {
    Step step = next_step(replica_.table(), wish->change);
    if (step.kind == Step::Kind::kChange && !paxos.proposing()) paxos.propose(turn, assigned(step));
    const bool hurries = replica_.hooks.planted(Bug::kJoinLosesRange) && wish->change.kind == Change::Kind::kJoin;
    if (step.kind == Step::Kind::kWait && hurries && !paxos.proposing()) {
      paxos.propose(turn, finished(replica_.table()));
    }
    std::string resp;
    if (step.kind == Step::Kind::kDone) {
      resp::status(resp, "OK");
      // A member that asks again has lost its disk, or has not heard: it must be told.
      const NodeIndex node = replica_.nodes().index(wish->change.name);
      if (!wish->asker && node != Directory::kNobody) tell_table(turn, node);
    } else if (step.kind == Step::Kind::kRefused) {
      if (!wish->asker) refuse(turn, wish->change.name + ": " + step.text);
      resp = refusal_reply(Error::Kind::kBadRequest, step.text);
    } else if (turn.now >= wish->until) {
      const std::string under_way = describe_change(replica_.table());
      resp = refusal_reply(Error::Kind::kTimeout,
                           "it may still come to pass that " + describe(wish->change) + "; " +
                               (under_way.empty() ? "no majority of the members has agreed" : "now " + under_way));
    }
    if (resp.empty()) {
      ++wish;
    } else {
      reply(turn, *wish, std::move(resp));
      wish = wishes_.erase(wish);
    }
  }
}

void Membership::command(Turn& turn, ClientId client, uint64_t ticket, const Words& words) {
  const auto answer = [&](std::string resp) { turn.effects.push_back(Reply{client, ticket, std::move(resp)}); };
  const std::string what = words.size() > 1 ? to_upper(words[1]) : "";
  const size_t count = words.size();
  Change change;
  if (what == "JOIN" && (count == 4 || (count == 6 && to_upper(words[4]) == "REPLACE"))) {
    if (const auto good = good_name(words[2]); !good) {
      return answer(refusal_reply(Error::Kind::kBadRequest, good.error()));
    }
    if (words[3].find(':') == std::string::npos) {
      return answer(refusal_reply(Error::Kind::kBadRequest, "'" + words[3] + "' is not ip:port"));
    }
    change = {Change::Kind::kJoin, words[2], words[3], count == 6 ? words[5] : ""};
    const Member* member = replica_.table().find(words[2]);
    change.moved = member != nullptr && member->after() && !replica_.up(replica_.nodes().index(words[2]), turn.now);
    if (std::string why = why_not(change, turn.now); !why.empty()) {
      return answer(refusal_reply(Error::Kind::kBadRequest, std::move(why)));
    }
  } else if (what == "LEAVE" && count <= 3) {
    change = {Change::Kind::kLeave, count == 3 ? words[2] : replica_.name(replica_.self()), "", ""};
  } else if (what == "REMOVE" && count == 3) {
    change = {Change::Kind::kRemove, words[2], "", ""};
    const NodeIndex node = replica_.nodes().index(words[2]);
    const Member* member = replica_.table().find(words[2]);
    if (member != nullptr && member->before() && member->after() && replica_.up(node, turn.now)) {
      return answer(refusal_reply(Error::Kind::kBadRequest,
                                  words[2] + " is up: ADMIN LEAVE " + words[2] + " lets it hand its data over first"));
    }
  } else if (what == "QUORUMS" && count == 5) {
    const auto number = [&](size_t word) {
      return static_cast<int>(std::clamp<int64_t>(parse_integer(words[word]).value_or(0), 0, kSlots));
    };
    change.kind = Change::Kind::kQuorums;
    change.quorums = {number(2), number(3), number(4)};
  } else if (what == "REBALANCE" && count <= 3) {
    const std::optional<int64_t> most = count == 3 ? parse_integer(words[2]) : kRangesAtOnce;
    if (!most || *most < 1 || *most > kSlots) {
      return answer(
          refusal_reply(Error::Kind::kBadRequest, "ADMIN REBALANCE moves 1 to " + std::to_string(kSlots) + " ranges"));
    }
    change.kind = Change::Kind::kMove;
    change.points = rebalanced(replica_.table(), busy(), static_cast<size_t>(*most));
    change.epoch = replica_.table().epoch;
  } else {
    return answer(refusal_reply(Error::Kind::kBadRequest, kUsage));
  }
  if (!replica_.member()) {
    return answer(refusal_reply(Error::Kind::kUnavailable, "this node is no member of a cluster"));
  }
  wishes_.push_back({std::move(change), std::pair(client, ticket), turn.now + kCommandPatience});
  look_after_wishes(turn);
}

// Requests a second that each member deals with, as gossip tells it.
std::vector<uint64_t> Membership::busy() const {
  std::vector<uint64_t> busy;
  for (const Member& member : replica_.table().members) {
    const Profile* profile = replica_.profiles.of(member.name);
    busy.push_back(profile == nullptr ? 0 : profile->load.ops + profile->load.served);
  }
  return busy;
}

// Those without whom a change, or the name of the cluster, does not get on.
std::string Membership::waits_for(Instant now) const {
  const RoutingTable& table = replica_.table();
  std::vector<std::string> names, down;
  size_t voters_count = 0;
  for (const Member& member : table.members) {
    const NodeIndex node = replica_.nodes().index(member.name);
    if (member.before()) {
      ++voters_count;
      if (!replica_.up(node, now)) down.push_back(member.name);
    }
    if (table.in_transition() && takes_part(member) && !is_done(node, now)) names.push_back(member.name);
  }
  if (table.epoch > 0 && table.cluster.is_null()) names = introductions.not_at_one();
  if (2 * (voters_count - down.size()) <= voters_count) {
    for (const std::string& name : down) {
      if (!contains(names, name)) names.push_back(name);
    }
  }
  return joined(names);
}

std::string Membership::status(Instant now) const {
  const RoutingTable& table = replica_.table();
  std::vector<std::string> fields = {"epoch", std::to_string(table.epoch), "change", describe_change(table)};
  std::string waiting, members;
  for (const Wish& wish : wishes_) {
    if (next_step(table, wish.change).kind != Step::Kind::kWait) continue;
    waiting += (waiting.empty() ? "" : ", ") + describe(wish.change);
  }
  for (const Member& member : table.members) {
    static constexpr const char* kNames[] = {"member", "joining", "leaving", "lost", "left"};
    members += (members.empty() ? "" : ",") + member.name + "=" + kNames[static_cast<size_t>(member.state)];
  }
  fields.insert(fields.end(), {"members",        members,
                               "waiting",        waiting,
                               "refused",        refused_,
                               "done",           done(now) ? "yes" : "no",
                               "votes",          voters.votes() ? "yes" : "no",
                               "slots-to-fetch", std::to_string(transfer_.slots_left()),
                               "slots-to-drop",  std::to_string(misplaced_.slots()),
                               "digest",         digest_of(table),
                               "cluster",        table.cluster.to_string(),
                               "waits-for",      waits_for(now)});
  std::string resp;
  resp::words(resp, fields);
  return resp;
}

}  // namespace node
