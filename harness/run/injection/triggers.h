// Handles faults that wait for a message (nemesis::Trigger). When it is sent, they go on as ordinary faults with the
// names of its nodes, and that is what the history records.
#pragma once

#include <list>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/run/injection/faults.h"

namespace harness {

class Triggers : public FaultHandler {
 public:
  // `hosts` must be simulated: only those show their messages, and may be used on the loop's thread.
  Triggers(Faults& faults, Loop& loop, Hosts& hosts);
  ~Triggers() override { hosts_.watch(nullptr); }

  bool take(const nemesis::FaultEvent& fault) override;
  void stop() override;

 private:
  void see(const SentMessage& message);
  void strike(nemesis::FaultEvent fault);

  Faults& faults_;
  Loop& loop_;
  Hosts& hosts_;
  std::vector<std::string> nodes_;
  std::list<nemesis::FaultEvent> waiting_, delayed_;                                   // before and after their message
  std::map<std::pair<nemesis::Cut, std::string>, SteadyClock::time_point> last_sent_;  // by link and type
  // Who sent the message that last set off a fault, and when.
  std::pair<std::string, SteadyClock::time_point> last_hit_;
  std::list<Timer> delays_;
  // By the line that ends a fault. So a triggered partition that replaces another has its whole length.
  std::map<std::string, Timer> ends_;
};

}  // namespace harness
