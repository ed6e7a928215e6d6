// The live checker for carts and sets. It checks three rules, where a strict read is one with a strict quorum:
// - A read may show only additions that were attempted and did not fail.
// - A strict read must show every addition acknowledged before the read began, unless a removal may have deleted it.
// - A strict read must not show an addition whose removal was acknowledged before the read began.
//
// While a removal without a causal context is open, the checker assumes that it may delete any addition of its item.
//
// Each addition has a tag `session:n`, where each session counts n from 1 without gaps. The checker remembers:
// - per session, the last n, and the n of each failed addition;
// - per key, the additions that reads may still show. An addition is forgotten once its removal is acknowledged and
//   all reads that were open at that time have ended.
#include <algorithm>
#include <charconv>
#include <set>
#include <unordered_map>

#include "checkers/datatypes/entries.h"
#include "checkers/datatypes/kind_rules.h"
#include "checkers/explain.h"
#include "checkers/live/live.h"

namespace checkers {
namespace {

// "s4:17" → (s4, 17). The number is 0 if the tag has another form.
std::pair<std::string, int64_t> parse_tag(const std::string& tag) {
  const size_t colon = tag.rfind(':');
  int64_t number = 0;
  if (colon != std::string::npos) std::from_chars(tag.data() + colon + 1, tag.data() + tag.size(), number);
  return {tag.substr(0, colon), number};
}

class LiveCart : public LiveChecker {
 public:
  explicit LiveCart(const TestInfo& test)
      : LiveChecker(test.workload),
        collection_(collection_of(test)),
        replicas_(Promises(test).replicas),
        strict_(Promises(test).quorum_reads.status == Promise::Status::kPromised),
        lossless_(!Promises(test).store.merges_by_time()),
        removals_promised_(Promises(test).returned_items.status == Promise::Status::kPromised) {}

  void begin(const Operation& operation) override;
  void end(const Operation& operation) override;
  void disk_lost() override { lost_ = true; }
  size_t remembered() const override;

 private:
  struct Added {
    std::string item;
    int64_t invoked = 0;
    int64_t acknowledged = kNever;
    int w = 0;
    bool strict = false;
    int64_t hidden_from = kNever;   // the start of the first removal that may have deleted this addition
    int64_t removed_by = kNever;    // the return of the first acknowledged removal that listed this addition's tag
    int removed_w = 0;              // the write quorum W of the removal in `removed_by`
    bool removed_strictly = false;  // whether the removal in `removed_by` was strict
  };
  struct Session {
    int64_t last = 0;
    std::set<int64_t> failed;
  };
  struct Key {
    std::map<std::string, Added> additions;  // the additions, keyed by tag
    std::map<std::string, Session> sessions;
    std::map<int64_t, int64_t> open_reads;  // per process, when its open read began
    // The open removals that have no causal context, keyed by process. Each entry holds the item being removed and the
    // start of the removal.
    std::map<int64_t, std::pair<std::string, int64_t>> looking;
    std::map<std::string, int64_t> hidden_for_good;  // per item: the start of its first removal of unknown outcome
    // Used only for sets. Per member: the latest acknowledgement among its additions that may have been removed.
    std::map<std::string, int64_t> gone_until;
  };

  static void hide(Key& key, Added& added, int64_t from);
  void begin_removal(Key& key, const Operation& removal);
  void end_removal(Key& key, const Operation& removal);
  void judge(const Operation& read, Key& key);
  void judge_missing(const Operation& read, const Key& key, const std::set<std::string>& tags,
                     const std::set<std::string>& items);
  bool may_be_hidden(const Key& key, const Added& added, int64_t until) const;
  void forget(Key& key);
  bool meet(const Operation& read, bool strict, int w) const { return read.strict && strict && read.r + w > replicas_; }

