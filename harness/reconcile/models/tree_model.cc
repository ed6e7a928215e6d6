// The model of trees with moves. A value lists the children of each node: {"root":["n1"],"n1":["n2"]}.
//
// Operations are {"op":"add" or "move","node":N,"parent":P} and {"op":"remove","node":N}. The root has the number 0.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <random>

#include "harness/reconcile/base/text.h"
#include "harness/reconcile/models/edit_model.h"
#include "harness/reconcile/models/tree_places.h"

namespace harness::reconcile {

namespace {

std::string node_name(size_t node) { return node == kRootNode ? "root" : fmt::format("n{}", node); }

class TreeModel : public EditModel {
 public:
  explicit TreeModel(const Rules& rules) : capacity_(std::min(rules.limits.max_items, kMaxNode)) {}

  Json empty() const override { return Json::object(); }
  std::string shape() const override { return R"(an object with the children of each node, such as {"root":["n1"]})"; }
  std::optional<Json> normalise(const Json& value) const override {
    if (!value.is_object() || !std::all_of(value.begin(), value.end(), is_list_of_strings)) return std::nullopt;
    Json tree = empty();
    for (const auto& entry : value.items()) {
      if (!entry.value().empty()) tree[entry.key()] = entry.value().get<std::multiset<std::string>>();
    }
    return tree;
  }
  bool has_order() const override { return false; }
  std::string text(const Json& value) const override {
    std::vector<std::string> entries;
    for (const auto& entry : value.items()) {
      entries.insert(entry.key() == "root" ? entries.begin() : entries.end(),
                     printed_name(entry.key()) + ": " + Model::text(entry.value()));
    }
    return fmt::format("{{{}}}", fmt::join(entries, ", "));
  }

  // Additions get rarer as the tree grows, because moves conflict more often among few nodes.
  Json generate(const Step& step, const Json& shown) const override {
    std::mt19937 random(step.choice);
    std::vector<size_t> nodes = subtree(shown, kRootNode);
    const bool removes = step.what == Step::Do::kRemove && random() % 2 == 0;
    if (nodes.size() == 1 || (!removes && (step.count > 1 || random() % nodes.size() == 0)))
      return {{"op", "add"}, {"parent", random() % 2 == 0 ? kRootNode : nodes[random() % nodes.size()]}};
    const size_t node = nodes[1 + random() % (nodes.size() - 1)];
    if (removes) return {{"op", "remove"}, {"node", node}};
    for (const size_t below : subtree(shown, node)) std::erase(nodes, below);
    return {{"op", "move"}, {"node", node}, {"parent", random() % 4 == 0 ? kRootNode : nodes[random() % nodes.size()]}};
  }

  // A series adds siblings, or with `vary` a chain.
  Json successor(Json operation, int vary) const override {
    return is(operation, "add") ? Json{{"op", "add"}, {"parent", operation[vary > 0 ? "node" : "parent"]}} : Json();
  }

  Json fit(const Json& operation, const Json& shown) const override {
    const std::vector<size_t> nodes = subtree(shown, kRootNode);
    size_t node = clamped(operation, "node", 1, kMaxNode), parent = clamped(operation, "parent", 0, kMaxNode);
    if (std::ranges::count(nodes, parent) == 0) parent = kRootNode;
    if (is(operation, "add") && numbers_.size() < capacity_) {
      while (numbers_.contains(node_name(node))) node = node % kMaxNode + 1;
      return {{"op", "add"}, {"node", node}, {"parent", parent}};
    }
    if (std::ranges::count(nodes, node) == 0) return nullptr;
    if (is(operation, "remove")) return {{"op", "remove"}, {"node", node}};
    if (!is(operation, "move") || std::ranges::count(subtree(shown, node), parent) > 0) return nullptr;
    return {{"op", "move"}, {"node", node}, {"parent", parent}};
  }

