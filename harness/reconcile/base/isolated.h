// Keeps code under test that is linked into this program from crashing or hanging this process.
//
// That code runs only in forked children (Reconciler::rehearse). A child writes the answers of its current history to
// shared memory. When it has ended, this process replays the same history against those answers, and so learns all that
// the child saw. Where the answers end, the child has crashed or hung.
#pragma once

#include <array>
#include <atomic>
#include <chrono>

#include "harness/reconcile/base/child.h"
#include "harness/reconcile/base/shared.h"

namespace harness::reconcile {

class Isolated : public Reconciler {
 public:
  Isolated(Reconciler& inner, std::chrono::milliseconds timeout) : inner_(inner), timeout_(timeout) {}

  bool rehearse(const std::function<void()>& work) override;
  std::expected<Answer, NoAnswer> ask(const Request& request) override;
  Json describe() override { return inner_.describe(); }
  void begin_history() override;
  std::expected<void, NoAnswer> end_history() override;
  std::string show_state(const std::string& state) const override;
  std::string show_delta(const std::string& delta) const override;
  void restart(Manner manner) override { manner_ = manner; }

 private:
  static constexpr size_t kMaxTranscriptMb = 256;
  // An entry is one of these tags and three texts, each after its size.
  enum class Tag : char { kAnswer, kNoAnswer, kShown, kEnd };
  using Texts = std::array<std::string_view, 3>;
  struct Transcript {
    std::atomic<uint64_t> pulse = 0;
    std::atomic<size_t> size = 0;  // of the complete entries
    std::array<char, kMaxTranscriptMb << 20> bytes;
  };

  void write(Tag tag, const Texts& texts) const;
  std::optional<Texts> read(Tag tag) const;  // nothing unless the next entry has this tag
  std::string shown(const std::function<std::string()>& show) const;
  NoAnswer end_of_child(const std::string& subject) const;

  Reconciler& inner_;
  const std::chrono::milliseconds timeout_;
  const Shared<Transcript> transcript_;
  mutable size_t position_ = 0;  // of the next entry to read
  std::string encoded_;          // is reused for each answer
  std::optional<ChildEnd> end_;  // of the last child; without one, requests go to `inner_`
  Manner manner_;
  bool has_hung_ = false;
  std::chrono::milliseconds slowest_{0}, last_timeout_{0};
};

}  // namespace harness::reconcile
