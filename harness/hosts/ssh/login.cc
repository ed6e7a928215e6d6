#include "harness/hosts/ssh/login.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <netdb.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <fstream>
#include <sstream>

#include "harness/base/command.h"
#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/hosts/agent/network.h"
#include "harness/hosts/machine.h"
#include "harness/hosts/ssh/protocol.h"

namespace harness {
namespace {

constexpr std::chrono::milliseconds kLookForInterrupt{100};
constexpr std::chrono::seconds kLastWordsLimit{2};
constexpr size_t kMostChatter = 1 << 20;  // the most bytes to read while waiting for a marker line
constexpr size_t kLongestQuote = 200;
constexpr char kNoexec[] = "/var/tmp is mounted noexec, so no program can run from it: mount -o remount,exec /var/tmp";

// Returns the shell command that ssh runs to upload and start the agent. It is a single-quoted line without any "!", so
// that every kind of login shell passes it on unchanged.
std::string login_command(const SshLogin::Options& options) {
  // Sudo is also used if the folder of an earlier agent that ran as root still exists. That agent was killed, and may
  // have left firewall rules that only root can remove.
  const std::string wants_root = options.wants_root ? "true" : fmt::format("[ -d {} ]", agent_folder(0));
  return fmt::format(
      "exec sh -c 'echo; echo {} $(uname -s) $(uname -m) $SSH_CONNECTION; read size || exit; "
      "copy=$(mktemp {}XXXXXX) || exit; trap \"rm -f $copy\" EXIT; "
      "timeout {} head -c $size >$copy && [ $(wc -c <$copy) = $size ] && chmod 700 $copy || exit; "
      "[ -x $copy ] || {{ echo {} >&2; exit 1; }}; sudo=; said=; set -f; "
      "if {} && [ $(id -u) -ne 0 ] && said=$(LC_ALL=C sudo -n true </dev/null 2>&1); "
      "then sudo=\"sudo -n\"; said=; fi; echo; echo {} $said; "
      "$sudo $copy --serve {} {} {}'",
      kHostMarker, kAgentCopy, Machine::kRunLimit.count(), kNoexec, wants_root, kSudoMarker, options.machine,
      options.lease.count(), options.limits.max_memory_mb());
}

std::vector<std::string> ssh_command(const std::string& ssh, const SshLogin::Options& options) {
  std::vector<std::string> argv = {ssh, "-T", "-x", "-a"};
  if (!options.config.empty()) argv.insert(argv.end(), {"-F", options.config.string()});
  const auto lease_seconds = std::chrono::ceil<std::chrono::seconds>(options.lease).count();
  // BatchMode turns off ssh's prompts. An unknown host key is then refused. A lower LogLevel would hide its reasons.
  for (const std::string& option : std::vector<std::string>{
           "BatchMode=yes", "ConnectTimeout=15", "ControlMaster=no", "ClearAllForwardings=yes", "RemoteCommand=none",
           "LogLevel=INFO", "ServerAliveInterval=1", fmt::format("ServerAliveCountMax={}", lease_seconds + 1)}) {
    argv.insert(argv.end(), {"-o", option});
  }
  argv.insert(argv.end(), {"--", options.destination, login_command(options)});
  return argv;
}

// Returns the last lines of a program's output as one. The reason is often not in the very last: ssh says that it has
// ignored a key, and then that the login was refused.
std::string last_words_in(std::string text) {
  constexpr size_t kMostLines = 3;
  std::erase_if(text, [](unsigned char c) { return c != '\n' && std::iscntrl(c) != 0; });
  std::vector<std::string> last;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines >> std::ws, line);) {
    if (last.size() == kMostLines) last.erase(last.begin());
    last.push_back(line.substr(0, kLongestQuote));
  }
  return fmt::format("{}", fmt::join(last, " / "));
}

