// Notices the renames and hard links of a node that fail only because of the harness's mounts (docs/guides/targets.md).
//
// The kernel moves no file from one mount to another, and {data} is a mount of its own. A copy is no substitute, since
// it is neither atomic nor the same file. So the call fails, and the run's violations do not count against the store.
#pragma once

#include <linux/seccomp.h>

#include <filesystem>
#include <vector>

#include "harness/base/call_filter.h"
#include "harness/base/system_calls.h"

namespace harness {

// The extensions of two files beside a node's log. The first has a line "FROM<tab>TO" for each refused move. The second
// exists while the node's latest move is one that a signal interrupted as it waited for watch_moves().
inline constexpr char kRefusedMoves[] = ".refused-moves", kInterruptedMove[] = ".interrupted-move";

// In the root of a node that runs from an image: a link to the place where its folder is mounted. If its subfolders 1,
// 2 and so on are mounted instead, each has such a link, with its number at the end.
inline constexpr char kLinkToData[] = "/.harness/data";

// Compiles a filter that hands moves, and the calls `also`, to a listener.
std::expected<FilterCode, std::string> compile_move_filter(std::vector<CallRule> also = {});
// Installs such a filter, and returns its listener; a process can have only one. It allocates no memory.
Fd install_listener(const FilterCode& filter);

// Starts a thread that examines each move and lets it proceed. Every other call is sent to the socket `others`, as a
// Parcel of its seccomp_notif and the listener. This process must see the machine's own mounts.
void watch_moves(Fd listener, std::filesystem::path data, Fd others = {});

// Appends `call`, which has not run yet, to `record` if it is a move that only our mounts refuse. Returns false if it
// is no move. `disk` is the mount that holds the node's data; a simulated one does not exist on the machine.
bool examine_move(const seccomp_notif& call, const std::filesystem::path& disk, const std::filesystem::path& record);

}  // namespace harness
