// The model of counters.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "harness/reconcile/models/model.h"

namespace harness::reconcile {

namespace {

// The amounts for increments. Some are too large for 16 bits or 32 bits, or for a float to hold exactly.
constexpr std::array<int64_t, 12> kAmounts = {
    1, 2, -1, 3, -2, 5, -100, 1, 70'001, 2147483649LL, -4294967299LL, 1'000'000'000'001LL};

class CounterModel : public Model {
 public:
  CounterModel(const Rules& rules, bool grows_only) : amounts_(rules.amounts) {
    if (amounts_.empty()) amounts_.assign(kAmounts.begin(), kAmounts.end());
    if (grows_only)
      std::transform(amounts_.begin(), amounts_.end(), amounts_.begin(), [](int64_t n) { return std::abs(n); });
  }
  Json empty() const override { return 0; }
  std::string shape() const override { return "a number"; }
  // Converts whole numbers to integers, so 2.0 becomes 2. Fractions and numbers beyond 2^53 become doubles. Huge
  // numbers must not stay integers, because the JSON library treats the unsigned 2^64 - 1 as equal to -1.
  std::optional<Json> normalise(const Json& value) const override {
    if (!value.is_number()) return std::nullopt;
    const double number = value;
    return number == std::trunc(number) && std::abs(number) <= 0x1p53 ? Json(static_cast<int64_t>(number))
                                                                      : Json(number);
  }
  Json expected(const std::vector<Known>& known, const Json& /*shown*/) const override {
    int64_t total = 0;
    for (const Known& each : known) total += each.live ? each.update->operation["amount"].get<int64_t>() : 0;
    return total;
  }
  std::vector<Json> updates(const Json& /*shown*/, const Names& /*names*/) const override {
    std::vector<Json> all;
    for (const int64_t amount : amounts_) all.push_back({{"op", "increment"}, {"amount", amount}});
    return all;
  }

 private:
  std::vector<int64_t> amounts_;
};

}  // namespace

std::unique_ptr<Model> make_counter_model(const Rules& rules, bool grows_only) {
  return std::make_unique<CounterModel>(rules, grows_only);
}

}  // namespace harness::reconcile
