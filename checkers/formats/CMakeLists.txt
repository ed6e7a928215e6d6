# The history and its file formats. This is a separate library, because the fuzz targets of the readers need nothing
# else.
add_library(history_formats STATIC
  ../base/history.cc
  ../base/json_writer.cc
  ../base/packed_history.cc
  ../base/spelling.cc
  ../base/utf8.cc
  ../base/value.cc
  events/edn_file.cc
  events/history_builder.cc
  events/jepsen_operation.cc
  events/keys.cc
  jepsen/edn_history.cc
  jepsen/edn_operation.cc
  jepsen/log.cc
  json/json_lines.cc
  json/json_records.cc
  read.cc
  syntax/edn_read.cc
  syntax/edn_write.cc
  syntax/log_words.cc
  syntax/text_input.cc
  syntax/value_ids.cc
  write.cc)
inner_sources(history_formats json/json_operation.cc syntax/json.cc syntax/repeats.cc)
warm_sources(history_formats
  events/event_flags.cc
  events/intervals.cc
  events/line_order.cc
  events/reading_flags.cc
  events/value_flags.cc
  jepsen/exported_run.cc
  jepsen/poll_results.cc
  rows/csv.cc
  rows/edn_rows.cc
  rows/json_rows.cc
  rows/row_fields.cc
  rows/row_leftovers.cc
  rows/row_names.cc
  rows/row_outcomes.cc
  rows/row_places.cc
  rows/row_table.cc
  rows/row_times.cc
  rows/row_values.cc
  rows/rows.cc
  sessions.cc)
target_link_libraries(history_formats PUBLIC fmt::fmt)
target_include_directories(history_formats SYSTEM PRIVATE ${UTFCPP_INCLUDE_DIR})
if(ICONV_LIBRARY)
  target_link_libraries(history_formats PRIVATE ${ICONV_LIBRARY})
endif()
