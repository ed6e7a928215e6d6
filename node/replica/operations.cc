#include "node/replica/operations.h"

#include <algorithm>
#include <array>

#include "node/base/holds.h"
#include "node/wire/resp.h"

namespace node {

namespace {

const char* name_of(Type type) {
  switch (type) {
    case Type::kPlain:
      return "a plain value";
    case Type::kCart:
      return "a cart";
    case Type::kSet:
      return "a set";
    case Type::kCounter:
      return "a counter";
    case Type::kLinear:
      return "a value in MODE lin";
  }
  return "";
}

Type type_of(const Command& command) {
  if (command.mode == Mode::kLin) return Type::kLinear;
  switch (command.kind) {
    case Command::Kind::kCartAdd:
    case Command::Kind::kCartRemove:
    case Command::Kind::kCartGet:
      return Type::kCart;
    case Command::Kind::kCounterIncr:
    case Command::Kind::kCounterGet:
      return Type::kCounter;
    default:
      return command.of_set() ? Type::kSet : Type::kPlain;
  }
}

using Types = std::array<bool, 5>;  // indexed by Type

Types types_in(const Record& record) {
  Types types{};
  const auto add = [&](Type type) { types[static_cast<size_t>(type)] = true; };
  const auto add_line = [&](const CartLine& line) { add(line.of_set() ? Type::kSet : Type::kCart); };
  for (const Sibling& sibling : record.siblings) {
    if (holds<PlainValue>(sibling.content)) add(Type::kPlain);
    if (const auto* line = std::get_if<CartLine>(&sibling.content)) add_line(*line);
    if (const auto* cart = std::get_if<WholeCart>(&sibling.content)) {
      for (const CartEntry& entry : cart->entries) add_line(entry.line);
    }
  }
  if (!record.tallies.empty()) add(Type::kCounter);
  if (!record.linear.empty()) add(Type::kLinear);
  return types;
}

// Fails if the key holds a different type than the command expects. After a partition heals, a key can hold data of two
// types. Each command then sees only the data of its own type.
Result<void> check_type(const Command& command, const Record& record) {
  if (command.kind == Command::Kind::kExists && record.linear.empty()) return {};
  const Type wanted = type_of(command);
  const Types held = types_in(record);
  if (held[static_cast<size_t>(wanted)]) return {};
  for (const Type type : {Type::kPlain, Type::kCart, Type::kSet, Type::kCounter, Type::kLinear}) {
    if (!held[static_cast<size_t>(type)]) continue;
    const bool counter = type == Type::kCounter;
    const bool linear = type == Type::kLinear || wanted == Type::kLinear;
    // As in Redis, GET can read a counter, and DEL works on other types too. But DEL cannot delete a counter, because a
    // counter's totals only grow (counter.cc).
    if (!linear && (counter ? command.kind == Command::Kind::kGet : command.kind == Command::Kind::kDel)) return {};
    if (counter && !linear && command.kind == Command::Kind::kDel) {
      return std::unexpected(Error{Error::Kind::kWrongType, "a counter cannot be deleted; DECRBY what GET shows"});
    }
    return std::unexpected(
        Error{Error::Kind::kWrongType, std::string("the key holds ") + name_of(type) + ", not " + name_of(wanted)});
  }
  return {};
}

constexpr size_t kBytesOfATag = 32;

// The approximate size of the record's cart or set. Plain values have separate limits.
size_t bytes_of(const Record& record) {
  size_t bytes = 0;
  for (const Sibling& sibling : record.siblings) {
    if (const auto* line = std::get_if<CartLine>(&sibling.content)) bytes += line->item.size() + kBytesOfATag;
    if (const auto* cart = std::get_if<WholeCart>(&sibling.content)) {
      for (const CartEntry& entry : cart->entries) bytes += entry.line.item.size() + kBytesOfATag;
    }
  }
  return bytes;
}

size_t siblings_of(const Record& record) {
  return static_cast<size_t>(std::count_if(record.siblings.begin(), record.siblings.end(),
                                           [](const Sibling& sibling) { return holds<PlainValue>(sibling.content); }));
}

size_t sibling_bytes_of(const Record& record) {
  size_t bytes = 0;
  for (const Sibling& sibling : record.siblings) {
    if (const auto* value = std::get_if<PlainValue>(&sibling.content)) bytes += value->bytes.size();
  }
  return bytes;
}

// A key remembers each session that has written to it, to recognise its retries. A gap in its numbers counts again.
size_t sessions_of(const Record& record) {
  return record.context.runs().size() + record.tallies.size() + record.linear.claims.size();
}

// Refuses a client's write that would grow a record beyond the limits. Merges between replicas are never refused,
// because they carry writes that were already acknowledged.
Result<void> check_limits(const Command& command, const Record& local, Applied& applied) {
  if (command.plain_write() && !command.identified()) return {};  // it replaces all siblings
  const bool few = siblings_of(local) + siblings_of(applied.delta) < Options::kManySiblings &&
                   sibling_bytes_of(local) + sibling_bytes_of(applied.delta) <= Options::kMaxSiblingBytes;
  const bool small = bytes_of(local) + bytes_of(applied.delta) <= Options::kMaxValueBytes &&
                     sessions_of(local) + sessions_of(applied.delta) <= Options::kMaxSessions;
  if (few && small) return {};  // a merge is never larger than its two inputs together
  Record after = local;
  after.merge(applied.delta);
  const size_t siblings = siblings_of(after);
  if (command.identified() && !command.removes_item() &&
      sessions_of(after) > std::max(Options::kMaxSessions, sessions_of(local))) {
    return std::unexpected(Error{Error::Kind::kTooBig, "the key remembers " + std::to_string(Options::kMaxSessions) +
                                                           " sessions, and takes no more: reuse one, or leave ID out"});
  }
  const auto too_many = [](size_t amount, const char* unit, size_t limit) {
    return std::unexpected(Error{Error::Kind::kTooBig, "the key would have " + std::to_string(amount) + unit +
                                                           ", more than " + std::to_string(limit) +
                                                           ": VGET them and VPUT one value with the CTX it gives"});
  };
  if (siblings > Options::kMaxSiblings && siblings > siblings_of(local))
    return too_many(siblings, " siblings", Options::kMaxSiblings);
  if (const size_t size = sibling_bytes_of(after); size > Options::kMaxSiblingBytes && size > sibling_bytes_of(local))
    return too_many(size, " bytes of siblings", Options::kMaxSiblingBytes);
  applied.many_siblings = siblings >= Options::kManySiblings && siblings_of(applied.delta) > 0;
  const size_t bytes = bytes_of(after);
  if (bytes > Options::kMaxValueBytes && bytes > bytes_of(local)) {
    return std::unexpected(Error{Error::Kind::kTooBig, std::string("the ") + (name_of(type_of(command)) + 2) +
                                                           " would take " + std::to_string(bytes) +
                                                           " bytes, more than " +
                                                           std::to_string(Options::kMaxValueBytes)});
  }
  return {};
}

Result<Applied> apply(const Command& command, const Record& local, const Record& seen, const Coordinating& by) {
  switch (type_of(command)) {
    case Type::kPlain:
      return apply_plain(command, local, seen, by);
    case Type::kCart:
    case Type::kSet:
      return apply_cart(command, local, seen, by);
    case Type::kCounter:
      return apply_counter(command, local, by);
    case Type::kLinear:
      return apply_linear(command, local, seen, by);
  }
  return std::unexpected(Error{});
}

// Executes RESTORE by merging the snapshot's record into the key. Writes and deletions made after the snapshot stay in
// effect. The key's type must match. Size limits do not apply, since the data was already acknowledged once.
Result<Applied> restore(const Command& command, const Record& local) {
  Applied applied;
  Record::decode(command.value, applied.delta);
  mark_as_restored(applied.delta.linear);
  const Types held = types_in(local), remembered = types_in(applied.delta);
  if (held != Types{} && remembered != Types{} && held != remembered) {
    return std::unexpected(Error{Error::Kind::kWrongType, "the key holds another kind than it did in the snapshot"});
  }
  resp::status(applied.reply, "OK");
  return applied;
}

}  // namespace

Result<Applied> apply_write(const Command& command, const Record& local, const Record& seen, const Coordinating& by) {
  if (command.kind == Command::Kind::kRestore) return restore(command, local);
  Result<void> fits = check_type(command, local);
  if (fits && command.reads_first()) fits = check_type(command, seen);
  if (!fits) return std::unexpected(fits.error());
  Result<Applied> applied = apply(command, local, seen, by);
  if (!applied) return applied;
  fits = check_limits(command, local, *applied);
  if (!fits) return std::unexpected(fits.error());
  return applied;
}

// A write to an observed-remove cart does not depend on the cart's lines, and one to a set only on those of its member,
// unless it repeats an addition or the record is near its limit. One line is enough to show what the key holds.
Record decode_for(const Command& command, std::string_view bytes, Merge merge) {
  if (command.plain_write()) return Record::without_values(bytes);
  const Type type = type_of(command);
  if (!bytes.empty() && merge == Merge::kObservedRemove && (type == Type::kCart || type == Type::kSet)) {
    auto [record, siblings] = Record::outline(bytes, type == Type::kSet ? command.item : std::string_view());
    constexpr size_t kLeastEncodedTag = 20;
    const size_t most =
        bytes.size() + siblings * (kBytesOfATag - kLeastEncodedTag) + command.item.size() + kBytesOfATag;
    const bool repeats = record.context.contains(Dot{command.session, command.seq});
    if (most <= Options::kMaxValueBytes && !repeats && types_in(record)[static_cast<size_t>(type)])
      return std::move(record);
  }
  return Record::decoded(bytes);
}

Result<std::string> answer_read(const Command& command, const Record& merged, Merge merge) {
  Result<void> fits = check_type(command, merged);
  if (!fits) return std::unexpected(fits.error());
  switch (type_of(command)) {
    case Type::kPlain:
      return answer_plain(command, merged);
    case Type::kCart:
    case Type::kSet:
      return answer_cart(command, merged, merge);
    case Type::kCounter:
      return answer_counter(merged);
    case Type::kLinear:
      return answer_linear(merged);
  }
  return std::unexpected(Error{});
}

}  // namespace node
