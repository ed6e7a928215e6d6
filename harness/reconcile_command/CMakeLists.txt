# The command `fuzz reconcile`, and the reconcilers that it tests.
add_library(harness_reconcilers STATIC node_reconciler.cc program_reconciler.cc)
target_link_libraries(harness_reconcilers PUBLIC harness_reconcile PRIVATE harness_hosts harness_placement node_core fmt::fmt)

# A harness that links this has the command `fuzz reconcile`. Any other hands that command over to harness-reconcile.
add_library(harness_reconcile_command OBJECT command.cc picture.cc terminal.cc)
target_link_libraries(harness_reconcile_command PUBLIC harness_reconcilers harness_cli)
compile_as(cold harness_reconcile_command)

add_harness(harness-reconcile ../main.cc)
target_link_libraries(harness-reconcile PRIVATE harness_reconcile_command)
add_dependencies(harness-reconcile harness)
compile_as(cold harness-reconcile)
