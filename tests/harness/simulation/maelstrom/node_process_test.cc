#include "harness/simulation/maelstrom/node_process.h"

#include <gtest/gtest.h>
#include <poll.h>

namespace harness::maelstrom {
namespace {

using namespace std::chrono_literals;

std::unique_ptr<NodeProcess> python(const std::string& program) {
  auto started = NodeProcess::start({"/usr/bin/env", "python3", "-u", "-c", program}, {});
  EXPECT_TRUE(started) << started.error();
  return std::move(*started);
}

// Sends `count` lines, and expects the answer to each by the time the program is idle. The harness relies on this,
// because it advances virtual time as soon as a program is idle.
void expect_answers(NodeProcess& process, int count) {
  for (int i = 0; i < count; ++i) {
    process.write(std::to_string(i));
    std::vector<std::string> lines;
    ASSERT_TRUE(process.settle(lines, 60s));
    ASSERT_EQ(lines, std::vector<std::string>{std::to_string(i)});
  }
}

TEST(NodeProcess, IsWaitedForWhileThreadsComeAndGo) {
  const auto process = python(R"(
import sys, threading
def work(line):
    sum(range(100_000))
    sys.stdout.write(line)
for line in sys.stdin:
    threading.Thread(target=work, args=(line,)).start()
)");
  expect_answers(*process, 50);
}

// To detect that a program is idle, the harness keeps one file open per thread of the program, up to a limit. This test
// program has more threads than that limit. Each input line passes through all threads.
TEST(NodeProcess, IsWaitedForWhicheverOfManyThreadsWorks) {
  const auto process = python(R"(
import queue, sys, threading
def work(ours, next_one):
    while True:
        line = ours.get()
        sum(range(10_000))
        next_one.put(line) if next_one else sys.stdout.write(line)
queues = [queue.SimpleQueue() for _ in range(30)]
for ours, next_one in zip(queues, queues[1:] + [None]):
    threading.Thread(target=work, args=(ours, next_one), daemon=True).start()
for line in sys.stdin:
    queues[0].put(line)
)");
  expect_answers(*process, 20);
}

// The wrapper script only sleeps, while its grandchild does the work.
TEST(NodeProcess, IsWaitedForBehindAWrapperScript) {
  const std::string program = "import sys\nfor line in sys.stdin: sum(range(100_000)); sys.stdout.write(line)";
  for (const char* script : {"python3 -u -c \"$0\"; exit", "setsid --fork python3 -u -c \"$0\""}) {
    const auto process = NodeProcess::start({"/bin/sh", "-c", script, program}, {});
    expect_answers(**process, 20);
  }
}

TEST(NodeProcess, IsWaitedForWhileChildrenComeAndGo) {
  const auto process = python(R"(
import os, sys
for line in sys.stdin:
    if os.fork() == 0:
        sum(range(100_000))
        sys.stdout.write(line)
        os._exit(0)
)");
  expect_answers(*process, 30);
}

TEST(NodeProcess, IsStoppedWithAChildInAnotherSession) {
  const auto process = NodeProcess::start({"/bin/sh", "-c", "setsid cat; exit"}, {}).value();
  expect_answers(*process, 1);
  process->stop(true);
  process->write("later");
  std::vector<std::string> lines;
  EXPECT_FALSE(process->settle(lines, 100ms));
  EXPECT_TRUE(lines.empty());
  process->stop(false);
  EXPECT_TRUE(process->settle(lines, 60s));
  EXPECT_EQ(lines, std::vector<std::string>{"later"});
}

// A parent in vfork() stands in for a program on a busy machine: it wants to run, and gets no processor time.
TEST(NodeProcess, IsGivenUpOnlyForItsOwnWork) {
  const auto process = python(R"(
import ctypes, os, time
print(input()); input()
if ctypes.CDLL(None).syscall({"x86_64": 56}.get(os.uname().machine, 220), 0x4000 | 17, 0, 0, 0, 0) == 0:  # clone(CLONE_VFORK)
    time.sleep(0.6); os._exit(0)
input()
while True: pass
)");
  expect_answers(*process, 1);
  std::vector<std::string> lines;
  process->write("wait");
  EXPECT_TRUE(process->settle(lines, 300ms));
  process->write("spin");
  EXPECT_FALSE(process->settle(lines, 50ms));
}

TEST(NodeProcess, IsEndedWhenItWritesWithoutEnd) {
  for (const char* flood : {"yes", "cat /dev/zero"}) {
    const auto process = NodeProcess::start({"/bin/sh", "-c", flood}, {}).value();
    std::vector<std::string> lines;
    EXPECT_TRUE(process->settle(lines, 60s));
    EXPECT_TRUE(process->closed() && lines.empty());
    EXPECT_EQ(process->ending().how, "it wrote more than 64 MiB without a pause");
  }
}

TEST(NodeProcess, IsEndedWhenItPassesItsLimitOfMemory) {
  const auto process =
      NodeProcess::start({"/bin/sh", "-c", "(head -c 40M /dev/zero; sleep 60) | tail"}, {.limits = {.memory_mb = 20}})
          .value();
  pollfd closed{process->output(), POLLIN, 0};
  ASSERT_EQ(poll(&closed, 1, 60'000), 1);
  const std::string how = process->ending().how;
  EXPECT_TRUE(how.ends_with("the limit is 20 MB (memory_mb)")) << how;
}

}  // namespace
}  // namespace harness::maelstrom
