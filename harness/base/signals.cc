#include "harness/base/signals.h"

#include <signal.h>
#include <string.h>
#include <unistd.h>

#include <atomic>
#include <iterator>

namespace harness {

namespace {

constexpr int kSignals[] = {SIGINT, SIGTERM, SIGHUP};

std::atomic<int> first_signal{0};
std::atomic<bool> set_aside{false};
static_assert(std::atomic<int>::is_always_lock_free, "it is set in a signal handler");

struct sigaction actions_before[std::size(kSignals)];
struct sigaction before_pipe;

void handle(int signal) {
  int none = 0;
  if (first_signal.compare_exchange_strong(none, signal)) return;
  static const char kText[] = "\nharness: stopped by a second signal; nothing was checked\n";
  [[maybe_unused]] ssize_t written = write(STDERR_FILENO, kText, sizeof kText - 1);
  _exit(2);  // 2 is the exit code for the verdict "unknown"
}

}  // namespace

Signals::Signals() {
  first_signal = 0;
  struct sigaction action {};
  action.sa_handler = handle;
  sigemptyset(&action.sa_mask);
  for (size_t i = 0; i < std::size(kSignals); ++i) {
    sigaction(kSignals[i], nullptr, &actions_before[i]);
    const bool under_nohup = kSignals[i] == SIGHUP && actions_before[i].sa_handler == SIG_IGN;
    if (!under_nohup) sigaction(kSignals[i], &action, nullptr);
  }
  struct sigaction ignore {};
  ignore.sa_handler = SIG_IGN;
  sigaction(SIGPIPE, &ignore, &before_pipe);
}

Signals::~Signals() {
  for (size_t i = 0; i < std::size(kSignals); ++i) sigaction(kSignals[i], &actions_before[i], nullptr);
  sigaction(SIGPIPE, &before_pipe, nullptr);
}

Signals::LastWork::LastWork() { set_aside = first_signal != 0; }
Signals::LastWork::~LastWork() { set_aside = false; }

bool Signals::interrupted() { return first_signal != 0 && !set_aside; }

std::string Signals::name() { return interrupted() ? signal_name(first_signal) : ""; }

std::string signal_name(int signal) {
  const char* abbreviation = sigabbrev_np(signal);
  return abbreviation == nullptr ? "signal " + std::to_string(signal) : std::string("SIG") + abbreviation;
}

}  // namespace harness
