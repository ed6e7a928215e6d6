target_sources(harness_lib PRIVATE channel.cc isolated_part.cc part_process.cc)
