// The model of documents: maps, lists and texts that are nested in each other. A value is a JSON object, in which each
// string is a text, and each number was written once. It has no rules for concurrent edits. It only says that an edit
// has the same effect as on plain JSON, and that an undo restores the earlier value if nothing came between.
//
// An operation has a "path" of keys and indexes, and "shape" selects what it writes from kShapes:
//
//   {"op":"set","path":P,"shape":S}                            P ends with a key, or the index of an element
//   {"op":"remove","path":P}                                   P ends with a key
//   {"op":"insert","path":P,"index":I,"length":N,"shape":S}    P leads to a list, or with "bytes" to a text
//   {"op":"delete","path":P,"index":I,"length":N}
//   {"op":"undo"}, {"op":"redo"}
#include <fmt/format.h>

#include <map>
#include <random>

#include "harness/reconcile/base/text.h"
#include "harness/reconcile/models/edit_model.h"

namespace harness::reconcile {

namespace {

// The simplest come first. Each 0 becomes a new number, each x a new character, and a and b the plain keys.
constexpr std::array kShapes = {"0",
                                "{}",
                                "[]",
                                R"("")",
                                R"({"a":0})",
                                "[0]",
                                R"("x")",
                                "[0,0]",
                                R"("xx")",
                                R"({"a":0,"b":0})",
                                R"([{"a":0}])",
                                R"({"a":[0]})"};
constexpr std::array<size_t, 3> kShapesWithMaps = {4, 9, 10};
constexpr std::array<size_t, 5> kShapesWithSequences = {5, 6, 7, 8, 11};
constexpr size_t kMaxDepth = 4;  // only numbers are written this deep
constexpr size_t kMaxParts = 2000;

const Json& shape_number(size_t number) {
  static const std::vector<Json> kParsed = [] {
    std::vector<Json> all;
    for (const char* shape : kShapes) all.push_back(Json::parse(shape));
    return all;
  }();
  return kParsed[number];
}

// The number of values and characters in a shape, itself included.
size_t parts_of(const Json& shape) {
  size_t parts = 1 + (shape.is_string() ? shape.get_ref<const std::string&>().size() : 0);
  if (shape.is_structured()) {
    for (const Json& inner : shape) parts += parts_of(inner);
  }
  return parts;
}

size_t length_of(const Json& container) {
  return container.is_string() ? characters_of(container.get_ref<const std::string&>()).size() : container.size();
}

// Returns what the path leads to, or null. An index beyond a list's end is changed to that of its last element.
const Json* follow(Json& path, const Json& root) {
  const Json* at = &root;
  for (Json& part : path) {
    if (at->is_object() && part.is_string() && at->contains(part)) {
      at = &(*at)[part.get_ref<const std::string&>()];
    } else if (at->is_array() && !at->empty() && part.is_number_integer() && part >= 0) {
      part = std::min(part.get<size_t>(), at->size() - 1);
      at = &(*at)[part.get<size_t>()];
    } else {
      return nullptr;
    }
  }
  return at;
}

// Appends the paths of all maps, lists and texts in `value`, which is at `path`.
void list_containers(const Json& value, Json& path, std::vector<Json>& all) {
  if (value.is_structured() || value.is_string()) all.push_back(path);
  if (!value.is_structured() || path.size() == kMaxDepth) return;
  size_t index = 0;
  for (auto inner = value.begin(); inner != value.end(); ++inner, ++index) {
    path.push_back(value.is_object() ? Json(inner.key()) : Json(index));
    list_containers(*inner, path, all);
    path.erase(path.size() - 1);
  }
}

// Leaves out the empty maps, lists and texts under keys, and with `in_lists` also those that are elements.
Json without_empty(Json value, bool in_lists) {
  if (!value.is_structured()) return value;
  for (auto inner = value.begin(); inner != value.end();) {
    *inner = without_empty(std::move(*inner), in_lists);
    const bool is_empty = inner->is_string() ? *inner == "" : inner->is_structured() && inner->empty();
    inner = is_empty && (in_lists || value.is_object()) ? value.erase(inner) : std::next(inner);
  }
  return value;
}

// The elements of a list or the characters of a text, sorted; for a map, its values.
std::vector<Json> sorted_contents(const Json& container) {
  std::vector<Json> contents;
  if (container.is_structured()) contents.assign(container.begin(), container.end());
  if (container.is_string()) {
    for (const std::string_view each : characters_of(container.get_ref<const std::string&>()))
      contents.emplace_back(each);
  }
  std::sort(contents.begin(), contents.end());
  return contents;
}

std::string printed_path(const Json& path) {
  std::string text;
  for (const Json& part : path)
    text += part.is_string() ? (text.empty() ? "" : ".") + printed_name(part) : "[" + part.dump() + "]";
  return text;
}

class DocumentModel : public EditModel {
 public:
  explicit DocumentModel(const Rules& rules)
      : features_(rules.features),
        keys_(plain_names(rules.limits).keys),
        alphabet_(rules.limits.alphabet),
        room_(std::min(rules.limits.max_items, kMaxParts)) {}

