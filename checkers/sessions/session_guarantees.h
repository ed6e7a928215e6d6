// Checks the four session guarantees (Terry et al. 1994) for each read, as far as clients can observe them.
//
// A write has "happened" once it, or a read that showed it, has returned. It is older than another write if it had
// happened before the other began. A read is too old for a write if it shows the initial value, or only older writes. A
// read must not be too old for:
//
//   read your writes      what its session wrote to the key
//   monotonic reads       what its session read of the key before. Also, in a register with one value, no value may
//                         come back after another one was read
//   monotonic writes      what another session wrote to the key before a write, of any key, that this session read
//   writes follow reads   what another session had read of the key before such a write
//
// The last two are observed by a reading session, so they include that its reads are monotonic. Takes O(steps x
// sessions), because each session learns what each other one did only once.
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
  // The write that the read should have reflected. If the flaw is that an old value came back, this is the write that
  // was read between the two reads of the old value.
  uint32_t write = 0;
  // The step at which the session learned of `write`. In that step the session made `write`, read `write`, or read
  // `through`.
  uint32_t known_by = 0;
  // A write that another session made after it wrote or read `write`.
  uint32_t through = kInitialWrite;
  // If the flaw is that an old value came back, the step that first read that value. Otherwise kInitialWrite.
  uint32_t read_before = kInitialWrite;
};

struct SessionAnswer {
  std::vector<SessionFlaw> flaws;       // the first few violations of each guarantee
  std::array<int64_t, 4> violations{};  // per guarantee, the number of reads that violate it
  std::array<int64_t, 4> judged{};      // per guarantee, the number of reads that could have violated it
};
SessionAnswer find_session_flaws(const SessionHistory& history, const Judging& judging = {});

}  // namespace checkers
