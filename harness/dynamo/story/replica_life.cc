#include "harness/dynamo/story/replica_life.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>

#include "checkers/formats/syntax/json.h"
#include "harness/base/read_file.h"
#include "node/base/hash.h"
#include "node/change_log.h"
#include "node/commands/dump.h"
#include "node/ring/layout.h"

namespace harness {

using checkers::Nanos;
using node::ChangeLog;
using node::Replica;
using node::Table;

namespace {

constexpr std::string_view kExtension = ".changes";

checkers::Versions versions_of(const node::Record& record) {
  const auto root = checkers::parse_json(node::record_json("", record, ""));
  return root ? checkers::Versions((*root)["versions"].list()) : checkers::Versions();
}

struct RoutingTables {
  struct Known {
    Nanos from{0};
    node::RoutingTable table;
  };
  std::map<uint64_t, Known> by_epoch;

  void add(Nanos time, std::string_view bytes) {
    node::Reader r(bytes);
    node::RoutingTable table = node::RoutingTable::decode(r);
    if (!r.ok() || table.epoch == 0) return;
    const auto [known, is_new] = by_epoch.try_emplace(table.epoch, Known{time, {}});
    if (is_new) known->second.table = std::move(table);
    known->second.from = std::min(known->second.from, time);
  }
};

// Reads one node's change log. A node may hold several copies of a key: one as a replica, and others as hints for other
// nodes.
class NodeLog {
 public:
  NodeLog(std::string node, const std::vector<std::string>& names, Lives& lives, Nanos zero)
      : node_(std::move(node)), lives_(lives), zero_(zero) {
    for (auto& [key, life] : lives) {
      const std::string stored = node::StoredKey::of(key).bytes;
      copies_[{Table::kRecords, stored}] = {.key = key, .home = ""};
      for (const std::string& home : names) copies_[{Table::kHints, Replica::hint_key(home, stored)}] = {key, home};
    }
    for (auto& [place, copy] : copies_) by_hash_[{place.first, node::hash64(place.second)}] = &copy;
  }

  std::expected<void, std::string> read(std::string_view log, RoutingTables& tables,
                                        std::vector<unsigned>& repaired_slots) {
    while (const auto entry = ChangeLog::read(log)) {
      if (const auto* started = std::get_if<ChangeLog::Started>(&*entry)) {
        settle_start();
        if (started->version != ChangeLog::kVersion) {
          return std::unexpected(fmt::format("it has version {}, and this program reads version {}", started->version,
                                             ChangeLog::kVersion));
        }
        if (!started->table.empty()) tables.add(time(started->at), started->table);
        began_ = time(started->at);
        found_.clear();
        continue;
      } else if (const auto* held = std::get_if<ChangeLog::Held>(&*entry)) {
        for (const auto& item : held->items) {
          const auto known = by_hash_.find({item.table, item.key});
          if (known != by_hash_.end()) found_[known->second] = item.value;
        }
        continue;  // the next log entry may list more of what the node found on disk at its start
      }
      settle_start();
      if (const auto* changed = std::get_if<ChangeLog::Changed>(&*entry)) {
        if (changed->table == Table::kState) {
          tables.add(time(changed->at), changed->bytes);
        } else {
          if (changed->cause == node::Cause::Kind::kSync && changed->key.size() >= 2)
            repaired_slots.push_back(node::slot_of_storage_key(changed->key));
          take(*changed);
        }
      }
    }
    settle_start();
    return {};
  }

 private:
  struct Copy {
    std::string key;
    std::string home;
    std::vector<node::Record> states = {};  // all states of this copy since the log began, oldest first
  };

  Nanos time(node::Instant at) const { return at - zero_; }

  void take(const ChangeLog::Changed& changed) {
    const auto copy = copies_.find(std::pair(changed.table, std::string(changed.key)));
    if (copy == copies_.end()) return;
    node::Record next, news;
    if (changed.merged && !copy->second.states.empty()) next = copy->second.states.back();
    if (node::Record::decode(changed.bytes, news)) next.merge(news);
    if (changed.erased) next = {};
    add(copy->second, time(changed.at), std::move(next), {changed.cause, std::string(changed.peer)}, false);
  }

  void add(Copy& copy, Nanos at, node::Record state, node::Cause cause, bool restart) {
    lives_[copy.key].changes.push_back({at, node_, copy.home, std::move(cause), restart, versions_of(state), state});
    copy.states.push_back(std::move(state));
  }

