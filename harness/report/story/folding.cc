// Cuts a story down to its limit of rows, the lightest rows first, and counts what is left out in a last row.
#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include "checkers/explain.h"
#include "harness/report/story/draft.h"
#include "harness/report/story/phrases.h"

namespace harness {
namespace {

// Rows of mere context are shown only if the whole story is this short.
constexpr size_t kMaxRowsWithContext = 14;

bool is_message(const Moment& row) {
  return row.kind == Moment::Kind::kDelivered || row.kind == Moment::Kind::kRepeated ||
         row.kind == Moment::Kind::kUndelivered;
}

// Keeps the heaviest rows, `room` at most. Among rows of one weight it keeps those nearest to either end of the story.
// The request and the answer of an operation stay or go together.
std::vector<bool> rows_to_keep(const std::vector<Moment>& rows, size_t room, Moment::Weight lightest) {
  std::vector<size_t> order;
  std::multimap<int64_t, size_t> by_operation;
  for (size_t i = 0; i < rows.size(); ++i) {
    if (rows[i].weight <= lightest) order.push_back(i);
    if (rows[i].operation >= 0) by_operation.emplace(rows[i].operation, i);
  }
  std::ranges::stable_sort(order, {},
                           [&](size_t i) { return std::pair(rows[i].weight, std::min(i, rows.size() - 1 - i)); });
  auto kept = rows | std::views::transform(&Moment::is_never_folded) | std::ranges::to<std::vector<bool>>();
  for (const size_t i : order) {
    const size_t needed = std::max<size_t>(by_operation.count(rows[i].operation), 1);
    if (kept[i] || needed > room) continue;
    room -= needed;
    kept[i] = true;
    for (auto [each, end] = by_operation.equal_range(rows[i].operation); each != end; ++each) kept[each->second] = true;
  }
  return kept;
}

// "3 other operations on cart:1, 12 messages and 1 fault", or "" if nothing is left out.
std::string what_is_left_out(const Draft& draft, const std::vector<Moment>& shown, const std::vector<Moment>& folded) {
  std::set<int64_t> operations, events;
  checkers::Nanos from = checkers::Nanos::max(), to{0};
  for (const Moment& row : shown) {
    operations.insert(row.operation);
    events.insert(row.event);
    from = std::min(from, row.time);
    to = std::max(to, row.time);
  }
  for (const Moment& row : folded) {
    from = std::min(from, row.time);
    to = std::max(to, row.time);
  }
  const auto other_operations = std::ranges::count_if(draft.selection.all, [&](const checkers::Operation* each) {
    return draft.is_violation()
               ? !operations.contains(each->invoked) && each->end() >= from && each->start() <= to
               : !operations.contains(each->invoked) && std::ranges::count(draft.selection.chosen, each) > 0;
  });
  std::set<const checkers::Event*> faults;
  for (const FaultBand& band : draft.background.bands) {
    if (!events.contains(band.from->index) && band.from->time >= from && band.from->time <= to)
      faults.insert(band.from);
  }
  const auto is_edge = [](const Moment& row) { return row.kind == Moment::Kind::kBefore; };
  const auto is_state = [](const Moment& row) { return row.kind == Moment::Kind::kState; };
  const auto is_change = [&](const Moment& row) {
    return row.event < 0 && !is_message(row) && !is_edge(row) && !is_state(row);
  };
  std::vector<std::string> parts;
  const auto count = [&parts](int64_t number, std::string_view noun) {
    if (number > 0) parts.push_back(checkers::count(number, noun));
  };
  count(other_operations, draft.selection.of_transactions ? "other transaction" : "other operation");
  count(std::ranges::count_if(folded, is_change), "replica change");
  count(std::ranges::count_if(folded, is_state), draft.background.log_lines.empty() ? "state change" : "log line");
  count(draft.other_messages + std::ranges::count_if(folded, is_message), "message");
  count(std::ssize(faults), "fault");
  count(std::ranges::count_if(folded, is_edge), "dependency edge");
  return parts.empty() ? "" : all_of(parts);
}

// This comes before rows are folded, so that a node's line in the picture changes also if its row is not shown.
void note_holders(std::vector<Moment>& rows) {
  std::set<std::pair<std::string, std::string>> places;
  for (Moment& row : rows) {
    if (row.about == 0) places.emplace(row.node, row.hint_for);
    if (row.about == 0 && (row.kind == Moment::Kind::kDropped || row.kind == Moment::Kind::kLost))
      places.erase({row.node, row.hint_for});
    for (const auto& [node, home] : places) row.holders[node] |= home.empty();
  }
}

void keep_homes_between(Story& story, checkers::Nanos from, checkers::Nanos to) {
  std::vector<Homes>& homes = story.homes;
  while (homes.size() > 1 && homes.back().from > to) homes.pop_back();
  while (homes.size() > 1 && homes[1].from <= from) homes.erase(homes.begin());
}

// Services get a column if a row that stays names them, and clients keep theirs only then.
void choose_columns(Story& story) {
  std::vector<std::string> named;
  for (const Moment& row : story.moments) {
    for (const std::string& name : {row.peer, row.node}) {
      if (!name.empty() && std::ranges::count(named, name) == 0) named.push_back(name);
    }
  }
  constexpr size_t kMaxIdleColumns = 7;
  if (story.among_clients || story.nodes.size() > kMaxIdleColumns) {
    for (const Homes& homes : story.homes) named.insert(named.end(), homes.nodes.begin(), homes.nodes.end());
    std::erase_if(story.nodes, [&](const std::string& each) { return std::ranges::count(named, each) == 0; });
  }
  for (const std::string& name : named) {
    if (std::ranges::count(story.nodes, name) == 0) story.nodes.push_back(name);
  }
}

}  // namespace

Story with_fewer_rows(Story story, size_t room) {
  std::vector<Moment> rows = std::move(story.moments);
  std::erase_if(rows, [](const Moment& row) { return row.kind == Moment::Kind::kRemark; });
  for (Moment& row : rows) row.is_never_folded = false;
  const std::vector<bool> kept = rows_to_keep(rows, room, Moment::Weight::kContext);
  story.moments.clear();
  for (size_t i = 0; i < rows.size(); ++i) {
    if (kept[i]) story.moments.push_back(rows[i]);
  }
  const std::string others = checkers::count(std::ranges::count(kept, false), "more row");
  story.moments.push_back({.kind = Moment::Kind::kRemark, .text = "not shown: " + others + " of the picture"});
  return story;
}

void fold(Draft& draft) {
  Story& story = draft.story;
  note_holders(story.moments);
  const bool is_slice = draft.is_violation() && !draft.subject.unfolded;
  const bool with_context = !is_slice || story.moments.size() <= kMaxRowsWithContext;
  const std::vector<bool> kept = rows_to_keep(story.moments, (is_slice ? kMaxRows : kMaxUnfoldedRows) - 1,
                                              with_context ? Moment::Weight::kContext : Moment::Weight::kCarrier);
  std::vector<Moment> shown, folded;
  for (size_t i = 0; i < kept.size(); ++i) (kept[i] ? shown : folded).push_back(std::move(story.moments[i]));
  const std::string left_out = what_is_left_out(draft, shown, folded);
  story.moments = std::move(shown);
  std::erase_if(story.bands, [&](const FaultBand& band) {
    return std::ranges::count(story.moments, band.from->index, &Moment::event) == 0;
  });
  if (is_slice && !story.moments.empty()) keep_homes_between(story, story.moments.front().time, draft.last_time());
  choose_columns(story);
  if (!left_out.empty())
    draft.add(Moment::Weight::kEssential, draft.last_time(), Moment::Kind::kRemark, "", "not shown: " + left_out);
}

}  // namespace harness
