// The sequences that RapidCheck generates for the model test: what a client wants to send, and what happens to the
// nodes in between. A plan has no contexts, tags or records, because only earlier replies can supply them (client.h).
// So every part of a plan is a plan, and RapidCheck can shrink it freely.
#pragma once

#include <rapidcheck.h>

#include <iosfwd>
#include <set>
#include <string>
#include <vector>

namespace node::model {

enum class Type { kNone, kPlain, kCart, kSet, kCounter, kLinear };

// A command that the generator knows.
struct Form {
  enum class Arguments { kNone, kValue, kItem, kItemAndQuantity, kAmount, kRecord };
  std::string name;
  Type type = Type::kNone;  // the type of the keys that it is meant for; kNone: any
  bool writes = false;
  Arguments arguments = Arguments::kNone;
  std::vector<std::string> options = {};  // besides those of all commands
  bool in_redis = false;
};
const std::vector<Form>& forms();

// The bytes of a key, a value or an item.
struct Text {
  enum class Kind { kWord, kNumber, kProtocol, kZeros, kIntegers, kStoredFile, kSnapshot, kLargest, kTooLarge };
  Kind kind = Kind::kWord;
  int variant = 0;
};

struct Call {
  const Form* form = nullptr;
  size_t key = 0;  // an index into Plan::keys
  Text text;
  std::set<std::string> options;
  size_t choice = 0;  // chooses amounts, the values of options, and among the contexts and tags that the client knows
  int times = 1;
};

struct Step {
  enum class Kind {
    kPipeline,  // sends `calls` to `node` at once
    kHangUp,    // sends those of them that Redis has too, and closes the connection
    kTwoSets,   // two SETs of a new key in quick succession, through different nodes
    kKill,      // `node` stays dead until the next restart
    kOldImage,  // the first node restarts on an old image of its disk, and gets the `calls` in MODE lin at once
    kRestart,   // kills `node`, and starts it again
    kRestartAll,
    kSnapshot,
    kRestore,  // sends the latest snapshot to `node`
    kRebuild,  // the same, after all nodes have been replaced by empty ones, and have got the `calls` in MODE lin
  };
  Kind kind = Kind::kPipeline;
  int node = 0;
  std::vector<Call> calls;
};

struct Plan {
  struct Key {
    Type type = Type::kPlain;  // most calls on the key are of this type
    Text name;
  };
  std::vector<Key> keys;
  std::vector<Step> steps;
  uint64_t seed = 1;  // of the simulated network and disks
};

rc::Gen<Plan> plans();
// Prints only the size. A failure shows the requests that were sent, which are easier to read than the plan.
void showValue(const Plan& plan, std::ostream& out);

}  // namespace node::model
