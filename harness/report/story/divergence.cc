#include "harness/report/story/divergence.h"

#include <algorithm>
#include <map>
#include <optional>

#include "harness/report/story/trace.h"

namespace harness {

using checkers::Operation;

namespace {

template <typename View, typename Has>
std::vector<Rival> rivals_among(const std::map<std::string, View>& views, const std::vector<const Operation*>& writes,
                                Has has) {
  constexpr size_t kMostRivals = 3;
  std::vector<Rival> rivals;
  for (auto write = writes.rbegin(); write != writes.rend() && rivals.size() < kMostRivals; ++write) {
    const Trace trace(**write);
    if (!trace.readable() || (*write)->failed()) continue;
    Rival rival{*write, {}, {}};
    for (const auto& [node, view] : views) (has(trace, view) ? rival.having : rival.lacking).push_back(node);
    const bool known =
        std::any_of(rivals.begin(), rivals.end(), [&](const Rival& each) { return each.having == rival.having; });
    if (!known && !rival.having.empty() && !rival.lacking.empty()) rivals.insert(rivals.begin(), rival);
  }
  return rivals;
}

}  // namespace

std::vector<Rival> rivals_on(const std::vector<std::string>& homes, const KeyLife& life, checkers::Nanos time,
                             const std::vector<const Operation*>& writes) {
  std::map<std::string, const Change*> last, everywhere;
  for (const std::string& home : homes) last[home] = everywhere[home] = nullptr;
  for (const Change& change : life.changes) {
    if (change.time > time) break;
    if (change.home.empty() && last.contains(change.node)) last[change.node] = &change;
    everywhere[change.home.empty() ? change.node : change.node + "'s hint for " + change.home] = &change;
  }
  const auto has = [](const Trace& trace, const Change* state) {
    return state != nullptr && trace.in(state->record, state->versions);
  };
  std::vector<Rival> rivals = rivals_among(last, writes, has);
  if (!rivals.empty() || last.empty()) return rivals;
  // The homes agree, so look for what only other nodes and hints have.
  std::vector<const Operation*> absent = writes;
  std::erase_if(absent, [&](const Operation* write) { return has(Trace(*write), last.begin()->second); });
  return rivals_among(everywhere, absent, has);
}

std::vector<Rival> rivals_in(const std::vector<const Operation*>& reads, const std::vector<const Operation*>& writes) {
  std::map<std::string, const Operation*> last;
  for (const Operation* read : reads) {
    if (read->final() && !read->node().empty()) last[read->node()] = read;
  }
  return rivals_among(last, writes, [](const Trace& trace, const Operation* read) {
    return !trace.removal() && (trace.in(*read) || value_written(trace.write()) == read->result());
  });
}

const Change* birth_of_winner(const KeyLife& life, const Operation& add, const Change& loss) {
  const Trace trace(add);
  const auto first =
      std::ranges::find_if(life.changes, [&](const Change& each) { return trace.in(each.record, each.versions); });
  if (trace.removal() || first == life.changes.end()) return nullptr;
  const auto with_it = std::ranges::find_if(first->versions, [&](const checkers::Value& version) {
    return trace.in(first->record, checkers::List(1, version));
  });
  const node::Dot first_version = node::Dot::parse((*with_it)["id"].string());
  const auto replaces = [](const Change& change, const node::Dot& version) {
    return change.record.context.contains(version) && change.record.find(version) == nullptr;
  };
  const Change* birth = nullptr;
  std::optional<int64_t> latest;
  for (const Change& change : life.changes) {
    if (&change == &loss) break;
    if (change.record.context.contains(first_version)) continue;
    for (const node::Sibling& version : change.record.siblings) {
      const auto* cart = std::get_if<node::WholeCart>(&version.content);
      if (cart == nullptr || cart->wall <= latest || replaces(*first, version.dot)) continue;
      if (!loss.record.context.contains(version.dot)) continue;
      birth = &change;
      latest = cart->wall;
    }
  }
  return birth;
}

}  // namespace harness
