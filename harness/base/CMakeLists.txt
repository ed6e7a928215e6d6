# What the rest of the harness is built on.
add_library(harness_base STATIC subreaper.cc line_program.cc line_reader.cc process_tree.cc subprocess.cc system_calls.cc confinement.cc
  duration.cc event_loop.cc shell.cc signals.cc allocator.cc child.cc program.cc
  nearest.cc printable.cc privileges.cc)
target_link_libraries(harness_base PRIVATE checkers PkgConfig::libevent fmt::fmt ${CMAKE_DL_LIBS})
