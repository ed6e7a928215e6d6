// The change log file keeps what was written, however the process ends.
#include "node/runtime/change_log_file.h"

#include <gtest/gtest.h>

#include <fstream>
#include <iterator>

#include "node/base/bytes.h"

namespace node {
namespace {

struct ChangeLogFileTest : testing::Test {
  ChangeLogFileTest() { std::filesystem::remove(path); }
  ~ChangeLogFileTest() override { std::filesystem::remove(path); }

  static std::string entry(char letter, size_t size) {
    std::string bytes;
    Writer(bytes).string(std::string(size, letter));
    return bytes;
  }
  // The first letter of each entry in the change log.
  std::string letters() const {
    std::ifstream file(path, std::ios::binary);
    const std::string bytes(std::istreambuf_iterator<char>(file), {});
    std::string found;
    Reader r(bytes);
    for (std::string_view each = r.string(); !each.empty(); each = r.string()) found += each[0];
    return found;
  }

  const std::filesystem::path path = testing::TempDir() + "change_log_file_test." + std::to_string(getpid());
};

TEST_F(ChangeLogFileTest, CanBeReadWhileItsProcessLives) {
  auto file = ChangeLogFile::open(path);
  ASSERT_TRUE(file) << file.error();
  EXPECT_TRUE(file->append(entry('a', 10) + entry('b', 1)));
  EXPECT_EQ(letters(), "ab");
}

TEST_F(ChangeLogFileTest, GoesOnBehindWhatAKilledProcessLeft) {
  auto killed = ChangeLogFile::open(path);
  ASSERT_TRUE(killed) << killed.error();
  killed->append(entry('a', 10));
  ASSERT_GT(std::filesystem::file_size(path), 10'000u) << "room that nobody has given back";
  auto next = ChangeLogFile::open(path);
  ASSERT_TRUE(next) << next.error();
  next->append(entry('b', 10));
  EXPECT_EQ(letters(), "ab");
}

TEST_F(ChangeLogFileTest, TakesWhatIsLargerThanItsWindow) {
  {
    auto file = ChangeLogFile::open(path);
    ASSERT_TRUE(file) << file.error();
    file->append(entry('a', 3'000'000));
    file->append(entry('b', 10));
  }
  EXPECT_EQ(letters(), "ab");
  EXPECT_LT(std::filesystem::file_size(path), 3'000'100u) << "what is left of the window is given back";
}

TEST_F(ChangeLogFileTest, SaysOnceThatItIsFull) {
  constexpr size_t kMost = 2 << 20;
  auto file = ChangeLogFile::open(path, kMost);
  ASSERT_TRUE(file) << file.error();
  EXPECT_TRUE(file->append(entry('a', kMost - 100)));
  EXPECT_FALSE(file->append(entry('b', 200)));
  EXPECT_TRUE(file->append(entry('c', 10)));
  EXPECT_EQ(letters(), "a") << "an entry that is not whole does not count";
}

TEST_F(ChangeLogFileTest, NamesAFileThatItCannotWrite) {
  const auto file = ChangeLogFile::open("/nowhere/n1.changes");
  ASSERT_FALSE(file);
  EXPECT_EQ(file.error(), "--change-log /nowhere/n1.changes: No such file or directory");
}

}  // namespace
}  // namespace node
