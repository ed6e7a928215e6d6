add_library(harness_hosts STATIC
  channel.cc
  command.cc
  firewall.cc
  hosts_client.cc
  local_hosts.cc
  node_processes.cc
  posix.cc
  star.cc
  warden.cc)
target_link_libraries(harness_hosts PUBLIC harness_base nemesis fmt::fmt)
