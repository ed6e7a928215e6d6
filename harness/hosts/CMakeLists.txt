add_library(harness_hosts STATIC
  local/channel.cc
  command.cc
  local/firewall.cc
  local/hosts_client.cc
  local/local_hosts.cc
  local/node_processes.cc
  posix.cc
  local/star.cc
  local/warden.cc)
target_link_libraries(harness_hosts PUBLIC harness_base nemesis fmt::fmt)
