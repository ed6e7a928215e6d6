// The model of lists and text: the strong list specification (Attiya et al., "Specification and complexity of
// collaborative text editing", 2016). No element or character is inserted twice, so a read identifies each.
//
// Operations are {"op":"insert" or "delete","index":I,"length":N}, and count elements. An insert into a text may have
// "bytes", the least size of its characters in UTF-8.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <random>
#include <span>

#include "harness/reconcile/base/text.h"
#include "harness/reconcile/models/edit_model.h"
#include "harness/reconcile/models/list_order.h"

namespace harness::reconcile {

namespace {

using Elements = ListOrder::Elements;

constexpr size_t kMaxElements = 2000;
constexpr size_t kLongEdit = 40;

// The characters of texts. None combines with its neighbours or changes by normalisation.
struct CharacterRange {
  size_t bytes, first, count;
};
constexpr std::array<CharacterRange, 7> kCharacterRanges = {{{1, 'a', 26},
                                                             {1, 'A', 26},
                                                             {1, '0', 10},
                                                             {2, 0x3B1, 25},
                                                             {3, 0x4E00, kMaxElements},
                                                             {4, 0x1F600, 56},
                                                             {4, 0x20000, kMaxElements}}};

std::string in_utf8(size_t code, size_t bytes) {
  std::string text(bytes, '\0');
  for (size_t i = bytes - 1; i > 0; --i, code >>= 6) text[i] = static_cast<char>(0x80 | (code & 0x3F));
  text[0] = static_cast<char>(bytes == 1 ? code : (0xF00U >> bytes) | code);
  return text;
}

class ListModel : public EditModel {
 public:
  explicit ListModel(const Rules& rules)
      : is_text_(rules.kind == "text"),
        features_(rules.features),
        alphabet_(is_text_ ? elements_of(rules.limits.alphabet) : Elements()),
        capacity_(std::min(rules.limits.max_items, alphabet_.empty() ? kMaxElements : alphabet_.size())) {}

  Json empty() const override { return value_of({}); }
  std::string shape() const override { return is_text_ ? "a string" : "a list of strings"; }
  std::optional<Json> normalise(const Json& value) const override {
    const bool valid = is_text_ ? value.is_string() : is_list_of_strings(value);
    return valid ? std::optional<Json>(std::in_place, value) : std::nullopt;
  }
  std::string text(const Json& value) const override {
    if (is_text_) return value.dump();
    const std::string in_braces = Model::text(value);
    return "[" + in_braces.substr(1, in_braces.size() - 2) + "]";
  }

  // People mostly edit where the last edit was, and implementations optimise for that.
  Json generate(const Step& step, const Json& shown) const override {
    std::mt19937 random(step.choice);
    const size_t size = elements_of(shown).size();
    const std::array<size_t, 7> indexes = {
        0, size, cursor_, cursor_, std::max<size_t>(cursor_, 1) - 1, random() % (size + 1), random() % (size + 1)};
    const size_t max_length = step.count > 1 || random() % 2 == 0 ? 1 : random() % 16 == 0 ? kLongEdit : 4;
    return {{"op", step.what == Step::Do::kRemove && size > 0 ? "delete" : "insert"},
            {"index", indexes[random() % indexes.size()]},
            {"length", 1 + random() % max_length},
            {"bytes", step.names ? 1 + random() % 4 : 1}};
  }

  Json successor(Json operation, int vary) const override { return moved_on(std::move(operation), vary); }

  Json fit(const Json& operation, const Json& shown) const override {
    const size_t size = elements_of(shown).size();
    if (is(operation, "delete") && size > 0) {
      const size_t index = clamped(operation, "index", 0, size - 1);
      return {{"op", "delete"}, {"index", index}, {"length", clamped(operation, "length", 1, size - index)}};
    }
    if (!is(operation, "insert") || inserts_.size() == capacity_) return nullptr;
    Json insert = {{"op", "insert"},
                   {"index", clamped(operation, "index", 0, size)},
                   {"length", clamped(operation, "length", 1, capacity_ - inserts_.size())}};
    const size_t bytes = clamped(operation, "bytes", 1, 4);
    if (is_text_ && alphabet_.empty() && bytes > 1) insert["bytes"] = bytes;
    return insert;
  }