  Json empty() const override { return Json::object(); }
  std::string shape() const override { return "an object"; }
  std::optional<Json> normalise(const Json& value) const override {
    if (!value.is_object()) return std::nullopt;
    // Edits count the elements that a replica really shows, so those stay.
    return std::optional<Json>(std::in_place, features_.empty_vanish ? without_empty(value, false) : value);
  }
  std::string text(const Json& value) const override { return value.dump(); }

  Json generate(const Step& step, const Json& shown) const override {
    std::minstd_rand random(step.choice);
    random.discard(1);  // the first number is small if the seed is
    const auto below = [&random](size_t end) { return random() / 16 % end; };
    Json path = Json::array();
    std::vector<Json> paths;
    list_containers(shown, path, paths);
    // Edits conflict most if all replicas work on the same part, while one of them removes it.
    const bool is_aimed = step.aim != Step::Aim::kAnywhere, wants_map = step.aim == Step::Aim::kMap;
    const auto part = std::find_if(paths.begin() + 1, paths.end(),
                                   [&](Json& each) { return follow(each, shown)->is_object() == wants_map; });
    if (is_aimed && part == paths.end()) {
      const size_t shape = wants_map ? kShapesWithMaps[below(kShapesWithMaps.size())]
                                     : kShapesWithSequences[below(kShapesWithSequences.size())];
      return {{"op", "set"}, {"path", Json::array({keys_[below(keys_.size())]})}, {"shape", shape}};
    }
    path = is_aimed ? *part : paths[below(paths.size())];
    if (step.around && !path.empty()) {
      while (path.size() > 1 && below(3) == 0) path.erase(path.size() - 1);
      if (below(3) == 0) return {{"op", "set"}, {"path", path}, {"shape", below(kShapes.size())}};
      if (path.back().is_string()) return {{"op", "remove"}, {"path", path}};
      const Json index = path.back();
      path.erase(path.size() - 1);
      return {{"op", "delete"}, {"path", path}, {"index", index}};
    }
    const Json& container = *follow(path, shown);
    const size_t size = length_of(container);
    const bool removes = step.what == Step::Do::kRemove && size > 0;
    const size_t shape = !path.empty() && below(2) == 0 ? 0 : below(kShapes.size());
    if (container.is_object()) {
      const std::vector<std::string>& keys = step.names ? step.names->keys : keys_;
      path.push_back(removes ? names_shown(container, {})[below(size)] : keys[below(keys.size())]);
      return {{"op", removes ? "remove" : "set"}, {"path", path}, {"shape", shape}};
    }
    if (container.is_array() && size > 0 && !removes && step.count == 1 && below(4) == 0) {
      path.push_back(below(size));
      return {{"op", "set"}, {"path", path}, {"shape", shape}};
    }
    return {{"op", removes ? "delete" : "insert"},
            {"path", path},
            {"index", below(2) == 0 ? cursor_ : below(size + 1)},
            {"length", step.count > 1 || below(2) == 0 ? 1 : 1 + below(3)},
            {"shape", step.count > 1 ? 0 : shape},
            {"bytes", step.names ? 1 + below(4) : 1}};
  }

