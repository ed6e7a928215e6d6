#include "harness/reconcile/base/isolated.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

#include "harness/reconcile/base/text.h"

namespace harness::reconcile {

bool Isolated::rehearse(const std::function<void()>& work) {
  constexpr std::chrono::milliseconds kShortestTimeout{40};
  constexpr int kTimeoutInSlowestAnswers = 4;
  last_timeout_ = manner_.impatient && has_hung_
                      ? std::min(timeout_, std::max(kShortestTimeout, kTimeoutInSlowestAnswers * slowest_))
                      : timeout_;
  transcript_->size = position_ = 0;
  end_.reset();
  end_ = run_in_child(work, {transcript_->pulse, last_timeout_, manner_.quiet});
  if (!end_) return false;
  has_hung_ |= end_->timed_out;
  slowest_ = std::max(slowest_, end_->longest_pause);
  return true;
}

std::expected<Answer, NoAnswer> Isolated::ask(const Request& request) {
  if (end_) {
    if (const auto texts = read(Tag::kNoAnswer))
      return std::unexpected(NoAnswer{std::string((*texts)[0]), std::string((*texts)[1])});
    const auto texts = read(Tag::kAnswer);
    if (!texts) return std::unexpected(end_of_child("then " + to_brief_text(request)));
    const auto& [fields, state, delta] = *texts;
    return Answer{fields.empty() ? Json() : Json::from_cbor(fields, true, false), std::string(state),
                  std::string(delta)};
  }
  auto answer = inner_.ask(request);
  encoded_.clear();
  if (answer && !answer->fields.is_null()) Json::to_cbor(answer->fields, encoded_);
  if (answer) write(Tag::kAnswer, {encoded_, answer->state, answer->delta});
  if (!answer) write(Tag::kNoAnswer, {answer.error().reason, answer.error().symptom});
  return answer;
}

void Isolated::begin_history() {
  if (end_) return;
  transcript_->size = 0;
  inner_.begin_history();
}

std::expected<void, NoAnswer> Isolated::end_history() {
  if (!end_) return inner_.end_history().transform([this] { write(Tag::kEnd, {}); });
  if (end_->finished) return {};
  return std::unexpected(end_of_child(read(Tag::kEnd) ? "after this history, the process" : "then a destructor"));
}

std::string Isolated::show_state(const std::string& state) const {
  return shown([&] { return inner_.show_state(state); });
}

std::string Isolated::show_delta(const std::string& delta) const {
  return shown([&] { return inner_.show_delta(delta); });
}

std::string Isolated::shown(const std::function<std::string()>& show) const {
  if (end_) return std::string(read(Tag::kShown).value_or(Texts())[0]);
  std::string text = show();
  write(Tag::kShown, {text});
  return text;
}

void Isolated::write(Tag tag, const Texts& texts) const {
  Transcript& transcript = *transcript_;
  size_t end = transcript.size.load(std::memory_order_relaxed);
  const auto append = [&](const void* data, size_t size) {
    if (size > transcript.bytes.size() - end) {
      fmt::print(stderr, "Error: the reads of one history return more than {} MiB\n", kMaxTranscriptMb);
      std::_Exit(1);
    }
    if (size > 0) std::memcpy(&transcript.bytes[end], data, size);
    end += size;
  };
  append(&tag, sizeof tag);
  for (const std::string_view text : texts) {
    const size_t size = text.size();
    append(&size, sizeof size);
    append(text.data(), size);
  }
  transcript.size.store(end, std::memory_order_release);
  transcript.pulse.store(transcript.pulse.load(std::memory_order_relaxed) + 1, std::memory_order_relaxed);
}

// A stray pointer in the child may have damaged the transcript, so no size is trusted.
std::optional<Isolated::Texts> Isolated::read(Tag tag) const {
  const std::string_view all(transcript_->bytes.data(), std::min(transcript_->size.load(), transcript_->bytes.size()));
  std::string_view rest = all.substr(position_);
  if (!rest.starts_with(static_cast<char>(tag))) return std::nullopt;
  rest.remove_prefix(sizeof tag);
  Texts texts;
  for (std::string_view& text : texts) {
    size_t size = 0;
    if (rest.size() < sizeof size) return std::nullopt;
    std::memcpy(&size, rest.data(), sizeof size);
    text = rest.substr(sizeof size, size);
    rest.remove_prefix(sizeof size + text.size());
  }
  position_ = all.size() - rest.size();
  return texts;
}

NoAnswer Isolated::end_of_child(const std::string& subject) const {
  constexpr size_t kMaxErrors = 3000;
  Remains remains = end_->remains;
  // A sanitizer may announce its report before the line that names the error.
  const size_t report = remains.errors.find("ERROR: ");
  const std::string line = line_that_names_crash(remains.errors.substr(report < remains.errors.size() ? report : 0));
  const size_t begin = std::min(remains.errors.find(line), remains.errors.size());
  remains.errors = abbreviated(remains.errors.substr(remains.errors.size() > kMaxErrors ? begin : 0), kMaxErrors);
  if (end_->timed_out) {
    return {fmt::format("{} does not return within {} ms (the option `timeout`)", subject, last_timeout_.count()),
            "no answer in time", true, remains};
  }
  // Other signals come without a message. glibc names the function before an assertion, with all its template
  // arguments.
  const bool has_message = remains.signal.empty() || remains.signal == "SIGABRT";
  const size_t assertion = line.find("Assertion `");
  const std::string message = has_message ? stable_words(line.substr(assertion < line.size() ? assertion : 0)) : "";
  const std::string how = remains.exit_code ? fmt::format("exit code {}", *remains.exit_code) : remains.signal;
  return {fmt::format("{} crashes ({})", subject, how),
          fmt::format("crash: {}{}{}", how, message.empty() ? "" : ": ", message), false, remains};
}

}  // namespace harness::reconcile
