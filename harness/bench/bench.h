// The measurements of bin/bench. Each is a function that prints a table and returns the exit code.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/program.h"

namespace harness {

class Terminal;

// The flags of all benchmarks. A comment that begins with names says which benchmarks read the flag.
struct BenchFlags {
  std::optional<int> seeds;          // bugs, ring, fuzz
  std::string time_limit;            // the length of each run; empty: the benchmark's default
  std::vector<std::string> bugs;     // empty: all
  std::vector<std::string> nemeses;  // sla; empty: all that real clusters can have
  double rate = 500;                 // sla: operations a second
  std::optional<int> rounds;         // node, sim
  bool speed_only = false;           // sim
  bool overload = false;             // node
  bool efficiency = false;           // node
  uint64_t start_keys = 0;           // node: time a start with this many keys, unless 0
  int64_t operations = 1'000'000;    // formats, files, transactions: the size of the history
  int threads = 0;                   // formats; 0: one for each core
  std::string browser;               // report: a program that opens a page and prints how fast it was
  std::string program;               // maelstrom: the node to run; node: the version to compare with
  std::string porcupine;             // checkers: a program that judges the same histories (beside.h)
  std::string hosts;                 // hosts: the file that names them
  std::string ssh_config;            // hosts
};
int bench_hosts(const BenchFlags& flags);
int bench_run(const BenchFlags& flags);
int bench_bugs(const BenchFlags& flags);
int bench_ring(const BenchFlags& flags);
int bench_formats(const BenchFlags& flags);
int bench_files(const BenchFlags& flags);
int bench_checkers(const BenchFlags& flags);
int bench_maelstrom(const BenchFlags& flags);
int bench_virtual_time(const BenchFlags& flags);
int bench_node(const BenchFlags& flags);
int bench_sim(const BenchFlags& flags);
int bench_fuzz(const BenchFlags& flags);
int bench_sla(const BenchFlags& flags);
int bench_scale(const BenchFlags& flags);
int bench_reconcile(const BenchFlags& flags);
int bench_report(const BenchFlags& flags);
int bench_transactions(const BenchFlags& flags);

// A row of bench_checkers: the etcd logs. True if its goal was met.
bool bench_corpus(Terminal& terminal);
// Rows of bench_checkers: sets, carts, counters, causal order. True if every goal was met.
bool bench_collections(Terminal& terminal);

}  // namespace harness