  Edit perform(const Json& operation, const std::string& actor, const Updates& saw, Json& shown) override {
    TreeUpdate& update = updates_.emplace_back(
        TreeUpdate{updates_.size(), saw, operation["node"].get<size_t>(), operation.value("parent", kRootNode)});
    const std::string op = operation["op"], node = node_name(update.node), parent = node_name(update.parent);
    if (op == "remove") {
      for (const size_t below : subtree(shown, update.node)) update.removed.set(below);
      return {{{"op", op}, {"node", node}}, fmt::format("{} removes {}", actor, node), false};
    }
    Json& siblings = shown[parent];
    update.stays = std::find(siblings.begin(), siblings.end(), Json(node)) != siblings.end();
    siblings.push_back(node);
    numbers_[node] = update.node;
    return {{{"op", op}, {"node", node}, {"parent", parent}},
            fmt::format("{} {}s {} under {}{}", actor, op, node, parent, update.stays ? ", where it already is" : ""),
            false};
  }

  std::optional<Objection> check(const Updates& known, const Json& shown, const std::string& /*reader*/) override {
    std::vector<TreeUpdate> updates;
    std::ranges::copy_if(updates_, std::back_inserter(updates), [&](const auto& each) { return known[each.number]; });
    const auto parents = parents_in(shown);
    const std::string why = parents ? wrong_place(*parents, places_after(updates)) : parents.error();
    if (why.empty()) return std::nullopt;
    return Objection{fmt::format("shows {}, but {}", abbreviated(text(shown)), why),
                     parents ? "misplaced node" : "malformed tree"};
  }

  std::string place_of_difference(const std::vector<Known>& /*known*/, const Json& one,
                                  const Json& other) const override {
    return std::ranges::is_permutation(subtree(one, kRootNode), subtree(other, kRootNode)) ? "the parent of a node"
                                                                                           : "the nodes of a tree";
  }

 private:
  using Parents = std::map<std::string, std::string>;

  // `top` comes first. A replica that lacks earlier deltas may show anything, so this tolerates what is not a tree.
  std::vector<size_t> subtree(const Json& shown, size_t top) const {
    std::vector<size_t> nodes{top};
    Nodes seen = Nodes().set(top);
    for (size_t i = 0; i < nodes.size(); ++i) {
      for (const Json& child : shown.value(node_name(nodes[i]), Json())) {
        const auto number = numbers_.find(child.get_ref<const std::string&>());
        if (number != numbers_.end() && !seen[number->second]) seen.set(nodes.emplace_back(number->second));
      }
    }
    return nodes;
  }

  // The error says why the value is not a tree.
  static std::expected<Parents, std::string> parents_in(const Json& shown) {
    Parents parents;
    for (const auto& entry : shown.items()) {
      for (const Json& child : entry.value()) {
        if (!parents.emplace(child.get<std::string>(), entry.key()).second)
          return std::unexpected(printed_name(child) + " must appear only once");
      }
    }
    std::set<std::string> rooted{"root"};
    for (const auto& entry : parents) {
      std::set<std::string> path;
      for (std::string node = entry.first; !rooted.contains(node); node = parents.at(node)) {
        if (!parents.contains(node)) return std::unexpected(printed_name(node) + " has children and no parent");
        if (!path.insert(node).second)
          return std::unexpected(printed_name(node) + " is its own ancestor: that is a cycle");
      }
      rooted.merge(path);
    }
    return parents;
  }

  std::string wrong_place(const Parents& parents, const std::map<size_t, Places>& places) const {
    for (const auto& [node, parent] : parents) {
      if (!numbers_.contains(node) || !places.contains(numbers_.at(node)))
        return "it has received no addition of " + printed_name(node);
    }
    for (const auto& [number, place] : places) {
      const std::string node = node_name(number);
      const auto parent = parents.find(node);
      if (parent == parents.end() && place.may_be_absent) continue;
      if (parent == parents.end()) return node + " is missing, and no removal explains that";
      if (place.parents[parent->second == "root" ? kRootNode : numbers_.at(parent->second)]) continue;
      if (place.parents.none()) return node + " was removed, and nothing conflicts with that removal";
      std::vector<std::string> allowed;
      for (size_t each = 0; each <= kMaxNode; ++each) {
        if (place.parents[each]) allowed.push_back(node_name(each));
      }
      return fmt::format("{} must be under {}", node, fmt::join(allowed, " or "));
    }
    return "";
  }

  const size_t capacity_;
  std::vector<TreeUpdate> updates_;
  std::map<std::string, size_t> numbers_;  // of all nodes that were added, by name
};

}  // namespace

std::unique_ptr<Model> make_tree_model(const Rules& rules) { return std::make_unique<TreeModel>(rules); }

}  // namespace harness::reconcile