  Edit perform(const Json& operation, const std::string& actor, const Updates& saw, Json& shown) override {
    Elements list = elements_of(shown);
    const size_t index = operation["index"], length = operation["length"];
    const auto at = list.begin() + static_cast<std::ptrdiff_t>(index);
    Json request = {{"op", operation["op"]}, {"index", length_in_request({list.begin(), at})}};
    Change change{actor, saw, is(operation, "insert")};
    if (change.inserts) {
      while (change.elements.size() < length) change.elements.push_back(new_element(clamped(operation, "bytes", 1, 4)));
      change.runs = {run_beside(change, kForward, index > 0 ? at[-1] : ""),
                     run_beside(change, kBackward, at != list.end() ? *at : "")};
      request[is_text_ ? "text" : "values"] = value_of(change.elements);
      list.insert(at, change.elements.begin(), change.elements.end());
    } else {
      const auto end = at + static_cast<std::ptrdiff_t>(length);
      change.elements.assign(at, end);
      request["length"] = length_in_request(change.elements);
      list.erase(at, end);
    }
    cursor_ = index + (change.inserts ? length : 0);
    shown = latest_result_ = value_of(list);
    std::string sentence = fmt::format("{} {} {} at index {}", actor, change.inserts ? "inserts" : "deletes",
                                       brief(value_of(change.elements)), request["index"].dump());
    changes_.push_back(std::move(change));
    return {std::move(request), std::move(sentence)};
  }

  std::optional<Objection> check(const Updates& known, const Json& shown, const std::string& reader) override {
    const bool is_author = !changes_.empty() && known == known_after(changes_.size() - 1);
    if (is_author && shown != latest_result_) return instead_of(latest_result_, shown);
    const Elements list = elements_of(shown);
    std::optional<Objection> why = wrong_element(known, list);
    if (!why) why = wrong_order(list, reader);
    if (!why && features_.intact_runs != Features::Runs::kNone) why = broken_run(list, kForward);
    if (!why && features_.intact_runs == Features::Runs::kBoth) why = broken_run(list, kBackward);
    if (why) why->text = fmt::format("shows {}, {}", brief(shown), why->text);
    return why;
  }

 private:
  enum Direction { kForward, kBackward };
  struct Change {
    std::string actor;
    Updates saw;
    bool inserts;
    Elements elements = {};
    std::array<size_t, 2> runs = {};  // for each direction, the first update of the run to which this insert belongs
  };

  static Elements elements_of(const Json& value) {
    if (value.is_array()) return value.get<Elements>();
    const auto characters = characters_of(value.get_ref<const std::string&>());
    return {characters.begin(), characters.end()};
  }
  Json value_of(const Elements& list) const {
    return is_text_ ? Json(fmt::format("{}", fmt::join(list, ""))) : Json(list);
  }
  std::string brief(const Json& value) const { return abbreviated(text(value)); }
  std::string named(const std::string& element) const { return is_text_ ? text(element) : printed_name(element); }
  Updates known_after(size_t update) const { return Updates(changes_[update].saw).set(update); }

  size_t length_in_request(std::span<const std::string> elements) const {
    return is_text_ ? units_in(fmt::format("{}", fmt::join(elements, "")), features_.text_unit) : elements.size();
  }

  std::string new_character(size_t bytes) {
    if (!alphabet_.empty()) return alphabet_[inserts_.size()];
    size_t i = 0;
    while (kCharacterRanges.at(i).bytes < bytes || used_[i] == kCharacterRanges[i].count) ++i;
    return in_utf8(kCharacterRanges[i].first + used_[i]++, kCharacterRanges[i].bytes);
  }
  std::string new_element(size_t bytes) {
    std::string element = is_text_ ? new_character(bytes) : fmt::format("e{}", inserts_.size() + 1);
    inserts_[element] = changes_.size();
    return element;
  }

