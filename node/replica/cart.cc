// Shopping carts and sets. Every addition has its own tag: the client's (session, seq) if it gave an ID, which makes a
// retry through any node the same addition, or else a dot of the coordinator. There are three ways to merge:
//
//   observed-remove   Every addition is a sibling under its tag. Removing an item drops the tags that the remover saw,
//                     so additions that it had not seen survive.
//   union             Every sibling is a whole cart, as in Dynamo §4.4. Concurrent carts are united, so no addition
//                     is lost, but an item that one side removed comes back from the other.
//   last-write-wins   Every sibling is a whole cart, and the one with the latest wall clock time wins. Additions to
//                     the others are lost. It exists to demonstrate that loss.
//
// A set keeps one addition per member: a new addition supersedes those that its coordinator holds. An addition with an
// ID supersedes only earlier ones of its own session. Otherwise two retried additions could supersede each other at
// different coordinators, and the member would vanish.
#include <algorithm>
#include <map>

#include "node/replica/operations.h"
#include "node/wire/resp.h"

namespace node {

namespace {

bool by_tag(const CartEntry& a, const CartEntry& b) { return a.tag < b.tag; }

// Reconciles the siblings under the given merge rule. Returns the additions of items that have not been removed, sorted
// by their unique tags.
std::vector<CartEntry> reconcile(const Record& record, Merge merge) {
  std::vector<CartEntry> entries;
  entries.reserve(record.siblings.size());
  const WholeCart* latest = nullptr;
  for (const Sibling& sibling : record.siblings) {
    if (const auto* line = std::get_if<CartLine>(&sibling.content)) {
      entries.push_back({sibling.dot, *line});
    } else if (const auto* cart = std::get_if<WholeCart>(&sibling.content)) {
      if (merge == Merge::kLastWriteWins) {
        if (latest == nullptr || in_microseconds(cart->wall) >= in_microseconds(latest->wall)) latest = cart;
      } else {
        entries.insert(entries.end(), cart->entries.begin(), cart->entries.end());
      }
    }
  }
  if (latest != nullptr) entries = latest->entries;
  // Observed-remove entries are already sorted, because siblings are.
  if (!std::is_sorted(entries.begin(), entries.end(), by_tag)) std::stable_sort(entries.begin(), entries.end(), by_tag);
  entries.erase(std::unique(entries.begin(), entries.end(),
                            [](const CartEntry& a, const CartEntry& b) { return a.tag == b.tag; }),
                entries.end());
  return entries;
}

// The order of strings. Items mostly differ in their first byte, which spares a call of memcmp.
struct ItemOrder {
  bool operator()(std::string_view a, std::string_view b) const {
    if (a.empty() || b.empty() || a[0] == b[0]) return a < b;
    return std::char_traits<char>::lt(a[0], b[0]);
  }
};
using Items = std::map<std::string_view, std::vector<const CartEntry*>, ItemOrder>;

// Groups additions by item. `of_set` selects those of the record's set (true) or of its cart (false).
Items items_of(const std::vector<CartEntry>& entries, bool of_set) {
  constexpr size_t kFewAdditions = 8;
  Items items;
  for (const CartEntry& entry : entries) {
    if (entry.line.of_set() != of_set) continue;
    std::vector<const CartEntry*>& additions = items[entry.line.item];
    additions.reserve(kFewAdditions);
    additions.push_back(&entry);
  }
  return items;
}

// Returns the tags (unique IDs) of those additions of the command's item that have not been removed.
std::vector<Dot> tags_of(const Record& record, Merge merge, const Command& command) {
  std::vector<Dot> tags;
  for (const CartEntry& entry : reconcile(record, merge)) {
    if (entry.line.of_set() == command.of_set() && entry.line.item == command.item) tags.push_back(entry.tag);
  }
  return tags;
}

std::string added_reply(const Command& command, const Dot& tag, bool added) {
  std::string reply;
  if (command.of_set()) {
    resp::integer(reply, added ? 1 : 0);
  } else {
    resp::bulk(reply, tag.to_string());
  }
  return reply;
}

std::string removed_reply(const Command& command, const std::vector<Dot>& tags) {
  std::string reply;
  if (command.of_set()) {
    resp::integer(reply, tags.empty() ? 0 : 1);
  } else {
    resp::array(reply, tags.size());
    for (const Dot& tag : tags) resp::bulk(reply, tag.to_string());
  }
  return reply;
}

Dot tag_of(const Command& command, const Coordinating& by) {
  return command.identified() ? Dot{command.session, command.seq} : Dot{by.actor, by.next_n};
}

// Returns the tags in `held` that a new addition supersedes. Adding an element to a set supersedes earlier additions of
// that element. Adding to a cart supersedes nothing.
std::vector<Dot> superseded(const Command& command, const Dot& tag, std::vector<Dot> held) {
  const auto stays = [&tag](const Dot& earlier) { return earlier.actor != tag.actor || earlier.n >= tag.n; };
  if (!command.of_set()) return {};
  if (command.identified()) std::erase_if(held, stays);
  return held;
}

Applied observed_remove(const Command& command, const Record& local, const Record& seen, const Coordinating& by) {
  Applied applied;
  if (command.adds_item()) {
    const Dot tag = tag_of(command, by);
    const std::vector<Dot> held = command.of_set() ? tags_of(local, by.merge, command) : std::vector<Dot>();
    // If the record already knows this addition's unique tag, the command is a retry. Send the addition again, for
    // replicas that missed it. If the addition has been removed since, send only the tag, so that it stays removed.
    const Sibling* before = local.find(tag);
    if (before != nullptr) {
      applied.delta.put(*before);
    } else if (local.context.contains(tag)) {
      applied.delta.context.add(tag);
    } else {
      applied.delta.put({tag, CartLine{command.item, command.amount}});
      for (const Dot& earlier : superseded(command, tag, held)) applied.delta.context.add(earlier);
    }
    applied.reply = added_reply(command, tag, held.empty() && !local.context.contains(tag));
  } else {
    const std::vector<Dot> tags = command.tags ? *command.tags : tags_of(seen, by.merge, command);
    // The item may be missing from `seen` only because of an earlier removal that has not reached its quorum.
    if (!command.tags) applied.delta.context = seen.superseded();
    for (const Dot& tag : tags) applied.delta.context.add(tag);
    applied.reply = removed_reply(command, tags);
  }
  return applied;
}

Applied whole_cart(const Command& command, const Record& local, const Record& seen, const Coordinating& by) {
  Record base = local;
  base.merge(seen);
  WholeCart next{by.wall, reconcile(base, by.merge)};
  const std::vector<Dot> held = tags_of(base, by.merge, command);
  const auto remove = [&](const std::vector<Dot>& tags) {
    std::erase_if(next.entries, [&](const CartEntry& entry) {
      return entry.line.item == command.item && std::find(tags.begin(), tags.end(), entry.tag) != tags.end();
    });
  };
  Applied applied;
  if (command.adds_item()) {
    CartEntry entry{tag_of(command, by), {command.item, command.amount}};
    remove(superseded(command, entry.tag, held));
    auto at = std::lower_bound(next.entries.begin(), next.entries.end(), entry, by_tag);
    if (at == next.entries.end() || at->tag != entry.tag) next.entries.insert(at, entry);
    applied.reply = added_reply(command, entry.tag, held.empty());
  } else {
    const std::vector<Dot>& tags = command.tags ? *command.tags : held;
    remove(tags);
    applied.reply = removed_reply(command, tags);
  }
  applied.delta.context = base.context;
  applied.delta.put({Dot{by.actor, by.next_n}, std::move(next)});
  return applied;
}

void put_cart(std::string& reply, const Items& items) {
  constexpr size_t kUsualItemBytes = 160;
  reply.reserve(kUsualItemBytes * items.size());
  resp::array(reply, items.size());
  for (const auto& [item, entries] : items) {
    int64_t quantity = 0;
    for (const CartEntry* entry : entries) quantity += entry->line.quantity;
    resp::array(reply, 3);
    resp::bulk(reply, item);
    // A negative quantity is shown as 0, but only in the reply. The record keeps negative quantities, because they may
    // arrive before the addition that they cancel.
    resp::integer(reply, std::max<int64_t>(quantity, 0));
    resp::array(reply, entries.size() * 2);
    for (const CartEntry* entry : entries) {
      resp::bulk(reply, entry->tag.to_string());
      resp::integer(reply, entry->line.quantity);
    }
  }
}

void put_members(std::string& reply, const Items& items, bool with_tags) {
  resp::array(reply, items.size());
  for (const auto& [member, entries] : items) {
    if (with_tags) resp::array(reply, 2);
    resp::bulk(reply, member);
    if (!with_tags) continue;
    resp::array(reply, entries.size());
    for (const CartEntry* entry : entries) resp::bulk(reply, entry->tag.to_string());
  }
}

}  // namespace

Applied apply_cart(const Command& command, const Record& local, const Record& seen, const Coordinating& by) {
  return by.merge == Merge::kObservedRemove ? observed_remove(command, local, seen, by)
                                            : whole_cart(command, local, seen, by);
}

std::string answer_cart(const Command& command, const Record& merged, Merge merge) {
  const std::vector<CartEntry> entries = reconcile(merged, merge);
  const Items items = items_of(entries, command.of_set());
  std::string reply;
  switch (command.kind) {
    case Command::Kind::kSmembers:
      put_members(reply, items, command.with_tags);
      break;
    case Command::Kind::kScard:
      resp::integer(reply, static_cast<int64_t>(items.size()));
      break;
    case Command::Kind::kSismember:
      resp::integer(reply, static_cast<int64_t>(items.count(command.item)));
      break;
    default:
      put_cart(reply, items);
      break;
  }
  return reply;
}

}  // namespace node
