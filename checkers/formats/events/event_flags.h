// Applies the reading flags that name fields and operations to a file of events. A file of rows needs these flags
// earlier, to find its operations (rows/rows.h). Both then share value_flags.h.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "checkers/formats/events/reading_flags.h"
#include "checkers/packed_history.h"

namespace checkers {

// --skip, --operation and --ignore. HistoryBuilder applies them to each event, before it looks for keys.
class EventFlags {
 public:
  explicit EventFlags(const GivenReading& given);

  bool skips(const Event& event) const;
  // Renames the operation, and removes the fields that are ignored.
  void correct(Event& event);
  // One sentence for each ignored field that no event had.
  std::vector<std::string> notes() const;

 private:
  const GivenReading& given_;
  std::vector<std::string> ignored_;
  std::set<std::string> never_seen_;  // of `ignored_`
};

// Applies all other flags to a history whose keys are split, and adds notes that say what they changed. Without such
// flags, this costs nothing.
void apply_flags_to_answers(PackedHistory& packed, ReadingAccount& account);

}  // namespace checkers
