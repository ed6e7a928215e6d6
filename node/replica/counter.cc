// Counters. Each actor has its own running totals, and the later totals win a merge. An increment with an ID carries
// the totals of the client's session, so a retry through any node changes nothing. An increment without an ID is added
// to the coordinator's totals, so every attempt counts.
#include <algorithm>
#include <limits>

#include "node/replica/operations.h"
#include "node/wire/resp.h"

namespace node {

namespace {

// Wide enough to add up the 64-bit totals of any realistic number of actors without overflow.
__extension__ using Sum = __int128;

constexpr uint64_t kMaxTotal = uint64_t{1} << 62;

// The counter's value.
Sum sum_of(const Record& record) {
  Sum sum = 0;
  for (const Tally& tally : record.tallies) sum += Sum{tally.plus} - Sum{tally.minus};
  return sum;
}

bool fits(Sum sum) { return sum >= std::numeric_limits<int64_t>::min() && sum <= std::numeric_limits<int64_t>::max(); }

// Adds `amount` to the tally. Returns false if a total would overflow 64 bits.
bool add(Tally& tally, int64_t amount) {
  uint64_t& total = amount >= 0 ? tally.plus : tally.minus;
  const uint64_t size = amount >= 0 ? static_cast<uint64_t>(amount) : 0 - static_cast<uint64_t>(amount);
  // If either total is about to overflow, reduce both totals by the same amount. Only their difference matters.
  if (size > kMaxTotal || total > kMaxTotal - size) {
    const uint64_t both = std::min(tally.plus, tally.minus);
    tally.plus -= both;
    tally.minus -= both;
  }
  return !__builtin_add_overflow(total, size, &total);
}

Error overflow(const std::string& why) {
  return {Error::Kind::kBadRequest, "increment or decrement would overflow: " + why};
}

}  // namespace

std::string counter_text(const Record& record) {
  Sum sum = sum_of(record);
  const bool negative = sum < 0;
  std::string digits;
  do {
    const int digit = static_cast<int>(sum % 10);
    digits += static_cast<char>('0' + (negative ? -digit : digit));
    sum /= 10;
  } while (sum != 0);
  if (negative) digits += '-';
  return {digits.rbegin(), digits.rend()};
}

Result<std::string> answer_counter(const Record& merged) {
  const Sum sum = sum_of(merged);
  if (!fits(sum)) {
    return std::unexpected(Error{Error::Kind::kBadRequest, "the counter is " + counter_text(merged) +
                                                               ", more than 64 bits can say; GET shows it as text"});
  }
  std::string reply;
  resp::integer(reply, static_cast<int64_t>(sum));
  return reply;
}

Result<Applied> apply_counter(const Command& command, const Record& local, const Coordinating& by) {
  Tally tally;
  if (command.identified()) {
    tally = {command.session, command.seq, command.plus, command.minus};
    if (tally.plus > kMaxTotal || tally.minus > kMaxTotal) {
      return std::unexpected(Error{Error::Kind::kBadRequest, "the counter's totals would exceed 2^62"});
    }
  } else {
    tally = by.tally;
    tally.actor = by.actor;
    ++tally.n;
    if (!add(tally, command.amount)) return std::unexpected(overflow("this node alone has added more than 64 bits"));
  }
  Applied applied;
  applied.delta.put(tally);
  Record after = local;
  after.merge(applied.delta);
  Result<std::string> reply = answer_counter(after);
  if (!reply) return std::unexpected(overflow("the counter is " + counter_text(local)));
  applied.reply = std::move(*reply);
  return applied;
}

}  // namespace node
