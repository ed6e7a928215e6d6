include(GoogleTest)

# discover_tests(PROGRAM [PROPERTY VALUE]…): registers the tests of a program. SLOW_ or LONG_ in a test's name gives its tier.
# The program is asked for its tests after the build, which can take long on a busy machine.
# A COST makes ctest start the slow tests first. Many wait for real clusters, which would leave the processors idle at the end.
function(discover_tests program)
  set(each ${program} DISCOVERY_TIMEOUT 120 TEST_FILTER)
  gtest_discover_tests(${each} -*SLOW_*:*LONG_* PROPERTIES LABELS quick ${ARGN})
  gtest_discover_tests(${each} *SLOW_*-*LONG_* PROPERTIES LABELS slow ${ARGN} TIMEOUT 900 COST 10)
  gtest_discover_tests(${each} *LONG_* PROPERTIES LABELS long ${ARGN} TIMEOUT 1800)
endfunction()

# The tests in Python run only in build/release: other builds may lack the programs, and would show nothing new.
if(CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/release")
  find_program(TEST_PYTHON python3 HINTS /usr/bin REQUIRED DOC "A Python that has pytest")
  configure_file(pytest.cmake.in pytest.cmake @ONLY)
  set_directory_properties(PROPERTIES TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/pytest.cmake)
endif()

# Tests build faster with little optimisation. The code under test keeps the optimisation with which it ships.
add_compile_options(-O0)

foreach(folder setup install architecture docs node checkers fuzz workloads nemesis harness lab system clients web)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
    add_subdirectory(${folder})
  endif()
endforeach()

# Under sanitizers the tests spend their time in these libraries. Optimising them takes less time than it saves.
if(DYNAMOCS_SANITIZE AND CMAKE_BUILD_TYPE STREQUAL Debug)
  foreach(library node_core harness_world node_sim checkers checkers_warm history_formats history_formats_inner)
    target_compile_options(${library} PRIVATE -O1)
  endforeach()
  link_first(node_sim)
endif()
