add_executable(explore_test explore_test.cc)
target_link_libraries(explore_test PRIVATE harness_search GTest::gtest_main)
allocate_by_jemalloc(explore_test)
# This test searches three spaces exhaustively for each of thirteen bugs.
set(exhaustive Explore.WhatTakesTimeOrOtherMembersIsNotInThisSpace)
set(shortest Explore.FindsTheShortestWayToEachBug*)
discover_tests(explore_test TEST_FILTER -${exhaustive}:${shortest})
discover_tests(explore_test TEST_FILTER ${shortest} PROPERTIES LABELS long COST 25)
discover_tests(explore_test TEST_FILTER ${exhaustive} PROPERTIES LABELS long TIMEOUT 900)
