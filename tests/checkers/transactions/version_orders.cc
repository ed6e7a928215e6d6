#include "tests/checkers/transactions/version_orders.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>

namespace checkers::transactions {
namespace {

struct Relation {
  size_t size = 0;
  std::array<uint32_t, 32> rows = {};

  void add(size_t from, size_t to) { rows[from] |= 1U << to; }
  bool has(size_t from, size_t to) const { return (rows[from] >> to & 1) != 0; }
  Relation operator|(const Relation& other) const {
    Relation both = *this;
    for (size_t i = 0; i < size; ++i) both.rows[i] |= other.rows[i];
    return both;
  }
  Relation then(const Relation& other) const {
    Relation both{size};
    for (size_t i = 0; i < size; ++i) {
      for (size_t j = 0; j < size; ++j) both.rows[i] |= has(i, j) ? other.rows[j] : 0;
    }
    return both;
  }
  Relation paths() const {
    Relation all = *this;
    for (size_t j = 0; j < size; ++j) {
      for (size_t i = 0; i < size; ++i) all.rows[i] |= all.has(i, j) ? all.rows[j] : 0;
    }
    return all;
  }
  bool has_loop() const {
    for (size_t i = 0; i < size; ++i) {
      if (has(i, i)) return true;
    }
    return false;
  }
  bool has_cycle() const { return paths().has_loop(); }
};

struct Written {
  int value;
  size_t writer;
  const TriedStep* step;
};
using WriterOrder = std::map<int, std::vector<size_t>>;    // by key
using VersionOrder = std::map<int, std::vector<Written>>;  // by key

struct Dependencies {
  Relation ww, wr, rw;
  Relation shows;          // wr, and also from the writers of the earlier elements of a list that was read
  bool possible = true;    // each list that was read is a prefix of the order of its key's versions
  bool overtaken = false;  // some transaction T read a key and then wrote it, but another write came in between
  // True if a transaction saw one write of a transaction T, and in a later read missed a write of T.
  bool misses_later = false;
  bool dirty = false;     // a read shows neither the last write of another transaction, nor an earlier one of its own
  bool internal = false;  // a read differs from what its transaction last read or wrote
};

void add_reads(const Tried& transaction, size_t reader, bool on_lists, VersionOrder& order, Dependencies& out) {
  std::map<int, size_t> known;  // by key, the number of versions up to the one that was last read or written
  std::set<int> written;
  std::set<size_t> sources;
  for (const TriedStep& step : transaction.steps) {
    if (!transaction.answered) return;
    const std::vector<Written>& versions = order[step.key];
    size_t seen = 0;
    for (size_t i = 0; i < versions.size(); ++i) {
      if (!step.value.empty() && versions[i].value == step.value.back()) seen = i + 1;
      if (on_lists && !step.write && i < step.value.size() && versions[i].value != step.value[i]) out.possible = false;
    }
    const bool jumps = known.contains(step.key) && known[step.key] + step.write != seen;
    if (step.write) {
      out.overtaken |= written.insert(step.key).second && jumps;
      known[step.key] = on_lists && jumps ? versions.size() + 1 : seen;  // no read can show such a list
      continue;
    }
    known[step.key] = seen;
    out.internal |= jumps;
    out.dirty |= on_lists ? seen != step.value.size() : seen == 0 && !step.value.empty();
    for (size_t i = seen; i < versions.size() && !written.contains(step.key); ++i) {
      if (versions[i].writer != reader) out.rw.add(reader, versions[i].writer);
      out.misses_later |= sources.contains(versions[i].writer);
    }
    if (seen == 0) continue;
    if (const Written& last = versions[seen - 1]; last.writer == reader) {
      out.dirty |= last.step > &step;
    } else {
      out.dirty |= seen < versions.size() && versions[seen].writer == last.writer;
      out.wr.add(last.writer, reader);
      sources.insert(last.writer);
    }
    for (size_t i = on_lists ? 0 : seen - 1; i < seen; ++i) {
      if (versions[i].writer != reader) out.shows.add(versions[i].writer, reader);
    }
  }
}

Dependencies dependencies(const std::vector<Tried>& all, bool on_lists, const WriterOrder& writer_order) {
  Dependencies out{{all.size()}, {all.size()}, {all.size()}, {all.size()}};
  VersionOrder order;
  for (const auto& [key, writers] : writer_order) {
    for (size_t i = 0; i < writers.size(); ++i) {
      if (i > 0) out.ww.add(writers[i - 1], writers[i]);
      for (const TriedStep& step : all[writers[i]].steps) {
        if (step.write && step.key == key) order[key].push_back({step.value[0], writers[i], &step});
      }
    }
  }
  for (size_t i = 0; i < all.size(); ++i) add_reads(all[i], i, on_lists, order, out);
  return out;
}

Relation order_of(const std::vector<Tried>& all, Order order) {
  Relation before{all.size()};
  for (size_t i = 0; i < all.size() && order != Order::kFree; ++i) {
    for (size_t j = 0; j < all.size(); ++j) {
      if (all[i].returned < all[j].called && (order == Order::kTime || all[i].process == all[j].process))
        before.add(i, j);
    }
  }
  return before;
}

bool fits(const Dependencies& d, const Relation& before, Level level) {
  if (level == Level::kReadUncommitted) return !(d.ww | before).has_cycle();
  const Relation depends = d.ww | d.wr | before;
  if (d.dirty || depends.has_cycle() || (d.internal && implies({level}, {Level::kReadAtomic}))) return false;
  switch (level) {
    case Level::kReadCommitted:
      return true;
    case Level::kCursorStability:
      return !d.overtaken;
    case Level::kMonotonicAtomicView:
      return !d.misses_later;
    case Level::kReadAtomic:
      return !d.wr.then(d.rw).has_loop();
    case Level::kCausalCerone:
    case Level::kCausal:
      return !(d.shows | before).paths().then(d.rw).has_loop();
    case Level::kConsistentView:
    case Level::kParallelSnapshotIsolation:
      return !depends.paths().then(d.rw).has_loop();
    case Level::kSnapshotIsolation:
      return !(depends | depends.then(d.rw)).has_cycle();
    default:
      return !(depends | d.rw).has_cycle();
  }
}

// Returns whether to treat the transaction as committed. A transaction with an unknown outcome counts only if one of
// its writes was read.
bool happened(const Tried& one, const std::vector<Tried>& all) {
  for (const Tried& other : all) {
    for (const TriedStep& read : other.steps) {
      for (const TriedStep& write : one.steps) {
        if (other.answered && !read.write && write.write && read.key == write.key &&
            std::count(read.value.begin(), read.value.end(), write.value[0]) > 0)
          return true;
      }
    }
  }
  return one.answered;
}

bool advance(WriterOrder& order) {
  return std::any_of(order.begin(), order.end(),
                     [](auto& key) { return std::next_permutation(key.second.begin(), key.second.end()); });
}

std::vector<Model> fit_as_read(const std::vector<Tried>& all, bool on_lists, const std::vector<Model>& models) {
  WriterOrder order;
  for (size_t i = 0; i < all.size(); ++i) {
    for (const TriedStep& step : all[i].steps) {
      if (step.write && happened(all[i], all) && std::ranges::count(order[step.key], i) == 0)
        order[step.key].push_back(i);
    }
  }
  const Relation before[] = {order_of(all, Order::kFree), order_of(all, Order::kProcess), order_of(all, Order::kTime)};
  std::vector<Model> fitting, left = models;
  do {
    const Dependencies found = dependencies(all, on_lists, order);
    std::erase_if(left, [&](const Model& model) {
      if (!found.possible || !fits(found, before[static_cast<int>(model.order)], model.level)) return false;
      fitting.push_back(model);
      return true;
    });
  } while (!left.empty() && advance(order));
  return fitting;
}

// What dirty reads of lists prove: every unanswered transaction may have failed, and of the remaining elements only
// those count that stand before the first place at which two reads differ.
std::vector<Tried> certain_part(std::vector<Tried> all) {
  std::erase_if(all, [](const Tried& one) { return !one.answered; });
  std::set<std::pair<int, int>> committed;
  std::vector<TriedStep*> reads;
  for (Tried& one : all) {
    for (TriedStep& step : one.steps) {
      if (step.write) committed.emplace(step.key, step.value[0]);
      if (!step.write) reads.push_back(&step);
    }
  }
  for (TriedStep* read : reads)
    std::erase_if(read->value, [&](int element) { return !committed.contains({read->key, element}); });
  std::map<int, size_t> agreed;
  for (const TriedStep* one : reads) {
    size_t& length = agreed.emplace(one->key, SIZE_MAX).first->second;
    for (const TriedStep* other : reads) {
      const auto [mine, theirs] = std::ranges::mismatch(one->value, other->value);
      if (one->key == other->key && mine != one->value.end() && theirs != other->value.end())
        length = std::min<size_t>(length, mine - one->value.begin());
    }
  }
  for (TriedStep* read : reads) read->value.resize(std::min(read->value.size(), agreed[read->key]));
  return all;
}

}  // namespace

std::vector<Model> fit_some_version_order(const std::vector<Tried>& all, bool on_lists,
                                          const std::vector<Model>& models) {
  std::vector<Model> dirty, clean;
  for (const Model& model : models)
    (on_lists && model.level == Level::kReadUncommitted ? dirty : clean).push_back(model);
  std::vector<Model> fitting = fit_as_read(all, on_lists, clean);
  std::ranges::copy(fit_as_read(certain_part(all), on_lists, dirty), std::back_inserter(fitting));
  return fitting;
}

}  // namespace checkers::transactions
