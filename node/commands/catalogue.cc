#include "node/commands/catalogue.h"

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <utility>
#include <vector>

#include "node/wire/replies.h"
#include "node/wire/resp.h"

namespace node {

namespace {

constexpr size_t kMany = 64;  // the limit on words in a request

struct OwnCommand {
  std::string_view name;
  size_t least;  // minimum and maximum number of words after the name
  size_t most;
  const char* usage;
  const char* what;
  int first_key = 0;
};
// The commands that the node answers locally. The data commands are in wire/command.cc.
constexpr OwnCommand kOwn[] = {
    {"PING", 0, 1, "PING [text]", "says PONG, or the text"},
    {"ECHO", 1, 1, "ECHO text", "says the text"},
    {"QUIT", 0, kMany, "QUIT", "closes the connection; what was sent behind it is not carried out"},
    {"RESET", 0, 0, "RESET", "the connection is as if new"},
    {"HELLO", 0, kMany, "HELLO [2 | 3 [AUTH user password] [SETNAME name]]",
     "the version of RESP to speak from now on"},
    {"AUTH", 1, 2, "AUTH [user] password", "there is one user, default, who needs no password"},
    {"SELECT", 1, 1, "SELECT 0", "there is one database"},
    {"CLIENT", 1, kMany,
     "CLIENT ID | GETNAME | SETNAME name | SETINFO LIB-NAME|LIB-VER text | INFO | LIST [TYPE type | ID id ...] | "
     "REPLY ON|OFF|SKIP | NO-EVICT ON|OFF",
     "this connection, and all others"},
    {"MULTI", 0, 0, "MULTI", "begins a transaction; of one command only, as no operation spans several items"},
    {"EXEC", 0, 0, "EXEC", "carries the transaction out, or says why not"},
    {"DISCARD", 0, 0, "DISCARD", "forgets the transaction"},
    {"WATCH", 1, kMany, "WATCH key ...", "accepted: EXEC then refuses, as keys cannot be watched", 1},
    {"UNWATCH", 0, 0, "UNWATCH", "takes WATCH back"},
    {"READONLY", 0, 0, "READONLY", "accepted: every home may be read anyway"},
    {"READWRITE", 0, 0, "READWRITE", "accepted: every home may be written anyway"},
    {"ASKING", 0, 0, "ASKING", "accepted, without effect"},
    {"COMMAND", 0, kMany, "COMMAND [COUNT | LIST | DOCS [name ...] | INFO [name ...] | GETKEYS command ...]",
     "what commands there are"},
    {"TIME", 0, 0, "TIME", "this node's wall clock: seconds, microseconds"},
    {"INFO", 0, kMany, "INFO [section ...]", "counters and settings of this node"},
    {"RING", 0, 2, "RING [TABLE [JSON] | UP | DOWN | LOAD | PIE]",
     "who owns which slots, who is there, how busy they are"},
    {"ROUTE", 1, 1, "ROUTE key", "the routing table's epoch, and the nodes to ask for the key, the first one first"},
    {"WHERE", 1, 1, "WHERE key", "the preference list of the key: its homes, then the fallbacks", 1},
    {"CLUSTER", 0, kMany, "CLUSTER SLOTS | SHARDS | NODES | INFO | MYID | KEYSLOT key | COUNTKEYSINSLOT slot",
     "the ring in the words of Redis Cluster"},
    {"CONFIG", 2, kMany, "CONFIG GET pattern ...", "settings of this node"},
    {"SESSION", 2, 2,
     "SESSION META ON|OFF | REDIRECT ON|OFF | R n | W n | MODE strict|sloppy|lin | TABLE epoch | UNDELETE ON|OFF",
     "defaults of this connection"},
    {"SNAPSHOT", 3, 3, "SNAPSHOT first-slot last-slot cursor",
     "the keys of this node's slots, as requests for redis-cli --pipe; begins and ends with cursor 0"},
    {"ADMIN", 0, kMany,
     "ADMIN JOIN name ip:port [REPLACE name] | LEAVE [name] | REMOVE name | REBALANCE [ranges] | STATUS",
     "members that come and go"},
    {"DBSIZE", 0, 0, "DBSIZE", "how many keys this node holds"},
    {"DEBUG", 0, kMany, "DEBUG DUMP cursor | RECORD key | STATS | DIVERGE key",
     "looks inside; only with --debug-commands"},
};

const OwnCommand* find_own(std::string_view name) {
  const auto found =
      std::find_if(std::begin(kOwn), std::end(kOwn), [&](const OwnCommand& c) { return name == c.name; });
  return found == std::end(kOwn) ? nullptr : found;
}

struct Entry {
  std::string name;
  std::string usage;
  std::string what;
  int arity = -1;  // The number of words, including the command's name. As in Redis, -n means n or more.
  bool is_write = false;
  bool has_key = false;
};

std::vector<Entry> all_commands() {
  std::vector<Entry> list;
  for (const CommandForm& form : data_commands()) {
    list.push_back({form.name, form.usage, form.what, -static_cast<int>(form.arguments) - 1, form.is_write, true});
  }
  for (const OwnCommand& own : kOwn) {
    const int words = static_cast<int>(own.least) + 1;
    list.push_back({std::string(own.name), own.usage, own.what, own.least == own.most ? words : -words, false,
                    own.first_key != 0});
  }
  return list;
}

// Appends a key specification in the format of Redis 7. It tells clients that the command's first argument is the key.
void put_key_place(std::string& resp) {
  resp::array(resp, 4);
  resp::bulk(resp, "begin_search");
  resp::array(resp, 4);
  put_pair(resp, "type", "index");
  resp::bulk(resp, "spec");
  resp::array(resp, 2);
  put_pair(resp, "index", 1);
  resp::bulk(resp, "find_keys");
  resp::array(resp, 4);
  put_pair(resp, "type", "range");
  resp::bulk(resp, "spec");
  resp::array(resp, 6);
  put_pair(resp, "lastkey", 0);
  put_pair(resp, "keystep", 1);
  put_pair(resp, "limit", 0);
}

void put_info(std::string& resp, const Entry& entry) {
  const int key = entry.has_key ? 1 : 0;
  resp::array(resp, 10);
  resp::bulk(resp, to_lower(entry.name));
  resp::integer(resp, entry.arity);
  resp::array(resp, 1);
  resp::status(resp, entry.is_write ? "write" : "readonly");
  for (int i = 0; i < 3; ++i) resp::integer(resp, key);  // first key, last key, step
  resp::array(resp, 0);                                  // ACL categories
  resp::array(resp, 0);                                  // tips
  resp::array(resp, static_cast<size_t>(key));
  if (entry.has_key) put_key_place(resp);
  resp::array(resp, 0);  // subcommands
}

void put_docs(std::string& resp, const Entry& entry) {
  resp::bulk(resp, to_lower(entry.name));
  resp::words(resp, {"summary", entry.usage + ": " + entry.what, "since", "1.0.0", "group",
                     entry.has_key ? "generic" : "server"});
}

// Looks up the command names in `words`. Returns their entries in the same order, with null for an unknown name.
// Returns all entries if no name is given.
std::vector<const Entry*> chosen(const std::vector<Entry>& entries, const Words& words) {
  std::vector<const Entry*> list;
  for (size_t i = 2; i < words.size(); ++i) {
    const std::string name = to_upper(words[i]);
    const auto found = std::find_if(entries.begin(), entries.end(), [&](const Entry& e) { return e.name == name; });
    list.push_back(found == entries.end() ? nullptr : &*found);
  }
  if (words.size() > 2) return list;
  for (const Entry& entry : entries) list.push_back(&entry);
  return list;
}

// Answers COMMAND GETKEYS, with which a client asks for the key of a command in order to route it.
std::string keys_reply(const std::vector<Entry>& entries, const Words& words) {
  const Entry* entry = chosen(entries, {"COMMAND", "INFO", words[2]}).front();
  if (entry == nullptr) return error_reply("Invalid command specified");
  if (!entry->has_key) return error_reply("The command has no key arguments");
  if (words.size() - 2 < static_cast<size_t>(std::abs(entry->arity))) {
    return error_reply("Invalid number of arguments specified for command");
  }
  std::string resp;
  resp::words(resp, {words[3]});
  return resp;
}

// Suggests the commands that `name` may be a typo for: ", did you mean GET?".
std::string suggestion(const std::string& name) {
  std::string text;
  for (const Entry& entry : all_commands()) {
    if (is_near(name, entry.name)) text += (text.empty() ? ", did you mean " : " or ") + entry.name;
  }
  return text + (text.empty() ? "" : "?");
}

}  // namespace

std::string command_command(const Words& words) {
  const std::string what = words.size() > 1 ? to_upper(words[1]) : "INFO";
  const std::vector<Entry> entries = all_commands();
  std::string resp;
  if (what == "COUNT" && words.size() == 2) {
    resp::integer(resp, static_cast<int64_t>(entries.size()));
  } else if (what == "LIST" && words.size() == 2) {
    resp::array(resp, entries.size());
    for (const Entry& entry : entries) resp::bulk(resp, to_lower(entry.name));
  } else if (what == "GETKEYS" && words.size() > 2) {
    resp = keys_reply(entries, words);
  } else if (what == "INFO") {
    const std::vector<const Entry*> list = chosen(entries, words);
    resp::array(resp, list.size());
    for (const Entry* entry : list) entry == nullptr ? resp::null(resp) : put_info(resp, *entry);
  } else if (what == "DOCS") {
    std::vector<const Entry*> list = chosen(entries, words);
    list.erase(std::remove(list.begin(), list.end(), nullptr), list.end());
    resp::array(resp, list.size() * 2);
    for (const Entry* entry : list) put_docs(resp, *entry);
  } else {
    resp = error_reply(usage_of("COMMAND"));
  }
  return resp;
}

Result<std::string_view> own_command(const Words& words) {
  const std::string name = to_upper(words[0]);
  const OwnCommand* own = find_own(name);
  const auto bad = [](std::string text) { return std::unexpected(Error{Error::Kind::kBadRequest, std::move(text)}); };
  if (own == nullptr) return bad("unknown command '" + words[0].substr(0, 32) + "'" + suggestion(name));
  if (words.size() - 1 < own->least || words.size() - 1 > own->most) {
    return bad("wrong number of arguments for '" + name + "': " + own->usage);
  }
  return own->name;
}

resp::Types types_of(const Words& words) {
  // A table of each command's reply types in RESP3. `what` is the subcommand; if it is empty, the row applies to all
  // subcommands.
  constexpr struct {
    std::string_view name, what;
    resp::Types types;
  } kTypes[] = {
      {"HELLO", "", "%"},        {"INFO", "", "="},         {"CONFIG", "", "%"},       {"CLIENT", "LIST", "="},
      {"CLIENT", "INFO", "="},   {"CLUSTER", "INFO", "="},  {"CLUSTER", "NODES", "="}, {"CLUSTER", "SHARDS", "*%*%"},
      {"COMMAND", "DOCS", "%%"}, {"COMMAND", "", "**~%%%"}, {"RING", "LOAD", "*%"},    {"DEBUG", "STATS", "%"},
      {"ADMIN", "STATUS", "%"},
  };
  const std::string name = to_upper(words[0]), what = words.size() > 1 ? to_upper(words[1]) : "";
  for (const auto& known : kTypes) {
    if (known.name == name && (known.what.empty() || known.what == what)) return known.types;
  }
  return "";
}

std::string usage_of(std::string_view name) {
  const OwnCommand* own = find_own(name);
  return own == nullptr ? "" : own->usage;
}

}  // namespace node
