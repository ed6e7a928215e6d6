// Delays, drops and duplicates the packets that arrive at this machine from other nodes. An iptables rule hands them to
// this process (NFQUEUE). This needs no netem, and root of a user namespace is enough.
//
// The rule is in the mangle table, so a partition's rules still apply to a packet that is accepted here.
//
// To heal the network, this class closes the queue and leaves the rule in place, because iptables is slow. The rule has
// --queue-bypass, so packets pass untouched while the queue is closed or this process is gone.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "harness/base/random.h"
#include "harness/base/system_calls.h"
#include "harness/hosts/injector/network_tools.h"

struct nfq_handle;
struct nfq_q_handle;

namespace harness::faults {

// What happens to the packets from some addresses.
struct Impairment {
  Addresses from;
  std::chrono::microseconds delay{0};
  std::chrono::microseconds jitter{0};  // a further, random delay of at most `jitter`
  bool reorders = false;                // if false, no packet overtakes an earlier one from its address
  uint64_t lost_percent = 0;
  uint64_t doubled_percent = 0;
  uint64_t kilobits_per_second = 0;  // the bandwidth of each sender; 0: no limit
};

class PacketQueue {
 public:
  using Clock = std::chrono::steady_clock;
  // A link of limited bandwidth drops a packet that would have to wait longer than this.
  static constexpr std::chrono::milliseconds kMaxBacklog{500};

  static std::expected<std::unique_ptr<PacketQueue>, std::string> create(uint64_t seed);
  ~PacketQueue();

  // Sets the network impairment called `name`, or removes it if `impairment` has no addresses. Returns how many packets
  // the previous impairment of that name affected.
  //
  // Impairments with different names add up. When the last one is removed, all delayed packets are delivered.
  std::expected<uint64_t, std::string> set(const std::string& name, const Impairment& impairment);

  // For the event loop: call work() when fd() is readable, and at next_deadline() at the latest. fd() is -1
  // while there is no impairment.
  int fd() const;
  Clock::time_point next_deadline() const { return held_.empty() ? Clock::time_point::max() : held_.begin()->first; }
  void work();

 private:
  struct Active {
    Impairment impairment;
    uint64_t affected = 0;
  };
  struct Link {
    Clock::time_point busy_until;  // when the link will have sent all packets that wait for its bandwidth
    Clock::time_point last_delivery;
  };
  struct Held {
    uint32_t id = 0;
    std::string copy;  // the packet's bytes, if it is to be delivered twice
  };

  explicit PacketQueue(uint64_t seed) : random_(seed) {}
  std::expected<void, std::string> open_queue();
  std::expected<void, std::string> try_to_open_queue();
  void close_queue();
  void close_socket();
  void receive();
  void take(uint32_t id, std::string_view packet);
  void deliver_until(Clock::time_point time);

  sim::Random random_;
  nfq_handle* handle_ = nullptr;
  nfq_q_handle* queue_ = nullptr;  // null while there is no impairment
  Fd raw_socket_;                  // sends duplicates
  std::map<std::string, Active> active_;
  Addresses queued_;  // the addresses whose packets the iptables rules send to the queue
  std::map<uint32_t, Link> links_;
  std::multimap<Clock::time_point, Held> held_;
};

}  // namespace harness::faults
