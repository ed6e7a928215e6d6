// Compares the verdict for each isolation model with brute force, on small random histories.
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>

#include "checkers/transactions/decide.h"
#include "tests/checkers/cases.h"
#include "tests/checkers/transactions/stores.h"
#include "tests/checkers/transactions/version_orders.h"

namespace checkers::transactions {
namespace {

std::vector<Model> models_where(const std::function<bool(const Model&)>& fits) {
  std::vector<Model> models;
  std::copy_if(all_models().begin(), all_models().end(), std::back_inserter(models), fits);
  return models;
}

// The isolation models that the brute force in all_orders.h can judge.
std::vector<Model> executable_models() {
  return models_where([](const Model& model) {
    return model.level == Level::kSerializable || model.level == Level::kSnapshotIsolation;
  });
}

bool has_execution(const std::vector<Tried>& all, bool on_lists, const Model& model) {
  return model.level == Level::kSerializable ? has_serial_order(all, on_lists, model.order)
                                             : has_snapshot_order(all, on_lists, model.order);
}

bool contains(const std::vector<Model>& models, const Model& model) {
  return std::find(models.begin(), models.end(), model) != models.end();
}

// Compares the checker's verdicts with brute force. The destructor checks that the test cases were varied enough: for
// each isolation model, some must be valid and some invalid.
class Comparison {
 public:
  Comparison(bool on_lists, std::vector<Model> models) : on_lists_(on_lists), models_(std::move(models)) {}
  ~Comparison() {
    for (const Model& model : models_) {
      const size_t broken = broken_[name_of(model)];
      // A history of registers never violates read uncommitted, because its writes can always be ordered without a
      // cycle.
      if (!on_lists_ && model.level == Level::kReadUncommitted) continue;
      EXPECT_TRUE(testing::Test::HasFailure() || (broken > 0 && broken < cases_)) << name_of(model) << ": " << broken;
    }
  }

  void expect(const History& history, const std::vector<Model>& holding, const CheckOptions& how = {}) {
    ++cases_;
    for (const Model& model : models_) {
      const Result result = judged_as(history, name_of(model), on_lists_, how);
      SCOPED_TRACE(std::string(name_of(model)) + ": " + result.summary);
      const bool holds = contains(holding, model);
      broken_[name_of(model)] += !holds;
      // evidence[2] counts the reads. Without any read, the verdict is unknown instead of valid.
      const Verdict kept = result.evidence.at(2).count > 0 ? Verdict::kValid : Verdict::kUnknown;
      ASSERT_EQ(to_string(result.verdict), to_string(holds ? kept : Verdict::kInvalid));
      expect_all(result.details["strongest_that_holds"], holding, true);
      expect_all(result.details["rules_out"], holding, false);
      EXPECT_TRUE(result.details["undecided"].list().empty());
      for (const Witness& witness : result.witnesses) {
        for (const char* no_reason : {"because of what", "because ."})
          EXPECT_EQ(witness.explanation.find(no_reason), std::string::npos) << witness.explanation;
      }
    }
  }

 private:
  void expect_all(const Value& names, const std::vector<Model>& holding, bool hold) const {
    for (const Value& name : names.list()) {
      const Model model = *model_named(name.string());
      EXPECT_TRUE(!contains(models_, model) || contains(holding, model) == hold) << name.string();
    }
  }

  const bool on_lists_;
  const std::vector<Model> models_;
  std::map<std::string_view, size_t> broken_;
  size_t cases_ = 0;
};

void for_seeds(size_t count, const std::function<void(Random&)>& compare) {
  count = number_of_cases(count);
  for (uint64_t seed = 0; seed < count && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Random random(seed);
    compare(random);
  }
}

void compare_with_executions(bool on_lists) {
  Comparison comparison(on_lists, executable_models());
  for_seeds(600, [&](Random& random) {
    const uint32_t size = 2 + random.below(4);
    const History history =
        random.one_in(2) ? sloppy_history(random, on_lists, size) : shuffled_history(random, on_lists, size + 1);
    const std::vector<Tried> all = tried(history);
    std::vector<Model> holding = executable_models();
    std::erase_if(holding, [&](const Model& model) { return !has_execution(all, on_lists, model); });
    comparison.expect(history, holding);
  });
}

TEST(Isolation, OfListsHoldsExactlyIfSomeExecutionFits) { compare_with_executions(true); }
TEST(Isolation, OfRegistersHoldsExactlyIfSomeExecutionFits) { compare_with_executions(false); }

// Compares the checker with the brute force of version_orders.h. A write skew is added to about half of the histories,
// to tell the serializable levels from the weaker ones.
void compare_with_version_orders(bool on_lists) {
  const std::vector<Model> models = models_where(can_be_decided);
  Comparison comparison(on_lists, models);
  for_seeds(500, [&](Random& random) {
    const History history = shuffled_history(random, on_lists, 4 + random.below(4));
    std::vector<Model> holding = fit_some_version_order(tried(history), on_lists, models);
    Scenario s("");
    s.history = history;
    if (random.one_in(2)) {
      add_write_skew(s, on_lists);
      std::erase_if(holding, [](const Model& model) {
        return model.level == Level::kSerializable || model.level == Level::kRepeatableRead;
      });
    }
    comparison.expect(s.history, holding);
  });
}

TEST(Isolation, SLOW_OfListsHoldsExactlyIfSomeVersionOrderFits) { compare_with_version_orders(true); }
TEST(Isolation, SLOW_OfRegistersHoldsExactlyIfSomeVersionOrderFits) { compare_with_version_orders(false); }

TEST(Isolation, SLOW_OfTangledRegistersHoldsExactlyIfSomeVersionOrderFits) {
  const std::vector<Model> models = executable_models();
  Comparison comparison(false, models);
  for_seeds(200, [&](Random& random) {
    const History history = tangled_history(random);
    comparison.expect(history, fit_some_version_order(tried(history), false, models));
  });
}

// Registers start with the value 2, which a transaction may also write.
TEST(Isolation, SLOW_OfRegistersWhoseInitialValueIsWrittenHoldsExactlyIfSomeExecutionFits) {
  constexpr int kFirst = 2;
  Comparison comparison(false, executable_models());
  for_seeds(400, [&](Random& random) {
    History history =
        random.one_in(3) ? sloppy_history(random, false, 5) : shuffled_history(random, false, 3 + random.below(4));
    for (Event& event : history.events) {
      List steps = event.value.list();
      for (Value& step : steps) {
        if (step.list()[2].is_null()) step = List{step.list()[0], step.list()[1], kFirst};
      }
      event.value = std::move(steps);
    }
    std::vector<Tried> all = tried(history);
    for (Tried& one : all) {
      for (TriedStep& step : one.steps) std::erase(step.value, kFirst);
    }
    std::vector<Model> holding = executable_models();
    std::erase_if(holding, [&](const Model& model) { return !has_execution(all, false, model); });
    comparison.expect(history, holding, {.initial = Value(kFirst)});
  });
}

}  // namespace
}  // namespace checkers::transactions
