add_executable(explore_test explore_test.cc)
target_link_libraries(explore_test PRIVATE harness_search GTest::gtest_main)
allocate_by_jemalloc(explore_test)
discover_tests(explore_test)
