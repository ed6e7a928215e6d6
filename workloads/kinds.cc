// The table of the kinds of data.
#include "workloads/kind_usage.h"

namespace workloads {
namespace kinds {
#define KIND(id, function) KindUsage function();
#include "checkers/kinds.def"
#undef KIND
}  // namespace kinds

const KindUsage& usage_of(Operation::Kind kind) {
  static const std::vector<KindUsage> all = {
#define KIND(id, function) kinds::function(),
#include "checkers/kinds.def"
#undef KIND
  };
  return all[static_cast<size_t>(kind)];
}

}  // namespace workloads
