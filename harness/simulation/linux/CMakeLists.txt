# Unmodified servers in the simulated world (server_hosts.h).
add_library(harness_servers STATIC disk.cc interception.cc mapped_file.cc network.cc program.cc sandbox.cc server_hosts.cc
  tcp.cc udp.cc interfaces.cc world.cc ../../hosts/injector/effect_log.cc ../../hosts/injector/unsynced.cc)
if(COMMAND add_vdso_image)
  target_sources(harness_servers PRIVATE aio_calls.cc call_points.cc datagram_calls.cc file_calls.cc kernel.cc proc_files.cc
    socket_call.cc socket_calls.cc socket_options.cc stream_calls.cc sync_calls.cc)
else()
  target_sources(harness_servers PRIVATE unavailable.cc)
endif()
target_link_libraries(harness_servers PUBLIC harness_hosts harness_vtime harness_world PRIVATE checkers fmt::fmt)
target_link_libraries(harness_lib PUBLIC harness_servers)
