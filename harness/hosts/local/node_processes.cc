#include "harness/hosts/local/node_processes.h"

#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

namespace harness {

NodeProcesses::NodeProcesses(std::vector<Place> places, Options options)
    : options_(std::move(options)), processes_(places.size()) {
  for (size_t i = 0; i < places.size(); ++i) processes_[i].place = std::move(places[i]);
}

Status NodeProcesses::start(size_t host, const std::vector<std::string>& argv) {
  collect();
  Process& process = processes_[host];
  const Place& place = process.place;
  if (process.running) {
    return tl::make_unexpected(fmt::format("{} already runs process {}", place.name, process.outside_pid));
  }
  const auto failed = [&place](const std::string& why) { return tl::make_unexpected(place.name + ": " + why); };
  const Fd log = open_to_append(place.log.c_str());
  if (!log) return failed(errno_text(place.log));
  const Fd nothing = open_to_read("/dev/null");
  Subprocess::Options options{.input = nothing.get(),
                              .output = log.get(),
                              .errors = log.get(),
                              .network_namespace = place.network_namespace,
                              .memory_mb = options_.memory_mb};
  if (place.listen_fd >= 0) options.inherited_fds = {place.listen_fd};
  auto subprocess = Subprocess::start(argv, options);
  if (!subprocess) return failed(subprocess.error());
  const auto pid = subprocess->started();
  if (!pid) return failed(pid.error().text);

  process.argv = argv;
  process.running.emplace(std::move(*subprocess));
  process.outside_pid = options_.outside_pid(*pid);
  process.told_to_die = process.told_to_stop = false;
  tell({.kind = NodeNews::kStarted, .host = index_of(process), .pid = process.outside_pid});
  return {};
}

Status NodeProcesses::restart(size_t host) {
  collect();
  const Process& process = processes_[host];
  if (process.running) return {};
  if (process.argv.empty()) return tl::make_unexpected(process.place.name + " was never started");
  return start(host, std::vector<std::string>(process.argv));
}

NodeProcesses::Count NodeProcesses::kill(const std::vector<size_t>& hosts) {
  collect();
  size_t killed = 0;
  for (const size_t host : hosts) {
    Process& process = processes_[host];
    if (!process.running) continue;
    process.told_to_die = true;
    killed += process.running->signal(SIGKILL);
  }
  Status all;
  for (const size_t host : hosts) {
    if (!processes_[host].running) continue;
    if (Status finished = finish(processes_[host]); !finished) all = std::move(finished);
  }
  return all.map([killed] { return killed; });
}

NodeProcesses::Count NodeProcesses::pause(size_t host) {
  collect();
  Process& process = processes_[host];
  if (!process.running) return 0;
  return process.running->pause().map_error([&](const std::string& why) { return process.place.name + ": " + why; });
}

void NodeProcesses::resume(size_t host) {
  collect();
  if (processes_[host].running) processes_[host].running->resume();
}

Status NodeProcesses::stop_all(std::chrono::milliseconds grace) {
  collect();
  std::vector<size_t> nodes, storages;
  for (size_t host = 0; host < processes_.size(); ++host) {
    (processes_[host].place.outlives_nodes ? storages : nodes).push_back(host);
  }
  const Status nodes_ended = stop(nodes, grace);
  const Status storages_ended = stop(storages, grace);
  return nodes_ended ? storages_ended : nodes_ended;
}

Status NodeProcesses::stop(const std::vector<size_t>& hosts, std::chrono::milliseconds grace) {
  const auto deadline = std::chrono::steady_clock::now() + grace;
  for (const size_t host : hosts) {
    Process& process = processes_[host];
    if (!process.running || grace.count() == 0) continue;
    process.told_to_stop = true;
    process.running->signal(SIGTERM);
    process.running->resume();  // a stopped process gets its SIGTERM only now
  }
  const auto runs = [this](size_t host) { return processes_[host].running.has_value(); };
  while (std::any_of(hosts.begin(), hosts.end(), runs)) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
    if (left.count() <= 0) break;
    std::vector<pollfd> events = changes();
    poll(events.data(), events.size(), static_cast<int>(left.count()));
    collect();
  }
  return kill(hosts).map([](size_t) {});
}

std::vector<pollfd> NodeProcesses::changes() const {
  std::vector<pollfd> events;
  for (const Process& process : processes_) {
    if (process.running) events.push_back({.fd = process.running->fd(), .events = POLLIN, .revents = 0});
  }
  return events;
}

void NodeProcesses::collect() {
  for (Process& process : processes_) {
    if (process.running && process.running->has_ended()) (void)finish(process);
  }
}

// Kills what is left of a host's processes, and reports how its program has ended.
Status NodeProcesses::finish(Process& process) {
  Subprocess::End end = process.running->kill();
  process.running.reset();
  if (end.used_mb > 0) {
    std::ofstream(process.place.log, std::ios::app) << memory_limit_text(end.used_mb, options_.memory_mb) << '\n';
  }
  // Shells and Java's machine say by this exit code that SIGTERM ended them.
  if (end.code == 128 + SIGTERM) end.signal = std::exchange(end.code, 0) - 128;
  // Told to die, it may still have crashed by itself before the signal came: only an end that we asked for is expected.
  // Programs answer SIGTERM with whatever exit code they like.
  const bool killed = process.told_to_die && end.signal == SIGKILL && end.used_mb == 0;
  const bool stopped = process.told_to_stop && (end.signal == 0 || end.signal == SIGTERM);
  tell({.kind = NodeNews::kEnded,
        .host = index_of(process),
        .pid = process.outside_pid,
        .code = end.code,
        .signal = end.signal,
        .expected = killed || stopped ? 1 : 0,
        .used_mb = end.used_mb});
  if (!end.survivors) return {};
  return tl::make_unexpected(fmt::format("{}: a process still exists {} s after SIGKILL", process.place.name,
                                         Subprocess::kSignalLimit.count()));
}

void NodeProcesses::tell(const NodeNews& news) const { (void)!write(options_.news, &news, sizeof news); }

}  // namespace harness
