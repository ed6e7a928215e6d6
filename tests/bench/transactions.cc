// Measures the speed of the transaction checkers, on one thread. The histories are generated in memory from a strictly
// serializable store, and some have one anomaly planted in the middle. Only the checking is timed.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "checkers/verdict.h"
#include "harness/base/duration.h"
#include "harness/report/terminal.h"
#include "tests/bench/bench.h"
#include "tests/bench/high_water.h"
#include "tests/bench/histories.h"
#include "tests/bench/spent.h"
#include "workloads/workload.h"

namespace harness {

namespace {

using checkers::EventType;
using checkers::List;
using checkers::Value;

struct TransactionShape {
  bool on_lists = true;
  int64_t transactions = 0;
  int64_t writes_per_key = 32;  // after this many writes, a key is replaced by a new one
  bool write_skew = false;      // plant one write skew in the middle of the history
};

// Generates a history of 20 clients, whose transactions have one to four reads and writes. Ten keys are in use at a
// time. Their popularity is exponential: each is used half as often as the one before. Each transaction takes effect
// atomically between its call and its answer.
class TransactionHistory {
 public:
  explicit TransactionHistory(const TransactionShape& shape) : shape_(shape) {
    for (Key& key : keys_) key.name = next_key_++;
  }

  checkers::History run() {
    history_.events.reserve(static_cast<size_t>(2 * shape_.transactions + 4));
    int64_t begun = 0, busy = 0;
    while (begun < shape_.transactions || busy > 0) {
      if (shape_.write_skew && !planted_ && begun == shape_.transactions / 2) plant();
      const size_t process = random_.below(clients_.size());
      Client& client = clients_[process];
      if (client.at == Client::At::kRest) {
        if (begun == shape_.transactions) continue;
        client.steps = draw();
        add(EventType::kInvoke, static_cast<int64_t>(process), client.steps);
        ++begun, ++busy;
      } else if (client.at == Client::At::kCalled) {
        take_effect(client);
      } else {
        add(EventType::kOk, static_cast<int64_t>(process), std::move(client.steps));
        --busy;
      }
      client.at = static_cast<Client::At>((static_cast<int>(client.at) + 1) % 3);
    }
    return std::move(history_);
  }

 private:
  struct Client {
    enum class At : uint8_t { kRest, kCalled, kTookEffect } at = At::kRest;
    List steps;
  };
  struct Key {
    int64_t name = 0, written = 0;
  };

  void add(EventType type, int64_t process, List steps) {
    checkers::Event& event = history_.events.emplace_back();
    event.index = static_cast<int64_t>(history_.events.size()) - 1;
    event.time = checkers::Nanos(1000 * event.index);
    event.type = type;
    event.process = process;
    event.f = "txn";
    event.value = std::move(steps);
  }

  List draw() {
    List steps;
    for (uint64_t i = 0, count = 1 + random_.below(4); i < count; ++i) {
      size_t place = 0;
      while (place + 1 < keys_.size() && random_.chance(50)) ++place;
      Key& key = keys_[place];
      if (random_.chance(50)) {
        steps.push_back(List{read_, key.name, Value()});
        continue;
      }
      if (key.written == shape_.writes_per_key) key = {next_key_++, 0};
      steps.push_back(List{write_, key.name, ++key.written});
    }
    return steps;
  }

  void take_effect(Client& client) {
    for (Value& step : client.steps) {
      const List& words = step.list();
      const auto key = static_cast<size_t>(words[1].integer());
      if (key >= state_.size()) state_.resize(2 * key + 1);
      if (words[0].string() == "r") {
        step = List{words[0], words[1], shape_.on_lists && state_[key].is_null() ? Value(List()) : state_[key]};
      } else if (shape_.on_lists) {
        List list = state_[key].list();
        list.push_back(words[2]);
        state_[key] = std::move(list);
      } else {
        state_[key] = words[2];
      }
    }
  }

