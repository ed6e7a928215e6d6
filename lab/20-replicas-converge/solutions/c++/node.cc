// A node of Dynamo (DeCandia et al., 2007) that keeps shopping carts.
#include <algorithm>
#include <cstdint>
#include <memory>
#include <stdexcept>
#include <utility>
#include <vector>

#include "protocol.h"  // [include protocol.h]

using Names = std::vector<std::string>;
// [before 18] // The item and quantity of each addition, by its tag.
// The item and quantity of each addition, by its tag. A removed addition leaves null behind, its tombstone.  // [18]
using Cart = json::object_t;
using Carts = std::map<std::string, Cart>;  // by key
// [18] begin
using Answers = std::shared_ptr<std::map<std::string, Cart>>;  // by node

constexpr int kTokens = 16;       // the places of each node on the ring
constexpr int kPatienceMs = 200;  // a node that is silent for this long may be unreachable
constexpr int kHandoffMs = 1000;  // [19]
constexpr int kCompareMs = 500;   // [20]
constexpr int kBuckets = 32;      // replicas are compared in this many parts  // [20]
// [18] end

// A number of 48 bits that is the same on every node.
uint64_t hash_of(const json& value) { return std::hash<std::string>{}(value.dump()) >> 16; }

// A cart as clients see it.
json additions(const Cart& cart) {
  json list = json::array();
  for (const auto& [tag, entry] : cart) {
    if (!entry.is_null()) list.push_back({{"item", entry["item"]}, {"quantity", entry["quantity"]}, {"tag", tag}});
  }
  return list;
}

// The cart with this key, or an empty one. Unlike carts[key], it inserts nothing.
Cart cart_in(const Carts& carts, const std::string& key) { return carts.contains(key) ? carts.at(key) : Cart(); }

// [18] begin
// A cart with all that either knows. Tombstones win, so neither order nor repetition matters.
Cart merge(Cart ours, const Cart& theirs) {
  for (const auto& [tag, entry] : theirs) {
    if (!ours.contains(tag) || entry.is_null()) ours[tag] = entry;
  }
  return ours;
}

Cart merge_all(const Answers& answers) {
  Cart all;
  for (const auto& [node, cart] : *answers) all = merge(std::move(all), cart);
  return all;
}
// [18] end

// One member of the cluster. All members are alike.
class Node : public Protocol {
 public:
  // The first message: who am I, who are the others, and what are the quorums?
  void init(const json& message) {
    const json& body = message["body"];
    name_ = body["node_id"];
    nodes_ = body["node_ids"].get<Names>();
    n_ = body["n"];
    r_ = body["r"];
    w_ = body["w"];
    sloppy_ = body["sloppy"];
    asked_ = message["id"];  // a random number after a restart, so that no msg_id is used twice
    // [18] begin
    for (const std::string& node : nodes_) {
      for (int token = 0; token < kTokens; ++token) ring_[hash_of({node, token})] = node;
    }
    // [18] end
    // [before 20] reply(message, {{"type", "init_ok"}});
    // [before 20] hand_off();  // [19]
    ask("disk", {{"type", "read"}, {"key", "dynamo"}}, [=, this](const json& got) { recover(message, got); });  // [20]
  }

  // What the story of a failure shows of this node.
  json state() const override {
    size_t tags = 0;
    for (const auto& [key, cart] : carts_) tags += cart.size();
    // [before 19] return {{"carts", carts_.size()}, {"tags", tags}};
    // [19] begin
    Names hints_for;
    for (const auto& [home, carts] : hints_) {
      if (!carts.empty()) hints_for.push_back(home);
    }
    return {{"carts", carts_.size()}, {"tags", tags}, {"hints_for", hints_for}};
    // [19] end
  }

  // Every message that is not an answer to `ask` goes to the handler of its type.
  void receive(const json& message) override {
    const std::string type = message["body"]["type"];
    if (type == "init") return init(message);
    if (type == "add") return add(message);
    if (type == "remove") return remove(message);
    if (type == "read") return read(message);
    if (type == "dump") return dump(message);
    if (type == "get") return get(message);          // [18]
    if (type == "put") return put(message);          // [18]
    if (type == "compare") return compare(message);  // [20]
    throw std::runtime_error("no handler for " + message.dump());
  }

  // [18] begin
  // ---- The ring (§4.2, §4.3)

  // The first `count` different nodes that a walk around the ring from the key meets.
  Names preference_list(const std::string& key, size_t count) const {
    Names list;
    for (auto token = ring_.lower_bound(hash_of(key)); list.size() < count; ++token) {
      if (token == ring_.end()) token = ring_.begin();
      if (std::ranges::count(list, token->second) == 0) list.push_back(token->second);
    }
    return list;
  }

  // The nodes that keep this cart.
  Names homes(const std::string& key) const { return preference_list(key, n_); }
  // [18] end

  // ---- Requests of clients (§4.5)

