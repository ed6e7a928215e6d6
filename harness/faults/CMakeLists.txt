# The program that injects faults into the disk, the network and the clocks of one real node.
pkg_check_modules(fuse3 REQUIRED IMPORTED_TARGET fuse3)
pkg_check_modules(netfilter_queue REQUIRED IMPORTED_TARGET libnetfilter_queue)

add_executable(harness-faults control.cc damage.cc disk.cc main.cc mount.cc network_tools.cc packet_queue.cc probe.cc
  server.cc sync_calls.cc unsynced.cc wrong_clock.cc)
# The kernel's network headers clash with the C library's unless they come last.
set_source_files_properties(packet_queue.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
target_compile_definitions(harness-faults PRIVATE FUSE_USE_VERSION=35)
target_link_libraries(harness-faults PRIVATE harness_base PkgConfig::fuse3 PkgConfig::netfilter_queue fmt::fmt)

# Wrong clocks need the tracing of harness/vtime, which exists only for x86-64.
if(COMMAND add_vdso_image)
  add_vdso_image(harness-faults clock_vdso clock_error.h)
  target_sources(harness-faults PRIVATE clock_tracer.cc deadlines.cc rings.cc)
  target_link_libraries(harness-faults PRIVATE harness_vtime)
else()
  target_sources(harness-faults PRIVATE clock_unavailable.cc)
endif()
