// All that the harness knows of one kind of data: its operations, their words in schedules, how client programs are
// asked and their answers read, and which settings apply. Each kind defines this beside its first workload. Other code
// asks this object instead of asking which kind it has. checkers/semantics/kind_rules.h is the other half.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "workloads/answers.h"
#include "workloads/workload.h"

namespace workloads {

using Words = std::vector<std::string>;

// One operation of a kind. A schedule has it as "KIND.F KEY OPERANDS" (docs/reference/files.md).
struct OperationForm {
  std::string_view f;              // if it is empty, this form stands for every name, and its word is "call"
  std::string_view operands = {};  // their syntax, for errors
  // Sets the fields that the operands give, and returns false if they are wrong. Without this, there may be none.
  bool (*parse)(Words operands, Operation&) = nullptr;
  Words (*print)(const Operation&) = nullptr;
  // Converts the "value" of a client program's answer to the form that histories have. Without this, the answer only
  // acknowledges the operation.
  Answer (*answer)(const Operation&, const checkers::Value&) = nullptr;
  // For such an acknowledgement: what its "value" adds to the fields of the completion.
  Answer (*remark)(const checkers::Value&) = nullptr;
  bool (*writes)(const Operation&) = [](const Operation&) { return true; };
  bool keyed = true;  // false if there is no KEY, because the operands name the keys
};

// How the harness finds out, after the final reads, whether a store still accepts writes.
struct Probe {
  // Says whether a generated operation will do, and may change it. `must_be_new` asks for a write that the store cannot
  // have seen before.
  bool (*accepts)(Operation&, bool must_be_new, Random&) = [](Operation&, bool, Random&) { return true; };
  bool may_be_known = false;  // a healthy store may refuse a write that it has seen, so others are tried too
};

// One write of the quiet round (quiet_round.h).
struct QuietWrite {
  size_t step = 0;
  bool takes_away = false;  // it should undo something that the round has added
  bool deletes = false;     // the workload deletes keys
  std::string member = {};  // a name that no client has used; if `takes_away`, the last such name
};

struct KindUsage {
  std::vector<OperationForm> operations;

  // A harmless request to a client program, which shows that a node answers. If it is null, KIND:ping is read.
  checkers::Value ping = {};
  checkers::Map request_fields = {};  // each request to a client program has these
  // The "value" of a request, if that is not the operation's own.
  const checkers::Value& (*argument)(const Operation&) = nullptr;
  // Reads all that a key holds: in a client program's dump, or in a read with siblings. Null if it has no dumps.
  Answer (*held)(const checkers::Value&) = nullptr;

  std::optional<Probe> probe = Probe();  // empty if there is nothing to write, or if the final reads already write
  void (*write_quietly)(const QuietWrite&, Operation&) = nullptr;  // sets `f` and `value`

  bool has_items = false;       // --items and --merge apply
  bool has_tags = false;        // a removal names the additions that its client has seen
  bool has_increments = false;  // --unidentified applies
  bool has_strings = false;     // --value-padding applies
  bool has_accounts = false;    // its keys are fixed
  bool has_logs = false;        // --max-writes-per-key applies, as it does to transactions
};

const KindUsage& usage_of(Operation::Kind kind);
const OperationForm& form_of(const Operation& operation);

// True if the operation may change what a store holds.
inline bool writes(const Operation& operation) { return form_of(operation).writes(operation); }

// Parts of forms.
inline bool only_reads(const Operation&) { return false; }
OperationForm read_form(Answer (*answer)(const Operation&, const checkers::Value&));  // "read KEY [ahead]"
// Removes the last word if it is `flag`, and says whether it was.
bool take_flag(Words& words, std::string_view flag);
// Empty unless `word` is a whole number, and small enough that no sum of such numbers overflows.
std::optional<int64_t> number_in(const std::string& word);

}  // namespace workloads