  // A client puts something into a cart.
  void add(const json& message) {
    const json& body = message["body"];
    const std::string key = body["key"], tag = body["tag"];
    const json entry = {{"item", body["item"]}, {"quantity", body["quantity"]}};
    // [before 18] carts_[key][tag] = entry;
    // [before 18] reply(message, {{"type", "add_ok"}});
    write(key, {{tag, entry}}, [=, this] { reply(message, {{"type", "add_ok"}}); });  // [18]
  }

  // A client takes out the additions that it has seen.
  void remove(const json& message) {
    const std::string key = message["body"]["key"];
    // [before 18] for (const std::string tag : message["body"]["tags"]) carts_[key].erase(tag);
    // [before 18] reply(message, {{"type", "remove_ok"}});
    // [18] begin
    Cart change;
    for (const std::string tag : message["body"]["tags"]) change[tag] = nullptr;
    write(key, change, [=, this] { reply(message, {{"type", "remove_ok"}}); });
    // [18] end
  }

  // A client looks into a cart.
  void read(const json& message) {
    const std::string key = message["body"]["key"];
    // [before 18] reply(message, {{"type", "read_ok"}, {"value", additions(cart_in(carts_, key))}});
    // [18] begin
    const auto answers = std::make_shared<Answers::element_type>();
    const auto respond = [=, this] {
      reply(message, {{"type", "read_ok"}, {"value", additions(merge_all(answers))}});
      sleep(kPatienceMs, [=, this] { repair(key, answers); });  // by then the slower homes have answered too
    };
    gather({{{"type", "get"}, {"key", key}}, r_, answers, respond});
    // [18] end
  }

  // The harness asks what this replica holds.
  void dump(const json& message) {
    json value = json::object();
    for (const auto& [key, cart] : carts_) value[key] = additions(cart);
    reply(message, {{"type", "dump_ok"}, {"value", value}});
  }

  // [18] begin
  // ---- Quorums (§4.5)

  // A question to the replicas of a key. `then` is called when a quorum has answered; later answers are still added.
  struct Poll {
    json body;
    size_t quorum;
    Answers answers;
    std::function<void()> then;
  };

  static json put_of(const std::string& key, const Cart& cart) {
    return {{"type", "put"}, {"key", key}, {"cart", cart}};
  }

  // Calls `then` when W nodes have the change, which is itself a small cart.
  void write(const std::string& key, const Cart& change, std::function<void()> then) {
    const auto answers = std::make_shared<Answers::element_type>();
    gather({put_of(key, change), w_, answers, std::move(then)});
    // [19] begin
    // A silent home needs the change even if the quorum was reached without it, or not at all.
    sleep(kPatienceMs, [=, this] { keep_hints(silent_homes(key, answers), key, change); });
    // [19] end
  }

  void gather(const Poll& poll) {
    for (const std::string& home : homes(poll.body["key"])) ask_one(home, poll);
    if (sloppy_) sleep(kPatienceMs, [=, this] { ask_stand_ins(poll, n_); });  // [19]
  }

  void ask_one(const std::string& node, const Poll& poll) {
    ask(node, poll.body, [node, poll](const json& answer) {
      (*poll.answers)[node] = answer.value("cart", Cart());
      if (poll.answers->size() == poll.quorum) poll.then();
    });
  }

  void repair(const std::string& key, const Answers& answers) {
    const Cart cart = merge_all(answers);
    for (const std::string& home : homes(key)) {
      if (answers->contains(home) && answers->at(home) != cart) send(home, put_of(key, cart));
    }
  }

  // ---- A replica (§4.4)

  // A coordinator asks for all that this node knows of a cart, with the tombstones.
  void get(const json& message) {
    const std::string key = message["body"]["key"];
    Cart cart = cart_in(carts_, key);
    for (const auto& [home, carts] : hints_) cart = merge(std::move(cart), cart_in(carts, key));  // [19]
    reply(message, {{"type", "get_ok"}, {"cart", cart}});
  }

  // Another node sends a cart, or a part of one.
  void put(const json& message) {
    const json& body = message["body"];
    // [before 19] merge_into(carts_, body["key"], body["cart"]);
    // [19] begin
    if (body.contains("for")) {
      keep_hints(body["for"], body["key"], body["cart"]);
    } else {
      merge_into(carts_, body["key"], body["cart"]);
    }
    // [19] end
    if (body.contains("msg_id")) reply(message, {{"type", "put_ok"}});
  }

  void merge_into(Carts& carts, const std::string& key, const Cart& change) {
    Cart cart = merge(carts[key], change);
    dirty_ = dirty_ || cart != carts[key];  // [20]
    carts[key] = std::move(cart);
  }
  // [18] end

  // [19] begin
  // ---- Hinted handoff (§4.6)

  // The homes that have not answered so far.
  Names silent_homes(const std::string& key, const Answers& answers) const {
    Names silent = homes(key);
    std::erase_if(silent, [&](const std::string& home) { return answers->contains(home); });
    return silent;
  }

