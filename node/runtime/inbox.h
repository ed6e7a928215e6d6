// The inputs that wait for the core, in two queues: clients' requests, and everything else. The queue `first` has
// priority, so that a peer's acknowledgement never waits behind a backlog of client requests.
#pragma once

#include <algorithm>
#include <deque>
#include <vector>

#include "node/runtime/admission_control.h"
#include "node/wire/effects.h"

namespace node {

struct Inbox {
  std::vector<Input> first;
  std::deque<Input> clients;   // ClientRequest, ClientGone
  AdmissionControl admission;  // decides whether a request may enter `clients`

  bool empty() const { return first.empty() && clients.empty(); }

  // The time from which a request's queueing delay is counted. Waiting behind the same client's pipelined requests is
  // no sign of overload. So if a request directly follows another from the same client, the later request's delay is
  // capped at the earlier request's delay.
  Instant came(Instant now, const ClientRequest& request) const {
    const bool behind_its_own = request.client == last_client && request.arrived <= last_turn;
    return behind_its_own ? std::max(request.arrived, now - last_waited) : request.arrived;
  }
  // Called when the request is handed to the core. Sets `request.arrived` to the result of came().
  void take_turn(Instant now, ClientRequest& request) {
    request.arrived = came(now, request);
    last_client = request.client;
    last_turn = now;
    last_waited = now - request.arrived;
  }

  // The next three fields describe the last request that was handed to the core.
  ClientId last_client = 0;
  Instant last_turn{0};
  Duration last_waited{0};
};

}  // namespace node
