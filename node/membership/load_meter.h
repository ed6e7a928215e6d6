// Measures a node's load. Rates are averaged over about a second, to follow real changes but not random noise.
#pragma once

#include "node/base/time.h"
#include "node/wire/message.h"

namespace node {

class LoadMeter {
 public:
  explicit LoadMeter(Instant now) : last_(now) {}

  void count_client() { ++clients_; }  // a request from one of this node's clients
  void count_peer() { ++peers_; }      // a request from another node
  // Updates the averages; called about ten times per second. `late` is how overdue the timer was, which estimates how
  // long input waits in the sockets.
  void measure(Instant now, Duration late);

  // The measured request rates and queueing delay. The caller fills in the fields `keys` and `bytes`.
  Load load() const;

 private:
  static void smooth(uint64_t& average, uint64_t sample, uint64_t passed_us);

  Instant last_;
  uint64_t clients_ = 0;  // the number of client requests since the last measurement
  uint64_t peers_ = 0;
  uint64_t client_rate_ = 0;  // thousandths of a request per second
  uint64_t peer_rate_ = 0;
  uint64_t delay_ns_ = 0;
};

}  // namespace node
