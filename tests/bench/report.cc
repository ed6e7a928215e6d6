// Measures the HTML report of a large run: the time to write it, its size, and its speed in a browser.
#include <fmt/format.h>

#include <algorithm>

#include "harness/base/command.h"
#include "harness/base/duration.h"
#include "harness/base/scratch.h"
#include "harness/report/page/html_report.h"
#include "harness/session/results/store.h"
#include "tests/bench/bench.h"
#include "tests/bench/spent.h"

namespace harness {

namespace {

using checkers::Event;
using checkers::EventType;
using checkers::History;
using checkers::Nanos;

constexpr int kClients = 20;
constexpr int kCarts = 4'000;
constexpr Nanos kBetween = std::chrono::microseconds(100);  // the time from one operation to the next, of any client

// Makes a history of registers on five nodes. One node is killed repeatedly, and every hundredth operation fails.
History busy_history(int64_t operations) {
  History history;
  history.test.workload = "register";
  history.test.nodes = {"n1", "n2", "n3", "n4", "n5"};
  const auto add = [&history](Event event) {
    event.index = static_cast<int64_t>(history.events.size());
    history.events.push_back(std::move(event));
  };
  for (int64_t first = 0; first < operations; first += kClients) {
    const Nanos now = first * kBetween;
    if (first % 100'000 == 0) {
      const bool down = first % 200'000 == 0;
      Event fault;
      fault.time = now;
      fault.type = EventType::kInfo;
      fault.process = checkers::kNemesisProcess;
      fault.f = down ? "kill" : "restart";
      fault.value = checkers::Map{{"nodes", checkers::List{"n2"}}};
      fault.fields = checkers::Map{{"done", true}};
      add(std::move(fault));
    }
    const int64_t last = std::min(operations, first + kClients);
    for (const EventType type : {EventType::kInvoke, EventType::kOk}) {
      for (int64_t i = first; i < last; ++i) {
        Event event;
        event.time = now + (i - first) * Nanos(4'321);
        event.type = type;
        event.process = i % kClients;
        if (type == EventType::kOk) {
          event.time += Nanos(900'000 + i * 7'919 % 600'000);
          if (i % 100 == 99) event.type = EventType::kFail;
        }
        event.f = i % 2 == 0 ? "write" : "read";
        event.key = fmt::format("key:{}", i * 31 % kCarts);
        event.value = event.f == "read" && type == EventType::kInvoke ? checkers::Value() : fmt::format("v{}", i);
        event.fields = checkers::Map{{"node", fmt::format("n{}", 1 + i % 5)}};
        add(std::move(event));
      }
    }
  }
  return history;
}

// Runs `program` to open the page, and returns the line that the program prints.
std::string in_browser(const std::string& program, const std::filesystem::path& page,
                       const std::filesystem::path& errors) {
  if (program.empty()) return "-";
  const auto finished = run_program({program, page.string()}, errors);
  if (!finished) return finished.error();
  return finished->output.substr(0, finished->output.find('\n'));
}

}  // namespace

int bench_report(const BenchFlags& flags) {
  const Scratch scratch;
  Terminal terminal(stdout);
  terminal.print_line(fmt::format("  {:>12}{:>12}{:>10}  in Chromium", "operations", "written in", "MB"));
  bool fast = true;
  for (const int64_t operations : {100'000, 1'000'000}) {
    const History history = busy_history(operations);
    const checkers::Judgement judgement = checkers::judge(history, {.only = {"stats"}});
    const std::filesystem::path page = scratch.path() / "report.html";
    size_t bytes = 0;
    bool written = false;
    const Spent spent = spent_on([&] {
      const std::string html = html_report(history, judgement, {.title = "a busy store"});
      bytes = html.size();
      written = write_file(page, html).has_value();
    });
    fast = fast && written && (operations > 100'000 || spent.seconds < 1);
    terminal.print_line(fmt::format("  {:>12}{:>10.2f} s{:>10.1f}  {}", with_commas(operations), spent.seconds,
                                    static_cast<double>(bytes) / 1e6,
                                    in_browser(flags.browser, page, scratch.path() / "errors")));
  }
  return fast ? 0 : 1;
}

}  // namespace harness