  // A series overwrites one place again and again, or goes on as in a list.
  Json successor(Json operation, int vary) const override {
    return operation.contains("index") ? moved_on(std::move(operation), vary) : operation;
  }

  Json fit(const Json& operation, const Json& shown) const override {
    if (is(operation, "undo")) return features_.undo ? Json{{"op", "undo"}} : Json();
    if (is(operation, "redo")) return features_.redo ? Json{{"op", "redo"}} : Json();
    if (!operation.contains("path") || !operation["path"].is_array()) return nullptr;
    Json path = operation["path"];
    const Json* target = follow(path, shown);
    const size_t shape = clamped(operation, "shape", 0, path.size() < kMaxDepth ? kShapes.size() - 1 : 0);
    if (is(operation, "set") && !path.empty()) {
      Json outer(path.begin(), path.end() - 1);
      const Json* parent = follow(outer, shown);
      const bool exists = target != nullptr || (parent != nullptr && parent->is_object() && path.back().is_string());
      if (!exists || parts_of(shape_number(shape)) > room_) return nullptr;
      return {{"op", "set"}, {"path", path}, {"shape", shape}};
    }
    if (target == nullptr || path.empty()) return nullptr;
    if (is(operation, "remove")) return path.back().is_string() ? Json{{"op", "remove"}, {"path", path}} : Json();
    if (!target->is_array() && !target->is_string()) return nullptr;
    const size_t size = length_of(*target);
    if (is(operation, "delete") && size > 0) {
      const size_t index = clamped(operation, "index", 0, size - 1);
      return {{"op", "delete"},
              {"path", path},
              {"index", index},
              {"length", clamped(operation, "length", 1, size - index)}};
    }
    const size_t max_length = room_ / (target->is_array() ? parts_of(shape_number(shape)) : 1);
    if (!is(operation, "insert") || max_length == 0) return nullptr;
    Json insert = {{"op", "insert"},
                   {"path", path},
                   {"index", clamped(operation, "index", 0, size)},
                   {"length", clamped(operation, "length", 1, max_length)}};
    const size_t bytes = clamped(operation, "bytes", 1, 4);
    if (target->is_array()) insert["shape"] = shape;
    if (target->is_string() && alphabet_.empty() && bytes > 1) insert["bytes"] = bytes;
    return insert;
  }

  Edit perform(const Json& operation, const std::string& actor, const Updates& saw, Json& shown) override {
    Stacks& stacks = stacks_[actor];
    if (stacks.known != saw) stacks = {};
    stacks.known = latest_ = Updates(saw).set(updates_++);

    if (is_undo_or_redo(operation)) {
      const bool undoes = is(operation, "undo");
      before_undo_ = undoes ? shown : Json();
      step_between(undoes ? stacks.done : stacks.undone, undoes ? stacks.undone : stacks.done, shown);
      return {operation, actor + (undoes ? " undoes an edit" : " redoes an edit"), false};
    }
    if (features_.undo && !joins_) stacks.done.push_back({shown});
    if (features_.undo_depth > 0 && stacks.done.size() > features_.undo_depth) stacks.done.erase(stacks.done.begin());
    if (features_.undo && joins_) stacks.done.back().is_transaction = true;
    joins_ = took_back_transaction_ = false;
    stacks.undone.clear();
    Edit edit = change(operation, shown);
    edit.sentence.insert(0, actor + " ");
    expected_ = shown;
    before_undo_ = nullptr;
    // It is not known which of the empty containers are still there.
    edit.is_predicted = may_go_on_ = !features_.empty_vanish || without_empty(shown, true) == shown;
    return edit;
  }
  bool may_go_on() const override { return may_go_on_; }
  void join_transaction() override { joins_ = true; }
  void reopen(const std::string& actor) override { stacks_.erase(actor); }

  std::optional<Objection> check(const Updates& known, const Json& shown, const std::string& /*reader*/) override {
    const Json& expected = known.none() ? nothing_ : expected_;
    if ((known.any() && known != latest_) || expected.is_null() || expected == shown) return std::nullopt;
    const bool only_empty = differ_only_in_empty(expected, shown);
    if (only_empty && features_.empty_vanish) return std::nullopt;
    Objection objection = instead_of(expected, shown);
    if (took_back_transaction_) objection.symptom += " for a transaction";
    if (shown == before_undo_) {
      objection.symptom = "undo without effect";
      objection.names_flaw = true;
    } else if (only_empty && parts_of(shown) < parts_of(expected)) {
      objection.symptom = "missing empty container";
      objection.names_flaw = true;
    }
    return objection;
  }

