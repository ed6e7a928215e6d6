// Reads the fields of a target file that say how a program runs in its container image (docs/reference/images.md).
#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/program/target_fields.h"

namespace harness {

// Reads `image` and `entrypoint`.
void read_image(Fields& fields, TargetImage& image, TargetFile& target);

// These refuse their fields unless `image` has a source.
void refuse_without_image(Fields& fields, const TargetImage& image, std::initializer_list<std::string_view> names);
void read_entry_point(Fields& fields, const TargetImage& image, std::optional<std::vector<std::string>>& entry_point);
void read_host_names(Fields& fields, const TargetImage& image, SingleNode& node);
// Returns the first error, or "".
std::string read_container(Fields& fields, const TargetImage& image, ContainerSettings& container, TargetFile& target);

// `sections` has those of single nodes, or those of roles.
void refuse_shared_host_names(Fields& sections, const TargetFile& target);

}  // namespace harness
