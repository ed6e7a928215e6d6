#include "harness/hosts/ssh/nf_tables.h"

// The kernel's headers must be included after those of the C library.
#include <arpa/inet.h>
#include <sys/socket.h>
//
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>

#include <cerrno>

#include "harness/base/system_calls.h"

namespace harness {
namespace {

template <typename Header>
std::string netlink_bytes(const Header& header) {
  return {reinterpret_cast<const char*>(&header), sizeof header};
}

std::string netlink_name(uint16_t type, const std::string& name) {
  std::string bytes = netlink_bytes(nlattr{static_cast<uint16_t>(sizeof(nlattr) + name.size() + 1), type}) + name;
  return bytes.append(NLA_ALIGNTO - name.size() % NLA_ALIGNTO, '\0');
}

std::string netlink_message(int type, int flags, uint8_t family = 0, const std::string& attributes = "") {
  const std::string body = netlink_bytes(nfgenmsg{family, NFNETLINK_V0, htons(NFNL_SUBSYS_NFTABLES)}) + attributes;
  return netlink_bytes(nlmsghdr{static_cast<uint32_t>(sizeof(nlmsghdr) + body.size()), static_cast<uint16_t>(type),
                                static_cast<uint16_t>(NLM_F_REQUEST | flags), 0, 0}) +
         body;
}

std::string request_about(const NfObject& object, int verb, int flags) {
  const std::string names =
      object.chain.empty() ? netlink_name(NFTA_TABLE_NAME, object.table)
                           : netlink_name(NFTA_CHAIN_TABLE, object.table) + netlink_name(NFTA_CHAIN_NAME, object.chain);
  return netlink_message(NFNL_SUBSYS_NFTABLES << 8 | verb, flags, object.family, names);
}

int ask_netfilter(const std::string& request) {
  struct {
    nlmsghdr header;
    nlmsgerr result;
  } answer = {};
  const Fd kernel(socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_NETFILTER));
  // The kernel has answered when send() returns.
  if (!kernel || send(kernel.get(), request.data(), request.size(), 0) < 0 ||
      recv(kernel.get(), &answer, sizeof answer, MSG_DONTWAIT) < 0) {
    return errno;
  }
  return answer.header.nlmsg_type == NLMSG_ERROR ? -answer.result.error : 0;
}

int delete_object(const NfObject& object, int flags) {
  return ask_netfilter(
      netlink_message(NFNL_MSG_BATCH_BEGIN, 0) +
      request_about(object, object.chain.empty() ? NFT_MSG_DELTABLE : NFT_MSG_DELCHAIN, NLM_F_ACK | flags) +
      netlink_message(NFNL_MSG_BATCH_END, 0));
}

}  // namespace

int NfObject::look_up() const {
  return ask_netfilter(request_about(*this, chain.empty() ? NFT_MSG_GETTABLE : NFT_MSG_GETCHAIN, 0));
}
int NfObject::remove() const { return delete_object(*this, 0); }
int NfObject::remove_if_empty() const { return delete_object(*this, NLM_F_NONREC); }

}  // namespace harness
