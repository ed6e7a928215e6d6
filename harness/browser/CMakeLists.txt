add_subdirectory(pages)
cold_sources(harness_lib
  dashboard/dashboard.cc
  dashboard/programs.cc
  dashboard/watch.cc
  http/listener.cc
  http/server.cc)
target_sources(harness_search PRIVATE
  serve/runs.cc
  serve/summaries.cc)
cold_sources(harness_search serve/site.cc)
