// A load generator of our own, for what redis-benchmark cannot do: requests at a given rate, whether or not the ones
// before were answered (an open loop: a queue that grows is seen, and not hidden by clients that wait).
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <tl/expected.hpp>
#include <vector>

namespace harness {

struct LoadPlan {
  std::vector<int> ports;  // ports on 127.0.0.1; the connections are spread over them
  int connections = 50;    // the total over all ports
  double rate = 0;         // requests a second; 0: a closed loop
  // Closed loop: requests that each connection keeps open. Open loop: this many requests are sent together on one
  // connection, when the last of them is due.
  int pipeline = 1;
  uint64_t requests = 0;  // stop after so many; 0: after `length`
  std::chrono::milliseconds length{5'000};
  int write_percent = 50;   // the share of SET requests; the others are GET
  uint64_t keys = 100'000;  // how many keys there are, with names like "key:000000000042"
  bool each_once = false;   // use the keys in order from 0, instead of at random
  size_t value_bytes = 100;
  // For each key, the index in `ports` to which its requests go. Every port must occur. Empty: any port.
  std::vector<size_t> route;
};

struct LoadResult {
  uint64_t ok = 0;
  uint64_t busy = 0;    // requests that were refused with -BUSY
  uint64_t errors = 0;  // requests that got any other error
  std::string first_error;
  double seconds = 0;  // the time from the start until the last request was sent
  // Open loop: how many requests were sent more than 10 ms late. If many were, the generator itself is too slow.
  double sent_late = 0;
  // In microseconds, sorted: from when a request was due (closed loop: sent) to its answer.
  std::vector<float> ok_us, busy_us;

  double per_second() const { return seconds > 0 ? static_cast<double>(ok) / seconds : 0; }
};
// `share` is from 0 to 1. Returns 0 for an empty list.
double quantile(const std::vector<float>& sorted, double share);

// Runs the load, then waits up to two seconds for late answers. It is an error if a connection fails.
tl::expected<LoadResult, std::string> run_load(const LoadPlan& plan);

// Sends one command on a new connection, and returns the raw reply.
tl::expected<std::string, std::string> ask_once(int port, const std::vector<std::string>& words);

}  // namespace harness
