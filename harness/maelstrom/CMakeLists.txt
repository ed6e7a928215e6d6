target_sources(harness_lib PRIVATE
  cluster.cc
  dialect.cc
  message_log.cc
  services.cc
  simulated.cc
  own_timers.cc
  message_picture.cc)
