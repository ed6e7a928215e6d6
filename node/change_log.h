// A log of the changes to a node's data, read by the command `harness story`. It records each change with its cause,
// when the change reached the disk, and what the disk held at each start.
//
// The log must survive the node's crashes, so it is kept outside the node's state machine (node.h). The code that runs
// the state machine calls before() with every input and after() with the effects. It stores the log's bytes where
// injected faults cannot damage them.
//
// The log is a sequence of entries, each prefixed with its length as a varint. A length of 0 or a truncated entry ends
// it. docs/reference/files.md lists the format's version.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "node/options.h"
#include "node/wire/effects.h"

namespace node {

class ChangeLog {
 public:
  explicit ChangeLog(const Options& options);

  void before(Instant now, const Input& input);
  void after(Instant now, const Effects& effects);
  // The entries added so far. The caller stores them and clears the string.
  std::string& bytes() { return bytes_; }

  // ---- Entries. Each begins with its position in Entry, counted from 1, and then has its fields (wire/fields.h).
  // The node has started. The next entries are of type Held, and list the contents of the node's disk.
  struct Started {
    Instant at{0};
    uint64_t version = 0;
    std::string_view table;  // the initial routing table; a Changed entry may replace it
    static void fields(auto& wire, auto& e) { wire(e.at, e.version, e.table); }
  };
  // Lists the records and hints that were on the node's disk at start-up. Each is given as a hash of its key and a hash
  // of its value.
  struct Held {
    struct Item {
      Table table = Table::kRecords;
      uint64_t key = 0;
      uint64_t value = 0;
      static void fields(auto& wire, auto& e) {
        wire.choice(e.table, Table::kState);
        wire.hash(e.key);
        wire.hash(e.value);
      }
    };
    std::vector<Item> items;
    static void fields(auto& wire, auto& e) { wire(e.items); }
  };
  struct Changed {
    Instant at{0};
    uint64_t number = 0;  // the write's sequence number in the journal; 0: the item was on disk at start-up
    Table table = Table::kRecords;
    std::string_view key;  // a storage key
    Cause::Kind cause = Cause::Kind::kOther;
    std::string_view peer;
    bool erased = false;
    bool merged = false;     // true: `bytes` is a delta merged into the previous state; false: the whole state
    std::string_view bytes;  // an encoded record, or a routing table if the key is Replica::kTableKey
    static void fields(auto& wire, auto& e) {
      wire(e.at, e.number);
      wire.choice(e.table, Table::kState);
      wire(e.key);
      wire.choice(e.cause, Cause::Kind::kReap);
      wire(e.peer, e.erased, e.merged, e.bytes);
    }
  };
  struct OnDisk {
    Instant at{0};
    uint64_t through = 0;  // all Changed entries with a number up to `through` are on disk
    static void fields(auto& wire, auto& e) { wire(e.at, e.through); }
  };
  using Entry = std::variant<Started, Held, Changed, OnDisk>;
  static constexpr uint64_t kVersion = 1;

  // Removes and returns the first entry, or nullopt at the end of the log. The entry's views point into the log's
  // bytes.
  static std::optional<Entry> read(std::string_view& log);

 private:
  void add(const Entry& entry);
  void changed(Instant now, const Persist& persist);

  std::string first_table_;
  std::string bytes_;
  std::string entry_;  // scratch buffer, kept to avoid allocations
};

}  // namespace node