  // An insert continues a run if it touches the end of its author's previous insert, and nothing happened in between.
  size_t run_beside(const Change& insert, Direction direction, const std::string& neighbour) const {
    const auto found = inserts_.find(neighbour);
    if (found == inserts_.end() || found->second == changes_.size()) return changes_.size();
    const Change& previous = changes_[found->second];
    const bool continues = previous.actor == insert.actor && insert.saw == known_after(found->second) &&
                           neighbour == (direction == kForward ? previous.elements.back() : previous.elements.front());
    return continues ? previous.runs[direction] : changes_.size();
  }

  // This function and the next two return an objection whose text lacks its beginning.
  std::optional<Objection> wrong_element(const Updates& known, const Elements& list) const {
    std::map<std::string, bool> living;
    for (size_t i = 0; i < changes_.size(); ++i) {
      if (!known[i]) continue;
      for (const std::string& element : changes_[i].elements) living[element] = changes_[i].inserts;
    }
    std::set<std::string> seen;
    for (const std::string& element : list) {
      if (!living.contains(element))
        return Objection{"but it has received no insert of " + named(element), "unknown element"};
      if (!living[element]) return Objection{"but it has received the delete of " + named(element), "deleted element"};
      if (!seen.insert(element).second)
        return Objection{fmt::format("but {} was inserted only once", named(element)), "duplicate element"};
    }
    for (const auto& [element, lives] : living) {
      if (lives && !seen.contains(element))
        return Objection{
            fmt::format("but {} is missing: it has received its insert, and no delete of it", named(element)),
            "missing element"};
    }
    return std::nullopt;
  }

  std::optional<Objection> wrong_order(const Elements& list, const std::string& reader) {
    const std::vector<ListOrder::Fact> cycle = order_.add(list, reader);
    if (cycle.empty()) return std::nullopt;
    std::vector<std::string> others;
    for (const ListOrder::Fact& fact : std::span(cycle).subspan(1))
      others.push_back(fmt::format("{} showed {} before {}", fact.reader, named(fact.first), named(fact.second)));
    return Objection{fmt::format("with {} before {}, but {}; no single order agrees with these reads",
                                 named(cycle[0].first), named(cycle[0].second), fmt::join(others, ", and ")),
                     "wrong order"};
  }

  std::optional<Objection> broken_run(const Elements& list, Direction direction) const {
    std::vector<size_t> updates;
    std::map<size_t, size_t> last_index;  // by run
    for (size_t right = 0; right < list.size(); ++right) {
      const Change& insert = changes_[updates.emplace_back(inserts_.at(list[right]))];
      const size_t left = std::exchange(last_index.try_emplace(insert.runs[direction], right).first->second, right);
      for (size_t between = left + 1; between < right; ++between) {
        if (changes_[updates[between]].saw[std::min(updates[left], updates[right])]) continue;
        return Objection{
            fmt::format("which is interleaved: {} typed {} and {} in one run, and the concurrent {} is between them",
                        insert.actor, named(list[left]), named(list[right]), named(list[between])),
            "interleaving"};
      }
    }
    return std::nullopt;
  }

  const bool is_text_;
  const Features features_;
  const Elements alphabet_;
  const size_t capacity_;
  std::array<size_t, kCharacterRanges.size()> used_ = {};
  std::vector<Change> changes_;            // by the number of the update
  std::map<std::string, size_t> inserts_;  // the update that inserted an element
  Json latest_result_;                     // what the author of the latest update must show after it
  size_t cursor_ = 0;
  ListOrder order_;
};

}  // namespace

std::unique_ptr<Model> make_list_model(const Rules& rules) { return std::make_unique<ListModel>(rules); }

}  // namespace harness::reconcile
