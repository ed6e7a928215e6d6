# What serves only the built-in store. Each folder joins the library of its layer.
target_sources(harness_systems PRIVATE
  system/dynamo.cc
  system/dynamo_admin.cc
  system/dynamo_reply.cc
  system/dynamo_ring.cc
  system/dynamo_routing.cc
  system/dynamo_script.cc)
cold_sources(harness_systems system/bugs.cc system/dynamo_inspector.cc system/settings.cc)

target_sources(harness_world PRIVATE simulation/audit.cc simulation/quorums.cc simulation/steady_cluster.cc)
target_sources(harness_lib PRIVATE
  plugin/channel.cc
  plugin/isolated_part.cc
  plugin/part_process.cc
  simulation/redis.cc
  simulation/redis_host.cc
  story/replica_life.cc
  story/trail.cc)
cold_sources(harness_lib story/follower.cc story/heirs.cc story/replica_rows.cc)

target_sources(harness_search PRIVATE explore/explore.cc explore/tiny_world.cc search/anomalies.cc search/combinations.cc)
cold_sources(harness_search search/built_in_strategy.cc search/focuses.cc)
