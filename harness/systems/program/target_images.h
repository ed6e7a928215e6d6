// The container images of a target file (docs/guides/images.md): completes the file with what they declare, and writes
// the command lines that run inside them.
#pragma once

#include <expected>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/hosts/images/launcher.h"
#include "harness/hosts/images/roots.h"
#include "harness/systems/program/target_file.h"

namespace harness {

// What is wrong with a field of a target file, such as "node.image".
struct FieldError {
  std::string field, why;
};

class TargetImages {
 public:
  using Words = std::vector<std::string>;

  // Unpacks the images that `target` names, if it names any.
  static std::expected<TargetImages, FieldError> load(const TargetFile& target);

  bool runs_clients() const { return loaded_.contains("client"); }
  bool has_data(const std::string& node) const { return !setup_.node(node).data.empty(); }
  std::shared_ptr<const ImageSetup> setup() const;  // null without images

  // Returns `known` with the folders as programs inside an image see them. {data} is the first data folder of `node`.
  Placeholders inside(Placeholders known, const std::string& node = "") const;
  // Each returns a command line for the harness to start. The placeholders of its arguments are already filled in.
  // The command of a node, client or job follows the entry point; if it is empty, the image's own does.
  Words node(const Host& host, const Words& command, const Words& environment) const;
  Words command_on(const Host& host, const Words& command, const Words& environment) const;
  Words client(const Host& any, const Words& command) const;
  Words job(const Host& any, const std::string& role, const Words& command, const Words& environment) const;

 private:
  struct Loaded {
    Image image;
    ImageUser user;
  };
  std::optional<FieldError> load_one(const TargetImage& named, const std::string& user, const std::string& user_field);
  ImageLaunch launch_of(const SingleNode& program, const Words& command, const Words& environment) const;
  ImageLaunch launch_on(const Host& host, const Words& command, const Words& environment) const;
  Words start_command(const SingleNode& program, const Words& command) const;
  std::map<std::string, std::filesystem::path> mounts_of(const SingleNode& program) const;
  std::expected<ImageSetup::Node, std::string> setup_of(const std::string& node) const;
  std::optional<FieldError> complete_setup();
  std::optional<FieldError> find_programs() const;

  std::map<std::string, Loaded> loaded_;  // by TargetImage::section
  ImageSetup setup_;
  TargetFile target_;
};

}  // namespace harness
