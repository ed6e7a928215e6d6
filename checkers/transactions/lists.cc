// Finds the dependencies between transactions that append to lists, and the anomalies that need no cycle (anomalies.h).
#include <algorithm>
#include <ranges>

#include "checkers/transactions/anomalies.h"

namespace checkers::transactions {
namespace {

// Collects pairs of a key and a transaction, and returns the transactions key by key.
class ByKey {
 public:
  void add(uint32_t key, uint32_t transaction) { pairs_.push_back(uint64_t{key} << 32 | transaction); }
  void sort() {
    std::sort(pairs_.begin(), pairs_.end());
    pairs_.erase(std::unique(pairs_.begin(), pairs_.end()), pairs_.end());
  }
  // The transactions of `key`. Keys must be asked for in ascending order.
  const std::vector<uint32_t>& next(uint32_t key) {
    key_.clear();
    while (at_ < pairs_.size() && pairs_[at_] >> 32 < key) ++at_;
    for (; at_ < pairs_.size() && pairs_[at_] >> 32 == key; ++at_) key_.push_back(static_cast<uint32_t>(pairs_[at_]));
    return key_;
  }

 private:
  std::vector<uint64_t> pairs_;
  std::vector<uint32_t> key_;
  size_t at_ = 0;
};

class ListLook {
 public:
  ListLook(const Steps& steps, Graph& graph, std::vector<Flaw>& found) : steps_(steps), graph_(graph), found_(found) {}

  void look() {
    next_.assign(steps_.shown.size(), kNone);
    for (uint32_t key = 0; key < steps_.longest.size(); ++key) follow(key);
    for (const auto& [reader, step, version, repeated] : steps_.misplaced) {
      found_.push_back({repeated ? Anomaly::kDuplicateElements : Anomaly::kSkippedAppend, step, reader,
                        repeated ? kNone : writer(version), kNone, version});
    }
    updaters_.assign(steps_.shown.size(), kNone);
    seen_.resize(steps_.keys.size());
    for (uint32_t transaction = 0; transaction < steps_.all.size(); ++transaction) {
      if (steps_.all[transaction].ok()) look_at(transaction);
    }
    add_unseen();
  }

 private:
  // What the current transaction knows of a key.
  struct Seen {
    uint32_t transaction = kNone;
    uint32_t length = kUntold;  // the length that the transaction's next read must show; kUntold if unknown
    uint32_t read = 0;          // the length of the longest list that the transaction read
    uint32_t own = 0;           // the number of elements that the transaction appended
    uint32_t last_place = 0;    // where the transaction's last append is in the longest list read by anyone
    bool in_row = true;         // whether the transaction's appended elements are consecutive in the list
    uint32_t state = kNone;     // the list that the transaction read before appending, as an index in Steps::shown
  };

  bool is_committed(uint32_t version, size_t place) const {
    return version != kNone && steps_.versions[version].place == place &&
           !steps_.all[steps_.versions[version].writer].failed();
  }
  bool skips_an_append(const Version& version) const {
    if (version.previous == kNone) return false;
    const uint32_t place = steps_.versions[version.previous].place;
    return place == 0 || place > version.place;
  }
  uint32_t writer(uint32_t version) const { return steps_.versions[version].writer; }

