// Measures how long `harness check` takes to read and judge a large history file, on two threads.
#include <fmt/format.h>

#include <fstream>

#include "checkers/history_file.h"
#include "checkers/packed_history.h"
#include "checkers/verdict.h"
#include "harness/base/duration.h"
#include "harness/base/scratch.h"
#include "harness/report/terminal.h"
#include "harness/session/parallel/workers.h"
#include "harness/session/run.h"
#include "tests/bench/bench.h"
#include "tests/bench/high_water.h"
#include "tests/bench/histories.h"
#include "tests/bench/spent.h"
#include "workloads/workload.h"

namespace harness {

namespace {

using checkers::EventType;
using checkers::Map;
using checkers::Value;

class EventFile {
 public:
  explicit EventFile(const std::filesystem::path& path) : out_(path, std::ios::binary) {}

  void add(const checkers::Event& event) { out_ << checkers::to_line(event); }
  void add(EventType type, size_t process, const char* f, std::string key, Value value, bool final = false) {
    checkers::Event event;
    event.index = next_++;
    event.time = checkers::Nanos(1000 * event.index);
    event.type = type;
    event.process = static_cast<int64_t>(process);
    event.f = f;
    event.key = std::move(key);
    event.value = std::move(value);
    if (final) event.fields.set("final", true);
    add(event);
  }
  void add(const checkers::TestInfo& test) { out_ << checkers::to_line(test); }

 private:
  std::ofstream out_;
  int64_t next_ = 0;
};

// Writes a history of 100 clients on 4,000 registers. Each operation takes effect when it returns.
void write_register_file(EventFile& file, int64_t operations) {
  struct Client {
    uint64_t key = 0;
    Value written;
    bool busy = false;
  };
  workloads::Random random(1);
  std::vector<Value> registers(4'000);
  std::vector<Client> clients(100);
  int64_t values = 0;
  for (int64_t ended = 0; ended < operations;) {
    const size_t process = random.below(clients.size());
    Client& client = clients[process];
    client.busy = !client.busy;
    if (client.busy) client = {random.below(registers.size()), random.chance(50) ? Value(++values) : Value(), true};
    const bool writes = !client.written.is_null();
    if (!client.busy && writes) registers[client.key] = client.written;
    file.add(client.busy ? EventType::kInvoke : EventType::kOk, process, writes ? "write" : "read",
             std::to_string(client.key), client.busy || writes ? client.written : registers[client.key]);
    ended += !client.busy;
  }
}

// Writes a history in which ten clients use one cart after another. Each cart gets 1,000 operations: half of them add
// an item, and half read the whole cart. A cart's last operation is a read.
void write_cart_file(EventFile& file, int64_t operations) {
  constexpr size_t kItems = 10, kClients = 10;
  constexpr int64_t kOperations = 1'000;  // how many operations each cart gets
  checkers::TestInfo test;
  test.workload = "cart";
  file.add(test);
  workloads::Random random(1);
  for (int64_t cart = 0; cart < operations / kOperations; ++cart) {
    const std::string key = fmt::format("cart{}", cart);
    std::vector<Map> tags(kItems);
    for (int64_t i = 0; i < kOperations; ++i) {
      const size_t process = random.below(kClients), item = random.below(kItems);
      const bool last = i + 1 == kOperations;
      if (!last && random.chance(50)) {
        const std::string tag = fmt::format("s{}:{}", process, cart * kOperations + i);
        const Value addition = Map{{"item", fmt::format("item{}", item)}, {"quantity", 1}, {"tag", tag}};
        file.add(EventType::kInvoke, process, "add", key, addition);
        file.add(EventType::kOk, process, "add", key, addition);
        tags[item].emplace_back(tag, 1);
        continue;
      }
      checkers::List lines;
      for (size_t shown = 0; shown < kItems; ++shown) {
        const auto quantity = static_cast<int64_t>(tags[shown].size());
        if (quantity == 0) continue;
        lines.push_back(Map{{"item", fmt::format("item{}", shown)}, {"quantity", quantity}, {"tags", tags[shown]}});
      }
      file.add(EventType::kInvoke, process, "read", key, {});
      file.add(EventType::kOk, process, "read", key, lines, last);
    }
  }
}

void write_transaction_file(EventFile& file, int64_t transactions) {
  for (const checkers::Event& event : list_append_history(transactions).events) file.add(event);
}

struct LargeFile {
  std::string what;
  int64_t operations;
  void (*write)(EventFile& file, int64_t operations);
  std::vector<std::string> checkers;  // the checkers that `harness check` would run on this file
  double goal_seconds;
  double goal_megabytes;  // 0 if there is no goal for memory
};

}  // namespace

int bench_files(const BenchFlags& flags) {
  const int64_t most = flags.operations;
  const double part = static_cast<double>(most) / 1e6;  // scales the goals, which are stated for a million operations
  const LargeFile files[] = {
      {"carts, 1,000 operations each",
       most,
       write_cart_file,
       {"cart", "quorum-reads", "availability", "stats"},
       25 * part,
       2500 * part},
      {"registers", 10 * most, write_register_file, {"linearizable", "stats"}, 10 * part, 1500 * part},
      {"list-append", most, write_transaction_file, {"list-append", "stats"}, 5 * part, 0},
  };
  Terminal terminal(stdout);
  Workers workers(2);
  const auto for_each = [&workers](size_t count, const checkers::CheckOptions::Work& work) {
    workers.for_each(count, work);
  };
  terminal.print_line("From a file to its verdict, by two threads\n");
  terminal.print_line(
      terminal.paint(Colour::kDim, fmt::format("  {:<30}{:>12}{:>10}{:>10}{:>10}{:>10}  {:<10}{}", "history",
                                               "operations", "file", "time", "cpu", "memory", "verdict", "goal")));
  bool all_valid = true;
  const Scratch scratch;
  for (const LargeFile& one : files) {
    const std::filesystem::path path = scratch.path() / "history.jsonl";
    {
      EventFile file(path);
      one.write(file, one.operations);
    }
    std::string verdict = "not read";
    const HighWater memory;
    const Spent spent = spent_on([&] {
      std::ifstream in(path, std::ios::binary);
      auto packed = checkers::read_packed_history(in, {.for_each = for_each});
      if (!packed) return;
      const checkers::CheckOptions how{.only = one.checkers, .for_each = for_each};
      auto judgement = checkers::judge_packed(*packed, how);
      if (!judgement) {
        const checkers::History history = unpack(std::move(*packed));
        judgement = checkers::judge(history, how);
      }
      verdict = to_string(judgement->verdict);
    });
    const double megabytes = static_cast<double>(memory.bytes().value_or(0)) / 1e6;
    all_valid = all_valid && verdict == "valid";
    const std::string limit = one.goal_megabytes > 0 ? fmt::format(", {:.0f} MB", one.goal_megabytes) : "";
    const bool reached =
        spent.seconds <= one.goal_seconds && (one.goal_megabytes == 0 || megabytes <= one.goal_megabytes);
    terminal.print_line(terminal.paint(
        reached ? Colour::kNone : Colour::kRed,
        fmt::format("  {:<30}{:>12}{:>7} MB{:>8.1f} s{:>8.1f} s{:>7.0f} MB  {:<10}≤ {:.2g} s{} {}", one.what,
                    with_commas(one.operations), std::filesystem::file_size(path) / 1'000'000, spent.seconds,
                    spent.cpu_seconds, megabytes, verdict, one.goal_seconds, limit, reached ? "reached" : "missed")));
  }
  return all_valid ? 0 : kHarnessFailed;
}

}  // namespace harness
