// The program harness-agent, which the harness copies to each host and talks to over the streams of ssh (protocol.h).
//
// It leaves the host as it was: it ends its processes and removes its firewall rules and its folder when its input
// ends, when the harness is silent for longer than the lease, and at SIGTERM, SIGHUP or SIGINT. If it is killed, its
// processes die with it, and the next agent removes the rest.
#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include "harness/hosts/agent/agent.h"
#include "harness/hosts/ssh/own_rules.h"
#include "harness/hosts/ssh/protocol.h"

namespace harness {
namespace {

constexpr char kHostIsTaken[] = "another run uses this host, or this run names it twice";

// Claims the host by binding an abstract socket, whose name the kernel frees when the agent dies. Only one agent may
// run at a time, even of different users, because ports and firewall rules belong to the whole host.
tl::expected<Fd, std::string> claim_host() {
  Fd claim(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const sockaddr_un name = {.sun_family = AF_UNIX, .sun_path = "\0dynamocs-agent"};
  if (bind(claim.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) == 0) return claim;
  return errno == EADDRINUSE ? tl::unexpected(std::string(kHostIsTaken)) : errno_error("claiming the host");
}

// Creates and locks the agent's folder. Any user can create folders in /var/tmp, so an existing folder is accepted only
// if we own it and nobody else has access.
tl::expected<Fd, std::string> claim_folder(const std::string& path) {
  if (mkdir(path.c_str(), S_IRWXU) != 0 && errno != EEXIST) return errno_error("creating " + path);
  Fd folder(open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  struct stat about {};
  if (!folder || fstat(folder.get(), &about) != 0 || about.st_uid != geteuid() || (about.st_mode & 0777) != S_IRWXU) {
    return tl::unexpected(path + " exists and was not made by the harness: move it away");
  }
  if (flock(folder.get(), LOCK_EX | LOCK_NB) != 0) return tl::unexpected(std::string(kHostIsTaken));
  return folder;
}

// Removes the firewall rules, then empties the agent's folder. If the rules cannot be removed, root's folder stays,
// which tells the next login that it must clean up as root.
Status clean_up(const std::string& folder) {
  if (geteuid() == 0) {
    if (Status removed = remove_own_rules(); !removed) return removed;
  }
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error)) {
    std::filesystem::remove_all(entry->path(), error);
    if (error) break;
  }
  if (error) return tl::unexpected(fmt::format("emptying {}: {}", folder, error.message()));
  return {};
}

Fd stop_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  for (const int number : {SIGTERM, SIGHUP, SIGINT}) sigaddset(&signals, number);
  sigprocmask(SIG_BLOCK, &signals, nullptr);
  return Fd(signalfd(-1, &signals, SFD_CLOEXEC));
}

Status serve_one_run(const std::string& machine, std::chrono::milliseconds lease, uint64_t memory_mb) {
  const Fd stop = stop_signals();
  signal(SIGPIPE, SIG_IGN);
  const std::string folder = agent_folder(geteuid());
  const auto host_claim = claim_host();
  if (!host_claim) return tl::unexpected(host_claim.error());
  const auto folder_claim = claim_folder(folder);
  if (!folder_claim) return tl::unexpected(folder_claim.error());
  if (fchdir(folder_claim->get()) != 0) return errno_error(folder);  // for files that nodes write to relative paths
  if (Status cleaned = clean_up(folder); !cleaned) return cleaned;

  const Channel channel(STDIN_FILENO, STDOUT_FILENO);
  if (channel.send_bytes(fmt::format("\n{} {} {}\n", kAgentMarker, kAgentVersion, geteuid()), lease)) {
    serve_harness(
        channel,
        {.machines = {{machine, {}}}, .folder = folder, .memory_mb = memory_mb, .lease = lease, .stop_fd = stop.get()});
  }
  if (Status cleaned = clean_up(folder); !cleaned) return cleaned;
  if (rmdir(folder.c_str()) != 0) return errno_error("removing " + folder);
  return {};
}

}  // namespace
}  // namespace harness

int main(int count, char** words) {
  if (count != 5 || std::string_view(words[1]) != "--serve") {
    fputs("harness-agent is copied to hosts and started by `harness run --hosts`; it is of no use by itself\n", stderr);
    return 254;
  }
  if (std::string_view(words[0]).starts_with(harness::kAgentCopy)) unlink(words[0]);
  const harness::Status served = harness::serve_one_run(words[2], std::chrono::milliseconds(std::atoll(words[3])),
                                                        std::strtoull(words[4], nullptr, 10));
  if (!served) fprintf(stderr, "%s\n", served.error().c_str());
  return served ? 0 : 1;
}