// Returns a remark if ssh, with its configuration, takes the destination for a name of this machine's loopback.
std::string remark_on_loopback(const SshLogin::Options& options) {
  std::vector<std::string> argv = ssh_command(find_program("ssh"), options);
  argv.insert(argv.begin() + 1, "-G");  // prints the settings, and does not connect
  std::istringstream settings(run_command({.argv = argv}).value_or(""));
  std::string name;
  for (std::string key, value; std::getline(settings >> key >> std::ws, value);) {
    if (key == "proxyjump" || key == "proxycommand") return "";  // another machine resolves the name
    if (key == "hostname") name = value;
  }
  addrinfo* found = nullptr;
  if (name.empty() || getaddrinfo(name.c_str(), nullptr, nullptr, &found) != 0) return "";
  char address[NI_MAXHOST] = {};
  getnameinfo(found->ai_addr, found->ai_addrlen, address, sizeof address, nullptr, 0, NI_NUMERICHOST);
  freeaddrinfo(found);
  if (!is_loopback(address) || name == address) return "";
  return fmt::format("; the name {} resolves to the loopback address {}, which is this machine: see /etc/hosts", name,
                     address);
}

}  // namespace

SshLogin::SshLogin(Options options, Subprocess ssh, Fd socket, Fd errors)
    : options_(std::move(options)), ssh_(std::move(ssh)), socket_(std::move(socket)), errors_(std::move(errors)) {}

std::expected<std::unique_ptr<SshLogin>, std::string> SshLogin::open(const Options& options) {
  const std::string path = find_program("ssh");
  if (path.empty()) return std::unexpected(std::string("ssh is not on PATH here: install the package openssh-client"));
  auto ends = open_socket_pair(SOCK_STREAM);
  if (!ends) return std::unexpected(ends.error());
  auto& [ours, theirs] = *ends;
  Fd errors(memfd_create("ssh", MFD_CLOEXEC));
  if (!errors) return errno_error("memfd_create");
  auto ssh = Subprocess::start(ssh_command(path, options),
                               {.input = theirs.get(), .output = theirs.get(), .errors = errors.get()});
  if (!ssh) return std::unexpected(ssh.error());
  theirs.close();
  auto login = std::make_unique<SshLogin>(options, std::move(*ssh), std::move(ours), std::move(errors));
  if (const Status started = login->start_agent(); !started) return std::unexpected(started.error());
  return login;
}

Status SshLogin::start_agent() {
  std::ostringstream agent;
  if (!(agent << std::ifstream(options_.agent, std::ios::binary).rdbuf())) {
    return errno_error(fmt::format("the agent {} cannot be read", options_.agent.string()));
  }
  const auto host = await_line(kHostMarker);
  if (!host) return std::unexpected(host.error());
  std::string system, architecture, client;
  std::istringstream(*host) >> system >> architecture >> client >> client >> facts_.address >> facts_.ssh_port;
  utsname own{};
  uname(&own);
  if (system != own.sysname || architecture != own.machine) {
    return std::unexpected(
        fmt::format("the host runs {} on {}, but the programs to be copied to it are built for {} on {}", system,
                    architecture, own.sysname, own.machine));
  }
  const auto sent = channel().send_bytes(fmt::format("{}\n{}", agent.view().size(), agent.view()), kLoginLimit);
  if (!sent) return std::unexpected(why_refused(sent.error()));

  const auto sudo = await_line(kSudoMarker);
  if (!sudo) return std::unexpected(sudo.error());
  facts_.sudo_said = last_words_in(*sudo);

  const auto greeting = await_line(kAgentMarker);
  if (!greeting) return std::unexpected(greeting.error());
  int version = 0;
  std::istringstream(*greeting) >> version >> facts_.user_id;
  if (version == kAgentVersion) return {};
  (void)close();
  return std::unexpected(
      fmt::format("the agent {} uses protocol version {}, but this harness uses version {}: reinstall both",
                  options_.agent.string(), version, kAgentVersion));
}

// Returns the rest of the next line that begins with `marker`.
std::expected<std::string, std::string> SshLogin::await_line(std::string_view marker) {
  std::string line;
  std::chrono::milliseconds silent{0};
  for (size_t received = 0; received < kMostChatter;) {
    if (Signals::interrupted()) return std::unexpected(std::string("interrupted"));
    const auto byte = channel().receive_bytes(1, kLookForInterrupt);
    if (!byte) {
      silent += kLookForInterrupt;
      if (byte.error() == Channel::Failure::kSilent && silent < kLoginLimit) continue;
      return std::unexpected(why_refused(byte.error()));
    }
    ++received;
    if (*byte != "\n") {
      line += *byte;
      continue;
    }
    if (line.starts_with(marker)) return line.substr(marker.size());
    if (facts_.chatter.empty()) facts_.chatter = line.substr(0, kLongestQuote);
    line.clear();
  }
  return std::unexpected(
      fmt::format("the login prints more than {} bytes, beginning with \"{}\": silence the shell's start-up files",
                  kMostChatter, facts_.chatter));
}

