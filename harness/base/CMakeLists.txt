# What the rest of the harness is built on. It includes no other folder of the project.
add_library(harness_base STATIC keeper.cc line_reader.cc process_tree.cc subprocess.cc system_calls.cc confinement.cc)
target_link_libraries(harness_base PRIVATE fmt::fmt)
