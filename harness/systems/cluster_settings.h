// The settings of a run that concern the store. A store supplies their defaults (Traits::settings), and flags change
// them.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/guarantees.h"
#include "checkers/semantics/kind_rules.h"
#include "harness/base/named_enum.h"
#include "harness/base/subprocess.h"
#include "nemesis/nemesis.h"
#include "workloads/kind_usage.h"

namespace harness {

using DataType = workloads::Operation::Kind;
using workloads::usage_of;
using Order = checkers::Guarantees::Order;

// Sloppy quorums, strict quorums, or linearizable registers, which use majorities whatever R and W are.
enum class Mode { kSloppy, kStrict, kLin };
inline std::vector<std::string> enum_names(Mode) { return {"sloppy", "strict", "lin"}; }
// The mode that is needed for this order of operations.
Mode mode_for(Order order);

// How concurrent versions of a cart or a set are merged.
enum class Merge { kObservedRemove, kUnion, kLastWriteWins };
inline std::vector<std::string> enum_names(Merge) { return {"observed-remove", "union", "last-write-wins"}; }

// Where a node keeps its data. kMemory is lost with the process. kAof is Redis' own log, and kDisk is whatever the
// store of a target file does with its folder, or for Maelstrom's nodes the service `disk`.
enum class Storage { kMemory, kLmdb, kRedis, kRedisEverysec, kAof, kDisk };
inline std::vector<std::string> enum_names(Storage) {
  return {"memory", "lmdb", "redis", "redis-everysec", "aof", "disk"};
}

inline constexpr Storage kBuiltInStorages[] = {Storage::kMemory, Storage::kLmdb, Storage::kRedis,
                                               Storage::kRedisEverysec};

class StoreRules;  // store_rules.h
const StoreRules& built_in_rules();

// The settings that only the built-in store has. dynamo/settings.h has their flags.
struct DynamoSettings {
  std::string ring;  // tokens[:count] or equal[:partitions]; empty: the node's default
  bool hints = true;
  bool anti_entropy = true;
  bool repair_first = true;  // read repair finishes before the read is answered
  std::string experiment;    // "non-expanding", or empty
  std::string bug;           // one of all_bugs(), or empty
  std::string plugin_file;   // the path of a plug-in library that replaces parts of the node's code (node/plugin/)
  // A seed for tests that makes nodes run some rarely used code more often (dynamo-node --help). 0 turns this off.
  uint64_t rare_paths = 0;
};

// What the nemesis must know about a store.
struct StoreFaults {
  std::vector<nemesis::CustomFault> custom = {};  // the faults that a target file defines
  std::chrono::milliseconds elects_within{0};     // from the loss of a leader until there is a new one; 0: unknown
};

struct ClusterSettings {
  // The defaults of a store that declares its guarantees. The plain constructor gives those of the built-in store.
  static ClusterSettings declaring(checkers::Guarantees guarantees);

  const StoreRules* rules = &built_in_rules();
  // What the store declares; StoreRules::guarantees says how much of that holds in a run, and takes `survives_kill`
  // from `storage`. The built-in store has only an order here, which is its mode.
  checkers::Guarantees declared = {};
  std::string isolation = {};  // the isolation level that transactions must meet; empty: strict-serializable

  int replicas = 3;
  int read_quorum = 2;
  int write_quorum = 2;
  bool plain = false;  // a register has one value instead of siblings, as it always has in mode lin
  Merge merge = Merge::kObservedRemove;
  bool declares_merge = false;  // `merge` is part of the declared guarantees
  workloads::CartLayout cart_layout = workloads::CartLayout::kObject;
  Storage storage = Storage::kLmdb;
  std::span<const Storage> storages = kBuiltInStorages;  // what --storage, or the header of a schedule, may name
  DynamoSettings dynamo = {};
  StoreFaults faults = {};
  std::vector<nemesis::Role> roles = {};  // those of a target file, in the order in which they start
  // If nodes run different programs, the names of findings say which ones a fault has to hit. The key is a node, or ""
  // for all others.
  std::map<std::string, std::string> programs_by_node = {};

  std::vector<std::string> program = {};  // the command line of the user's own node program, if the store runs one
  int spares = 0;                         // how many hosts, at the end of the list, join the cluster only later
  ProcessLimits limits = {};              // of each node
  uint64_t seed = 0;
  std::chrono::milliseconds request_timeout{1000};
  std::chrono::milliseconds repairs_within{0};  // as in Traits
  int value_padding = 0;                        // see Operation::padding

  // Flags, schedules and histories have a mode for every store. It is another name for the order of operations.
  Mode mode() const { return mode_for(declared.order); }
  void set_mode(Mode mode);
  // Sets the mode that the run will have. Mode lin implies `plain`, and a header with both flags would be rejected.
  void set_final_mode(Mode mode);
  Checked choose_storage(std::string_view name);

  bool linearizable() const { return mode() == Mode::kLin; }
  bool one_value() const { return plain || linearizable(); }
  bool survives_kill() const { return storage != Storage::kMemory; }
};

// The order of operations that holds with these quorums: reads may be stale unless R + W exceeds N.
Order order_of(const ClusterSettings& settings);

inline int majority(int replicas) { return replicas / 2 + 1; }
inline bool has_items(DataType data) { return usage_of(data).has_items; }
inline bool is_transactional(DataType data) { return rules_of(data).transactions; }
// Transfers are transactions too, but have no steps that the settings could shape.
inline bool has_isolation(DataType data) { return is_transactional(data) || usage_of(data).has_accounts; }

}  // namespace harness

namespace workloads {
inline std::vector<std::string> enum_names(CartLayout) { return {"object", "segregated"}; }
}  // namespace workloads
