add_library(workloads STATIC
  all.cc
  answers.cc
  bank.cc
  broadcast.cc
  cart.cc
  counter.cc
  custom.cc
  echo.cc
  election.cc
  key_pool.cc
  kinds.cc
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
# The tables of workloads and of kinds are object files of their own, so that a program can link different ones.
set_source_files_properties(all.cc kinds.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
