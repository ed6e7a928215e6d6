# Spends the compiler's time where the programs spend theirs.
option(DYNAMOCS_BUILD_SOONER "Leave cold code unoptimised; the presets do, but not that of packages" OFF)

# For hot code made of tiny functions, which both compilers inline too little by default. With more
# inlining g++ warns of impossible overflows inside fmt and the standard library, so those warnings are turned off.
function(inline_eagerly)
  if(CMAKE_BUILD_TYPE STREQUAL Release)
    set_property(TARGET ${ARGN} APPEND PROPERTY COMPILE_OPTIONS -O3
      "$<$<CXX_COMPILER_ID:Clang>:SHELL:-mllvm -inline-threshold=800>"
      "$<$<CXX_COMPILER_ID:GNU>:--param=inline-unit-growth=200;-Wno-stringop-overflow;-Wno-array-bounds>")
  endif()
endfunction()

# For code that mostly waits for the node, the checkers or the kernel. clang takes a fifth less time if it does not copy the
# standard library's strings and containers into every caller. The checkers would run a tenth slower.
function(inline_sparingly)
  if(DYNAMOCS_BUILD_SOONER AND CMAKE_BUILD_TYPE STREQUAL Release AND CMAKE_CXX_COMPILER_ID STREQUAL Clang)
    set_property(TARGET ${ARGN} APPEND PROPERTY COMPILE_OPTIONS
      "SHELL:-mllvm -inline-threshold=50 -mllvm -inlinehint-threshold=75")
  endif()
endfunction()

# For cold code, which runs once per command or per run: flags, settings, set-up. It compiles in half the time.
# clang's -Og takes nearly as long as its -O2.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  set(LIGHT_OPTIMISATION $<$<CONFIG:Release>:-Og>)
else()
  set(LIGHT_OPTIMISATION -O0)
endif()
function(optimise_lightly target)
  if(DYNAMOCS_BUILD_SOONER)
    target_compile_options(${target} PRIVATE ${LIGHT_OPTIMISATION})
  endif()
endfunction()

# cold_sources(LIBRARY FILE…): like target_sources(), for the cold files of a library whose other files are hot.
function(cold_sources library)
  set(cold ${library}_cold)
  if(NOT TARGET ${cold})
    add_library(${cold} OBJECT)
    optimise_lightly(${cold})
    target_compile_definitions(${cold} PRIVATE $<TARGET_PROPERTY:${library},COMPILE_DEFINITIONS>)
    target_include_directories(${cold} PRIVATE $<TARGET_PROPERTY:${library},INCLUDE_DIRECTORIES>)
    target_sources(${library} PRIVATE $<TARGET_OBJECTS:${cold}>)
  endif()
  target_sources(${cold} PRIVATE ${ARGN})
endfunction()

# link_first(LIBRARY…): marks libraries as hot. Where hot and cold files use the same template, the linker keeps the first
# copy that it meets. So every program that uses such a library gets its hot files as link options, which precede even
# the program's own files. all.cc is left out, because a program may bring its own table instead.
function(link_first)
  if(NOT DYNAMOCS_BUILD_SOONER)
    return()
  endif()
  foreach(library IN LISTS ARGN)
    target_link_options(${library} INTERFACE "$<BUILD_INTERFACE:$<FILTER:$<TARGET_OBJECTS:${library}>,EXCLUDE,/all.cc>>")
  endforeach()
endfunction()
