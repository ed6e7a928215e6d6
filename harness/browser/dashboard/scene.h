// A scene is a prepared failure that a teacher steps through on a live cluster. docs/reference/dashboard.md describes
// its file, and harness/browser/scenes/ has those that are compiled into the program.
#pragma once

#include <expected>
#include <map>
#include <string>
#include <variant>
#include <vector>

#include "harness/pages/page.h"
#include "harness/systems/inspector.h"
#include "nemesis/action.h"

namespace harness {

struct Scene {
  struct Ask {
    std::string node;
    Inspector::Verb verb = Inspector::Verb::kGet;
    std::string value;
  };
  struct AwaitAgreement {};
  struct Line {
    int number = 0;  // in the file
    std::variant<Ask, nemesis::FaultEvent, AwaitAgreement> action;
  };
  struct Step {
    std::string caption;
    std::vector<Line> lines;
  };

  std::string source;  // the file's name, or the name of a built-in scene
  std::string text;    // the whole file
  std::string title;
  std::string key;
  std::map<std::string, std::string> flags;  // of the cluster, by name; a switch has an empty value
  std::vector<Step> steps;                   // at least one
};

// Reads a built-in scene, or else the file with this name. The error names the file and the line.
std::expected<Scene, std::string> read_scene(const std::string& name);
std::expected<Scene, std::string> parse_scene(const std::string& source, const std::string& bytes);

// The word with which a scene asks for this.
std::string_view to_string(Inspector::Verb verb);

namespace web {
const std::vector<Asset>& scenes();  // the built-in ones, each named NAME.txt
}

}  // namespace harness
