#include "harness/systems/model_program.h"

#include <fmt/format.h>

#include <set>
#include <span>

#include "checkers/formats/syntax/json.h"
#include "checkers/semantics/kind_rules.h"
#include "harness/base/line_program.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/hosts/guard/guarded_programs.h"

namespace harness {
namespace {

class ModelProgram : public checkers::StepModel {
 public:
  explicit ModelProgram(std::vector<std::string> command) : command_(std::move(command)) { start(false); }

  std::optional<checkers::List> call(std::string_view function, const checkers::List& arguments) override {
    checkers::List all;
    for (Batch rest(arguments.data(), arguments.size()); !rest.empty();) {
      if (!failure().empty() || missing_.contains(function)) return std::nullopt;
      Batch batch = rest.first(std::min(rest.size(), kMostCalls));
      const auto results = ask(function, batch);
      if (!results) {
        fail(narrowed(function, batch, results.error()));
        return std::nullopt;
      }
      if (results->is_null()) missing_.emplace(function);
      for (const checkers::Value& result : results->list()) all.push_back(result);
      rest = rest.subspan(results->list().size());
    }
    return all;
  }

 private:
  using Batch = std::span<const checkers::Value>;
  static constexpr size_t kMostCalls = 500, kLargeRequest = 256 << 10;
  static constexpr std::chrono::seconds kTimeout{10};

  bool start(bool quiet) {
    auto started = programs_.start(command_, kTimeout,
                                   {.name = command_of(command_), .quiet = quiet, .cancelled = Signals::interrupted});
    if (started) {
      program_ = std::move(*started);
    } else {
      fail(started.error());
    }
    return started.has_value();
  }

  // Returns the list of results, or null if the program has no such function. A large batch is cut to what was sent.
  std::expected<checkers::Value, std::string> ask(std::string_view function, Batch& batch) {
    std::string request = fmt::format(R"({{"call":"{}","arguments":[)", function);
    for (size_t i = 0; i < batch.size(); ++i) {
      append_json(request += i > 0 ? "," : "", batch[i]);
      if (request.size() > kLargeRequest) batch = batch.first(i + 1);
    }
    const auto line = program_->exchange(request += "]}");
    if (!line) return std::unexpected(line.error());
    const checkers::Value answer = checkers::parse_json(*line).value_or(checkers::Value());
    const checkers::Value& results = answer["results"];
    const bool only_results = answer.map().size() == 1 && answer.map().front().first == "results";
    if (only_results && (results.is_null() || results.list().size() == batch.size())) return results;
    return std::unexpected(fmt::format(
        R"({} answered "{}" to {}: it must print {{"results":[…]}} with one result for each call, and log to standard error)",
        program_->name(), abbreviated(*line), abbreviated(request)));
  }

  // Looks for the one call of a batch that makes the program fail, and returns the error for the smallest part that
  // does.
  std::string narrowed(std::string_view function, Batch batch, std::string error) {
    while (!batch.empty() && !program_->timed_out() && !Signals::interrupted() && start(true)) {
      Batch half = batch.first((batch.size() + 1) / 2);
      const auto results = ask(function, half);
      if (!results) error = results.error();
      if (!results && half.size() == 1) break;
      batch = results ? batch.subspan(half.size()) : half;
    }
    return error;
  }

  const std::vector<std::string> command_;
  const GuardedPrograms programs_;
  std::unique_ptr<LineProgram> program_;
  std::set<std::string, std::less<>> missing_;
};

}  // namespace

std::shared_ptr<checkers::StepModel> start_model(const std::vector<std::string>& command) {
  return std::make_shared<ModelProgram>(command);
}

std::shared_ptr<checkers::StepModel> start_model(const std::string& workload, const std::vector<std::string>& command) {
  return rules_of(workloads::data_of(workload)).opaque && !command.empty() ? start_model(command) : nullptr;
}

workloads::Draw start_draws(const std::string& workload, const std::vector<std::string>& command) {
  if (!rules_of(workloads::data_of(workload)).opaque) return nullptr;
  return
      [program = start_model(command)](const checkers::List& arguments) -> std::expected<checkers::Value, std::string> {
        const auto results = program->call("draw", checkers::List(1, arguments));
        if (results && !results->empty()) return results->front();
        program->fail("the program does not define the function draw");
        return std::unexpected(program->failure());
      };
}

}  // namespace harness
