#include "harness/dynamo/explore/explore.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <deque>
#include <iterator>
#include <set>

#include "harness/base/signals.h"
#include "harness/dynamo/explore/tiny_world.h"

namespace harness {

namespace {

using Path = std::vector<Choice>;

TinyWorld world_after(const ExploreSettings& settings, const Path& path) {
  TinyWorld world(settings);
  for (const Choice& choice : path) world.take(choice);
  return world;
}

void describe_path(const ExploreSettings& settings, const Path& path, Explored& explored) {
  TinyWorld world(settings);
  for (const Choice& choice : path) {
    explored.steps.push_back(world.describe(choice));
    explored.events += choice.kind == Choice::Kind::kOperation || choice.kind == Choice::Kind::kFault;
    world.take(choice);
  }
}

constexpr const char* kFaults[] = {"none", "crash", "lose-disk", "clock"};

}  // namespace

Explored explore(const ExploreSettings& settings) {
  Explored explored;
  std::set<uint64_t> seen;
  std::deque<Path> open = {Path()};
  seen.insert(TinyWorld(settings).fingerprint());
  // Breadth first. Nodes cannot be copied, so each state is rebuilt by replaying its path from the start.
  for (; !open.empty(); open.pop_front()) {
    const Path& path = open.front();
    explored.depth = path.size();
    for (const Choice& choice : world_after(settings, path).choices()) {
      Path longer = path;
      longer.push_back(choice);
      TinyWorld world = world_after(settings, longer);
      if (!seen.insert(world.fingerprint()).second) continue;
      explored.violation = world.violation();
      explored.states = seen.size();
      if (!explored.violation.empty()) {
        explored.depth = longer.size();
        describe_path(settings, longer, explored);
        return explored;
      }
      const bool is_late = std::chrono::steady_clock::now() >= settings.deadline;
      if (seen.size() >= settings.most_states || is_late || Signals::interrupted()) return explored;
      open.push_back(std::move(longer));
    }
  }
  explored.complete = true;
  return explored;
}

std::expected<TinyFault, std::string> parse_fault(const std::string& name) {
  for (size_t i = 0; i < std::size(kFaults); ++i) {
    if (name == kFaults[i]) return static_cast<TinyFault>(i);
  }
  return std::unexpected(fmt::format("unknown fault \"{}\": choose from {}", name, fmt::join(kFaults, ", ")));
}

std::expected<void, std::string> validate(const ExploreSettings& settings) {
  const TinyWorkload workload = settings.workload;
  for (const TinyStep& step : settings.script) {
    if (step.kind != TinyStep::Kind::kRetry || workload == TinyWorkload::kCounter || workload == TinyWorkload::kCart)
      continue;
    return std::unexpected(fmt::format(
        "writes in the {} workload have no operation id, so the script cannot retry them", to_string(workload)));
  }
  return {};
}

std::expected<std::vector<TinyStep>, std::string> parse_script(const std::string& text, int nodes) {
  constexpr size_t kMostOperations = 4;
  std::vector<TinyStep> script;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == ' ') continue;
    TinyStep step;
    if (text[i] == '=' && !script.empty()) {
      step.kind = TinyStep::Kind::kRetry;
    } else if (text[i] == 'r') {
      step.kind = TinyStep::Kind::kRead;
    } else if (text[i] != 'w') {
      return std::unexpected(fmt::format("\"{}\": use w for a write, = to retry it, and r for a read", text));
    }
    step.node = static_cast<int>(script.size()) % nodes;
    if (i + 1 < text.size() && text[i + 1] >= '0' && text[i + 1] <= '9') step.node = text[++i] - '1';
    if (step.node < 0 || step.node >= nodes) {
      return std::unexpected(fmt::format("\"{}\": node numbers must be from 1 to {}", text, nodes));
    }
    script.push_back(step);
  }
  if (script.empty() || script.size() > kMostOperations) {
    return std::unexpected(fmt::format("\"{}\": give one to four operations", text));
  }
  return script;
}

std::string to_text(const std::vector<TinyStep>& script) {
  std::string text;
  for (const TinyStep& step : script) {
    const char kind = step.kind == TinyStep::Kind::kWrite ? 'w' : step.kind == TinyStep::Kind::kRetry ? '=' : 'r';
    text += fmt::format("{}{}{}", text.empty() ? "" : " ", kind, step.node + 1);
  }
  return text;
}

const std::vector<ExploreSettings>& tiny_cases() {
  using enum TinyFault;
  using enum TinyWorkload;
  const auto tiny = [](int nodes, TinyWorkload workload, const char* script, TinyFault fault) {
    return ExploreSettings{workload, nodes, *parse_script(script, nodes), fault};
  };
  static const std::vector<ExploreSettings> cases = {
      tiny(2, kCounter, "w1", kNone),     tiny(2, kRegister, "w1 r2 r1", kNone), tiny(2, kCart, "w1 =2", kNone),
      tiny(2, kCounter, "w1 =2", kNone),  tiny(2, kCounter, "w1", kCrash),       tiny(2, kRegister, "w1 w2", kClock),
      tiny(3, kSet, "w1 r3", kNone),      tiny(2, kSet, "w1 w1", kCrash),        tiny(2, kSet, "w1 w1", kLoseDisk),
      tiny(2, kCart, "w1 =2 r1", kCrash),
  };
  return cases;
}

std::string_view why_not_shown(node::Bug bug) {
  using node::Bug;
  switch (bug) {
    case Bug::kNoAntiEntropy:
    case Bug::kSkipRange:
    case Bug::kDigestsCancel:
      return "anti-entropy is started by a timer";
    case Bug::kReapEarly:
    case Bug::kExpireTombstones:
      return "tombstones are purged by a timer";
    case Bug::kDeleteAlone:
      return "no client deletes a key";
    case Bug::kForgetHints:
    case Bug::kMisdeliverHints:
    case Bug::kExpireHints:
    case Bug::kCountCopies:
      return "hints are written only after a timeout";
    case Bug::kStaleTable:
    case Bug::kJoinLosesRange:
      return "routing tables change only when nodes join or leave";
    case Bug::kTrustOldDisk:
      return "no disk is restored from a backup";
    case Bug::kBeginEarly:
      return "each operation uses a separate connection";
    case Bug::kRepeatIncrement:
      return "every node is a replica of the only key, so no request is forwarded";
    case Bug::kServeUnsynced:
      return "the bug needs two crashes, and only one is explored";
    case Bug::kSkipSync:
      return "only real nodes write a log";
    case Bug::kServeDamaged:
      return "only real nodes have files that can be damaged";
    case Bug::kTrustAnyRedis:
    case Bug::kNoWriteBack:
    case Bug::kSecondImage:
    case Bug::kGiveUpEarly:
    case Bug::kWaitForDead:
      return "the nodes store their data on disks, not in Redis";
    case Bug::kNone:
    case Bug::kBuildOnDisk:
    case Bug::kAcknowledgeEarly:
    case Bug::kRepairWithFirstReply:
    case Bug::kDoubleIncrement:
    case Bug::kPersistLate:
    case Bug::kReuseActor:
    case Bug::kReuseRequestIds:
    case Bug::kShowEarly:
    case Bug::kClockDecides:
      break;
  }
  return "";
}

std::string to_text(const ExploreSettings& settings) {
  return fmt::format(
      "{} nodes, {}, {}{}", settings.nodes, to_string(settings.workload), to_text(settings.script),
      settings.fault == TinyFault::kNone ? "" : fmt::format(", {}", kFaults[static_cast<size_t>(settings.fault)]));
}

}  // namespace harness
