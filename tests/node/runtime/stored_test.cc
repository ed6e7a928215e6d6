// This version must read data stored by earlier versions, with the same result. tests/stored/store.sh wrote the files
// in tests/stored/.
#include <gtest/gtest.h>
#include <hiredis/hiredis.h>

#include <algorithm>
#include <deque>
#include <filesystem>
#include <fstream>
#include <memory>
#include <sstream>

#include "node/node.h"
#include "node/runtime/checksums.h"
#include "node/runtime/lmdb_storage.h"
#include "tests/node/runtime/load_all.h"
#include "tests/node/runtime/redis_server.h"

namespace node {
namespace {

namespace fs = std::filesystem;
using Lines = std::vector<std::string>;  // sorted bytewise

// A single node core outside the simulator. The core's writes are on disk at once, and its messages are lost.
class Core {
 public:
  explicit Core(const Options& options, std::vector<StoredItem> image = {}) : node_(options) {
    step(Start{{7, 7}, std::move(image), {"127.0.0.1:7001", ""}, false});
  }

  // The encoded reply, or an empty string if the request waits for other nodes.
  std::string ask(Words words) {
    reply_.clear();
    step(ClientRequest{.client = 1, .ticket = ++ticket_, .words = std::move(words)});
    return reply_;
  }

  // All lines of DEBUG DUMP.
  Lines dump() {
    Lines lines;
    std::string cursor = "0";
    do {
      const std::string page = ask({"DEBUG", "DUMP", cursor});
      const std::unique_ptr<redisReader, void (*)(redisReader*)> reader(redisReaderCreate(), redisReaderFree);
      redisReaderFeed(reader.get(), page.data(), page.size());
      void* raw = nullptr;
      redisReaderGetReply(reader.get(), &raw);
      const std::unique_ptr<void, void (*)(void*)> owned(raw, freeReplyObject);
      const auto* reply = static_cast<redisReply*>(raw);
      if (reply == nullptr || reply->type != REDIS_REPLY_ARRAY) return {"no dump: " + page};
      for (size_t i = 1; i < reply->elements; ++i) lines.emplace_back(reply->element[i]->str, reply->element[i]->len);
      cursor.assign(reply->element[0]->str, reply->element[0]->len);
    } while (cursor != "0");
    std::sort(lines.begin(), lines.end());
    return lines;
  }

 private:
  void step(Input first) {
    std::deque<Input> inputs;
    inputs.push_back(std::move(first));
    while (!inputs.empty()) {
      Effects effects = node_.step(now_ += std::chrono::microseconds(1), WallTime(1), std::move(inputs.front()));
      inputs.pop_front();
      for (Effect& effect : effects) {
        if (auto* persist = std::get_if<Persist>(&effect)) inputs.emplace_back(Persisted{persist->number});
        if (auto* send = std::get_if<Send>(&effect); send != nullptr && send->to == "n1") {
          inputs.emplace_back(PeerMessage{std::move(send->packet)});
        }
        if (auto* reply = std::get_if<Reply>(&effect)) reply_ = reply->resp;
        if (auto* halt = std::get_if<Halt>(&effect)) ADD_FAILURE() << halt->reason;
      }
    }
  }

  Node node_;
  Instant now_{1};
  uint64_t ticket_ = 0;
  std::string reply_;
};

Options member(const std::string& name) {
  Options options;
  options.name = name;
  options.debug_commands = true;
  for (int i = 1; i <= 4; ++i) {
    options.peers.push_back({"n" + std::to_string(i), "127.0.0.1:" + std::to_string(7000 + i)});
  }
  return options;
}

std::string content_of(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  EXPECT_TRUE(in.is_open()) << file;
  return {std::istreambuf_iterator<char>(in), {}};
}

Lines lines_of(const fs::path& file) {
  std::istringstream in(content_of(file));
  Lines lines;
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  std::sort(lines.begin(), lines.end());
  return lines;
}

bool is_hint(const std::string& line) { return line.find("\"home\":") != std::string::npos; }

class Stored : public testing::TestWithParam<const char*> {
 protected:
  const fs::path folder_ = fs::path(STORED) / GetParam() / "node";
};

TEST_P(Stored, ADirectoryShowsWhatItShowedThen) {
  const fs::path copy = testing::TempDir() + "stored-" + std::to_string(getpid());
  fs::copy(folder_ / "directory", copy);
  for (const char* start : {"that upgrades the data", "after that"}) {
    SCOPED_TRACE(start);
    auto storage = open_lmdb_storage({.directory = copy});
    ASSERT_TRUE(storage) << storage.error();
    auto image = load_all(*with_checksums(std::move(*storage)));
    ASSERT_TRUE(image) << image.error();
    const Lines lines = Core(member("n1"), std::move(*image)).dump();
    EXPECT_EQ(lines, lines_of(folder_ / "directory.txt"));
    EXPECT_TRUE(std::any_of(lines.begin(), lines.end(), is_hint));
  }
  fs::remove_all(copy);
}

TEST_P(Stored, ARedisShowsWhatItShowedThen) {
  RedisServer server("");
  server.kill();
  fs::copy(folder_ / "redis" / "dump.rdb", fs::path(server.address().path).parent_path());
  server.start();
  for (const char* start : {"that upgrades the data", "after that"}) {
    SCOPED_TRACE(start);
    auto storage = open_redis_storage({.address = server.address(), .name = "n2", .allow_unsynced = true});
    ASSERT_TRUE(storage) << storage.error();
    auto image = load_all(*with_checksums(std::move(*storage)));
    ASSERT_TRUE(image) << image.error();
    EXPECT_EQ(Core(member("n2"), std::move(*image)).dump(), lines_of(folder_ / "redis.txt"));
  }
}

// The snapshot is restored into a cluster of one node.
TEST_P(Stored, ASnapshotIsRestored) {
  const std::string requests = content_of(folder_ / "snapshot.resp");
  Options options;
  options.debug_commands = true;
  options.replicas = options.read_quorum = options.write_quorum = 1;
  Core core(options);
  const std::unique_ptr<redisReader, void (*)(redisReader*)> reader(redisReaderCreate(), redisReaderFree);
  redisReaderFeed(reader.get(), requests.data(), requests.size());
  for (void* raw = nullptr; redisReaderGetReply(reader.get(), &raw) == REDIS_OK && raw != nullptr;) {
    const std::unique_ptr<void, void (*)(void*)> owned(raw, freeReplyObject);
    const auto* request = static_cast<redisReply*>(raw);
    Words words;
    for (size_t i = 0; i < request->elements; ++i) {
      words.emplace_back(request->element[i]->str, request->element[i]->len);
    }
    EXPECT_EQ(core.ask(words), "+OK\r\n") << words.at(1);
  }
  Lines expected = lines_of(folder_ / "directory.txt");
  std::erase_if(expected, is_hint);
  EXPECT_EQ(core.dump(), expected);
}

INSTANTIATE_TEST_SUITE_P(Versions, Stored, testing::Values("db89b7f", "7ce4a3e4", "3168e773", "7204a070"));

}  // namespace
}  // namespace node
