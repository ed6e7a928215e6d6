// What a run prints: its settings, its promises and its verdict.
#pragma once

#include <string>
#include <vector>

#include "checkers/verdict.h"
#include "harness/report/terminal.h"

namespace harness {

// A row of a small table: "cluster   5 nodes, …".
struct Fact {
  std::string name;
  std::string value;
};
// Facts without a value are left out. Commands and paths (the facts again, story, store and report) are never wrapped,
// so that they can be copied.
void print_facts(Terminal& terminal, const std::vector<Fact>& facts);

// What the run promises, what it expects to see, and what it does not judge.
void print_promises(Terminal& terminal, const std::vector<checkers::Promise>& promises,
                    const checkers::TestInfo& test = {});

// A row for each checker, the first witnesses of each violation, and the verdict of the whole with `notes` below it.
// Detail::kFull adds the evidence and the tables of operations, and shortens no summary.
void print_judgement(Terminal& terminal, const checkers::Judgement& judgement, const std::vector<std::string>& notes,
                     const checkers::TestInfo& test = {}, Detail detail = Detail::kFull);

}  // namespace harness
