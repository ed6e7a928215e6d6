// Carries orders (commands) to `harness-faults serve` over an abstract Unix socket, with one order and one answer per
// connection. Such a socket leaves no file behind and belongs to a network namespace. Each end accepts only a peer that
// runs as the same user.
#pragma once

#include <chrono>
#include <expected>
#include <functional>
#include <string>

#include "harness/base/system_calls.h"

namespace harness::faults {

using Answer = std::expected<std::string, std::string>;

// Opens the socket on which a server receives orders. There is one server per folder, so `folder` identifies it.
std::expected<Fd, std::string> listen_for_orders(const std::string& folder);

// Accepts a connection; call it when the listener is readable. Returns an empty Fd if the sender is another user.
Fd accept_sender(const Fd& listener);
// Reads an order, and logs and sends the answer, unless the sender is gone. Call it only when the connection is
// readable; otherwise a paused sender could block the call for a long time. `attachment` is the descriptor that came
// with the order, and goes back with the answer.
void answer_order(Fd connection, const std::function<Answer(const std::string& text, Fd& attachment)>& carry_out);

// send_order() sends the command `text` and the file descriptor `attachment` to the fault server. It then replaces
// `attachment` with the descriptor in the answer. It waits up to kServerStart for a server that is still starting.
inline constexpr std::chrono::seconds kServerStart{10};
Answer send_order(const std::string& folder, const std::string& text, Fd& attachment);

}  // namespace harness::faults
