// The main program of dynamo-node, which runs the state machine of node.h as a server.
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <new>
#include <string_view>
#include <utility>

#include "node/node.h"
#include "node/runtime/change_log_file.h"
#include "node/runtime/checksums.h"
#include "node/runtime/command_line.h"
#include "node/runtime/entropy.h"
#include "node/runtime/lmdb_storage.h"
#include "node/runtime/plugin_library.h"
#include "node/runtime/redis_storage.h"
#include "node/runtime/runtime.h"
#include "node/testing/runtime_hooks.h"

// Enlarges jemalloc's thread cache; jemalloc reads this setting before main. Each iteration of the event loop frees
// thousands of small objects that the next one allocates again. By default the cache keeps only 200 per size.
extern "C" {
extern const char* malloc_conf;
const char* malloc_conf = "tcache_nslots_small_max:2048,lg_tcache_nslots_mul:4";
}

namespace {

constexpr int kCannotGoOn = 75;
constexpr int kBadArguments = 254;
constexpr int kCannotStart = 255;
constexpr size_t kPeers = 32;  // file descriptors are reserved for this many peers

node::Runtime* running = nullptr;

int complain(int code, const std::string& what) {
  fmt::print(stderr, "dynamo-node: {}\n", what);
  return code;
}

std::array<uint64_t, 2> draw_incarnation(const node::Options& options) {
  const node::RuntimeHooks hooks(options.bug);
  std::array<uint64_t, 2> incarnation = {node::random_bits(), node::random_bits()};
  hooks.reuse_actor(options.name, incarnation);
  return incarnation;
}

std::expected<std::unique_ptr<node::Storage>, std::string> open_storage(const node::CommandLine& line) {
  if (line.storage == node::StorageKind::kMemory) return node::make_memory_storage();
  const node::Options& options = line.options;
  auto storage = line.storage == node::StorageKind::kLmdb
                     ? node::open_lmdb_storage({.directory = options.process.data, .bug = options.bug})
                     : node::open_redis_storage(node::redis_options(line));
  if (!storage) return storage;
  return node::with_checksums(std::move(*storage), node::RuntimeHooks(options.bug));
}

// Returns a suffix for the "ready" log line. The suffix is a usage tip if the node was started without settings, or the
// name of the planted bug if there is one.
std::string describe(const node::CommandLine& line) {
  if (line.bare) return fmt::format("one node alone, try: redis-cli -p {} SET greeting hello", line.listen.port());
  for (const node::BugName& bug : node::all_bugs()) {
    if (bug.bug == line.options.bug) return fmt::format("with planted bug {}", bug.name);
  }
  return "";
}

// Raises the limit on file descriptors, which is often only 1,024. Returns how many clients fit within the new limit,
// at most `clients`.
size_t make_room_for(size_t clients) {
  const size_t others = 32 + 8 * kPeers;  // listeners, storage, log, and old and new peer links in both directions
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return clients;
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_NOFILE, &limit);
  if (limit.rlim_max == RLIM_INFINITY || limit.rlim_max >= clients + others) return clients;
  return limit.rlim_max > others ? limit.rlim_max - others : 1;
}

int run(const node::CommandLine& line) {
  std::expected<std::unique_ptr<node::Storage>, std::string> storage = open_storage(line);
  if (!storage) return complain(kCannotStart, storage.error());

  node::RuntimeOptions options;
  options.name = line.options.name;
  options.listen = line.listen;
  options.inherited_fd = line.options.process.listen_fd;
  options.max_clients = make_room_for(line.options.process.max_clients);
  options.max_queue_delay = line.options.max_queue_delay;
  // An operator raises --suspect-after for slow links, so the links' own timeouts grow with it.
  const auto suspect_after = std::chrono::ceil<std::chrono::milliseconds>(line.options.suspect_after);
  options.links.connect_timeout = std::max(options.links.connect_timeout, suspect_after * 3 / 5);
  options.links.user_timeout = std::max(options.links.user_timeout, suspect_after * 6 / 5);
  options.incarnation = draw_incarnation(line.options);
  options.storage = std::move(*storage);
  options.remark = describe(line);
  if (options.max_clients < line.options.process.max_clients) {
    options.remark += fmt::format(", room for {} clients only (ulimit -n)", options.max_clients);
  }

  node::Node core(line.options);
  options.prefetch = [&core](auto inputs) { core.prefetch(inputs); };
  node::Runtime::Step step = [&core](node::Instant now, node::WallTime wall, node::Input&& input, node::Effects spent) {
    return core.step(now, wall, std::move(input), std::move(spent));
  };
  if (const std::string& path = line.options.process.change_log; !path.empty()) {
    auto file = node::ChangeLogFile::open(path);
    if (!file) return complain(kCannotStart, file.error());
    step = node::logged(std::move(step), line.options, std::move(*file));
  }
  node::Runtime runtime(std::move(options), std::move(step));
  // Set `running` before logging the "ready" line, because whoever reads that line may send a signal at once.
  running = &runtime;
  const auto stop = [](int) {
    if (running != nullptr) running->stop();
  };
  std::signal(SIGTERM, stop);
  std::signal(SIGINT, stop);
  const auto started = runtime.start();
  const int code = started ? runtime.run() : complain(kCannotStart, started.error());
  running = nullptr;
  return code;
}

}  // namespace

int main(int argc, char** argv) {
  // If a file of the storage took the number of a closed stream, the log would be written into it.
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (fcntl(stream, F_GETFD) < 0) open("/dev/null", O_RDWR);
  }
  std::signal(SIGPIPE, SIG_IGN);
  // When memory runs out, exit at once as if killed. Every acknowledged write is already in storage.
  std::set_new_handler([] {
    constexpr std::string_view kWhy = "dynamo-node: there is too little memory\n";
    [[maybe_unused]] const ssize_t written = write(STDERR_FILENO, kWhy.data(), kWhy.size());
    _exit(kCannotGoOn);
  });
  auto parsed = node::parse_command_line(argc, argv, std::getenv);
  if (!parsed) return complain(kBadArguments, parsed.error());
  if (const auto* help = std::get_if<node::HelpAsked>(&*parsed)) {
    fmt::print("{}", help->text);
    return 0;
  }
  auto& line = std::get<node::CommandLine>(*parsed);
  if (!line.options.plugin_file.empty()) {
    const auto plug = node::load_plugin(line.options.plugin_file);
    if (!plug) return complain(kBadArguments, "--mend: " + plug.error());
    line.options.plug = *plug;
  }
  return run(line);
}
