// Implements Reconciler by sending each request to an external program.
#include <algorithm>
#include <array>
#include <random>

#include "harness/base/json_program.h"
#include "harness/reconcile/base/reconciler.h"

namespace harness::reconcile {

namespace {

using std::chrono::milliseconds;

constexpr int kRequestsOfAPureProcess = 5'000;
constexpr milliseconds kShortestTimeout{250};
constexpr int kTimeoutInSlowestAnswers = 4;

class ProgramReconciler : public Reconciler {
 public:
  ProgramReconciler(std::vector<std::string> argv, ProgramOptions options)
      : argv_(std::move(argv)), options_(std::move(options)) {}

  // Asks the program to describe itself. A program that does not know this request may crash or hang. So the request
  // goes to a throwaway process, and that process's input is closed right after the request.
  tl::expected<void, std::string> fetch_description() {
    if (!options_.describes) return {};
    const auto program = LineProgram::start(argv_, options_.timeout, {.quiet = true, .cancelled = options_.cancelled});
    if (!program) return tl::unexpected(program.error());
    const auto answer = ask_json(*(*program), R"({"op":"describe"})", true);
    if (answer && answer->contains("kinds")) description_ = *answer;
    description_is_late_ = (*program)->timed_out();
    return {};
  }

  Json describe() override { return description_; }
  bool description_is_late() const override { return description_is_late_; }

  tl::expected<Json, NoAnswer> ask(const std::string& request) override {
    const auto began = std::chrono::steady_clock::now();
    Process& process = processes_[options_.pure ? random_() % processes_.size() : 0];
    if (options_.pure && ++process.requests > kRequestsOfAPureProcess) process = {};
    if (!process.program) {
      auto started = LineProgram::start(
          argv_, timeout(), {.name = "the program", .quiet = failures_expected_, .cancelled = options_.cancelled});
      if (!started) return tl::unexpected(NoAnswer{started.error()});
      process.program = std::move(*started);
    }
    auto answer = ask_json(*process.program, request);
    if (!answer) {
      NoAnswer error{answer.error(), process.program->timed_out()};
      process = {};
      return tl::unexpected(std::move(error));
    }
    slowest_ = std::max(slowest_, std::chrono::ceil<milliseconds>(std::chrono::steady_clock::now() - began));
    return std::move(*answer);
  }

  void expect_failures(bool expected) override {
    if (std::exchange(failures_expected_, expected) != expected) processes_ = {};
  }

 private:
  struct Process {
    std::unique_ptr<LineProgram> program;  // started when the process gets its first request
    int requests = 0;
  };

  milliseconds timeout() const {
    if (!failures_expected_ || slowest_ == milliseconds(0)) return options_.timeout;
    return std::min(options_.timeout, std::max(kShortestTimeout, kTimeoutInSlowestAnswers * slowest_));
  }

  const std::vector<std::string> argv_;
  const ProgramOptions options_;
  Json description_;
  bool description_is_late_ = false;
  std::array<Process, 2> processes_;
  std::mt19937 random_;
  milliseconds slowest_{0};  // the longest time for an answer so far, including the start of a process
  bool failures_expected_ = false;
};

}  // namespace

tl::expected<std::unique_ptr<Reconciler>, std::string> make_program_reconciler(const std::vector<std::string>& argv,
                                                                               const ProgramOptions& options) {
  auto reconciler = std::make_unique<ProgramReconciler>(argv, options);
  if (const auto fetched = reconciler->fetch_description(); !fetched) return tl::unexpected(fetched.error());
  return reconciler;
}

}  // namespace harness::reconcile
