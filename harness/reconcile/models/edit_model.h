// The models of lists, text and trees. These types have too many operations to list them, and too many correct values
// to name one. So their models generate an operation from a number, and say what is wrong with a value.
//
// Apart from "op", the fields of their operations are numbers, and smaller ones are simpler. An object serves one
// history, and remembers its updates and reads.
#pragma once

#include <algorithm>
#include <optional>
#include <string>

#include "harness/reconcile/models/model.h"

namespace harness::reconcile {

class EditModel : public Model {
 public:
  struct Edit {
    Json request;
    std::string sentence;
  };
  struct Objection {
    std::string text;    // continues a sentence whose subject is the replica: "shows …, but …"
    Json expected = {};  // null unless exactly one value is correct
  };

  // The operation that `step.choice` selects. It must still go through fit().
  virtual Json generate(const Step& step, const Json& shown) const = 0;
  // The operation that follows this one in a series, or null. It must still go through fit().
  virtual Json successor(Json operation, int vary) const = 0;
  // The most similar operation that is possible on `shown`, or null. `operation` may be any JSON.
  virtual Json fit(const Json& operation, const Json& shown) const = 0;
  // Records the history's next update, a result of fit(). `shown` becomes what the next edit of the same series or
  // transaction starts from.
  virtual Edit perform(const Json& operation, const std::string& actor, const Updates& saw, Json& shown) = 0;
  // Checks a read of a state that has no gaps. Later objections may cite this read as `reader`.
  virtual std::optional<Objection> check(const Updates& known, const Json& shown, const std::string& reader) = 0;

  Json expected(const std::vector<Known>& /*known*/, const Json& shown) const final { return shown; }
  std::vector<Json> updates(const Json& /*shown*/, const Names& /*names*/) const final { return {}; }

 protected:
  static bool is(const Json& operation, const char* op) { return operation.contains("op") && operation["op"] == op; }
  static size_t clamped(const Json& operation, const char* field, size_t min, size_t max) {
    const bool valid = operation.contains(field) && operation[field].is_number_integer() && operation[field] >= 0;
    return valid ? std::clamp(operation[field].get<size_t>(), min, max) : min;
  }
};

std::unique_ptr<Model> make_list_model(const Rules& rules);  // for the kinds "list" and "text"
std::unique_ptr<Model> make_tree_model(const Rules& rules);

}  // namespace harness::reconcile
