// An open-loop load generator: it sends requests at a given rate, whether or not earlier requests were answered.
// redis-benchmark cannot do that. Its clients wait for their answers, and so never let a server's queue grow.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <string>
#include <vector>

namespace harness {

struct LoadPlan {
  std::vector<int> ports;  // ports on 127.0.0.1; the connections are spread over them
  int connections = 50;    // the total over all ports
  double rate = 0;         // requests per second; 0 means a closed loop, in which clients wait for answers
  // If `rate` is 0, the number of requests that each connection keeps pending. Otherwise the batch size: this many
  // requests are sent together on one connection, when the last of them is due.
  int pipeline = 1;
  uint64_t requests = 0;  // stop after this many requests; 0: stop after the time `length`
  std::chrono::milliseconds length{5'000};
  int write_percent = 50;   // the share of SET requests; the others are GET
  uint64_t keys = 100'000;  // how many keys there are, with names like "key:000000000042"
  bool each_once = false;   // use the keys in order from 0, instead of at random
  size_t value_bytes = 100;
  // For each key, the index in `ports` to which the key's requests go. Every port must occur. If the list is empty, a
  // request may go to any port.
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
  // The latencies of successful and of refused requests, in microseconds and sorted. A latency runs from when the
  // request was due (in a closed loop: was sent) to its answer.
  std::vector<float> ok_us, busy_us;

  double per_second() const { return seconds > 0 ? static_cast<double>(ok) / seconds : 0; }
};
// Returns the quantile `share`, from 0 to 1, of the sorted values. Returns 0 for an empty list.
double quantile(const std::vector<float>& sorted, double share);

// Runs the load, then waits up to two seconds for late answers. It is an error if a connection fails.
std::expected<LoadResult, std::string> run_load(const LoadPlan& plan);

// Sends one command on a new connection, and returns the raw reply.
std::expected<std::string, std::string> ask_once(int port, const std::vector<std::string>& words);

// Sends all commands on a new connection without waiting, then reads their replies. Returns how many got an error or
// no reply.
size_t count_failures(int port, const std::vector<std::vector<std::string>>& requests);

}  // namespace harness
