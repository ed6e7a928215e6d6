#include "harness/hosts/images/manifest.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/utsname.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <regex>
#include <set>
#include <stdexcept>

#include "harness/base/command.h"
#include "harness/base/read_file.h"
#include "harness/hosts/images/extract.h"
#include "harness/hosts/images/image.h"

namespace harness {
namespace {

namespace fs = std::filesystem;
using Json = nlohmann::json;

// The JSON library throws, so the functions that walk the files do too. read_manifest() catches both.
using Unusable = std::runtime_error;

std::expected<std::string, std::string> digest_of(const fs::path& file) {
  constexpr size_t kDigits = 64;
  const std::string program = find_program("sha256sum");
  if (program.empty()) return std::unexpected(std::string("sha256sum is not on PATH: install the package coreutils"));
  return run_command({.argv = {program, "--zero", "--", file}}).transform([](const std::string& line) {
    return line.substr(0, kDigits);
  });
}

std::string platform_of(const std::string& system, const std::string& machine) {
  return system + "/" + (machine == "x86_64" ? "amd64" : machine == "aarch64" ? "arm64" : machine);
}

std::string platform_of_machine() {
  utsname machine{};
  ::uname(&machine);
  return platform_of("linux", machine.machine);
}

// Builders write null, or nothing, for what is not set.
std::string text_in(const Json& object, const char* name) {
  return object.contains(name) && !object[name].is_null() ? object[name].get<std::string>() : "";
}

// True unless the descriptor has a media type, and that is none of these.
bool may_be(const Json& descriptor, std::initializer_list<std::string_view> types) {
  const std::string type = text_in(descriptor, "mediaType");
  return type.empty() || std::ranges::count(types, type) > 0;
}

// The JSON library copies nested values by recursion.
bool is_too_deep(std::string_view json) {
  constexpr int kMaxDepth = 100;
  int depth = 0;
  bool in_string = false;
  for (size_t at = 0; at < json.size() && depth <= kMaxDepth; ++at) {
    if (json[at] == '"') in_string = !in_string;
    if (!in_string) depth += (json[at] == '[' || json[at] == '{') - (json[at] == ']' || json[at] == '}');
    if (json[at] == '\\') ++at;
  }
  return depth > kMaxDepth;
}

class LayoutReader {
 public:
  explicit LayoutReader(fs::path layout) : layout_(std::move(layout)) {}

  ImageManifest read() {
    Candidates found = exists(layout_ / "manifest.json") ? images_of_docker() : Candidates();
    if (found.empty() && exists(layout_ / "index.json")) {
      found = images_in_index(json_in("index.json"));
    } else if (!exists(layout_ / "manifest.json")) {
      throw Unusable(
          "it has neither manifest.json nor index.json: write it with `docker save`, or extract the archive of "
          "`docker export` and name that folder");
    }
    if (found.empty() && !other_platforms_.empty()) {
      throw Unusable(fmt::format("it is built for {}, but this machine is {}: pull or build it with --platform {}",
                                 fmt::join(other_platforms_, " and "), platform_of_machine(), platform_of_machine()));
    }
    if (found.empty() && !first_missing_.empty()) refuse_missing(first_missing_);
    std::set<fs::path> configs;  // one image may have several names, or layers in several compressions
    for (const Candidate& each : with_lowest_variant(found)) configs.insert(file(each.config));
    if (configs.size() != 1) throw Unusable(fmt::format("it holds {} images: save exactly one", configs.size()));
    return manifest_of(with_lowest_variant(found).front());
  }

 private:
  struct Candidate {
    std::string variant, config;
    std::vector<std::string> layers;
  };
  using Candidates = std::vector<Candidate>;

  // Every processor of an architecture runs its lowest variant, such as v1 of amd64.
  static Candidates with_lowest_variant(Candidates all) {
    const std::string lowest = all.empty() ? "" : std::ranges::min(all, {}, &Candidate::variant).variant;
    std::erase_if(all, [&lowest](const Candidate& each) { return each.variant != lowest; });
    return all;
  }

  static std::string digits_of(const std::string& digest) { return digest.substr(digest.find(':') + 1); }
  static std::string blob_of(const Json& descriptor) {
    const std::string digest = descriptor.at("digest");
    return fmt::format("blobs/{}/{}", digest.substr(0, digest.find(':')), digits_of(digest));
  }
  [[noreturn]] static void refuse_missing(const std::string& name) {
    throw Unusable(fmt::format("its part {} is missing: save the image again", name));
  }

  // The limits here and in json_in() also end the walk through indexes that nest or branch without end.
  fs::path path_of(const std::string& name) {
    constexpr int kMaxReferences = 1'000;
    if (++references_ > kMaxReferences)
      throw Unusable("its manifests refer to more than 1,000 parts: save only the image for this machine");
    return in_image(layout_, name);
  }

  fs::path file(const std::string& name) {
    fs::path path = path_of(name);
    if (!is_regular_file(path)) refuse_missing(name);
    return path;
  }

  Json json_in(const std::string& name) {
    constexpr uintmax_t kMaxBytes = 16 << 20;
    const fs::path path = file(name);
    if ((bytes_ += file_size(path)) > kMaxBytes)
      throw Unusable("its manifests have more than 16 MB: save only the image for this machine");
    const std::string text = read_file(path).value_or("");
    if (is_too_deep(text)) throw Unusable(fmt::format("its part {} is nested more than 100 levels deep", name));
    return Json::parse(text);
  }

