#include "harness/browser/dashboard/scene.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <iterator>
#include <sstream>

#include "checkers/formats/syntax/text_input.h"
#include "harness/base/printable.h"
#include "harness/base/read_file.h"
#include "nemesis/schedule.h"

namespace harness {
namespace {

using SceneWords = std::vector<std::string>;
using LineStatus = std::expected<void, std::string>;

constexpr size_t kMaxSceneBytes = 64 << 10;
constexpr size_t kMaxCaptionLength = 180;  // what the page has room for

constexpr std::array<std::string_view, 5> kSceneVerbs = {"get", "put", "add", "remove", "list"};  // by Inspector::Verb
// A scene may come from someone else, so it has no flag that names a program.
constexpr std::array<std::string_view, 11> kSceneFlags = {
    "nodes", "replicas", "read-quorum", "write-quorum",    "strict",         "sloppy",
    "merge", "ring",     "no-hints",    "no-anti-entropy", "request-timeout"};
constexpr std::array<std::string_view, 10> kSceneFaults = {
    "heal", "kill", "restart", "pause", "resume", "lose-disk", "skew-clock", "true-clock", "slow-links", "fast-links"};

// Quotes mean nothing in a scene, because captions have apostrophes.
SceneWords words_in_line(const std::string& line) {
  std::istringstream in(line);
  return {std::istream_iterator<std::string>(in), {}};
}

std::string words_from(const SceneWords& words, std::ptrdiff_t first) {
  return fmt::to_string(fmt::join(words.begin() + first, words.end(), " "));
}

LineStatus read_cluster_line(const SceneWords& words, Scene& scene) {
  for (size_t i = 1; i < words.size(); ++i) {
    const size_t equals = std::min(words[i].find('='), words[i].size());
    const std::string name = words[i].substr(0, equals);
    if (std::ranges::count(kSceneFlags, name) == 0)
      return std::unexpected(
          fmt::format("a scene cannot set \"{}\"; it can set {}", name, fmt::join(kSceneFlags, ", ")));
    scene.flags[name] = words[i].substr(std::min(equals + 1, words[i].size()));
  }
  return {};
}

// Reads "n1 n2 | n3".
std::expected<nemesis::FaultEvent, std::string> partition_between(std::string text) {
  nemesis::FaultEvent fault = nemesis::event_of({}, nemesis::FaultEvent::Action::kPartition);
  fault.shape = "by hand";
  std::ranges::replace(text, ',', ' ');
  std::istringstream sides(text);
  SceneWords earlier;
  for (std::string side; std::getline(sides, side, '|');) {
    const SceneWords& nodes = fault.sides.emplace_back(words_in_line(side));
    for (const std::string& node : nodes) {
      if (std::ranges::count(earlier, node) > 0) return std::unexpected(node + " is on two sides of the partition");
      for (const std::string& other : earlier) fault.cuts.insert(fault.cuts.end(), {{node, other}, {other, node}});
    }
    earlier.insert(earlier.end(), nodes.begin(), nodes.end());
  }
  if (fault.sides.size() < 2 || std::ranges::any_of(fault.sides, &SceneWords::empty))
    return std::unexpected(std::string("expected the sides of the partition, as in: partition n1 n2 | n3"));
  return fault;
}

std::expected<nemesis::FaultEvent, std::string> fault_in_line(const SceneWords& words) {
  if (words[0] == "partition") return partition_between(words_from(words, 1));
  if (std::ranges::count(kSceneFaults, words[0]) == 0) {
    return std::unexpected(
        fmt::format("\"{}\" is unknown. A line begins with title, cluster, key, >, await, a request ({}), or a fault "
                    "(partition, {})",
                    words[0], fmt::join(kSceneVerbs, ", "), fmt::join(kSceneFaults, ", ")));
  }
  const auto schedule = nemesis::parse_schedule("@0.000s " + words_from(words, 0));
  if (!schedule)
    return std::unexpected(schedule.error().substr(schedule.error().find(": ") + 2));  // its own line number
  return schedule->faults.front();
}

// Reads "put dark red via n1".
std::expected<Scene::Ask, std::string> request_in_line(Inspector::Verb verb, SceneWords words) {
  const bool reads = verb == Inspector::Verb::kGet || verb == Inspector::Verb::kList;
  if (words.size() < 3 || words[words.size() - 2] != "via" || reads != (words.size() == 3))
    return std::unexpected(fmt::format("expected: {}{} via NODE", words[0], reads ? "" : " TEXT"));
  const std::string node = words.back();
  words.resize(words.size() - 2);
  return Scene::Ask{node, verb, words_from(words, 1)};
}

LineStatus read_action_line(const SceneWords& words, int number, Scene& scene) {
  const auto add = [&](auto action) -> LineStatus {
    if (scene.steps.empty()) return std::unexpected(std::string("a caption (> TEXT) must come first, to begin a step"));
    scene.steps.back().lines.push_back({number, std::move(action)});
    return {};
  };
  if (words[0] == "await") {
    if (words != SceneWords{"await", "agreement"}) return std::unexpected(std::string("expected: await agreement"));
    return add(Scene::AwaitAgreement{});
  }
  const auto verb = std::ranges::find(kSceneVerbs, words[0]);
  if (verb == kSceneVerbs.end()) return fault_in_line(words).and_then(add);
  return request_in_line(static_cast<Inspector::Verb>(verb - kSceneVerbs.begin()), words).and_then(add);
}

LineStatus read_caption(const std::string& caption, bool continues, Scene& scene) {
  std::string& whole = continues ? scene.steps.back().caption : scene.steps.emplace_back().caption;
  whole = singly_spaced(whole + " " + caption);
  const auto length = static_cast<size_t>(std::ranges::count_if(whole, [](char c) { return (c & 0xc0) != 0x80; }));
  if (length <= kMaxCaptionLength) return {};
  return std::unexpected(fmt::format("this caption has {} characters, and at most {} fit; split it into two steps",
                                     length, kMaxCaptionLength));
}

}  // namespace

std::string_view to_string(Inspector::Verb verb) { return kSceneVerbs.at(static_cast<size_t>(verb)); }

std::expected<Scene, std::string> parse_scene(const std::string& source, const std::string& bytes) {
  Scene scene;
  scene.source = scene.title = on_one_line(source);
  const auto text = checkers::as_utf8(bytes);
  if (!text) return std::unexpected(fmt::format("{}: {}", scene.source, text.error()));
  scene.text = defused(*text);
  std::istringstream lines(scene.text);
  int number = 0;
  bool follows_caption = false;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    const SceneWords words = words_in_line(line);
    const bool is_caption = !words.empty() && words[0].starts_with('>');
    const bool continues = std::exchange(follows_caption, is_caption);
    if (words.empty() || words[0].starts_with('#')) continue;
    LineStatus read;
    if (is_caption) {
      read = read_caption(line.substr(line.find('>') + 1), continues, scene);
    } else if (words[0] == "title") {
      scene.title = words_from(words, 1);
    } else if (words[0] == "key") {
      if (!std::exchange(scene.key, words_from(words, 1)).empty())
        read = std::unexpected(std::string("a scene has only one key"));
    } else {
      read = words[0] == "cluster" ? read_cluster_line(words, scene) : read_action_line(words, number, scene);
    }
    if (!read) return std::unexpected(fmt::format("{}: line {}: {}", scene.source, number, read.error()));
  }
  if (scene.steps.empty()) return std::unexpected(scene.source + " has no step; each begins with a caption: > TEXT");
  if (scene.key.empty()) return std::unexpected(scene.source + " does not name the key to show, as in: key cart:1");
  return scene;
}

std::expected<Scene, std::string> read_scene(const std::string& name) {
  SceneWords names;
  for (const web::Asset& each : web::scenes()) {
    if (names.emplace_back(each.name.substr(0, each.name.rfind('.'))) == name)
      return parse_scene(name, std::string(each.text));
  }
  std::error_code error;
  const uintmax_t size = std::filesystem::file_size(name, error);
  if (error) {
    return std::unexpected(fmt::format("--scene: cannot read {}: {}. The built-in scenes are {}", on_one_line(name),
                                       error.message(), fmt::join(names, ", ")));
  }
  if (size > kMaxSceneBytes)
    return std::unexpected(
        fmt::format("{} has {} bytes; a scene may have {}", on_one_line(name), size, kMaxSceneBytes));
  return read_file(name).and_then([&name](const std::string& bytes) { return parse_scene(name, bytes); });
}

}  // namespace harness
