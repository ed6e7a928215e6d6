#include "checkers/replicas/replicas.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <unordered_map>

#include "checkers/operations.h"
#include "checkers/semantics/entries.h"
#include "checkers/semantics/kind_rules.h"
#include "checkers/store_model.h"
#include "checkers/verdict.h"

namespace checkers {
namespace {

// Calls visit(update) for each update in a version. A cart that is merged by union or by last-write-wins holds many
// updates in one version.
template <typename Visit>
void for_each_update(const Value& version, Visit visit) {
  const Value& entries = version["entries"];
  if (!entries.is_list()) {
    visit(version);
    return;
  }
  for (const Value& entry : entries.list()) visit(entry);
}

bool is_live(const Value& version) {
  if (version["entries"].is_list()) return !version["entries"].list().empty();
  const bool deleted_register = version.is_map() && version["id"].is_string() && version["value"].is_null() &&
                                item_of(version).is_null() && version["seq"].is_null();
  return !deleted_register;
}

// True if the update `held` makes `update` redundant: it is the same update, or a later state of the same counter
// entry.
bool includes(const Value& held, const Value& update) {
  if (update["seq"].is_int()) return held["id"] == update["id"] && held["seq"].integer() >= update["seq"].integer();
  if (!update["tag"].is_null()) return held["tag"] == update["tag"];
  return held["id"] == update["id"];
}

// Returns the first update that is in `record` but missing from `agreed`, or null. Ignores tombstones, and updates that
// a client removed or superseded.
const Value* missing_update(std::string_view key, const Record& record, const Record* agreed, RightlyGone& gone) {
  const Value* missing = nullptr;
  for (const Value& version : record.versions) {
    if (missing != nullptr || !is_live(version)) continue;
    for_each_update(version, [&](const Value& update) {
      if (missing != nullptr) return;
      bool held = false;
      if (agreed != nullptr) {
        for (const Value& agreed_version : agreed->versions) {
          for_each_update(agreed_version, [&](const Value& other) { held = held || includes(other, update); });
        }
      }
      if (!held && !gone(key, update)) missing = &update;
    });
  }
  return missing;
}

}  // namespace

bool RightlyGone::operator()(std::string_view key, const Value& update) {
  // Another store may leave old copies on former replicas, and its dumps do not tell old from new. The final reads show
  // what its replicas lack.
  if (history_.test.guarantees) return true;
  // Under last-write-wins, any update may legally be missing. The nodes' wall clocks decide which updates are dropped,
  // and the history does not record those clocks.
  if (rules_of(history_.test).collection && StoreModel(history_.test).merges_by_time()) return true;
  if (!built_) build();
  const auto has = [&](Gone::Kind kind, std::string_view what) {
    return std::binary_search(gone_.begin(), gone_.end(), Gone{key, kind, what});
  };
  const Value& tag = update["tag"].is_null() ? update["id"] : update["tag"];
  return has(Gone::Kind::kTag, tag.string()) || has(Gone::Kind::kItem, item_of(update).string()) ||
         has(Gone::Kind::kValue, update["value"].string()) ||
         (update["value"].is_string() && has(Gone::Kind::kEverything, ""));
}

void RightlyGone::build() {
  built_ = true;
  std::set<std::pair<std::string_view, std::string_view>> members;  // (key, member) of the additions seen so far
  for (const Event& event : history_.events) {
    if (event.process == kNemesisProcess || event.fields["quiet"].boolean()) continue;
    if ((event.f == "write" || event.f == "delete") && event.type == EventType::kInvoke) {
      const Value& parents = event.fields["parents"];
      if (!parents.is_list()) gone_.push_back({event.key, Gone::Kind::kEverything, ""});
      for (const Value& parent : parents.list()) gone_.push_back({event.key, Gone::Kind::kValue, parent.string()});
    } else if (event.f == "add" && event.type == EventType::kInvoke && event.value["member"].is_string()) {
      // A second addition of a member supersedes the first.
      const std::string_view member = event.value["member"].string();
      if (!members.emplace(event.key, member).second) gone_.push_back({event.key, Gone::Kind::kItem, member});
    } else if (event.f == "remove" && event.type == EventType::kOk) {
      for (const Value& tag : event.value["removed"].list())
        gone_.push_back({event.key, Gone::Kind::kTag, tag.string()});
    } else if (event.f == "remove" && event.type == EventType::kInvoke) {
      const Value& observed = event.fields["observed"];
      if (!observed.is_list()) gone_.push_back({event.key, Gone::Kind::kItem, item_of(event.value).string()});
      for (const Value& tag : observed.list()) gone_.push_back({event.key, Gone::Kind::kTag, tag.string()});
    }
  }
  std::sort(gone_.begin(), gone_.end());
}

bool is_live(const Record& record) {
  return std::any_of(record.versions.begin(), record.versions.end(),
                     [](const Value& version) { return is_live(version); });
}

bool same_versions(const Record& a, const Record& b) {
  if (a.versions == b.versions) return true;
  if (a.versions.size() != b.versions.size()) return false;
  const auto sorted = [](const Record& record) {
    std::vector<std::string> texts;
    for (const Value& version : record.versions) texts.push_back(to_json(version));
    std::sort(texts.begin(), texts.end());
    return texts;
  };
  return sorted(a) == sorted(b);
}

std::vector<KeyCopies> by_key(const std::vector<const Dump*>& dumps) {
  std::vector<KeyCopies> keys;
  std::unordered_map<std::string_view, size_t> places;
  const auto place = [&](std::string_view key) -> KeyCopies& {
    const auto [found, fresh] = places.emplace(key, keys.size());
    if (fresh) keys.push_back({key, {}, {}});
    return keys[found->second];
  };
  for (const Dump* dump : dumps) {
    for (const Record& record : dump->records) place(record.key).copies.push_back({dump, &record});
    for (const Record& hint : dump->hints) place(hint.key).hints.push_back({dump, &hint});
  }
  return keys;
}

namespace {

int holders_of(const KeyCopies& key, const Record& record) {
  int equal = 0;
  for (const Copy& copy : key.copies) equal += copy.record == &record || same_versions(*copy.record, record);
  return equal;
}

// Checks whether any copy or hint of the key has an update that is missing from `agreed`, the presumed converged state.
KeyAgreement agreement_on(const KeyCopies& key, const Record* agreed, int holders, RightlyGone& gone) {
  KeyAgreement result;
  result.agreed = agreed;
  result.holders = holders;
  for (const auto* aside : {&key.copies, &key.hints}) {
    for (const Copy& copy : *aside) {
      if (agreed != nullptr && same_versions(*copy.record, *agreed)) continue;
      result.update = missing_update(key.key, *copy.record, agreed, gone);
      if (result.update == nullptr) continue;
      result.state = KeyState::kHeldAside;
      result.aside = copy;
      return result;
    }
  }
  return result;
}

}  // namespace

List in_order(const List& values) {
  std::vector<std::pair<std::string, const Value*>> by_text;
  for (const Value& value : values) by_text.emplace_back(to_json(value), &value);
  std::ranges::sort(by_text);
  List sorted;
  for (const auto& each : by_text) sorted.push_back(*each.second);
  return sorted;
}

List versions_shown(const Value& result) {
  List versions;
  if (result.integer() != 0) versions.emplace_back(Map{{"value", result}});
  for (const Value& entry : result.list()) {
    if (entry["tags"].is_null()) versions.push_back(entry.is_map() ? entry : Value(Map{{"value", entry}}));
    for (const auto& [tag, quantity] : entry["tags"].map())
      versions.emplace_back(Map{{"item", entry["item"]}, {"quantity", quantity}, {"tag", tag}});
  }
  return in_order(versions);
}

int copies_needed(const TestInfo& test, size_t members) {
  const auto all = static_cast<int>(members);
  return std::min(test.guarantees ? test.guarantees->copies.value_or(all) : test.replicas, all);
}

KeyAgreement agreement(const KeyCopies& key, int needed, RightlyGone& gone) {
  KeyAgreement result;
  const auto live = [](const Copy& copy) { return is_live(*copy.record); };
  const bool anything_live =
      std::any_of(key.copies.begin(), key.copies.end(), live) || std::any_of(key.hints.begin(), key.hints.end(), live);

  for (size_t i = 0; i < key.copies.size(); ++i) {
    const Record& candidate = *key.copies[i].record;
    const int equal = holders_of(key, candidate);
    if (equal > result.holders || (equal == result.holders && !is_live(*result.agreed) && is_live(candidate))) {
      result.agreed = &candidate;
      result.holders = equal;
    }
    if (result.holders * 2 > static_cast<int>(key.copies.size())) break;  // no other group can be larger
  }
  if (!anything_live) return result;  // to a reader, a missing key and a deleted key look the same

  if (result.agreed != nullptr && result.holders < needed) {
    result.state = KeyState::kTooFew;
    return result;
  }
  result = agreement_on(key, result.agreed, result.holders, gone);
  if (result.state != KeyState::kHeldAside) return result;
  // The largest group of equal copies may be outdated: after a membership change, a key can have as many former
  // replicas as current ones. The checker cannot tell them apart, so it also tries each of the other groups as the
  // converged state.
  for (const Copy& copy : key.copies) {
    const int holders = holders_of(key, *copy.record);
    if (holders < needed) continue;
    const KeyAgreement other = agreement_on(key, copy.record, holders, gone);
    if (other.state != KeyState::kHeldAside) return other;
  }
  return result;
}

std::vector<std::string> differing_keys(const History& history, const std::vector<Dump>& dumps) {
  std::vector<const Dump*> pointers;
  for (const Dump& dump : dumps) pointers.push_back(&dump);
  const TestInfo& test = history.test;
  // Require the full number of copies even if some nodes have no dump. The caller then keeps waiting for those nodes.
  const int needed = copies_needed(test, test.nodes.empty() || test.guarantees ? dumps.size() : test.nodes.size());
  RightlyGone gone(history);
  std::vector<std::string> differing;
  for (const KeyCopies& key : by_key(pointers)) {
    if (agreement(key, needed, gone).state != KeyState::kEqual) differing.emplace_back(key.key);
  }
  return differing;
}

std::string describe_version(const Value& version) {
  if (version["entries"].is_list()) {
    std::string text = "{";
    for (const Value& entry : version["entries"].list()) {
      if (text.size() > 1) text += ", ";
      text += describe_version(entry);
    }
    return text + "}";
  }
  if (const Value& item = item_of(version); item.is_string()) {
    const Value& tag = version["tag"].is_null() ? version["id"] : version["tag"];
    if (tag.is_null()) return item.string();
    if (!version["quantity"].is_int()) return fmt::format("{} ({})", item.string(), tag.string());
    if (version["quantity"].integer() < 0)
      return fmt::format("{} (quantity change {}, tag {})", item.string(), version["quantity"].integer(), tag.string());
    return fmt::format("{} x {} (tag {})", version["quantity"].integer(), item.string(), tag.string());
  }
  if (version["seq"].is_int()) {
    return fmt::format("client {0}'s updates up to number {3} (added {1}, subtracted {2})", version["id"].string(),
                       version["plus"].integer(), version["minus"].integer(), version["seq"].integer());
  }
  if (!version["value"].is_null()) return to_json(version["value"]);
  return to_json(version);
}

std::string describe_versions(const Record& record) {
  constexpr size_t kShown = 8;
  if (record.versions.empty()) return "a tombstone";
  std::string text = "[";
  for (size_t i = 0; i < record.versions.size() && i < kShown; ++i) {
    if (i > 0) text += ", ";
    text += describe_version(record.versions[i]);
  }
  if (record.versions.size() > kShown) text += fmt::format(", and {} more", record.versions.size() - kShown);
  return text + "]";
}

Text where_held(const History& history, std::string_view key, std::string_view name) {
  if (history.test.guarantees && collection_of(history.test) == Collection::kSet) return "";  // its dumps have no tags
  std::string holders;
  bool dumped = false;
  for (const Dump& dump : history.dumps) {
    if (&dump != history.dump(dump.node, "before-reads") || !dump.error.empty()) continue;
    dumped = true;
    bool holds = false;
    for (const Record& record : dump.records) {
      if (record.key != key) continue;
      for (const Value& version : record.versions) {
        for_each_update(version, [&](const Value& update) {
          holds = holds || update["value"].string() == name || update["tag"].string() == name ||
                  update["id"].string() == name;
        });
      }
    }
    if (holds) holders += (holders.empty() ? "" : ", ") + dump.node;
  }
  if (!dumped) return "";
  return Text("\nJust before the final reads, it was stored on {}.", holders.empty() ? "no replica" : holders);
}

}  // namespace checkers
