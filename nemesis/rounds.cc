#include "nemesis/rounds.h"

#include "nemesis/partitions.h"
#include "nemesis/track.h"

namespace nemesis {
namespace {

class Rounds {
 public:
  explicit Rounds(const Settings& settings) : settings_(settings) {}

  Schedule draw() {
    if (has("bad-network")) add(Millis(0), Id::kBadNetwork).doubled_percent = 100;
    for (Span round{Millis(0), length()}; round.from < settings_.time_limit; round = {round.to, round.to + length()}) {
      if (has("partition")) choose_majority(round.from);
      if (round.to >= settings_.time_limit) break;
      if (has("messages")) delay_some(round);
      if (has("kill")) restart(round.to);
    }
    return schedule_;
  }

 private:
  using Id = FaultEvent::Action;

  bool has(std::string_view nemesis) const { return std::ranges::count(settings_.nemeses, nemesis) > 0; }
  Millis length() { return settings_.interval * between(8, 20, random_) / 10; }
  FaultEvent& add(Millis at, Id action) { return schedule_.faults.emplace_back(event_of(at, action)); }

  Nodes majority() const { return {order_.begin() + static_cast<ptrdiff_t>(minority_), order_.end()}; }

  // The minority comes from the majority of the round before.
  void choose_majority(Millis at) {
    const Nodes before = shuffled(majority(), random_);
    order_.resize(minority_);
    order_.insert(order_.begin(), before.begin(), before.end());
    Partition partition = split_at(order_, minority_);
    FaultEvent& cut = add(at, Id::kPartition);
    cut.shape = "halves";
    cut.cuts = std::move(partition.cuts);
    cut.sides = std::move(partition.sides);
  }

  // One message on each link of the majority.
  void delay_some(const Span& round) {
    const Millis at = round.from + (round.to - round.from) * between(3, 8, random_) / 10;
    for (const std::string& from : majority()) {
      for (const std::string& to : majority()) {
        if (from == to) continue;
        FaultEvent& rule = add(at, Id::kHoldMessages);
        rule.message_type = kAnyType;
        rule.cuts = {{from, to}};
        rule.once = true;
      }
    }
    add(round.to - Millis(10), Id::kPassMessages);
  }

  // Always the same node, because it may keep its data in memory.
  void restart(Millis at) {
    add(at - Millis(1), Id::kKill).nodes = restarted_;
    add(at, Id::kRestart).nodes = restarted_;
  }

  const Settings& settings_;
  workloads::Random random_ = random_of("rounds", settings_.seed);
  Nodes order_ = shuffled(settings_.nodes, random_);  // the minority first
  const size_t minority_ = largest_minority(order_.size());
  const Nodes restarted_ = choose(order_, 1, random_);
  Schedule schedule_;
};

}  // namespace

Schedule draw_in_rounds(const Settings& settings) { return Rounds(settings).draw(); }

}  // namespace nemesis
