#include "harness/run/display.h"

#include <utility>

namespace harness {

void Display::show(const std::string& phase, std::optional<std::chrono::milliseconds> left) {
  if (phase != phase_) detail_.clear();
  phase_ = phase;
  if (!watcher_.state) return;
  const Clients::Counts& counts = clients_.counts();
  watcher_.state({.phase = phase,
                  .left = left,
                  .operations = counts.done(),
                  .ok = counts.ok,
                  .fail = counts.fail,
                  .info = counts.info,
                  .fault = faults_.current(),
                  .detail = detail_});
}

void Display::show_detail(std::string detail) {
  detail_ = std::move(detail);
  show(phase_);
}

void Display::note(const std::string& text) const {
  if (watcher_.note) watcher_.note(text);
}

}  // namespace harness
