# The supervisor that runs unmodified programs on virtual time (supervisor.h).
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64 OR NOT CMAKE_SIZEOF_VOID_P EQUAL 8)
  add_library(harness_vtime STATIC unavailable.cc)
  target_link_libraries(harness_vtime PUBLIC harness_base)
  return()
endif()

# Compiles NAME.cc of the calling folder to NAME_image.inc, which lists the bytes of the vDSO, for TARGET to include. Further
# arguments are the headers of NAME.cc. A vDSO runs inside other programs, so it gets none of the project's flags and libraries.
function(add_vdso_image target name)
  set(here ${CMAKE_CURRENT_FUNCTION_LIST_DIR})
  add_custom_command(
    OUTPUT ${name}_image.inc
    COMMAND ${CMAKE_CXX_COMPILER} -std=c++23 -O2 -fPIC -fno-plt -fno-exceptions -fno-stack-protector
            -fno-asynchronous-unwind-tables
            -I${PROJECT_SOURCE_DIR} -shared -nostdlib -s -fuse-ld=bfd -Wl,--hash-style=both,--no-undefined,--build-id=none
            -Wl,-T,${here}/vdso.lds -o ${name}.so ${CMAKE_CURRENT_SOURCE_DIR}/${name}.cc
    COMMAND ${CMAKE_COMMAND} -D INPUT=${name}.so -D OUTPUT=${name}_image.inc -P ${here}/list_bytes.cmake
    DEPENDS ${name}.cc ${ARGN} ${here}/vdso.lds ${here}/list_bytes.cmake
    VERBATIM)
  # As a source of TARGET it would wait for all libraries of TARGET, and hold up all that use TARGET.
  add_custom_target(${name}_image DEPENDS ${name}_image.inc)
  add_dependencies(${target} ${name}_image)
  target_include_directories(${target} PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
endfunction()

add_library(harness_vtime STATIC argument_table.cc call_table.cc calls.cc descriptor_calls.cc environment.cc filter.cc
  id_calls.cc injection.cc launch.cc process_calls.cc release.cc scheduler.cc spin.cc supervisor.cc thread_state.cc time_calls.cc
  timers.cc symbols.cc tracee.cc transfers.cc watchdog.cc callers.cc stalls.cc unwinding.cc)
add_vdso_image(harness_vtime vdso clock_page.h ../base/random.h)
add_vdso_image(harness_vtime stalling_vdso vdso.cc clock_page.h ../base/random.h)
target_link_libraries(harness_vtime PUBLIC harness_base)
