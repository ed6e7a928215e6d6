#include "checkers/cluster/election.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "checkers/common/disturbances.h"
#include "checkers/common/effects.h"
#include "checkers/explain.h"

namespace checkers {
namespace {

using Beliefs = std::vector<const Operation*>;  // reads that were answered, in the order of their invocations

int64_t term_in(const Operation& read) { return read.result()["term"].integer(); }
const std::string& leader_in(const Operation& read) { return read.result()["leader"].string(); }

// For any moment, the read with the lowest term among those that began later.
class LowestTerms {
 public:
  explicit LowestTerms(const Beliefs& reads) {
    for (const Operation* read : reads) {
      while (!lowest_.empty() && term_in(*lowest_.back()) > term_in(*read)) lowest_.pop_back();
      lowest_.push_back(read);
    }
  }

  // A read that began after `earlier` had returned, and has a lower term; or null.
  const Operation* behind(const Operation& earlier) const {
    const auto next = std::ranges::upper_bound(lowest_, earlier.returned, {}, &Operation::invoked);
    return next != lowest_.end() && term_in(**next) < term_in(earlier) ? *next : nullptr;
  }

 private:
  Beliefs lowest_;  // the reads that no read with a lower term follows
};

// The periods in which no fault began or ended.
class StablePeriods {
 public:
  explicit StablePeriods(const CheckerInput& input)
      : nodes_(input.history.test.nodes), faults_(disturbances_in(input.operations.faults())) {
    for (const Disturbance& each : faults_) changes_.insert({each.fault->time, each.undone});
  }

  // When the period began that contains all of `read`; nullopt if there is none.
  std::optional<Nanos> around(const Operation& read) const {
    const auto next = changes_.upper_bound(read.start());
    return next != changes_.end() && *next <= read.end() ? std::nullopt : std::optional(*std::prev(next));
  }

  // The majority of nodes that run at this time, all reach each other, and hear no other node. Empty if there is
  // none, or if a fault is in force whose effect on them is not known.
  std::set<std::string> majority_at(Nanos time) const {
    std::set<std::string> running(nodes_.begin(), nodes_.end());
    List cuts;
    for (const Disturbance& each : faults_) {
      if (each.fault->time > time || each.undone <= time) continue;
      const Effect effect = effect_of(*each.fault);
      if (effect == Effect::kCut) {
        cuts = each.fault->value["cuts"].list();  // a partition replaces the one before it
      } else if (effect == Effect::kDown || effect == Effect::kPaused) {
        running.erase(each.node.string());
      } else {
        return {};
      }
    }
    std::map<std::set<std::string>, std::set<std::string>> by_senders;  // nodes, by the nodes that they hear
    for (const std::string& node : running) {
      std::set<std::string> senders = running;
      for (const Value& cut : cuts) {
        if (cut.list().size() == 2 && cut.list()[1].string() == node) senders.erase(cut.list()[0].string());
      }
      by_senders[senders].insert(node);
    }
    for (const auto& [senders, side] : by_senders) {
      if (senders == side && 2 * side.size() > nodes_.size()) return side;
    }
    return {};
  }

 private:
  const std::vector<std::string>& nodes_;
  const std::vector<Disturbance> faults_;
  std::set<Nanos> changes_ = {Nanos::min(), Nanos(0)};
};

class ElectionRules {
 public:
  explicit ElectionRules(const CheckerInput& input) : input_(input) {
    // A node that has lost its vote may vote again, so nothing holds after that.
    const Nanos forgotten = input.lost_disks.beyond(0).value_or(Nanos::max());
    for (const Operation& each : input.operations.all()) {
      if (!each.ok() || !each.result()["term"].is_int()) continue;
      all_.push_back(&each);
      if (each.end() >= forgotten) continue;
      by_node_[each.node()].push_back(&each);
      if (!leader_in(each).empty()) by_term_[term_in(each)].push_back(&each);
    }
  }

  void check_one_leader_per_term() {
    for (const auto& [term, reads] : by_term_) {
      const Operation& first = *reads.front();
      const auto other =
          std::ranges::find_if(reads, [&](const Operation* each) { return leader_in(*each) != leader_in(first); });
      if (other == reads.end()) continue;
      add(Anomaly::kTwoLeaders, fmt::format("Term {} has two leaders, which violates Election Safety", term),
          {&first, *other});
    }
  }

  // A node need not store a term before it acts in it, so a restart may set it back.
  void check_terms_grow() {
    for (const auto& [node, reads] : by_node_) {
      for (const auto& [restarts, life] : between_restarts(node, reads)) {
        const LowestTerms lowest(life);
        const auto earlier =
            std::ranges::find_if(life, [&](const Operation* each) { return lowest.behind(*each) != nullptr; });
        if (earlier == life.end()) continue;
        add(Anomaly::kTermWentBack, fmt::format("The term of {} has decreased", node),
            {*earlier, lowest.behind(**earlier)});
        break;
      }
    }
  }

  // Whoever has voted in a term stays in that term or a later one, also after a restart.
  void check_leaders_have_majorities() {
    const size_t nodes = input_.history.test.nodes.size();
    std::vector<LowestTerms> of_nodes;
    for (const auto& [node, reads] : by_node_) of_nodes.emplace_back(reads);
    for (const auto& [term, reads] : by_term_) {
      Beliefs proof = {*std::ranges::min_element(reads, {}, &Operation::returned)};
      for (const LowestTerms& node : of_nodes) {
        if (const Operation* read = node.behind(*proof.front())) proof.push_back(read);
      }
      const size_t behind = proof.size() - 1;
      if (2 * behind < nodes) continue;
      add(Anomaly::kLeaderWithoutMajority,
          fmt::format("No majority can have elected the leader of term {}, because {} of {} nodes had not reached "
                      "that term afterwards",
                      term, behind, nodes),
          proof);
    }
  }