  std::string place_of_difference(const std::vector<Known>& /*known*/, const Json& one,
                                  const Json& other) const override {
    return differ_only_in_empty(one, other) ? "empty containers" : place_below(Json::array(), one, other);
  }

 private:
  // `one` and `other` are what two replicas show of the container at `path`.
  std::string place_below(const Json& path, const Json& one, const Json& other) const {
    if (!one.is_object() && sorted_contents(one) == sorted_contents(other))
      return one.is_array() ? "the order of a list" : "the order of a text";
    if (one.is_string()) return "the characters of a text";
    for (size_t index = 0; one.size() == other.size() && index < one.size(); ++index) {
      const auto step = static_cast<std::ptrdiff_t>(index);
      const auto mine = std::next(one.begin(), step), theirs = std::next(other.begin(), step);
      if (one.is_object() && mine.key() != theirs.key()) break;
      if (*mine == *theirs) continue;
      Json inner = path;
      inner.push_back(one.is_object() ? Json(mine.key()) : Json(index));
      if (is_one_container(inner, *mine, *theirs)) return place_below(inner, *mine, *theirs);
      break;
    }
    return one.is_object() ? "the entries of a map" : "the elements of a list";
  }

  // Otherwise the replicas show the results of different writes of that place.
  bool is_one_container(const Json& path, const Json& one, const Json& other) const {
    if (one.type() != other.type() || !(one.is_structured() || one.is_string())) return false;
    const auto writes_it = [&path](const Json& written) {
      return written.size() <= path.size() && std::equal(written.begin(), written.end(), path.begin());
    };
    const std::vector<Json> mine = sorted_contents(one), theirs = sorted_contents(other);
    return std::ranges::count_if(written_, writes_it) <= 1 ||
           std::find_first_of(mine.begin(), mine.end(), theirs.begin(), theirs.end()) != mine.end();
  }

  // The values to which an actor's undos and redos lead, the next one last. They hold while it receives nothing.
  struct Target {
    Json value;
    bool is_transaction = false;
  };
  struct Stacks {
    Updates known;
    std::vector<Target> done, undone;
  };

  // Libraries differ on whether an edit without a visible effect counts, so nothing is expected beyond one.
  void step_between(std::vector<Target>& from, std::vector<Target>& to, const Json& shown) {
    expected_ = from.empty() || from.back().value == shown ? Json() : from.back().value;
    if (expected_.is_null()) {
      from.clear();
      to.clear();
      return;
    }
    took_back_transaction_ = from.back().is_transaction;
    from.pop_back();
    to.push_back({shown, took_back_transaction_});
  }

  std::string new_text(size_t length, size_t bytes) {
    constexpr std::array<std::string_view, 4> kByBytes = {"abcdefghijklmnopqrstuvwxyz", "αβγδεζηθ", "一二三四五六七八",
                                                          "😀😁😂😃😄😅😆😇"};
    const auto characters = characters_of(alphabet_.empty() ? kByBytes[bytes - 1] : alphabet_);
    std::string text;
    for (; length > 0; --length, --room_) text += characters[characters_++ % characters.size()];
    return text;
  }

  Json new_value(const Json& shape) {
    --room_;
    if (shape.is_number()) return ++numbers_;
    if (shape.is_string()) return new_text(length_of(shape), 1);
    Json value(shape.type());
    for (auto inner = shape.begin(); inner != shape.end(); ++inner) {
      Json& place = shape.is_array() ? value.emplace_back() : value[inner.key() == "a" ? keys_.front() : keys_.back()];
      place = new_value(*inner);
    }
    return value;
  }

