// A model computes the value that a replica must show, from the full list of updates that the replica has received. It
// never merges states or discards updates, so it cannot repeat the bugs of the code under test. There is one model for
// each kind of CRDT (docs/reference/reconcilers.md).
//
// A new kind is a class in a file of this folder, and a row of kinds(). For example, a flag that stays on once it was
// enabled:
//
//   struct LatchModel : FlagModel {
//     LatchModel() : FlagModel(Bias::kGrowOnly) {}
//     Json expected(const std::vector<Known>& known, const Json& /*shown*/) const override { return !known.empty(); }
//     std::vector<Json> removals(const Json& /*shown*/, const Names& /*names*/) const override { return {}; }
//   };
//   {"latch", "on after any enable", "value", kNever, true, make_latch_model},
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/reconcile/base/history.h"

namespace harness::reconcile {

struct Update {
  Json operation;      // the fields of the update's request: "op", "item", "path" …
  Updates saw;         // the updates that the author of this update had seen
  Updates supersedes;  // the updates in `saw` that this update overwrites or removes
  // Both are 0 unless this is a write with a time. `moved_time` is later than that of all writes in `saw`: it is what a
  // register makes of `time` if it never lets its clock stand still or step back.
  int64_t time = 0;
  int64_t moved_time = 0;
};

// An update that a replica knows.
struct Known {
  size_t number;
  const Update* update;
  bool live;  // true if no known update supersedes this update
};

// The client that makes an update, and what it has seen.
struct Author {
  const std::string& actor;
  int& additions;                 // the number of additions by this actor so far, used to number new tags
  const Json& answer;             // the answer to the author's last read, or null
  const std::vector<Known>& saw;  // the updates that the replica knew at the author's last read
  size_t number;                  // the index of the new update among the history's updates
  int64_t clock = 0;              // see Step::clock
};

// Two different values as text. Long values are shown only where they differ, and `remark` may then say more.
struct Contrast {
  std::string one;
  std::string other;
  std::string remark = {};
};

// The reference model of one kind of CRDT. Its values are normalised JSON, so they can be compared with ==.
class Model {
 public:
  virtual ~Model() = default;

  virtual Json empty() const = 0;  // the value of a key that nobody wrote
  // The normal form of a value that was read, or nothing if the value does not have the form that shape() describes.
  virtual std::optional<Json> normalise(const Json& value) const = 0;
  virtual std::string shape() const = 0;  // describes the form of a value, such as "a list of strings"
  // The value that the replica must show. If several values are allowed and `shown` is one of them, returns `shown`.
  virtual Json expected(const std::vector<Known>& known, const Json& shown) const = 0;
  virtual std::string text(const Json& value) const;
  Contrast contrast(Json one, Json other) const;
  // Whether the order within the lists of a value means something. Otherwise the normal form has them sorted.
  virtual bool has_order() const { return false; }
  // Names the sort of part in which two replicas with these updates differ, such as "the order of a list". Returns ""
  // if the value has only one sort.
  virtual std::string place_of_difference(const std::vector<Known>& /*known*/, const Json& /*one*/,
                                          const Json& /*other*/) const {
    return "";
  }

  // The operations that a client can perform after it was shown this value, simplest first. An operation that is listed
  // twice is twice as likely to be picked. Updates use only `names`. Removals cover all that is shown, `names` first.
  virtual std::vector<Json> updates(const Json& shown, const Names& names) const = 0;
  virtual std::vector<Json> removals(const Json& /*shown*/, const Names& /*names*/) const { return {}; }
  // Fills in the fields of a listed operation that depend on the history: tags, values and times.
  virtual void complete(Json& /*operation*/, const Author& /*author*/) const {}
  // Whether `later` supersedes `earlier`, given that the author of `later` saw `earlier`. complete() has been called
  // on both.
  virtual bool supersedes(const Json& /*later*/, const Json& /*earlier*/) const { return false; }

  // True if reads return the tags (unique ids) of additions, and a removal names the tags that its author saw. Updates
  // then need no causal context.
  virtual bool removes_by_tags() const { return false; }
  // True if reads return Dynamo's causal context. Every update then carries a context, even with Rules::local. A
  // context covers the values that were read and the writes that those values replaced. It has at most one entry per
  // actor.
  virtual bool has_causal_context() const { return false; }
};

struct KindInfo {
  const char* name;
  const char* summary;
  const char* field;  // an alternative name for the field "value" in the answer to a read
  // Whether an update carries the causal context from its client's last read, which may have been at another replica.
  // With kOptional it does so only if --contexts is given. With kDefault it does so unless --local is given.
  enum class Contexts { kNever, kOptional, kDefault } contexts;
  bool in_maps;  // a map may hold values of this kind of CRDT
  std::unique_ptr<Model> (*make)(const Rules&);
};
const std::vector<KindInfo>& kinds();

// Returns true if updates are based on their replica's current state, and not on a client's earlier read
// (Rules::local). `wanted` is set if the user, the program under test or a saved history has made this choice.
bool updates_are_local(const KindInfo& kind, std::optional<bool> wanted);

// Looks up a kind of CRDT by name. For "map:map:counter" it returns the kind "counter", and for "laws:text" the kind
// "laws". The error lists the kinds that exist.
std::expected<const KindInfo*, std::string> kind_named(const std::string& name);

// Makes the model for `rules.kind`, which must be a kind that exists.
std::unique_ptr<Model> make_model(const Rules& rules);

// Whether the addition or the removal wins when an item is both added and removed. Also used for boolean flags, which
// behave like a set with one item.
enum class Bias { kGrowOnly, kAddWins, kRemoveWins, kRemovedForEver };

// The models that kinds() lists.
std::unique_ptr<Model> make_counter_model(const Rules& rules, bool grows_only);
std::unique_ptr<Model> make_set_model(const Rules& rules, Bias bias);
std::unique_ptr<Model> make_flag_model(const Rules& rules, Bias bias);
std::unique_ptr<Model> make_cart_model(const Rules& rules);
std::unique_ptr<Model> make_siblings_model(const Rules& rules);
std::unique_ptr<Model> make_multi_value_model(const Rules& rules);
std::unique_ptr<Model> make_one_value_model(const Rules& rules);
std::unique_ptr<Model> make_last_write_model(const Rules& rules);
std::unique_ptr<Model> make_last_write_map_model(const Rules& rules);
// The model of a map whose values follow the model `values`. The map is nested in `depth` other maps.
std::unique_ptr<Model> make_map_model(std::unique_ptr<Model> values, size_t depth);
// The model of a map that has no deletes of its own: `values` lists them, and treats them as updates of their key.
std::unique_ptr<Model> make_map_of_deletable(std::unique_ptr<Model> values);

// How a value without an order differs from the expected one: "missing value", "extra value" or "wrong value".
std::string symptom_of(Json expected, Json shown);

// As Model::place_of_difference(), for the kind `laws`: "the order of a list at /tags". Only the parts that the
// `initial` value has are named, because they are fields of the type. Other keys are data, and differ from history to
// history.
std::string place_in_any_value(const Json& initial, const Json& one, const Json& other, const std::string& path = "");

bool is_list_of_strings(const Json& value);
std::optional<Json> sorted_strings(const Json& value);  // nothing unless it is a list of strings
bool holds(const Json& list, const Json& element);
// The elements of a list of strings, or the keys of an object, once each. Those that are in `first` come first.
std::vector<std::string> names_shown(const Json& shown, const std::vector<std::string>& first);

}  // namespace harness::reconcile
