// An unpacked container image, and what its configuration says (README.md).
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <expected>
#include <filesystem>
#include <string>
#include <vector>

namespace harness {

// The two entries of an image's folder in the cache.
inline constexpr char kImageRoot[] = "root", kImageConfig[] = "config.json";

struct Image {
  std::filesystem::path root;
  std::vector<std::string> entry_point = {}, command = {};
  std::vector<std::string> environment = {};  // "NAME=value"
  std::string user = {};                      // NAME or NAME:GROUP, by name or number; empty: root
  std::string working_directory = {};
  std::vector<std::string> volumes = {};
  std::vector<uint16_t> ports = {};            // the exposed ports of TCP, in ascending order
  std::vector<std::string> health_check = {};  // as Docker has it: "NONE", or "CMD" or "CMD-SHELL" and its arguments
};

// `source` is a path relative to `folder`, or a name that Docker or Podman has. Unpacks the image unless it is in the
// cache, and reports the progress of that on standard error.
std::expected<Image, std::string> load_image(const std::string& source, const std::filesystem::path& folder);

// Returns the machine's path to `path` in the image at `root`. Links are followed inside the image.
std::filesystem::path in_image(const std::filesystem::path& root, const std::filesystem::path& path);

struct ImageUser {
  uid_t id = 0;
  std::vector<gid_t> groups = {0};  // the primary one is first
  std::string home = "/";
};
// Looks `user`, written as in Image::user, up in the image's own /etc/passwd and /etc/group.
std::expected<ImageUser, std::string> find_image_user(const std::filesystem::path& root, const std::string& user);

// True if this process can give files to other users and become one: it is root, and not only of one mapped id.
bool has_other_users();

}  // namespace harness
