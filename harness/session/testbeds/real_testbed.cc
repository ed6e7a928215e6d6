#include "harness/session/testbeds/real_testbed.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cassert>
#include <sstream>
#include <utility>

#include "harness/base/assertion_files.h"
#include "harness/base/program.h"
#include "harness/dynamo/system/settings.h"
#include "harness/hosts/local/local_hosts.h"
#include "harness/hosts/real_fault.h"
#include "harness/systems/all.h"
#include "nemesis/nemesis.h"

namespace harness {
namespace {

bool has_faults_that_need_root(const RunSettings& settings) {
  std::vector<nemesis::FaultEvent::Action> actions;
  if (settings.schedule) {
    for (const nemesis::FaultEvent& fault : settings.schedule->faults) actions.push_back(fault.action);
  } else {
    for (const std::string& name : settings.nemeses) {
      const auto& drawn = nemesis::find_nemesis(name)->actions;
      actions.insert(actions.end(), drawn.begin(), drawn.end());
    }
  }
  return std::any_of(actions.begin(), actions.end(), [](nemesis::FaultEvent::Action action) {
    const RealFaultInfo* fault = find_real_fault(action);
    return fault != nullptr && fault->needs_root;
  });
}

// Returns the files that may be copied to remote hosts: the project's programs, programs named by the user, and the
// folder of the target file.
std::vector<std::filesystem::path> files_to_ship(const RunSettings& settings) {
  namespace fs = std::filesystem;
  std::vector<fs::path> files = {node_program(), this_program().parent_path() / "harness-faults"};
  if (!settings.upgrade_from.empty()) files.push_back(fs::absolute(settings.upgrade_from));
  if (const std::string& plugin_file = settings.cluster.dynamo.plugin_file; !plugin_file.empty())
    files.emplace_back(plugin_file);
  if (const fs::path target = target_file_of(settings.target); !target.empty()) files.push_back(target.parent_path());
  return files;
}

// Folders that a virtual machine shares with its host often lack what databases need. Returns that, or "".
std::string what_folder_lacks(const std::filesystem::path& folder) {
  constexpr mode_t kPrivate = 0600;
  std::error_code ignored;
  create_directories(folder, ignored);
  const std::filesystem::path path = folder / ".probe";
  const Fd file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, kPrivate));
  if (!file) return "";  // the hosts then fail to create their folders too, and say why
  void* const mapped = ::mmap(nullptr, 1, PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), 0);
  if (mapped != MAP_FAILED) ::munmap(mapped, 1);
  const auto status = entry_status(path);
  ::unlink(path.c_str());
  if (mapped == MAP_FAILED) return "shared memory mappings of files";
  return status && (status->st_mode & ACCESSPERMS & ~kPrivate) != 0 ? "file permissions" : "";
}

// Returns a temporary folder for the nodes' data, or null if `directory` can hold it.
std::expected<std::unique_ptr<Scratch>, RunError> other_folder_for_data(
    const std::filesystem::path& directory, const std::function<void(const std::string&)>& note) {
  const std::string lacking = what_folder_lacks(directory);
  if (lacking.empty()) return nullptr;
  auto other = std::make_unique<Scratch>("data");
  if (!what_folder_lacks(other->path()).empty()) {
    return std::unexpected(RunError{
        kBadArguments, fmt::format("{} does not support {}, and the temporary folder cannot hold the nodes' data "
                                   "either: set TMPDIR or --store to a folder on a local disk",
                                   directory.string(), lacking)});
  }
  note(fmt::format("the results folder does not support {}, so the nodes keep their data in {} until the run ends",
                   lacking, other->path().string()));
  return other;
}

}  // namespace

// Returns "" if it cannot. The hosts then fail to create their folders too, and say why.
std::filesystem::path create_assertions_folder(const std::filesystem::path& nodes) {
  std::error_code ignored;
  std::filesystem::create_directories(nodes / kAssertionsFolder, ignored);
  return std::filesystem::canonical(nodes / kAssertionsFolder, ignored);
}

SshOptions ssh_options(const RunSettings& settings, const std::filesystem::path& logs) {
  SshOptions options{.settings = settings.ssh,
                     .logs = logs,
                     .agent = this_program().parent_path() / "harness-agent",
                     .shipped = files_to_ship(settings),
                     // With a dashboard, the user may trigger any fault, including those that need root.
                     .wants_root = settings.dashboard || has_faults_that_need_root(settings),
                     .limits = settings.cluster.limits};
  const size_t needed = static_cast<size_t>(settings.nodes) + static_cast<size_t>(settings.cluster.spares);
  assert(needed <= settings.ssh.hosts.size() && "the settings are valid");
  options.settings.hosts.resize(needed);
  return options;
}

