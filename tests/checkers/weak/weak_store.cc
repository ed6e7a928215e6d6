#include "tests/checkers/weak/weak_store.h"

#include <algorithm>

#include "tests/checkers/scenario.h"

namespace weak {

using checkers::Guarantees;
using checkers::List;
using checkers::Map;
using checkers::Value;
using namespace std::chrono_literals;

Guarantees Design::declaration() const {
  Guarantees declared;
  if (has_fresh_reads()) declared.order = Guarantees::Order::kReadAfterWrite;
  declared.survives_lost_disks = 0;
  if (copies < nodes) declared.copies = static_cast<int>(copies);
  if (whole_seconds) declared.clock_error = 1s + Guarantees::kNtpError;
  if (resolution == Resolution::kUnion) declared.merge = "union";
  if (has_timestamps() && has_items()) declared.merge = "last-write-wins";
  declared.last_write_wins = has_timestamps() && !has_items();
  declared.logical_clocks = declared.last_write_wins && resolution == Resolution::kVersions;
  return declared;
}

void Timeline::pass(Nanos time) {
  const Nanos end = now_ + time;
  while (!due_.empty() && due_.begin()->first <= end) {
    const auto next = due_.extract(due_.begin());
    now_ = next.key();
    next.mapped()();
  }
  now_ = end;
}

// Replication and caches each get half of the time to settle.
Store::Store(const Design& design, Timeline& time, workloads::Random& random)
    : design_(design), time_(time), random_(random), max_lag_(up_to(kSettle / 2, random)), nodes_(design.nodes) {
  for (Node& node : nodes_) node.clock_offset = 1h + up_to(Guarantees::kNtpError, random);
  if (design.bug == Bug::kClockBeyondItsError) nodes_.front().clock_offset -= 3s;
}

bool Store::is_replica(const std::string& key, size_t node) const {
  return (static_cast<size_t>(key.back()) + node) % design_.nodes < design_.copies;
}

size_t Store::coordinator(size_t node) {
  const size_t other = random_.below(design_.nodes);
  return design_.forwards && reaches(node, other) ? other : node;
}

std::vector<size_t> Store::replicas_to_ask(const std::string& key, size_t node) {
  const size_t needed = design_.quorums ? design_.copies / 2 + 1 : 1, first = random_.below(design_.nodes);
  std::vector<size_t> asked;
  if (is_replica(key, node)) asked.push_back(node);
  for (size_t i = 0; i < design_.nodes && asked.size() < needed; ++i) {
    const size_t other = (first + i) % design_.nodes;
    if (other != node && is_replica(key, other) && reaches(node, other)) asked.push_back(other);
  }
  if (asked.size() == needed) return asked;
  return design_.stand_ins ? std::vector{node} : std::vector<size_t>{};
}

// Also repairs the copies of these nodes.
Store::Copy Store::merge(const std::string& key, const std::vector<size_t>& nodes) {
  Copy all;
  for (const size_t node : nodes) all.merge(nodes_[node].copies[key]);
  for (const size_t node : nodes) nodes_[node].copies[key] = all;
  return all;
}

void Store::spread(const std::string& key, size_t from) {
  for (size_t to = 0; to < design_.nodes; ++to) {
    if (to == from || !is_replica(key, to)) continue;
    time_.after(up_to(max_lag_, random_), [=, this] {
      if (reaches(from, to)) nodes_[to].copies[key].merge(Copy(nodes_[from].copies[key]));
    });
  }
}

void Store::heal() {
  one_side_ = 0;
  if (design_.read_repair_only) return;
  for (size_t node = 0; node < design_.nodes; ++node) {
    for (const auto& [key, copy] : nodes_[node].copies) spread(key, node);
  }
}

void Store::cut_power() {
  for (Node& node : nodes_) {
    node.cache.clear();
    for (auto& [key, copy] : node.copies) {
      std::erase_if(copy, [this](size_t id) {
        return design_.bug == Bug::kNoSync ? time_.now() - versions_[id].written < 1s
                                           : design_.bug == Bug::kRemovalsNotLogged && versions_[id].is_removal;
      });
    }
  }
}

// The nodes that have the tombstone forget it, and all that it hides.
void Store::purge(const std::string& key, size_t tombstone) {
  const Version& removal = versions_[tombstone];
  const auto is_hidden = [&](size_t id) {
    const Version& each = versions_[id];
    return design_.has_timestamps() ? each.stamp <= removal.stamp
                                    : !each.entries.empty() && removal.removed.contains(each.entries.begin()->first);
  };
  for (Node& node : nodes_) {
    if (node.copies[key].erase(tombstone) > 0) std::erase_if(node.copies[key], is_hidden);
  }
}

int64_t Store::stamp(const std::string& key, size_t node, const Copy& seen) {
  if (design_.bug == Bug::kOwnVersionsOnly) return ++nodes_[node].writes[key];
  int64_t next = 1;
  for (const size_t id : seen) next = std::max(next, versions_[id].stamp + 1);
  if (design_.resolution == Resolution::kVersions) return next;
  Nanos wall = time_.now() + nodes_[node].clock_offset;
  if (design_.whole_seconds) wall -= wall % 1s;
  return design_.resolution == Resolution::kHybridClock ? std::max(next, wall.count()) : wall.count();
}

Store::Entries Store::resolve(const Copy& copy) const {
  if (copy.empty()) return {};
  if (design_.has_timestamps()) {  // of equal timestamps, the earlier write wins
    const auto loses = [this](int64_t a, int64_t b) {
      return design_.bug == Bug::kVersionsComparedAsText ? std::to_string(a) < std::to_string(b) : a < b;
    };
    return versions_[std::ranges::max(copy, loses, [this](size_t id) { return versions_[id].stamp; })].entries;
  }
  Entries entries;
  Copy replaced;
  for (auto id = copy.rbegin(); id != copy.rend(); ++id) {
    if (replaced.contains(*id)) continue;
    entries.merge(Entries(versions_[*id].entries));
    replaced.merge(Copy(versions_[*id].base));
  }
  for (const size_t id : copy) {
    for (const std::string& tag : versions_[id].removed) entries.erase(tag);
  }
  return entries;
}

Value Store::as_answer(const Entries& entries) const {
  int64_t sum = 0;
  std::map<std::string, checkers::Line> by_name;
  for (const auto& [tag, value] : entries) {
    sum += value.integer();
    const std::string name = value["item"].string() + value["member"].string() + value.string();
    by_name[name].item = name;
    by_name[name].tags.emplace_back(tag, value["quantity"].integer());
  }
  if (design_.workload == "counter") return sum;
  List answer;
  for (const auto& [name, line] : by_name) {
    answer.push_back(design_.workload == "cart"  ? checkers::cart({line}).list().front()
                     : design_.workload == "set" ? Value(Map{{"member", name}})
                                                 : Value(name));
  }
  return answer;
}

std::optional<Value> Store::read(const std::string& key, size_t node) {
  auto& [expiry, copy] = nodes_[node].cache[key];
  if (!design_.caches || expiry <= time_.now()) {
    std::vector<size_t> asked = replicas_to_ask(key, coordinator(node));
    if (asked.empty()) return std::nullopt;
    if (design_.bug == Bug::kReadsOneReplica) asked.erase(asked.begin() + 1, asked.end());
    copy = merge(key, asked);
    expiry = time_.now() + (design_.bug == Bug::kCacheOutlivesSettleTime ? 5 * kSettle : up_to(kSettle / 2, random_));
  }
  return as_answer(resolve(copy));
}

std::optional<List> Store::write(const workloads::Operation& operation, size_t node) {
  node = coordinator(node);
  const std::string& key = operation.key;
  const std::vector<size_t> asked = replicas_to_ask(key, node);
  if (asked.empty()) return std::nullopt;
  // Only a register with timestamps can be written by a node that knows nothing of it.
  const bool is_blind = operation.plain && !(operation.f == "delete" && design_.skips_absent);
  const bool is_local = design_.local_base && (asked.front() == node || is_blind);
  const Copy base = merge(key, is_local ? std::vector{node} : asked);
  const bool removes = operation.f == "remove" || operation.f == "delete";

  Version next{
      .entries = resolve(base), .stamp = stamp(key, node, base), .written = time_.now(), .is_removal = removes};
  std::set<std::string> replaced(operation.observed.begin(), operation.observed.end());
  for (const auto& [tag, value] : next.entries) {
    const bool is_named = value["item"] == operation.value["item"] && value["member"] == operation.value["member"];
    if (operation.f == "write" || (removes && !operation.has_observed && is_named)) replaced.insert(tag);
    if (design_.bug == (removes ? Bug::kRemovalEmpties : Bug::kAdditionReplacesAll)) next.removed.insert(tag);
  }
  if (design_.skips_absent && operation.f == "delete" && replaced.empty()) return List{};
  if (design_.bug != Bug::kRemovalIgnored || !removes) next.removed.insert(replaced.begin(), replaced.end());
  if (design_.resolution == Resolution::kKeepAll) {
    next.entries.clear();
  } else {
    for (const std::string& tag : std::exchange(next.removed, {})) next.entries.erase(tag);
    next.base = base;
  }
  const std::string tag = operation.value.is_int() ? std::to_string(versions_.size())
                                                   : operation.value["tag"].string() + operation.value.string();
  if (!removes) next.entries[tag] = operation.value;
  if (design_.bug == Bug::kCountsTwice && random_.chance(10)) next.entries[tag + " again"] = operation.value;

  if (design_.bug != Bug::kDropsSomeWrites || !random_.chance(20)) {
    nodes_[asked.front()].copies[key].insert(versions_.size());
    if (design_.bug == Bug::kPurgesTombstones && removes)
      time_.after(kSettle / 2 + 1ms, [this, key, id = versions_.size()] { purge(key, id); });
    versions_.push_back(std::move(next));
    merge(key, asked);
    spread(key, asked.front());
  }
  return List(replaced.begin(), replaced.end());
}

}  // namespace weak
