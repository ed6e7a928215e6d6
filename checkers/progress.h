// Lets a long loop report its progress and notice a request to stop (ctrl-C).
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

namespace checkers {

class ProgressMeter {
 public:
  // A callback that receives the name of the work, the amount done, and the total (0 if unknown). It may be called from
  // any thread.
  using Progress = std::function<void(std::string_view what, size_t done, size_t of)>;

  // `options` has the callbacks of whoever asked for the check (CheckOptions) or the read (Reading), and must outlive
  // the meter. `of` is the total amount of work, in any unit: operations, keys, bytes.
  template <typename Options>
  ProgressMeter(const Options& options, std::string what, size_t of)
      : stop_(options.stop), progress_(options.progress), what_(std::move(what)), of_(of) {
    report(0);
  }

  // Records that `by` more units are done. Returns false if the loop should stop early. Only the thread that owns the
  // meter may call this. It is cheap enough to call per operation: the callbacks run only a few hundred times in all.
  bool advance(size_t by = 1) {
    done_ += by;
    if (done_ < next_) return true;
    next_ = done_ + std::max<size_t>(1, of_ / kTimes);
    report(done_);
    return !stopped();
  }
  // Reports that `done` units are done in total. Meant for loops that several threads share, and that keep their own
  // count.
  void report(size_t done) const {
    if (progress_) progress_(what_, done, of_);
  }
  bool stopped() const { return stop_ && stop_(); }

 private:
  static constexpr size_t kTimes = 500;

  const std::function<bool()>& stop_;
  const Progress& progress_;
  const std::string what_;
  const size_t of_;
  size_t done_ = 0, next_ = 0;
};

}  // namespace checkers
