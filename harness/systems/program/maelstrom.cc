#include "harness/systems/program/maelstrom.h"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>

#include "harness/systems/program/json_script.h"

namespace harness {
namespace {

class Maelstrom : public System {
 public:
  std::string_view name() const override { return "maelstrom"; }
  // standard-streams: the harness itself carries their messages.
  std::vector<std::string> capabilities() const override {
    return {"simulation", "standard-streams", "sloppy", "request-ids", "ordered-writes", "cas"};
  }

  // What a node has acknowledged it may forget when it is killed: it has no disk.
  ClusterSettings default_settings() const override {
    ClusterSettings settings;
    settings.replicas = default_nodes();
    settings.read_quorum = settings.write_quorum = 1;
    settings.plain = true;
    settings.storage = "memory";
    return settings;
  }

  tl::expected<void, std::string> check(const ClusterSettings& settings, const std::string& data,
                                        int /*nodes*/) const override {
    if (!settings.bug.empty()) {
      return tl::unexpected(fmt::format("bug \"{}\": bugs are planted in dynamo-node alone", settings.bug));
    }
    if (auto taken =
            takes(data, {"counter", "register", "set", "echo", "unique-ids", "append", "txn-register", "kafka"});
        !taken)
      return taken;
    if (settings.program.empty()) return {};  // it will be asked for
    const std::string& program = settings.program.front();
    std::error_code ignored;
    if (std::filesystem::is_regular_file(program, ignored) && ::access(program.c_str(), X_OK) == 0) return {};
    return tl::unexpected(
        fmt::format("--bin {}: {} (chmod +x?)", program,
                    std::filesystem::exists(program, ignored) ? "it cannot be run" : "there is no such program"));
  }

  std::vector<std::string> command(const ClusterSettings& settings, const std::vector<Host>& /*hosts*/,
                                   size_t /*index*/) const override {
    return settings.program;
  }
  std::vector<Request> greeting() const override { return {}; }
  std::unique_ptr<Script> script(const workloads::Operation& operation) const override {
    return json_script(operation);
  }
  std::chrono::milliseconds settles_within() const override { return std::chrono::seconds(5); }
  // Which other messages a node knows depends on the workload: the harness answers in its place (maelstrom::Node).
  Request ping_request() const override { return {R"({"f":"ping"})"}; }
  bool answers_ping(const Reply& reply) const override { return is_alive(reply); }

  Request dump_request(const std::string& /*cursor*/) const override { return ping_request(); }
  tl::expected<std::string, std::string> read_dump_page(const Reply& /*reply*/, DumpReader& /*reader*/,
                                                        checkers::Dump& /*dump*/) const override {
    return tl::unexpected(std::string("Maelstrom's nodes cannot be dumped"));
  }
};

}  // namespace

std::unique_ptr<System> make_maelstrom() { return std::make_unique<Maelstrom>(); }

}  // namespace harness
