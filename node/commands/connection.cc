#include "node/commands/connection.h"

#include <algorithm>

#include "node/commands/catalogue.h"
#include "node/commands/info.h"
#include "node/wire/command.h"
#include "node/wire/replies.h"
#include "node/wire/resp.h"

namespace node {

namespace {

constexpr size_t kMaxNameBytes = 256;
constexpr const char* kClientNames = "Client names";

// Names appear as words in the lines of CLIENT LIST, so they must not contain spaces or line breaks.
Result<void> good_word(const std::string& what, const std::string& text) {
  if (text.size() > kMaxNameBytes) {
    return std::unexpected(Error{Error::Kind::kTooBig, "name of " + std::to_string(text.size()) + " bytes exceeds " +
                                                           std::to_string(kMaxNameBytes)});
  }
  if (std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c <= '~'; })) return {};
  return std::unexpected(
      Error{Error::Kind::kBadRequest, what + " cannot contain spaces, newlines or special characters."});
}

std::string set_word(std::string& target, const std::string& what, const std::string& text) {
  if (const Result<void> good = good_word(what, text); !good) return error_reply(good.error());
  target = text;
  return ok_reply();
}

// There are no passwords. As in an unconfigured Redis, anybody may log in as `default`.
bool may_log_in(const std::string& user) { return user == "default"; }

std::string wrong_password() { return error_line("WRONGPASS there is one user, default, who needs no password"); }

std::string greeting(ClientId client, bool resp3) {
  std::string resp;
  resp::array(resp, 14);
  put_pair(resp, "server", "redis");
  put_pair(resp, "version", kRedisVersion);
  put_pair(resp, "proto", resp3 ? 3 : 2);
  put_pair(resp, "id", static_cast<int64_t>(client));
  put_pair(resp, "mode", "cluster");
  put_pair(resp, "role", "master");
  resp::bulk(resp, "modules");
  resp::array(resp, 0);
  return resp;
}

std::string seconds(Duration time) {
  return std::to_string(std::chrono::duration_cast<std::chrono::seconds>(time).count());
}

// One line of CLIENT LIST, in Redis's format.
std::string line_of(ClientId client, const Session& session, Instant now) {
  const Caller& caller = session.caller;
  const std::string command = to_lower(std::string(caller.command));
  const Transaction& transaction = session.transaction;
  return "id=" + std::to_string(client) + " addr=" + caller.address + " laddr=" + caller.local_address +
         " name=" + session.name + " age=" + seconds(now - caller.since) + " idle=" + seconds(now - caller.last) +
         " flags=" + (transaction.is_open() ? "x" : "N") +
         " db=0 sub=0 psub=0 ssub=0 multi=" + (transaction.is_open() ? std::to_string(transaction.size()) : "-1") +
         " cmd=" + (command.empty() ? "NULL" : command) + " user=default redir=-1 resp=" + (session.resp3 ? "3" : "2") +
         " lib-name=" + caller.library + " lib-ver=" + caller.library_version + "\n";
}

std::string list(const Sessions& sessions, const Words& words, Instant now) {
  const std::string option = words.size() > 2 ? to_upper(words[2]) : "";
  std::string text;
  if (option.empty()) {
    for (const auto& [client, session] : sessions) text += line_of(client, session, now);
  } else if (option == "TYPE" && words.size() == 4) {
    const std::string type = to_upper(words[3]);
    if (type == "NORMAL") return list(sessions, {"CLIENT", "LIST"}, now);
    if (type != "MASTER" && type != "REPLICA" && type != "SLAVE" && type != "PUBSUB") {
      return error_reply("Unknown client type '" + words[3].substr(0, 32) + "'");
    }
  } else if (option == "ID" && words.size() > 3) {
    for (auto word = words.begin() + 3; word != words.end(); ++word) {
      const std::optional<int64_t> id = parse_integer(*word);
      if (!id || *id < 1) return error_reply("Invalid client ID");
      const auto found = sessions.find(static_cast<ClientId>(*id));
      if (found != sessions.end()) text += line_of(found->first, found->second, now);
    }
  } else {
    return error_reply("syntax error: CLIENT LIST [TYPE type | ID id ...]");
  }
  return bulk_reply(text);
}

