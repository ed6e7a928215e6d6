#include <nlohmann/json.hpp>

#include "harness/base/json_program.h"
#include "harness/hosts/guard/guarded_programs.h"
#include "harness/search/placement/placement.h"

namespace harness {

using nlohmann::json;

namespace {

constexpr size_t kKeysAtOnce = 100;  // keys per request; few enough to fit in a pipe and to be answered in time

}  // namespace

std::expected<Placement, std::string> make_program_placement(const Names& argv, std::chrono::milliseconds timeout) {
  const auto guarded = std::make_shared<GuardedPrograms>();
  auto started = guarded->start(argv, timeout, {});
  if (!started) return std::unexpected(started.error());
  const std::shared_ptr<LineProgram> program = std::move(*started);
  return [guarded, program](const Names& members, const Names& keys) -> std::expected<std::vector<Names>, std::string> {
    std::vector<Names> all;
    for (size_t begin = 0; begin < keys.size(); begin += kKeysAtOnce) {
      const Names some(keys.begin() + static_cast<std::ptrdiff_t>(begin),
                       keys.begin() + static_cast<std::ptrdiff_t>(std::min(begin + kKeysAtOnce, keys.size())));
      const json request = {{"op", "homes"}, {"members", members}, {"keys", some}};
      const auto answer = ask_json(*program, request.dump());
      if (!answer) return std::unexpected(answer.error());
      try {
        const auto homes = answer->at("homes").get<std::vector<Names>>();
        if (homes.size() != some.size()) {
          return std::unexpected(
              complaint(*program, *answer, request,
                        "homes of " + std::to_string(homes.size()) + " keys, not " + std::to_string(some.size())));
        }
        all.insert(all.end(), homes.begin(), homes.end());
      } catch (const json::exception& error) {
        return std::unexpected(complaint(*program, *answer, request, error.what()));
      }
    }
    return all;
  };
}

Placement make_forgetful_placement(const Names& argv, std::chrono::milliseconds timeout) {
  return [argv, timeout](const Names& members, const Names& keys) {
    return make_program_placement(argv, timeout).and_then([&](const Placement& fresh) { return fresh(members, keys); });
  };
}

}  // namespace harness
