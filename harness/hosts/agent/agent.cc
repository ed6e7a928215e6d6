#include "harness/hosts/agent/agent.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <sched.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <stdexcept>

#include "harness/base/assertion_files.h"
#include "harness/base/command.h"
#include "harness/base/write_rules.h"
#include "harness/hosts/agent/listeners.h"
#include "harness/hosts/agent/network.h"
#include "harness/hosts/agent/processes.h"
#include "harness/hosts/hosts.h"

namespace harness {
namespace {

using AgentAnswer = std::expected<std::string, std::string>;

// Returns the command in a request: its words from index `first` on, with the program's name replaced by its path.
std::expected<Message, std::string> command_in(const Message& request, size_t first) {
  const std::string& name = request.at(first);
  Message argv(request.begin() + static_cast<std::ptrdiff_t>(first), request.end());
  if (name.find('/') == std::string::npos) argv[0] = find_program(name);
  if (argv[0].empty()) return std::unexpected(name + " is not installed");
  return argv;
}

AgentAnswer write_piece(const std::string& path, off_t offset, mode_t mode, const std::string& bytes) {
  std::error_code ignored;  // open() will say what is wrong
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
  const Fd file(open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | (offset == 0 ? O_TRUNC : O_APPEND), mode));
  if (!file) return errno_error(path);
  for (std::string_view left = bytes; !left.empty();) {
    const ssize_t written = write(file.get(), left.data(), left.size());
    if (written < 0) return errno_error("writing " + path);
    left.remove_prefix(static_cast<size_t>(written));
  }
  return "";
}

AgentAnswer read_piece(const std::string& path, off_t offset) {
  const Fd file = open_to_read(path.c_str());
  if (!file && errno == ENOENT) return "";
  if (!file) return errno_error(path);
  const off_t left = lseek(file.get(), 0, SEEK_END) - offset;
  std::string bytes(static_cast<size_t>(std::clamp<off_t>(left, 0, Machine::kLargestPiece)), '\0');
  const ssize_t size = pread(file.get(), bytes.data(), bytes.size(), offset);
  if (size < 0) return errno_error("reading " + path);
  bytes.resize(static_cast<size_t>(size));
  return bytes;
}

std::string read_clocks() {
  constexpr std::chrono::nanoseconds kUnit{1};
  return fmt::format("{} {}", std::chrono::steady_clock::now().time_since_epoch() / kUnit,
                     std::chrono::system_clock::now().time_since_epoch() / kUnit);
}

class Agent {
 public:
  Agent(const Channel& channel, const AgentSetup& setup)
      : channel_(channel), setup_(setup), processes_([this](const ProcessEnd& end) { report(end); }) {}

  void serve() {
    while (await_request()) {
      const auto request = channel_.receive(setup_.lease);
      if (!request) return;
      const AgentAnswer answer = answer_to(*request);
      if (!channel_.send(answer ? Message{"ok", *answer} : Message{"error", answer.error()}, setup_.lease)) return;
    }
  }

 private:
  // Waits for the next request, and meanwhile reports processes that end. Returns false if the harness has been silent
  // for too long (the lease), or if the agent has to stop.
  bool await_request() {
    using std::chrono::steady_clock;
    const steady_clock::time_point began = steady_clock::now();
    while (true) {
      std::vector<pollfd> events = processes_.changes();
      events.push_back({.fd = setup_.stop_fd, .events = POLLIN, .revents = 0});
      events.push_back({.fd = channel_.input(), .events = POLLIN, .revents = 0});
      int left = -1;
      if (setup_.lease) {
        const auto waited = std::chrono::duration_cast<std::chrono::milliseconds>(steady_clock::now() - began);
        left = static_cast<int>(std::max<int64_t>(0, (*setup_.lease - waited).count()));
      }
      const int ready = poll(events.data(), events.size(), left);
      if (ready == 0 || (ready < 0 && errno != EINTR) || events[events.size() - 2].revents != 0) return false;
      processes_.collect();
      if (events.back().revents != 0) return true;
    }
  }

  void report(const ProcessEnd& end) const {
    (void)channel_.send(
        {"ended", end.host, std::to_string(end.code), std::to_string(end.signal), end.expected ? "1" : "0", end.why},
        setup_.lease);
  }

  AgentAnswer answer_to(const Message& request, AgentAnswer (Agent::*handle)(const Message&) = &Agent::execute) {
    try {
      return (this->*handle)(request);
    } catch (const std::logic_error&) {  // from at() and stoi()
      return std::unexpected(fmt::format("the request \"{}\" is malformed", request.front()));
    }
  }

  AgentAnswer execute(const Message& request) {
    const std::string& verb = request.at(0);
    const AgentSetup::Place& place = setup_.machines.at(request.at(1));
    const auto number = [&request](size_t at) { return std::stoll(request.at(at)); };
    const auto nothing = [] { return std::string(); };
    if (verb == "start") return start(request, place).transform(nothing);
    if (verb == "confine") return confine_nodes({request.begin() + 2, request.end()}).transform(nothing);
    if (verb == "signal") {
      return processes_.signal(request.at(2), static_cast<Machine::Signal>(number(3))).transform([](uint64_t count) {
        return std::to_string(count);
      });
    }
    if (verb == "finish")
      return processes_.finish(request.at(2), std::chrono::milliseconds(number(3))).transform(nothing);
    if (verb == "pid") return std::to_string(pid_of(request.at(2)));
    if (verb == "clocks") return read_clocks();
    if (verb == "run") return run(request, place);
    if (verb == "put") return write_piece(request.at(2), number(3), static_cast<mode_t>(number(4)), request.at(5));
    if (verb == "fetch") return read_piece(request.at(2), number(3));
    return place.network_namespace < 0 ? try_network(request) : try_network_in(place.network_namespace, request);
  }

