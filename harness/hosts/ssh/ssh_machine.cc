#include "harness/hosts/ssh/ssh_machine.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <sstream>

#include "harness/base/assertion_files.h"
#include "harness/base/program.h"
#include "harness/hosts/ssh/protocol.h"

namespace harness {

SshMachine::SshMachine(std::unique_ptr<SshLogin> login, Options options)
    : options_(std::move(options)),
      login_(std::move(login)),
      link_(std::make_shared<AgentLink>(login_->channel(), options_.lease,
                                        [this](Channel::Failure failure) {
                                          return fmt::format("the connection to the host {} was lost: {}",
                                                             options_.label, login_->abandon(failure));
                                        })),
      agent_(link_, options_.name, agent_folder(login_->facts().user_id)),
      shipping_(agent_, options_.shipped),
      copier_(&SshMachine::copy_logs_until, this, stop_.get_future()) {}

SshMachine::~SshMachine() {
  stop_.set_value();
  copier_.join();
  copy_logs();
  copy_change_log();
  if (!link_->why_lost().empty()) return;
  if (const Status closed = login_->close(); !closed) {
    complain(0, fmt::format("the host {} may not have been cleaned up; the next run will do that: {}", options_.label,
                            closed.error()));
  }
}

Machine::Result<void> SshMachine::start(const std::string& process, const Words& argv) {
  auto command = shipping_.localize(argv);
  if (!command) return std::unexpected(command.error());
  follow(process + ".log");
  Result<void> started = agent_.start(process, *command);
  if (started || argv.empty() || command->front() != argv.front()) return started;
  command->front() = std::filesystem::path(argv.front()).filename();
  return agent_.start(process, *command);
}

Machine::Result<std::string> SshMachine::run(const Words& argv, const std::string& input) {
  return shipping_.localize(argv).and_then([&](const Words& command) { return agent_.run(command, input); });
}

std::vector<ProcessEnd> SshMachine::reap() {
  std::vector<ProcessEnd> ends = agent_.reap();
  if (ends.empty()) return ends;
  follow_assertions();
  copy_logs();
  copy_change_log();
  return ends;
}

Machine::Result<SshMachine::ClockOffsets> SshMachine::measure_clocks() {
  using std::chrono::nanoseconds;
  constexpr int kRoundTrips = 10;
  ClockOffsets best;
  nanoseconds fastest = nanoseconds::max();
  for (int i = 0; i < kRoundTrips; ++i) {
    const nanoseconds wall = std::chrono::system_clock::now().time_since_epoch();
    const nanoseconds steady = std::chrono::steady_clock::now().time_since_epoch();
    const auto answer = link_->request({"clocks", options_.name});
    if (!answer) return std::unexpected(answer.error());
    const nanoseconds took = std::chrono::steady_clock::now().time_since_epoch() - steady;
    if (took >= fastest) continue;
    fastest = took;
    int64_t their_steady = 0, their_wall = 0;
    std::istringstream(*answer) >> their_steady >> their_wall;
    best = {nanoseconds(their_steady) - steady - took / 2, nanoseconds(their_wall) - wall - took / 2};
  }
  return best;
}

Machine::Result<void> SshMachine::confine_nodes(const std::vector<std::filesystem::path>& may_change) {
  Message request = {"confine", options_.name};
  request.insert(request.end(), may_change.begin(), may_change.end());
  return link_->request(request).transform([](const std::string&) {});
}

Machine::Result<std::set<std::string>> SshMachine::addresses() {
  return link_->request({"addresses", options_.name}).transform([](const std::string& answer) {
    std::istringstream words(answer);
    return std::set<std::string>(std::istream_iterator<std::string>(words), {});
  });
}

Machine::Result<void> SshMachine::listen(const std::string& address, uint16_t port) {
  return link_->request({"listen", options_.name, address, std::to_string(port)}).transform([](const std::string&) {});
}

Machine::Result<void> SshMachine::stop_listening() {
  return link_->request({"unlisten", options_.name}).transform([](const std::string&) {});
}

Machine::Result<void> SshMachine::collect_assertions() {
  return agent_.run({"mkdir", "-m", "1777", fmt::format("{}/{}", folder(), kAssertionsFolder)}, "")
      .transform([this](const std::string&) { collects_assertions_ = true; });
}

// Programs may add files of their own, so the host has to be asked for the names.
void SshMachine::follow_assertions() {
  if (!collects_assertions_) return;
  std::istringstream names(agent_.run({"ls", fmt::format("{}/{}", folder(), kAssertionsFolder)}, "").value_or(""));
  for (std::string name; std::getline(names, name);) {
    if (name.starts_with(options_.name) && name.find('/') == std::string::npos)
      follow(fmt::format("{}/{}", kAssertionsFolder, name));
  }
}

void SshMachine::follow(const std::string& file) {
  const std::lock_guard lock(copying_);
  if (copied_.emplace(file, 0).second) std::ofstream(options_.logs / file, std::ios::app);
}

// Copies a file from `offset` on. Returns its size, or nothing if it is empty or cannot be read.
std::optional<uint64_t> SshMachine::copy_back(const std::string& file, uint64_t offset) {
  const std::filesystem::path copy = options_.logs / file;
  while (true) {
    const auto piece = agent_.fetch(fmt::format("{}/{}", folder(), file), offset);
    if (!piece || offset + piece->size() == 0) return std::nullopt;
    if (offset == 0) std::ofstream(copy, std::ios::app).close();  // creates the local copy
    std::fstream(copy, std::ios::in | std::ios::out | std::ios::binary).seekp(static_cast<std::streamoff>(offset))
        << *piece;
    offset += piece->size();
    if (piece->size() < kLargestPiece) return offset;
  }
}

void SshMachine::copy_logs() {
  const std::lock_guard lock(copying_);
  for (auto& [file, bytes] : copied_) bytes = copy_back(file, bytes).value_or(bytes);
}

// Downloads the new part of the node's change log. The last blocks are downloaded again each time, because they can
// still change: the node preallocates blocks of zeros, fills them in place, and truncates the unused space on exit.
void SshMachine::copy_change_log() {
  constexpr uint64_t kUnsettledBytes = uint64_t{512} << 10;  // two blocks of the change log
  const std::lock_guard lock(copying_);
  const std::string file = options_.name + ".changes";
  const std::optional<uint64_t> size = copy_back(file, settled_changes_);
  if (!size) return;
  std::error_code ignored;
  std::filesystem::resize_file(options_.logs / file, *size, ignored);
  settled_changes_ = std::max(settled_changes_, *size - std::min(*size, kUnsettledBytes));
}

void SshMachine::copy_logs_until(std::future<void> stopped) {
  constexpr std::chrono::milliseconds kInterval{200};  // well below the shortest allowed heartbeat timeout (lease)
  constexpr int kRoundsForChanges = 10;
  for (int round = 1; stopped.wait_for(kInterval) == std::future_status::timeout; ++round) {
    (void)agent_.pid(options_.name);  // any request serves as a heartbeat for the agent
    if (round % kRoundsForChanges == 0) follow_assertions();
    copy_logs();
    if (round % kRoundsForChanges == 0) copy_change_log();
  }
}

}  // namespace harness
