#include "harness/hosts/injector/control.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <thread>
#include <utility>

#include "harness/base/random.h"

namespace harness::faults {
namespace {

constexpr size_t kMaxMessageBytes = 1 << 16;
constexpr char kSuccess = '+';  // the first byte of an answer
constexpr char kFailure = '-';

// Returns the socket address of the server for `folder`. The address contains a hash of the path, because the path
// itself may be too long for a socket name.
sockaddr_un socket_address(const std::string& folder) {
  uint64_t hash = 0;
  for (const char letter : folder) hash = sim::mix(hash ^ static_cast<unsigned char>(letter));
  sockaddr_un address = {};
  address.sun_family = AF_UNIX;
  fmt::format("harness-faults-{:016x}", hash).copy(address.sun_path + 1, sizeof address.sun_path - 1);
  return address;
}

Fd open_socket() { return Fd(socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0)); }

bool is_own_user(const Fd& connection) {
  ucred peer = {};
  socklen_t size = sizeof peer;
  return getsockopt(connection.get(), SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 && peer.uid == geteuid();
}

}  // namespace

std::expected<Fd, std::string> listen_for_orders(const std::string& folder) {
  Fd listener = open_socket();
  const sockaddr_un address = socket_address(folder);
  if (!listener || bind(listener.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
      listen(listener.get(), SOMAXCONN) != 0) {
    if (errno == EADDRINUSE) return std::unexpected("another process already serves " + folder);
    return errno_error("listening for orders");
  }
  return listener;
}

Fd accept_sender(const Fd& listener) {
  Fd connection(accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
  if (!is_own_user(connection)) connection.close();
  return connection;
}

void answer_order(Fd connection, const std::function<Answer(const std::string& text, Fd& attachment)>& carry_out) {
  Parcel order = receive_parcel(connection.get(), kMaxMessageBytes);
  if (order.text.empty()) return;
  const Answer answer = carry_out(order.text, order.descriptors[0]);
  fmt::print(stderr, "{}: {}\n", order.text, answer ? *answer : answer.error());
  send_parcel(connection.get(), answer ? kSuccess + *answer : kFailure + answer.error(), order.descriptors[0].get());
}

Answer send_order(const std::string& folder, const std::string& text, Fd& attachment) {
  const Fd connection = open_socket();
  const sockaddr_un address = socket_address(folder);
  const auto deadline = std::chrono::steady_clock::now() + kServerStart;
  while (connect(connection.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    if (std::chrono::steady_clock::now() > deadline) return errno_error("no `harness-faults serve` runs for " + folder);
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  if (!is_own_user(connection)) return std::unexpected("another user serves " + folder);
  if (!send_parcel(connection.get(), text, attachment.get())) return errno_error("sending an order");
  attachment.close();
  auto [answer, descriptors] = receive_parcel(connection.get(), kMaxMessageBytes);
  attachment = std::move(descriptors[0]);
  if (answer.empty()) return std::unexpected("the server for " + folder + " ended without an answer");
  if (answer[0] == kFailure) return std::unexpected(answer.substr(1));
  return answer.substr(1);
}

}  // namespace harness::faults
