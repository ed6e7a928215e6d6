// Checks causal consistency by bad patterns (Bouajjani, Enea, Guerraoui, Hamza, POPL 2017), for registers in which each
// value is written once. Causal order (CO) is the transitive closure of session order and "was read by".
//
//   CyclicCO         CO has a cycle
//   WriteCOInitRead  a read returns the initial value, although a write of the key precedes it in CO
//   WriteCORead      a read returns the value of w, although another write lies between w and the read in CO
//   CyclicCF         CO and CF together have a cycle. CF orders before w every other write of the key that precedes
//                    a read of w in CO
//
// A history is causally consistent (CC) if it has none of the first three, and no read of an unwritten value (ThinAir,
// found in session_history.h). If it has no CyclicCF either, all sessions can agree on one order of writes (CCv).
//
// With one vector clock per session and per write (causal_past.h), this takes O(operations x sessions) time. A read
// whose session knows a write of higher rank costs up to O(sessions x log(operations)) more. There is no recursion.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/check_options.h"
#include "checkers/sessions/session_history.h"

namespace checkers {

struct CausalFlaw {
  enum class Pattern { kCyclicCO, kWriteCOInitRead, kWriteCORead, kCyclicCF } pattern;
  // The steps that form the pattern.
  //   kCyclicCO         read, write, read, write …, as a ring. Each read saw the write that is listed after it. Each
  //                     write comes later in its session than the read that is listed after it
  //   kWriteCOInitRead  write, read
  //   kWriteCORead      the write that was read, the later write, the read
  //   kCyclicCF         a cycle of writes, each before the next, and the last before the first
  std::vector<uint32_t> steps;
  // Only for kCyclicCF. reads[i] is the read which shows that the write steps[i] must precede the next write of the
  // cycle. It is kNoStep if the first write already precedes the second in causal order.
  std::vector<uint32_t> reads;

  static constexpr uint32_t kNoStep = 0xffffffff;
};

struct CausalAnswer {
  std::vector<CausalFlaw> flaws;  // the first few flaws of each bad pattern
  int64_t cyclic_co = 0, init_reads = 0, co_reads = 0, cyclic_cf = 0;
  int64_t reads = 0;     // the number of reads judged
  bool stopped = false;  // the check ended early, by request or for lack of memory
  bool out_of_memory = false;
};

// If `convergent` is true and no other flaw is found, this also looks for the pattern CyclicCF.
CausalAnswer find_causal_flaws(const SessionHistory& history, bool convergent, const CheckOptions& options);

// A causal chain of steps from `from` to `to`. Each step either follows the previous step in the same session, or reads
// what the previous step wrote. Of consecutive steps in one session, only the first and last are kept. Empty if there
// is no chain. Takes O(steps).
std::vector<uint32_t> causal_chain(const SessionHistory& history, uint32_t from, uint32_t to);

}  // namespace checkers
