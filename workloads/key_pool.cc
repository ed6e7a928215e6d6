#include "workloads/key_pool.h"

#include <algorithm>
#include <utility>

namespace workloads {

KeyPool::KeyPool(Options options)
    : options_(std::move(options)),
      slots_(static_cast<size_t>(std::max(1, options_.keys_at_once))),
      picker_(options_.keys_at_once, options_.run_length),
      recent_(slots_.size()) {}

KeyPool::Options KeyPool::shaped(Options options, const Load& load) {
  const Shape& shape = load.shape;
  options.keys_at_once = load.keys_at_once;
  options.run_length = load.run_length;
  options.single_writes = load.single_writes;
  options.keys_a_slot = shape.keys_a_slot;
  options.keys_before = shape.keys_before;
  if (shape.key_life > 0) options.operations = options.cold_operations = {1, shape.key_life};
  return options;
}

KeyPool::Pick KeyPool::pick(Random& random) {
  if (!to_read_now_.empty()) {
    Pick read{.key = std::move(to_read_now_.back()), .last = true, .only_read = true};
    to_read_now_.pop_back();
    return read;
  }
  if (options_.single_writes && !keys_.empty() && written_once_.is_next(random)) {
    const size_t cold_before = cold_keys_;
    Pick once = pick_once(random);
    if (cold_keys_ == cold_before) to_read_later_.insert(once.key);
    return once;
  }
  Slot& slot = slots_[picker_.pick(random)];
  Pick pick;
  pick.first = slot.left == 0;
  if (pick.first) open(slot, random);
  pick.key = slot.key;
  pick.cold = slot.cold;
  pick.last = --slot.left == 0;
  return pick;
}

KeyPool::Pick KeyPool::pick_new(Random& random) {
  Slot slot;
  open(slot, random);
  return {.key = slot.key, .cold = slot.cold, .first = true};
}

KeyPool::Pick KeyPool::pick_once(Random& random) {
  return {.key = pick_new(random).key, .cold = true, .first = true, .last = true};
}

void KeyPool::completed(const Operation& operation, checkers::EventType outcome) {
  if (to_read_later_.erase(operation.key) > 0 && outcome == checkers::EventType::kOk)
    to_read_now_.push_back(operation.key);
  if (outcome == checkers::EventType::kOk && operation.f != "read") recent_.acknowledged(operation.key);
}

std::vector<std::string> KeyPool::retire_recent() {
  std::vector<std::string> retired = recent_.take();
  for (Slot& slot : slots_) {
    if (std::find(retired.begin(), retired.end(), slot.key) != retired.end()) slot.left = 0;
  }
  return retired;
}

void KeyPool::open(Slot& slot, Random& random) {
  const size_t number = keys_.size() + 1;
  // Keep at least a fifth of the keys cold, which means unread until the final reads. The first key is never cold, so
  // that even a short run has a key to read.
  const bool too_few_cold = number > 1 && 5 * cold_keys_ < number;
  const bool drawn_cold = random.chance(options_.cold_percent);
  slot.cold = too_few_cold || (number > 1 && drawn_cold);
  const Range& range = slot.cold ? options_.cold_operations : options_.operations;
  const auto width = static_cast<uint64_t>(range.most) - static_cast<uint64_t>(range.least) + 1;
  slot.left = range.least + static_cast<int>(random.below(width));
  // While all keys in use are cold, nothing is read. That may last for a tenth of the run.
  if (options_.run_length > 0 && std::all_of(slots_.begin(), slots_.end(), [](const Slot& each) { return each.cold; }))
    slot.left = static_cast<int>(std::min<int64_t>(slot.left, 1 + options_.run_length / 10));
  const std::string group =
      options_.keys_a_slot == 0 ? "" : "." + std::to_string((number - 1) / static_cast<size_t>(options_.keys_a_slot));
  slot.key = (group.empty() ? options_.prefix : "{" + options_.prefix + group + "}") + ":" +
             std::to_string(static_cast<size_t>(options_.keys_before) + (options_.from_zero ? number - 1 : number));
  cold_keys_ += slot.cold;
  keys_.push_back(slot.key);
}

}  // namespace workloads
