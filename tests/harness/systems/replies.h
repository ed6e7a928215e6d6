// Short helpers for writing replies in tests.
#pragma once

#include <string>
#include <vector>

#include "harness/systems/system.h"

namespace harness {

Reply text(std::string value);
Reply status(std::string value);
Reply error(std::string value);
Reply integer(int64_t value);
Reply null();
Reply array(std::vector<Reply> elements);

// Wraps `reply` in the metadata that a node sends with META ON. The coordinator is n2, with R=2, W=2 and sloppy
// quorums. n2 and n3 hold the write, and n4 holds it as a hint for n1.
Reply from_n2(Reply reply);

}  // namespace harness
