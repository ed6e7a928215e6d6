#include "harness/dynamo/simulation/steady_cluster.h"

#include <algorithm>
#include <charconv>
#include <span>
#include <utility>

#include "node/antientropy/reaper.h"

namespace harness::sim {

void SteadyCluster::on_start(const node::Options& options) {
  // A planted bug is there to show what clients suffer from it.
  has_ended_ |= !started_.insert(options.name).second || options.non_expanding || options.bug != node::Bug::kNone;
  is_linearizable_ |= options.mode == node::Mode::kLin;
  const bool waits =
      options.repair_first && options.rare_paths == 0 && !is_linearizable_;  // a rare path skips the wait
  repair_wait_ = waits ? std::min(repair_wait_, options.hint_timeout) : node::Duration(0);
}

SteadyCluster::Before SteadyCluster::on_request(const node::Words& request, node::Instant now) const {
  if (!is_steady() || repair_wait_ == node::Duration(0) || request.size() < 2 ||
      node::access_of(request, node::Mode::kStrict) != node::Access::kRead)
    return {};
  const node::StoredKey key = node::StoredKey::of(request[1]);
  const auto record_of = [&](int home) {
    const std::string* record = disk_of_(home).find(node::Table::kRecords, key.bytes);
    return record == nullptr ? std::string_view() : *record;
  };
  const std::vector<int> homes = quorums_.owners_of(key);
  Before before{now};
  if (std::ranges::adjacent_find(homes, std::not_equal_to(), record_of) == homes.end()) return before;
  for (const int home : homes) before.records[home] = record_of(home);
  return before;
}

void SteadyCluster::on_answer(int node, const node::Words& request, const std::string& reply, const Before& before,
                              node::Instant now) {
  if (before.records.empty() || !is_steady() || now - before.time >= repair_wait_) return;
  size_t r = 0;
  const std::string_view quorum = meta_field(reply, "\r\nr\r\n$");
  std::from_chars(quorum.data(), quorum.data() + quorum.size(), r);
  std::vector<int> answered;  // in the order of arrival
  for (std::string_view acks = meta_field(reply, "\r\nacks\r\n$"); !acks.empty();) {
    const std::string_view name = acks.substr(0, acks.find(','));
    answered.push_back(static_cast<int>(std::ranges::find(nodes_, name) - nodes_.begin()));
    acks.remove_prefix(std::min(acks.size(), name.size() + 1));
  }
  r = std::min(r, answered.size());
  const node::StoredKey key = node::StoredKey::of(request[1]);
  for (const int source : std::span(answered).first(r)) {
    if (!before.records.contains(source)) continue;
    const std::string& record = before.records.at(source);
    if (record.empty() || node::is_tombstone(record)) continue;  // a tombstone may have been erased since
    const auto is_repaired = [&](int each) {                     // fallbacks get no repair
      return !before.records.contains(each) || quorums_.has_on_disk(each, key, record);
    };
    if (std::cmp_less(std::ranges::count_if(answered, is_repaired), r))
      return broke_(node, "answered a read before it had repaired a stale replica of its quorum");
  }
}

void SteadyCluster::on_copy(int from, const Audit::Copy& copy) {
  constexpr size_t kMaxTags = 1 << 16;
  node::Record record;
  if (!is_linearizable_ || !is_steady() || !node::Record::decode(copy.delta, record)) return;
  if (tags_.size() >= kMaxTags) tags_.clear();
  for (const node::Claim& claim : record.linear.claims) {
    if (tags_.try_emplace({copy.key, claim.session, claim.seq}, claim.tag).first->second != claim.tag)
      broke_(from, "gave two attempts of one linearizable write different tags, so it can take effect twice");
  }
}

}  // namespace harness::sim
