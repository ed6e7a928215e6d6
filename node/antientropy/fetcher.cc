#include "node/antientropy/fetcher.h"

#include <algorithm>
#include <span>
#include <utility>

namespace node {

namespace {

// Pages are small enough that the rate limit allows at least this many per second.
constexpr size_t kPagesPerSecond = 20;
constexpr size_t kSlotsPerPage = 4096, kMinSlotsAtOnce = 16;

}  // namespace

Fetched page_for(const Replica& replica, NodeIndex asker, const Fetch& fetch) {
  const Tree& tree = replica.records.tree();
  Fetched page{.number = fetch.number, .recovering = !replica.guard.complete};
  const size_t limit = std::min<size_t>(fetch.bytes, replica.background.rate() / 10);
  size_t bytes = 0;
  const auto take = [&](const Tree::Item& item) {
    if (bytes >= limit) {
      page.next = item.key;
      return false;
    }
    bytes += item.key.size() + item.bytes.size();
    std::string key = fetch.hints ? Replica::storage_key_of_hint(std::string(item.key)) : std::string(item.key);
    if (!fetch.hints || replica.is_home(slot_of_storage_key(key), asker))
      page.records.emplace_back(std::move(key), item.bytes);
    return true;
  };
  if (fetch.hints) {
    page.slots = replica.hints.tree().each_from(fetch.next, take) ? 1 : 0;
    return page;
  }
  for (const auto& [slot, digest] : fetch.slots) {
    const bool resumes = page.slots == 0 && !fetch.next.empty();
    const bool same = tree.empty(slot) || tree.digest(slot) == digest;
    if (!same && !tree.each_in_slot_from(resumes ? fetch.next : storage_key(slot, ""), take)) break;
    ++page.slots;
  }
  return page;
}

bool Fetcher::is_busy(Instant now) const {
  return std::ranges::any_of(
      sources, [&](const auto& each) { return each.second.has_more() && replica_.can_store(each.first, now); });
}

// A source keeps its turn until it has sent everything, or an answer is overdue. The turn then goes to a source that
// waits for it.
void Fetcher::pump(Turn& turn) {
  if (turn.now < std::max(not_before_, replica_.former_life_over)) return;
  const auto is_overdue = [&](const Source& source) {
    return source.question != 0 && !source.storing && turn.now - source.asked >= replica_.options().request_timeout / 2;
  };
  const auto sender = sources.find(sender_);
  bool is_turn_free = sender == sources.end() || sender->second.finished() || is_overdue(sender->second) ||
                      !replica_.up(sender_, turn.now);
  for (auto& [node, source] : sources) {
    if (source.finished() || !replica_.up(node, turn.now)) continue;
    if (source.question == 0 && std::exchange(is_turn_free, false)) sender_ = node;
    if (source.question == 0 ? node == sender_ || source.next.empty() : is_overdue(source)) ask(turn, node, source);
  }
}

// A repeated request keeps its number, so that an answer counts however late it is. It is only a probe, and asks for no
// records: the page may still be on its way over a slow link. If the page was lost, the empty answer ends the wait.
void Fetcher::ask(Turn& turn, NodeIndex node, Source& source) {
  const Options& options = replica_.options();
  const bool is_probe = source.question != 0;
  if (!is_probe) {
    source.question = replica_.new_request().n;
    source.window.on_sent(turn.now);
  }
  source.asked = turn.now;
  const size_t page =
      std::min(options.transfer_bytes_per_second / kPagesPerSecond + 1, source.window.bytes(options.limits));
  Fetch fetch{source.question, node == sender_ && !is_probe ? page : 0, source.next, {}, source.hints};
  const size_t count =
      std::min({source.slots.size() - source.fetched, source.slots_at_once, is_probe ? 1 : kSlotsPerPage});
  for (const Slot slot : std::span(source.slots).subspan(source.fetched, count)) {
    fetch.slots.emplace_back(slot, replica_.records.tree().digest(slot));
  }
  if (node == replica_.self()) return on_fetched(turn, node, page_for(replica_, node, fetch));  // its own hints
  replica_.send(turn, node, {}, std::move(fetch));
}

void Fetcher::on_fetched(Turn& turn, NodeIndex from, const Fetched& page) {
  const auto found = sources.find(from);
  if (found == sources.end() || found->second.question != page.number || found->second.storing) return;
  if (page.recovering && replica_.guard.complete) return;
  Source& source = found->second;
  source.storing = true;
  source.complete = source.complete && !page.recovering;
  turn.cause.kind = replica_.guard.complete ? cause_ : Cause::Kind::kRefill;
  uint64_t on_disk = 0;
  size_t bytes = 0;
  for (const auto& [key, record] : page.records) {
    bytes += key.size() + record.size();
    if (key.size() > 2) on_disk = std::max(on_disk, replica_.merge(turn, key, record).value_or(0));
  }
  source.window.on_answered(turn.now, bytes >= source.window.bytes(replica_.options().limits));
  replica_.counters.fetched += page.records.size();
  // The digests of slots that do not fit into the next page would be sent in vain.
  source.slots_at_once = page.records.empty() ? SIZE_MAX : 2 * page.slots + kMinSlotsAtOnce;
  const Duration rest = Duration(std::chrono::seconds(bytes)) / replica_.options().transfer_bytes_per_second;
  not_before_ = std::max(not_before_, turn.now + rest);
  replica_.journal.when(on_disk, PageKept{from, page.number, page.slots, page.next});
}

void Fetcher::on_kept(Turn& turn, const PageKept& page) {
  const auto found = sources.find(page.source);
  if (found == sources.end() || found->second.question != page.number) return;
  Source& source = found->second;
  source.fetched += std::min<size_t>(page.slots, source.slots.size() - source.fetched);
  source.next = page.next;
  source.question = 0;
  source.storing = false;
  pump(turn);
}

}  // namespace node
