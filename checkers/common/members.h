// The members of the cluster at the end of a run: the initial nodes and those that joined, without those that left or
// were removed (docs/reference/files.md, Faults).
#pragma once

#include <string>
#include <vector>

#include "checkers/history.h"

namespace checkers {

std::vector<std::string> members_at_end(const History& history);
// The initial nodes, and every node that was ever told to join.
std::vector<std::string> members_ever(const History& history);
// The nodes that were told to join but never confirmed it. They may have joined anyway, and may hold data that other
// nodes have dropped.
std::vector<std::string> members_in_doubt(const History& history);
// True if the record is of a join or leave of another store whose command never succeeded.
bool is_failed_change(const TestInfo& test, const Event& fault);

}  // namespace checkers
