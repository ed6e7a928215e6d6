#include "harness/base/confinement.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

#include "harness/base/call_filter.h"
#include "harness/base/scratch.h"
#include "harness/base/subprocess.h"

namespace harness {
namespace {

// Makes the call in a confined process, and returns its errno, or 0. As in a run, a parent compiles the filter.
int error_when_confined(const std::function<int()>& call, const std::vector<CallRule>& lacking = {}) {
  const auto code_of = [](const std::function<int()>& act) {
    const Subprocess::End end = Subprocess::start_copy(act, {})->wait();
    return end.signal == 0 ? end.code : -1;
  };
  return code_of([&] {
    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    install_filter(compile_filter(lacking, SCMP_ACT_ALLOW).value());
    prepare_confinement();
    return code_of([&] { return !confine({}) ? -1 : call() < 0 ? errno : 0; });
  });
}

TEST(AConfinedProcess, SignalsOnlyItself) {
  EXPECT_EQ(error_when_confined([] { return kill(getpid(), 0); }), 0);
  EXPECT_EQ(error_when_confined([] { return tgkill(getpid(), gettid(), 0); }), 0);
  EXPECT_EQ(error_when_confined([] { return kill(0x0040'0001, 0); }), ESRCH) << "an id of virtual time";
  EXPECT_EQ(error_when_confined([] { return kill(getppid(), 0); }), ENOSYS);
  EXPECT_EQ(error_when_confined([] { return kill(-getpid(), 0); }), ENOSYS);
}

TEST(AConfinedProcess, MakesSomeCallsOnlyWithHarmlessArguments) {
  int ends[2];
  EXPECT_EQ(error_when_confined([&] { return socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends); }), 0);
  EXPECT_EQ(error_when_confined([&] { return socketpair(AF_UNIX, SOCK_DGRAM, 0, ends); }), ENOSYS);
  EXPECT_EQ(error_when_confined([] { return socket(AF_UNIX, SOCK_STREAM, 0); }), EACCES);
  for (const int allowed : {F_DUPFD, F_DUPFD_CLOEXEC, F_GETFD, F_SETFD, F_GETFL, F_SETFL}) {
    EXPECT_EQ(error_when_confined([&] { return fcntl(-1, allowed, 0); }), EBADF);
  }
  EXPECT_EQ(error_when_confined([] { return fcntl(-1, F_SETLK, nullptr); }), ENOSYS);
  EXPECT_EQ(error_when_confined([] { return ioctl(-1, FIOCLEX); }), EBADF);
  EXPECT_EQ(error_when_confined([] { return ioctl(-1, TIOCNOTTY); }), ENOSYS);
}

TEST(AConfinedProcess, OnlyReadsFilesEvenWithoutLandlock) {
  const Scratch scratch("test");
  const std::string file = scratch.path() / "file";
  ASSERT_TRUE(open_to_append(file.c_str()));
  for (const int flags : {O_RDONLY, O_WRONLY, O_RDWR, O_CREAT, O_TRUNC}) {
    EXPECT_EQ(error_when_confined([&] { return open(file.c_str(), flags | O_CLOEXEC, 0600); },
                                  {{SYS_landlock_create_ruleset, SCMP_ACT_ERRNO(ENOSYS)}}),
              flags == O_RDONLY ? 0 : EROFS);
  }
}

}  // namespace
}  // namespace harness
