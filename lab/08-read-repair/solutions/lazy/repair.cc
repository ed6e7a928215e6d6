// Wrong: who changes nothing loses nothing, and repairs nothing.
//
// Read repair (Dynamo §5). A read has asked several nodes, and some told an older state than others. The node that
// asked brings them up to date before it answers, so that the next reader finds no less.
//
//   reader's node                       a home that is behind
//     "repair"    key, state, number  →
//                                     ←  "repaired"  number
//
// part.h says when the node calls these functions, and what they can ask of `node`.
#include <map>
#include <set>

#include "part.h"

namespace {

using namespace plugin;

class Repair : public Part {
 public:
  using Part::Part;

  // At the reader's node.
  void on_read(const Key& key, const std::vector<Answer>& answers, const Action& reply) override {
    const State truth = truth_of(answers);
    const uint64_t number = ++last_number_;
    for (const Name& home : behind(answers, truth)) {
      if (home == node.name()) {
        take(key, truth, [this, number] { repaired(node.name(), number); });
      } else {
        node.send(home, {"repair", key, truth, {number}});
      }
    }
    reply();  // they will get it soon enough?
  }

  void on_message(const Name& from, const Message& message) override {
    const uint64_t number = message.numbers.at(0);
    if (message.kind == "repaired") return repaired(from, number);
    take(message.key, message.state, [this, from, number] { node.send(from, {"repaired", "", "", {number}}); });
  }

 private:
  // What all homes are to hold after this read. Whoever was quickest must know best?
  State truth_of(const std::vector<Answer>& answers) const { return answers.front().state; }

  // Who has to be sent it.
  static std::set<Name> behind(const std::vector<Answer>& answers, const State& truth) {
    std::set<Name> homes;
    for (const Answer& answer : answers) {
      if (answer.home && answer.state != truth) homes.insert(answer.node);
    }
    return homes;
  }

  // At a home that is behind. `done` tells the reader's node.
  void take(const Key& /*key*/, const State& /*truth*/, const Action& done) { done(); }

  // At the reader's node: this home is done with the repair of this number.
  void repaired(const Name& /*home*/, uint64_t /*number*/) {}

  uint64_t last_number_ = 0;
};

}  // namespace

const Plug plugin::kPlug = {Role::kRepair, make<Repair>};
