#include "checkers/linear/zones.h"

#include <algorithm>
#include <cassert>

#include "checkers/linear/value_table.h"

namespace checkers::linear {
namespace {

constexpr uint32_t kNone = ValueTable::kNone;
// A cluster is a write and the reads of its value. This is the index of the initial value's cluster, which has no
// write.
constexpr uint32_t kInitial = 0;
constexpr int64_t kAlways = std::numeric_limits<int64_t>::min();

struct Cluster {
  // The earliest return and the latest call among this write and its reads. If this cluster starts a chain of
  // compare-and-sets (a "block" in zones.h), walk() later widens both to cover the whole chain.
  int64_t first_return = kOpen;
  int64_t last_call = kAlways;
  uint32_t writer = kNone;  // the position of the operation that wrote this value
};

class Register {
 public:
  Register(const std::vector<Operation>& operations, std::span<const uint32_t> positions, Value initial,
           std::string_view made_by)
      : operations_(operations), positions_(positions), initial_(initial), made_by_(made_by) {}

  ZoneAnswer judge() {
    if (!gather_writes()) return {};
    std::optional<Finding> finding = gather_reads();
    if (!finding && any_cas_) {
      finding = tie_blocks();
      if (auto future = finding ? find_future() : std::nullopt) finding = std::move(future);
    }
    if (!finding) finding = find_contradiction();
    return {true, std::move(finding)};
  }

 private:
  const Operation& at(uint32_t position) const { return operations_[position]; }
  bool gather_writes();
  std::optional<Finding> gather_reads();
  std::optional<Finding> tie_blocks();
  void tie(uint32_t to);
  std::optional<Finding> find_future() const;
  std::optional<Finding> walk(uint32_t head);
  std::optional<Finding> find_contradiction() const;
  std::vector<uint32_t> sorted_zones() const;

  bool is_cas(uint32_t cluster) const {
    return clusters_[cluster].writer != kNone && at(clusters_[cluster].writer).kind == Kind::kCas;
  }
  uint32_t cluster_of(uint32_t position) const { return table_->find(at(position).value); }
  // Returns, in order, the chain of clusters (see zones.h) that starts at `head`.
  std::vector<uint32_t> members(uint32_t head) const;
  std::vector<bool> marked(const std::vector<uint32_t>& clusters) const;

  uint32_t proof_of(uint32_t cluster) const;
  void add_proofs(const std::vector<uint32_t>& clusters, std::vector<uint32_t>& cast) const;
  Text shown(const Letters& letters, const std::vector<uint32_t>& clusters) const;
  Finding never_there(uint32_t cluster) const;
  Finding forked(uint32_t one, uint32_t other) const;
  Finding circular(uint32_t cluster) const;
  Finding out_of_order(uint32_t head, uint32_t later) const;
  Finding contradiction(uint32_t x, uint32_t y) const;

