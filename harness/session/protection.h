// How a session protects the machine's files from a store (harness/hosts/guard/), and how it reports that.
#pragma once

#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "harness/session/testbeds/testbed.h"
#include "harness/settings/settings.h"
#include "harness/systems/system.h"

namespace harness {

// Returns nothing for a store that may change everything, as the built-in one may.
std::optional<GuardScope> guard_scope(const RunSettings& settings, const System& system,
                                      const std::filesystem::path& results);

// For a run whose programs have failed: says that they could not write everywhere, if Landlock confined them. Or "".
std::string read_only_note(const Testbed& testbed);

// For people; "" if there are no paths. `saved` is FileGuard::saved_in().
std::string protection_note(const std::vector<ProtectedPath>& paths, const std::filesystem::path& saved = {});
std::string protection_note(const Testbed& testbed);
// Adds the fields `protected` and `saved_files` to the object `run` of results.json, if there are any paths.
void add_protected(checkers::Value& run, const std::vector<ProtectedPath>& paths, const std::filesystem::path& saved);

// The files that nodes have written inside their image but outside its `data`, and a note that names them, or "".
std::vector<std::string> files_beyond_disk(const System& system, const Testbed& testbed);
std::string note_on_files_beyond_disk(const std::vector<std::string>& files);

// The renames and links of nodes that failed because of the harness (harness/base/moves.h).
class FailedMoves {
 public:
  FailedMoves() = default;
  FailedMoves(std::vector<Host> hosts,
              std::filesystem::path records);  // forgets those of an earlier run in that folder

  // A start script that uses `mv` gets its file in place anyway. That does not count, nor does it at a restart.
  void nodes_have_started(const FileGuard& guard);
  void node_has_crashed(const std::string& process);
  std::string note() const;  // describes the first that counts, or is empty

 private:
  struct Move {
    std::string node;
    std::filesystem::path from, to;
  };
  std::vector<Move> refused() const;

  std::vector<Host> hosts_;
  std::filesystem::path records_;
  std::set<std::filesystem::path> names_put_in_place_;
  std::string interrupted_;  // the process that crashed after an interrupted move
};

}  // namespace harness