  // Makes the edit in plain JSON. The sentence lacks its subject.
  Edit change(const Json& operation, Json& shown) {
    const Json& path = operation["path"];
    const Json outer_path = operation.contains("index") ? path : Json(path.begin(), path.end() - 1);
    const auto inside = [](Json& outer, const Json& part) -> Json& {
      return part.is_string() ? outer[part.get<std::string>()] : outer[part.get<size_t>()];
    };
    Json* container = &shown;
    for (const Json& part : outer_path) container = &inside(*container, part);
    Json request = {{"op", operation["op"]}, {"path", path}};
    const std::string place = printed_path(path);

    if (is(operation, "insert")) cursor_ = operation["index"].get<size_t>() + operation["length"].get<size_t>();
    if (is(operation, "remove")) {
      container->erase(path.back().get<std::string>());
      return {std::move(request), "removes " + place};
    }
    if (is(operation, "set")) {
      written_.push_back(path);
      const Json& value = request["value"] = inside(*container, path.back()) =
          new_value(shape_number(operation["shape"]));

      std::string sentence = fmt::format("sets {} to {}", place, abbreviated(value.dump()));
      return {std::move(request), std::move(sentence)};
    }
    const Json part = container->is_array() ? splice_list(operation, *container, request)
                                            : splice_text(operation, *container, request);
    std::string sentence = fmt::format("{}s {} at index {} of {}", operation["op"].get<std::string>(),
                                       abbreviated(part.dump()), request["index"].dump(), place);
    return {std::move(request), std::move(sentence)};
  }

  // These two complete the request, and return what was inserted or deleted.
  Json splice_list(const Json& operation, Json& list, Json& request) {
    const std::ptrdiff_t index = operation["index"], length = operation["length"];
    request["index"] = index;
    if (is(operation, "delete")) {
      request["length"] = length;
      Json deleted(list.begin() + index, list.begin() + index + length);
      list.erase(list.begin() + index, list.begin() + index + length);
      return deleted;
    }
    Json& values = request["values"];
    while (std::ssize(values) < length) values.push_back(new_value(shape_number(operation["shape"])));
    list.insert(list.begin() + index, values.begin(), values.end());
    return values;
  }
  Json splice_text(const Json& operation, Json& container, Json& request) {
    auto& text = container.get_ref<std::string&>();
    const auto characters = characters_of(text);
    const auto offset_of = [&](size_t index) {
      return index < characters.size() ? static_cast<size_t>(characters[index].data() - text.data()) : text.size();
    };
    const size_t index = operation["index"], length = operation["length"], begin = offset_of(index);
    request["index"] = units_in(text.substr(0, begin), features_.text_unit);
    if (is(operation, "delete")) {
      std::string deleted = text.substr(begin, offset_of(index + length) - begin);
      request["length"] = units_in(deleted, features_.text_unit);
      text.erase(begin, deleted.size());
      return deleted;
    }
    const std::string inserted = new_text(length, clamped(operation, "bytes", 1, 4));
    text.insert(begin, inserted);
    return request["text"] = inserted;
  }

  const Features features_;
  const std::vector<std::string> keys_;
  const std::string alphabet_;
  const Json nothing_ = Json::object();
  size_t room_;  // for further values and characters
  size_t updates_ = 0, numbers_ = 0, characters_ = 0;
  size_t cursor_ = 0;  // the end of the last insert
  std::map<std::string, Stacks> stacks_;
  std::vector<Json> written_;  // the path of each "set"
  bool joins_ = false, took_back_transaction_ = false, may_go_on_ = true;
  Json before_undo_;  // what the replica showed; null unless the latest update is an undo
  Updates latest_;    // what the author of the latest update knew after it

  Json expected_;  // what it must show then; null: anything
};

}  // namespace

bool differ_only_in_empty(const Json& one, const Json& other) {
  return without_empty(one, true) == without_empty(other, true);
}

size_t shape_of_filled(Container container) {
  const std::string_view shape = container == Container::kMap    ? R"({"a":0,"b":0})"
                                 : container == Container::kList ? "[0,0]"
                                                                 : R"("xx")";
  return static_cast<size_t>(std::find(kShapes.begin(), kShapes.end(), shape) - kShapes.begin());
}

std::unique_ptr<Model> make_document_model(const Rules& rules) { return std::make_unique<DocumentModel>(rules); }

}  // namespace harness::reconcile