  AgentAnswer try_network_in(int network_namespace, const Message& request) {
    const Fd own = open_to_read("/proc/self/ns/net");
    if (!own || setns(network_namespace, CLONE_NEWNET) != 0)
      return errno_error("entering the network of " + request[1]);
    AgentAnswer answer = answer_to(request, &Agent::try_network);
    if (setns(own.get(), CLONE_NEWNET) != 0) std::abort();  // or the rules of partitions would go to a node's network
    return answer;
  }

  AgentAnswer try_network(const Message& request) {
    const std::string& verb = request.at(0);
    const auto port = [&request](size_t at) { return static_cast<uint16_t>(std::stoi(request.at(at))); };
    const auto spaced = [](const auto& items) { return fmt::format("{}", fmt::join(items, " ")); };
    if (verb == "addresses") return own_addresses().transform(spaced);
    if (verb == "connect") {
      std::vector<std::pair<std::string, std::string>> routes;
      for (size_t i = 4; i < request.size(); i += 2) routes.emplace_back(request[i], request.at(i + 1));
      return spaced(try_routes(routes, port(2), std::chrono::milliseconds(std::stoll(request.at(3)))));
    }
    if (verb == "listener") {
      const Machine::Listener listener =
          find_listener(request.at(2), port(3), processes_.tree(request[1]), processes_.tree(storage_of(request[1])));
      return std::to_string(static_cast<int>(listener));
    }
    if (verb == "listen") {
      auto listener = listen_at(request.at(2), port(3));
      if (!listener) return std::unexpected(listener.error());
      listeners_.push_back(std::move(*listener));
      return "";
    }
    if (verb != "unlisten") return std::unexpected("unknown request: " + verb);
    listeners_.clear();
    return "";
  }

  pid_t pid_of(const std::string& process) const {
    const pid_t pid = processes_.pid(process);
    return pid == 0 ? 0 : setup_.outside_pid(pid);
  }

  Status confine_nodes(std::vector<std::filesystem::path> writable) {
    temporary_folder_ = setup_.folder + "/tmp";
    ::mkdir(temporary_folder_.c_str(), 0);
    ::chmod(temporary_folder_.c_str(), 01777);  // a node may become another user
    writable.emplace_back(setup_.folder);
    return make_write_rules(writable, true).transform([this](Fd rules) { write_rules_ = std::move(rules); });
  }

  Status start(const Message& request, const AgentSetup::Place& place) {
    const std::string& name = request.at(2);
    if (processes_.pid(name) != 0)
      return std::unexpected(fmt::format("{} is already running process {}", name, pid_of(name)));
    const auto argv = command_in(request, 3);
    if (!argv) return std::unexpected(name + ": " + argv.error());
    Subprocess::Options options{.network_namespace = place.network_namespace, .limits = setup_.limits};
    if (place.listen_fd >= 0 && name == request[1]) options.inherited_fds = {place.listen_fd};
    if (name == request[1] || name == storage_of(request[1])) {
      options.enclosure = {-1, place.mount_namespace, write_rules_.get(), temporary_folder_};
      options.before_exec = [&] { return place.before_exec(*argv); };
      const std::filesystem::path assertions = std::filesystem::path(setup_.folder) / kAssertionsFolder;
      if (::access(assertions.c_str(), W_OK) == 0)
        options.environment = {assertion_variable(assertions, name, ++starts_)};
      if (write_rules_ && mounts_faulty_disk(*argv)) {
        options.inherited_fds.push_back(std::exchange(options.enclosure.write_rules, -1));
        options.environment.push_back(fmt::format("{}={}", kWriteRulesVariable, write_rules_.get()));
      }
    }
    return processes_.start(name, *argv, fmt::format("{}/{}.log", setup_.folder, name), std::move(options));
  }

  static AgentAnswer run(const Message& request, const AgentSetup::Place& place) {
    const auto argv = command_in(request, 3);
    if (!argv) return std::unexpected(argv.error());
    auto command = Command::start({.argv = *argv, .input = request[2], .network_namespace = place.network_namespace});
    if (!command) return std::unexpected(command.error());
    if (!command->ends_within(Machine::kRunLimit)) {
      return std::unexpected(fmt::format("{} did not finish within {} s", request[3], Machine::kRunLimit.count()));
    }
    AgentAnswer output = command->finish();
    constexpr size_t kMost = Channel::kLargestMessage / 2;
    if ((output ? *output : output.error()).size() <= kMost) return output;
    return std::unexpected(fmt::format("{} printed more than {} bytes", request[3], kMost));
  }

  const Channel& channel_;
  const AgentSetup& setup_;
  NamedProcesses processes_;
  uint64_t starts_ = 0;
  Fd write_rules_;
  std::string temporary_folder_;
  std::vector<Fd> listeners_;
};

}  // namespace

bool mounts_faulty_disk(const std::vector<std::string>& argv) {
  const auto is_mounter = [](const auto& a, const auto& b) { return a.ends_with("/harness-faults") && b == "run"; };
  return std::ranges::adjacent_find(argv, is_mounter) != argv.end();
}

void serve_harness(const Channel& channel, const AgentSetup& setup) { Agent(channel, setup).serve(); }

}  // namespace harness
