#include "checkers/collections/cart_contents.h"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>

#include "checkers/collections/cart_words.h"
#include "checkers/common/seen_too_early.h"

namespace checkers {
namespace {

// Recognises most correct reads quickly. Reads that show the same tags of an item share one Map object, which therefore
// needs to be examined only once.
class CorrectReads {
 public:
  explicit CorrectReads(const CartHistory& cart) : cart_(cart) {}
  bool includes(const Operation& read);  // false if the read is wrong, and also if it has no tags

 private:
  struct Shown {
    std::string_view item;
    int64_t sum = 0;
    int64_t returned = kNever;  // the completion index of the read for which the map was checked
  };
  const CartHistory& cart_;
  std::unordered_map<const Map*, Shown> correct_;
};

// A tag belongs to one item, so duplicate tags are looked for only within each item.
bool CorrectReads::includes(const Operation& read) {
  TextTable items;
  uint32_t entries = 0;
  std::vector<const Addition*> here;
  for (const Value& entry : read.result().list()) {
    const Value& tags = entry["tags"];
    const std::string& item = item_of(entry).string();
    if (!tags.is_map() || items.number(item, entries) != entries) return false;
    ++entries;
    Shown& shown = correct_[&tags.map()];
    if (shown.item != item || shown.returned > read.returned) {
      int64_t sum = 0;
      here.clear();
      for (const auto& [tag, quantity] : tags.map()) {
        const Addition* addition = cart_.find(tag);
        if (addition == nullptr || addition->operation->failed() || read.returned < addition->operation->invoked ||
            addition->item != item || addition->quantity != quantity.integer())
          return false;
        sum += addition->quantity;
        here.push_back(addition);
      }
      std::sort(here.begin(), here.end());
      if (std::adjacent_find(here.begin(), here.end()) != here.end()) return false;
      shown = {item, sum, read.returned};
    }
    if (cart_.collection() == Collection::kCart && entry["quantity"].integer() != std::max<int64_t>(0, shown.sum))
      return false;
  }
  return true;
}

void explain_contents(const CartHistory& cart, const Operation& read, Findings& findings) {
  const Collection collection = cart.collection();
  const auto violation = [&](Anomaly anomaly, const Addition* addition, const Text& why) {
    findings.add([&] {
      if (addition == nullptr) return prove(anomaly, {&read}, why);
      return prove(anomaly, {addition->operation, {&read, describe_read_of(addition->item, read)}}, why);
    });
  };
  const auto report_unexpected = [&](const std::string& item) {
    const auto failed = std::find_if(cart.additions().begin(), cart.additions().end(), [&](const Addition& addition) {
      return addition.item == item && addition.operation->invoked < read.returned;
    });
    if (failed == cart.additions().end())
      return violation(Anomaly::kItemFromNowhere, nullptr,
                       Text("{A} shows {}, but no client had started to add it when {A} returned.", item));
    violation(Anomaly::kFailedAddition, &*failed,
              Text("{A} failed, and so did every other addition of {} until then, yet {B} shows it.", item));
  };
  std::unordered_set<std::string_view> items, tags;
  for (const Value& entry : read.result().list()) {
    const std::string& item = item_of(entry).string();
    if (!items.insert(item).second) violation(Anomaly::kDoubledItem, nullptr, Text("{A} lists {} twice.", item));
    if (entry["tags"].is_null()) {  // the store does not report tags (the ids of additions)
      if (cart.first_attempt(item) > read.returned) report_unexpected(item);
      continue;
    }
    int64_t sum = 0;
    for_each_tag(entry, [&](std::string_view tag, int64_t quantity) {
      sum += quantity;
      if (!tags.insert(tag).second)
        violation(Anomaly::kDoubledAddition, nullptr, Text("{A} shows the addition {} twice.", tag));
      const Addition* addition = cart.find(tag);
      const bool later = addition != nullptr && began_after(*addition->operation, read);
      if (addition == nullptr || (later && addition->operation->failed())) {
        if (addition == nullptr && cart.has_untagged(item, quantity)) return;
        violation(Anomaly::kItemFromNowhere, nullptr,
                  Text("{A} shows {} with tag {}, yet no client ever added that tag.",
                       goods(collection, item, quantity), tag));
      } else if (addition->operation->failed()) {
        violation(Anomaly::kFailedAddition, addition,
                  Text("{A} failed and must have no effect, yet {B} shows its tag {}.", tag));
      } else if (later) {
        findings.add([&] {
          return seen_too_early(Anomaly::kItemFromFuture, read, Text("the tag {}", tag), *addition->operation);
        });
      } else if (addition->item != item || addition->quantity != quantity) {
        violation(addition->item != item ? Anomaly::kWrongItem : Anomaly::kWrongQuantity, addition,
                  Text("{A} added {} under tag {}, yet {B} shows that tag with {}.",
                       goods(collection, addition->item, addition->quantity), tag, goods(collection, item, quantity)));
      }
    });
    const int64_t shown = entry["quantity"].integer();
    if (collection == Collection::kCart && shown != std::max<int64_t>(0, sum)) {
      violation(
          Anomaly::kWrongQuantity, nullptr,
          Text("The additions of {} that {A} lists add up to {}, yet {A} shows the quantity {}.", item, sum, shown));
    }
  }
}

}  // namespace

void check_contents_of_reads(const CartHistory& cart, Findings& findings) {
  CorrectReads correct(cart);
  for (const Operation* read : cart.reads()) {
    if (!correct.includes(*read)) explain_contents(cart, *read, findings);
  }
}

}  // namespace checkers
