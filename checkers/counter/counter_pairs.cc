#include "checkers/counter/counter_pairs.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace checkers {
namespace {

// The sizes of a counter's increments, or of its decrements.
class AddsOfOneSign {
 public:
  AddsOfOneSign(const CounterHistory& counter, int64_t sign) {
    for (const Operation* add : counter.adds()) {
      const int64_t size = sign * add->argument().integer();
      if (size <= 0) continue;
      attempted_.add(add->invoked, sign * counter.most(*add));
      if (!add->ok()) continue;
      begun_.add(add->invoked, size);
      acknowledged_.add(add->returned, size);
    }
    for (RunningTotal* total : {&attempted_, &begun_, &acknowledged_}) total->finish();
  }

  // How much took effect between two reads.
  Bounds between(const Operation& first, const Operation& second) const {
    return {std::max<int64_t>(0, acknowledged_.before(second.invoked) - begun_.before(first.returned)),
            attempted_.before(second.returned) - acknowledged_.before(first.invoked)};
  }

 private:
  RunningTotal attempted_;
  RunningTotal begun_, acknowledged_;  // both of the acknowledged adds alone
};

}  // namespace

void check_pairs_of_reads(const CounterHistory& counter, Findings& findings) {
  const AddsOfOneSign ups(counter, 1), downs(counter, -1);
  std::vector<const Operation*> over = counter.reads();
  std::sort(over.begin(), over.end(), [](const auto* a, const auto* b) { return a->returned < b->returned; });
  auto open = over.begin();
  for (const Operation* read : counter.reads()) {
    while ((*open)->returned < read->invoked) ++open;
    if (open == over.begin()) continue;
    const Operation& earlier = **std::prev(open);
    const Bounds up = ups.between(earlier, *read), down = downs.between(earlier, *read);
    const int64_t low = up.low - down.high, high = up.high - down.low;
    int64_t change = 0;
    if (__builtin_sub_overflow(read->result().integer(), earlier.result().integer(), &change)) continue;
    if (change >= low && change <= high) continue;
    findings.add([&] {
      return prove(Anomaly::kReadsInNoOrder, {&earlier, read},
                   Text("{}.\nThe adds that can have taken effect between them change the counter by {} to {}, yet it "
                        "changed by {}.",
                        precedes("{A}", earlier, "{B}", *read), fmt::format("{:+}", low), fmt::format("{:+}", high),
                        fmt::format("{:+}", change)));
    });
  }
}

}  // namespace checkers
