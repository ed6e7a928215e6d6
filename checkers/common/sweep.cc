#include "checkers/sweep.h"

namespace checkers {
namespace {

Operation operation_of_pair(const EventPair& pair, const Defaults& defaults) {
  Operation operation;
  operation.invocation = &pair.invocation;
  operation.completion = pair.completed() ? &pair.completion : nullptr;
  settle(operation, defaults);
  return operation;
}

// Maps distinct integers to 0, 1, 2 … in order of first use, as the class Operations does.
class InOrderOfUse {
 public:
  uint32_t operator()(int64_t thing) {
    const uint32_t number = table_.number(thing, used_);
    used_ += number == used_;
    return number;
  }

 private:
  IntegerTable table_;
  uint32_t used_ = 0;
};

}  // namespace

bool OperationSweep::each(std::string what, const Visit& visit) const {
  InOrderOfUse keys, names, clients;
  EventPair pair;
  const auto unpacked = [&](uint32_t position) {
    const PackedOperations::Numbers numbers = packed_->get(position, pair);
    Operation operation = operation_of_pair(pair, defaults_);
    operation.key_number = keys(numbers.key);
    operation.name_number = names(numbers.name);
    operation.client = clients(pair.invocation.process);
    return operation;
  };
  const size_t end = size();
  ProgressMeter progress(options_, std::move(what), end);
  for (uint32_t position = 0; position < end; ++position) {
    if (!progress.advance()) return false;
    if (!visit(position, packed_ != nullptr ? unpacked(position) : operations_.all()[position])) return false;
  }
  return true;
}

const Operation& OperationSweep::at(uint32_t position) const {
  if (packed_ == nullptr) return operations_.all()[position];
  auto& [pair, operation] = kept_.emplace_back();
  packed_->get(position, pair);
  return operation = operation_of_pair(pair, defaults_);
}

}  // namespace checkers
