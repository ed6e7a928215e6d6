#include "harness/hosts/images/manifest.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/utsname.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <stdexcept>

#include "harness/base/command.h"
#include "harness/base/read_file.h"
#include "harness/hosts/images/image.h"

namespace harness {
namespace {

namespace fs = std::filesystem;
using Json = nlohmann::json;

// The JSON library throws, so the functions that walk the files do too. read_manifest() catches both.
using Unusable = std::runtime_error;

tl::expected<std::string, std::string> digest_of(const fs::path& file) {
  constexpr size_t kDigits = 64;
  const std::string program = find_program("sha256sum");
  if (program.empty()) return tl::unexpected(std::string("sha256sum is not on PATH: install the package coreutils"));
  return run_command({.argv = {program, "--zero", "--", file}}).map([](const std::string& line) {
    return line.substr(0, kDigits);
  });
}

std::string platform_of_machine() {
  utsname machine{};
  ::uname(&machine);
  const std::string name = machine.machine;
  return "linux/" + (name == "x86_64" ? "amd64" : name == "aarch64" ? "arm64" : name);
}

std::string platform_in(const Json& object) {
  return object.value("os", "linux") + "/" + object.at("architecture").get<std::string>();
}

[[noreturn]] void refuse_platforms(const std::set<std::string>& platforms) {
  throw Unusable(fmt::format("it is built for {}, but this machine is {}: pull or build it with --platform {}",
                             fmt::join(platforms, " and "), platform_of_machine(), platform_of_machine()));
}

[[noreturn]] void refuse_count(size_t images) {
  throw Unusable(fmt::format("it holds {} images: save exactly one", images));
}

class LayoutReader {
 public:
  explicit LayoutReader(fs::path layout) : layout_(std::move(layout)) {}

  ImageManifest read() const {
    ImageManifest image = exists(layout_ / "manifest.json") ? read_of_docker() : read_of_oci();
    const auto digest = digest_of(image.config);
    if (!digest) throw Unusable(digest.error());
    if (image.config.filename().native().find(*digest) == std::string::npos)
      throw Unusable("its configuration does not match its digest: save the image again");
    image.digest = *digest;
    const Json config = json_in(image.config);
    if (platform_in(config) != platform_of_machine()) refuse_platforms({platform_in(config)});
    const Json& digests = config.at("rootfs").at("diff_ids");
    if (digests.size() != image.layers.size())
      throw Unusable(fmt::format("it has {} layers instead of {}: save it again", image.layers.size(), digests.size()));
    for (size_t i = 0; i < digests.size(); ++i) image.layers[i].digest = digits_of(digests.at(i));
    return image;
  }

 private:
  static std::string digits_of(const Json& digest) {
    const std::string text = digest;
    return text.substr(text.find(':') + 1);
  }
  static std::string blob_of(const Json& descriptor) { return "blobs/sha256/" + digits_of(descriptor.at("digest")); }
  static Json json_in(const fs::path& file) { return Json::parse(read_file(file).value_or("")); }

  fs::path file(const std::string& name) const {
    fs::path path = in_image(layout_, name);
    if (!is_regular_file(path)) throw Unusable(fmt::format("its part {} is missing: save the image again", name));
    return path;
  }

  ImageManifest read_of_docker() const {
    const Json images = json_in(file("manifest.json"));
    if (images.size() != 1) refuse_count(images.size());
    ImageManifest image{"", file(images.at(0).at("Config")), {}};
    for (const Json& name : images.at(0).at("Layers")) image.layers.push_back({file(name), ""});
    return image;
  }

  // An index may list further indexes, images for other machines, and attestations, whose platform is "unknown".
  void find_manifests(const Json& index, int depth, std::set<fs::path>& found, std::set<std::string>& others) const {
    constexpr int kMaxDepth = 4;
    for (const Json& entry : index.at("manifests")) {
      if (entry.contains("platform") && platform_in(entry["platform"]) != platform_of_machine()) {
        if (entry["platform"].value("os", "") != "unknown") others.insert(platform_in(entry["platform"]));
      } else if (const Json listed = json_in(file(blob_of(entry))); !listed.contains("manifests")) {
        found.insert(file(blob_of(entry)));
      } else if (depth < kMaxDepth) {
        find_manifests(listed, depth + 1, found, others);
      }
    }
  }

  ImageManifest read_of_oci() const {
    if (!exists(layout_ / "index.json")) {
      throw Unusable(
          "it has neither manifest.json nor index.json: write it with `docker save`, or extract the archive of "
          "`docker export` and name that folder");
    }
    std::set<fs::path> found;
    std::set<std::string> others;
    find_manifests(json_in(file("index.json")), 0, found, others);
    if (found.empty() && !others.empty()) refuse_platforms(others);
    if (found.size() != 1) refuse_count(found.size());
    const Json manifest = json_in(*found.begin());
    ImageManifest image{"", file(blob_of(manifest.at("config"))), {}};
    for (const Json& layer : manifest.at("layers")) image.layers.push_back({file(blob_of(layer)), ""});
    return image;
  }

  const fs::path layout_;
};

}  // namespace

tl::expected<ImageManifest, std::string> read_manifest(const fs::path& layout) {
  try {
    return LayoutReader(layout).read();
  } catch (const Json::exception& error) {
    return tl::unexpected(fmt::format("its manifest is damaged ({}): save the image again", error.what()));
  } catch (const Unusable& error) {
    return tl::unexpected(std::string(error.what()));
  }
}

// A compressed layer is named by the digest of its compressed bytes.
Status verify_layer(const ImageManifest::Layer& layer) {
  const auto digest = digest_of(layer.file);
  if (!digest) return tl::unexpected(digest.error());
  if (*digest == layer.digest || layer.file.filename().native().starts_with(*digest)) return {};
  return tl::unexpected(std::string("it does not match its digest: save the image again"));
}

}  // namespace harness
