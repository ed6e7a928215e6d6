// The optional parts of the protocol, which a program declares in its answer to "describe"
// (docs/reference/reconcilers.md).
#pragma once

#include <string>

#include "harness/reconcile/base/reconciler.h"

namespace harness::reconcile {

struct Features {
  enum class TextUnit { kUndeclared, kCodePoints, kUtf16, kUtf8 };
  enum class Runs { kNone, kForward, kBoth };

  bool live = false;          // the program keeps replicas as objects, and requests name them instead of their states
  bool sync = false;          // a live replica can fetch what it lacks directly from another
  bool transactions = false;  // one request may hold several edits of a list, a text or a document
  bool undo = false;          // a replica of a document can undo its own edits
  bool redo = false;
  bool collect = false;                        // the program collects garbage when it is told which updates are stable
  bool sequential = false;                     // a merge must show the value that all orders of its updates give
  bool three_way = false;                      // a merge gets the common ancestor of its two states
  TextUnit text_unit = TextUnit::kUndeclared;  // what the indexes of a text count
  Runs intact_runs = Runs::kNone;              // the directions of typing in which concurrent runs do not interleave
  bool empty_vanish = false;                   // a document need not show its empty maps, lists and texts
  size_t undo_depth = 0;                       // how many requests can be undone in a row; 0: all

  bool operator==(const Features&) const = default;
};

bool is_feature(const std::string& field);
// Reads those fields of the object that are features.
std::expected<Features, std::string> parse_features(const Json& object);
Json to_json(const Features& features);  // has only the fields that differ from their defaults

}  // namespace harness::reconcile
