// A model for the checker `linearizable` that is given by its functions: init, step, and the optional ones of
// docs/guides/models.md. Calls come in batches, because the model may be another program.
//
//   call("step", {{0, {"f": "add", "input": 2, …}}, {5, {"f": "read", "output": 4, …}}})  returns  {[2], []}
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "checkers/value.h"

namespace checkers {

class StepModel {
 public:
  virtual ~StepModel() = default;

  // Calls `function` with each of the lists in `arguments`, and returns as many results. Returns nothing if the model
  // has no such function, or has failed. Only one thread calls it.
  virtual std::optional<List> call(std::string_view function, const List& arguments) = 0;

  // Records the first reason why the model is of no use. The model or the checker calls it.
  void fail(std::string why) {
    if (failure_.empty()) failure_ = std::move(why);
  }
  const std::string& failure() const { return failure_; }

 private:
  std::string failure_;
};

}  // namespace checkers
