#include "harness/hosts/images/image.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <fstream>
#include <nlohmann/json.hpp>
#include <optional>
#include <sstream>

#include "harness/base/paths.h"
#include "harness/base/read_file.h"
#include "harness/base/subprocess.h"
#include "harness/hosts/images/launcher.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

template <typename Number>
std::optional<Number> whole_number(std::string_view text) {
  Number number = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), number);
  return parsed.ec == std::errc() && parsed.ptr == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

std::vector<std::string> split_at(char separator, const std::string& text) {
  std::vector<std::string> parts;
  std::istringstream stream(text);
  for (std::string part; std::getline(stream, part, separator);) parts.push_back(part);
  return parts;
}

// The lines of a file such as /etc/passwd, each with at least seven fields.
std::vector<std::vector<std::string>> account_lines(const fs::path& file) {
  std::vector<std::vector<std::string>> lines;
  std::error_code ignored;
  for (const std::string& line : split_at('\n', is_regular_file(file, ignored) ? read_file(file).value_or("") : "")) {
    lines.push_back(split_at(':', line));
    lines.back().resize(7);
  }
  return lines;
}

// Returns what `harness-image unpack` prints: the image's folder in the cache.
std::expected<std::string, std::string> run_unpacker(const std::string& source, const fs::path& folder) {
  if (::access(image_program().c_str(), X_OK) != 0) return errno_error(image_program().string());
  auto pipe = open_pipe();
  if (!pipe) return std::unexpected(pipe.error());
  auto unpacker = Subprocess::start({image_program(), "unpack", source, folder}, {.output = pipe->writer.get()});
  if (!unpacker) return std::unexpected(unpacker.error());
  pipe->writer.close();
  std::string output;
  char part[4096];
  for (ssize_t size = 0; (size = TEMP_FAILURE_RETRY(::read(pipe->reader.get(), part, sizeof part))) > 0;)
    output.append(part, static_cast<size_t>(size));
  const Subprocess::End end = unpacker->wait();
  if (output.ends_with('\n')) output.pop_back();
  if (end.code == 0 && end.signal == 0) return output;
  return std::unexpected(output.empty() ? "harness-image ended before it had unpacked " + source : output);
}

// Builders write null for what is not set.
template <typename T>
T setting_of(const nlohmann::json& object, const char* name) {
  return object.contains(name) && !object[name].is_null() ? object[name].get<T>() : T();
}

Image configured_image(const fs::path& root, const nlohmann::json& file) {
  using Words = std::vector<std::string>;
  using Object = nlohmann::json::object_t;
  const auto config = setting_of<nlohmann::json>(file, "config");
  const auto words = [&config](const char* name) {  // Docker takes a string for a list of one word
    return config.contains(name) && config[name].is_string() ? Words{config[name].get<std::string>()}
                                                             : setting_of<Words>(config, name);
  };
  Image image{.root = root,
              .entry_point = words("Entrypoint"),
              .command = words("Cmd"),
              .environment = setting_of<Words>(config, "Env"),
              .user = setting_of<std::string>(config, "User"),
              .working_directory = setting_of<std::string>(config, "WorkingDir")};
  std::erase_if(image.environment, [](const std::string& each) { return each.find('=') == std::string::npos; });
  for (const auto& [volume, nothing] : setting_of<Object>(config, "Volumes")) image.volumes.push_back(volume);
  for (const auto& [port, nothing] : setting_of<Object>(config, "ExposedPorts")) {
    if (const auto number = whole_number<uint16_t>(port.substr(0, port.find("/tcp")))) image.ports.push_back(*number);
  }
  std::ranges::sort(image.ports);
  image.health_check = setting_of<Words>(setting_of<nlohmann::json>(config, "Healthcheck"), "Test");
  return image;
}

}  // namespace

std::expected<Image, std::string> load_image(const std::string& source, const fs::path& folder) {
  std::error_code ignored;
  const fs::path path = folder / source;
  const bool is_layout = exists(path / "manifest.json", ignored) || exists(path / "oci-layout", ignored);
  if (is_directory(path, ignored) && !is_layout) return Image{canonical(path, ignored)};
  const auto unpacked = run_unpacker(source, folder);
  if (!unpacked) return std::unexpected(unpacked.error());
  const auto config = read_file(fs::path(*unpacked) / kImageConfig);
  if (!config) return std::unexpected(config.error());
  try {
    return configured_image(fs::path(*unpacked) / kImageRoot, nlohmann::json::parse(*config));
  } catch (const nlohmann::json::exception& error) {
    return std::unexpected(fmt::format("the configuration of {} is malformed: {}", source, error.what()));
  }
}

fs::path in_image(const fs::path& root, const fs::path& path) {
  const auto on_machine = [&root](const fs::path& part) { return root / part.relative_path(); };
  return on_machine(resolve_links("/" / path, on_machine));
}

std::expected<ImageUser, std::string> find_image_user(const fs::path& root, const std::string& user) {
  constexpr size_t kName = 0, kId = 2, kGroup = 3, kMembers = 3, kHome = 5;
  std::vector<std::string> wanted = split_at(':', user);
  wanted.resize(2);
  if (wanted[0].empty() || wanted[0] == "root") wanted[0] = "0";
  const auto find = [](const auto& lines, const std::string& name) {
    return std::ranges::find_if(lines, [&](const auto& line) { return line[kName] == name || line[kId] == name; });
  };
  const auto users = account_lines(in_image(root, "/etc/passwd")), groups = account_lines(in_image(root, "/etc/group"));
  const auto account = find(users, wanted[0]);
  const bool is_listed = account != users.end();
  const auto id = whole_number<uid_t>(is_listed ? (*account)[kId] : wanted[0]);
  if (!id)
    return std::unexpected(fmt::format("the image has no user {}: name one of its users, or a number", wanted[0]));
  ImageUser found{*id};
  if (is_listed && !(*account)[kHome].empty()) found.home = (*account)[kHome];
  if (!wanted[1].empty()) {
    const auto line = find(groups, wanted[1]);
    const auto group = whole_number<gid_t>(line != groups.end() ? (*line)[kId] : wanted[1]);
    if (!group) return std::unexpected(fmt::format("the image has no group {}: name one of its groups", wanted[1]));
    found.groups = {*group};
  } else if (is_listed) {
    found.groups = {whole_number<gid_t>((*account)[kGroup]).value_or(0)};
    for (const auto& line : groups) {
      const auto group = whole_number<gid_t>(line[kId]);
      if (group && std::ranges::count(split_at(',', line[kMembers]), (*account)[kName]) > 0)
        found.groups.push_back(*group);
    }
  }
  return found;
}

bool has_other_users() {
  uint64_t inside = 0, outside = 0, count = 0;
  std::ifstream ranges("/proc/self/uid_map");
  return ::geteuid() == 0 && (!(ranges >> inside >> outside >> count) || count > 1 || ranges >> inside);
}

}  // namespace harness
