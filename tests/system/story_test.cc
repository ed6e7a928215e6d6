// Tests of `harness story`, which tells what happened to a key on every node.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>

#include "tests/system/program.h"

namespace system_test {
namespace {

struct Story : testing::Test {
  // Performs the run, and returns what `harness story` with `flags` prints about that run.
  std::string told(std::vector<std::string> run, int exit_code, std::vector<std::string> flags = {}) {
    run.insert(run.begin(), "run");
    const Ended ended = workshop.run(run);
    EXPECT_EQ(ended.exit_code, exit_code) << ended.output << ended.errors;
    flags.insert(flags.begin(), "story");
    const Ended story = workshop.run(flags);
    EXPECT_EQ(story.exit_code, 0) << story.errors;
    return one_line(story.output);
  }
  // Removes line breaks, because where lines break depends on the terminal's width.
  static std::string one_line(std::string text) {
    std::replace(text.begin(), text.end(), '\n', ' ');
    text.erase(std::unique(text.begin(), text.end(), [](char a, char b) { return a == ' ' && b == ' '; }), text.end());
    return text;
  }

  Workshop workshop;
};

testing::AssertionResult has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos ? testing::AssertionSuccess()
                                              : testing::AssertionFailure() << "no \"" << part << "\" in: " << text;
}

TEST_F(Story, TellsOfRealNodesToo) {
  const std::string story = told({"--time-limit", "1s", "--seed", "3"}, 0, {"--key", "cart:1", "--json"});
  for (const char* part : {"\"taken\"", "\"answered\"", "\"holders\""}) EXPECT_TRUE(has(story, part));
}

TEST_F(Story, WhatCannotBeToldIsRefusedByName) {
  told({"--sim", "--seed", "3", "--time-limit", "1s"}, 0, {"--key", "cart:1"});
  EXPECT_TRUE(
      has(workshop.run({"story"}).errors, "nothing went wrong with any key: name one with --key; the keys are cart:"));
  EXPECT_TRUE(
      has(workshop.run({"story", "--key", "cart"}).errors, "--key cart: no operation uses this key; the keys are"));
  EXPECT_TRUE(has(workshop.run({"story", "--op", "99999999"}).errors, "--op 99999999: no operation"));
  EXPECT_TRUE(has(workshop.run({"story", "--item", "milk"}).errors, "name its key too"));
  EXPECT_EQ(workshop.run({"story", "nowhere"}).exit_code, 254);
}

}  // namespace
}  // namespace system_test
