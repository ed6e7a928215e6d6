// An assertion for GoogleTest. If it fails, it prints the report.
//
//   TEST(Counter, Reconciles) { EXPECT_TRUE(harness::reconcile::reconciles(kCounter)); }
#pragma once

#include <gtest/gtest.h>

#include "harness/reconcile/check.h"

namespace harness::reconcile {

template <typename Type, typename Delta>
testing::AssertionResult reconciles(const Adapter<Type, Delta>& adapter, const Options& options = {}) {
  const Result result = check(adapter, options);
  return testing::AssertionResult(static_cast<bool>(result)) << "\n" << result.text;
}

}  // namespace harness::reconcile
