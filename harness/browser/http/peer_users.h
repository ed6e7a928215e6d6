// Asks the kernel which user has opened a connection over IPv4 loopback. Every user of a machine can connect to
// 127.0.0.1, also those who may not read the results folder.
#pragma once

#include <sys/types.h>

#include <vector>

#include "harness/base/system_calls.h"

namespace harness::http {

class PeerUsers {
 public:
  // Create it in the namespaces of the listening socket. It keeps answering for those.
  PeerUsers();

  // True if the other end of this accepted socket belongs to this user, to the one who called sudo, or to root. False
  // if the kernel does not say.
  bool is_trusted(int connection) const;

 private:
  Fd kernel_;
  std::vector<uid_t> trusted_;
};

}  // namespace harness::http
