// Data whose operations the library does not describe: that of a user's own model, and whatever no workload records.
#include "checkers/kinds/shared.h"
#include "checkers/semantics/kind_rules.h"

namespace checkers::kinds {
namespace {

std::optional<Recognition> recognise_etcd(const Samples& samples) {
  for (const std::string_view f : {"txn", "range", "watch"}) {
    const Value& asked = samples.asked(f);
    if (asked["Txn"].is_map() || asked["Range"].is_map() || asked["Watch"].is_map())
      return Recognition{Recognition::kRequests, "etcd"};
  }
  return std::nullopt;
}

// Without a model, only the user's rules check the operations.
std::vector<Promise> promises_of_model(const TestInfo& test, const Promises& promises, const PromiseLimits& limits) {
  return promises.guarantees.linearizable() ? only_linearizable(test, promises, limits) : std::vector<Promise>();
}

}  // namespace

KindRules custom() {
  return {.name = "custom",
          .checkers = {"linearizable"},
          .promises = promises_of_model,
          .imported = {{.name = "program", .checkers = {"linearizable"}, .packs = true}},
          .opaque = true};
}

KindRules other() {
  return {
      .name = "other", .describe = describe_transaction, .recognise = recognise_etcd, .imported = {{"etcd", {"etcd"}}}};
}

}  // namespace checkers::kinds
