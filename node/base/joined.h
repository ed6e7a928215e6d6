// Joins names the way replies and settings list them: "n1,n2".
#pragma once

#include <string>
#include <vector>

namespace node {

inline std::string joined(const std::vector<std::string>& names, const char* between = ",") {
  std::string list;
  for (const std::string& name : names) {
    if (!list.empty()) list += between;
    list += name;
  }
  return list;
}

}  // namespace node
