// Models and workloads that are programs of the user's (docs/guides/models.md).
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "checkers/step_model.h"
#include "workloads/workload.h"

namespace harness {

// Returns the model of a target file if `workload` is "custom", and the file has one. Otherwise null.
std::shared_ptr<checkers::StepModel> start_model(const std::string& workload, const std::vector<std::string>& command);
// The program ends with the model. If it could not be started, the model's failure() says why.
std::shared_ptr<checkers::StepModel> start_model(const std::vector<std::string>& command);

// Starts a program with the function `draw`, if `workload` is "custom".
workloads::Draw start_draws(const std::string& workload, const std::vector<std::string>& command);

}  // namespace harness
