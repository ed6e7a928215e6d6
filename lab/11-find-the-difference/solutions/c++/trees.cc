// Anti-entropy (Dynamo §4.7). Two replicas find the keys in which they differ, and send each other only those.
//
// Keys hang in a tree. A branch is named by the way to it: "" is the root, "3" one of its sixteen children, "3f" a
// child of that. A hash stands for all that a replica holds in a branch. Where two hashes are equal there is nothing to
// do.
//
//   "root"      the hash of everything
//   "children"  branch, the hashes of its sixteen children
//   "want"      branch: send me your records in it
//   "record"    key, state
//
// A real node keeps the hashes up to date as it writes; here they are computed when they are needed.
// part.h says when the node calls these functions, and what they can ask of `node`.
#include <string_view>

#include "part.h"

namespace {

using namespace plugin;

using Path = std::string;
constexpr std::string_view kDigits = "0123456789abcdef";
constexpr size_t kDeepest = 16;

class Trees : public Part {
 public:
  using Part::Part;

  // With another peer each time.
  void on_tick() override {
    const std::vector<Name> others = node.others();
    if (others.empty()) return;
    const Name& peer = others[++turn_ % others.size()];
    if (node.is_up(peer)) node.send(peer, {"root", "", "", {hash_of(keys_of(peer, ""))}});
  }

  void on_message(const Name& from, const Message& message) override {
    if (message.kind == "record") return node.merge(message.key, message.state);
    const Path& branch = message.key;
    const std::vector<Key> keys = keys_of(from, branch);
    if (message.kind == "want") return send_records(from, keys);
    if (message.kind == "root") return compare(from, branch, keys, message.numbers.at(0));
    // [11] begin
    const auto children = split(branch, keys);
    for (size_t i = 0; i < children.size(); ++i) compare(from, branch + kDigits[i], children[i], message.numbers.at(i));
    // [11] end
  }

 private:
  // [before 11] // We hold `keys` in this branch, and the peer's hash of it is `theirs`.
  void compare(const Name& peer, const Path& branch, const std::vector<Key>& keys, uint64_t theirs) {
    constexpr size_t kFewKeys = 4;  // cheaper to send than sixteen hashes  // [11]
    if (hash_of(keys) == theirs) return;
    // [before 11] send_records(peer, keys);  // it must be one of these
    // [before 11] node.send(peer, {"want", branch});
    // [11] begin
    if (keys.size() <= kFewKeys || branch.size() == kDeepest) {
      send_records(peer, keys);
      return node.send(peer, {"want", branch});
    }
    Message hashes{"children", branch};
    for (const std::vector<Key>& child : split(branch, keys)) hashes.numbers.push_back(hash_of(child));
    node.send(peer, hashes);
  }

  std::vector<std::vector<Key>> split(const Path& branch, const std::vector<Key>& keys) const {
    std::vector<std::vector<Key>> children(kDigits.size());
    for (const Key& key : keys) children[kDigits.find(path_of(key)[branch.size()])].push_back(key);
    return children;
    // [11] end
  }

  // Sixteen digits from 0 to f: the way from the root of the tree to the key.
  Path path_of(const Key& key) const {
    Path path;
    for (uint64_t rest = node.hash(key); path.size() < kDeepest; rest /= 16) path += kDigits[rest % 16];
    return path;
  }

  // Our keys in a branch, as far as the peer is a home of them, too.
  std::vector<Key> keys_of(const Name& peer, const Path& branch) const {
    std::vector<Key> keys = node.keys();
    std::erase_if(keys, [&](const Key& key) {
      return !node.is_home(peer, key) || (!branch.empty() && !path_of(key).starts_with(branch));
    });
    return keys;
  }

  // [before 11] // Stands for the records of these keys, in whatever order. Who has the same keys has the same?
  // Stands for the records of these keys, in whatever order.  // [11]
  uint64_t hash_of(const std::vector<Key>& keys) const {
    uint64_t all = 0;
    // [before 11] for (const Key& key : keys) all ^= node.hash(key);
    for (const Key& key : keys) all ^= node.hash(key + node.stored(key));  // [11]
    return all;
  }

  void send_records(const Name& peer, const std::vector<Key>& keys) {
    for (const Key& key : keys) node.send(peer, {"record", key, node.stored(key)});
  }

  size_t turn_ = 0;
};

}  // namespace

const Plug plugin::kPlug = {Role::kTrees, make<Trees>};
