// The messages between nodes.
#pragma once

#include "tests/bench/raft_server/log.h"

namespace raft_server {

struct Message {
  enum Type : int64_t { kRequestVote, kVote, kAppend, kSnapshot, kAccepted, kRejected };

  Type type = kRequestVote;
  int64_t from = 0;
  int64_t term = 0;
  // The candidate's last entry, the entry before `entries`, or the last one in the snapshot.
  // In kAccepted the logs match up to this index, and in kRejected they may.
  int64_t index = 0;
  int64_t index_term = 0;
  int64_t commit = 0;
  int64_t round = 0;  // an answer repeats it, which confirms the leader for the reads of that round
  std::string state{};
  std::vector<Entry> entries{};
};

inline Words to_words(const Message& message) {
  Words words{"RAFT"};
  for (const int64_t number : {int64_t{message.type}, message.from, message.term, message.index, message.index_term,
                               message.commit, message.round}) {
    words.push_back(std::to_string(number));
  }
  words.push_back(message.state);
  for (const auto& entry : message.entries) words.insert(words.end(), {std::to_string(entry.term), entry.command});
  return words;
}

inline std::optional<Message> to_message(const Words& words) {
  if (words.size() < 9 || words[0] != "RAFT") return std::nullopt;
  const auto number = [&words](size_t i) { return to_number(words[i]); };
  Message message{Message::Type{number(1)}, number(2), number(3), number(4), number(5), number(6), number(7), words[8]};
  for (size_t i = 9; i + 1 < words.size(); i += 2) message.entries.push_back({number(i), words[i + 1]});
  return message;
}

}  // namespace raft_server
