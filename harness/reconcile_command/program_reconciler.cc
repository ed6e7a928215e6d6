// Implements Reconciler by sending each request to an external program.
#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <random>

#include "harness/base/json_program.h"
#include "harness/base/printable.h"
#include "harness/base/process_tree.h"
#include "harness/base/signals.h"
#include "harness/hosts/guard/guarded_programs.h"
#include "harness/reconcile/base/text.h"
#include "harness/reconcile_command/reconcilers.h"

namespace harness::reconcile {

namespace {

using std::chrono::milliseconds;

constexpr int kRequestsOfAPureProcess = 5'000;
constexpr milliseconds kShortestTimeout{250};
constexpr int kTimeoutInSlowestAnswers = 4;

// Like dump(), but several times faster for states in Base64 or hexadecimal, which need no escapes. "" if the answer
// lacks the field.
std::string dumped(const Json& answer, const char* field) {
  const auto json = answer.find(field);
  if (json == answer.end()) return "";
  const auto* text = json->get_ptr<const std::string*>();
  const auto needs_no_escape = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
  return text != nullptr && std::all_of(text->begin(), text->end(), needs_no_escape) ? '"' + *text + '"' : json->dump();
}

// A program's standard error. It is passed on, and its beginning and end are kept.
class ErrorPipe {
 public:
  explicit ErrorPipe(PipeEnds ends, bool quiet) : ends_(std::move(ends)), quiet_(quiet) {
    ::fcntl(ends_.reader.get(), F_SETFL, O_NONBLOCK);
    ::fcntl(ends_.reader.get(), F_SETPIPE_SZ, kCapacity);  // it is read only when the wait for an answer wakes up
  }

  int writer() const { return ends_.writer.get(); }
  // Returns what has come since the last call.
  std::string take() {
    read();
    return std::exchange(kept_, {});
  }
  void read() {
    std::array<char, 1 << 16> block;
    for (ssize_t total = 0, got = 0;
         total < kCapacity && (got = ::read(ends_.reader.get(), block.data(), block.size())) > 0; total += got) {
      const std::string_view text(block.data(), static_cast<size_t>(got));
      if (!quiet_) std::fwrite(text.data(), 1, text.size(), stderr);
      kept_ += text;
      if (kept_.size() > 3 * kKeptAtEachEnd) kept_.replace(kKeptAtEachEnd, kept_.size() - 2 * kKeptAtEachEnd, "\n…\n");
    }
  }

 private:
  static constexpr int kCapacity = 1 << 20;
  static constexpr size_t kKeptAtEachEnd = 2000;

  const PipeEnds ends_;
  const bool quiet_;
  std::string kept_;
};

class ProgramReconciler : public Reconciler {
 public:
  ProgramReconciler(std::vector<std::string> argv, ProgramOptions options)
      : argv_(std::move(argv)), options_(std::move(options)) {}

  // Asks the program to describe itself. A program that does not know this request may crash or hang. So the request
  // goes to a throwaway process, and that process's input is closed right after the request.
  std::expected<void, std::string> fetch_description() {
    if (!options_.describes) return {};
    const auto program = programs_.start(argv_, options_.timeout, {.quiet = true, .cancelled = options_.cancelled});
    if (!program) return std::unexpected(program.error());
    const auto answer = ask_json(*(*program), R"({"op":"describe"})", true);
    if (answer && answer->contains("kinds")) description_ = *answer;
    description_is_late_ = (*program)->timed_out() || (!answer && options_.cancelled && options_.cancelled());
    return {};
  }

  Json describe() override { return description_; }
  bool description_is_late() const override { return description_is_late_; }

  std::expected<Answer, NoAnswer> ask(const Request& request) override {
    const auto began = std::chrono::steady_clock::now();
    Process& process = processes_[options_.pure ? random_() % processes_.size() : 0];
    if (options_.pure && ++process.requests > kRequestsOfAPureProcess) process = {};
    if (const auto started = start(process); !started) return std::unexpected(NoAnswer{started.error(), "no start"});
    const std::string text = to_text(request);
    auto fields = ask_json(*process.program, text);
    if (!fields) {
      NoAnswer error = failure_of(process, request, fields.error());
      if (error.timed_out) waited_ += timeout();
      process = {};
      return std::unexpected(std::move(error));
    }
    process.errors->take();
    slowest_ = std::max(slowest_, std::chrono::ceil<milliseconds>(std::chrono::steady_clock::now() - began));
    Answer answer{.state = dumped(*fields, "state"), .delta = dumped(*fields, "delta")};
    answer.bytes = text.size() + answer.state.size() + answer.delta.size();
    answer.fields = std::move(*fields);
    return answer;
  }

