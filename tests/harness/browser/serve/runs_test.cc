#include "harness/browser/serve/runs.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include "harness/session/store.h"
#include "tests/harness/run/fakes.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

class RunsTest : public testing::Test {
 protected:
  void put(const std::string& name, const std::string& text) {
    fs::create_directories((store_ / name).parent_path());
    ASSERT_TRUE(write_file(store_ / name, text));
  }
  std::string read(const std::string& name) {
    const auto file = runs_.open(name);
    if (!file) return file.error();
    std::string text(static_cast<size_t>(file->size), ' ');
    EXPECT_EQ(::read(file->fd, text.data(), text.size()), file->size);
    close(file->fd);
    return text;
  }

  fake::Scratch scratch_;
  fs::path store_ = scratch_.path() / "store";
  Runs runs_{store_};
};

TEST_F(RunsTest, AreListedNewestFirstWithWhatCameOfThem) {
  put("cart-kill/20261122T151033.042Z/history.jsonl",
      R"({"type":"test","workload":"cart","nemesis":["kill","pause"],"seed":"9223372036854775808","system":"dynamo","nodes":["n1","n2"]})"
      "\n{}\n");
  put("cart-kill/20261122T151033.042Z/results.json", R"({"verdict":"invalid","run":{"operations":12}})");
  put("set-none/20261123T000000.000Z/history.jsonl", "");
  fs::create_directory_symlink("cart-kill/20261122T151033.042Z", store_ / "latest");

  ASSERT_THAT(runs_.list(), testing::ElementsAre("set-none/20261123T000000.000Z", "cart-kill/20261122T151033.042Z"));
  EXPECT_EQ(to_json(runs_.about("cart-kill/20261122T151033.042Z")),
            R"({"run":"cart-kill/20261122T151033.042Z","workload":"cart","nemesis":"kill, pause",)"
            R"("seed":"9223372036854775808","system":"dynamo","mode":"","world":"",)"
            R"("bug":"","nodes":2,"verdict":"invalid",)"
            R"("broke":"","operations":"12","report":false})");
}

TEST_F(RunsTest, ARunThatHadNoVerdictIsLookedAtAgain) {
  put("set-none/20261123T000000.000Z/history.jsonl", "{\"type\":");
  EXPECT_TRUE(runs_.about("set-none/20261123T000000.000Z")["verdict"].is_null());
  put("set-none/20261123T000000.000Z/results.json", R"({"verdict":"valid"})");
  EXPECT_EQ(runs_.about("set-none/20261123T000000.000Z")["verdict"].string(), "valid");
}

TEST_F(RunsTest, AnotherStoreIsListedWithItsOwnOrderEvenIfItsResultsAreUnreadable) {
  put("a/b/history.jsonl", R"({"system":"s.toml","mode":"strict","guarantees":{"order":"read-after-write"}})");
  fs::create_directory(store_ / "a/b/results.json");
  EXPECT_EQ(runs_.about("a/b")["mode"].string(), "read-after-write");
}

TEST_F(RunsTest, OnlyFilesInsideTheStoreAreGiven) {
  put("a/b/history.jsonl", "inside");
  ASSERT_TRUE(write_file(scratch_.path() / "secret", "outside"));
  fs::create_directory_symlink("a/b", store_ / "latest");
  fs::create_symlink(scratch_.path() / "secret", store_ / "link");
  fs::create_directory_symlink("..", store_ / "up");
  ASSERT_EQ(mkfifo((store_ / "pipe").c_str(), 0600), 0);

  EXPECT_EQ(read("a/b/history.jsonl"), "inside");
  EXPECT_EQ(read("latest/history.jsonl"), "inside");
  for (const std::string& name : {std::string("../secret"), std::string("a/../../secret"), std::string("link"),
                                  std::string("up/secret"), (scratch_.path() / "secret").string(), std::string("pipe"),
                                  std::string("a"), std::string(""), std::string("a/b/history.jsonl\0x", 19)}) {
    EXPECT_EQ(read(name), "there is no file \"" + name + "\" in the store");
  }
  EXPECT_THAT(runs_.files(".."), testing::IsEmpty());
}

TEST_F(RunsTest, NamesTheFilesOfARunButNotTheDataOfItsNodes) {
  put("a/b/results.json", "{}");
  put("a/b/nodes/n1.log", "started");
  put("a/b/nodes/n1/data.mdb", "data");
  EXPECT_EQ(to_json(runs_.files("a/b")), R"([{"name":"nodes/n1.log","bytes":7},{"name":"results.json","bytes":2}])");
}

}  // namespace
}  // namespace harness
