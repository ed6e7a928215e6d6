# Writes program_version() to `file`, unless that is up to date. Runs at the top of the tree, and expects `version`.
set(commit "$Format:%H$") # `git archive` fills this in
if(EXISTS ${CMAKE_SOURCE_DIR}/.git)
  execute_process(COMMAND git rev-parse HEAD OUTPUT_VARIABLE commit ERROR_QUIET)
  execute_process(COMMAND git diff-index --patch --full-index HEAD -- node checkers workloads nemesis harness lab/program
    OUTPUT_VARIABLE changes ERROR_QUIET)
endif()
string(SUBSTRING "${commit}" 0 8 commit)
if(NOT commit MATCHES "^[0-9a-f]+$")
  set(commit unknown)
elseif(changes)
  string(SHA1 changes "${changes}")
  string(SUBSTRING ${changes} 0 8 changes)
  string(APPEND commit .changed-${changes})
endif()
file(CONFIGURE OUTPUT ${file} CONTENT "namespace harness { const char* program_version() { return \"${version}+${commit}\"; } }\n")