// Waits for ssh to exit, and returns its exit code. That is the agent's exit code, unless the connection broke.
std::optional<int> SshLogin::await_exit(std::chrono::milliseconds limit) {
  const auto deadline = std::chrono::steady_clock::now() + limit;
  while (!ssh_.has_ended() && std::chrono::steady_clock::now() < deadline) {
    pollfd events[] = {{.fd = ssh_.fd(), .events = POLLIN, .revents = 0}};
    poll(events, 1, static_cast<int>(kLookForInterrupt.count()));
  }
  const bool ended = ssh_.has_ended();
  const Subprocess::End end = ssh_.kill();
  return ended && end.signal == 0 ? std::optional(end.code) : std::nullopt;
}

std::string SshLogin::complaints() const {
  constexpr off_t kMost = 16'384;
  const off_t size = lseek(errors_.get(), 0, SEEK_END);
  std::string text(static_cast<size_t>(std::clamp<off_t>(size, 0, kMost)), '\0');
  const ssize_t read = pread(errors_.get(), text.data(), text.size(), size - static_cast<off_t>(text.size()));
  text.resize(static_cast<size_t>(std::max<ssize_t>(read, 0)));
  return text;
}

std::string SshLogin::why_refused(Channel::Failure failure) {
  constexpr int kSshFailed = 255;
  if (failure == Channel::Failure::kSilent) {
    return fmt::format("the ssh session produced no output for {} s: does the shell's start-up file wait for input?",
                       kLoginLimit.count());
  }
  const std::optional<int> code = await_exit(kLastWordsLimit);
  const std::string said = complaints();
  const auto says = [&said](std::string_view words) { return said.find(words) != std::string::npos; };
  const std::string by_hand = fmt::format(
      "ssh {}{}", options_.config.empty() ? "" : "-F " + shell_quoted(options_.config) + " ", options_.destination);
  if (code != kSshFailed) {
    const std::string words = said.empty() ? facts_.chatter : last_words_in(said);
    return "the agent did not start: " + (words.empty() ? "the ssh session ended without any output" : words);
  }
  std::string why = "ssh cannot connect";
  if (says("HOST IDENTIFICATION HAS CHANGED")) {
    why = fmt::format("the host key differs from the one that ssh has stored: run `{}` for details", by_hand);
  } else if (says("Host key verification failed")) {
    why = fmt::format("its host key is unknown: run `{}` once, and check the fingerprint", by_hand);
  } else if (says("Permission denied (")) {
    why = fmt::format("the login was refused: `{}` must work without a password or passphrase", by_hand);
  }
  if (!said.empty()) why += fmt::format(" (ssh says: {})", last_words_in(said));
  return says("Could not resolve") ? why : why + remark_on_loopback(options_);
}

std::string SshLogin::abandon(Channel::Failure failure) {
  (void)await_exit(failure == Channel::Failure::kClosed ? kLastWordsLimit : std::chrono::seconds(0));
  if (failure == Channel::Failure::kSilent) return fmt::format("it did not answer within {}", to_flag(options_.lease));
  if (failure == Channel::Failure::kGarbled) return "a program other than the agent wrote to the ssh connection";
  const std::string said = last_words_in(complaints());
  return said.empty() ? "the connection ended" : fmt::format("the connection ended ({})", said);
}

Status SshLogin::close() {
  shutdown(socket_.get(), SHUT_WR);
  const std::optional<int> code = await_exit(Machine::kRunLimit);
  if (code == 0) return {};
  const std::string said = last_words_in(complaints());
  return std::unexpected(said.empty() ? "the agent did not confirm that it had shut down" : said);
}

}  // namespace harness
