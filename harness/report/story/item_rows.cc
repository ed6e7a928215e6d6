// The rows of a story for a scenario that has failed because of one key, or one item of it: what clients did, which
// messages carried the item, and which nodes had it when the scenario asked for their dumps.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "checkers/explain.h"
#include "harness/report/story/draft.h"
#include "harness/report/story/phrases.h"

namespace harness {
namespace {

using checkers::Nanos;
using checkers::Operation;
using checkers::Value;

class ItemRows {
 public:
  ItemRows(Draft& draft, std::string key, std::string item)
      : draft_(draft), key_(std::move(key)), item_(std::move(item)), end_(draft.selection.end) {}

  bool add() {
    choose_operations();
    if (central_.empty()) return false;
    draft_.story.title = item_.empty() ? key_ : fmt::format("{} in {}", item_, key_);
    find_caused();
    // First, because a fault precedes an operation of the same moment.
    add_faults_since(draft_, begin_, Moment::Weight::kCause);
    add_operations();
    add_carriers();
    add_moves(draft_, begin_);
    add_lost_writes(draft_, begin_);
    if (!item_.empty()) add_dumps();
    return true;
  }

 private:
  // What a node has answered to `dump`.
  struct Held {
    bool has_key = false;
    std::set<std::string> tags;  // of the item's additions
  };

  bool is_of_item(const Operation& operation) const {
    return !item_.empty() && !is_read(operation) && item_of(operation) == item_;
  }

  // Without an item, the operations that failed the scenario are among the last that were under way together.
  void choose_operations() {
    std::vector<const Operation*>& all = draft_.selection.all;
    for (const Operation& each : draft_.background.operations.all()) {
      if (each.key() == key_ && each.start() <= end_ && !each.final()) all.push_back(&each);
      if (each.key() != key_ && is_of_item(each)) is_item_unique_ = false;
    }
    for (const Operation* each : all) {
      const bool is_last = each->completion == nullptr || each->end() >= all.back()->start();
      if (item_.empty() ? is_last : is_of_item(*each)) central_.push_back(each);
      const std::string& tag = each->argument()["tag"].string();
      if (is_of_item(*each) && !tag.empty()) tags_.insert(tag);
    }
    if (central_.empty()) return;
    begin_ = central_.front()->start();
    draft_.selection.chosen = draft_.selection.cited = central_;
    if (!item_.empty() && is_read(*all.back())) draft_.selection.cited.push_back(all.back());
  }

  // messages_about() also returns those that merely name the item, which may belong to another key. And it guesses
  // causes, so only the messages of the nodes that clients have asked are kept.
  void find_caused() {
    const Messages& log = draft_.background.messages;
    caused_ = messages_about(log, draft_.selection.cited);
    std::erase_if(caused_, [&](const Message* each) {
      if (!each->request) return true;
      const Message& request = log[*each->request];
      return !names_value(request.fields, key_) || (request.to != each->from && request.to != each->to);
    });
  }

  // Another write to the key may have displaced the item, if it went through a node that the item had reached.
  void add_operations() {
    std::set<std::string> reached;
    for (const Operation* each : central_) reached.insert(each->invocation->fields["node"].string());
    for (const Message& each : draft_.background.messages) {
      if (each.received && *each.received <= end_ && !load_of(each).empty()) reached.insert(each.to);
    }
    std::vector<Moment>& rows = draft_.story.moments;
    for (const Operation* each : draft_.selection.all) {
      const bool is_rival =
          !is_read(*each) && each->start() >= begin_ && reached.contains(each->invocation->fields["node"].string());
      if (!is_rival && std::ranges::count(draft_.selection.cited, each) == 0) continue;
      const size_t first = rows.size();
      add_operation(draft_, *each);
      const bool is_first_or_last = each == central_.front() || each == central_.back();
      for (size_t i = first; i < rows.size() && is_first_or_last; ++i) rows[i].weight = Moment::Weight::kEssential;
    }
    std::erase_if(rows, [this](const Moment& row) { return row.time > end_; });
  }

  // " with milk", or "" if the message has nothing of the item. A removal travels as the tag alone. Other keys have the
  // same tags, and perhaps the same item.
  std::string load_of(const Message& message) const {
    if (item_.empty()) return "";
    const auto is_named = [&message](const std::string& name) { return names_value(message.fields, name); };
    const bool is_of_key = is_named(key_) || std::ranges::binary_search(caused_, &message);
    if (is_named(item_) && (is_of_key || is_item_unique_)) return " with " + item_;
    return is_of_key && std::ranges::any_of(tags_, is_named) ? " with the tag of " + item_ : "";
  }

