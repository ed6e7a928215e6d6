add_library(workloads STATIC
  all.cc
  bank.cc
  broadcast.cc
  cart.cc
  counter.cc
  custom.cc
  echo.cc
  election.cc
  key_pool.cc
  lin_kv.cc
  lock.cc
  log.cc
  one_counter.cc
  operation_words.cc
  queue.cc
  quiet_round.cc
  random.cc
  register.cc
  register_delete.cc
  transactions.cc
  unique_ids.cc
  watch.cc
  workload.cc
  kafka.cc)
target_link_libraries(workloads PUBLIC checkers)
# all.cc holds the table of workloads. It is an object file of its own, so that a program can link a different table.
set_source_files_properties(all.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
