// The checksums of stored items, and their addition to data of storage version 1.
#include "node/runtime/checksums.h"

#include <gtest/gtest.h>

#include <map>

#include "tests/node/runtime/load_all.h"

namespace node {
namespace {

using Items = std::map<std::pair<Table, std::string>, std::string>;

class MapStorage : public Storage {
 public:
  MapStorage(Items& items, int commits) : items_(items), commits_left_(commits) {}

  std::expected<void, std::string> read(const Take& take) override {
    for (const Table table : kReadingOrder) {
      for (const auto& [where, value] : items_) {
        if (where.first == table) take({table, where.second, value});
      }
    }
    return {};
  }
  std::expected<void, std::string> commit(const std::vector<Persist>& batch) override {
    if (commits_left_-- == 0) return std::unexpected(std::string("killed"));
    for (const Persist& item : batch) items_[{item.table, item.key}] = item.value.value_or("");
    return {};
  }
  std::string describe() const override { return "a map"; }

 private:
  Items& items_;
  int commits_left_;
};

// What a start finds. A damaged item has the value "damaged".
std::expected<Items, std::string> start_on(Items& stored, int commits = -1) {
  return load_all(*with_checksums(std::make_unique<MapStorage>(stored, commits))).transform([](const auto& image) {
    Items found;
    for (const StoredItem& item : image) found[{item.table, item.key}] = item.damaged ? "damaged" : item.value;
    return found;
  });
}

TEST(Checksums, NoFlippedBitOfAKeyOrValueGoesUnnoticed) {
  const Items written = {
      {{Table::kRecords, "key"}, "value"}, {{Table::kHints, "hint"}, ""}, {{Table::kState, "~age"}, "7"}};
  Items stored = written;
  ASSERT_EQ(start_on(stored), written);
  for (const auto& [where, ignored] : written) {
    const std::string both = where.second + stored[where];
    for (size_t bit = 0; bit < 8 * both.size(); ++bit) {
      std::string flipped = both;
      flipped[bit / 8] = static_cast<char>(flipped[bit / 8] ^ 1 << bit % 8);
      const std::pair moved(where.first, flipped.substr(0, where.second.size()));
      Items damaged = stored, expected = written;
      damaged.erase(where);
      expected.erase(where);
      damaged[moved] = flipped.substr(where.second.size());
      expected[moved] = "damaged";
      const auto found = start_on(damaged);
      EXPECT_TRUE(where.first == Table::kState ? !found : found == expected) << where.second << ", bit " << bit;
    }
  }
}

TEST(Checksums, AMigrationThatWasInterruptedGoesOn) {
  Items written;
  for (int i = 0; i < 20; ++i) written[{Table::kRecords, std::to_string(i)}] = std::string(1 << 20, 'x');
  Items stored = written;
  ASSERT_FALSE(start_on(stored, 1));
  ASSERT_TRUE(stored != written);
  EXPECT_TRUE(start_on(stored) == written);
  EXPECT_TRUE(start_on(stored, 0) == written) << "nothing is left to migrate";
}

}  // namespace
}  // namespace node
