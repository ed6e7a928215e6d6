#include "harness/search/debug/post_mortem.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "harness/base/printable.h"
#include "harness/base/signals.h"
#include "harness/search/debug/data_copy.h"
#include "harness/search/debug/gdb.h"
#include "harness/session/results/store.h"

namespace harness {
namespace {

constexpr char kStackFile[] = "stack.txt", kFilesFolder[] = "nodes/files";

// When the files of each node are copied. For a crash or an assertion that is the start of the failing process, or the
// failure itself if that start was the first and had no files. For other findings it is the node's last restart.
std::map<std::string, NodeMoment> moments_of_copies(const std::vector<NodeMoment>& moments,
                                                    const std::optional<NodeMoment>& failure) {
  std::map<std::string, NodeMoment> copies;
  std::optional<NodeMoment> common = failure;
  for (const NodeMoment& each : moments) {
    if (each.kind != NodeMoment::Kind::kStart) continue;
    if (failure) copies[each.node] = {};
    if (each.start == 0) continue;
    if (failure && each.process == failure->process && each.start == failure->start) common = each;
    // A sidecar starts just before its node.
    if (!copies.contains(each.node) || copies[each.node].time < each.time) copies[each.node] = each;
  }
  for (auto& [node, moment] : copies) moment = common.value_or(moment);
  return copies;
}

std::string describe_copy(const std::string& node, const NodeMoment& moment, std::chrono::nanoseconds clock_zero) {
  const std::string when = moment.kind == NodeMoment::Kind::kStart
                               ? fmt::format("just before start {} of {}", moment.start + 1, moment.process)
                               : fmt::format("when {} failed", moment.process);
  return fmt::format("{0}/ is the data folder of {0} {1}, {2}.\n", node, describe_time(moment, clock_zero), when);
}

// Go, Java and Python print their own stacks, which need no debug information.
std::string end_of_log(const std::string& log) {
  constexpr int kLines = 50;
  size_t begin = log.size();
  for (int lines = 0; begin > 0 && (log[begin - 1] != '\n' || ++lines <= kLines);) --begin;
  return log.empty() ? "" : fmt::format("The end of its log:\n{}\n", defused(log.substr(begin)));
}

}  // namespace

Status keep_post_mortem(const InspectedRun& run, const checkers::Witness& witness, const Traits& traits,
                        const std::function<void(servers::Inspector&)>& replay,
                        const std::filesystem::path& directory) {
  remove_post_mortem(directory);
  const std::optional<NodeMoment> failure = moment_of_failure(run, witness);
  std::map<std::string, NodeMoment> copies = moments_of_copies(run.moments, failure);
  if (copies.empty()) return {};
  const std::filesystem::path folder = directory / kFilesFolder;
  std::error_code ignored;  // the next write reports it
  std::filesystem::create_directories(folder, ignored);

  std::string notes, stacks, log;
  servers::Inspector inspector;
  const auto copy_or_stop = inspector_of(traits, [&](const NodeMoment& moment) {
    for (const auto& [node, due] : copies) {
      if (due != moment) continue;
      notes += describe_copy(node, moment, run.clock_zero);
      for (const std::string& line : copy_data(inspector.data.at(node), folder / node))
        notes += "  It lacks " + line + "\n";
    }
    std::erase_if(copies, [&moment](const auto& each) { return each.second == moment; });
    return failure ? moment == *failure : copies.empty();
  });
  inspector.stops_at = [&](const NodeMoment& moment) {
    constexpr size_t kKeptBytes = 64 << 10;
    if (moment.kind == NodeMoment::Kind::kLog && failure && moment.process == failure->process &&
        moment.start == failure->start)
      log += moment.text;
    if (log.size() > 2 * kKeptBytes) log.erase(0, log.size() - kKeptBytes);
    return copy_or_stop.stops_at(moment);
  };
  inspector.on_stop = [&stacks](const vtime::Released& released) { stacks = stacks_of(released); };
  replay(inspector);

  const std::string missed = Signals::interrupted() ? "the replay was interrupted" : "the replay took another course";
  for (const auto& [node, due] : copies)
    notes += fmt::format("The files of {} are missing, because {}.\n", node, missed);
  Status written = write_file(folder / "README.txt", notes);
  if (!written || !failure) return written;
  if (stacks.empty()) {
    stacks = fmt::format("There is no stack, because {}.\n",
                         failure->kind == NodeMoment::Kind::kCrash ? "SIGKILL cannot be intercepted" : missed);
  }
  return write_file(directory / kStackFile,
                    fmt::format("{}\n\n{}{}", describe_failure(*failure, run.clock_zero), end_of_log(log), stacks));
}

void remove_post_mortem(const std::filesystem::path& directory) {
  std::error_code ignored;
  for (const char* name : {kStackFile, kFilesFolder}) std::filesystem::remove_all(directory / name, ignored);
}

}  // namespace harness
