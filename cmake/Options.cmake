# Build options and the flags that every target shares.
option(DYNAMOCS_TESTS "Build the tests" ON)
option(DYNAMOCS_SANITIZE "AddressSanitizer and UndefinedBehaviorSanitizer" OFF)
option(DYNAMOCS_SANITIZE_THREADS "ThreadSanitizer" OFF)
option(DYNAMOCS_FUZZ "libFuzzer targets (clang only)" OFF)

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "" FORCE)
endif()
foreach(type RELEASE RELWITHDEBINFO MINSIZEREL) # a failed assertion is better than a wrong verdict
  string(REPLACE " -DNDEBUG" "" CMAKE_CXX_FLAGS_${type} "${CMAKE_CXX_FLAGS_${type}}")
endforeach()
if(NOT DEFINED CMAKE_UNITY_BUILD) # as in the presets: it saves more than half of the time
  set(CMAKE_UNITY_BUILD ON)
  set(CMAKE_UNITY_BUILD_BATCH_SIZE 100)
endif()
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # there are none, and scanning rules out unity builds
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

# Keeps the tree's path out of object files, so that all clones on a machine share one ccache. They do not share what is
# built with precompiled headers.
add_compile_options(-ffile-prefix-map=${CMAKE_SOURCE_DIR}=.)
# jemalloc is optional, and needs no headers. With it, and its heap on huge pages, the compiler takes an eighth less time.
find_library(JEMALLOC NAMES libjemalloc.so.2 jemalloc)
set(on_huge_pages env)
if(JEMALLOC AND NOT CMAKE_CROSSCOMPILING)
  list(APPEND on_huge_pages LD_PRELOAD=${JEMALLOC} MALLOC_CONF=thp:always,dirty_decay_ms:-1)
endif()
set(CMAKE_CXX_COMPILER_LAUNCHER ${on_huge_pages})
find_program(CCACHE ccache)
if(CCACHE)
  list(APPEND CMAKE_CXX_COMPILER_LAUNCHER CCACHE_BASEDIR=${CMAKE_SOURCE_DIR}
    CCACHE_DEPEND=1 # saves a run of the preprocessor
    CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_PCH_EXTSUM=1 # for Precompiled.cmake
    ${CCACHE})
endif()
# lld is optional too. It links in a fifth of the time.
find_program(LLD ld.lld HINTS /usr/lib/llvm-19/bin)
if(LLD)
  cmake_path(GET LLD PARENT_PATH folder_of_lld)
  add_link_options(-B${folder_of_lld} -fuse-ld=lld)
endif()

# clang serves for linting, sanitizers and fuzzing. It would take the system's libstdc++, which may be too old for C++23.
execute_process(COMMAND g++ -print-file-name=libstdc++.so.6 OUTPUT_VARIABLE LIBSTDCXX OUTPUT_STRIP_TRAILING_WHITESPACE)
if(CMAKE_CXX_COMPILER_ID STREQUAL Clang AND NOT CMAKE_CROSSCOMPILING)
  execute_process(COMMAND g++ -print-libgcc-file-name OUTPUT_VARIABLE libgcc COMMAND_ERROR_IS_FATAL ANY)
  cmake_path(GET libgcc PARENT_PATH folder_of_gcc)
  cmake_path(GET LIBSTDCXX PARENT_PATH CMAKE_BUILD_RPATH)
  add_compile_options(--gcc-install-dir=${folder_of_gcc})
  add_link_options(--gcc-install-dir=${folder_of_gcc})
endif()

# A seed gives the same run on every processor. Where compilers may fuse a * b + c, they round it differently from x86-64.
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  add_compile_options(-ffp-contract=off)
endif()
# This makes the many short calls of memcpy and memcmp cheaper.
add_compile_options($<$<CONFIG:Release>:-fno-plt>)
add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wnon-virtual-dtor -Werror=return-type -Werror=switch)
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # The first gives false alarms inside std::variant and std::optional; clang-tidy and the sanitizers look for the same
  # bugs. The second fires because unity builds treat a .cc file as a header.
  add_compile_options(-Wno-maybe-uninitialized -Wno-subobject-linkage)
else()
  add_compile_options(-Wno-deprecated-declarations) # it would warn of std::aligned_storage inside RapidCheck's templates
endif()
if(DYNAMOCS_SANITIZE)
  # Leaves out the checks of UndefinedBehaviorSanitizer that AddressSanitizer also covers, because they double the build
  # time.
  add_compile_options(-fsanitize=address,undefined -fno-sanitize=null,object-size,vptr -fno-sanitize-recover=all
                      -fno-omit-frame-pointer)
  add_link_options(-fsanitize=address,undefined)
endif()
if(DYNAMOCS_SANITIZE_THREADS)
  add_compile_options(-fsanitize=thread -fno-omit-frame-pointer)
  add_link_options(-fsanitize=thread)
endif()
if(DYNAMOCS_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link,address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer)
  add_link_options(-fsanitize=address,undefined)
endif()
include_directories(${CMAKE_SOURCE_DIR})
