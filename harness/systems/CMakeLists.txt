# Systems under test, and the client that talks to them.
add_library(harness_systems STATIC
  attempts.cc
  padding.cc
  client.cc
  cluster_settings.cc
  dump_json.cc
  model_program.cc
  program/maelstrom.cc
  program/client_channel.cc
  program/json_script.cc
  program/program_client.cc
  program/redirects.cc
  program/requests.cc
  redis/redis.cc
  redis/redis_script.cc
  resp.cc
  segregated_cart.cc
  definite_errors.cc
  reply.cc
  system.cc)
cold_sources(harness_systems
  all.cc
  http_wire.cc
  program/json_dumps.cc
  program/program_target.cc
  program/target_containers.cc
  program/target_fields.cc
  program/target_file.cc
  program/target_images.cc
  program/target_roles.cc
  program/toml_fields.cc
  store_rules.cc)
target_link_libraries(harness_systems
  PUBLIC workloads checkers
  PRIVATE harness_hosts nemesis node_core
  PRIVATE PkgConfig::libevent PkgConfig::hiredis PkgConfig::tomlplusplus fmt::fmt)
