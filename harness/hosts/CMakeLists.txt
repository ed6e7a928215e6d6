add_library(harness_hosts STATIC
  agent/agent.cc
  agent/agent_machine.cc
  agent/channel.cc
  agent/network.cc
  agent/processes.cc
  faults/all.cc
  faults/bad_disks.cc
  faults/bad_links.cc
  faults/cuts.cc
  faults/damaged_files.cc
  faults/injector.cc
  faults/lost_disks.cc
  faults/processes.cc
  faults/wrong_clocks.cc
  firewall.cc
  guard/entries.cc
  guard/file_guard.cc
  guard/foreign_files.cc
  guard/plan.cc
  guard/view.cc
  iptables.cc
  kind.cc
  local/local_hosts.cc
  local/namespace_host.cc
  local/star.cc
  nftables.cc
  real_hosts.cc
  guard/mounts.cc)
target_link_libraries(harness_hosts PUBLIC harness_base nemesis fmt::fmt Threads::Threads)
compile_as(cold harness_hosts)
add_subdirectory(ssh)
