// Elections: a read returns the term and the leader that a node knows.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/base/names.h"
#include "checkers/semantics/kind_rules.h"
#include "checkers/semantics/semantics.h"

namespace checkers::kinds {
namespace {

struct LeaderRead : Semantics {
  Words shown(const Operation& read, const std::vector<Words>& first) const override {
    if (!read.ok()) return Semantics::shown(read, first);
    const Value& leader = read.result()["leader"];
    return fmt::format("{} in term {}", leader.is_null() ? "no leader" : plain_text(leader),
                       read.result()["term"].integer());
  }
};

bool is_answer_of_election(const Value& value) {
  return value["term"].is_int() &&
         (value["leader"].is_string() ||
          (value["leader"].is_null() && std::ranges::all_of(value.map(), [](const auto& field) {
             return is_word_of(field.first, " term leader ");
           })));
}

}  // namespace

KindRules election() {
  return {.name = "election",
          .describe = describe_as<LeaderRead, Op::kRead>,
          .checkers = {"election"},
          .readers = {"election"},
          .shapes = {{" read ", kAnything, ValueForm{R"({"term": 3, "leader": "n1"})", is_answer_of_election}}}};
}

}  // namespace checkers::kinds
