#include "tests/checkers/transactions/stores.h"

#include <algorithm>
#include <map>
#include <optional>
#include <sstream>

namespace checkers::transactions {
namespace {

// A store with a few keys that keeps all versions, and may show old ones.
class SloppyStore {
 public:
  SloppyStore(Random& random, bool on_lists) : random_(random), on_lists_(on_lists) {}

  History run(uint32_t transactions) {
    Scenario s("");
    std::vector<Open> open;
    // The store's behaviour: 0 is correct; 1 reads from old snapshots; 2 does not isolate a transaction's steps; 3 may
    // return an old version for any read.
    const uint32_t kind = random_.below(4);
    int64_t begun = 0;
    while (begun < transactions || !open.empty()) {
      if (begun < transactions && (open.empty() || (open.size() < 3 && random_.one_in(2)))) {
        const int64_t process = next_process(open);
        open.push_back({process, steps(), {}});
        s.invoke(process, "txn", "", open.back().steps);
        ++begun;
        continue;
      }
      const size_t chosen = random_.below(static_cast<uint32_t>(open.size()));
      Open& one = open[chosen];
      if (one.done.size() < one.steps.size()) {
        const size_t snapshot = kind == 1 && random_.one_in(2) ? random_.below(3) : 0;
        do {
          take(one, kind == 3 && random_.one_in(3) ? random_.below(3) : snapshot);
        } while (kind != 2 && one.done.size() < one.steps.size());
        continue;
      }
      if (random_.one_in(8)) {
        s.info(one.process);
        processes_.push_back(++fresh_);
      } else {
        s.ok(one.process, one.done);
        processes_.push_back(one.process);
      }
      open.erase(open.begin() + static_cast<ptrdiff_t>(chosen));
    }
    return s.history;
  }

 private:
  struct Open {
    int64_t process = 0;
    List steps, done;
  };

  int64_t next_process(const std::vector<Open>&) {
    if (processes_.empty() || random_.one_in(3)) return ++fresh_;
    const int64_t process = processes_.back();
    processes_.pop_back();
    return process;
  }

  List steps() {
    List all;
    for (uint32_t i = 0, count = 1 + random_.below(3); i < count; ++i) {
      const Value key = random_.one_in(2) ? "x" : "y";
      all.push_back(random_.one_in(2) ? List{"r", key, Value()} : List{on_lists_ ? "append" : "w", key, ++written_});
    }
    return all;
  }

  // Runs the transaction's next step. A read shows the version that is `ago` versions older than the newest.
  void take(Open& one, size_t ago) {
    const List& step = one.steps[one.done.size()].list();
    std::vector<Value>& versions = versions_[step[1].string()];
    if (versions.empty()) versions.emplace_back(on_lists_ ? Value(List{}) : Value());
    if (step[0].string() == "r") {
      one.done.push_back(List{"r", step[1], versions[versions.size() - 1 - std::min(ago, versions.size() - 1)]});
      return;
    }
    List list = versions.back().list();
    list.push_back(step[2]);
    versions.push_back(on_lists_ ? Value(list) : step[2]);
    one.done.push_back(one.steps[one.done.size()]);
  }

