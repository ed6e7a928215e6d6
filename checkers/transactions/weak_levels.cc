#include "checkers/transactions/weak_levels.h"

#include <algorithm>
#include <map>
#include <set>

namespace checkers::transactions {
namespace {

// The version that a read shows (for a list, its last element); kNone for the initial state.
uint32_t version_shown(const Steps& steps, const Step& read) {
  if (steps.on_lists) return steps.shown[steps.longest[read.key].first_state + read.what];
  return read.what == kInitial ? kNone : read.what;
}

Refutation refutation_by(Anomaly anomaly, const Model& model, std::vector<Case> cases) {
  std::set<uint32_t> all;
  for (const Case& one : cases) {
    for (const Hop& hop : one.cycle) all.insert(hop.from);
  }
  return {anomaly, Order::kFree, model, {all.begin(), all.end()}, std::move(cases)};
}

class FracturedReads {
 public:
  FracturedReads(const Steps& steps, const Model& model) : steps_(steps), model_(model) {}

  std::vector<Refutation> find(const Graph& certain) {
    for (uint32_t reader = 0; reader < steps_.all.size(); ++reader) {
      if (steps_.all[reader].ok()) look_at(reader);
    }
    Graph graph = reopened(certain);
    for (const auto& [writers, why] : forced_) graph.add(writers.first, writers.second, Edge::kWw);
    graph.finish();
    constexpr Edges kNoRw = only(Edge::kWw) | only(Edge::kWr);
    for (const std::vector<uint32_t>& circle : strong_components(graph, kNoRw)) {
      std::vector<Hop> cycle = shortest_cycle(part_of(graph, circle), 0, kNoRw);
      for (Hop& hop : cycle) hop.from = circle[hop.from];
      add_cycle(cycle);
    }
    return std::move(found_);
  }

 private:
  // Says that version `missed` must precede version `shown` of the same key. The reason: `reader` saw `shown`, and also
  // saw some write of the transaction that wrote `missed`. In the opposite order, that would be a fractured read.
  struct Forced {
    uint32_t reader, missed, shown;
  };

  void look_at(uint32_t reader) {
    const auto steps = steps_.of(reader);
    std::set<uint32_t> written;                // the keys that the transaction has written so far
    std::multimap<uint32_t, uint32_t> reads;   // key → the steps that read it
    std::map<uint32_t, uint32_t> first_reads;  // writing transaction → the first step that reads one of its writes
    for (uint32_t i = 0; i < steps.size(); ++i) {
      if (steps[i].write) written.insert(steps[i].key);
      if (steps[i].write || steps[i].what == kUntold || steps[i].what == kOdd) continue;
      if (!written.contains(steps[i].key)) reads.emplace(steps[i].key, i);
      const uint32_t version = version_shown(steps_, steps[i]);
      if (version != kNone && steps_.versions[version].writer != reader)
        first_reads.emplace(steps_.versions[version].writer, i);
    }
    for (const auto& [writer, first] : first_reads) {
      for (const Step& write : steps_.of(writer)) {
        if (!write.write || !steps_.versions[write.what].last) continue;
        for (auto [read, end] = reads.equal_range(write.key); read != end; ++read) {
          if (model_.level == Level::kReadAtomic || read->second > first)
            must_not_miss(reader, steps[read->second], write.what);
        }
      }
    }
  }

  void must_not_miss(uint32_t reader, const Step& read, uint32_t version) {
    const Version& write = steps_.versions[version];
    const uint32_t shown = version_shown(steps_, read);
    if (steps_.on_lists ? write.place == 0 || write.place > read.what : shown == kNone) {
      found_.push_back(refutation_by(Anomaly::kFracturedRead, model_, {fracture(reader, write.writer)}));
    } else if (!steps_.on_lists && shown != version) {
      forced_.emplace(std::pair(write.writer, steps_.versions[shown].writer), Forced{reader, version, shown});
    }
  }

  static Case fracture(uint32_t reader, uint32_t writer) { return {{{writer, Edge::kWr}, {reader, Edge::kRw}}}; }

  void add_cycle(const std::vector<Hop>& cycle) {
    std::vector<Case> cases = {{cycle}};
    for (size_t i = 0; i < cycle.size(); ++i) {
      const auto found = forced_.find({cycle[i].from, cycle[(i + 1) % cycle.size()].from});
      if (cycle[i].edge != Edge::kWw || found == forced_.end()) continue;
      const auto [reader, missed, shown] = found->second;
      const auto rest = static_cast<uint32_t>(cases.size() - 1);
      cases.push_back(fracture(reader, cycle[i].from));
      cases.push_back({{}, {{missed, missed}, {shown, shown}}, {rest, rest + 1}});
    }
    found_.push_back(refutation_by(Anomaly::kFracturedRead, model_, std::move(cases)));
  }

  const Steps& steps_;
  const Model model_;
  // The forced orders of versions, keyed by (writer of `missed`, writer of `shown`).
  std::map<std::pair<uint32_t, uint32_t>, Forced> forced_;
  std::vector<Refutation> found_;
};

}  // namespace

std::vector<Refutation> fractured_reads(const Steps& steps, const Graph& certain, const Model& model) {
  return FracturedReads(steps, model).find(certain);
}

std::vector<Refutation> overtaken_updates(const Steps& steps, const Model& model) {
  std::vector<Refutation> found;
  for (uint32_t transaction = 0; steps.on_lists && transaction < steps.all.size(); ++transaction) {
    // Per key, the length of the list that this transaction last read. The transaction's first append to the key
    // removes the entry.
    std::map<uint32_t, uint32_t> lengths;
    for (const Step& step : steps.of(transaction)) {
      if (!step.write) {
        if (step.what < kOdd) lengths[step.key] = step.what;
        continue;
      }
      if (steps.versions[step.what].previous != kNone) continue;
      const auto read = lengths.extract(step.key);
      const Longest& longest = steps.longest[step.key];
      if (read.empty() || read.mapped() == longest.list->size()) continue;
      const uint32_t other = steps.versions[steps.shown[longest.first_state + read.mapped() + 1]].writer;
      if (other != transaction)
        found.push_back(refutation_by(Anomaly::kLostUpdate, model, {{{{transaction, Edge::kRw}, {other, Edge::kWw}}}}));
    }
  }
  return found;
}

}  // namespace checkers::transactions
