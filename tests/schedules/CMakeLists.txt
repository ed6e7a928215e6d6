set(schedules_test python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/schedules_test.py $<TARGET_FILE:harness>)
add_test(NAME Schedules.AreValidWithoutTheirBugs COMMAND ${schedules_test} Short)

# mutant.py reads the commands of a build by Ninja. Once is enough: a simulated run is the same in every build.
if(CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/release")
  set(name "Schedules.FailWhenTheirBugsArePutBack (long)")
  add_test(NAME ${name} COMMAND ${schedules_test} Long)
  set_tests_properties(${name} PROPERTIES LABELS long TIMEOUT 3600 PROCESSORS 2 COST 220)
endif()
