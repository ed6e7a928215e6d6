// What a replica must show, computed from all the updates that it knows. A model forgets nothing and merges nothing,
// so it shares no mistake with the code under test. There is one model for each kind (docs/reconcile.md).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/search/reconcile/history.h"

namespace harness::reconcile {

struct Update {
  Json operation;      // the fields of its request: "op", "item", "path" …
  Updates saw;         // what its author had been shown
  Updates supersedes;  // those of `saw` that no longer count wherever this update is known
};

// An update that a replica knows.
struct Known {
  size_t number;
  const Update* update;
  bool live;  // no known update supersedes it
};

// Who makes an update.
struct Author {
  const std::string& actor;
  int& additions;                 // by this actor so far
  const Json& answer;             // to the read that the author saw; null: none
  const std::vector<Known>& saw;  // the updates behind that answer
  size_t number;                  // of the new update
};

// What a client can do in some state, the simplest operation first. An operation that is listed twice is drawn twice as
// often.
struct Operations {
  std::vector<Json> updates;
  std::vector<Json> removals;
};

// Values are JSON in a normal form, in which equal values compare equal.
class Model {
 public:
  virtual ~Model() = default;

  virtual Json empty() const = 0;  // the value of a key that nobody wrote
  // The normal form of a value that was read; none if it does not have the shape().
  virtual std::optional<Json> normalise(const Json& value) const = 0;
  virtual std::string shape() const = 0;  // "a list of strings"
  // The right value. Where several are right and `shown` is one of them, that one.
  virtual Json expected(const std::vector<Known>& known, const Json& shown) const = 0;
  virtual std::string text(const Json& value) const;

  virtual Operations operations(const Json& shown) const = 0;
  // Adds what depends on the history to one of the operations(): tags, values, times.
  virtual void complete(Json& /*operation*/, const Author& /*author*/) const {}
  // Whether `later` supersedes `earlier`, given that its author saw that one. Both are completed operations.
  virtual bool supersedes(const Json& /*later*/, const Json& /*earlier*/) const { return false; }
};

struct KindInfo {
  const char* name;
  const char* summary;
  const char* field;  // of the answer to a read, beside "value"
  // An update may see what a client read elsewhere: never, on request, or unless it is asked to be local.
  enum class Contexts { kNever, kOptional, kDefault } contexts;
  bool in_maps;
  std::unique_ptr<Model> (*make)(const Rules&);
};
const std::vector<KindInfo>& kinds();

// Of "counter", of the values of "map:map:counter", of "laws:text". The error lists the kinds.
tl::expected<const KindInfo*, std::string> kind_named(const std::string& name);
inline bool is_laws(const std::string& kind) { return kind == "laws" || kind.starts_with("laws:"); }

// The kind of the rules must exist.
std::unique_ptr<Model> make_model(const Rules& rules);
// A map whose keys hold `values`. It lies below `depth` other maps.
std::unique_ptr<Model> make_map_model(std::unique_ptr<Model> values, size_t depth);

}  // namespace harness::reconcile
