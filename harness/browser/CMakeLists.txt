cold_sources(harness_lib
  dashboard/controls.cc
  dashboard/dashboard.cc
  dashboard/key_watch.cc
  dashboard/lineup.cc
  dashboard/programs.cc
  dashboard/scene.cc
  dashboard/scene_player.cc
  dashboard/watch.cc
  http/listener.cc
  http/peer_users.cc
  http/server.cc)

file(GLOB scenes CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/scenes/*.txt)
add_library(harness_scenes STATIC)
embed_texts(harness_scenes scenes ${scenes})
target_link_libraries(harness_lib PRIVATE harness_scenes)
