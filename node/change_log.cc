#include "node/change_log.h"

#include "node/base/bytes.h"
#include "node/base/hash.h"
#include "node/replica/replica.h"
#include "node/ring/routing_table.h"
#include "node/wire/fields.h"

namespace node {

namespace {

bool is_routing_table(Table table, const std::string& key) {
  return table == Table::kState && key == Replica::kTableKey;
}

}  // namespace

ChangeLog::ChangeLog(const Options& options)
    : first_table_(options.join.empty() ? RoutingTable::first(options).encode() : "") {}

void ChangeLog::add(const Entry& entry) {
  entry_.clear();
  Writer w(entry_);
  w.u64(entry.index() + 1);
  std::visit(FieldWriter(w), entry);
  Writer(bytes_).string(entry_);
}

void ChangeLog::before(Instant now, const Input& input) {
  const auto* start = std::get_if<Start>(&input);
  const auto* stored = std::get_if<Stored>(&input);
  if (const auto* persisted = std::get_if<Persisted>(&input)) add(OnDisk{now, persisted->through});
  if (start != nullptr) add(Started{now, kVersion, first_table_});
  if (start == nullptr && stored == nullptr) return;
  const std::vector<StoredItem>& image = start != nullptr ? start->image : stored->image;
  Held held;
  for (const StoredItem& item : image) {
    if (item.table != Table::kState) held.items.push_back({item.table, hash64(item.key), hash64(item.value)});
  }
  add(std::move(held));
  for (const StoredItem& item : image) {
    if (is_routing_table(item.table, item.key)) changed(now, {0, item.table, item.key, item.value});
  }
}

void ChangeLog::after(Instant now, const Effects& effects) {
  for (const Effect& effect : effects) {
    const auto* persist = std::get_if<Persist>(&effect);
    if (persist == nullptr) continue;
    if (persist->table != Table::kState || is_routing_table(persist->table, persist->key)) changed(now, *persist);
  }
}

void ChangeLog::changed(Instant now, const Persist& persist) {
  add(Changed{now, persist.number, persist.table, persist.key, persist.cause.kind, persist.cause.peer, !persist.value,
              !persist.news.empty(), persist.news.empty() && persist.value ? *persist.value : persist.news});
}

std::optional<ChangeLog::Entry> ChangeLog::read(std::string_view& log) {
  Reader frame(log);
  const std::string_view bytes = frame.string();
  if (bytes.empty()) return std::nullopt;
  log.remove_prefix(log.size() - frame.left());
  Reader r(bytes);
  Entry entry;
  if (!read_alternative(r.u64() - 1, r, entry) || !r.ok()) return std::nullopt;
  return entry;
}

}  // namespace node
