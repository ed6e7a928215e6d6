# Feeds damaged input to the parsers of external data. Each fuzz target has NAME.cc with LLVMFuzzerTestOneInput,
# seeds/NAME/ with well-formed examples, and optionally NAME.dict with important tokens.
#
# The preset `fuzz` builds libFuzzer programs, which search until their time is up (run.sh). Other presets build
# ordinary tests, which run the seeds and a fixed number of random mutations of them.
function(add_fuzz_target name)
  cmake_parse_arguments(FUZZ "" "" "LIBRARIES" ${ARGN})
  add_executable(fuzz_${name} ${name}.cc)
  target_link_libraries(fuzz_${name} PRIVATE ${FUZZ_LIBRARIES})
  if(DYNAMOCS_FUZZ)
    target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
  else()
    target_link_libraries(fuzz_${name} PRIVATE fuzz_replay)
    add_test(NAME Fuzz.${name} COMMAND fuzz_${name} ${CMAKE_CURRENT_SOURCE_DIR}/seeds/${name} 3000)
  endif()
  add_dependencies(fuzz_targets fuzz_${name})
endfunction()

add_custom_target(fuzz_targets)
if(DYNAMOCS_FUZZ)
  # Instrumented code compiles slowly, so the preset builds only those files of the node that the targets reach.
  set(files base/bytes.cc base/error.cc base/hash.cc causality/context.cc causality/dot.cc causality/encoded_record.cc
    causality/linear.cc causality/record.cc causality/record_codec.cc ring/assignment.cc ring/balance.cc ring/ring.cc
    ring/routing_table.cc ring/spread.cc wire/message.cc wire/resp.cc)
  list(TRANSFORM files PREPEND ${CMAKE_SOURCE_DIR}/node/)
  add_library(node_parsers STATIC ${files})
else()
  add_library(node_parsers ALIAS node_core)
  add_library(fuzz_replay OBJECT replay.cc)
endif()

add_fuzz_target(history_any LIBRARIES history_formats)
add_fuzz_target(history_jsonl LIBRARIES history_formats)
add_fuzz_target(history_edn LIBRARIES history_formats)
add_fuzz_target(history_kv LIBRARIES history_formats)
add_fuzz_target(history_log LIBRARIES history_formats)
add_fuzz_target(values LIBRARIES history_formats)
add_fuzz_target(peer_message LIBRARIES node_parsers)
add_fuzz_target(resp LIBRARIES node_parsers)
add_fuzz_target(schedule LIBRARIES nemesis)
add_fuzz_target(storage_record LIBRARIES node_parsers)