  // `object` is the platform of a descriptor, or a configuration. That of an attestation is "unknown".
  bool is_for_this_machine(const Json& object) {
    const std::string system = text_in(object, "os"), machine = text_in(object, "architecture");
    const std::string platform = platform_of(system.empty() ? "linux" : system, machine);
    if (machine.empty() || platform == platform_of_machine()) return true;
    if (system != "unknown") other_platforms_.insert(platform);
    return false;
  }

  // Jib calls the configuration config.json, so there is nothing to compare.
  std::string checked_digest(const std::string& config) {
    const auto digest = digest_of(file(config));
    if (!digest) throw Unusable(digest.error());
    const std::string name = fs::path(config).stem();
    if (std::regex_match(name, std::regex("(sha256:)?[0-9a-f]{64}")) && !name.ends_with(*digest))
      throw Unusable("its configuration does not match its digest: save the image again");
    return *digest;
  }

  void add_if_runnable(Candidate image, Candidates& found) {
    const Json config = json_in(image.config);
    if (!is_for_this_machine(config)) return (void)checked_digest(image.config);  // damage may be the reason
    if (image.variant.empty()) image.variant = text_in(config, "variant");
    found.push_back(std::move(image));
  }

  Candidates images_of_docker() {
    Candidates found;
    for (const Json& image : json_in("manifest.json")) {
      const Json& layers = image.at("Layers");
      add_if_runnable({"", image.at("Config"), {layers.begin(), layers.end()}}, found);
    }
    return found;
  }

  // Signatures and SBOMs have manifests too, but another kind of configuration, or layers that are no archives.
  void add_if_image(const Json& manifest, const std::string& variant, Candidates& found) {
    if (manifest.contains("artifactType") ||
        !may_be(manifest.at("config"),
                {"application/vnd.oci.image.config.v1+json", "application/vnd.docker.container.image.v1+json"}))
      return;
    Candidate image{variant, blob_of(manifest["config"]), {}};
    for (const Json& layer : manifest.at("layers")) {
      const std::string type = text_in(layer, "mediaType");
      if (type.empty() || type.find("tar") != std::string::npos) image.layers.push_back(blob_of(layer));
    }
    if (!image.layers.empty() || manifest["layers"].empty()) add_if_runnable(std::move(image), found);
  }

  // An engine saves the whole index of an image, but only those of its entries that it has pulled.
  Candidates images_in_index(const Json& index) {
    Candidates found;
    for (const Json& entry : index.at("manifests")) {
      const Json platform = entry.value("platform", Json());
      if (!may_be(entry, {"application/vnd.oci.image.index.v1+json", "application/vnd.oci.image.manifest.v1+json",
                          "application/vnd.docker.distribution.manifest.list.v2+json",
                          "application/vnd.docker.distribution.manifest.v2+json"}) ||
          !is_for_this_machine(platform))
        continue;
      if (!exists(path_of(blob_of(entry)))) {
        if (first_missing_.empty()) first_missing_ = blob_of(entry);
      } else if (const Json listed = json_in(blob_of(entry)); !listed.contains("manifests")) {
        add_if_image(listed, text_in(platform, "variant"), found);
      } else if (const Candidates forms = with_lowest_variant(images_in_index(listed)); !forms.empty()) {
        found.push_back(forms.front());  // an inner index stands for one image, and its first match counts
      }
    }
    return found;
  }

  ImageManifest manifest_of(const Candidate& chosen) {
    ImageManifest image{checked_digest(chosen.config), file(chosen.config), {}};
    const Json digests = json_in(chosen.config).at("rootfs").value("diff_ids", Json());
    if (digests.size() != chosen.layers.size()) {
      throw Unusable(
          fmt::format("it has {} layers instead of {}: save it again", chosen.layers.size(), digests.size()));
    }
    for (size_t i = 0; i < digests.size(); ++i)
      image.layers.push_back({file(chosen.layers[i]), digits_of(digests.at(i))});
    return image;
  }

  const fs::path layout_;
  std::set<std::string> other_platforms_;
  std::string first_missing_;
  int references_ = 0;
  uintmax_t bytes_ = 0;
};

}  // namespace

std::expected<ImageManifest, std::string> read_manifest(const fs::path& layout) {
  try {
    return LayoutReader(layout).read();
  } catch (const Json::exception& error) {
    return std::unexpected(fmt::format("its manifest is damaged ({}): save the image again", error.what()));
  } catch (const Unusable& error) {
    return std::unexpected(std::string(error.what()));
  }
}

// Most compressed layers are named by the digest of their compressed bytes.
Status verify_layer(const ImageManifest::Layer& layer, const fs::path& scratch) {
  const auto digest = digest_of(layer.file);
  if (!digest) return std::unexpected(digest.error());
  if (*digest == layer.digest || layer.file.filename().native().starts_with(*digest)) return {};
  if (decompress(layer.file, scratch) && digest_of(scratch) == layer.digest) return {};
  return std::unexpected(std::string("it does not match its digest: save the image again"));
}

}  // namespace harness
