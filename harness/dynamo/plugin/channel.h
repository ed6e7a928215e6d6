// The protocol between a node and the process of a student's plug-in, called a part (isolated_part.h). It uses two
// stream sockets. The node sends an event, then serves the plug-in's calls until the plug-in sends kDone.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/system_calls.h"
#include "node/plugin/part.h"

namespace harness::isolated {

// clang-format off
enum class Op : uint8_t {
  // Events, as in plugin::Part. The first field is the node's time.
  kMake, kTick, kMessage, kRead, kChange, kPromise, kSynced, kOtherTable, kHears, kStored,
  // The plug-in's calls that get no answer, as in plugin::Node. kAct runs a callback that the node gave to the plug-in.
  kSend, kMerge, kOverwrite, kErase, kWhenStored, kEraseNote, kSync, kShow, kSendTable, kAct,
  // Questions about the node.
  kName, kOthers, kIsUp, kKeys, kNotes,
  // Queries about keys. A query carries a node's name and a list of keys. Its answer has one field for each key.
  kHomes, kNextHomes, kIsHome, kStoredState, kLatestState, kLatestNote,
  kAnswer,
  kDone,    // the plug-in has finished loading (carries its role) or an event (carries the result of kHears)
  kFailed,  // the plug-in has failed; the field is the reason
};
// clang-format on

using Fields = std::vector<std::string>;

struct Frame {
  Op op = Op::kDone;
  Fields fields = {};
};

// pack() encodes a list as one field, and unpack() decodes it. Truncated input gives a shorter list, not an error.
std::string pack(const Fields& fields);
Fields unpack(std::string_view bytes);

uint64_t number_in(const std::string& field);  // 0 if the field is not a number
Fields fields_of(const plugin::Message& message);
plugin::Message message_in(const std::string& packed);

class Channel {
 public:
  // Uses one socket per direction. With a single socket, each read at one end would needlessly wake a process that is
  // blocked reading at the other end.
  Channel(Fd in, Fd out) : in_(std::move(in)), out_(std::move(out)) {}

  // Buffers the frame. The buffer is sent by receive() and flush(), or when it is full.
  void send(Op op, const Fields& fields = {});
  // Returns nothing if the other side has exited or sent an invalid frame, or if the socket's timeout has passed.
  std::optional<Frame> receive();
  // Whether receive() returned nothing because of the timeout. It may then be called again.
  bool timed_out() const { return timed_out_; }
  void flush();

 private:
  bool read_at_least(size_t bytes);

  Fd in_;
  Fd out_;
  std::string unsent_;
  std::string received_;
  size_t taken_ = 0;   // how many bytes of received_ have been consumed
  std::string chunk_;  // the buffer for one recv()
  bool timed_out_ = false;
};

}  // namespace harness::isolated
