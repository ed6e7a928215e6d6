add_executable(base_test command_test.cc confinement_test.cc line_channel_test.cc memory_test.cc nearest_test.cc scratch_test.cc
  subprocess_test.cc typed_text_test.cc)
target_link_libraries(base_test PRIVATE harness_base fmt::fmt GTest::gtest_main)
discover_tests(base_test TIMEOUT 120)

# Builds other than build/release may lack the harness.
if(CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/release")
  add_test(NAME Subprocess.NoCommandLeavesTheChildrenOfItsPrograms
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/nothing_is_left.sh $<TARGET_FILE:harness>)
  set_tests_properties(Subprocess.NoCommandLeavesTheChildrenOfItsPrograms PROPERTIES LABELS system TIMEOUT 240)
endif()
