// Reports the progress of a run to whoever watches it.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "harness/report/progress.h"
#include "harness/run/clients/clients.h"
#include "harness/run/injection/faults.h"

namespace harness {

// Each callback may be empty.
struct RunWatcher {
  std::function<void(const Progress::State&)> state;  // called several times a second
  std::function<void(const std::string&)> note;       // a message for the user
  std::function<void(const std::string&)> fault;      // a fault, in words, as it begins
  std::function<bool()> interrupted;                  // polled; true ends the run early
  std::function<bool()> load_must_end = {};           // polled with `state`; true ends only the main phase early
};

class Display {
 public:
  Display(const RunWatcher& watcher, const Clients& clients, const Faults& faults)
      : watcher_(watcher), clients_(clients), faults_(faults) {}

  void show(const std::string& phase, std::optional<std::chrono::milliseconds> left = std::nullopt);
  void show_detail(std::string detail);  // it stands next to the name of the phase until another phase begins
  void note(const std::string& text) const;
  const std::string& phase() const { return phase_; }

 private:
  const RunWatcher& watcher_;
  const Clients& clients_;
  const Faults& faults_;
  std::string phase_;
  std::string detail_;
};

}  // namespace harness