  const Collection collection_;
  const int replicas_;
  const bool strict_;
  const bool lossless_;
  const bool removals_promised_;
  bool lost_ = false;
  std::unordered_map<std::string, Key> keys_;
};

void LiveCart::hide(Key& key, Added& added, int64_t from) {
  added.hidden_from = std::min(added.hidden_from, from);
  int64_t& until = key.gone_until.emplace(added.item, -1).first->second;
  until = std::max(until, added.acknowledged);
}

void LiveCart::begin(const Operation& operation) {
  Key& key = keys_[operation.key()];
  if (operation.is(Op::kRead)) {
    key.open_reads[operation.invocation->process] = operation.invoked;
  } else if (operation.is(Op::kRemove)) {
    begin_removal(key, operation);
  } else {
    const std::string& tag = operation.argument()["tag"].string();
    Added added;
    added.item = item_of(operation.argument()).string();
    added.invoked = operation.invoked;
    if (const auto hidden = key.hidden_for_good.find(added.item); hidden != key.hidden_for_good.end())
      hide(key, added, hidden->second);
    key.additions[tag] = std::move(added);
    const auto [session, number] = parse_tag(tag);
    Session& known = key.sessions[session];
    known.last = std::max(known.last, number);
  }
}

void LiveCart::begin_removal(Key& key, const Operation& removal) {
  const Value& observed = removal.field("observed");
  if (!observed.is_list()) {
    key.looking[removal.invocation->process] = {item_of(removal.argument()).string(), removal.invoked};
    return;
  }
  for (const Value& tag : observed.list()) {
    if (const auto found = key.additions.find(tag.string()); found != key.additions.end())
      hide(key, found->second, removal.invoked);
  }
}

void LiveCart::end_removal(Key& key, const Operation& removal) {
  const Value& removed = removal.result()["removed"];
  for (const Value& tag : removed.list()) {
    const auto found = key.additions.find(tag.string());
    if (found == key.additions.end()) continue;
    hide(key, found->second, removal.invoked);
    if (removal.returned >= found->second.removed_by) continue;
    found->second.removed_by = removal.returned;
    found->second.removed_w = removal.w;
    found->second.removed_strictly = removal.strict;
  }
  const auto looking = key.looking.find(removal.invocation->process);
  if (looking == key.looking.end()) return;
  const std::string item = looking->second.first;
  key.looking.erase(looking);
  if (removal.failed() || (removal.ok() && removed.is_list() && removal.attempts() <= 1)) return;
  for (auto& [tag, added] : key.additions) {
    if (added.item == item) hide(key, added, removal.invoked);
  }
  if (!removal.ok()) {
    int64_t& since = key.hidden_for_good.emplace(item, removal.invoked).first->second;
    since = std::min(since, removal.invoked);
  }
}

void LiveCart::end(const Operation& operation) {
  Key& key = keys_[operation.key()];
  if (operation.is(Op::kRead)) {
    if (operation.ok()) judge(operation, key);
    key.open_reads.erase(operation.invocation->process);
  } else if (operation.is(Op::kRemove)) {
    end_removal(key, operation);
  } else if (const auto found = key.additions.find(operation.argument()["tag"].string());
             found != key.additions.end()) {
    Added& added = found->second;
    if (operation.failed()) {
      const auto [session, number] = parse_tag(found->first);
      key.sessions[session].failed.insert(number);
      key.additions.erase(found);
      return;
    }
    if (operation.ok()) added.acknowledged = operation.returned;
    added.w = operation.w;
    added.strict = operation.strict;
    if (added.hidden_from != kNever) hide(key, added, added.hidden_from);
  }
  forget(key);
}

// True if a removal that began by `until` may have deleted the addition. In a set, a newer addition of the same member
// may replace this one. So the removal of any later or concurrent addition of the member counts too.
bool LiveCart::may_be_hidden(const Key& key, const Added& added, int64_t until) const {
  if (added.hidden_from <= until) return true;
  const auto looks = [&](const std::string& item) {
    return std::any_of(key.looking.begin(), key.looking.end(),
                       [&](const auto& open) { return open.second.first == item; });
  };
  if (looks(added.item)) return true;
  const auto gone = key.gone_until.find(added.item);
  if (collection_ == Collection::kCart || gone == key.gone_until.end()) return false;
  std::vector<const Added*> same;  // the additions of this member, in order of invocation
  for (const auto& [tag, other] : key.additions) {
    if (other.item == added.item) same.push_back(&other);
  }
  std::sort(same.begin(), same.end(), [](const Added* a, const Added* b) { return a->invoked < b->invoked; });
  int64_t gone_until = gone->second;
  for (const Added* other : same) {
    // `other` began after every possibly removed addition was acknowledged, so none of those replaced `other`. The same
    // holds for all later additions.
    if (other->invoked > gone_until) return false;
    if (other == &added) return true;
    gone_until = std::max(gone_until, other->acknowledged);
  }
  return false;
}

void LiveCart::judge(const Operation& read, Key& key) {
  count_judged();
  std::set<std::string> tags, items;
  const auto dishonest = [&](Anomaly anomaly, std::string_view tag, const Text& why) {
    violated([&] { return prove(anomaly, {&read}, Text("{A} shows {}, {}.", tag, why)); });
  };
  for (const Value& entry : read.result().list()) {
    const std::string& item = item_of(entry).string();
    items.insert(item);
    for_each_tag(entry, [&](const std::string& tag, int64_t /*quantity*/) {
      if (!tags.insert(tag).second) dishonest(Anomaly::kDoubledAddition, tag, "twice");
      const auto found = key.additions.find(tag);
      if (found == key.additions.end()) {
        const auto [session, number] = parse_tag(tag);
        const auto known = key.sessions.find(session);
        if (number == 0 || known == key.sessions.end() || number > known->second.last)
          return dishonest(Anomaly::kItemFromNowhere, tag, "which no client had started to add");
        if (known->second.failed.count(number) > 0)
          return dishonest(Anomaly::kFailedAddition, tag, "whose addition had failed");
        // The checker no longer remembers this tag's addition. It forgets only additions that were removed, so the read
        // shows an addition that was removed before the read began.
        if (removals_promised_ && strict_ && !lost_ && read.strict)
          dishonest(Anomaly::kStaleRead, tag, "whose removal was acknowledged before {A} began");
        return;
      }
      const Added& added = found->second;
      if (added.item != item)
        return dishonest(Anomaly::kWrongItem, tag, Text("under {}, yet it was added as {}", item, added.item));
      if (removals_promised_ && !lost_ && added.removed_by < read.invoked &&
          meet(read, added.removed_strictly, added.removed_w))
        dishonest(Anomaly::kStaleRead, tag, Text("whose removal was acknowledged at {}", moment(added.removed_by)));
    });
  }
  if (lossless_ && !lost_ && read.strict) judge_missing(read, key, tags, items);
}

void LiveCart::judge_missing(const Operation& read, const Key& key, const std::set<std::string>& tags,
                             const std::set<std::string>& items) {
  for (const auto& addition : key.additions) {
    const std::string& tag = addition.first;
    const Added& added = addition.second;
    if (added.acknowledged >= read.invoked || !meet(read, added.strict, added.w) || tags.count(tag) > 0) continue;
    if (collection_ == Collection::kSet && items.count(added.item) > 0) continue;
    if (may_be_hidden(key, added, read.returned)) continue;
    return violated([&] {
      return prove(Anomaly::kStaleRead, {&read},
                   Text("The addition {} of {} was acknowledged at {}, before {A} began at {}, and no removal that "
                        "could have hidden it had begun before {A} returned; yet {A} does not show it.",
                        tag, added.item, moment(added.acknowledged), moment(read.invoked)));
    });
  }
}

void LiveCart::forget(Key& key) {
  int64_t first_read = kNever;  // the start of the earliest open read
  for (const auto& [process, began] : key.open_reads) first_read = std::min(first_read, began);
  std::erase_if(key.additions, [&](const auto& addition) {
    const Added& added = addition.second;
    return added.removed_by < first_read && added.acknowledged != kNever;
  });
}

size_t LiveCart::remembered() const {
  size_t all = keys_.size();
  for (const auto& [name, key] : keys_) {
    all += key.additions.size() + key.sessions.size() + key.open_reads.size() + key.looking.size() +
           key.hidden_for_good.size() + key.gone_until.size();
    for (const auto& [session, known] : key.sessions) all += known.failed.size();
  }
  return all;
}

}  // namespace

std::unique_ptr<LiveChecker> live_cart(const TestInfo& test) {
  return test.has("operation-ids") ? std::make_unique<LiveCart>(test) : nullptr;
}

}  // namespace checkers
