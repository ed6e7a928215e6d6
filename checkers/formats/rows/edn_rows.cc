// Makes rows of a file of EDN whose fields are not Jepsen's, so that flags can say what they mean.
#include "checkers/formats/events/edn_file.h"
#include "checkers/formats/events/history_builder.h"
#include "checkers/formats/rows/rows.h"
#include "checkers/formats/syntax/json.h"

namespace checkers {
namespace {

class EdnRows final : public EdnFile {
 public:
  EdnRows(RowTable& table, const Reading& how) : EdnFile(how), table_(table) {}

 private:
  Added add(const Value& map, const Value& time, int64_t line) override {
    const auto row = parse_json(to_json(map));  // this turns keywords into strings
    if (!row) return std::unexpected("the operation cannot be read as a row: " + to_json(map));
    if (!time.is_null()) table_.add("time", time);
    for (const auto& [name, value] : row->map()) table_.add(name, value);
    if (table_.is_too_wide()) return std::unexpected(too_many_fields());
    table_.end_row(line);
    return {};
  }
  void note_broken_off(int64_t line) override { table_.broken_off = line; }

  RowTable& table_;
};

}  // namespace

std::optional<ReadError> add_edn_rows(RowTable& table, TextInput& in, const GivenReading& /*given*/,
                                      const Reading& how) {
  return EdnRows(table, how).read(in);
}

}  // namespace checkers