  // Goes on along the preference list, of which the first `asked` nodes have had their chance.
  void ask_stand_ins(Poll poll, size_t asked) {
    if (poll.answers->size() >= poll.quorum || asked == nodes_.size()) return;
    const Names silent = silent_homes(poll.body["key"], poll.answers);
    const Names list = preference_list(poll.body["key"], std::min(asked + silent.size(), nodes_.size()));
    poll.body["for"] = silent;
    for (; asked < list.size(); ++asked) ask_one(list[asked], poll);
    sleep(kPatienceMs, [=, this] { ask_stand_ins(poll, asked); });
  }

  // Remembers that these homes still need the change.
  void keep_hints(const Names& silent, const std::string& key, const Cart& change) {
    for (const std::string& home : silent) merge_into(hints_[home], key, change);
  }

  // Offers each hint to its home, again and again.
  void hand_off() {
    for (const auto& [home, carts] : hints_) {
      for (const auto& [key, cart] : carts) offer(home, key, cart);
    }
    sleep(kHandoffMs, [this] { hand_off(); });
  }

  // Drops the hint when the home has confirmed it. One that has grown meanwhile must be delivered again.
  void offer(const std::string& home, const std::string& key, const Cart& hint) {
    ask(home, put_of(key, hint), [=, this](const json&) {
      if (cart_in(hints_[home], key) != hint) return;
      hints_[home].erase(key);
      dirty_ = true;  // [20]
    });
  }
  // [19] end

  // [20] begin
  // ---- Anti-entropy (§4.7), with one level of hashes in place of a Merkle tree

  // The carts of which the peer is a home too, by bucket.
  std::map<std::string, Carts> shared_with(const std::string& peer) const {
    std::map<std::string, Carts> buckets;
    for (const auto& [key, cart] : carts_) {
      if (std::ranges::count(homes(key), peer) > 0) buckets[std::to_string(hash_of(key) % kBuckets)][key] = cart;
    }
    return buckets;
  }

  // Tells one node after another what this one holds.
  void send_hashes(size_t turn) {
    if (const std::string& peer = nodes_[turn % nodes_.size()]; peer != name_) {
      json hashes = json::object();
      for (const auto& [bucket, carts] : shared_with(peer)) hashes[bucket] = hash_of(carts);
      send(peer, {{"type", "compare"}, {"hashes", hashes}});
    }
    sleep(kCompareMs, [=, this] { send_hashes(turn + 1); });
  }

  // Sends a peer the buckets in which it differs. What this node lacks comes when it sends its own hashes.
  void compare(const json& message) {
    for (const auto& [bucket, carts] : shared_with(message["src"])) {
      if (message["body"]["hashes"].value(bucket, json()) == hash_of(carts)) continue;
      for (const auto& [key, cart] : carts) send(message["src"], put_of(key, cart));
    }
  }

  // ---- The disk

  // Goes on with what the disk holds. A new disk holds nothing, and anti-entropy fills it.
  void recover(const json& init, const json& answer) {
    if (answer["type"] == "read_ok") {
      answer["value"]["carts"].get_to(carts_);
      answer["value"]["hints"].get_to(hints_);
    }
    reply(init, {{"type", "init_ok"}});
    hand_off();
    send_hashes(hash_of(name_));
  }

  // Saves what has changed, and only then lets out the messages that were made meanwhile.
  void flush() {
    if (saving_) return;
    const auto release = [this, messages = std::exchange(outbox_, {})](const json&) {
      saving_ = false;
      for (const auto& [dest, body] : messages) transmit(dest, body);
    };
    saving_ = std::exchange(dirty_, false);
    if (!saving_) return release({});
    ask("disk", {{"type", "write"}, {"key", "dynamo"}, {"value", {{"carts", carts_}, {"hints", hints_}}}}, release);
  }
  // [20] end

  // [20] begin
  // A message to a node or a client waits until the present state is on the disk.
  void send(const std::string& dest, const json& body) override {
    if (dest == "clock" || dest == "disk") return transmit(dest, body);
    outbox_.emplace_back(dest, body);
  }
  // [20] end

 private:
  Names nodes_;
  size_t n_ = 0, r_ = 0, w_ = 0;
  bool sloppy_ = false;
  std::map<uint64_t, std::string> ring_;  // the node at each place  // [18]
  Carts carts_;
  std::map<std::string, Carts> hints_;  // what other nodes have missed, by home  // [19]

  // [20] begin
  bool dirty_ = false;  // carts or hints have changed since the last write to the disk began
  bool saving_ = false;
  std::vector<std::pair<std::string, json>> outbox_;
  // [20] end
};

// [before 20] int main() { Node().run(); }
// [20] begin
int main() {
  Node node;
  node.run([&node] { node.flush(); });
}
// [20] end
