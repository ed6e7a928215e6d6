// Dumps a node's records and hints as JSON lines, for people and checkers (docs/reference/files.md). A dump changes
// nothing.
#pragma once

#include <string>
#include <vector>

#include "node/replica/replica.h"

namespace node {

std::string record_json(const std::string& key, const Record& record, const std::string& home);

struct DumpPage {
  std::string next;  // cursor of the next page; "0" on the last page
  std::vector<std::string> lines;
};
// Fills `page` with up to `limit` lines. `cursor` is "0" or the previous page's `next`. Returns false if the cursor is
// invalid.
bool dump_page(const Replica& replica, const std::string& cursor, size_t limit, DumpPage& page);

}  // namespace node