  // After a restart, records each copy that went back to an older state because its latest changes were not on disk.
  void settle_start() {
    if (!began_) return;
    for (auto& [place, copy] : copies_) {
      if (copy.states.empty()) continue;
      const auto found = found_.find(&copy);
      const auto state = std::find_if(copy.states.rbegin(), copy.states.rend(), [&](const node::Record& each) {
        return found != found_.end() && node::hash64(each.encode()) == found->second;
      });
      if (state == copy.states.rbegin()) continue;  // nothing was lost
      if (state != copy.states.rend() || found == found_.end()) {
        const bool had_nothing = copy.states.back() == node::Record();
        node::Record back = state == copy.states.rend() ? node::Record() : *state;
        if (!had_nothing || !back.empty()) add(copy, *began_, std::move(back), {}, true);
      }
    }
    began_.reset();
  }

  const std::string node_;
  Lives& lives_;
  const Nanos zero_;
  std::map<std::pair<Table, std::string>, Copy> copies_;  // by table and storage key
  std::map<std::pair<Table, uint64_t>, Copy*> by_hash_;
  std::optional<Nanos> began_;  // the node's start time; set only while reading the log entries about that start
  std::map<const Copy*, uint64_t> found_;  // the hash of each copy's value, as found on disk when the node started
};

void find_homes(const RoutingTables& tables, const std::string& key, KeyLife& life) {
  for (const auto& [epoch, known] : tables.by_epoch) {
    node::Directory directory;
    const node::Layout layout(known.table, directory);
    const node::Placement& placement = layout.at(node::slot_of(key));
    Homes homes{known.from, {}};
    for (size_t i = 0; i < placement.homes; ++i) homes.nodes.push_back(directory.name(placement.preference_list[i]));
    std::sort(homes.nodes.begin(), homes.nodes.end());
    if (life.homes.empty() || life.homes.back().nodes != homes.nodes) life.homes.push_back(std::move(homes));
  }
}

// Returns how far a remote node's clock was ahead of the harness's clock. The offset is read from the file beside the
// change log: n1.clock for n1.changes.
Nanos clock_offset(std::filesystem::path change_log) {
  int64_t nanoseconds = 0;
  std::ifstream(change_log.replace_extension(".clock")) >> nanoseconds;
  return Nanos(nanoseconds);
}

}  // namespace

std::vector<std::string> homes_at(const KeyLife& life, Nanos time) {
  std::vector<std::string> homes;
  for (const Homes& each : life.homes) {
    if (each.from <= time) homes = each.nodes;
  }
  return homes;
}

std::expected<Lives, std::string> read_lives(const std::filesystem::path& run, const std::set<std::string>& keys,
                                             Nanos zero) {
  std::map<std::string, std::filesystem::path> logs;
  std::error_code none;
  for (const auto& file : std::filesystem::directory_iterator(run / "nodes", none)) {
    if (file.path().extension() == kExtension) logs.emplace(file.path().stem().string(), file.path());
  }
  Lives lives;
  if (logs.empty()) return lives;
  for (const std::string& key : keys) lives[key];
  std::vector<std::string> names;
  for (const auto& [node, path] : logs) names.push_back(node);
  RoutingTables tables;
  std::vector<unsigned> repairs;
  for (const auto& [node, path] : logs) {
    const auto log = read_file(path);
    if (!log) return std::unexpected(log.error());
    if (auto read = NodeLog(node, names, lives, zero + clock_offset(path)).read(*log, tables, repairs); !read) {
      return std::unexpected(fmt::format("{}: {}", path.string(), read.error()));
    }
  }
  std::ranges::sort(repairs);
  for (auto& [key, life] : lives) {
    std::stable_sort(life.changes.begin(), life.changes.end(),
                     [](const Change& a, const Change& b) { return a.time < b.time; });
    find_homes(tables, key, life);
    life.repairs_of_all_keys = std::ssize(repairs);
    const auto [first, after] = std::ranges::equal_range(repairs, unsigned{node::slot_of(key)});
    if (first != after) continue;
    life.unrepaired_begin = first == repairs.begin() ? 0 : first[-1] + 1;
    life.unrepaired_end = after == repairs.end() ? node::kSlots : *after;
  }
  return lives;
}

}  // namespace harness
