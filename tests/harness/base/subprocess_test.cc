#include "harness/base/subprocess.h"

#include <gtest/gtest.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <optional>
#include <thread>

#include "harness/base/line_channel.h"
#include "harness/base/process_tree.h"

namespace harness {
namespace {

// A program that starts three descendants outside its process group, where a signal to the group does not reach them.
// Each descendant prints its process id.
constexpr const char* kRunaways = R"sh(
  setsid sh -c 'echo $$; exec sleep 100' &
  (setsid sh -c 'echo $$; exec sleep 100' &)
  (setsid sh -c 'trap "" TERM HUP; echo $$; exec sleep 100' &)
  echo $$; exec sleep 100
)sh";
constexpr size_t kRunawayCount = 4;

// Every descendant inherits the same pipe as its standard output, so the pipe closes when the last descendant has
// ended.
class SubprocessTest : public testing::Test {
 protected:
  Subprocess start(const std::vector<std::string>& argv, Subprocess::Options options = {}) {
    options.output = pipe_.writer.get();
    options.search_path = true;
    return Subprocess::start(argv, options).value();
  }
  Subprocess shell(const std::string& script) { return start({"sh", "-c", script}); }
  Subprocess python(const std::string& program, std::optional<ProcessLimits> limits = {}) {
    return start({"python3", "-u", "-c", program}, {.limits = limits});
  }

  bool read_more(int milliseconds = 60'000) {
    pollfd readable{output_.output(), POLLIN, 0};
    return poll(&readable, 1, milliseconds) == 1 && output_.read(lines_);
  }
  bool await_lines(size_t count) {
    while (lines_.size() < count && read_more()) {
    }
    return lines_.size() >= count;
  }
  bool all_have_ended(int milliseconds = 0) {
    pipe_.writer.close();
    while (read_more(milliseconds)) {
    }
    return output_.closed();
  }
  void expect_states(ProcessState state) {
    for (const std::string& id : lines_) EXPECT_EQ(state_of_process(std::stoi(id)), state) << id;
  }