  // Plants a write skew: two transactions of two extra clients, each of which misses the other's write.
  void plant() {
    planted_ = true;
    const Value nothing = shape_.on_lists ? Value(List()) : Value();
    const char* write = shape_.on_lists ? "append" : "w";
    for (const EventType type : {EventType::kInvoke, EventType::kOk}) {
      add(type, 1000, {List{"r", "x", nothing}, List{write, "y", 1}});
      add(type, 1001, {List{"r", "y", nothing}, List{write, "x", 1}});
    }
  }

  const TransactionShape shape_;
  // All steps share these strings, as they do in a history that was read from a file.
  const Value read_{"r"}, write_{shape_.on_lists ? "append" : "w"};
  workloads::Random random_{1};
  std::array<Client, 20> clients_;
  std::array<Key, 10> keys_;
  int64_t next_key_ = 0;
  std::vector<Value> state_;  // the current value of each key
  checkers::History history_;
  bool planted_ = false;
};

struct TransactionRow {
  std::string what;
  TransactionShape shape;
  double goal_seconds;
  size_t goal_megabytes;
};

}  // namespace

checkers::History list_append_history(int64_t transactions) { return TransactionHistory({true, transactions}).run(); }

int bench_transactions(const BenchFlags& flags) {
  const int64_t most = flags.operations;
  const auto part = static_cast<double>(most) / 1e6;  // scales the goals, which are stated for a million transactions
  const std::vector<TransactionRow> rows = {
      {"list-append", {true, most / 10}, 0.1 * part, 100},
      {"list-append", {true, most}, part, 500},
      {"  one write skew in it", {true, most, 32, true}, 2 * part, 500},
      {"rw-register", {false, most / 10}, 1.5 * part, 100},
      {"rw-register", {false, most}, 15 * part, 600},
      {"  one write skew in it", {false, most, 32, true}, 30 * part, 600},
      {"  4,000 writes per key", {false, most, 4'000}, 15 * part, 600},
  };
  Terminal terminal(stdout);
  terminal.print_line(
      "Transactions, judged as strict serializable from memory by one thread. Medians of three; memory beyond the "
      "history\n");
  const auto line = [](std::string_view what, std::string_view size, std::string_view time, std::string_view cpu,
                       std::string_view memory, std::string_view goal) {
    return "  " + pad(what, 26) + pad_left(size, 14) + pad_left(time, 10) + pad_left(cpu, 10) + pad_left(memory, 10) +
           "  " + std::string(goal);
  };
  terminal.print_line(terminal.paint(Colour::kDim, line("history", "transactions", "time", "cpu", "memory", "goal")));
  bool all_right = true;
  for (const TransactionRow& row : rows) {
    const checkers::History history = TransactionHistory(row.shape).run();
    checkers::CheckOptions how;
    how.only = {row.shape.on_lists ? "list-append" : "rw-register"};
    checkers::Judgement judgement;
    const HighWater memory;
    std::array<Spent, 3> rounds;
    for (Spent& round : rounds) round = spent_on([&] { judgement = checkers::judge(history, how); });
    const size_t megabytes = memory.bytes().value_or(0) / 1'000'000;
    std::sort(rounds.begin(), rounds.end(),
              [](const Spent& a, const Spent& b) { return a.cpu_seconds < b.cpu_seconds; });
    const Spent& spent = rounds[1];
    const bool right =
        judgement.verdict == (row.shape.write_skew ? checkers::Verdict::kInvalid : checkers::Verdict::kValid);
    const bool reached = spent.cpu_seconds <= row.goal_seconds && megabytes <= row.goal_megabytes;
    all_right = all_right && right;
    terminal.print_line(
        terminal.paint(reached && right ? Colour::kNone : Colour::kRed,
                       line(row.what, with_commas(row.shape.transactions), fmt::format("{:.2f} s", spent.seconds),
                            fmt::format("{:.2f} s", spent.cpu_seconds), fmt::format("{} MB", megabytes),
                            fmt::format("≤ {:.2g} s, {} MB {}", row.goal_seconds, row.goal_megabytes,
                                        !right    ? "WRONG VERDICT: " + judgement.results.at(0).summary
                                        : reached ? "reached"
                                                  : "missed"))));
  }
  return all_right ? 0 : 1;
}

}  // namespace harness
