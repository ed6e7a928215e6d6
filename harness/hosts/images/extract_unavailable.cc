// Takes the place of extract.cc in a build without libarchive.
#include "harness/hosts/images/extract.h"

namespace harness {

Status extract_layer(const std::filesystem::path& /*file*/, const std::filesystem::path& /*folder*/) {
  return std::unexpected(
      std::string("this harness was built without libarchive: install libarchive-dev, and build again"));
}

Status decompress(const std::filesystem::path& file, const std::filesystem::path& to) {
  return extract_layer(file, to);
}

}  // namespace harness
