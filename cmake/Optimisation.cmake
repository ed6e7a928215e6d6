# Spends the compiler's time where the programs spend theirs. Code has one of four temperatures:
#
#   inner the search for a linearization, and the parser of JSON. The linker must meet their copies of templates first, and in a
#         large batch GCC would use up its budget for inlining before it gets to them
#   hot   the inner loops that profiles of `bin/bench checkers`, `formats` and `sim` show
#   warm  runs for each operation, but mostly waits for hot code or the kernel
#   cold  runs once per command or per run, like flags, set-up and wording
option(DYNAMOCS_BUILD_SOONER "Optimise only hot code fully; the presets do, but not that of packages" OFF)

if(DYNAMOCS_BUILD_SOONER)
  set(cold_flags -O0)
  if(CMAKE_BUILD_TYPE STREQUAL Release)
    set(warm_flags -O1)
  endif()
endif()

# compile_as(warm|cold TARGET…): other code keeps the flags of the build type.
function(compile_as temperature)
  set_property(TARGET ${ARGN} APPEND PROPERTY COMPILE_OPTIONS ${${temperature}_flags})
endfunction()

# cold_sources(LIBRARY FILE…) and its siblings: like target_sources(), for files of another temperature than their library.
function(cold_sources library)
  add_part(${library} cold ${ARGN})
endfunction()
function(warm_sources library)
  add_part(${library} warm ${ARGN})
endfunction()
function(inner_sources library)
  add_part(${library} inner ${ARGN})
endfunction()
function(add_part library temperature)
  set(part ${library}_${temperature})
  if(NOT TARGET ${part})
    add_library(${part} OBJECT)
    compile_as(${temperature} ${part})
    target_compile_definitions(${part} PRIVATE $<TARGET_PROPERTY:${library},COMPILE_DEFINITIONS>)
    target_include_directories(${part} PRIVATE $<TARGET_PROPERTY:${library},INCLUDE_DIRECTORIES>)
    target_sources(${library} PRIVATE $<TARGET_OBJECTS:${part}>)
  endif()
  target_sources(${part} PRIVATE ${ARGN})
endfunction()

# link_first(LIBRARY [PART…]): where several files use the same template, the linker keeps the first copy that it meets. So
# every program that uses LIBRARY gets the files of these parts as link options, which precede even the program's own files.
# The default is the library's optimised files. Tables are left out, because a program may bring its own instead.
function(link_first library)
  if(NOT ARGN)
    set(ARGN ${library}_inner ${library} ${library}_warm)
  endif()
  foreach(part IN LISTS ARGN)
    if(DYNAMOCS_BUILD_SOONER AND TARGET ${part})
      target_link_options(${library} INTERFACE "$<BUILD_INTERFACE:$<FILTER:$<TARGET_OBJECTS:${part}>,EXCLUDE,/(all|kinds).cc>>")
    endif()
  endforeach()
endfunction()

# For packages: code made of tiny functions gains a few per cent, and takes half as long again to compile. With more inlining
# g++ warns of impossible overflows inside fmt and the standard library, so those warnings are turned off.
function(inline_eagerly)
  if(CMAKE_BUILD_TYPE STREQUAL Release AND NOT DYNAMOCS_BUILD_SOONER)
    set_property(TARGET ${ARGN} APPEND PROPERTY COMPILE_OPTIONS -O3
      "$<$<CXX_COMPILER_ID:GNU>:--param=inline-unit-growth=200;-Wno-stringop-overflow;-Wno-array-bounds>")
  endif()
endfunction()
