// Finds the rows in a file of EDN whose fields are not Jepsen's, so that flags can say what they mean.
#include "checkers/formats/rows/rows.h"
#include "checkers/formats/syntax/edn.h"
#include "checkers/formats/syntax/json.h"

namespace checkers {

std::optional<ReadError> add_edn_rows(RowTable& table, std::string_view text, const GivenReading& /*given*/,
                                      const Reading& how) {
  EdnReader edn(text);
  ProgressMeter progress(how, "bytes read", text.size());
  const bool in_vector = edn.skip('[');
  while (in_vector ? !edn.skip(']') : edn.peek() != '\0') {
    const size_t from = edn.offset();
    const Value time = edn.time_before_map();
    ReadError no_map = edn.error("expected the map of an operation");
    edn.skip_tag();
    const auto form = edn.read();
    if (!form) return form.error();
    const auto row = parse_json(to_json(*form));  // this turns keywords into strings
    if (!row || !row->is_map()) return no_map;
    if (!time.is_null()) table.add("time", time);
    for (const auto& [name, value] : row->map()) table.add(name, value);
    if (table.is_too_wide()) return ReadError{no_map.line, no_map.column, too_many_fields()};
    table.end_row(no_map.line);
    if (!progress.advance(edn.offset() - from)) return edn.error("interrupted while it was read");
  }
  if (edn.peek() != '\0' || !edn.at_end()) return edn.error("expected the end of the file after the history");
  return std::nullopt;
}

}  // namespace checkers
