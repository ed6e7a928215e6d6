// The program harness-agent. The harness copies it to each host, and talks to it through ssh's standard input and
// output (protocol.h).
//
// The agent cleans up when its input ends, when the harness is silent for longer than the lease, and on SIGTERM, SIGHUP
// or SIGINT. It then ends its processes, and removes its firewall rules and its folder. If it is killed, its processes
// die with it, and the next agent removes the rest.
#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <vector>

#include "harness/hosts/agent/agent.h"
#include "harness/hosts/ssh/own_rules.h"
#include "harness/hosts/ssh/protocol.h"

namespace harness {
namespace {

constexpr char kHostIsTaken[] = "another run is using this host, or this run lists it twice";

// Takes a host-wide lock by binding an abstract socket, which the kernel releases when the agent dies. The lock also
// excludes other users' agents, because all users of a host share its ports and firewall rules.
std::expected<Fd, std::string> claim_host() {
  Fd claim(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const sockaddr_un name = {.sun_family = AF_UNIX, .sun_path = "\0dynamocs-agent"};
  if (claim && bind(claim.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) == 0) return claim;
  return errno == EADDRINUSE ? std::unexpected(std::string(kHostIsTaken)) : errno_error("claiming the host");
}

// Creates and locks the agent's folder. Any user can create folders in /var/tmp, so an existing folder is accepted only
// if we own it and nobody else has access.
std::expected<Fd, std::string> claim_folder(const std::string& path) {
  if (mkdir(path.c_str(), S_IRWXU) != 0 && errno != EEXIST) return errno_error("creating " + path);
  Fd folder(open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  struct stat about {};
  if (!folder || fstat(folder.get(), &about) != 0 || about.st_uid != geteuid() || (about.st_mode & 0777) != S_IRWXU) {
    return std::unexpected(path + " exists but was not created by the harness: move it away");
  }
  if (flock(folder.get(), LOCK_EX | LOCK_NB) == 0) return folder;
  return errno == EWOULDBLOCK ? std::unexpected(std::string(kHostIsTaken)) : errno_error("locking " + path);
}

// Removes our firewall rules if running as root, then empties the agent's folder. If the rules cannot be removed, the
// folder is left as a marker. The next ssh login of the harness sees it, and cleans up as root.
Status clean_up(const std::string& folder) {
  if (geteuid() == 0) {
    if (Status removed = remove_own_rules(); !removed) return removed;
  }
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error)) {
    std::filesystem::remove_all(entry->path(), error);
    if (error) break;
  }
  if (error) return std::unexpected(fmt::format("emptying {}: {}", folder, error.message()));
  return {};
}

Status serve_one_run(const std::string& machine, std::chrono::milliseconds lease, const ProcessLimits& limits) {
  const Fd stop = open_stop_signals();
  signal(SIGPIPE, SIG_IGN);
  const std::string folder = agent_folder(geteuid());
  const auto host_claim = claim_host();
  if (!host_claim) return std::unexpected(host_claim.error());
  const auto folder_claim = claim_folder(folder);
  if (!folder_claim) return std::unexpected(folder_claim.error());
  if (fchdir(folder_claim->get()) != 0) return errno_error(folder);  // for files that nodes write to relative paths
  if (Status cleaned = clean_up(folder); !cleaned) return cleaned;
  const std::vector<NfObject> absent = absent_built_ins();

  const Channel channel(STDIN_FILENO, STDOUT_FILENO);
  if (channel.send_bytes(fmt::format("\n{} {} {}\n", kAgentMarker, kAgentVersion, geteuid()), lease)) {
    serve_harness(
        channel,
        {.machines = {{machine, {}}}, .folder = folder, .limits = limits, .lease = lease, .stop_fd = stop.get()});
  }
  if (Status cleaned = clean_up(folder); !cleaned) return cleaned;
  for (const NfObject& object : absent) {
    if (object.look_up() == 0) (void)object.remove_if_empty();  // if it is not empty, another program uses it now
  }
  if (rmdir(folder.c_str()) != 0) return errno_error("removing " + folder);
  return {};
}

}  // namespace
}  // namespace harness

int main(int count, char** words) {
  if (count != 5 || std::string_view(words[1]) != "--serve") {
    fputs("harness-agent is copied to hosts and started by `harness run --hosts`; do not run it directly\n", stderr);
    return 254;
  }
  if (std::string_view(words[0]).starts_with(harness::kAgentCopy)) unlink(words[0]);
  const harness::Status served = harness::serve_one_run(words[2], std::chrono::milliseconds(std::atoll(words[3])),
                                                        {.memory_mb = std::atoi(words[4])});
  if (!served) fprintf(stderr, "%s\n", served.error().c_str());
  return served ? 0 : 1;
}
