add_executable(ssh_parts_test parts_test.cc)
target_link_libraries(ssh_parts_test PRIVATE harness_hosts GTest::gmock GTest::gtest_main)
discover_tests(ssh_parts_test)
