#include "harness/systems/program/maelstrom.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include <filesystem>

#include "harness/base/system_calls.h"
#include "harness/systems/program/json_dumps.h"
#include "harness/systems/program/json_script.h"
#include "harness/systems/store_rules.h"

namespace harness {
namespace {

// The workload says what the nodes must keep. Its transactions need not converge.
class MaelstromRules : public StoreRules {
 protected:
  std::optional<checkers::Guarantees> guarantees(const Cluster& cluster, const RunConditions& run) const override {
    checkers::Guarantees held = StoreRules::guarantees(cluster, run).value();
    held.survives_lost_disks = cluster.write_quorum - 1;
    held.converges = !is_transactional(run.data);
    return held;
  }
  std::string_view why_idle(std::string_view flag, bool passed, const Cluster& cluster,
                            const RunConditions& run) const override {
    if (flag != "storage") return StoreRules::why_idle(flag, passed, cluster, run);
    const bool known = cluster.storage == Storage::kMemory || cluster.storage == Storage::kDisk;
    return known ? "" : "has only the storages memory and disk";
  }
};

// Nodes that keep carts get N, R, W and the kind of quorum in `init`.
class CartRules : public MaelstromRules {
  void derive_quorums(Cluster& cluster, const RunConditions& run, ChosenQuorums chosen) const override {
    if (!chosen.replicas) cluster.replicas = std::min(cluster.replicas, run.nodes);
    rules_of_named_quorums().derive_quorums(cluster, run, chosen);
  }
  std::string describe(const Cluster& cluster) const override { return rules_of_named_quorums().describe(cluster); }
  std::optional<checkers::Guarantees> guarantees(const Cluster& cluster, const RunConditions& run) const override {
    checkers::Guarantees held = MaelstromRules::guarantees(cluster, run).value();
    held.copies = cluster.replicas;
    return held;
  }
  std::string_view why_idle(std::string_view flag, bool passed, const Cluster& cluster,
                            const RunConditions& run) const override {
    constexpr std::string_view kInInit[] = {"replicas", "read-quorum", "write-quorum", "strict", "sloppy"};
    if (flag == "merge") return "must keep observed-remove carts";
    return MaelstromRules::why_idle(flag, passed || std::ranges::count(kInInit, flag) > 0, cluster, run);
  }
};

ClusterSettings settings_for_carts(ClusterSettings settings) {
  static const CartRules kRules;
  settings.rules = &kRules;
  settings.replicas = 3;
  settings.read_quorum = settings.write_quorum = 2;
  settings.plain = false;
  return settings;
}

Traits maelstrom_traits() {
  static const MaelstromRules kNodeRules;
  using enum Capability;
  Traits traits{
      .name = "maelstrom",
      .capabilities = {kSimulation, kStandardStreams, kSloppy, kRequestIds, kOrderedWrites, kCas, kContexts, kDump},
      .data = {"counter", "register", "set", "echo", "unique-ids", "append", "txn-register", "kafka", "election",
               "cart"},
      // Without --storage disk a node has no disk, so a kill may lose acknowledged writes.
      .settings = ClusterSettings::declaring({.survives_kill = false}),
      .settles_within = std::chrono::seconds(5),
      .min_convergence_limit = std::chrono::milliseconds(100)};
  traits.diskless = "a node without --storage disk";
  traits.has_leader = true;
  traits.max_outage = std::chrono::milliseconds::max();
  traits.settings.replicas = traits.nodes;
  traits.settings.rules = &kNodeRules;
  traits.settings.plain = true;
  traits.settings_by_workload["cart"] = settings_for_carts(traits.settings);
  traits.dumps = &json_dumps_of_carts();
  return traits;
}

// A bare name is a file of this folder, as in Maelstrom, or else a program on PATH.
std::string path_of_node(const std::string& program) {
  std::error_code ignored;
  if (program.find('/') != std::string::npos || std::filesystem::is_regular_file(program, ignored)) return program;
  const std::string found = find_program(program);
  return found.empty() ? program : found;
}

class Maelstrom : public System {
 public:
  Maelstrom() : System(maelstrom_traits()) {}

  Launch launch(const ClusterSettings& settings, const std::vector<Host>& /*hosts*/, size_t /*index*/) const override {
    std::vector<std::string> command = settings.program;
    if (!command.empty()) command.front() = path_of_node(command.front());
    return {command};
  }
  std::unique_ptr<Script> script(const workloads::Operation& operation) const override {
    return usage_of(operation.kind).has_tags ? context_script(operation) : json_script(operation);
  }
  Procedure procedure(const ClusterSettings& /*settings*/) const override {
    return {.settling = {SettlingStep::kAwaitReadyUnlessSilent, SettlingStep::kWaitWholeTime},
            .recovery = {RecoveryStep::kReadAll, RecoveryStep::kProbeWrite},
            // A node may ignore a member that it knows. Recorded runs keep their traces only with these values.
            .probe_writes = {.never = {"dequeue"}, .workload_members = 1, .nodes_per_member = 1},
            .load = {.zeros = true},
            .late_restarts = 0};
  }
  // Maelstrom has no message that the nodes of every workload understand, so the harness itself answers this ping. If
  // the node is not ready, the answer is a sentence that says why.
  Question ping() const override {
    return {
        .request = {R"({"f":"ping"})"}, .is_yes = is_alive, .explain = [](const Reply& reply) { return reply.text; }};
  }

 private:
  std::expected<void, std::string> check_settings(const ClusterSettings& settings, DataType data,
                                                  int /*nodes*/) const override {
    if (usage_of(data).has_tags && settings.one_value())
      return std::unexpected(
          std::string("a cart cannot be checked as linearizable or as a single value: use --strict"));
    if (settings.program.empty()) return {};  // settings_of() reports the missing --bin
    const std::string program = path_of_node(settings.program.front());
    if (::access(program.c_str(), X_OK) != 0 && errno != ENOENT) {
      const char* hint = errno == EACCES ? " (chmod +x?)" : "";
      return std::unexpected(errno_text("--bin " + program) + hint);
    }
    if (std::error_code ignored; std::filesystem::is_regular_file(program, ignored)) return {};
    return std::unexpected(fmt::format("--bin {}: there is no such program{}", program,
                                       program.find('/') == std::string::npos ? ", here or on PATH" : ""));
  }
};

}  // namespace

std::unique_ptr<System> make_maelstrom() { return std::make_unique<Maelstrom>(); }

}  // namespace harness
