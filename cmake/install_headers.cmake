# Installs the public headers of the checkers (those that docs/inside/write-a-checker.md names) and of the reconciler, and
# every header that they include.
# Expects the variables `source` (the repository) and `headers` (the destination).
cmake_minimum_required(VERSION 4.4)
set(open checkers/explain.h checkers/history_file.h checkers/operations.h checkers/data_type.h
  checkers/input.h checkers/check_options.h checkers/progress.h checkers/verdict.h harness/reconcile/gtest.h)
set(done "")
while(open)
  list(POP_FRONT open header)
  if(header IN_LIST done)
    continue()
  endif()
  list(APPEND done ${header})
  cmake_path(GET header PARENT_PATH folder)
  file(INSTALL ${source}/${header} DESTINATION ${headers}/${folder})
  file(STRINGS ${source}/${header} lines REGEX "^#include \"")
  list(TRANSFORM lines REPLACE "^#include \"([^\"]+)\".*" "\\1")
  list(APPEND open ${lines})
endwhile()