  // Walks through the longest list of a key, reports wrong elements, and adds a ww edge from the writer of each element
  // to the writer of the next. If the elements of two transactions alternate, these edges form a cycle.
  void follow(uint32_t key) {
    const Longest& longest = steps_.longest[key];
    if (longest.list == nullptr) return;
    const uint32_t first = longest.first_state;
    const size_t length = longest.list->size();
    uint32_t failed = kNone, installed = kNone;
    for (size_t place = 1; place <= length; ++place) {
      const uint32_t version = steps_.shown[first + place];
      const auto odd = [&](Anomaly anomaly, uint32_t second, uint32_t third = kNone) {
        found_.push_back({anomaly, step_of(longest.reader, key, length), longest.reader, second, third, version});
      };
      if (version == kNone) {
        odd(Anomaly::kGarbageRead, kNone);
        found_.back().version = static_cast<uint32_t>(place);
      } else if (steps_.versions[version].place != place) {
        odd(Anomaly::kDuplicateElements, kNone);
      } else if (!is_committed(version, place)) {
        const uint32_t step = step_of(longest.reader, key, length);
        found_.push_back(forbidden_read(steps_, Anomaly::kG1a, step, longest.reader, version));
        if (found_.back().kind == Anomaly::kG1a) failed = version;
      } else {
        if (skips_an_append(steps_.versions[version])) odd(Anomaly::kSkippedAppend, writer(version));
        if (failed != kNone) odd(Anomaly::kDirtyUpdate, writer(std::exchange(failed, kNone)), writer(version));
        if (installed != kNone && writer(installed) != writer(version))
          graph_.add(writer(installed), writer(version), Edge::kWw);
        installed = version;
      }
    }
    if (installed != kNone) tail_writers_.add(key, writer(installed));
    uint32_t next = kNone;
    for (size_t place = length; place > 0; --place) {
      const uint32_t version = steps_.shown[first + place];
      if (is_committed(version, place)) next = version;
      next_[first + place - 1] = next;
    }
  }
  // The step in which `transaction` read a list of this length from `key`.
  uint32_t step_of(uint32_t transaction, uint32_t key, size_t length) const {
    const auto steps = steps_.of(transaction);
    const auto read = std::find_if(steps.begin(), steps.end(), [&](const Step& step) {
      return !step.write && step.key == key && step.what == length;
    });
    return static_cast<uint32_t>(read - steps.begin());
  }

  void look_at(uint32_t transaction) {
    const auto steps = steps_.of(transaction);
    for (uint32_t i = 0; i < steps.size(); ++i) {
      Seen& seen = seen_[steps[i].key];
      if (seen.transaction != transaction) {
        seen = {};
        seen.transaction = transaction;
      }
      if (steps[i].write) {
        look_at_append(transaction, i, steps[i].what, seen);
      } else if (steps[i].what == kOdd) {
        found_.push_back(
            {Anomaly::kIncompatibleOrder, i, transaction, steps_.longest[steps[i].key].reader, kNone, kNone});
      } else if (steps[i].what != kUntold) {
        look_at_read(transaction, i, steps[i].key, steps[i].what, seen);
      }
    }
  }

  void look_at_append(uint32_t transaction, uint32_t step, uint32_t version, Seen& seen) {
    const uint32_t place = steps_.versions[version].place;
    if (place > 0 && place <= seen.read)
      found_.push_back({Anomaly::kFutureRead, step, transaction, kNone, kNone, version});
    if (seen.own == 0 && seen.state != kNone) {
      uint32_t& updater = updaters_[seen.state];
      if (updater == kNone) {
        updater = transaction;
      } else {
        found_.push_back({Anomaly::kLostUpdate, step, transaction, updater, kNone, version});
      }
    }
    seen.in_row = seen.own == 0 || (seen.in_row && place == seen.last_place + 1);
    seen.last_place = place;
    ++seen.own;
    if (seen.length != kUntold) ++seen.length;
  }

  void look_at_read(uint32_t transaction, uint32_t step, uint32_t key, uint32_t length, Seen& seen) {
    const bool expected = (seen.length == kUntold || seen.length == length) &&
                          (seen.own == 0 || (seen.in_row && seen.last_place == length && length > 0));
    if (!expected) found_.push_back({Anomaly::kInternal, step, transaction, kNone, kNone, kNone});
    if (seen.own > 0 ? !expected : seen.length != length) look_at_state(transaction, step, key, length, seen);
    seen.length = length;
    seen.read = std::max(seen.read, length);
  }

