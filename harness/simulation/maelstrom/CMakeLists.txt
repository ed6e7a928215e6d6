target_sources(harness_lib PRIVATE
  answer_book.cc
  cluster.cc
  dialect.cc
  disk_service.cc
  node_process.cc
  message_log.cc
  rest_detector.cc
  services.cc
  step.cc
  pace.cc
  own_timers.cc
  message_picture.cc)
