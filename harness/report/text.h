// Prints a run's settings, the guarantees that it checks, and its verdict.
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
// Prints the facts as a table, skipping those without a value. The rows "again", "story", "store" and "report" hold
// commands or paths. They are never wrapped, so that they can be copied.
void print_facts(Terminal& terminal, const std::vector<Fact>& facts);

// Prints which guarantees the run checks, which anomalies it expects, and what it does not check.
void print_promises(Terminal& terminal, const std::vector<checkers::Promise>& promises,
                    const checkers::TestInfo& test = {});

// Prints a row for each checker, the first examples of each violation, the overall verdict, and `notes`. Detail::kFull
// adds the evidence and the tables of operations, and shortens no summary. `sentence` explains the first violation.
void print_judgement(Terminal& terminal, const checkers::Judgement& judgement, const std::vector<std::string>& notes,
                     const checkers::TestInfo& test = {}, Detail detail = Detail::kFull,
                     const std::string& sentence = "");

}  // namespace harness
