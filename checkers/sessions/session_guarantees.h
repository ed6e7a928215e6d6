// Checks the four session guarantees (Terry et al. 1994) for each read, as far as clients can observe them.
//
// A write has "happened" once it has returned, or a read that showed it has returned. Write A is older than write B if
// A had happened before B began. A read misses B if it shows the initial value, or only writes older than B. Each
// guarantee names writes of the key that a session's read must not miss:
//
//   read your writes      the session's own earlier writes
//   monotonic reads       the writes that the session read earlier. Also, in a register without siblings, a value
//                         must not come back after another one was read
//   monotonic writes      if the session has read a write X (of any key), the writes that X's session made before X
//   writes follow reads   if the session has read a write X (of any key), the writes that X's session read before X
//
// The last two are checked through a session's reads, so they also demand that those reads are monotonic. Takes O(steps
// x sessions), because each session learns each action of another session only once.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "checkers/sessions/session_history.h"

namespace checkers {

enum class Guarantee { kReadYourWrites, kMonotonicReads, kMonotonicWrites, kWritesFollowReads };
inline constexpr std::array<std::string_view, 4> kGuarantees = {"read your writes", "monotonic reads",
                                                                "monotonic writes", "writes follow reads"};

struct SessionFlaw {
  Guarantee guarantee;
  uint32_t read = 0;  // the step of the read
  // The write that the read missed. If the violation is that a session read A, then B, then A again, this is the write
  // of B.
  uint32_t write = 0;
  // The step at which the session learned of the missed write. In that step the session made that write, read it, or
  // read the write `through`.
  uint32_t known_by = 0;
  // Set only if the session learned of `write` indirectly. In that case another session made or read `write`, and then
  // made the write `through`, which this session read.
  uint32_t through = kInitialWrite;
  // If the violation is that a session read A, then B, then A again, this is the step of the first read of A. Otherwise
  // kInitialWrite.
  uint32_t read_before = kInitialWrite;
};

struct SessionAnswer {
  std::vector<SessionFlaw> flaws;       // the first few violations of each guarantee
  std::array<int64_t, 4> violations{};  // per guarantee, the number of reads that violate it
  std::array<int64_t, 4> judged{};      // per guarantee, the number of reads that could have violated it
};
SessionAnswer find_session_flaws(const SessionHistory& history, const CheckOptions& options = {});

}  // namespace checkers
