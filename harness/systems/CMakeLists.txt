# Systems under test, and the client that talks to them.
add_library(harness_systems STATIC
  attempts.cc
  bugs.cc
  client.cc
  dump_json.cc
  dynamo.cc
  dynamo_reply.cc
  dynamo_ring.cc
  dynamo_routing.cc
  dynamo_script.cc
  http_wire.cc
  maelstrom.cc
  program/json_script.cc
  program/program_client.cc
  program/program_target.cc
  program/requests.cc
  program/target_file.cc
  program/toml_fields.cc
  redis.cc
  redis_script.cc
  resp.cc
  segregated_cart.cc
  systems.cc
  dynamo_inspector.cc
  definite_errors.cc)
target_link_libraries(harness_systems
  PUBLIC workloads checkers
  PRIVATE harness_hosts node_core
  PRIVATE PkgConfig::libevent PkgConfig::hiredis PkgConfig::tomlplusplus fmt::fmt)
# They see the names of harness/hosts, which others here use for things of their own.
set_source_files_properties(program/program_client.cc program/program_target.cc program/target_file.cc
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