  const std::vector<Operation>& operations_;
  std::span<const uint32_t> positions_;
  const Value initial_;
  const std::string_view made_by_;
  bool any_cas_ = false;
  std::optional<ValueTable> table_;  // value → index of its cluster (its write and its reads)
  std::vector<Cluster> clusters_;
  // The following members are used only if there is a compare-and-set. The vectors have one entry per cluster (a write
  // and the reads of its value).
  std::vector<uint32_t> next_;  // the next cluster in the chain of compare-and-sets
  std::vector<bool> counts_;    // whether this write happened: it was acknowledged, or its value was seen
  std::vector<bool> inside_;    // whether this write is in a chain of compare-and-sets that another write starts
  uint32_t orphan_ = kNone;     // the first compare-and-set whose expected value nobody wrote (a cluster index)
  std::pair<uint32_t, uint32_t> fork_ = {kNone, kNone};  // the first two compare-and-sets that replaced the same value
};

// Creates a cluster (a write and the reads of its value) for each write. Returns false if this algorithm does not apply
// to the key, for example because a value is written twice.
bool Register::gather_writes() {
  Value least = initial_, greatest = initial_;
  size_t count = 1;
  for (size_t i = 0; i < positions_.size(); ++i) {
    constexpr size_t kAhead = 16;  // how far to prefetch, because one key's operations lie far apart in memory
    if (i + kAhead < positions_.size()) __builtin_prefetch(&at(positions_[i + kAhead]).value);
    const Operation& operation = at(positions_[i]);
    if (operation.kind == Kind::kAppend || operation.kind == Kind::kTransaction) return false;
    if (!may_write(operation)) continue;
    ++count;
    any_cas_ = any_cas_ || operation.kind == Kind::kCas;
    least = std::min(least, operation.value);
    greatest = std::max(greatest, operation.value);
  }
  table_.emplace(count, least, greatest);
  clusters_.reserve(count);
  clusters_.push_back({kAlways, kAlways, kNone});
  table_->insert(initial_, kInitial);
  for (const uint32_t position : positions_) {
    const Operation& operation = at(position);
    if (!may_write(operation)) continue;
    if (!table_->insert(operation.value, static_cast<uint32_t>(clusters_.size()))) return false;
    clusters_.push_back({operation.returned, operation.called, position});
  }
  return true;
}

std::optional<Finding> Register::gather_reads() {
  for (const uint32_t position : positions_) {
    const Operation& read = at(position);
    if (!tells(read)) continue;
    const uint32_t number = table_->find(read.value);
    if (number == kNone) return unwritten(operations_, positions_, position, read.returned);
    Cluster& cluster = clusters_[number];
    if (number != kInitial && read.returned < at(cluster.writer).called) {
      return from_the_future(operations_, position, cluster.writer);
    }
    cluster.first_return = std::min(cluster.first_return, read.returned);
    cluster.last_call = std::max(cluster.last_call, read.called);
  }
  return {};
}

std::optional<Finding> Register::tie_blocks() {
  next_.assign(clusters_.size(), kNone);
  counts_.assign(clusters_.size(), false);
  inside_.assign(clusters_.size(), false);
  for (uint32_t i = 1; i < clusters_.size(); ++i) {
    if (is_cas(i) && clusters_[i].first_return != kOpen) tie(i);
  }
  if (orphan_ != kNone) return never_there(orphan_);
  if (fork_.first != kNone) return forked(fork_.first, fork_.second);
  for (uint32_t i = 0; i < clusters_.size(); ++i) {
    if (is_cas(i) || next_[i] == kNone) continue;
    if (auto finding = walk(i)) return finding;
  }
  for (uint32_t i = 1; i < clusters_.size(); ++i) {
    if (is_cas(i) && counts_[i] && !inside_[i]) return circular(i);
    // A compare-and-set always follows another write, so it never starts a chain of writes (a "block" in zones.h). Mark
    // it as inside a chain, even if it did not take effect.
    if (is_cas(i)) inside_[i] = true;
  }
  return {};
}

// Links the compare-and-set `to` behind the write whose value it replaced. The compare-and-set is known to have
// happened, so that write happened too. If that write is also a compare-and-set, it is linked in turn.
void Register::tie(uint32_t to) {
  while (!counts_[to]) {
    counts_[to] = true;
    const uint32_t from = table_->find(at(clusters_[to].writer).expected);
    if (from == kNone) {
      if (orphan_ == kNone) orphan_ = to;
      return;
    }
    if (next_[from] == kNone) {
      next_[from] = to;
    } else if (fork_.first == kNone) {
      fork_ = {next_[from], to};
    }
    if (!is_cas(from)) return;
    to = from;
  }
}

// Finds an operation that saw a value too early: the value comes from a write that began after the operation returned,
// either directly or through a chain of compare-and-sets. This violation is reported in preference to others, whose
// explanations might wrongly blame that write.
std::optional<Finding> Register::find_future() const {
  std::vector<uint32_t> finders;  // the reads and compare-and-sets that report the value they saw; appends report none
  for (const uint32_t position : positions_) {
    const Operation& operation = at(position);
    const bool replaced = operation.kind == Kind::kCas && !operation.failed && operation.returned != kOpen;
    if (tells(operation) || (replaced && made_by_ != kAppended)) finders.push_back(position);
  }
  std::stable_sort(finders.begin(), finders.end(),
                   [&](uint32_t a, uint32_t b) { return at(a).returned < at(b).returned; });
  // Marks the writes that are known to have begun before the current reader returned. A marked write needs no second
  // check, because the readers in `finders` are sorted by return.
  std::vector<bool> in_time(clusters_.size(), false);
  in_time[kInitial] = true;
  for (const uint32_t finder : finders) {
    for (uint32_t i = cluster_of(finder); i != kNone && !in_time[i];) {
      const uint32_t writer = clusters_[i].writer;
      if (at(writer).called > at(finder).returned) return from_the_future(operations_, finder, writer);
      in_time[i] = true;
      i = is_cas(i) ? table_->find(at(writer).expected) : kNone;
    }
  }
  return {};
}

// Computes the earliest return and the latest call in the chain of clusters that begins at `head`. A cluster is a write
// and the reads of its value. Returns a finding if the chain's order contradicts real time: an operation of a later
// cluster returned before an operation of an earlier cluster was called.
std::optional<Finding> Register::walk(uint32_t head) {
  Cluster& block = clusters_[head];
  for (uint32_t i = next_[head]; i != kNone; i = next_[i]) {
    if (clusters_[i].first_return < block.last_call) return out_of_order(head, i);
    inside_[i] = true;
    block.first_return = std::min(block.first_return, clusters_[i].first_return);
    block.last_call = std::max(block.last_call, clusters_[i].last_call);
  }
  return {};
}

// Returns the blocks (chains of writes with their reads) that have a zone, sorted by first return. A block has a zone
// if its first return is before its last call.
//
// The blocks are nearly sorted already, so insertion sort is tried first. If that takes too many steps, a full sort
// follows.
std::vector<uint32_t> Register::sorted_zones() const {
  std::vector<uint32_t> zones;
  const auto earlier = [&](uint32_t a, uint32_t b) { return clusters_[a].first_return < clusters_[b].first_return; };
  size_t steps = 0;
  for (uint32_t i = 0; i < clusters_.size(); ++i) {
    if (clusters_[i].first_return >= clusters_[i].last_call || (any_cas_ && inside_[i])) continue;
    zones.push_back(i);
    if (steps > 16 * clusters_.size()) continue;
    for (size_t k = zones.size() - 1; k > 0 && earlier(zones[k], zones[k - 1]); --k, ++steps) {
      std::swap(zones[k], zones[k - 1]);
    }
  }
  if (steps > 16 * clusters_.size()) std::stable_sort(zones.begin(), zones.end(), earlier);
  return zones;
}

std::optional<Finding> Register::find_contradiction() const {
  const std::vector<uint32_t> zones = sorted_zones();
  for (size_t k = 1; k < zones.size(); ++k) {
    if (clusters_[zones[k]].first_return < clusters_[zones[k - 1]].last_call) {
      return contradiction(zones[k - 1], zones[k]);
    }
  }
  // zones.h defines blocks (groups of operations) and their zones (time intervals). The code above has ruled out
  // overlapping zones. So a block without a zone needs to be compared with only one zone: the last one that begins
  // before the block's last call.
  size_t k = 0;  // the index of the zone to compare with; it changes little from one block to the next
  for (uint32_t i = 1; i < clusters_.size() && !zones.empty(); ++i) {
    const Cluster& block = clusters_[i];
    if (block.first_return < block.last_call || (any_cas_ && inside_[i])) continue;
    while (k + 1 < zones.size() && clusters_[zones[k + 1]].first_return < block.last_call) ++k;
    while (k > 0 && clusters_[zones[k]].first_return >= block.last_call) --k;
    const Cluster& zone = clusters_[zones[k]];
    if (zone.first_return < block.last_call && block.first_return < zone.last_call) return contradiction(zones[k], i);
  }
  return {};
}

std::vector<uint32_t> Register::members(uint32_t head) const {
  std::vector<uint32_t> clusters = {head};
  if (!any_cas_) return clusters;
  for (uint32_t i = next_[head]; i != kNone && i != head; i = next_[i]) clusters.push_back(i);
  return clusters;
}

std::vector<bool> Register::marked(const std::vector<uint32_t>& clusters) const {
  std::vector<bool> marks(clusters_.size(), false);
  for (const uint32_t cluster : clusters) marks[cluster] = true;
  return marks;
}

// Returns an operation that proves that the compare-and-set of `cluster` took effect: it saw the new value, or a value
// derived from it. Returns kNone if the compare-and-set was acknowledged, which is proof enough. If the compare-and-set
// models an append, only a read counts as proof.
uint32_t Register::proof_of(uint32_t cluster) const {
  for (uint32_t i = cluster; i != kNone && is_cas(i); i = next_[i]) {
    if (at(clusters_[i].writer).returned != kOpen && made_by_ != kAppended)
      return i == cluster ? kNone : clusters_[i].writer;
    for (const uint32_t position : positions_) {
      if (tells(at(position)) && cluster_of(position) == i) return position;
    }
    if (next_[i] == cluster) break;
  }
  return kNone;
}

void Register::add_proofs(const std::vector<uint32_t>& clusters, std::vector<uint32_t>& cast) const {
  for (const uint32_t cluster : clusters) {
    if (const uint32_t proof = proof_of(cluster); proof != kNone) cast.push_back(proof);
  }
}

// Returns sentences such as " C shows the value of B.", which prove that the compare-and-sets of `clusters` took
// effect. An acknowledged compare-and-set needs no such sentence.
Text Register::shown(const Letters& letters, const std::vector<uint32_t>& clusters) const {
  Text words;
  for (const uint32_t cluster : clusters) {
    const uint32_t proof = proof_of(cluster), writer = clusters_[cluster].writer;
    if (proof == kNone) continue;
    words += Text("\n{} shows {} of {}.", letters.of(proof),
                  cluster_of(proof) == cluster ? "the value" : "a value derived from that", letters.of(writer));
  }
  return words;
}

Finding Register::never_there(uint32_t cluster) const {
  const uint32_t writer = clusters_[cluster].writer;
  const uint32_t proof = proof_of(cluster);
  Finding finding = unwritten(operations_, positions_, writer, at(proof != kNone ? proof : writer).returned);
  if (proof == kNone) return finding;
  std::vector<uint32_t> cast = {writer, proof};
  const Letters letters(operations_, cast);
  return {finding.anomaly, letters.cast(),
          Text("{} replaced a value that no successful write had written.{}", letters.of(writer),
               shown(letters, {cluster}))};
}

Finding Register::forked(uint32_t one, uint32_t other) const {
  assert(one != other);
  const uint32_t a = clusters_[one].writer, b = clusters_[other].writer;
  std::vector<uint32_t> cast = {a, b};
  add_proofs({one, other}, cast);
  const Letters letters(operations_, cast);
  return {
      Anomaly::kValueReplacedTwice, letters.cast(),
      Text("{} both succeeded, but only one of them could: whichever came second had to see the effect of the first.{}",
           letters.list({a, b}), shown(letters, {one, other}))};
}

Finding Register::circular(uint32_t cluster) const {
  std::vector<uint32_t> circle;
  for (const uint32_t i : members(cluster)) circle.push_back(clusters_[i].writer);
  const size_t length = circle.size();
  if (circle.size() > 5) circle.resize(5);
  std::vector<uint32_t> cast = circle;
  add_proofs({cluster}, cast);
  const Letters letters(operations_, cast);
  const Text shows = shown(letters, {cluster});
  if (length == 1) {
    return {
        Anomaly::kValuesOutOfEachOther, letters.cast(),
        Text("{} replaced a value that only {} itself wrote.{}", letters.of(circle[0]), letters.of(circle[0]), shows)};
  }
  return {Anomaly::kValuesOutOfEachOther, letters.cast(),
          Text("{}{} form a cycle: each used {} to replace a value that another of them wrote.\nNobody else wrote "
               "these values, so none of these operations can have come first.{}",
               letters.list(circle), length > circle.size() ? Text(" and {} more", length - circle.size()) : "",
               made_by_, shows)};
}

Finding Register::out_of_order(uint32_t head, uint32_t later) const {
  // Find the two operations that contradict real time. `first` has the latest call in the clusters before `later`, and
  // `second` has the earliest return in `later`. A cluster is a write and the reads of its value.
  std::vector<uint32_t> clusters = members(head);
  clusters.erase(std::find(clusters.begin(), clusters.end(), later), clusters.end());
  const std::vector<bool> is_earlier = marked(clusters);
  uint32_t first = kNone, second = kNone;
  for (const uint32_t position : positions_) {
    if (!may_write(at(position)) && !tells(at(position))) continue;
    const uint32_t cluster = cluster_of(position);
    if (cluster == later && (second == kNone || at(position).returned < at(second).returned)) second = position;
    if (!is_earlier[cluster]) continue;
    if (first == kNone || at(position).called > at(first).called) first = position;
  }
  const uint32_t made = clusters_[later].writer;
  std::vector<uint32_t> cast = {first, second, made};
  add_proofs({later}, cast);
  const Letters letters(operations_, cast);
  return {Anomaly::kReplacedValueSeen, letters.cast(),
          Text("{} by {}.\n{} saw or wrote that older value, so it must have come first.\nYet {}.{}",
               second == made ? Text("{} replaced an older value", letters.of(made))
                              : Text("The value of {}, which {} wrote, replaced an older one", letters.of(second),
                                     letters.of(made)),
               made_by_, letters.of(first), letters.before(second, first), shown(letters, {later}))};
}

// Explains why the blocks (groups of operations) x and y must each come before the other: each has an operation that
// returned before some operation of the other began.
Finding Register::contradiction(uint32_t x, uint32_t y) const {
  struct Ends {
    uint32_t first_over = kNone, last_called = kNone;
    size_t values = 0;
  };
  const auto ends = [&](uint32_t head) {
    const std::vector<uint32_t> clusters = members(head);
    const std::vector<bool> is_member = marked(clusters);
    Ends found;
    found.values = clusters.size();
    for (const uint32_t position : positions_) {
      const Operation& operation = at(position);
      if (!may_write(operation) && !tells(operation)) continue;
      if (!is_member[cluster_of(position)]) continue;
      if (found.first_over == kNone || operation.returned < at(found.first_over).returned) found.first_over = position;
      if (found.last_called == kNone || operation.called > at(found.last_called).called) found.last_called = position;
    }
    return found;
  };
  if (y == kInitial) std::swap(x, y);
  const Ends of_x = ends(x), of_y = ends(y);
  // For each compare-and-set in the proof, also name the operation that shows that the compare-and-set took effect.
  std::vector<uint32_t> to_show;
  for (const uint32_t position : {of_x.first_over, of_x.last_called, of_y.first_over, of_y.last_called}) {
    const bool is_cited = x != kInitial || position == of_x.last_called || position == of_y.first_over;
    if (is_cited && position != kNone && at(position).kind == Kind::kCas) to_show.push_back(cluster_of(position));
  }
  std::sort(to_show.begin(), to_show.end());
  to_show.erase(std::unique(to_show.begin(), to_show.end()), to_show.end());
  const auto made = [&](const Ends& block) {
    return block.values > 1 ? Text(" (or a value derived from it by {})", made_by_) : "";
  };

  if (x == kInitial) {
    std::vector<uint32_t> cast = {of_x.last_called, of_y.first_over};
    add_proofs(to_show, cast);
    const Letters letters(operations_, cast);
    return {Anomaly::kStaleRead, letters.cast(),
            Text("{}.\nSo the initial value was gone by the end of {}, and no write restored it.\nYet {} still found "
                 "the initial value{}.{}",
                 letters.before(of_y.first_over, of_x.last_called), letters.of(of_y.first_over),
                 letters.of(of_x.last_called), made(of_x), shown(letters, to_show))};
  }
  std::vector<uint32_t> cast = {of_x.first_over, of_x.last_called, of_y.first_over, of_y.last_called};
  add_proofs(to_show, cast);
  const Letters letters(operations_, cast);
  // Choose the name of the anomaly. It is "stale read" if write A returned before write B began, and B returned before
  // a read of A's value began. Any other case is called "new value, then old".
  const auto stale = [&](uint32_t old, const Ends& of_old, uint32_t fresh) {
    const Operation &before = at(clusters_[old].writer), &after = at(clusters_[fresh].writer);
    return before.returned < after.called && after.returned < at(of_old.last_called).called;
  };
  const bool is_stale = stale(x, of_x, y) || stale(y, of_y, x);
  const bool is_x_first = at(of_x.first_over).returned <= at(of_y.first_over).returned;
  const Ends &old = is_x_first ? of_x : of_y, &fresh = is_x_first ? of_y : of_x;
  return {is_stale ? Anomaly::kStaleRead : Anomaly::kNewThenOld, letters.cast(),
          Text("{0}, so {1}'s value is newer than {2}'s.\n{5}, so {4} had to see the new value{3} or a later one.\nYet "
               "{4} saw {2}'s old value{6}, which nobody wrote again.{7}",
               letters.before(old.first_over, fresh.last_called), letters.of(fresh.last_called),
               letters.of(old.first_over), made(fresh), letters.of(old.last_called),
               letters.before(fresh.first_over, old.last_called), made(old), shown(letters, to_show))};
}

}  // namespace

ZoneAnswer judge_by_zones(const std::vector<Operation>& operations, std::span<const uint32_t> positions, Value initial,
                          std::string_view made_by) {
  return Register(operations, positions, initial, made_by).judge();
}

}  // namespace checkers::linear
