#include "harness/browser/http/peer_users.h"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>

namespace harness::http {

PeerUsers::PeerUsers()
    : kernel_(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG)), trusted_{0, ::geteuid()} {
  if (const char* caller = std::getenv("SUDO_UID"); caller != nullptr && ::geteuid() == 0)
    trusted_.push_back(static_cast<uid_t>(std::strtoul(caller, nullptr, 10)));
}

bool PeerUsers::is_trusted(int connection) const {
  sockaddr_in client{}, server{};
  socklen_t size = sizeof client;
  if (::getpeername(connection, reinterpret_cast<sockaddr*>(&client), &size) != 0 ||
      ::getsockname(connection, reinterpret_cast<sockaddr*>(&server), &size) != 0)
    return false;
  struct {
    nlmsghdr header;
    inet_diag_req_v2 body;
  } question{};
  question.header.nlmsg_len = sizeof question;
  question.header.nlmsg_type = SOCK_DIAG_BY_FAMILY;
  question.header.nlmsg_flags = NLM_F_REQUEST;
  question.body.sdiag_family = AF_INET;
  question.body.sdiag_protocol = IPPROTO_TCP;
  question.body.id = {.idiag_sport = client.sin_port,
                      .idiag_dport = server.sin_port,
                      .idiag_src = {client.sin_addr.s_addr},
                      .idiag_dst = {server.sin_addr.s_addr},
                      .idiag_if = 0,
                      .idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}};
  struct {
    nlmsghdr header;
    inet_diag_msg body;
  } answer{};
  if (::send(kernel_.get(), &question, sizeof question, 0) < 0 ||
      ::recv(kernel_.get(), &answer, sizeof answer, MSG_DONTWAIT) < 0 ||
      answer.header.nlmsg_type != SOCK_DIAG_BY_FAMILY)
    return false;
  // A socket that its process has closed has no inode, and is reported as root's.
  return answer.body.idiag_inode != 0 && std::ranges::count(trusted_, answer.body.idiag_uid) > 0;
}

}  // namespace harness::http
