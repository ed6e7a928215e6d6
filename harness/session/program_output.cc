#include "harness/session/program_output.h"

#include <fmt/format.h>

#include <utility>

#include "checkers/formats/syntax/json.h"
#include "harness/base/duration.h"
#include "harness/session/results/artifacts.h"
#include "harness/session/results/store.h"

namespace harness {
namespace {

constexpr const char* kMessagesFile = "messages.jsonl";

std::optional<uintmax_t> log_size_of_receiver(const maelstrom::Cluster& programs, std::string_view message) {
  const std::string node = checkers::parse_json(message).value_or(checkers::Value())["dest"].string();
  std::error_code error;
  const uintmax_t size = std::filesystem::file_size(programs.setup().logs / (node + ".log"), error);
  return error ? std::nullopt : std::optional(size);
}

}  // namespace

ProgramOutput::ProgramOutput(Session& session, maelstrom::Cluster& programs, std::filesystem::path directory, Note note)
    : programs_(programs),
      directory_(std::move(directory)),
      note_(std::move(note)),
      messages_(directory_ / kMessagesFile),
      picture_(programs.setup().names) {
  const ProgramSettings& settings = session.settings().programs;
  programs.on_message = [this, &session, &settings](std::string_view type, std::string_view line) {
    picture_.add(type, line);
    messages_.add(session.phases().started() ? session.recorder().now() : checkers::Nanos{0}, type, line,
                  type == "send" ? std::nullopt : log_size_of_receiver(programs_, line));
    if (type == "send" ? settings.log_sent : settings.log_received) note_(fmt::format("{} {}", type, line));
  };
  if (!settings.log_stderr) return;
  for (const auto& [node, log] : session.testbed().logs()) followed_.emplace(node, log);
}

void ProgramOutput::print_new_logs() {
  for (auto& [node, log] : followed_) {
    for (const std::string& line : log.new_lines()) note_(fmt::format("{}: {}", node, line));
  }
}

std::string ProgramOutput::finish() {
  std::string problem = messages_.flush();
  const auto drawn = write_file(directory_ / "messages.svg", picture_.svg());
  if (!drawn && problem.empty()) problem = drawn.error();
  return fmt::format("{}, in {} and .svg{}", with_commas(static_cast<int64_t>(programs_.messages())),
                     shown(directory_ / kMessagesFile), problem.empty() ? "" : "; " + problem);
}

}  // namespace harness
