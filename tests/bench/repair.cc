// `bin/bench node --repair KEYS`: the bytes that three nodes send each other until the third has caught up, relative to
// the keys and records that it lacked.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <thread>
#include <utility>

#include "harness/base/duration.h"
#include "tests/bench/cluster.h"

namespace harness::bench {

namespace {

using namespace std::chrono_literals;

struct Absence {
  const char* name;
  bool loses_disk;
  bool hints;
  uint64_t one_key_in;  // is written meanwhile
  double goal;
};
constexpr Absence kAbsences[] = {{"refill of a lost disk", true, true, 1, 1.3},
                                 {"outage, a tenth of the keys written", false, true, 10, 2},
                                 {"  the same with --hints off", false, false, 10, 2}};

class Repair {
 public:
  Repair(const Scratch& scratch, Servers cluster, uint64_t keys)
      : scratch_(scratch), cluster_(std::move(cluster)), keys_(keys) {}

  Result<void> write(uint64_t keys, size_t nodes) const {
    LoadPlan plan;
    plan.ports.assign(cluster_.ports.begin(), cluster_.ports.begin() + static_cast<std::ptrdiff_t>(nodes));
    plan.keys = keys;
    return fill(plan);
  }

  // Returns once no hint is left, and no node has stored a record for two seconds.
  Result<Clock::time_point> await_quiet() const {
    double stored = -1;
    for (auto changed = Clock::now(), limit = changed + 10min; Clock::now() < limit;
         std::this_thread::sleep_for(100ms)) {
      const bool is_busy = sum_of(cluster_, "hints") + sum_of(cluster_, "recovering") > 0 ||
                           sum_of(cluster_, "records") < static_cast<double>(keys_ * kNodes);
      const double now = sum_of(cluster_, "records_hashed");
      if (std::exchange(stored, now) != now || is_busy) changed = Clock::now();
      if (Clock::now() - changed > 2s) return changed;
    }
    return std::unexpected<std::string>("the nodes did not converge within ten minutes");
  }

  Result<void> measure(const Absence& absence, Table& table) {
    if (!absence.hints) {
      if (auto done = restart_without_hints(); !done) return done;
    }
    const std::vector<std::string> third = cluster_.processes.back().argv;
    const double lacking = stats_of(cluster_.ports.back())["record_bytes"] / static_cast<double>(absence.one_key_in);
    cluster_.processes.pop_back();
    if (absence.loses_disk) {
      std::filesystem::remove_all(*(std::ranges::find(third, "--data") + 1));
    } else if (auto done = write(keys_ / absence.one_key_in, kNodes - 1); !done) {
      return done;
    }
    const double before = sum_of(cluster_, "message_bytes_sent");
    const auto began = Clock::now();
    if (auto done = start(third); !done) return done;
    const auto ended = await_quiet();
    if (!ended) return std::unexpected(ended.error());
    const double ratio = (sum_of(cluster_, "message_bytes_sent") - before) / lacking;
    table.line(absence.name, fmt::format("{:.2f} times", ratio),
               fmt::format("of {:.1f} MB, in {:.1f} s; goal ≤ {}  {}", lacking / 1e6,
                           std::chrono::duration<double>(*ended - began).count(), absence.goal,
                           ratio <= absence.goal ? "reached" : "missed"));
    return {};
  }

 private:
  Result<void> start(const std::vector<std::string>& argv) {
    auto server = start_server(argv, scratch_.path() / "nodes.log");
    if (!server) return std::unexpected(server.error());
    cluster_.processes.push_back(std::move(*server));
    return {};
  }

  Result<void> restart_without_hints() {
    std::vector<std::vector<std::string>> commands;
    for (const Server& server : cluster_.processes) commands.push_back(server.argv);
    cluster_.processes.clear();
    for (std::vector<std::string>& command : commands) {
      command.insert(command.end(), {"--hints", "off"});
      if (auto done = start(command); !done) return done;
    }
    return await_quiet().transform([](Clock::time_point) {});
  }

  const Scratch& scratch_;
  Servers cluster_;
  const uint64_t keys_;
};

}  // namespace

Result<void> repair(const Scratch& scratch, Table& table, Terminal& progress, uint64_t keys) {
  auto cluster = nodes(scratch, Storage::kLmdb);
  if (!cluster) return std::unexpected(cluster.error());
  Repair bench(scratch, std::move(*cluster), keys);
  progress.print_line(fmt::format("writing {} keys", rounded_with_commas(static_cast<double>(keys))));
  Result<void> done = bench.write(keys, kNodes).and_then([&] { return bench.await_quiet().transform([](auto) {}); });
  for (const Absence& absence : kAbsences) {
    if (done) done = bench.measure(absence, table);
  }
  return done;
}

}  // namespace harness::bench
