// Keeps the programs of a store from damaging this machine's files (docs/targets.md).
//
// Nodes, sidecars, clients and commands share a copy-on-write view of the machine (view.h), so each sees what the
// others write. Nothing is undone afterwards, and so nothing depends on the harness surviving: the machine's files are
// never changed. At the end the new files are copied from the view to the machine. The harness stays outside the view.
#pragma once

#include <sys/types.h>

#include <compare>
#include <cstddef>
#include <ctime>
#include <filesystem>
#include <string>
#include <vector>

#include "harness/hosts/guard/view.h"

namespace harness {

// A file or folder that programs removed or changed in the view, and that the machine still has as it was.
struct ProtectedPath {
  std::string path;
  bool removed = false;
  friend auto operator<=>(const ProtectedPath&, const ProtectedPath&) = default;
};

// Destroy it after the programs in its view have ended.
class FileGuard {
 public:
  FileGuard() = default;  // protects nothing, because nobody asked for it
  static FileGuard unavailable(std::string why);
  // Shares the view that the process `maker` has created. `descriptors` is its View::descriptors().
  static FileGuard adopt(pid_t maker, const std::string& descriptors, const GuardPlan& plan);
  FileGuard(FileGuard&&) = default;
  FileGuard& operator=(FileGuard&&) = default;
  ~FileGuard() { keep_new_files(); }

  const std::string& why_unavailable() const { return why_unavailable_; }
  explicit operator bool() const { return static_cast<bool>(view_.layers); }  // whether it protects anything
  const View& view() const { return view_; }

  std::vector<ProtectedPath> protected_paths() const;  // sorted; a removed folder stands for all that is in it
  // Copies what the machine lacks in GuardPlan::kept, except sockets. Prints the first failure on standard error.
  void keep_new_files() const;

 private:
  struct Overlay {
    std::filesystem::path upper, path;
  };
  std::vector<Overlay> overlays() const;
  std::filesystem::path in_layers(const std::string& name) const;
  bool is_new_on_machine(const std::filesystem::path& path) const;
  void find_protected(const Overlay& at, std::vector<ProtectedPath>& found) const;

  View view_;
  std::filesystem::path results_;
  GuardPlan::Paths kept_;
  timespec began_ = {};
  std::string why_unavailable_;
};

}  // namespace harness
