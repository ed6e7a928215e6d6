#include "harness/dynamo/system/settings.h"

#include <elf.h>
#include <fmt/format.h>

#include <fstream>

#include "harness/base/checks.h"
#include "harness/base/system_calls.h"
#include "harness/dynamo/system/bugs.h"
#include "nemesis/nemesis.h"

namespace harness {
namespace {

constexpr std::string_view kDynamoGroup = "The built-in store";

std::vector<FlagRow<DynamoSettings>> planted_flags() {
  using Own = DynamoSettings;
  return {rows::text({.name = "bug",
                      .argument = "NAME",
                      .group = kDynamoGroup,
                      .help = "plant a bug in every node; see harness list bugs",
                      .only_for = "dynamo"},
                     &Own::bug),
          rows::text({.name = "mend",
                      .argument = "FILE",
                      .group = kDynamoGroup,
                      .help = "for course exercises: a shared library that replaces one component of the built-in "
                              "node, such as read repair (see node/plugin/)",
                      .alias = "--plugin",
                      .only_for = "dynamo"},
                     &Own::plugin_file),
          rows::number({"rare-paths", "N", kDynamoGroup,
                        "make the built-in nodes take rare code paths often; N is the seed that selects the paths (see "
                        "dynamo-node --help)"},
                       &Own::rare_paths)};
}

// Defines the flag --experiment, for measuring stale reads. The flag turns off hinted handoff and anti-entropy, which
// would hide staleness. It also selects strict quorums, unless the user names another mode.
FlagRow<ClusterSettings> experiment_flag() {
  return {.name = "experiment",
          .argument = "NAME",
          .group = kDynamoGroup,
          .help =
              "the only choice is non-expanding: send each read to just R random replicas and each write to just W, "
              "instead of all N; needs --strict, --no-hints and --no-anti-entropy",
          .read = [](ClusterSettings& cluster, const std::string& typed) -> Checked {
            DynamoSettings& own = cluster.dynamo;
            own.experiment = typed;
            own.hints = own.anti_entropy = false;
            cluster.set_mode(Mode::kStrict);
            return {};
          },
          .write =
              [](const ClusterSettings& cluster) {
                const std::string& name = cluster.dynamo.experiment;
                return name.empty() ? std::nullopt : rows::Written(name);
              },
          .only_for = "dynamo"};
}

FlagRow<ClusterSettings> mode_flag(FlagRow<ClusterSettings> row, Mode mode) {
  row.read = [mode](ClusterSettings& cluster, const std::string& /*typed*/) -> Checked {
    cluster.set_mode(mode);
    return {};
  };
  row.write = [mode](const ClusterSettings& cluster) {
    return cluster.mode() == mode ? rows::Written("") : std::nullopt;
  };
  return row;
}

FlagRow<ClusterSettings> storage_flag() {
  return {
      .name = "storage",
      .argument = "NAME",
      .group = kDynamoGroup,
      .help =
          "lmdb (default); redis or redis-everysec (one Redis per node); or memory (lost when the process exits). For "
          "Maelstrom nodes: memory (default), or disk, a private service that replaces the shared ones",
      .read = [](ClusterSettings& cluster, const std::string& typed) { return cluster.choose_storage(typed); },
      .write = [](const ClusterSettings& cluster) { return rows::Written(to_string(cluster.storage)); }};
}

std::vector<FlagRow<ClusterSettings>> replication_flags() {
  using Cluster = ClusterSettings;
  using rows::choice, rows::kAlwaysWritten, rows::number, rows::one_of;
  return {
      number({"replicas", "N", kDynamoGroup, "N: copies of each key (default 3)"}, &Cluster::replicas, kAlwaysWritten),
      number({"read-quorum", "R", kDynamoGroup, "R: replies that a read waits for (default 2)"}, &Cluster::read_quorum,
             kAlwaysWritten),
      number({"write-quorum", "W", kDynamoGroup, "W: acknowledgements that a write waits for (default 2)"},
             &Cluster::write_quorum, kAlwaysWritten),
      experiment_flag(),
      mode_flag({"sloppy", "", kDynamoGroup, "sloppy quorums: other nodes stand in for unreachable replicas (default)"},
                Mode::kSloppy),
      mode_flag(
          {"strict", "", kDynamoGroup, "strict quorums: only a key's N replicas count", nullptr, nullptr, {"sloppy"}},
          Mode::kStrict),
      mode_flag({.name = "lin",
                 .group = kDynamoGroup,
                 .help = "run the built-in store in its linearizable mode, which uses majority quorums",
                 .excludes = {"sloppy", "strict"}},
                Mode::kLin),
      choice({.name = "plain",
              .group = kDynamoGroup,
              .help = "write registers without version contexts (Redis' GET and SET), so that each has one value "
                      "instead of siblings",
              .excludes = {"lin"}},
             &Cluster::plain, true),
      one_of({"merge", "NAME", kDynamoGroup,
              "how concurrent versions of a cart or set are merged: observed-remove, union or last-write-wins (default "
              "observed-remove)"},
             &Cluster::merge, "merge"),
      one_of({"cart-layout", "NAME", kDynamoGroup,
              "object: one key per cart; segregated: one key per item of a cart (default object)"},
             &Cluster::cart_layout, "cart layout"),
      storage_flag()};
}

std::vector<FlagRow<DynamoSettings>> repair_flags() {
  using Own = DynamoSettings;
  return {rows::text({.name = "ring",
                      .argument = "KIND",
                      .group = kDynamoGroup,
                      .help = "how the hash ring is divided: tokens:64 gives each node 64 virtual nodes; equal:256 "
                              "makes 256 partitions of equal size (default tokens:64)",
                      .only_for = "dynamo"},
                     &Own::ring),
          rows::choice({"no-hints", "", kDynamoGroup, "turn off hinted handoff"}, &Own::hints, false),
          rows::choice(
              {"no-anti-entropy", "", kDynamoGroup, "turn off anti-entropy, so that replicas never compare their data"},
              &Own::anti_entropy, false),
          rows::choice({"background-repair", "", kDynamoGroup,
                        "answer reads first, and repair stale replicas in the background"},
                       &Own::repair_first, false)};
}

// Checks that --plain and --lin are used only with registers. Neither supports any other data type.
Checked check_one_value(const ClusterSettings& cluster, DataType data) {
  if (!cluster.one_value() || data == DataType::kRegister) return {};
  return std::unexpected(fmt::format("{} applies only to registers, but the workload is {}: use --workload register",
                                     cluster.linearizable() ? "mode lin" : "--plain", name_of(data)));
}

Checked check_experiment(const ClusterSettings& cluster) {
  const DynamoSettings& own = cluster.dynamo;
  if (own.experiment.empty()) return {};
  if (auto known = check_word("experiment", own.experiment, {"non-expanding"}); !known) return known;
  if (cluster.mode() == Mode::kStrict && !own.hints && !own.anti_entropy) return {};
  return std::unexpected(
      std::string("experiment non-expanding needs --strict, --no-hints and --no-anti-entropy: otherwise repairs hide "
                  "the staleness that it measures"));
}

// Checks the plug-in library without loading it, because loading would run the library's code.
Checked check_library(const std::string& path) {
  if (path.empty()) return {};
  std::ifstream library(path, std::ios::binary);
  if (!library) return errno_error("--plugin " + path);
  std::string magic(SELFMAG, '\0');
  if (library.read(magic.data(), SELFMAG) && magic == ELFMAG) return {};
  return std::unexpected(fmt::format("--plugin {} is not a shared library: `harness lab check` compiles one", path));
}

}  // namespace

std::vector<FlagRow<ClusterSettings>> dynamo_flags() {
  std::vector<FlagRow<ClusterSettings>> table;
  rows::append(table, planted_flags(), &ClusterSettings::dynamo);
  rows::append(table, replication_flags());
  rows::append(table, repair_flags(), &ClusterSettings::dynamo);
  return table;
}

Checked check_dynamo_settings(const ClusterSettings& cluster, DataType data) {
  const DynamoSettings& own = cluster.dynamo;
  return first_error({check_one_value(cluster, data),
                      own.bug.empty() ? Checked() : check_name("bug", bug_behind(own.bug), all_bugs()),
                      check_experiment(cluster), check_library(own.plugin_file)});
}

Checked check_dynamo_faults(const ClusterSettings& cluster, std::vector<std::string> nemeses,
                            const std::string& kill_targets) {
  using nemesis::Nemesis;
  const auto any = [&nemeses](bool Nemesis::*kind) { return nemesis::any_of(nemeses, kind); };
  const bool in_memory = !cluster.survives_kill();
  const bool loses_disks = any(&Nemesis::loses_disks) || (in_memory && any(&Nemesis::kills));
  if (loses_disks && !cluster.dynamo.anti_entropy) {
    return std::unexpected(
        std::string("these nemeses wipe disks, and without anti-entropy the lost data is never restored, so there is "
                    "no guarantee to check"));
  }
  // Refuse to combine membership changes with faults that could erase the list of members. That list is stored on a
  // majority of the members, and the cluster may shrink to N members, so wiping a few disks at once can be enough.
  const bool kills_many = in_memory && !kill_targets.empty() && kill_targets != "one";
  if (any(&Nemesis::changes_members) &&
      (any(&Nemesis::loses_too_many) || kills_many || (loses_disks && cluster.replicas < 3))) {
    return std::unexpected(
        fmt::format("the cluster may shrink to {} members, and these nemeses could then wipe a majority of the disks "
                    "that store the membership, so there is no guarantee to check",
                    cluster.replicas));
  }
  // With an explicit --kill the user accepts data loss, so the check below ignores the kill nemesis.
  if (!kill_targets.empty()) std::erase(nemeses, "kill");
  if (in_memory && any(&Nemesis::kills) && cluster.write_quorum < 2) {
    return std::unexpected(
        fmt::format("with in-memory storage, a killed node loses its data, and with write_quorum {} that may be the "
                    "only copy: use storage lmdb or a write_quorum of 2, or choose the nodes with --kill",
                    cluster.write_quorum));
  }
  return {};
}

std::string dynamo_text(const ClusterSettings& cluster, DataType data) {
  const DynamoSettings& own = cluster.dynamo;
  std::string text = cluster.linearizable()
                         ? fmt::format("N={}, linearizable mode", cluster.replicas)
                         : fmt::format("N={} R={} W={}, {} quorums", cluster.replicas, cluster.read_quorum,
                                       cluster.write_quorum, to_string(cluster.mode()));
  if (data == DataType::kRegister && cluster.one_value()) text += ", one value per key";
  if (!own.ring.empty()) text += ", ring " + own.ring;
  if (!own.experiment.empty()) text += ", experiment " + own.experiment;
  if (!own.hints) text += ", no hints";
  if (!own.anti_entropy) text += ", no anti-entropy";
  if (!own.repair_first) text += ", repair in the background";
  return text + ", storage " + to_string(cluster.storage);
}

}  // namespace harness
