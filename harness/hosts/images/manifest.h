// Finds the parts of an image in an OCI layout, or in the extracted archive of `docker save`.
#pragma once

#include <expected>
#include <filesystem>
#include <string>
#include <vector>

#include "harness/base/system_calls.h"

namespace harness {

struct ImageManifest {
  struct Layer {
    std::filesystem::path file;
    std::string digest;  // of its uncompressed archive
  };
  std::string digest;  // that of the configuration, which engines call the image's id
  std::filesystem::path config;
  std::vector<Layer> layers;  // the lowest is first
};

// Chooses the image for this machine. Digests are SHA-256, in hexadecimal digits.
std::expected<ImageManifest, std::string> read_manifest(const std::filesystem::path& layout);

// Reads the whole file, and compares its digest. It may write the uncompressed archive to the file `scratch`.
Status verify_layer(const ImageManifest::Layer& layer, const std::filesystem::path& scratch);

}  // namespace harness
