add_executable(merge_test merge_test.cc)
target_link_libraries(merge_test PRIVATE harness_search GTest::gmock GTest::gtest_main)
discover_tests(merge_test)

# Other builds may be without the harness.
if(NOT CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/release")
  return()
endif()
add_test(NAME FuzzMerge.JoinsRangesAndNamesWhatIsMissing
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/merge_command_test.sh $<TARGET_FILE:harness>)
set_tests_properties(FuzzMerge.JoinsRangesAndNamesWhatIsMissing PROPERTIES LABELS slow TIMEOUT 300)

foreach(recipe parallel ssh slurm)
  set(test "FuzzMerge.RecipeFindsAPlantedBug.${recipe}")
  add_test(NAME ${test} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/recipes_test.sh $<TARGET_FILE:harness>
    ${CMAKE_SOURCE_DIR}/docs/guides/fuzzing.md ${recipe})
  set_tests_properties(${test} PROPERTIES LABELS "long;hosts" SKIP_RETURN_CODE 77 TIMEOUT 900)
endforeach()
