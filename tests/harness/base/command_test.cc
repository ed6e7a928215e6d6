#include "harness/base/command.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(ACommand, TakesAndPrintsMoreThanAPipeHolds) {
  const std::string text(1 << 20, 'x');
  EXPECT_TRUE(run_command({.argv = {"/bin/cat"}, .input = text}) == text);
}

TEST(ACommand, FailsWithAllThatItPrinted) {
  EXPECT_EQ(run_command({.argv = {"/bin/sh", "-c", "echo one; echo two >/dev/stderr; sleep 999 & exit 3"}}).error(),
            "sh ended with code 3: one\ntwo");
  EXPECT_EQ(run_command({.argv = {"/no/such"}}).error(),
            "such ended with code 127: executing /no/such: No such file or directory");
}

TEST(ACommand, LosesTheMiddleOfTooMuchOutput) {
  const Finished finished =
      Command::start({.argv = {"/bin/sh", "-c", "seq 99999; echo oh >&2"}, .errors_apart = true, .most_bytes = 1000})
          ->wait();
  EXPECT_LE(finished.output.size(), 1000u);
  EXPECT_TRUE(finished.output.starts_with("1\n2\n") && finished.output.ends_with("\n99999\n"));
  EXPECT_EQ(finished.errors, "oh\n");
}

}  // namespace
}  // namespace harness
