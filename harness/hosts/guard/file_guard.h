// Keeps the programs under test from changing this machine's files (docs/reference/target-files.md).
//
// Nodes, sidecars, clients and commands share a copy-on-write view of the machine (view.h), so each sees what the
// others write. Nothing is undone afterwards, and so nothing depends on the harness surviving. What they wrote is saved
// with the run's results. The harness stays outside the view.
//
// Where no view can be made, Landlock makes the machine's files read-only instead (harness/base/write_rules.h). Where
// neither works, no program starts.
#pragma once

#include <sys/types.h>

#include <compare>
#include <cstddef>
#include <ctime>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/scratch.h"
#include "harness/base/subprocess.h"
#include "harness/hosts/guard/entries.h"
#include "harness/hosts/guard/view.h"

namespace harness {

// A file or folder that programs removed, changed or opened for writing in the view, and that the machine still has as
// it was.
struct ProtectedPath {
  std::string path;
  bool removed = false;
  friend auto operator<=>(const ProtectedPath&, const ProtectedPath&) = default;
};

std::string first_paths(const std::vector<std::string>& paths);  // such as "/a, /b and 3 more"

// Returns the error for programs that cannot be confined, which names the setting that accepts the risk.
std::string refusal_to_start(const std::string& why);

// Destroy it after the programs in its view have ended.
class FileGuard {
 public:
  using Made = std::expected<FileGuard, std::string>;

  FileGuard() = default;  // protects nothing, because nobody asked for it
  // Makes a view for programs that have no {data}, or else calls read_only(). Without a scope it protects nothing.
  static Made create(const std::optional<GuardScope>& scope);
  // Shares the view that the process `maker` has created. `descriptors` is its View::descriptors().
  static Made adopt(pid_t maker, const std::string& descriptors, const GuardScope& scope);
  // Uses Landlock, because there is no view. `data` are the folders of the nodes, if they have any.
  static Made read_only(const GuardScope& scope, const GuardScope::Paths& data, const std::string& why_no_view);
  FileGuard(FileGuard&&) = default;
  FileGuard& operator=(FileGuard&&) = default;
  ~FileGuard() { close(); }

  // For the programs that no node's namespace encloses. The guard must outlive their start.
  Enclosure enclosure() const;
  const std::string& why_read_only() const { return why_read_only_; }  // empty unless Landlock is used
  bool has_view() const { return static_cast<bool>(view_.layers); }
  const View& view() const { return view_; }

  std::vector<ProtectedPath> protected_paths() const;       // sorted; a removed folder stands for all that is in it
  bool nodes_see(const std::filesystem::path& path) const;  // whether it exists for them
  // The files that are new or were opened for writing, and those in `may_change` that anybody has changed since the
  // start. Empty files are left out, and so is all in `skipped`.
  WrittenFiles written_files(const GuardScope::Paths& skipped) const;

  // Commits close() to saving, and returns where, for the caller to tell the user; empty if the run has no folder.
  // Without this call, close() itself says so on standard error, where it also prints failures.
  const std::filesystem::path& saved_in() const;
  // Saves what programs have written, and names it on standard error. No program may be writing. Only the first call
  // counts.
  void close() const;
  std::vector<std::string> written_paths() const;  // the new and the protected ones; a folder stands for all in it

 private:
  struct Overlay {
    std::filesystem::path upper, path;
  };
  std::vector<Overlay> overlays() const;  // those in which something was written
  std::filesystem::path in_layers(const std::string& name) const;
  void find_changes(const Overlay& at, std::vector<ProtectedPath>& found, std::vector<std::string>& created) const;

  View view_;
  Fd user_namespace_;  // the owner of a view that create() has made without root
  Fd write_rules_;
  std::unique_ptr<Scratch> temporary_;  // beside write_rules_
  GuardScope scope_;
  mutable std::optional<std::filesystem::path> saved_in_;
  mutable bool closed_ = false;
  timespec began_ = {};
  std::string why_read_only_;
};

}  // namespace harness
