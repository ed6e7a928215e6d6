# Precompiles the libraries' headers that nearly every source includes. A target stays out by the property
# DISABLE_PRECOMPILE_HEADERS.
set(common_headers algorithm array charconv chrono cmath deque expected filesystem fstream functional map memory mutex optional set
  span sstream string thread unordered_map unordered_set variant vector fmt/format.h fmt/ranges.h)
set(test_headers ${common_headers} gmock/gmock.h gtest/gtest.h nlohmann/json.hpp)

# The last flag such as -O2 that the target is compiled with.
function(optimisation_of target result)
  string(TOUPPER ${CMAKE_BUILD_TYPE} type)
  get_target_property(options ${target} COMPILE_OPTIONS)
  string(REGEX MATCHALL "-O[0-3gsz]" flags "-O0 ${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${type}} ${options}")
  list(GET flags -1 ${result})
  return(PROPAGATE ${result})
endfunction()

# `kind` is common or test.
function(add_precompiled name kind optimisation)
  file(CONFIGURE OUTPUT precompiled.cc CONTENT "")
  add_library(${name} OBJECT EXCLUDE_FROM_ALL ${CMAKE_BINARY_DIR}/precompiled.cc)
  list(TRANSFORM ${kind}_headers REPLACE ".+" "<\\0>" OUTPUT_VARIABLE headers)
  target_precompile_headers(${name} PRIVATE ${headers})
  target_link_libraries(${name} PRIVATE fmt::fmt)
  if(kind STREQUAL test)
    target_link_libraries(${name} PRIVATE GTest::gmock nlohmann_json::nlohmann_json)
  endif()
  target_compile_options(${name} PRIVATE ${optimisation} -pthread)
  # The result holds paths and dates, so ccache must not keep it. For the sources that use it, ccache looks at the .sum
  # file in its place, and at the headers themselves.
  set_target_properties(${name} PROPERTIES CXX_COMPILER_LAUNCHER "${on_huge_pages}" UNITY_BUILD OFF)
  file(CONFIGURE OUTPUT CMakeFiles/${name}.dir/cmake_pch.hxx${CMAKE_PCH_EXTENSION}.sum CONTENT "${headers}")
endfunction()

# Compilers refuse headers that were precompiled with another optimisation, or with other macros.
function(use_precompiled target)
  optimisation_of(${target} optimisation)
  get_target_property(libraries ${target} LINK_LIBRARIES)
  set(kind common)
  if(libraries MATCHES GTest::)
    set(kind test)
  endif()
  set(precompiled precompiled_${kind}${optimisation})
  if(NOT TARGET ${precompiled})
    add_precompiled(${precompiled} ${kind} ${optimisation})
  endif()
  target_precompile_headers(${target} REUSE_FROM ${precompiled})
  target_compile_options(${target} PRIVATE -pthread)
  target_compile_definitions(${target} PRIVATE $<TARGET_PROPERTY:fmt::fmt,INTERFACE_COMPILE_DEFINITIONS>)
endfunction()

function(use_precompiled_in folder)
  get_directory_property(targets DIRECTORY ${folder} BUILDSYSTEM_TARGETS)
  foreach(target IN LISTS targets)
    get_target_property(type ${target} TYPE)
    get_target_property(stays_out ${target} DISABLE_PRECOMPILE_HEADERS)
    if(type MATCHES "EXECUTABLE|STATIC|OBJECT" AND NOT stays_out)
      use_precompiled(${target})
    endif()
  endforeach()
  get_directory_property(folders DIRECTORY ${folder} SUBDIRECTORIES)
  foreach(below IN LISTS folders)
    use_precompiled_in(${below})
  endforeach()
endfunction()
use_precompiled_in(${CMAKE_SOURCE_DIR})
