#include "harness/base/privileges.h"

#include <fmt/format.h>
#include <linux/capability.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "harness/base/system_calls.h"

namespace harness {
namespace {

bool is_root_with(unsigned capability) {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct held[_LINUX_CAPABILITY_U32S_3] = {};
  ::syscall(SYS_capget, &header, held);
  return ::geteuid() == 0 && (held[capability / 32].effective >> (capability % 32) & 1) != 0;
}

// Returns "" if the kernel has no such setting.
std::string kernel_setting(const std::string& path) {
  std::string value;
  std::ifstream("/proc/sys/" + path) >> value;
  return value;
}

// Says to run a command that changes the machine, which cannot be done inside a container.
std::string machine_remedy(std::string_view command) {
  if (in_container()) return fmt::format(". Run `sudo {}` on the container's host", command);
  return fmt::format(". Run `sudo {}`", command);
}

std::string apparmor_remedy() { return machine_remedy("sysctl kernel.apparmor_restrict_unprivileged_userns=0"); }
bool apparmor_restricts() { return kernel_setting("kernel/apparmor_restrict_unprivileged_userns") == "1"; }

// The file has a line such as "docker-default (enforce)".
bool has_apparmor_profile() {
  std::ifstream file("/proc/self/attr/current");
  std::string profile;
  std::getline(file, profile);
  return profile.find("(enforce)") != std::string::npos;
}

std::unexpected<std::string> unusable_namespace(std::string_view step) {
  const std::string error = errno_text(step);
  return std::unexpected(
      fmt::format("a user namespace can be created here, but not used ({}). {}, as on Ubuntu since 24.04{}", error,
                  apparmor_restricts() ? "AppArmor forbids it" : "AppArmor may be the cause", apparmor_remedy()));
}

std::string why_out_of_namespaces() {
  for (const char* kind : {"user", "net", "pid", "mnt"}) {
    if (kernel_setting(fmt::format("user/max_{}_namespaces", kind)) != "0") continue;
    return fmt::format("{} namespaces are switched off{}", kind,
                       machine_remedy(fmt::format("sysctl user.max_{}_namespaces=10000", kind)));
  }
  return "this machine has reached its limit on namespaces" +
         machine_remedy("sysctl user.max_user_namespaces=100000 user.max_net_namespaces=100000");
}

}  // namespace

bool in_container() {
  std::error_code ignored;
  return std::filesystem::is_regular_file("/.dockerenv", ignored) ||
         std::filesystem::is_regular_file("/run/.containerenv", ignored) || std::getenv("container") != nullptr ||
         std::getenv("KUBERNETES_SERVICE_HOST") != nullptr;
}

bool may_make_networks() { return is_root_with(CAP_SYS_ADMIN) && is_root_with(CAP_NET_ADMIN); }

void share_all_ids(pid_t child) {
  if (!is_root_with(CAP_SETUID) || !is_root_with(CAP_SETGID)) return;
  for (const char* map : {"uid_map", "gid_map"}) {
    std::ifstream own(fmt::format("/proc/self/{}", map));
    std::string ranges;
    for (uint64_t first = 0, outside = 0, count = 0; own >> first >> outside >> count;) {
      ranges += fmt::format("{0} {0} {1}\n", first, count);
    }
    if (!write_proc(fmt::format("/proc/{}/{}", child, map), ranges)) return;
  }
}

std::expected<void, std::string> become_root_inside(uid_t user, gid_t group) {
  if (::geteuid() != 0) {  // else share_all_ids() has written the maps
    if (!write_proc("/proc/self/setgroups", "deny") ||
        !write_proc("/proc/self/gid_map", fmt::format("0 {} 1", group))) {
      return unusable_namespace("mapping its group");
    }
    if (!write_proc("/proc/self/uid_map", fmt::format("0 {} 1", user))) {
      if (user != 0) return unusable_namespace("mapping its user");
      return std::unexpected("root needs the capability SETFCAP for a user namespace; an ordinary user does not" +
                             container_remedy("--cap-add SETFCAP"));
    }
  }
  // A harmless call that needs a capability.
  if (::unshare(CLONE_NEWUTS) != 0 && (errno == EPERM || errno == EACCES))
    return unusable_namespace("acting as its root");
  return {};
}

bool keep_own_ids(uid_t user, gid_t group) {
  if (user == 0 && ::geteuid() == 0) return true;  // share_all_ids() has written the maps
  return write_proc("/proc/self/setgroups", "deny") &&
         write_proc("/proc/self/gid_map", fmt::format("{0} {0} 1", group)) &&
         write_proc("/proc/self/uid_map", fmt::format("{0} {0} 1", user));
}

std::string why_no_namespaces(int error) {
  if (error == ENOSPC) return why_out_of_namespaces();
  if (error != EPERM && error != EACCES) return fmt::format("creating namespaces: {}", std::strerror(error));
  constexpr std::string_view kUnfiltered = "--security-opt seccomp=unconfined";
  if (kernel_setting("kernel/unprivileged_userns_clone") == "0") {
    return "user namespaces are switched off" + machine_remedy("sysctl kernel.unprivileged_userns_clone=1");
  }
  if (::prctl(PR_GET_SECCOMP) > 0) {
    if (in_container()) return "this container forbids namespaces" + container_remedy(kUnfiltered);
    return fmt::format("a seccomp filter forbids namespaces. Disable it (Docker: {}; systemd: RestrictNamespaces=no)",
                       kUnfiltered);
  }
  if (apparmor_restricts()) return "AppArmor forbids user namespaces" + apparmor_remedy();
  if (in_container() && has_apparmor_profile()) {  // as Docker's does on Debian 13
    return "this container's AppArmor profile forbids user namespaces" +
           container_remedy("--security-opt apparmor=unconfined");
  }
  const std::string why = "user namespaces are forbidden here, by a chroot or a security module";
  if (in_container()) return why + container_remedy("--user root --cap-add SYS_ADMIN --cap-add NET_ADMIN");
  return why + (::geteuid() == 0 ? ". Root can do without them if it has the capabilities SYS_ADMIN and NET_ADMIN"
                                 : ". Root can do without them: use sudo");
}

std::string why_no_fuse(int error) {
  struct stat device {};
  if (error == EACCES && ::stat("/dev/fuse", &device) == 0 && (device.st_mode & 0666) != 0666) {
    return fmt::format("FUSE is not available: /dev/fuse has mode {:o}, so this user may not open it{}",
                       device.st_mode & 0777, machine_remedy("chmod 666 /dev/fuse"));
  }
  const bool lacks_module = error == ENODEV || (error == ENOENT && !in_container());
  const std::string remedy = lacks_module ? machine_remedy("modprobe fuse") : container_remedy("--device /dev/fuse");
  return fmt::format("FUSE is not available: /dev/fuse: {}{}", std::strerror(error), remedy);
}

std::string container_remedy(std::string_view flags) {
  if (!in_container()) return "";
  const char* service = flags.starts_with("--device")         ? "full"
                        : flags.starts_with("--security-opt") ? "faults"
                                                              : nullptr;
  return fmt::format(". Start the container with `{}` (Docker, Podman){}", flags,
                     service != nullptr ? fmt::format(", or by `docker compose run --rm dynamocs-{}`", service) : "");
}

// A filter cannot tell this process from another, so it is tried on itself.
std::string why_no_memory_access() {
  char byte = 0;
  const iovec own{&byte, 1};
  if (::process_vm_readv(::getpid(), &own, 1, &own, 1, 0) == 1 &&
      ::process_vm_writev(::getpid(), &own, 1, &own, 1, 0) == 1)
    return "";
  if (::prctl(PR_GET_SECCOMP) <= 0) return errno_text("accessing the memory of a traced process");
  const std::string why = "a seccomp filter forbids reading and writing the memory of a traced process";
  if (in_container()) return why + container_remedy("--cap-add SYS_PTRACE");
  return why +
         ". Allow process_vm_readv and process_vm_writev (Docker: --cap-add SYS_PTRACE; systemd: "
         "SystemCallFilter=@ipc)";
}

std::string tracing_remedy(std::string_view error) {
  return error.find(std::strerror(EPERM)) == std::string_view::npos ? "" : container_remedy("--cap-add SYS_PTRACE");
}

}  // namespace harness
