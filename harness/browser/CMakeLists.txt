target_sources(harness_lib PRIVATE serve/runs.cc)
cold_sources(harness_lib
  dashboard/dashboard.cc
  dashboard/watch.cc
  http/listener.cc
  http/server.cc
  serve/site.cc)
