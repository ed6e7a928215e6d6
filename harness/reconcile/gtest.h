// An assertion for GoogleTest. If it fails, it prints the report.
//
//   TEST(Counter, Reconciles) { EXPECT_TRUE(harness::reconcile::reconciles(kCounter)); }
#pragma once

#include <gtest/gtest.h>

#include <utility>

#include "harness/reconcile/check.h"

namespace harness::reconcile {

template <typename Type, typename Delta>
testing::AssertionResult reconciles(const Adapter<Type, Delta>& adapter, const Options& options = {}) {
  // check() sets this flag too, but cannot find it in a GoogleTest that was built with Abseil.
  const bool threw = std::exchange(testing::GTEST_FLAG(throw_on_failure), true);
  const Result result = check(adapter, options);
  testing::GTEST_FLAG(throw_on_failure) = threw;
  return testing::AssertionResult(static_cast<bool>(result)) << "\n" << result.text;
}

}  // namespace harness::reconcile
