target_sources(harness_hosts PRIVATE host_list.cc login.cc nf_tables.cc own_rules.cc proof.cc shipping.cc ssh_hosts.cc
  ssh_machine.cc)

# The agent is copied to other hosts, so it is small and needs no library there. It compiles its few sources again,
# without sanitizers, which cannot be linked statically.
set(base ${PROJECT_SOURCE_DIR}/harness/base)
add_executable(harness-agent agent_main.cc nf_tables.cc own_rules.cc ../agent/agent.cc ../agent/channel.cc
  ../agent/listeners.cc ../agent/network.cc ../agent/processes.cc
  ${base}/command.cc ${base}/signals.cc ${base}/subreaper.cc ${base}/process_tree.cc ${base}/subprocess.cc
  ${base}/system_calls.cc ${base}/write_rules.cc)
foreach(property COMPILE_OPTIONS LINK_OPTIONS)
  get_property(options TARGET harness-agent PROPERTY ${property})
  list(FILTER options EXCLUDE REGEX sanitize)
  set_property(TARGET harness-agent PROPERTY ${property} ${options})
endforeach()
target_compile_options(harness-agent PRIVATE -fPIC -Os -ffunction-sections)
set_target_properties(harness-agent PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
target_link_options(harness-agent PRIVATE -s LINKER:--gc-sections)
target_link_libraries(harness-agent PRIVATE fmt::fmt-header-only)
# Some distributions have no static C library by default. Hosts then need the same libraries as this machine.
include(CheckLinkerFlag)
check_linker_flag(CXX -static-pie HAVE_STATIC_PIE)
if(HAVE_STATIC_PIE)
  # A libstdc++ that was built for glibc before 2.34, as conda-forge's is, names these weakly, so they would be left out.
  set(of_threads create join detach once key_create key_delete getspecific setspecific mutex_lock mutex_unlock
    cond_wait cond_signal cond_broadcast cond_destroy rwlock_rdlock rwlock_wrlock rwlock_unlock)
  list(TRANSFORM of_threads PREPEND LINKER:--undefined=pthread_)
  target_link_options(harness-agent PRIVATE -static-pie ${of_threads})
endif()
