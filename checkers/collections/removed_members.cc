#include "checkers/collections/removed_members.h"

#include <algorithm>
#include <set>

#include "checkers/linear/linearizability.h"

namespace checkers {
namespace {

// Of a read, says only whether it has `member`: an excerpt of the whole set may not show that.
Text describe_for(std::string_view member, const Operation& operation) {
  if (!operation.is(Op::kRead) || !operation.ok()) return with_outcome(operation);
  const bool shown = std::ranges::any_of(operation.result().list(),
                                         [&](const Value& entry) { return entry["member"].string() == member; });

  return Text("{}{}, which returned a set {} \"{}\"", mention(operation), through(operation),
              shown ? "with" : "without", member);
}

struct MemberRegisters {
  linear::History history;
  std::vector<const Operation*> sources;  // of each operation of `history`

  void add(const Operation& source, int64_t returned, int32_t member, linear::Kind kind, bool present) {
    history.operations.push_back(
        {.called = source.invoked, .returned = returned, .value = present, .key = member, .kind = kind});
    sources.push_back(&source);
  }

  void add_read(const Operation& read, const RemovedMembers& members) {
    std::set<std::string_view> shown;
    for (const Value& entry : read.result().list()) shown.insert(entry["member"].string());
    for (const auto& [name, member] : members.numbers)
      add(read, read.returned, member, linear::Kind::kRead, shown.contains(name));
  }

  // An attempt that was not answered may take effect at any later time.
  void add_write(const Operation& write, int32_t member) {
    for (int64_t attempt = write.attempts(); attempt > 0; --attempt)
      add(write, attempt == 1 ? write.returned : linear::kOpen, member, linear::Kind::kWrite, write.is(Op::kAdd));
  }

  Witness witness(const linear::Violation& violation, std::string_view member) const {
    std::vector<Cited> cited;
    for (const size_t position : violation.operations)
      cited.emplace_back(sources[position], describe_for(member, *sources[position]));
    return prove(
        violation.anomaly, cited,
        Text("The only value that matters here is whether \"{}\" is in the set.\n{}", member, violation.because));
  }
};

}  // namespace

RemovedMembers judge_removed_members(const std::vector<const Operation*>& operations, const CheckOptions& options,
                                     Findings& findings) {
  RemovedMembers members;
  std::vector<std::string_view> names;
  for (const Operation* operation : operations) {
    if (!operation->is(Op::kRemove) || operation->failed()) continue;
    const std::string& name = operation->argument()["member"].string();
    if (members.numbers.try_emplace(name, static_cast<int32_t>(names.size())).second) names.emplace_back(name);
  }
  if (names.empty()) return members;

  MemberRegisters registers;
  std::set<int32_t> added;
  for (const Operation* operation : operations) {
    if (operation->failed()) continue;
    if (operation->is(Op::kRead)) {
      registers.add_read(*operation, members);
      members.judged = std::ssize(added);
    } else if (members.has(operation->argument())) {
      const int32_t member = members.numbers.at(operation->argument()["member"].string());
      registers.add_write(*operation, member);
      if (operation->is(Op::kAdd)) added.insert(member);
    }
  }
  const linear::Answer answer = linear::check(registers.history, options);
  for (const linear::Violation& violation : answer.violations)
    findings.add([&] { return registers.witness(violation, names[static_cast<size_t>(violation.key)]); });
  members.undecided = std::ssize(answer.undecided);
  return members;
}

}  // namespace checkers
