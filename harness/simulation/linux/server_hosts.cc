#include "harness/simulation/linux/server_hosts.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <ranges>
#include <utility>

#include "checkers/cluster/fault_effects.h"
#include "checkers/findings/stored.h"
#include "harness/base/read_file.h"
#include "harness/hosts/images/launcher.h"
#include "harness/virtual_time/uptime.h"
#include "nemesis/connections.h"
#include "nemesis/schedule.h"

namespace harness::servers {

ServerHosts::ServerHosts(World& world, Sandbox sandbox, Setup setup)
    : world_(world),
      sandbox_(std::move(sandbox)),
      setup_(std::move(setup)),
      network_(world, setup_.names),
      tcp_(world, sandbox_, network_),
      udp_(world, sandbox_, network_),
      harness_(std::make_shared<SocketUser>(SocketUser{"harness", Network::kClients})),
      timeline_(setup_.logs / "timeline.txt") {
  allow_descriptors(65'536);
  ::mkdir(assertions().c_str(), 0755);
  for (const std::string& name : setup_.names) {
    machines_.push_back({Network::kFirstNode + static_cast<uint32_t>(hosts_.size()),
                         std::make_unique<Disk>(world, sandbox_.disk_of(hosts_.size(), name), setup_.disk_rules)});
    processes_[name].machine = processes_[storage_of(name)].machine = &machines_.back();
    Host& host = hosts_.emplace_back();
    host.name = name;
    host.ip = Sandbox::ip_of(hosts_.size() - 1);
    const uint16_t port = setup_.images.node(name).port;
    host.port = port != 0 ? port : 7000;
    host.assertions = std::filesystem::path(Sandbox::kFolder) / kAssertionsFolder;
    host.directory = std::filesystem::path(Sandbox::kFolder) / name / Disk::kData;
    host.log = setup_.logs / (name + ".log");
    host.storage_log = setup_.logs / (storage_of(name) + ".log");
  }
}

// If the run ends before its main phase, some node may be stuck. So the time line shows what each thread waits in.
ServerHosts::~ServerHosts() {
  for (const auto& [name, process] : processes_) {
    if (main_began_ || !process.runs()) continue;
    for (const std::string& thread : process.program->describe_threads())
      add_to_timeline("WORLD", fmt::format("{} still has {}", name, thread));
  }
}

// ---- Programs

std::unique_ptr<servers::Program> ServerHosts::make_program(const std::string& name, Machine& machine) {
  Kernel kernel(world_, sandbox_, tcp_, udp_, machine.disk.get());
  *kernel.user = {name, machine.ip};
  if (machine.disk) {
    kernel.host = machine.ip - Network::kFirstNode;
    kernel.withhold = std::bind_front(&ServerHosts::note_withheld, this, name);
    kernel.note_removal = std::bind_front(&ServerHosts::note_removal, this);
    kernel.note_move = [this, &host = hosts_[*kernel.host]](const seccomp_notif& call) {
      examine_move(call, host.directory.parent_path(), setup_.logs / (host.name + kRefusedMoves));
    };
    if (name == hosts_[*kernel.host].name) kernel.watcher = &call_watcher_;
    if (kernel.watcher != nullptr && stalls_threads_)
      kernel.on_stall = std::bind_front(&ServerHosts::note_stall, this, name);
    if (processes_.at(name).program) kernel.recovery_time = setup_.recovery_time;
  }
  const uint64_t identity = world_.draw({hash_of("uptime"), machine.ip});
  const auto origin =
      machine.lost_power ? vtime::origin_after_reboot(identity, *machine.lost_power) : vtime::first_origin(identity);
  return std::make_unique<servers::Program>(std::move(kernel), machine.clock, origin, programs_);
}

uint64_t ServerHosts::seed_for(const std::string& name) { return world_.draw({hash_of(name), starts_[name]++}); }

Io::Started ServerHosts::start(const std::vector<std::string>& argv, const Subprocess::Options& options) {
  const std::string name = std::filesystem::path(argv.front()).filename();
  // A command in a node's image runs on that node's host, as a sidecar does.
  const std::optional<ImageLaunch> launch = ImageLaunch::parse(argv);
  const std::string beside = launch && launch->joins_node ? storage_of(launch->place.filename()) : "";
  auto program = beside.empty() ? make_program(name, clients_) : make_program(beside, *processes_.at(beside).machine);
  const auto script = std::find_if(argv.begin() + 1, argv.end(), [](const std::string& word) {
    return word.starts_with('/') && ::access(word.c_str(), R_OK) == 0;
  });
  program->account = script == argv.end() ? name : std::filesystem::path(*script).filename().string();
  if (auto started = program->start(argv, options, seed_for(name)); !started) return std::unexpected(started.error());
  return program;
}

Hosts::Status ServerHosts::start(const std::string& name, const std::vector<std::string>& argv) {
  Process& process = processes_.at(name);
  if (Status opened = process.log ? Status() : open_log(name); !opened) return opened;
  network_.without_power.erase(process.machine->ip);
  process.argv = argv;
  process.program = make_program(name, *process.machine);
  process.program->account = processes_.contains(storage_of(name)) ? "nodes" : "sidecars";
  process.program->on_end = [this, name] { report_end(name); };
  if (inspector_ != nullptr) process.program->inspect(inspection_of(name));
  process.program->stops_at(NodeMoment::Kind::kStart);
  const Fd nothing = open_to_read("/dev/null");
  const int output = process.output.writer.get();
  const std::string variable = assertion_variable(hosts_.front().assertions, name, starts_[name]);
  return process.program->start(argv,
                                {.input = nothing.get(),
                                 .output = output,
                                 .errors = output,
                                 .environment = {variable, "HOSTNAME"},
                                 .search_path = true,
                                 .limits = setup_.limits},
                                seed_for(name));
}

void ServerHosts::inspect(Inspector& inspector) {
  inspector_ = &inspector;
  for (size_t i = 0; i < hosts_.size(); ++i)
    inspector.data[hosts_[i].name] = sandbox_.disk_of(i, hosts_[i].name) / Disk::kData;
}

// For the next start of this process.
Inspection ServerHosts::inspection_of(const std::string& name) {
  const Process& process = processes_.at(name);
  const auto stops_at = [this, name, host = process.machine->ip - Network::kFirstNode,
                         start = starts_[name]](NodeMoment moment) {
    moment.process = name;
    moment.node = hosts_[host].name;
    moment.start = start;
    moment.time = world_.time();
    if (!world_.refusal().empty() || !inspector_->stops_at(moment)) return false;
    world_.refuse(name + " was stopped for inspection");
    return true;
  };
  return {stops_at, inspector_->on_stop, fmt::format("/proc/self/fd/{}", process.output.writer.get()),
          assertion_file(assertions(), name, starts_[name])};
}

Hosts::Status ServerHosts::open_log(const std::string& name) {
  Process& process = processes_.at(name);
  auto pipe = open_pipe();
  if (!pipe) return std::unexpected(pipe.error());
  process.output = std::move(*pipe);
  ::fcntl(process.output.reader.get(), F_SETFL, O_NONBLOCK);
  process.readable = watch(process.output.reader.get(), Ready::kToRead, [this, name] { copy_to_logs(name); });
  const std::filesystem::path file = setup_.logs / (name + ".log");
  process.log = Fd(::open(file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644));
  return process.log ? Status() : errno_error("cannot write " + file.string());
}

void ServerHosts::copy_to_logs(const std::string& name) {
  Process& process = processes_.at(name);
  char bytes[1 << 16];
  const ssize_t size = ::read(process.output.reader.get(), bytes, sizeof bytes);
  if (size <= 0) return;
  (void)!::write(process.log.get(), bytes, static_cast<size_t>(size));
  on_output(name);
  process.program->wake();
  for (const char byte : std::string_view(bytes, static_cast<size_t>(size))) {
    if (byte != '\n') process.unfinished_line += byte;
    if (byte != '\n' && process.unfinished_line.size() < sizeof bytes) continue;
    add_to_timeline(name, std::exchange(process.unfinished_line, {}));
  }
}

bool ServerHosts::note_withheld(const std::string& name, const std::string& what) {
  // C libraries and runtimes look at these when they first need them, and have defaults. So their absence explains no
  // failure.
  constexpr std::string_view kOptionalFiles[] = {"/proc/sys/vm/overcommit_memory",
                                                 "/proc/sys/kernel/ngroups_max",
                                                 "/proc/sys/kernel/rtsig-max",
                                                 "/proc/sys/net/core/somaxconn",
                                                 "/proc/self/task/N/comm",
                                                 "/sys/devices/system/cpu",
                                                 "/sys/devices/system/cpu/online",
                                                 "/sys/devices/system/cpu/possible",
                                                 "/sys/kernel/mm/transparent_hugepage/enabled",
                                                 "/sys/kernel/mm/transparent_hugepage/hpage_pmd_size"};
  if (!withheld_.insert(what).second) return false;
  if (main_began_ && std::ranges::count(kOptionalFiles, what) == 0)
    denials_.push_back({name, what, world_.time() - *main_began_});
  add_to_timeline("WORLD", fmt::format("{} asks for {}, which is not provided", name, what));
  return true;
}

void ServerHosts::note_removal(const std::string& path) {
  const auto is_on_disk = [&path](const Host& host) { return is_within(path, host.directory.parent_path()); };
  if (guard().has_view() && std::ranges::any_of(hosts_, is_on_disk)) refused_removals_.insert(path);
}

std::vector<std::filesystem::path> ServerHosts::data_folders() const {
  std::vector<std::filesystem::path> folders;
  for (size_t i = 0; i < hosts_.size(); ++i) folders.push_back(sandbox_.disk_of(i, hosts_[i].name) / Disk::kData);
  return folders;
}

// Only inside the sandbox is an unprivileged harness the root of all files.
Hosts::Status ServerHosts::run_tar(size_t node, std::vector<std::string> arguments, const Fd& archive) const {
  const auto enter = [&] { return sandbox_.enter(node) && ::chdir(hosts_[node].directory.c_str()) == 0; };
  const Fd errors(::memfd_create("errors", MFD_CLOEXEC));
  arguments.insert(arguments.begin(), {"tar", "--file=-", "--numeric-owner"});
  auto tar = Subprocess::start(arguments, {.input = archive.get(),
                                           .output = archive.get(),
                                           .errors = errors.get(),
                                           .environment = {"TAR_OPTIONS"},
                                           .search_path = true,
                                           .before_exec = enter});
  if (!tar) return std::unexpected(tar.error());
  if (const auto started = tar->started(); !started) return std::unexpected(started.error().text);
  if (const Subprocess::End end = tar->wait(); end.code == 0 && end.signal == 0) return {};
  return std::unexpected(fmt::format("tar failed in the data folder of {}: {}", hosts_[node].name,
                                     read_file(fmt::format("/proc/self/fd/{}", errors.get())).value_or("")));
}

std::vector<ProtectedPath> ServerHosts::protected_paths() const {
  std::vector<ProtectedPath> paths = guard().protected_paths();
  for (const std::filesystem::path path : refused_removals_) {
    if (!refused_removals_.contains(path.parent_path())) paths.push_back({path, true});
  }
  std::ranges::sort(paths);
  return paths;
}

void ServerHosts::add_to_timeline(const std::string& who, const std::string& line) {
  const std::string time =
      main_began_ ? fmt::format("{:.3f}", std::chrono::duration<double>(world_.time() - *main_began_).count())
                  : "start";
  timeline_ << fmt::format("{:>8}  {:10}  {}\n", time, who, line) << std::flush;
}

void ServerHosts::report_end(const std::string& name) {
  servers::Program& program = *processes_.at(name).program;
  const Subprocess::End end = program.kill();
  copy_to_logs(name);
  if (processes_.contains(storage_of(name))) program.note_end();
  if (!end.killed) program.stops_at(NodeMoment::Kind::kCrash);
  const auto last = std::ranges::find(denials_.rbegin(), denials_.rend(), name, &Denial::process);
  const bool has_given_up = end.signal == 0 || end.signal == SIGABRT;
  const bool has_other_reason = end.killed || (has_given_up && processes_.at(name).machine->disk->has_errors());
  if (!has_other_reason && last != denials_.rend() && world_.time() < *main_began_ + last->time + kTimeToStumble) {
    world_.refuse(fmt::format("{} ended after it had asked for {}, which the simulated world does not provide", name,
                              last->what));
  }
  const std::string why = end.used_mb > 0                  ? end.exceeded_limit()
                          : program.endless_loop().empty() ? program.why_not_executed()
                                                           : std::string(checkers::kLooping) + program.endless_loop();
  const off_t logged = ::lseek(processes_.at(name).log.get(), 0, SEEK_CUR);
  world_.post([this, ended = ProcessEnd{name, end.code, end.signal, end.killed, why, false, program.crashed_in(),
                                        logged}] { setup_.on_exit(ended); });
}

uint64_t ServerHosts::kill(const std::string& name) {
  if (!processes_.at(name).runs()) return 0;
  report_end(name);
  return 1;
}

// ---- The harness's own connections

std::unique_ptr<Io::Watch> ServerHosts::watch(int descriptor, Ready ready, Loop::Call call) {
  return world_.watch(descriptor, ready == Ready::kToRead ? EPOLLIN : EPOLLOUT,
                      [call = std::move(call)](uint32_t) { call(); });
}

std::expected<Fd, int> ServerHosts::connect(const sockaddr_in& address) {
  Fd near(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  const int error = tcp_.connect(tcp_.open(near, harness_), near, Endpoint::of(address));
  if (error != EINPROGRESS) return std::unexpected(error);
  return near;
}

// ---- Faults

void ServerHosts::before_faults() {
  main_began_ = world_.time();
  for (Machine& machine : machines_) machine.disk->end_first_start();
  if (inspector_ == nullptr || !inspector_->alarm) return;
  world_.at(*main_began_ + *inspector_->alarm, [this] {
    for (const auto& [name, process] : processes_) {
      if (process.runs()) process.program->stops_at(NodeMoment::Kind::kAlarm);
    }
  });
}

void ServerHosts::note_stall(const std::string& node, const vtime::Stall& stall) {
  constexpr uint64_t kMaxDescribed = 100;  // a description takes much longer than a stall
  Process& process = processes_.at(node);
  if (++process.stalls > kMaxDescribed) return;
  auto [thread, moment, function] = stall.describe();
  const ThreadStall described{node, std::move(thread), std::move(moment), std::move(function), stall.length};
  add_to_timeline("FAULT", in_words(described));
  process.first_stalls.emplace_back(world_.time(), described);
}

uint64_t ServerHosts::end_stalls(const std::string& node) {
  Process& process = processes_.at(node);
  if (process.runs()) process.program->set_stalls(std::nullopt);
  for (auto& [time, stall] : std::exchange(process.first_stalls, {}))
    ended_stalls_.emplace_back(std::move(stall)).age = world_.time() - time;
  return std::exchange(process.stalls, 0);
}

void ServerHosts::watch_calls(const CallWatcher& watcher) {
  call_watcher_ = watcher;
  if (!observer_.on_call) return;
  call_watcher_ = [this, watcher](const std::string& node, const nemesis::CrashPoint& point) {
    if (point.call != nemesis::CrashPoint::Call::kSend) observer_.on_call(node, point);
    return watcher && watcher(node, point);
  };
}

void ServerHosts::observe(NodeObserver observer) {
  observer_ = std::move(observer);
  for (Machine& machine : machines_) machine.disk->effects().spares = observer_.spares;
  watch_calls(std::exchange(call_watcher_, nullptr));
}

std::vector<FileEffect> ServerHosts::take_file_effects() {
  std::vector<FileEffect> all;
  for (size_t i = 0; i < hosts_.size(); ++i) {
    for (FileEffect& each : machines_[i].disk->effects().take())
      all.emplace_back(std::move(each)).node = hosts_[i].name;
  }
  return all;
}

Hosts::Status ServerHosts::cut_power() {
  for (const auto& [name, process] : processes_) kill(name);
  return {};
}

std::set<Network::Link> ServerHosts::links_of(const nemesis::FaultEvent& event) const {
  const auto ip_of = [this](const std::string& name) {
    return name == nemesis::kClients ? Network::kClients : processes_.at(name).machine->ip;
  };
  std::set<Network::Link> links;
  for (const nemesis::Cut& cut : event.cuts) links.emplace(ip_of(cut.from), ip_of(cut.to));
  if (!event.message_type.empty() && event.cuts.empty()) {  // such a rule applies between all nodes
    for (const auto& [from, to] : std::views::cartesian_product(machines_, machines_)) links.emplace(from.ip, to.ip);
  }
  std::erase_if(
      links, [&event](const Network::Link& link) { return link.first == link.second && !event.message_type.empty(); });
  return links;
}

void ServerHosts::watch(const std::function<void(const SentMessage&)>& watcher) {
  network_.interception.on_message = nullptr;
  if (!watcher) return;
  network_.interception.on_message = [this, watcher](Network::Link link, std::string_view type) {
    const auto [from, to] = link;
    if (from != to && from != Network::kClients && to != Network::kClients)
      watcher({{network_.name_of(from), network_.name_of(to)}, std::string(type), network_.cut.contains(link)});
  };
}

nemesis::Applied ServerHosts::apply(const nemesis::FaultEvent& event) {
  const std::string line = nemesis::to_line(event);
  add_to_timeline("FAULT", line.substr(line.find(' ') + 1));
  nemesis::Measurements measured;
  const auto report_at = [&](Action end, std::string_view name, uint64_t& count) {
    if (event.action == end) measured[std::string(name)] = std::exchange(count, 0);
  };
  report_at(Action::kHeal, checkers::kDroppedPackets, network_.dropped);
  report_at(Action::kFastLinks, checkers::kDelayedMessages, network_.delayed);
  report_at(Action::kGoodNetwork, checkers::kDisturbedMessages, network_.lost);
  report_at(Action::kAdmitClients, checkers::kBlockedPackets, network_.blocked);
  switch (nemesis::info(event.action).undo) {
    case Action::kHeal:
      network_.cut = links_of(event);
      return measured;
    case Action::kFastLinks:
      network_.slow = links_of(event);
      network_.slowness = event.delay;
      return measured;
    case Action::kPassMessages:
      if (event.action == Action::kPassMessages) {
        measured[std::string(checkers::kInterceptedMessages)] = network_.interception.end();
      } else {
        network_.interception.add(event, links_of(event));
      }
      return measured;
    case Action::kGoodNetwork:  // TCP hides doubled and overtaken segments
      network_.lost_percent = event.lost_percent;
      return measured;
    default:
      for (const std::string& node : event.nodes) {
        if (Status done = apply_to_node(event, node, measured); !done) return std::unexpected(done.error());
      }
      return measured;
  }
}

Hosts::Status ServerHosts::apply_to_node(const nemesis::FaultEvent& event, const std::string& node,
                                         nemesis::Measurements& measured) {
  const Process &process = processes_.at(node), &sidecar = processes_.at(storage_of(node));
  Machine& machine = *process.machine;
  const auto count = [&measured](std::string_view name, uint64_t more) { measured[std::string(name)] += more; };
  switch (event.action) {
    case Action::kPause:
      count(checkers::kStoppedProcesses, process.runs() && process.program->set_paused(true));
      return {};
    case Action::kResume:
      if (process.runs()) process.program->set_paused(false);
      return {};
    case Action::kStallThreads: {
      const sim::Share moments{static_cast<uint32_t>(event.moments.part), static_cast<uint32_t>(event.moments.of)};
      if (process.runs()) process.program->set_stalls(vtime::StallRule{moments, event.delay});
      return {};
    }
    case Action::kResumeThreads:
      count(checkers::kThreadStalls, end_stalls(node));
      return {};
    case Action::kKill:
      count(checkers::kKilledProcesses, kill(node));
      if (machine.disk->condition() == Action::kTearDisk && !sidecar.runs()) machine.disk->cut_power(measured);
      return {};
    case Action::kCutPower:
    case Action::kLoseDisk:
      if (event.action == Action::kCutPower) {
        tcp_.cut_power(machine.ip);
        machine.lost_power = machine.clock.monotonic(world_.time());
      }
      for (const std::string& name : {node, storage_of(node)}) count(checkers::kKilledProcesses, kill(name));
      event.action == Action::kCutPower ? machine.disk->cut_power(measured)
                                        : count(checkers::kLostBytes, machine.disk->wipe());
      return {};
    case Action::kRestart:
      return restart(storage_of(node)).and_then([&] { return restart(node); });
    case Action::kUpgrade:
      if (!process.upgraded_argv.empty()) processes_.at(node).argv = process.upgraded_argv;
      return {};
    case Action::kTerminate:
      count(checkers::kKilledProcesses, process.runs());
      if (process.runs()) process.program->terminate();
      return {};
    case Action::kCutClients:
      network_.without_clients.insert(machine.ip);
      return {};
    case Action::kAdmitClients:
      network_.without_clients.erase(machine.ip);
      return {};
    case Action::kResetConnections:
      count(checkers::kResetConnections, tcp_.reset_connections(machine.ip));
      return {};
    default:
      break;
  }
  if (nemesis::info(event.action).undo == Action::kGoodDisk) {
    machine.disk->set_slow_sync(event.delay);
    const uint64_t disturbed = machine.disk->set(event.action);
    if (event.action == Action::kGoodDisk) count(checkers::kDisturbedWrites, disturbed);
    return {};
  }
  if (nemesis::info(event.action).undo != Action::kTrueClock) return std::unexpected(why_not(event.action));
  machine.clock.set_skew(event.clock_skew, event.strobe_period);
  machine.clock.set_drift(world_.time(), event.drift_millionths);
  if (event.clock_skew.count() != 0 || event.drift_millionths != 0) count(checkers::kChangedClocks, 1);
  for (servers::Program* program : programs_) program->wake();
  return {};
}

Hosts::Status ServerHosts::restart(const std::string& name) {
  const Process& process = processes_.at(name);
  const bool would_loop =
      process.program && !process.program->endless_loop().empty();  // it takes long to see that again
  return process.runs() || process.argv.empty() || would_loop ? Status() : start(name, process.argv);
}

}  // namespace harness::servers
