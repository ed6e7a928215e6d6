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
  # Instrumented code compiles slowly, so the preset builds only the files that the targets reach.
  function(add_fuzzed_library name)
    list(TRANSFORM ARGN PREPEND ${CMAKE_SOURCE_DIR}/)
    add_library(${name} STATIC ${ARGN})
  endfunction()
  add_fuzzed_library(node_parsers node/base/bytes.cc node/base/error.cc node/base/hash.cc node/causality/context.cc
    node/causality/dot.cc node/causality/encoded_record.cc node/causality/linear.cc node/causality/record.cc
    node/ring/assignment.cc node/ring/balance.cc node/ring/ring.cc node/ring/routing_table.cc node/ring/spread.cc
    node/causality/record_codec.cc node/wire/message.cc node/wire/resp.cc)
  add_fuzzed_library(schedule_parser nemesis/action.cc nemesis/crash_point.cc nemesis/partitions.cc nemesis/schedule.cc
    workloads/operation_words.cc)
  target_link_libraries(schedule_parser PUBLIC history_formats)
else()
  add_library(node_parsers ALIAS node_core)
  add_library(schedule_parser ALIAS nemesis)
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
add_fuzz_target(schedule LIBRARIES schedule_parser)
add_fuzz_target(storage_record LIBRARIES node_parsers)
