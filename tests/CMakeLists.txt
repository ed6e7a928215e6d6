find_package(GTest REQUIRED)
find_package(rapidcheck REQUIRED CONFIG)
include(GoogleTest)

# After the build each test program is asked to list its tests, which can take long on a busy machine.
macro(discover_tests)
  string(MD5 list_name "${ARGV}")
  gtest_discover_tests(${ARGV} DISCOVERY_TIMEOUT 120 TEST_LIST tests_${list_name})
  set_property(GLOBAL APPEND PROPERTY LISTS_OF_DISCOVERED_TESTS tests_${list_name}) # for slow/
endmacro()

# Tests build faster with little optimisation. The code under test keeps the optimisation with which it ships.
add_compile_options(${LIGHT_OPTIMISATION})

foreach(folder setup install architecture docs node checkers fuzz workloads nemesis harness lab liars schedules system
    clients web slow)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
    add_subdirectory(${folder})
  endif()
endforeach()

# Under sanitizers the tests spend their time in these libraries. Optimising them takes less time than it saves.
if(DYNAMOCS_SANITIZE AND CMAKE_BUILD_TYPE STREQUAL Debug)
  foreach(library node_core harness_world node_sim checkers history_formats)
    target_compile_options(${library} PRIVATE -O1)
  endforeach()
  link_first(node_sim)
endif()
