find_package(GTest REQUIRED)
find_package(rapidcheck REQUIRED CONFIG)
include(GoogleTest)

# Asked for its tests after it is built, a program may take long to answer on a busy machine.
macro(discover_tests)
  gtest_discover_tests(${ARGV} DISCOVERY_TIMEOUT 120)
endmacro()

# clang-tidy judges the product: on the macros of GoogleTest it spends as much time again, and finds little.
set(CMAKE_CXX_CLANG_TIDY "")

# What is tested is built as it ships; the tests around it build faster with less.
add_compile_options($<$<CONFIG:Release>:-O1>)

foreach(folder setup install architecture docs node checkers fuzz workloads nemesis harness lab liars schedules system
    clients web)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
    add_subdirectory(${folder})
  endif()
endforeach()
