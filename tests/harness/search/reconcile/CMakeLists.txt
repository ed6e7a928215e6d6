add_executable(reconcile_test reconcile_test.cc)
target_link_libraries(reconcile_test PRIVATE harness_reconcile GTest::gtest_main)
discover_tests(reconcile_test)

# Tests `harness fuzz reconcile` with the programs of table.py, one test for each row. Builds other than build/release
# may lack the harness.
if(NOT CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/release")
  return()
endif()
add_executable(counter_starter ${CMAKE_SOURCE_DIR}/docs/examples/reconcile/counter.cc)
target_link_libraries(counter_starter PRIVATE nlohmann_json::nlohmann_json)
set_target_properties(counter_starter PROPERTIES DISABLE_PRECOMPILE_HEADERS ON) # as its readers compile it
find_package(Python3 COMPONENTS Interpreter REQUIRED)
set(run ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/run.py)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS table.py)

function(add_rows listing)
  execute_process(COMMAND ${run} ${listing} OUTPUT_VARIABLE rows OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  string(REPLACE "\n" ";" rows "${rows}")
  foreach(row ${rows})
    add_test(NAME Reconcile.${row} COMMAND ${run} $<TARGET_FILE:harness> $<TARGET_FILE:counter_starter> ${row})
    set_tests_properties(Reconcile.${row} PROPERTIES SKIP_RETURN_CODE 77 ${ARGN})
  endforeach()
endfunction()
add_rows(--list)
add_rows(--list-long LABELS long TIMEOUT 1800)
# These take the longest to find or to shrink, and other rows of their groups search in the same way.
set(costly Careless.CountsAsText Careless.CountsAsTwoDigits Careless.OneByte Careless.ComparesWithoutCase Careless.ManyKeys
  Careless.Saturates Careless.Joins Careless.Empty Careless.VeryLong Careless.Prefix Reported.RiakDt99 Reported.RiakDt82
  Reported.RiakDt54 Reported.RustCrdt35 Reported.Akka22648 Reported.KeyDb83 Reported.RiakKv746)
list(TRANSFORM costly PREPEND Reconcile.)
set_tests_properties(${costly} PROPERTIES LABELS long COST 4)
