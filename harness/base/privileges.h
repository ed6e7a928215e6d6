// What this process may do, and how the user can get it what the machine refuses. The remedy depends on the place: root
// in a container needs a flag of Docker, and a user of Ubuntu a setting of the kernel.
#pragma once

#include <sys/types.h>

#include <expected>
#include <string>
#include <string_view>

namespace harness {

bool in_container();

// True if this process can make and configure network namespaces without a user namespace. Root in a container usually
// cannot.
bool may_make_networks();

// Gives the new user namespace of `child` all users and groups of the caller's, if the caller is root and may do so.
// Root then keeps its access to the files of others, such as a folder that is mounted into its container.
void share_all_ids(pid_t child);

// Makes the caller root of the user namespace that it has just entered, and checks that it has root's rights there.
// `user` and `group` are its ids outside, which will own the files that it creates.
std::expected<void, std::string> become_root_inside(uid_t user, gid_t group);

// Gives the caller the same ids in the user namespace that it has just entered as it has outside. A failure sets errno.
bool keep_own_ids(uid_t user, gid_t group);

// Each explains the errno of a failed call, and names the remedy.
std::string why_no_namespaces(int error);  // clone() or unshare()
std::string why_no_fuse(int error);        // opening /dev/fuse

// Says why a tracer could not use the memory of its tracees here, and names the remedy. Returns "" if it can.
std::string why_no_memory_access();

// In a container, a sentence to append to an error, which says to start it with `flags`. Elsewhere "".
std::string container_remedy(std::string_view flags);
// The same for an `error` of tracing a program, if that is about permission.
std::string tracing_remedy(std::string_view error);

}  // namespace harness