// CLIENT REPLY. As in Redis, only ON gets a reply; OFF and SKIP do not.
std::string reply_command(const std::string& what, Answers& answers) {
  if (what == "ON") return answers = Answers::kAll, ok_reply();
  if (what == "OFF") return answers = Answers::kNone, "";
  if (what == "SKIP") return answers = Answers::kNotTheNext, "";
  return error_reply("syntax error: CLIENT REPLY ON | OFF | SKIP");
}

}  // namespace

std::string hello_command(ClientId client, Session& session, const Words& words) {
  const std::optional<int64_t> version = words.size() > 1 ? parse_integer(words[1]) : session.resp3 ? 3 : 2;
  if (!version) return error_reply("Protocol version is not an integer or out of range");
  if (*version != 2 && *version != 3) return error_line("NOPROTO unsupported protocol version: 2 or 3");
  std::string name = session.name;
  for (size_t at = 2; at < words.size();) {
    const std::string option = to_upper(words[at]);
    if (option == "AUTH" && at + 2 < words.size()) {
      if (!may_log_in(words[at + 1])) return wrong_password();
      at += 3;
    } else if (option == "SETNAME" && at + 1 < words.size()) {
      if (const Result<void> good = good_word(kClientNames, words[at + 1]); !good) return error_reply(good.error());
      name = words[at + 1];
      at += 2;
    } else {
      return error_reply("Syntax error in HELLO option '" + words[at].substr(0, 32) + "'");
    }
  }
  session.name = name;
  session.resp3 = *version == 3;
  return greeting(client, session.resp3);
}

std::string auth_command(const Words& words) {
  if (words.size() == 2) {
    return error_reply("AUTH <password> called without any password configured for the default user: none is needed");
  }
  return may_log_in(words[1]) ? ok_reply() : wrong_password();
}

std::string reset_command(Session& session) {
  Session fresh;
  fresh.caller = std::move(session.caller);
  session = std::move(fresh);
  std::string resp;
  resp::status(resp, "RESET");
  return resp;
}

std::string client_command(Sessions& sessions, ClientId client, const Words& words, Instant now, Answers& answers) {
  const std::string what = to_upper(words[1]);
  const size_t count = words.size();
  Session& session = sessions[client];
  std::string resp;
  if (what == "ID" && count == 2) {
    resp::integer(resp, static_cast<int64_t>(client));
  } else if (what == "GETNAME" && count == 2) {
    session.name.empty() ? resp::null(resp) : resp::bulk(resp, session.name);
  } else if (what == "SETNAME" && count == 3) {
    resp = set_word(session.name, kClientNames, words[2]);
  } else if (what == "SETINFO" && count == 4 && to_upper(words[2]) == "LIB-NAME") {
    resp = set_word(session.caller.library, "lib-name", words[3]);
  } else if (what == "SETINFO" && count == 4 && to_upper(words[2]) == "LIB-VER") {
    resp = set_word(session.caller.library_version, "lib-ver", words[3]);
  } else if (what == "LIST") {
    resp = list(sessions, words, now);
  } else if (what == "INFO" && count == 2) {
    resp = bulk_reply(line_of(client, session, now));
  } else if (what == "REPLY" && count == 3) {
    resp = reply_command(to_upper(words[2]), answers);
  } else if (what == "NO-EVICT" && count == 3 && (to_upper(words[2]) == "ON" || to_upper(words[2]) == "OFF")) {
    resp = ok_reply();  // no effect: the node has no client eviction
  } else {
    resp = error_reply("'CLIENT " + words[1].substr(0, 32) + "' is none of " + usage_of("CLIENT"));
  }
  return resp;
}

}  // namespace node