  // Each kind of message gets one row for each link and fate. The first that brings the item to a node, or fails to,
  // says most, and the last that carries it. So does one that used to carry it, and now reaches a node without it.
  void add_carriers() {
    const std::vector<std::string>& nodes = draft_.background.nodes;
    std::set<std::tuple<std::string, std::string, std::string, bool>> told;
    std::set<std::tuple<std::string, std::string, std::string>> carriers;  // links, each with a type of message
    std::set<std::tuple<std::string, std::string, bool>> reached;          // nodes, each with a load and a fate
    const Message* last_repeat = nullptr;
    for (const Message& each : draft_.background.messages) {
      if (each.sent < begin_ || each.received.value_or(each.sent) > end_ || each.from == each.to || each.passed_on)
        continue;
      if (std::ranges::count(nodes, each.from) == 0 || std::ranges::count(nodes, each.to) == 0) continue;
      const std::string load = load_of(each);
      const bool arrives = each.received.has_value();
      const bool lacks = load.empty() && arrives && carriers.contains({each.from, each.to, each.type}) &&
                         !reached.contains({each.to, " with " + item_, true}) && names_value(each.fields, key_);
      if (load.empty() && !lacks && !std::ranges::binary_search(caused_, &each)) continue;
      const std::string what = checkers::excerpt(each.type) + (lacks ? " without " + item_ : load);
      const bool is_first = told.emplace(each.from, each.to, what, arrives).second;
      if (!load.empty()) {
        carriers.emplace(each.from, each.to, each.type);
        last_repeat = is_first ? nullptr : &each;
      }
      const bool is_news = lacks || (!load.empty() && reached.emplace(each.to, load, arrives).second);
      if (is_first) add_delivery(draft_, each, what, is_news ? Moment::Weight::kCause : Moment::Weight::kCarrier);
      if (!is_first) ++draft_.other_messages;
    }
    if (last_repeat == nullptr) return;
    --draft_.other_messages;
    add_delivery(draft_, *last_repeat, checkers::excerpt(last_repeat->type) + load_of(*last_repeat),
                 Moment::Weight::kCause);
  }

  Held held_in(const Value& dump) const {
    Held held{!dump[key_].list().empty(), {}};
    for (const Value& addition : dump[key_].list()) {
      if (addition["item"].string() == item_) held.tags.insert(addition["tag"].string());
    }
    return held;
  }

  void add_change(Nanos time, const std::string& node, const Held& held) {
    const auto is_removal = [time](const Operation* each) { return Trace(*each).removal() && each->start() <= time; };
    const auto kind = !held.tags.empty()                          ? Moment::Kind::kTaken
                      : std::ranges::any_of(central_, is_removal) ? Moment::Kind::kDropped
                                                                  : Moment::Kind::kLost;
    std::string text = fmt::format("the dump of {} {} {}", node, held.tags.empty() ? "no longer has" : "has", item_);
    if (tags_.size() > 1 && !held.tags.empty())
      text += ", tagged " + all_of(std::vector(held.tags.begin(), held.tags.end()));
    draft_
        .add(kind == Moment::Kind::kLost ? Moment::Weight::kEssential : Moment::Weight::kCause, time, kind, node, text)
        .about = 0;
  }

  void add_dumps() {
    std::map<std::string, Held> last;  // by node
    for (const Message& each : draft_.background.messages) {
      if (each.sent < begin_ || each.sent > end_ || !is_client_name(each.to) || each.type != "dump_ok") continue;
      Held held = held_in(field_of(each, "value"));
      if (held.tags != last[each.from].tags) add_change(each.sent, each.from, held);
      last[each.from] = std::move(held);
    }
    if (!draft_.background.turns.is_cut) sum_up(last);  // otherwise the last dumps are unknown
  }

  void sum_up(const std::map<std::string, Held>& last) {
    std::vector<std::string> having, lacking;
    for (const auto& [node, held] : last) {
      if (held.has_key) (held.tags.empty() ? lacking : having).push_back(node);
    }
    if (last.empty()) return;
    draft_.story.circumstances.push_back(
        fmt::format("In the last dumps, {} is on {}{}.", item_, having.empty() ? "no node" : all_of(having),
                    lacking.empty() ? "" : fmt::format("; {} is without it on {}", key_, all_of(lacking))));
  }

  Draft& draft_;
  const std::string key_, item_;
  Nanos begin_{0};
  const Nanos end_;
  std::vector<const Operation*> central_;
  std::vector<const Message*> caused_;  // by the operations that the story cites
  bool is_item_unique_ = true;          // no other key has an item of this name
  std::set<std::string> tags_;          // of the item's additions
};

}  // namespace

bool add_item(Draft& draft, const std::string& key, const std::string& item) {
  return !key.empty() && ItemRows(draft, key, item).add();
}

}  // namespace harness
