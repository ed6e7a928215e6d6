target_sources(harness_lib PRIVATE
  answer_book.cc
  cluster.cc
  dialect.cc
  disk_service.cc
  node_process.cc
  message_log.cc
  rest_detector.cc
  services.cc
  step.cc
  pace.cc
  own_timers.cc
  message_picture.cc)

# The library runs inside other programs, so it gets none of the project's flags and libraries.
set(list_bytes ${PROJECT_SOURCE_DIR}/harness/virtual_time/list_bytes.cmake)
add_custom_command(
  OUTPUT clock_library_image.inc
  COMMAND ${CMAKE_CXX_COMPILER} -std=c++26 -O2 -fPIC -fno-builtin -fno-exceptions -fno-stack-protector
          $<$<STREQUAL:${CMAKE_SYSTEM_PROCESSOR},aarch64>:-mno-outline-atomics> -I${PROJECT_SOURCE_DIR} -shared -nostdlib -s
          -o clock_library.so ${CMAKE_CURRENT_SOURCE_DIR}/clock_library.cc
  COMMAND ${CMAKE_COMMAND} -D INPUT=clock_library.so -D OUTPUT=clock_library_image.inc -P ${list_bytes}
  DEPENDS clock_library.cc shown_clocks.h ${PROJECT_SOURCE_DIR}/harness/virtual_time/clock_page.h ${list_bytes}
  VERBATIM COMMAND_EXPAND_LISTS)
add_custom_target(clock_library_image DEPENDS clock_library_image.inc)
add_library(harness_preload STATIC preloaded_clocks.cc)
add_dependencies(harness_preload clock_library_image)
target_include_directories(harness_preload PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(harness_preload PUBLIC harness_base PRIVATE fmt::fmt)
target_link_libraries(harness_lib PUBLIC harness_preload)
