# What the rest of the harness is built on.
add_library(harness_base STATIC allocator.cc call_filter.cc command.cc confinement.cc duration.cc event_loop.cc line_program.cc
  line_channel.cc memory.cc nearest.cc printable.cc privileges.cc process_tree.cc program.cc shell.cc signals.cc subprocess.cc subreaper.cc
  processor_time.cc system_calls.cc moves.cc paths.cc init_shield.cc scratch.cc write_rules.cc)
target_link_libraries(harness_base PUBLIC PkgConfig::libseccomp PRIVATE checkers PkgConfig::libevent fmt::fmt ${CMAKE_DL_LIBS})
