// Compares the speed of two versions of the node. On a shared machine, noise can exceed the difference between them. So
// the versions run the same short load in alternation, each pair of runs gives one speed ratio, and the median ratio is
// reported.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <filesystem>

#include "harness/base/duration.h"
#include "tests/bench/cluster.h"

namespace harness::bench {

namespace {

constexpr int kTurns = 10;  // how often each version is measured per round, without restarting its cluster

struct ComparedLoad {
  const char* name;
  Storage storage;
  int pipeline, requests, keys;
};
constexpr ComparedLoad kComparedLoads[] = {
    {"in memory", Storage::kMemory, 1, 15'000, 100'000},
    {"in memory, pipelined by 16", Storage::kMemory, 16, 75'000, 100'000},
    {"  all of it for one key", Storage::kMemory, 16, 45'000, 1},
    {"LMDB", Storage::kLmdb, 1, 15'000, 100'000},
    {"a Redis under each", Storage::kRedis, 1, 15'000, 100'000},
};

using BothRates = std::array<Rates, 2>;  // of this version, and of the other

Result<void> take_turns(const Scratch& scratch, const ComparedLoad& load, const std::string& other,
                        std::vector<BothRates>& turns) {
  const Result<Servers> clusters[] = {nodes(scratch, load.storage),
                                      nodes(scratch, load.storage, kNodes, "", false, other)};
  if (!clusters[0]) return std::unexpected(clusters[0].error());
  if (!clusters[1]) return std::unexpected(fmt::format("{}: {}", other, clusters[1].error()));
  for (size_t turn = 0; turn < kTurns; ++turn) {
    BothRates& both = turns.emplace_back();
    for (const size_t version : {turn % 2, 1 - turn % 2}) {
      const auto rates = redis_benchmark(scratch, *clusters[version], load.pipeline, load.requests, load.keys);
      if (!rates) return std::unexpected(rates.error());
      both[version] = *rates;
    }
  }
  return {};
}

std::string compared(const std::vector<BothRates>& turns, double Rates::*rate) {
  std::vector<double> ours, theirs, ratios;
  for (const BothRates& both : turns) {
    ours.push_back(both[0].*rate);
    theirs.push_back(both[1].*rate);
    ratios.push_back(ours.back() / theirs.back());
  }
  std::sort(ratios.begin(), ratios.end());
  // Compute the 95 % confidence interval of the median by the sign test: drop the lowest and the highest few ratios
  // (`outside` of each), and take the range of the rest.
  const auto count = static_cast<double>(ratios.size());
  const auto outside = static_cast<size_t>((count - 1 - 1.96 * std::sqrt(count)) / 2);
  const double least = ratios[outside], most = ratios[ratios.size() - 1 - outside];
  return fmt::format("{:>10}{:>10}{:>8.2f}   {:.2f} to {:.2f}   {}", rounded_with_commas(median(ours)),
                     rounded_with_commas(median(theirs)), median(ratios), least, most,
                     least > 1  ? "faster"
                     : most < 1 ? "slower"
                                : "no difference shown");
}

}  // namespace

Result<void> versions(const Scratch& scratch, Table& table, Terminal& progress, const std::string& other, int rounds) {
  const std::string program = std::filesystem::absolute(other).string();
  std::vector<std::vector<BothRates>> turns(std::size(kComparedLoads));
  for (int round = 1; round <= rounds; ++round) {
    progress.print_line(fmt::format("round {} of {}", round, rounds));
    for (size_t i = 0; i < turns.size(); ++i) {
      if (auto done = take_turns(scratch, kComparedLoads[i], program, turns[i]); !done) return done;
    }
  }
  table.text(fmt::format("  {:<33}{:>10}{:>10}{:>8}   95 % interval, of {} turns", "operations a second", "this",
                         "other", "ratio", rounds * kTurns));
  for (size_t i = 0; i < turns.size(); ++i) {
    table.text(fmt::format("  {:<30}SET{}", kComparedLoads[i].name, compared(turns[i], &Rates::set)));
    table.text(fmt::format("  {:<30}GET{}", "", compared(turns[i], &Rates::get)));
  }
  return {};
}

}  // namespace harness::bench
