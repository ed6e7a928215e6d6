// Members that come and go (Dynamo §4.8, §4.9). The routing table says who the homes of a key are. A change takes two
// tables, and nodes hear of each at different times:
//
//   the first    old and new homes are homes together; the new ones fetch from the old ones what these hold
//   the second   the new homes are left
//
// An old home hands out its records only once it has the first table. What it stores after that for somebody who knows
// of no change, no new home fetches. The node agrees on tables, and fetches. This part spreads tables, decides whom the
// node hears, and clears out what has moved:
//
//   former home                    each home
//     "take"   key, state  →
//                          ←  "have"  key, state
//
// part.h says when the node calls these functions, and what they can ask of `node`.
#include <algorithm>
#include <map>
#include <set>

#include "part.h"

namespace {

using namespace plugin;

class Tables : public Part {
 public:
  using Part::Part;

  // Whoever needs the newest table will hear of it somehow?
  void on_other_table(const Name& /*other*/, uint64_t /*theirs*/, uint64_t /*ours*/) override {}

  // A write is a write, whoever asks for it?
  bool hears(const Letter& /*letter*/) override { return true; }

  // What others are going to keep need not take room here.
  void on_tick() override {
    for (const Key& key : node.keys()) {
      const std::vector<Name> next = node.next_homes(key);
      if (std::find(next.begin(), next.end(), node.name()) == next.end()) hand_over(key);
    }
  }

  // At a home.
  void on_message(const Name& /*from*/, const Message& message) override {
    if (message.kind == "take") node.merge(message.key, message.state);
  }

 private:
  // At a former home, again and again while it holds the key.
  void hand_over(const Key& key) {
    for (const Name& home : node.next_homes(key)) node.send(home, {"take", key, node.stored(key)});
    node.erase(key);
  }
};

}  // namespace

const Plug plugin::kPlug = {Role::kTables, make<Tables>};
