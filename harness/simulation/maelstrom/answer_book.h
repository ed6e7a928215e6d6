// Keeps count of what is odd about the nodes' answers to clients, and would not show in the history of operations.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "checkers/value.h"

namespace harness::maelstrom {

class AnswerBook {
 public:
  // The answer that ended a request of the type `asked`. `flaw` says why it is malformed, if it is.
  void answered(const std::string& client, const std::string& asked, const checkers::Value& body,
                const std::string& flaw);
  // A message to a client that ended no request.
  void unawaited(const std::string& client, const checkers::Value& body);
  // A client gave up. `slip` is what the node may have done wrong.
  void unanswered(const std::string& slip);

  // Says how many answers were malformed, and describes the first. Empty if there were none.
  std::string malformed() const;
  // The fields of a record for the checker `answers` (docs/reference/files.md); null if nothing was odd.
  checkers::Value fields() const;

 private:
  struct Tally {
    int64_t count = 0;
    std::string first;
    void add(const std::string& words);
  };
  Tally malformed_, changed_, without_id_, unanswered_;
  int64_t answered_ = 0;
  std::map<std::string, std::vector<size_t>> hashes_;  // of the answers, by client and msg_id; 0: none
  std::map<std::string, std::string> lasting_flaws_;   // by type of request; empty once a success was well-formed
};

}  // namespace harness::maelstrom
