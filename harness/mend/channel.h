// What a node and its isolated part say to each other, over two stream sockets. The node sends an event, and serves the
// part's calls until the part says kDone.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/system_calls.h"
#include "node/mend/part.h"

namespace harness::isolated {

// clang-format off
enum class Op : uint8_t {
  // Events, as in mend::Part. The first field is the node's time.
  kMake, kTick, kMessage, kRead, kChange, kPromise, kSynced, kOtherTable, kHears, kStored,
  // Calls that the node does not answer, as in mend::Node. kAct carries out an Action of the node.
  kSend, kMerge, kOverwrite, kErase, kWhenStored, kEraseNote, kSync, kShow, kSendTable, kAct,
  // Questions about the node.
  kName, kOthers, kIsUp, kKeys, kNotes,
  // Questions about keys: a node's name and any number of keys, with one field of the answer for each key.
  kHomes, kNextHomes, kIsHome, kStoredState, kLatestState, kLatestNote,
  kAnswer,
  kDone,    // with the part's role after loading, and with the result of kHears
  kFailed,  // with the reason
};
// clang-format on

using Fields = std::vector<std::string>;

struct Frame {
  Op op = Op::kDone;
  Fields fields = {};
};

// A list as one field, and back. Bytes that are no list give a shorter one.
std::string pack(const Fields& fields);
Fields unpack(std::string_view bytes);

uint64_t number_in(const std::string& field);  // 0 if it is none
Fields fields_of(const mend::Message& message);
mend::Message message_in(const std::string& packed);

class Channel {
 public:
  // A socket for each direction: with one, a reader would also be woken whenever its own frames are read.
  Channel(Fd in, Fd out) : in_(std::move(in)), out_(std::move(out)) {}

  // Frames are sent when the sender waits for one itself, or has gathered many.
  void send(Op op, const Fields& fields = {});
  // Nothing: the other side has ended, has sent no frame, or the socket's time limit has passed.
  std::optional<Frame> receive();
  void flush();

 private:
  bool read_at_least(size_t bytes);

  Fd in_;
  Fd out_;
  std::string unsent_;
  std::string received_;
  size_t taken_ = 0;   // of received_
  std::string chunk_;  // room for one read
};

}  // namespace harness::isolated
