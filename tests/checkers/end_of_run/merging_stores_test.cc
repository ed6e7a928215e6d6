// Compares the witnesses of merges with stores that really merge whole carts. A correct one must never be invalid,
// whatever it loses; one that drops writes must be caught.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "tests/checkers/cases.h"
#include "tests/checkers/end_of_run/foreign_run.h"

namespace checkers {
namespace {

enum class Rule { kLatestTime, kLongestChain, kUnion };

// Clients read the cart from their node, change it, and write it back. Replicas get each other's versions a little
// later, or at the end of a partition.
class MergingStore {
 public:
  MergingStore(Rule rule, size_t nodes, bool drops_writes) : rule_(rule), drops_writes_(drops_writes), held_(nodes) {
    s_.history.test.nodes.resize(nodes);
    s_.history.test.guarantees = {.merge = rule == Rule::kUnion ? "union" : "last-write-wins"};
    s_.history.test.convergence_limit = Nanos(0);
    s_.history.test.promises = derive_promises(s_.history.test);
  }

  void step(Choices& choices) {
    if (held_.size() > 1 && !drops_writes_ && choices.one_in(30)) toggle_partition();
    if (choices.one_in(20)) rest();
    if (++steps_ % 4 == 0) spread();
    Client& client = clients_[choices.below(clients_.size())];
    s_.is_open(client.process) ? finish(client, choices) : begin(client, choices);
  }

  Judgement end(Choices& choices) {
    for (Client& client : clients_) {
      if (s_.is_open(client.process)) finish(client, choices);
    }
    if (cut_) toggle_partition();
    rest();
    for (size_t node = 0; node < held_.size(); ++node)
      s_.final_read(99, "k", s_.history.test.nodes[node], as_cart(shown_by(node).tags));
    CheckOptions how;
    how.only = {"cart", "quorum-reads"};
    return judge(s_.history, how);
  }

 private:
  struct Version {
    std::set<std::string> tags;
    std::set<size_t> replaced;  // the versions that it was built on, directly or through others
    size_t depth = 0;
  };
  struct Client {
    int64_t process;
    size_t node = 0;
    Version next = {};
  };

  static Value as_cart(const std::set<std::string>& tags) {
    std::vector<Line> lines;
    for (const std::string& tag : tags) lines.push_back({tag, {{tag, 1}}});
    return cart(lines);
  }

  Version shown_by(size_t node) const {
    Version merged;
    for (const size_t id : held_[node])
      merged.replaced.insert(versions_[id].replaced.begin(), versions_[id].replaced.end());
    for (const size_t id : held_[node]) {  // in the order of their timestamps
      const Version& version = versions_[id];
      if (rule_ == Rule::kUnion) {
        if (!merged.replaced.contains(id)) merged.tags.insert(version.tags.begin(), version.tags.end());
      } else if (rule_ == Rule::kLatestTime || version.depth > merged.depth) {
        std::tie(merged.tags, merged.depth) = std::tie(version.tags, version.depth);
      }
    }
    merged.replaced.insert(held_[node].begin(), held_[node].end());
    return merged;
  }

  void begin(Client& client, Choices& choices) {
    client.node = choices.below(held_.size());
    client.next = shown_by(client.node);
    ++client.next.depth;
    Value fields = through(s_.history.test.nodes[client.node]);
    std::set<std::string>& tags = client.next.tags;
    if (choices.one_in(3)) {
      s_.invoke(client.process, "read", "k", {}, fields);
    } else if (!tags.empty() && choices.one_in(3)) {
      const std::string tag = tags.extract(std::next(tags.begin(), choices.below(tags.size()))).value();
      fields.set("observed", texts({tag}));
      s_.invoke(client.process, "remove", "k", Map{{"item", tag}, {"removed", texts({tag})}}, fields);
    } else {
      const std::string& tag = *tags.insert("t" + std::to_string(steps_)).first;
      s_.invoke(client.process, "add", "k", addition(tag, 1, tag), fields);
    }
  }

  void finish(Client& client, Choices& choices) {
    if (s_.open(client.process).f == "read") {
      s_.ok(client.process, as_cart(client.next.tags));
      return;
    }
    const bool answered = drops_writes_ || !choices.one_in(15);
    if (!drops_writes_ || versions_.empty()) {
      held_[client.node].insert(versions_.size());
      versions_.push_back(client.next);
    }
    answered ? s_.ok(client.process) : s_.info(std::exchange(client.process, 100 + steps_));
  }

  void spread() {
    const size_t first = cut_ ? 1 : 0;
    for (size_t from = first; from < held_.size(); ++from) {
      for (size_t to = first; to < held_.size(); ++to) {
        if (from != to) held_[to].insert(held_[from].begin(), held_[from].end());
      }
    }
  }

  void rest() {
    spread();
    s_.wait(std::chrono::seconds(2));
  }

  void toggle_partition() {
    const char* name = cut_ ? "stop-partition" : "start-partition";
    s_.fault(name, Map{}).fault(name, Map{}, true);
    cut_ = !cut_;
  }

  const Rule rule_;
  const bool drops_writes_;
  Scenario s_ = foreign_run("cart");
  std::vector<Version> versions_;
  std::vector<std::set<size_t>> held_;  // by each node
  std::vector<Client> clients_ = {{0}, {1}};
  int64_t steps_ = 0;
  bool cut_ = false;
};

Judgement verdict_on(Choices& choices, bool drops_writes) {
  MergingStore store(static_cast<Rule>(choices.below(3)), choices.one_in(3) ? 1 : 3, drops_writes);
  while (choices.more()) store.step(choices);
  return store.end(choices);
}

TEST(MergingStores, WhatACorrectOneLosesHasAWitness) {
  std::set<std::string> exempted;
  for_each_case(4000, 400, [&exempted](Choices& choices) {
    const Judgement judgement = verdict_on(choices, false);
    EXPECT_NE(judgement.verdict, Verdict::kInvalid) << to_json(to_value(judgement));
    for (const Result& result : judgement.results) {
      for (const Exemption& each : result.exemptions) exempted.insert(each.witness.anomaly);
    }
  });
  EXPECT_EQ(exempted, (std::set<std::string>{"lost addition", "returned item", "stale read"}));
}

TEST(MergingStores, OneThatKeepsOnlyTheFirstWriteIsCaught) {
  int64_t long_runs = 0, caught = 0;
  for_each_case(1000, 400, [&](Choices& choices) {
    const Judgement judgement = verdict_on(choices, true);
    if (judgement.results.front().examined.count < 10) return;
    ++long_runs;
    caught += judgement.verdict == Verdict::kInvalid;
  });
  EXPECT_GT(long_runs, 0);
  EXPECT_GT(caught, long_runs * 3 / 4) << "a run has one key, and may have too few reads to refute a lag";
}

}  // namespace
}  // namespace checkers
