// Recognises the answers of reads that may have been cut off. An HTTP answer without a length ends when its connection
// does, so the value 123 from a handler that dies looks like a whole 12.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "workloads/workload.h"

namespace harness {

class CutAnswers {
 public:
  void note_sent(const workloads::Operation& operation);
  // True if `body` is the beginning of a longer value that the key may have. A final read needs an answer, so there a
  // body is believed when it comes twice in a row.
  bool may_be_cut(const workloads::Operation& read, const std::string& body);

 private:
  struct Key {
    std::set<std::string> values;           // as a store would print them
    uint64_t total = 0;                     // of a counter: the sum of the sizes of all additions
    std::optional<std::string> last_final;  // the body of the latest final read

    bool continues(const std::string& body) const;
  };
  std::map<std::string, Key> keys_;  // those to which a write was sent
};

}  // namespace harness