  Random& random_;
  const bool on_lists_;
  std::map<std::string, std::vector<Value>> versions_;
  std::vector<int64_t> processes_;  // the processes that are free
  int64_t fresh_ = -1;
  int written_ = 0;
};

// Returns what a read of a key shows after the first `count` of `values` have been written to it.
Value state_after(const List& values, size_t count, bool on_lists) {
  if (on_lists) return List(values.begin(), values.begin() + static_cast<ptrdiff_t>(count));
  return count == 0 ? Value() : values[count - 1];
}

// Returns the steps of each transaction. Transaction number i writes the value i + 1.
std::vector<List> shuffled_transactions(Random& random, bool on_lists, uint32_t transactions) {
  constexpr size_t kMostVersions = 4;  // versions per key; few, because brute force tries all their orders
  std::vector<List> all(transactions);
  for (const char* key : {"x", "y", "z"}) {
    List values;
    std::vector<size_t> before;  // for each transaction: how many versions of this key earlier transactions wrote
    for (uint32_t i = 0; i < transactions; ++i) {
      before.push_back(values.size());
      if (random.below(5) < 2 && values.size() < kMostVersions) values.emplace_back(int64_t{i} + 1);
    }
    if (values.size() > 1 && random.one_in(8)) {
      const size_t first = random.below(static_cast<uint32_t>(values.size() - 1));
      std::swap(values[first], values[first + 1]);
    }
    for (uint32_t i = 0; i < transactions; ++i) {
      const Value own = int64_t{i} + 1;
      const auto place = static_cast<size_t>(std::find(values.begin(), values.end(), own) - values.begin());
      const bool writes = place < values.size();
      if (random.one_in(writes ? 4 : 2)) {
        size_t seen = before[i] + random.one_in(12);
        while (seen > 0 && random.one_in(4)) --seen;
        const auto at = all[i].begin() + random.below(static_cast<uint32_t>(all[i].size()) + 1);
        all[i].insert(at, Value(List{"r", key, state_after(values, std::min(seen, place), on_lists)}));
      }
      if (writes) all[i].push_back(List{on_lists ? "append" : "w", key, own});
    }
  }
  return all;
}

class SnapshotRun {
 public:
  SnapshotRun(const SnapshotStore& store, Scenario& s, Random& random) : store_(store), s_(s), random_(random) {}

  void run(uint32_t transactions, int first_key) {
    constexpr int kKeysInUse = 8, kKeyLife = 60;
    std::vector<std::optional<Open>> clients(store_.clients);
    std::vector<int64_t> processes;
    for (uint32_t i = 0; i < store_.clients; ++i) processes.push_back(next_process());
    for (uint32_t begun = 0, over = 0; over < transactions;) {
      const uint32_t client = random_.below(store_.clients);
      if (clients[client]) {
        if (!end(processes[client], *clients[client])) processes[client] = next_process();
        clients[client].reset();
        ++over;
      } else if (begun < transactions) {
        clients[client] = begin(first_key + static_cast<int>(begun++) / kKeyLife, kKeysInUse);
        s_.invoke(processes[client], "txn", "", clients[client]->steps);
      }
    }
  }

 private:
  struct Key {
    List values;
    std::vector<uint32_t> commits;  // for each value: the index of the commit that wrote it
  };
  struct Open {
    uint32_t snapshot;
    List steps;
  };

