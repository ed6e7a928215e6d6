#include "node/runtime/plugin_library.h"

#include <dlfcn.h>
#include <fmt/format.h>

#include <filesystem>

namespace node {

std::expected<const plugin::Plug*, std::string> load_plugin(const std::string& file) {
  // Use the absolute path, because dlopen would look for a bare file name in the system's directories.
  const std::string path = std::filesystem::absolute(file).string();
  void* library = ::dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL);
  if (library == nullptr) return std::unexpected(std::string(::dlerror()));
  const void* plug = ::dlsym(library, "kPlug");
  if (plug == nullptr) return std::unexpected(fmt::format("{}: it defines no plugin::kPlug, see part.h", file));
  return static_cast<const plugin::Plug*>(plug);
}

}  // namespace node
