#include "node/runtime/storage.h"

#include <fmt/format.h>

#include <charconv>

namespace node {

std::expected<void, std::string> check_storage_version(std::string_view found, int known) {
  int version = 0;
  const auto [end, error] = std::from_chars(found.data(), found.data() + found.size(), version);
  if (error != std::errc() || end != found.data() + found.size() || version < 1) {
    return std::unexpected(fmt::format("'{}' is no version of a storage format", found.substr(0, 32)));
  }
  if (version <= known) return {};
  return std::unexpected(fmt::format(
      "its format has version {}, and this program knows versions up to {}: use a later one", version, known));
}

std::unexpected<std::string> damaged_storage(std::string_view where, std::string_view what) {
  return std::unexpected(fmt::format(
      "storage is damaged ({}): {}. Move the data away, and the node refills itself from the other replicas", where,
      what));
}

}  // namespace node