  int64_t next_process() { return 10'000 + static_cast<int64_t>(s_.history.events.size()) * 100 + processes_++ % 100; }

  Open begin(int first_key, uint32_t keys) {
    Open open{commits_ - std::min(commits_, random_.below(store_.staleness + 1)), {}};
    std::map<int, List> seen;
    for (uint32_t i = 0, count = 1 + random_.below(4); i < count; ++i) {
      const int name = first_key + static_cast<int>(random_.below(keys));
      const Key& key = keys_[name];
      const auto visible =
          std::upper_bound(key.commits.begin(), key.commits.end(), open.snapshot) - key.commits.begin();
      List& values = seen.try_emplace(name, key.values.begin(), key.values.begin() + visible).first->second;
      if (random_.one_in(2)) {
        open.steps.push_back(List{"r", name, state_after(values, values.size(), store_.on_lists)});
      } else {
        open.steps.push_back(List{store_.on_lists ? "append" : "w", name, values.emplace_back(++written_)});
      }
    }
    return open;
  }

  // Commits or aborts the transaction. Returns false if the transaction's outcome is unknown.
  bool end(int64_t process, const Open& open) {
    const auto writes = [](const Value& step) { return step.list()[0].string() != "r"; };
    const auto key_of = [&](const Value& step) -> Key& { return keys_[static_cast<int>(step.list()[1].integer())]; };
    const bool checks_reads = store_.serializable && std::any_of(open.steps.begin(), open.steps.end(), writes);
    for (const Value& step : open.steps) {
      const std::vector<uint32_t>& commits = key_of(step).commits;
      if ((writes(step) || checks_reads) && !commits.empty() && commits.back() > open.snapshot) {
        s_.fail(process);
        return true;
      }
    }
    const bool unknown = random_.one_in(50);
    if (!unknown || random_.one_in(2)) {
      ++commits_;
      for (const Value& step : open.steps) {
        if (!writes(step)) continue;
        key_of(step).values.push_back(step.list()[2]);
        key_of(step).commits.push_back(commits_);
      }
    }
    unknown ? s_.info(process) : s_.ok(process);
    return !unknown;
  }

  const SnapshotStore& store_;
  Scenario& s_;
  Random& random_;
  std::map<int, Key> keys_;
  uint32_t commits_ = 0;
  int64_t written_ = 0, processes_ = 0;
};

}  // namespace

History sloppy_history(Random& random, bool on_lists, uint32_t transactions) {
  return SloppyStore(random, on_lists).run(transactions);
}

History shuffled_history(Random& random, bool on_lists, uint32_t transactions) {
  const std::vector<List> all = shuffled_transactions(random, on_lists, transactions);
  Scenario s("");
  std::vector<int64_t> processes = {0, 1, 2, 3};
  const auto end = [&](int64_t& process) {
    if (!s.is_open(process)) return;
    if (random.one_in(10)) {
      s.info(process);
      process += 4;
    } else {
      s.ok(process);
    }
  };
  for (const List& steps : all) {
    int64_t& process = processes[random.below(4)];
    end(process);
    s.invoke(process, "txn", "", steps);
  }
  for (int64_t& process : processes) end(process);
  return s.history;
}

History tangled_history(Random& random) {
  constexpr int kWriters = 10;
  const auto shared_key = [](int writer) { return std::string(1, static_cast<char>('a' + writer / 2)); };
  const auto own_key = [](int writer) { return std::string(1, static_cast<char>('A' + writer)); };
  Scenario s("");
  for (int i = 0; i < kWriters; ++i) {
    s.invoke(i, "txn", "", List{List{"w", shared_key(i), i}, List{"w", own_key(i), i}});
    List reads(1, List{"r", shared_key(i), i});
    for (int other = 0; other < kWriters; ++other) {
      if (other / 2 != i / 2 && random.below(5) < 2) reads.push_back(List{"r", own_key(other), other});
    }
    s.invoke(kWriters + i, "txn", "", reads);
  }
  for (int process = 0; process < 2 * kWriters; ++process) s.ok(process);
  return s.history;
}

void SnapshotStore::run(Scenario& s, Random& random, uint32_t transactions, int first_key) const {
  SnapshotRun(*this, s, random).run(transactions, first_key);
}

List steps_in(std::string_view text, bool on_lists) {
  List steps;
  std::istringstream all{std::string(text)};
  for (std::string step; std::getline(all, step, ',');) {
    std::istringstream words(step);
    std::string f, key;
    words >> f >> key;
    List values;
    for (int64_t value = 0; words >> value;) values.emplace_back(value);
    steps.push_back(List{f, key, state_after(values, values.size(), on_lists && f == "r")});
  }
  return steps;
}

void commit(Scenario& s, int64_t process, std::string_view steps, bool on_lists) {
  s.invoke(process, "txn", "", steps_in(steps, on_lists)).ok(process);
}

void add_write_skew(Scenario& s, bool on_lists) {
  s.invoke(901, "txn", "", steps_in(on_lists ? "r p, append q 1" : "r p nil, w q 1", on_lists));
  s.invoke(902, "txn", "", steps_in(on_lists ? "r q, append p 1" : "r q nil, w p 1", on_lists));
  s.ok(901).ok(902);
}

Result judged_as(const History& history, std::string_view model, bool on_lists, CheckOptions how) {
  how.only = {on_lists ? "list-append" : "rw-register"};
  how.model = on_lists ? "list-append" : "multi-register";
  how.isolation = model;
  return judge(history, how).results.at(0);
}

}  // namespace checkers::transactions
