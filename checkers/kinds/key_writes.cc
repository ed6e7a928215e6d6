#include "checkers/kinds/key_writes.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/semantics/register_writes.h"

namespace checkers::kinds {

std::optional<bool> RegisterWrite::reflects(const Operation& read, const Operation& write) const {
  // A compare-and-set has read the value that it replaces.
  const Value &shown = is_cas(read) ? read.argument().list()[0] : read.result(), &value = new_value(write);
  if (shown.is_map()) return {};
  return shown.is_list() ? std::ranges::count(shown.list(), value) > 0 : !value.is_null() && shown == value;
}

Text RegisterWrite::argument(const Operation& write) const {
  return is_cas(write) ? Text(" from {} to {}", *value_required(write), new_value(write))
                       : Text(" of {}", write.argument());
}

std::string RegisterWrite::request(const Operation& write) const {
  return is_cas(write) ? fmt::format("replaces {} with {}", plain_text(*value_required(write)), name(write))
                       : Semantics::request(write);
}

std::string RegisterDeletion::target(const Operation& deletion) const {
  return deletion.key().empty() ? "" : fmt::format(" of \"{}\"", excerpt(deletion.key()));
}

std::optional<bool> Appending::reflects(const Operation& read, const Operation& write) const {
  if (!read.result().is_list()) return {};
  return std::ranges::any_of(read.result().list(), [&](const Value& each) {
    return each == write.argument() || (!each.list().empty() && each.list().back() == write.argument());
  });
}

std::string Appending::answer(const Operation& write, const Words& key) const {
  const Value& offset = write.field("offset");
  return offset.is_int() ? fmt::format("gets OK: {} is at offset {}", name(write), offset.integer())
                         : Semantics::answer(write, key);
}

const Semantics& describe_on_key(const Operation& operation) {
  const Value& argument = operation.argument();
  if (operation.is(Op::kDelete) && argument.is_null() && operation.result().is_null())
    return kSemantics<RegisterDeletion>;
  if (is_cas(operation) || (operation.is(Op::kWrite) && !argument.is_list())) return kSemantics<RegisterWrite>;
  if (operation.is(Op::kAppend)) return kSemantics<Appending>;
  return kSemantics<Semantics>;
}

}  // namespace checkers::kinds
