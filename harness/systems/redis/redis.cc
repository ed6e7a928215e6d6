#include "harness/systems/redis/redis.h"

#include <fmt/format.h>

#include <utility>

#include "harness/systems/redis/redis_script.h"

namespace harness {
namespace {

Traits redis_traits() {
  Traits traits{
      .name = "redis",
      .capabilities = {Capability::kRestart, Capability::kBlackBox, Capability::kOneCopy, Capability::kSimulation},
      .data = {"register", "counter", "set", "register-delete"},
      .settings = ClusterSettings::declaring({.order = Order::kLinearizable}),
      .nodes = 1,
      .diskless = "storage memory",
      .passed_flags = {"storage"}};
  static constexpr Storage kStorages[] = {Storage::kAof, Storage::kMemory};
  traits.settings.replicas = 1;
  traits.settings.storage = Storage::kAof;
  traits.settings.storages = kStorages;
  return traits;
}

class Redis : public System {
 public:
  explicit Redis(std::filesystem::path redis_server) : System(redis_traits()), redis_server_(std::move(redis_server)) {}

  Launch launch(const ClusterSettings& settings, const std::vector<Host>& hosts, size_t index) const override {
    const Host& host = hosts[index];
    return {redis_command(redis_server_, {.ip = host.ip,
                                          .port = host.port,
                                          .directory = host.directory,
                                          .sync = settings.storage == Storage::kAof ? "always" : ""})};
  }

  std::unique_ptr<Script> script(const workloads::Operation& operation) const override {
    return redis_script(operation);
  }

  // With one copy of the data, strict quorums are linearizable.
  void adjust(ClusterSettings& settings) const override {
    if (settings.mode() == Mode::kStrict) settings.set_final_mode(Mode::kLin);
  }

 private:
  std::expected<void, std::string> check_settings(const ClusterSettings& settings, DataType /*data*/,
                                                  int nodes) const override {
    if (nodes != 1)
      return std::unexpected(fmt::format("nodes {}: the target redis always runs a single redis-server", nodes));
    if (settings.mode() != Mode::kSloppy) return {};
    return std::unexpected(std::string("--sloppy has no effect: a single redis-server is linearizable"));
  }

  std::filesystem::path redis_server_;
};

}  // namespace

std::vector<std::string> redis_command(const std::filesystem::path& redis_server, const RedisSettings& settings) {
  return {redis_server.string(),
          "--bind",
          settings.ip,
          "--port",
          std::to_string(settings.port),
          "--dir",
          settings.directory.string(),
          "--daemonize",
          "no",
          "--protected-mode",
          "no",
          "--save",
          "",  // disables RDB snapshots, so only the append-only file (if enabled) persists data
          "--appendonly",
          settings.sync.empty() ? "no" : "yes",
          "--appendfsync",
          settings.sync.empty() ? "no" : settings.sync};
}

std::unique_ptr<System> make_redis(std::filesystem::path redis_server) {
  return std::make_unique<Redis>(std::move(redis_server));
}

}  // namespace harness
