// The flags that put a run on other machines.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "harness/base/scratch.h"
#include "harness/settings/run_flags.h"
#include "harness/systems/all.h"

namespace harness {
namespace {

class HostsFlags : public testing::Test {
 protected:
  HostsFlags() { std::ofstream(file_) << "a\nb\nc\nd\n"; }
  std::expected<RunSettings, std::string> read(const TypedFlags& typed) const { return settings_of(typed, *system_); }

  const Scratch scratch_{"hosts-flags"};
  const std::string file_ = scratch_.path() / "hosts";
  const std::unique_ptr<System> system_ = std::move(*make_system("dynamo", "/bin/true"));
};

TEST_F(HostsFlags, EachHostGetsANodeUnlessACountIsTyped) {
  EXPECT_EQ(read({{"hosts", file_}})->nodes, 4);
  EXPECT_EQ(read({{"hosts", file_}, {"nodes", "3"}})->nodes, 3);
  EXPECT_EQ(read({{"nodes", "a,b,me@c"}})->ssh.hosts.back().destination, "me@c");
}

TEST_F(HostsFlags, AreInTheCommandThatRepeatsARunAndNotInItsSchedule) {
  const RunSettings settings = *read({{"nodes", "a,b,me@c"}, {"ssh-lease", "3s"}});
  EXPECT_THAT(command_line(settings, *system_), testing::EndsWith("--nodes a,b,me@c --ssh-lease 3s"));
  EXPECT_THAT(schedule_header(settings), testing::HasSubstr("nodes=3 "));
  EXPECT_THAT(schedule_header(settings), testing::Not(testing::HasSubstr("ssh")));
}

TEST_F(HostsFlags, WhatDoesNotFitIsRefused) {
  const std::pair<TypedFlags, const char*> cases[] = {
      {{{"nodes", "three"}}, "expected a whole number"},
      {{{"hosts", file_}, {"nodes", "5"}}, "5 nodes need 5 hosts, but only 4 are listed"},
      {{{"hosts", file_}, {"nodes", "a,b,c"}}, "both list hosts"},
      {{{"hosts", file_}, {"nemesis", "membership"}}, "4 nodes and 2 that join later need 6 hosts, but only 4"},
      {{{"hosts", file_}, {"sim", ""}}, "cannot be combined with ssh hosts"},
      {{{"hosts", file_}, {"ssh-lease", "10ms"}}, "ssh-lease"},
      {{{"hosts", file_ + "-missing"}}, "No such file"},
      {{{"ssh-config", file_}}, "--ssh-config has no effect without --hosts"},
  };
  for (const auto& [typed, words] : cases) {
    const auto settings = read(typed);
    ASSERT_FALSE(settings) << words;
    EXPECT_THAT(settings.error(), testing::HasSubstr(words));
  }
}

}  // namespace
}  // namespace harness