  // Returns the number of periods that were long enough to demand a leader.
  int64_t check_majorities_elect() {
    const StablePeriods periods(input_);
    const Nanos patience = input_.history.test.convergence_limit;
    std::map<Nanos, Beliefs> settled;  // by the beginning of their period
    for (const Operation* read : all_) {
      const std::optional<Nanos> since = periods.around(*read);
      if (since && *since >= Nanos(0) && read->start() - *since >= patience) settled[*since].push_back(read);
    }
    int64_t checked = 0;
    for (auto& [since, reads] : settled) {
      // The final reads follow the end of all faults, also of those whose end is not recorded.
      const bool healed = reads.back()->final() && since <= input_.history.phase_time("heal").value_or(Nanos::max());
      std::set<std::string> side = periods.majority_at(since);
      if (side.empty() && healed) {
        side = {input_.history.test.nodes.begin(), input_.history.test.nodes.end()};
        std::erase_if(reads, [](const Operation* each) { return !each->final(); });
      }
      std::erase_if(reads, [&side](const Operation* each) { return !side.contains(each->node()); });
      std::set<std::string> answering;  // a node may have stopped by itself, for example on a failing disk
      for (const Operation* each : reads) answering.insert(each->node());
      if (2 * answering.size() <= input_.history.test.nodes.size() ||
          input_.history.lateness_during(since, reads.back()->end()) > kStarved)
        continue;
      ++checked;
      check_agreement(reads, side, since);
    }
    return checked;
  }

  int64_t answers() const { return std::ssize(all_); }
  int64_t terms() const { return std::ssize(by_term_); }
  int64_t answers_after_a_loss() const {
    int64_t left = answers();
    for (const auto& [node, reads] : by_node_) left -= std::ssize(reads);
    return left;
  }

  Findings findings;

 private:
  void check_agreement(const Beliefs& reads, const std::set<std::string>& side, Nanos since) {
    const Operation& first = *reads.front();
    for (const Operation* read : reads) {
      if (side.contains(leader_in(*read)) && leader_in(*read) == leader_in(first) && term_in(*read) == term_in(first))
        continue;
      const std::string peace =
          fmt::format("although {} had been up and connected for {}", join(std::vector(side.begin(), side.end())),
                      duration(read->start() - since));
      if (!side.contains(leader_in(*read)))
        return add(Anomaly::kNoLeader, "A majority has no leader of its own, " + peace, {read});
      return add(Anomaly::kUnstableLeader, "The nodes have not settled on one leader and term, " + peace,
                 {&first, read});
    }
  }

  // Groups a node's reads by the number of its restarts before them. Reads that overlap a restart are left out.
  std::map<ptrdiff_t, Beliefs> between_restarts(const std::string& node, const Beliefs& reads) const {
    std::vector<int64_t> restarts;
    for (const Event* each : input_.operations.faults()) {
      if (effect_of(*each) == Effect::kUp && std::ranges::count(each->value["nodes"].list(), Value(node)) > 0)
        restarts.push_back(each->index);
    }
    std::map<ptrdiff_t, Beliefs> lives;
    for (const Operation* read : reads) {
      const auto next = std::ranges::upper_bound(restarts, read->invoked);
      if (next == restarts.end() || *next > read->returned) lives[next - restarts.begin()].push_back(read);
    }
    return lives;
  }

  void add(Anomaly anomaly, const std::string& conclusion, Beliefs proof) {
    proof.resize(std::min<size_t>(proof.size(), 'Z' - 'A'));
    findings.add([&] {
      return prove(anomaly, std::vector<Cited>(proof.begin(), proof.end()), "",
                   {.conclusion = conclusion + ".", .key = proof.front()->key()});
    });
  }

  const CheckerInput& input_;
  Beliefs all_;
  // Only the answers from before any node lost its data; by_term_ only those that name a leader.
  std::map<std::string, Beliefs> by_node_;
  std::map<int64_t, Beliefs> by_term_;
};

}  // namespace

Result check_election(const CheckerInput& input) {
  Result result = result_of("election", kElectionPromise);
  ElectionRules rules(input);
  rules.check_one_leader_per_term();
  rules.check_leaders_have_majorities();
  rules.check_terms_grow();
  const int64_t periods = rules.check_majorities_elect();
  result.evidence = {{"answers", rules.answers()}, {"terms with a leader", rules.terms()}, {"quiet periods", periods}};
  result.conclude({"terms with a leader", rules.terms()});
  result.leave_out(Gap::kTermsAfterWipe, rules.answers_after_a_loss());
  result.summary = fmt::format("checked {} about who leads, covering {}", count(rules.answers(), "answer"),
                               count(rules.terms(), "election term"));
  if (rules.terms() == 0) result.doubt("let the run last until a leader is elected, before any node loses its data");
  rules.findings.move_into(result);
  if (!result.witnesses.empty())
    result.summary = fmt::format("violation found ({}); {}", result.witnesses[0].title(), result.summary);
  return result;
}

}  // namespace checkers
