// The first messages of a run as a Lamport diagram in SVG: a line for each node and service, one for all clients, and
// an arrow for each message. Time runs downwards, a row for each event.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace harness::maelstrom {

class MessagePicture {
 public:
  static constexpr size_t kMostMessages = 1'000;

  explicit MessagePicture(std::vector<std::string> nodes) : nodes_(nodes.size()), lines_(std::move(nodes)) {}

  // Adds a send or a receive to the picture. The arguments are those of Cluster::on_message.
  void add(std::string_view type, std::string_view line);
  std::string svg() const;

 private:
  struct Arrow {
    size_t from = 0, to = 0;  // the indices of the sender and the receiver in lines_
    size_t sent = 0;          // the row in which the message is sent
    std::optional<size_t> received;
    std::string label, body;
  };
  size_t line_of(const std::string& name);

  const size_t nodes_;
  std::vector<std::string> lines_;   // the names of the vertical lines, the nodes first
  std::map<int64_t, Arrow> arrows_;  // by the id of their message
  size_t rows_ = 0;
  size_t passed_over_ = 0;  // events that came after the picture was full
};

}  // namespace harness::maelstrom
