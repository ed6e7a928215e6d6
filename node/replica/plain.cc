// Plain values. The node does not reconcile their siblings, but returns them to the client (Dynamo §4.4).
#include <algorithm>

#include "node/replica/operations.h"
#include "node/wire/resp.h"

namespace node {

namespace {

std::vector<const PlainValue*> values_of(const Record& record) {
  std::vector<const PlainValue*> values;
  for (const Sibling& sibling : record.siblings) {
    if (const auto* value = std::get_if<PlainValue>(&sibling.content)) values.push_back(value);
  }
  return values;
}

}  // namespace

Applied apply_plain(const Command& command, const Record& local, const Record& seen, const Coordinating& by) {
  bool versioned = command.kind == Command::Kind::kVput || command.kind == Command::Kind::kVdel;
  Applied applied;
  // SET supersedes everything that this replica holds, and DEL also what a read quorum holds. VPUT and VDEL supersede
  // exactly what the client saw, so versions that it has not seen remain as siblings.
  applied.delta.context = versioned ? command.context.value_or(Context{}) : local.context;
  bool deletes = command.kind == Command::Kind::kDel || command.kind == Command::Kind::kVdel;
  if (!deletes) applied.delta.put({Dot{by.actor, by.next_n}, PlainValue{command.value, by.wall}});
  switch (command.kind) {
    case Command::Kind::kDel:
      applied.delta.context.add(seen.context);
      resp::integer(applied.reply, local.siblings.empty() && seen.siblings.empty() ? 0 : 1);
      break;
    case Command::Kind::kVput:
      resp::bulk(applied.reply, applied.delta.context.token());
      break;
    default:
      resp::status(applied.reply, "OK");
      break;
  }
  return applied;
}

std::string answer_plain(const Command& command, const Record& merged) {
  std::vector<const PlainValue*> values = values_of(merged);
  std::string reply;
  if (command.kind == Command::Kind::kVget) {
    resp::array(reply, 1 + values.size());
    resp::bulk(reply, merged.context.token());
    for (const PlainValue* value : values) resp::bulk(reply, value->bytes);
  } else if (command.kind == Command::Kind::kExists) {
    resp::integer(reply, merged.siblings.empty() && merged.tallies.empty() ? 0 : 1);
  } else if (values.empty() && !merged.tallies.empty()) {
    resp::bulk(reply, counter_text(merged));
  } else if (values.empty()) {
    resp::null(reply);
  } else {
    const auto time = [](const PlainValue* value) { return in_microseconds(value->wall); };
    resp::bulk(reply, std::ranges::max(values, {}, time)->bytes);
  }
  return reply;
}

}  // namespace node
