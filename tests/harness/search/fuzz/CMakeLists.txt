add_executable(merge_test merge_test.cc)
target_link_libraries(merge_test PRIVATE harness_search GTest::gmock GTest::gtest_main)
discover_tests(merge_test)

# Other builds may be without the harness.
if(NOT CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/release")
  return()
endif()
add_test(NAME FuzzMerge.JoinsRangesAndNamesWhatIsMissing
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/merge_command_test.sh $<TARGET_FILE:harness>)
set_tests_properties(FuzzMerge.JoinsRangesAndNamesWhatIsMissing PROPERTIES TIMEOUT 300)

find_package(Python3 COMPONENTS Interpreter REQUIRED)
foreach(part Faults Searches)
  add_test(NAME Elections.${part} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/elections_test.py
    $<TARGET_FILE:harness> $<TARGET_FILE:buggy-node> ${part})
endforeach()
set_tests_properties(Elections.Searches PROPERTIES TIMEOUT 900 COST 30)

set(outcomes Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/outcomes_test.py $<TARGET_FILE:harness>)
set(twins Python3::Interpreter -B ${CMAKE_SOURCE_DIR}/tests/liars/twins.py $<TARGET_FILE:harness>)
add_test(NAME SearchOutcomes.Signals COMMAND ${outcomes} Signals)
add_test(NAME Twins.planted.sample COMMAND ${twins} --planted "persist-late|reuse-actor")
add_test(NAME Twins.planted COMMAND ${twins} --planted .)
add_test(NAME Twins.maelstrom COMMAND ${twins} --faulty ^maelstrom)
set_tests_properties(SearchOutcomes.Signals Twins.planted.sample PROPERTIES LABELS system TIMEOUT 300)
set_tests_properties(Twins.planted Twins.maelstrom PROPERTIES LABELS long TIMEOUT 7200 COST 120)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)  # only there can the nodes of a target file be simulated
  add_test(NAME SearchOutcomes.Targets COMMAND ${outcomes} Targets)
  add_test(NAME Twins.targets COMMAND ${twins} --faulty "^(?!maelstrom)")
  set_tests_properties(SearchOutcomes.Targets PROPERTIES LABELS system TIMEOUT 300)
  set_tests_properties(Twins.targets PROPERTIES LABELS long TIMEOUT 14400 COST 120)
endif()

foreach(recipe parallel ssh slurm)
  set(test "FuzzMerge.RecipeFindsAPlantedBug.${recipe} (long)")
  add_test(NAME ${test} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/recipes_test.sh $<TARGET_FILE:harness>
    ${CMAKE_SOURCE_DIR}/docs/fuzzing.md ${recipe})
  set_tests_properties(${test} PROPERTIES LABELS long SKIP_RETURN_CODE 77 TIMEOUT 900)
endforeach()
