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

  // [before 8] // At the reader's node.
  void on_read(const Key& key, const std::vector<Answer>& answers, const Action& reply) override {
    const State truth = truth_of(answers);
    const std::set<Name> homes = behind(answers, truth);  // [8]
    if (homes.empty()) return reply();                    // [8]
    const uint64_t number = ++last_number_;
    // [before 8] for (const Name& home : behind(answers, truth)) {
    reads_[number] = {homes, reply, node.now_ms()};  // [8]
    for (const Name& home : homes) {                 // [8]
      if (home == node.name()) {
        take(key, truth, [this, number] { repaired(node.name(), number); });
      } else {
        node.send(home, {"repair", key, truth, {number}});
      }
    }
    // [before 8] reply();  // they will get it soon enough?
  }

  void on_message(const Name& from, const Message& message) override {
    const uint64_t number = message.numbers.at(0);
    if (message.kind == "repaired") return repaired(from, number);
    take(message.key, message.state, [this, from, number] { node.send(from, {"repaired", "", "", {number}}); });
  }

  // [8] begin
  // Messages get lost. By now the node has answered these readers by itself.
  void on_tick() override {
    std::erase_if(reads_, [this](const auto& read) { return node.now_ms() - read.second.began > 1000; });
  }
  // [8] end

 private:
  // [before 8] // What all homes are to hold after this read. Whoever was quickest must know best?
  // [before 8] State truth_of(const std::vector<Answer>& answers) const { return answers.front().state; }
  // [8] begin
  struct Read {
    std::set<Name> awaited;
    Action reply;
    int64_t began = 0;
  };

  // What all homes are to hold after this read.
  State truth_of(const std::vector<Answer>& answers) const {
    State truth;
    for (const Answer& answer : answers) truth = node.join(truth, answer.state);
    return truth;
  }
  // [8] end

  // [before 8] // Who has to be sent it.
  static std::set<Name> behind(const std::vector<Answer>& answers, const State& truth) {
    std::set<Name> homes;
    for (const Answer& answer : answers) {
      if (answer.home && answer.state != truth) homes.insert(answer.node);
    }
    return homes;
  }

  // [before 8] // At a home that is behind. `done` tells the reader's node.
  void take(const Key& key, const State& truth, const Action& done) {
    // [before 8] node.overwrite(key, truth);
    // [before 8] done();
    node.merge(key, truth);  // a write may have come since this home answered  // [8]
    node.when_stored(done);  // [8]
  }

  // [before 8] // At the reader's node: this home is done with the repair of this number.
  // [before 8] void repaired(const Name& /*home*/, uint64_t /*number*/) {}
  // [before 8]
  // [8] begin
  void repaired(const Name& home, uint64_t number) {
    const auto read = reads_.find(number);
    if (read == reads_.end()) return;
    read->second.awaited.erase(home);
    if (!read->second.awaited.empty()) return;
    read->second.reply();
    reads_.erase(read);
  }

  std::map<uint64_t, Read> reads_;  // by number: their readers wait
  // [8] end
  uint64_t last_number_ = 0;
};

}  // namespace

const Plug plugin::kPlug = {Role::kRepair, make<Repair>};
