// The checker `linearizable` for a StepModel.
#pragma once

#include <optional>
#include <vector>

#include "checkers/explain.h"
#include "checkers/input.h"
#include "checkers/linear/budget.h"
#include "checkers/linear/model.h"
#include "checkers/step_model.h"

namespace checkers::linear {

// The operations that may have taken effect, as a model gets them.
struct StepHistory {
  // Operations that are open at `end` get an unknown outcome, and later ones are left out.
  StepHistory(const CheckerInput& input, std::optional<Nanos> end);
  StepHistory() = default;

  List operations;                  // each distinct one once
  std::vector<Item> items;          // Item::needs points into `operations`, and Item::position into CheckerInput::sweep
  bool tries_likely_orders = true;  // see likely_orders.h
};

// The keys that another algorithm has checked, to be counted in the same result.
struct CheckedKeys {
  int64_t keys = 0, operations = 0;
  int64_t telling = 0;  // answers that could have contradicted
  int64_t undecided = 0;
  Findings findings;
};

Result check_by_steps(const CheckerInput& input, const StepHistory& history, StepModel& model,
                      const std::optional<checkers::Value>& initial);
Result check_by_steps(const CheckerInput& input, const StepHistory& history, StepModel& model,
                      const std::optional<checkers::Value>& initial, Budget& budget, CheckedKeys others);

}  // namespace checkers::linear
