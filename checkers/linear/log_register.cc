#include "checkers/linear/log_register.h"

#include <algorithm>
#include <string_view>

namespace checkers::linear {
namespace {

// Converts the strings that one key held to register values. Value 0 is the initial string. Value i + 1 is the key's
// string right after the operation at positions[i].
class Texts {
 public:
  Texts(const History& history, std::span<const uint32_t> positions) : history_(history), positions_(positions) {}

  LogRegister translate() {
    if (!gather_pieces()) return {};
    LogRegister result;
    result.applies = true;
    for (const uint32_t position : positions_) result.operations.push_back(history_.operations[position]);
    stands_on_.assign(positions_.size(), kUnseen);
    for (uint32_t i = 0; i < positions_.size(); ++i) {
      Operation& operation = result.operations[i];
      if (operation.kind != Kind::kRead) {
        operation.value = i + 1;
      } else if (tells(operation)) {
        result.finding = take_apart(i, operation.value);
        if (result.finding) return result;
      }
    }
    for (uint32_t i = 0; i < positions_.size(); ++i) {
      Operation& operation = result.operations[i];
      if (operation.kind != Kind::kAppend) continue;
      operation.kind = stands_on_[i] == kUnseen ? Kind::kWrite : Kind::kCas;
      operation.expected = stands_on_[i] == kUnseen ? 0 : stands_on_[i];
    }
    return result;
  }

 private:
  static constexpr Value kUnseen = -1;
  struct Piece {
    std::string_view text;
    Value value;  // the register value after this put or append; 0 for the initial string
    bool append;
  };

  const Operation& at(uint32_t i) const { return history_.operations[positions_[i]]; }
  std::string_view text(Value value) const { return history_.texts[static_cast<size_t>(value)]; }

  // Collects the "pieces", the strings that were put or appended. Returns false if a text could be split into pieces in
  // more than one way.
  bool gather_pieces() {
    for (uint32_t i = 0; i < positions_.size(); ++i) {
      if (at(i).kind == Kind::kCas || at(i).kind == Kind::kTransaction) return false;
      if (may_write(at(i))) pieces_.push_back({text(at(i).value), i + 1, at(i).kind == Kind::kAppend});
    }
    const std::string_view initial = text(history_.initial);
    if (!initial.empty()) pieces_.push_back({initial, 0, false});
    std::sort(pieces_.begin(), pieces_.end(), [](const Piece& a, const Piece& b) { return a.text < b.text; });
    for (size_t k = 0; k < pieces_.size(); ++k) {
      if (pieces_[k].text.empty()) return false;
      if (k > 0 && pieces_[k].text.substr(0, pieces_[k - 1].text.size()) == pieces_[k - 1].text) return false;
    }
    return true;
  }

  // Returns the put or appended string that `rest` begins with, or null.
  const Piece* first_piece(std::string_view rest) const {
    auto after = std::upper_bound(pieces_.begin(), pieces_.end(), rest,
                                  [](std::string_view a, const Piece& b) { return a < b.text; });
    if (after == pieces_.begin()) return nullptr;
    const Piece& piece = *--after;  // no put or appended string is a prefix of another, so only this one can match
    return rest.substr(0, piece.text.size()) == piece.text ? &piece : nullptr;
  }

  // Splits the string that the read at index `i` returned into the put and the appends that produced it. On entry,
  // `value` is the id of that string; on return, it is the matching register value. For each append found, records in
  // `stands_on_` the register value just before that append.
  std::optional<Finding> take_apart(uint32_t i, Value& value) {
    const std::string_view whole = text(value);
    size_t from = 0;
    Value made = 0;
    // A text usually extends the text that was read before, so skip the prefix that the two texts share.
    if (!last_text_.empty() && whole.substr(0, last_text_.size()) == last_text_) {
      from = last_text_.size();
      made = last_value_;
    }
    const bool initial_is_empty = text(history_.initial).empty();
    if (whole.empty() && !initial_is_empty) return nowhere(i, 0);
    while (from < whole.size()) {
      const Piece* piece = first_piece(whole.substr(from));
      const bool begins = from == 0;
      if (piece == nullptr || (piece->append ? begins && !initial_is_empty : !begins)) return nowhere(i, from);
      const uint32_t writer = piece->value > 0 ? positions_[static_cast<size_t>(piece->value - 1)] : positions_[i];
      if (history_.operations[writer].called > at(i).returned)
        return from_the_future(history_.operations, positions_[i], writer);
      if (piece->append) {
        Value& stands_on = stands_on_[static_cast<size_t>(piece->value - 1)];
        if (stands_on != kUnseen && stands_on != made) return twice(i, piece->value);
        if (stands_on == kUnseen) first_reader_.emplace_back(piece->value, i);
        stands_on = made;
      }
      made = piece->value;
      from += piece->text.size();
    }
    last_text_ = whole;
    last_value_ = made;
    value = made;
    return {};
  }

  Finding nowhere(uint32_t i, size_t from) const {
    return {Anomaly::kValueFromNowhere,
            {positions_[i]},
            Text("{A} returned a string that, starting at byte {}, contains text that nobody wrote{}.", from,
                 from > 0 ? " or appended" : "")};
  }

  Finding twice(uint32_t i, Value appended) const {
    uint32_t other = i;
    for (const auto& [value, reader] : first_reader_) {
      if (value == appended) other = reader;
    }
    const uint32_t append = positions_[static_cast<size_t>(appended - 1)];
    const Letters letters(history_.operations, {positions_[i], positions_[other], append});
    if (other == i) {
      return {Anomaly::kAppendSeenTwice, letters.cast(),
              Text("{} shows the text of {} in two places, and it was appended only once.", letters.of(positions_[i]),
                   letters.of(append))};
    }
    return {Anomaly::kAppendSeenInTwoPlaces, letters.cast(),
            Text("{} and {} show the text of {} after different prefixes, although it was appended only once.",
                 letters.of(positions_[other]), letters.of(positions_[i]), letters.of(append))};
  }

  const History& history_;
  std::span<const uint32_t> positions_;
  std::vector<Piece> pieces_;     // sorted by text
  std::vector<Value> stands_on_;  // per entry of `positions_`: for an append, the register value just before it
  std::vector<std::pair<Value, uint32_t>> first_reader_;
  std::string_view last_text_;
  Value last_value_ = 0;
};

}  // namespace

LogRegister as_register(const History& history, std::span<const uint32_t> positions) {
  return Texts(history, positions).translate();
}

}  // namespace checkers::linear
