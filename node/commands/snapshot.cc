#include "node/commands/snapshot.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "node/base/contains.h"
#include "node/wire/command.h"
#include "node/wire/replies.h"
#include "node/wire/resp.h"

namespace node {

namespace {

constexpr size_t kPageBytes = 1u << 20;
constexpr size_t kMaxRestoredBytes = resp::RespReader::Limits{}.max_word_bytes;

struct SnapshotCursor {
  uint64_t epoch = 0;
  uint64_t time_ms = 0;  // the snapshot has all writes that were acknowledged before; 0: it is this node's own copy
  std::string key;       // the storage key at which the page begins

  std::string encode() const {
    std::string bytes;
    Writer(bytes).fixed128(epoch, time_ms);
    return to_hex(bytes + key);
  }
  static std::optional<SnapshotCursor> decode(const std::string& text) {
    const std::string bytes = from_hex(text);
    Reader r(bytes);
    const uint64_t epoch = r.fixed64(), time_ms = r.fixed64();
    if (r.left() < 2) return std::nullopt;
    return SnapshotCursor{epoch, time_ms, std::string(r.position(), r.left())};
  }
};

// Returns encoded records whose merge is `record`, each small enough for one request if that is possible.
std::vector<std::string> pieces_of(const Record& record) {
  constexpr size_t kMaxEntryBytes = 64;  // of an encoded run, tally or claim
  std::vector<std::string> pieces;
  Record piece;
  size_t bytes = 0;
  const auto make_room = [&](size_t more) {
    if (bytes > 0 && bytes + more > kMaxRestoredBytes) {
      pieces.push_back(std::exchange(piece, {}).encode());
      bytes = 0;
    }
    bytes += more;
  };
  const Context superseded = record.superseded();
  for (const Context::Run& run : superseded.runs()) {
    make_room(kMaxEntryBytes);
    piece.context.add(run);
  }
  for (const Sibling& sibling : record.siblings) {
    Record alone;
    alone.put(sibling);
    make_room(alone.encode().size());
    piece.put(sibling);
  }
  for (const Tally& tally : record.tallies) {
    make_room(kMaxEntryBytes);
    piece.put(tally);
  }
  if (!record.linear.empty()) make_room(kMaxRestoredBytes);
  piece.linear = {record.linear.tag, record.linear.value, {}};
  for (const Claim& claim : record.linear.claims) {
    make_room(kMaxEntryBytes);
    piece.linear.tag.counter = 1;  // the lowest tag, which replaces no value
    piece.linear.claims.push_back(claim);
  }
  pieces.push_back(piece.encode());
  return pieces;
}

// Appends the requests that restore a record. Returns false if RESTORE could not take it.
bool put_restores(std::string& requests, const std::string& key, std::string_view record, uint64_t time_ms) {
  const bool fits = record.size() <= kMaxRestoredBytes;
  for (std::string& piece : fits ? std::vector{std::string(record)} : pieces_of(Record::decoded(record))) {
    if (piece.size() > kMaxRestoredBytes) return false;
    Words words = {"RESTORE", key, std::move(piece)};
    if (time_ms > 0) words.insert(words.end(), {"AT", std::to_string(time_ms)});
    resp::words(requests, words);
  }
  return true;
}

std::string no_snapshot(const std::string& why) { return error_reply(Error{Error::Kind::kUnavailable, why}); }

// While slots move, their old owners answer for them.
bool answers_for(const Replica& replica, const Placement& placement) {
  return contains(placement.owners.front(), replica.self());
}

// Why this node's records may not be those that it should have, or an empty string.
std::string why_incomplete(const Replica& replica) {
  const Member* me = replica.table().find(replica.name(replica.self()));
  if (me == nullptr || !me->before()) return "this node is not a full member of a cluster, so it has no snapshot";
  return replica.guard.complete ? "" : "this node is filling its disk, so its snapshot would be incomplete";
}

std::string snapshot_page(const Replica& replica, const SnapshotCursor& cursor, Slot last) {
  const bool own_copy = cursor.time_ms == 0;
  if (const std::string why = own_copy ? "" : why_incomplete(replica); !why.empty()) return no_snapshot(why);
  if (!own_copy && cursor.epoch != replica.table().epoch) {
    return no_snapshot("the routing table has changed during this snapshot: begin again with cursor 0");
  }
  std::string next = "0", requests, too_big;
  replica.records.tree().each_from(cursor.key, [&](const Tree::Item& item) {
    const Slot slot = slot_of_storage_key(item.key);
    if (slot > last) return false;
    if (!own_copy && !answers_for(replica, replica.layout().at(slot))) return true;  // such a copy may be outdated
    if (requests.size() >= kPageBytes) {
      next = SnapshotCursor{cursor.epoch, cursor.time_ms, std::string(item.key)}.encode();
      return false;
    }
    const std::string key = key_of_storage_key(item.key);
    if (!put_restores(requests, key, item.bytes, cursor.time_ms)) too_big = key;
    return too_big.empty();
  });
  if (!too_big.empty()) {
    return error_reply(Error{Error::Kind::kTooBig, "one version of " + too_big + " exceeds the " +
                                                       std::to_string(kMaxRestoredBytes) + " bytes of a RESTORE"});
  }
  std::string resp;
  resp::array(resp, 3);
  resp::bulk(resp, next);
  resp::bulk(resp, requests);
  resp::array(resp, 0);
  return resp;
}

}  // namespace

void Snapshots::command(Turn& turn, const Words& words, bool own_copy, Answer answer) {
  const std::optional<int64_t> first = parse_integer(words[1]), last = parse_integer(words[2]);
  if (!first || !last || *first < 0 || *first > *last || *last >= kSlots) {
    return answer(turn,
                  error_reply("SNAPSHOT takes the first and the last slot, of 0 to " + std::to_string(kSlots - 1)));
  }
  const auto first_slot = static_cast<Slot>(*first), last_slot = static_cast<Slot>(*last);
  if (words[3] != "0") {
    const std::optional<SnapshotCursor> cursor = SnapshotCursor::decode(words[3]);
    answer(turn, cursor ? snapshot_page(replica_, *cursor, last_slot) : error_reply("not a cursor: begin with 0"));
  } else if (own_copy) {
    answer(turn, snapshot_page(replica_, {0, 0, storage_key(first_slot, "")}, last_slot));
  } else {
    waiting_.push_back(
        {first_slot, last_slot, static_cast<uint64_t>(std::max<int64_t>(turn.wall_ms(), 1)), std::move(answer)});
    advance(turn);
  }
}

void Snapshots::advance(Turn& turn) {
  for (; !waiting_.empty(); waiting_.pop_front()) {
    const Waiting& request = waiting_.front();
    std::string why = introductions_.why_not_serving(turn.now);
    if (why.empty()) why = why_incomplete(replica_);
    if (why.empty()) {
      if (epoch_ != replica_.table().epoch) begin_with_hints(turn.now);
      if (is_fetching(turn, request)) return;
      if (!hints_missing_ && has_fetched_enough(request)) {
        go_on_with_records(turn.now, request);
        if (is_fetching(turn, request)) return;
      }
      if (!has_fetched_enough(request)) why = "too few other members have answered, so this snapshot could lack writes";
    }
    const SnapshotCursor start{epoch_, request.asked_ms, storage_key(request.first, "")};
    request.answer(turn, why.empty() ? snapshot_page(replica_, start, request.last) : no_snapshot(why));
    fetcher.sources.clear();
    epoch_ = 0;
  }
}

void Snapshots::begin_with_hints(Instant now) {
  epoch_ = replica_.table().epoch;
  hints_missing_.reset();
  renew_patience(now);
  fetcher.sources.clear();
  const Fetcher::Source all_hints{.slots = {0}, .hints = true};
  for (const NodeIndex member : replica_.others()) {
    if (!replica_.lost(member)) fetcher.sources[member] = all_hints;
  }
  if (replica_.hints.size() > 0) fetcher.sources[replica_.self()] = all_hints;
}

void Snapshots::go_on_with_records(Instant now, const Waiting& request) {
  hints_missing_ = silent_members();
  renew_patience(now);
  fetcher.sources.clear();
  for (Slot slot = request.first; slot <= request.last; ++slot) {
    const Placement& placement = replica_.layout().at(slot);
    if (!answers_for(replica_, placement)) continue;
    for (const NodeIndex home : placement.owners.front()) {
      if (home != replica_.self() && !replica_.lost(home)) fetcher.sources[home].slots.push_back(slot);
    }
  }
}

// Advances the fetcher, and returns whether to wait for it.
bool Snapshots::is_fetching(Turn& turn, const Waiting& request) {
  fetcher.pump(turn);
  for (const auto& [node, source] : fetcher.sources) {
    if (source.question > newest_question_) renew_patience(turn.now);
    newest_question_ = std::max(newest_question_, source.question);
  }
  return turn.now < gives_up_at_ && (fetcher.is_busy(turn.now) || !has_fetched_enough(request));
}

void Snapshots::renew_patience(Instant now) {
  gives_up_at_ = std::max(now, replica_.former_life_over) + replica_.options().request_timeout;
}

// The members that have not given all that they were asked for.
std::set<NodeIndex> Snapshots::silent_members() const {
  std::set<NodeIndex> silent = hints_missing_.value_or(std::set<NodeIndex>());
  for (const auto& [node, source] : fetcher.sources) {
    if (!source.finished()) silent.insert(node);
  }
  return silent;
}

bool Snapshots::has_fetched_enough(const Waiting& request) const {
  const RoutingTable& table = replica_.table();
  const auto r = static_cast<size_t>(table.read_quorum), w = static_cast<size_t>(table.write_quorum);
  if (silent_members().size() >= w) return false;  // a sloppy write may be on any W members
  if (!hints_missing_) return true;
  const ReadGuard::Read read{.for_peer = !replica_.others().empty(),
                             .witnesses = ReadGuard::witnesses_for(r, w, static_cast<size_t>(table.replicas))};
  return std::ranges::all_of(replica_.layout().placements(), [&](const Placement& placement) {
    if (placement.end <= request.first || placement.begin > request.last) return true;
    if (!answers_for(replica_, placement)) return true;
    size_t asked = 0, fetched = 0;
    for (const NodeIndex home : placement.owners.front()) {
      const auto source = fetcher.sources.find(home);
      asked += source != fetcher.sources.end();
      fetched += source != fetcher.sources.end() && source->second.finished();
    }
    // A write is on W homes, or in MODE lin on a majority. So one of these others has it, unless this node does.
    const size_t homes = placement.owners.front().size(), others = homes - std::min(w, homes / 2 + 1);
    return fetched >= std::min(others, asked) && replica_.guard.allows(placement, read);
  });
}

}  // namespace node
