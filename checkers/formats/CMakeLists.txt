# The history and its file formats. This is a separate library, because the fuzz targets of the readers need nothing
# else.
add_library(history_formats STATIC
  ../base/history.cc
  ../base/packed_history.cc
  ../base/spelling.cc
  ../base/utf8.cc
  ../base/value.cc
  value_ids.cc
  csv.cc
  edn_history.cc
  edn_operation.cc
  edn_read.cc
  edn_rows.cc
  edn_write.cc
  exported_run.cc
  history_builder.cc
  intervals.cc
  jepsen_operation.cc
  json.cc
  json_lines.cc
  json_operation.cc
  json_records.cc
  json_rows.cc
  line_order.cc
  log.cc
  log_words.cc
  read.cc
  repeats.cc
  row_fields.cc
  row_leftovers.cc
  row_names.cc
  row_outcomes.cc
  row_places.cc
  row_reading.cc
  row_table.cc
  row_times.cc
  row_values.cc
  rows.cc
  sessions.cc
  text_input.cc
  write.cc)
target_link_libraries(history_formats PUBLIC fmt::fmt)
inline_eagerly(history_formats)
