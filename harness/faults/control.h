// How orders reach `harness-faults serve`: one order and one answer per connection, over an abstract Unix socket. Such
// a socket leaves no file behind and belongs to a network namespace. Both ends talk only to their own user.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <tl/expected.hpp>

#include "harness/base/system_calls.h"

namespace harness::faults {

using Answer = tl::expected<std::string, std::string>;

// `folder` names the server: there is one per folder.
tl::expected<Fd, std::string> listen_for_orders(const std::string& folder);

struct Order {
  std::string text;
  Fd attachment;  // a descriptor that was sent along
  Fd connection;
};
// Call when the listener is readable. No connection if the sender is another user.
Fd accept_sender(const Fd& listener);
// Call when the connection is readable, which may take long: a sender may be paused. Nothing if the sender is gone.
std::optional<Order> receive_order(Fd connection);
void send_answer(const Order& order, const Answer& answer);

// Waits up to kServerStart for a server that is still starting.
inline constexpr std::chrono::seconds kServerStart{10};
Answer send_order(const std::string& folder, const std::string& text, const Fd& attachment = {});

}  // namespace harness::faults
