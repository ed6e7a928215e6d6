# The program that injects faults into the disk and the network of one real node.
pkg_check_modules(fuse3 REQUIRED IMPORTED_TARGET fuse3)
pkg_check_modules(netfilter_queue REQUIRED IMPORTED_TARGET libnetfilter_queue)

add_executable(harness-faults control.cc damage.cc disk.cc main.cc mount.cc network_tools.cc packet_queue.cc probe.cc
  server.cc unsynced.cc)
# The kernel's network headers clash with the C library's unless they come last.
set_source_files_properties(packet_queue.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
target_compile_definitions(harness-faults PRIVATE FUSE_USE_VERSION=35)
target_link_libraries(harness-faults PRIVATE harness_base PkgConfig::fuse3 PkgConfig::netfilter_queue fmt::fmt)