  void restart(Manner manner) override {
    manner_ = manner;
    processes_ = {};
    random_.seed();
  }

  std::chrono::nanoseconds processor_time() const override {
    return waited_ + processor_use_of(list_descendants(::getpid(), descendants_)).time;
  }

 private:
  struct Process {
    std::unique_ptr<LineProgram> program;  // started when the process gets its first request
    std::unique_ptr<ErrorPipe> errors;
    int requests = 0;
  };

  std::expected<void, std::string> start(Process& process) {
    if (process.program) return {};
    auto pipe = open_pipe();
    if (!pipe) return std::unexpected(pipe.error());
    process.errors = std::make_unique<ErrorPipe>(std::move(*pipe), manner_.quiet);
    const auto while_waiting = [this, errors = process.errors.get()] {
      errors->read();
      return options_.cancelled && options_.cancelled();
    };
    auto started = programs_.start(
        argv_, timeout(), {.name = "the program", .cancelled = while_waiting, .errors = process.errors->writer()});
    if (!started) return std::unexpected(started.error());
    process.program = std::move(*started);
    return {};
  }

  // Ends the process.
  static NoAnswer failure_of(Process& process, const Request& request, const std::string& reason) {
    constexpr int kPollMs = 20, kMaxPolls = 250;
    LineProgram& program = *process.program;
    // A program may close its output some time before it ends.
    for (int i = 0; i < kMaxPolls && program.closed() && !program.process().has_ended() && !Signals::interrupted();
         ++i) {
      pollfd ending{program.process().fd(), POLLIN, 0};
      ::poll(&ending, 1, kPollMs);
      process.errors->read();
    }
    const bool has_crashed = program.closed() && program.process().has_ended();
    const Subprocess::End end = program.process().kill();
    NoAnswer error{reason, program.timed_out() ? "no answer in time" : fmt::format("bad answer to {}", request.op),
                   program.timed_out()};
    error.remains.errors = defused(process.errors->take());
    if (!has_crashed) return error;
    if (end.signal != 0) error.remains.signal = signal_name(end.signal);
    if (end.signal == 0) error.remains.exit_code = end.code;
    const std::string how = end.signal != 0 ? error.remains.signal : fmt::format("exit code {}", end.code);
    const std::string message = stable_words(line_that_names_crash(error.remains.errors));
    error.reason += fmt::format(" ({})", how);
    error.symptom = fmt::format("crash: {}{}{}", how, message.empty() ? "" : ": ", message);
    return error;
  }

  milliseconds timeout() const {
    if (!manner_.impatient || slowest_ == milliseconds(0)) return options_.timeout;
    return std::min(options_.timeout, std::max(kShortestTimeout, kTimeoutInSlowestAnswers * slowest_));
  }

  const GuardedPrograms programs_;
  const std::vector<std::string> argv_;
  const ProgramOptions options_;
  Json description_;
  bool description_is_late_ = false;
  std::array<Process, 2> processes_;
  std::mt19937 random_;
  milliseconds slowest_{0};  // the longest time for an answer so far, including the start of a process
  milliseconds waited_{0};   // for answers that never came
  mutable std::vector<pid_t> descendants_ = std::vector<pid_t>(kMostDescendants);
  Manner manner_;
};

}  // namespace

std::expected<std::unique_ptr<Reconciler>, std::string> make_program_reconciler(const std::vector<std::string>& argv,
                                                                                const ProgramOptions& options) {
  auto reconciler = std::make_unique<ProgramReconciler>(argv, options);
  if (const auto fetched = reconciler->fetch_description(); !fetched) return std::unexpected(fetched.error());
  return reconciler;
}

}  // namespace harness::reconcile
