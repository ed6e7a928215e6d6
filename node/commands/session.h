// The state of a client's connection: who the client is, and what it has set with HELLO, SESSION and MULTI.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "node/commands/transaction.h"
#include "node/options.h"
#include "node/wire/effects.h"

namespace node {

// The details that CLIENT LIST shows.
struct Caller {
  std::string address;  // the client's ip:port; `address` and `local_address` are empty in simulations
  std::string local_address;
  Instant since{0};
  Instant last{0};           // the time of the latest request
  std::string_view command;  // the name of the latest command
  std::string library;       // the client library's name, set by CLIENT SETINFO
  std::string library_version;
  bool has_quit = false;  // requests after QUIT are not executed
};

struct Session {
  Caller caller;
  bool resp3 = false;  // set by HELLO
  std::string name;
  bool knows_debug_password = false;
  Transaction transaction;

  // `meta` and the fields after it are set by the SESSION command.
  bool meta = false;
  std::optional<int> r;
  std::optional<int> w;
  std::optional<Mode> mode;
  std::optional<uint64_t> table;
  bool redirect = false;
  bool undelete = false;  // if set, RESTORE also accepts snapshots that may resurrect deleted keys
};

using Sessions = std::map<ClientId, Session>;

// The reply to SESSION …, encoded.
std::string session_command(Session& session, const Words& words, const Options& options);

}  // namespace node
