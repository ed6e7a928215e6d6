// The table of the kinds of data.
#include "checkers/semantics/kind_rules.h"

namespace checkers {
namespace kinds {
#define KIND(id, function) KindRules function();
#include "checkers/kinds.def"
#undef KIND
}  // namespace kinds

const std::vector<DataKind>& all_kinds() {
  static const std::vector<DataKind> all = {
#define KIND(id, function) DataKind::id,
#include "checkers/kinds.def"
#undef KIND
  };
  return all;
}

const KindRules& rules_of(DataKind kind) {
  static const std::vector<KindRules> all = {
#define KIND(id, function) kinds::function(),
#include "checkers/kinds.def"
#undef KIND
  };
  return all[static_cast<size_t>(kind)];
}

}  // namespace checkers