std::expected<std::unique_ptr<RealTestbed>, RunError> RealTestbed::create(
    const RunSettings& settings, const System& system, const std::filesystem::path& directory,
    const std::optional<GuardScope>& plan, OnExit on_exit, const std::function<void(const std::string&)>& note) {
  std::unique_ptr<Scratch> disks;
  std::expected<std::unique_ptr<RealHosts>, std::string> hosts;
  const LocalHosts* on_this_machine = nullptr;
  const std::filesystem::path assertions = system.traits().folder.empty() ? "" : create_assertions_folder(directory);
  FileGuard guard_of_clients;
  if (settings.ssh.hosts.empty()) {
    auto other = other_folder_for_data(directory, note);
    if (!other) return std::unexpected(other.error());
    disks = std::move(*other);
    std::optional<GuardScope> with_outputs = plan;
    if (with_outputs && !assertions.empty()) with_outputs->outputs = {assertions};
    if (with_outputs && system.traits().folder.empty())  // built-in nodes write their change logs there
      with_outputs->outputs = {canonical(disks ? disks->path() : directory)};
    auto local = LocalHosts::create({.count = settings.nodes + settings.cluster.spares,
                                     .directory = directory,
                                     .limits = settings.cluster.limits,
                                     .guard = with_outputs,
                                     .images = system.traits().images ? *system.traits().images : ImageSetup(),
                                     .disks = disks ? absolute(disks->path()) : "",
                                     .names = node_names(settings)});
    if (local) on_this_machine = local->get();
    hosts = std::move(local);
  } else {
    auto guard = FileGuard::create(plan);
    if (!guard) return std::unexpected(RunError{kBadArguments, guard.error()});
    guard_of_clients = std::move(*guard);
    SshOptions options = ssh_options(settings, directory);
    if (plan)
      options.may_change =
          with_paths_that_may_change(system.traits().folder.empty() ? GuardScope::Paths() : system.traits().may_change);
    options.note = note;
    hosts = connect_hosts(options);
  }
  if (!hosts) {
    // Other local runs can fall back on loopback, but a machine may well refuse what images and guards need.
    const bool is_refusal = !settings.ssh.hosts.empty() || plan || system.traits().images;
    return std::unexpected(RunError{is_refusal ? kBadArguments : kHarnessFailed, hosts.error()});
  }
  if (!settings.disk_rules.empty()) (*hosts)->set_disk_rules(settings.disk_rules);
  const RealHosts* const real_hosts = hosts->get();
  auto testbed = std::make_unique<RealTestbed>(std::move(*hosts), settings, system, std::move(on_exit));
  testbed->disks_ = std::move(disks);
  testbed->real_hosts_ = real_hosts;
  testbed->assertions_ = assertions;
  if (on_this_machine != nullptr) {
    testbed->guard_ = &on_this_machine->guard();
    testbed->image_places_ = on_this_machine->image_places();
    for (const Host& host : on_this_machine->hosts()) testbed->data_folders_.push_back(host.directory);
    testbed->loop_.start_programs_in(on_this_machine->enclosure_of_clients());
  } else if (plan) {
    testbed->own_guard_ = std::move(guard_of_clients);
    testbed->loop_.start_programs_in(testbed->own_guard_.enclosure());
    testbed->is_confined_on_hosts_ = true;
  }
  return testbed;
}

RealTestbed::RealTestbed(std::unique_ptr<Hosts> hosts, const RunSettings& settings, const System& system,
                         OnExit on_exit)
    : hosts_(std::move(hosts)),
      connector_(system.connector(loop_, hosts_->hosts(), settings.cluster)),
      worker_(*hosts_, loop_, std::move(on_exit)) {
  add_logs_of(*hosts_);
}

Machine* RealTestbed::machine_of(const std::string& node) const {
  return real_hosts_ == nullptr ? nullptr : real_hosts_->site_of(node).machine.get();
}

// A line of these tables begins like "0: 0100007F:1F90 00000000:0000 0A".
std::vector<Testbed::Listening> RealTestbed::listening(const std::string& node) const {
  constexpr std::string_view kListens = "0A", kLoopbackOfIpv6 = "00000000000000000000000001000000";
  std::vector<Listening> found;
  for (const char* table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::istringstream lines(machine_of(node)->run({"/bin/cat", table}).value_or(""));
    for (std::string line, own, other, state; std::getline(lines, line);) {
      if (!(std::istringstream(line) >> other >> own >> other >> state) || state != kListens) continue;
      const std::string ip = own.substr(0, own.find(':'));
      found.push_back({static_cast<uint16_t>(std::stoi(own.substr(ip.size() + 1), nullptr, 16)),
                       ip.ends_with("7F") || ip == kLoopbackOfIpv6});
    }
  }
  return found;
}

// A node maps its change log into memory, so that goes where its data does. But stories need it among the results.
void RealTestbed::keep_change_logs() const {
  if (!disks_) return;
  for (const Host& host : hosts_->hosts()) {
    if (std::ifstream changes{host.changes, std::ios::binary})
      std::ofstream(host.log.parent_path() / host.changes.filename(), std::ios::binary) << changes.rdbuf();
  }
}

void RealTestbed::stop_nodes(std::chrono::milliseconds grace, const std::function<void()>& stopping) {
  worker_.run_and_wait([](Hosts& /*hosts*/) {});  // an empty task makes the worker report pending exits
  Testbed::stop_nodes(grace, stopping);
  keep_change_logs();
}

}  // namespace harness
