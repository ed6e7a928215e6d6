// Logs: clients append records to a key, and read all of them.
#include "checkers/collections/log.h"
#include "checkers/kinds/key_writes.h"
#include "checkers/kinds/shared.h"
#include "checkers/semantics/kind_rules.h"

namespace checkers::kinds {

KindRules log() {
  return {.name = "log",
          .describe = describe_as<Appending, Op::kAppend>,
          .checkers = {"log"},
          .promises = [](const TestInfo&, const Promises& promises,
                         const PromiseLimits& limits) { return log_promises(promises.guarantees, limits.of_writes); },
          .readers = {"log"},
          .shapes = {{" append ", kSomething, kUnread, "offset"},
                     {" read ", kAnything, ValueForm{"a list of [offset, record]", is_numbered_list}}}};
}

}  // namespace checkers::kinds