  // Adds the edges for a read that saw the first `length` elements of a list: a wr edge from the writer of the last
  // committed element, and an rw edge to the writer of the next element. After the transaction's own append, there is
  // no rw edge: what the read misses is `internal`.
  void look_at_state(uint32_t transaction, uint32_t step, uint32_t key, uint32_t length, Seen& seen) {
    const uint32_t first = steps_.longest[key].first_state;
    seen.state = first + length;
    size_t place = length;
    while (place > 0 && !is_committed(steps_.shown[first + place], place)) --place;
    if (place > 0) {
      const uint32_t version = steps_.shown[first + place];
      if (writer(version) != transaction) {
        graph_.add(writer(version), transaction, Edge::kWr);
        if (!steps_.versions[version].last)
          found_.push_back(forbidden_read(steps_, Anomaly::kG1b, step, transaction, version));
      }
    }
    if (seen.own > 0) return;
    const uint32_t next = next_[first + length];
    if (next == kNone) {
      tail_readers_.add(key, transaction);
    } else if (writer(next) != transaction) {
      graph_.add(transaction, writer(next), Edge::kRw);
    }
  }

  // Adds the edges for appends that no read shows. Such an append comes after every read of its key, and after every
  // append that was read. The order among these appends stays unknown.
  void add_unseen() {
    ByKey unseen;
    for (const Version& version : steps_.versions) {
      if (version.place == 0 && version.last && steps_.all[version.writer].happened)
        unseen.add(version.key, version.writer);
    }
    unseen.sort();
    tail_writers_.sort();
    tail_readers_.sort();
    for (uint32_t key = 0; key < steps_.keys.size(); ++key) {
      const std::vector<uint32_t>& after = unseen.next(key);
      if (after.empty()) continue;
      graph_.add_all(tail_writers_.next(key), after, Edge::kWw);
      graph_.add_all(tail_readers_.next(key), after, Edge::kRw);
    }
  }

  const Steps& steps_;
  Graph& graph_;
  std::vector<Flaw>& found_;
  // For each prefix of a list, the version that was appended next. kNone if no read shows a next element.
  std::vector<uint32_t> next_;
  // Per prefix of a list, the transaction that read this prefix and then appended to the list.
  std::vector<uint32_t> updaters_;
  std::vector<Seen> seen_;  // indexed by key
  ByKey tail_writers_, tail_readers_;
};

}  // namespace

void look_at_lists(const Steps& steps, Graph& graph, std::vector<Flaw>& found) { ListLook(steps, graph, found).look(); }

void add_certain_write_order(const Steps& steps, Graph& graph) {
  std::vector<std::vector<uint32_t>> orders(steps.longest.size());  // of each key, the writers in their certain order
  std::vector<bool> is_ordered(steps.versions.size());
  for (uint32_t key = 0; key < steps.longest.size(); ++key) {
    const auto add = [&](uint32_t version) {
      if (version == kNone || is_ordered[version] || !steps.all[steps.versions[version].writer].ok()) return;
      is_ordered[version] = true;
      orders[key].push_back(steps.versions[version].writer);
    };
    const Longest& longest = steps.longest[key];
    const size_t length = longest.list == nullptr ? 0 : std::min<size_t>(longest.list->size(), longest.undisputed);
    for (size_t place = 1; place <= length; ++place) add(steps.shown[longest.first_state + place]);
    std::ranges::for_each(longest.sequel.versions, add);
  }
  ByKey later;
  for (const auto& [index, version] : std::views::enumerate(steps.versions)) {
    if (!is_ordered[static_cast<size_t>(index)] && steps.all[version.writer].ok())
      later.add(version.key, version.writer);
  }
  later.sort();
  for (uint32_t key = 0; key < orders.size(); ++key) {
    for (const auto& [first, second] : std::views::pairwise(orders[key])) {
      if (first != second) graph.add(first, second, Edge::kWw);
    }
    if (!orders[key].empty()) graph.add_all({&orders[key].back(), 1}, later.next(key), Edge::kWw);
  }
}

}  // namespace checkers::transactions
