#include "harness/systems/program/target_containers.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/systems/program/replaced.h"

namespace harness {
namespace {

void check_host_name(Fields& fields, std::string_view field, const std::string& name) {
  constexpr size_t kMaxLength = 64;
  if (!is_plain_name(replaced(name, ".", "-")) || name.size() > kMaxLength)
    fields.refuse(field, fmt::format("\"{}\" is not a host name of up to 64 letters, digits, -, _ and dots", name));
}

}  // namespace

void read_image(Fields& fields, TargetImage& image, TargetFile& target) {
  image.section = fields.full_name("");
  image.section.pop_back();
  fields.text("image", image.source);
  if (fields.has("image")) target.lines[fields.full_name("image")] = fields.line_of("image");
  if (fields.has("image") && image.source.empty()) fields.refuse("image", "expected the name or the path of an image");
  read_entry_point(fields, image, image.entry_point);
}

void refuse_without_image(Fields& fields, const TargetImage& image, std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names) {
    if (image.source.empty() && fields.has(name))
      fields.refuse(name, fmt::format("this field applies only if [{}] names an image", image.section));
  }
}

void read_entry_point(Fields& fields, const TargetImage& image, std::optional<std::vector<std::string>>& entry_point) {
  fields.may_have("entrypoint");
  if (fields.has("entrypoint")) fields.codes("entrypoint", entry_point.emplace());
  refuse_without_image(fields, image, {"entrypoint"});
}

void read_host_names(Fields& fields, const TargetImage& image, SingleNode& node) {
  fields.text("hostname", node.host_name);
  fields.words("aliases", node.aliases);
  refuse_without_image(fields, image, {"hostname", "aliases"});
  if (fields.has("hostname")) check_host_name(fields, "hostname", node.host_name);
  for (const std::string& alias : node.aliases) check_host_name(fields, "aliases", alias);
}

std::string read_container(Fields& fields, const TargetImage& image, ContainerSettings& container, TargetFile& target) {
  constexpr char kAbsolute[] = "expected an absolute path in the image, such as \"/data\"";
  if (fields.table()["data"].is_array() || !fields.has("data")) {
    fields.words("data", container.data);
  } else {
    fields.text("data", container.data.emplace_back());
  }
  for (const std::string& path : container.data) {
    if (!path.starts_with('/')) fields.refuse("data", kAbsolute);
  }
  fields.number("port", 1, UINT16_MAX, container.port);
  fields.text("workdir", container.working_directory);
  if (fields.has("workdir") && !container.working_directory.starts_with('/')) fields.refuse("workdir", kAbsolute);
  const toml::table* section = fields.section("mounts");
  refuse_without_image(fields, image, {"data", "port", "workdir", "mounts"});
  if (section == nullptr || !fields.error_so_far().empty()) return fields.error_so_far();
  Fields mounts(*section, fields.full_name("mounts."));
  for (const auto& [path, value] : *section) {
    std::string given;
    mounts.text(path.str(), given);
    if (!path.str().starts_with('/'))
      mounts.refuse(path.str(), R"(expected "PATH IN THE IMAGE" = "PATH ON THIS MACHINE")");
    std::error_code error;
    const std::filesystem::path source = canonical(target.file.parent_path() / given, error);
    if (error || given.empty()) mounts.refuse(path.str(), fmt::format("there is no file or folder \"{}\"", given));
    container.mounts[std::string(path.str())] = source;
  }
  return mounts.error();
}

// Nodes may share an alias, as the replicas of a service do. But a host name belongs to one node.
void refuse_shared_host_names(Fields& sections, const TargetFile& target) {
  for (const std::string& owner : target.node_names()) {
    const std::string own = target.settings_of(owner).host_name;
    const std::string& name = own.empty() ? owner : own;
    for (const auto& [other, theirs] : target.single_nodes) {
      if (other == owner || (name != theirs.host_name && !std::ranges::contains(theirs.aliases, name))) continue;
      sections.refuse(theirs.section.substr(sections.full_name("").size()),
                      fmt::format("{} is already a name of {}: give that node another hostname", name, owner));
    }
  }
}

}  // namespace harness
