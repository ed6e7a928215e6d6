// The models of lists, text, trees and documents. These types have too many operations to list them, and too many
// correct values to name one. So their models generate an operation from a number, and say what is wrong with a value.
//
// Apart from "op" and "path", the fields of their operations are numbers, and smaller ones are simpler. An object
// serves one history, and remembers its updates and reads.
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
    bool is_predicted = true;  // whether perform() has computed exactly what its author must show
  };
  struct Objection {
    std::string text;         // continues a sentence whose subject is the replica: "shows …, but …"
    std::string symptom;      // as Failure::symptom
    Json expected = {};       // null unless exactly one value is correct
    bool names_flaw = false;  // as in Failure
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
  // Whether another edit may follow the last one without a read: in its series, or in its transaction.
  virtual bool may_go_on() const { return true; }
  // The next edit is in one transaction with the one before.
  virtual void join_transaction() {}
  // The actor's replica was loaded or has collected garbage, so it may have lost what it needs for an undo.
  virtual void reopen(const std::string& /*actor*/) {}
  // Checks a read of a state that has no gaps. Later objections may cite this read as `reader`.
  virtual std::optional<Objection> check(const Updates& known, const Json& shown, const std::string& reader) = 0;

  bool has_order() const override { return true; }
  Json expected(const std::vector<Known>& /*known*/, const Json& shown) const final { return shown; }
  std::vector<Json> updates(const Json& /*shown*/, const Names& /*names*/) const final { return {}; }

 protected:
  Objection instead_of(const Json& expected, const Json& shown) const;
  // The next insert or delete of a series. With `vary` it types forward or presses backspace; else it stays at its
  // index.
  static Json moved_on(Json operation, int vary);
  static size_t units_in(std::string_view text, Features::TextUnit unit);
  static bool is(const Json& operation, const char* op) { return operation.contains("op") && operation["op"] == op; }
  static size_t clamped(const Json& operation, const char* field, size_t min, size_t max) {
    const bool valid = operation.contains(field) && operation[field].is_number_integer() && operation[field] >= 0;
    return valid ? std::clamp(operation[field].get<size_t>(), min, max) : min;
  }
};

std::unique_ptr<Model> make_list_model(const Rules& rules);  // for the kinds "list" and "text"
std::unique_ptr<Model> make_tree_model(const Rules& rules);
std::unique_ptr<Model> make_document_model(const Rules& rules);

enum class Container { kMap, kList, kText };
size_t shape_of_filled(Container container);  // the "shape" in an operation on a document; it has two entries

// Whether two documents are equal apart from empty maps, lists and texts.
bool differ_only_in_empty(const Json& one, const Json& other);

inline bool is_undo_or_redo(const Json& operation) {
  return operation.contains("op") && (operation["op"] == "undo" || operation["op"] == "redo");
}

}  // namespace harness::reconcile