  PipeEnds pipe_ = open_pipe().value();
  LineChannel output_{std::move(pipe_.reader)};
  std::vector<std::string> lines_;
};

TEST_F(SubprocessTest, TellsHowItsProgramEnded) {
  EXPECT_EQ(shell("exit 3").wait().code, 3);
  const Subprocess::End by_itself = shell("kill -KILL $$").wait();
  EXPECT_EQ(by_itself.signal, SIGKILL);
  EXPECT_FALSE(by_itself.killed);
  EXPECT_TRUE(shell("sleep 100").kill().killed);
  EXPECT_EQ(Subprocess::start_copy([] { return 7; }, {})->wait().code, 7);
}

TEST_F(SubprocessTest, SaysWhyAProgramCannotStart) {
  Subprocess missing = start({"/nonexistent/program"});
  ASSERT_FALSE(missing.started());
  EXPECT_EQ(missing.started().error().text, "executing /nonexistent/program: No such file or directory");
  EXPECT_EQ(missing.wait().code, 127);
}

TEST_F(SubprocessTest, ReplacesVariablesOfTheEnvironment) {
  setenv("REPLACED", "old", 1);
  setenv("REPLACED_NOT", "kept", 1);
  start({"printenv", "REPLACED", "REPLACED_NOT"}, {.environment = {"REPLACED=new"}}).wait();
  ASSERT_TRUE(all_have_ended());
  EXPECT_EQ(lines_, (std::vector<std::string>{"new", "kept"}));
}

TEST_F(SubprocessTest, PausesResumesAndKillsOrphansAndOtherSessions) {
  Subprocess program = shell(kRunaways);
  ASSERT_TRUE(await_lines(kRunawayCount));
  EXPECT_GE(program.pause().value(), kRunawayCount);
  expect_states(ProcessState::kStopped);
  EXPECT_EQ(program.pause().value(), 0U);
  program.resume();
  expect_states(ProcessState::kRunning);
  ASSERT_TRUE(program.pause());
  EXPECT_FALSE(program.kill().survivors);
  EXPECT_TRUE(all_have_ended());
}

// The program keeps creating processes while it is being paused. It does so in two ways: with a chain of processes that
// each fork and exit at once, and with threads that call vfork().
TEST_F(SubprocessTest, APauseCatchesChildrenThatAreBornMeanwhile) {
  Subprocess program = python(R"(
import os, threading
def spawn():
    while True:
        os.waitpid(os.posix_spawn("/bin/echo", ["echo"], {}, setsid=True), 0)
if os.fork() == 0:
    while os.fork() == 0:
        os.setsid()
        os.write(1, b"\n")
    os._exit(0)
for _ in range(2):
    threading.Thread(target=spawn).start()
)");
  for (int round = 0; round < 10; ++round) {
    ASSERT_TRUE(await_lines(lines_.size() + 10));
    ASSERT_TRUE(program.pause());
    while (read_more(0)) {
    }
    EXPECT_FALSE(read_more(20)) << "a process wrote during pause " << round;
    program.resume();
  }
  EXPECT_FALSE(program.kill().survivors);
  EXPECT_TRUE(all_have_ended());
}

TEST_F(SubprocessTest, ChildrenOutliveTheirProgramButNotTheObject) {
  {
    Subprocess program = shell("setsid sh -c 'echo $$; exec sleep 100' &");
    ASSERT_TRUE(await_lines(1));
    while (!program.has_ended()) poll(nullptr, 0, 1);
    expect_states(ProcessState::kRunning);
  }
  EXPECT_TRUE(all_have_ended());
}

TEST_F(SubprocessTest, OutlivesTheThreadThatStartedIt) {
  std::optional<Subprocess> program;
  auto input = open_pipe();
  std::thread([&] {
    program.emplace(start({"cat"}, {.input = input->reader.get()}));
    EXPECT_TRUE(program->started());
  }).join();
  ASSERT_EQ(write(input->writer.get(), "\n", 1), 1);
  input->writer.close();
  EXPECT_EQ(program->wait().signal, 0);
  EXPECT_TRUE(await_lines(1));
}

TEST_F(SubprocessTest, AllEndWhenTheProcessGroupOfTheOwnerIsKilled) {
  for (const bool ordinary_user : {false, true}) {
    constexpr uid_t kNobody = 65534;
    const pid_t owner = fork();
    ASSERT_GE(owner, 0);
    if (owner == 0) {
      setpgid(0, 0);
      if (ordinary_user && geteuid() == 0) (void)!setuid(kNobody);
      const Subprocess program = shell(kRunaways);
      while (true) pause();
    }
    EXPECT_TRUE(await_lines(lines_.size() + kRunawayCount));
    kill(-owner, SIGKILL);
    waitpid(owner, nullptr, 0);
  }
  EXPECT_TRUE(all_have_ended(60'000));
}

TEST_F(SubprocessTest, ACopyTakesItsOwnSubprocessesAlong) {
  const auto in_copy = [this] {
    shell(kRunaways).wait();
    return 0;
  };
  auto copy = Subprocess::start_copy(in_copy, {});
  ASSERT_TRUE(await_lines(kRunawayCount));
  copy->kill();
  EXPECT_TRUE(all_have_ended());
}

TEST_F(SubprocessTest, TheLimitOfMemoryHoldsForAllProcessesTogether) {
  const std::string three_children = R"(
import os, time
for _ in range(3):
    if os.fork() == 0:
        os.setsid()
        kept = b"x" * (40 << 20)
        break
time.sleep(60)
)";
  const Subprocess::End end = python(three_children, ProcessLimits{.memory_mb = 100}).wait();
  EXPECT_TRUE(end.killed);
  EXPECT_GT(end.used_mb, 100U);
  EXPECT_TRUE(all_have_ended());
}

// Memory use must exclude untouched memory, and count shared memory only once. Otherwise real stores would seem far too
// large: Go, Java and the sanitizers reserve memory that they never touch, and PostgreSQL's processes share memory.
TEST_F(SubprocessTest, ReservedMemoryDoesNotCountAndSharedMemoryCountsOnce) {
  const std::string program = R"(
import mmap, os, time
reserved = mmap.mmap(-1, 1 << 30, flags=mmap.MAP_PRIVATE)
shared = b"x" * (40 << 20)
for _ in range(3):
    if os.fork() == 0:
        time.sleep(60)
time.sleep(0.5)  # several measurements
)";
  const Subprocess::End end = python(program, ProcessLimits{.memory_mb = 100}).wait();
  EXPECT_EQ(end.signal, 0) << end.used_mb;
  EXPECT_EQ(end.code, 0);
}

}  // namespace
}  // namespace harness
