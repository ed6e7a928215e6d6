#include "node/client/client_api.h"

#include <algorithm>

#include "node/commands/catalogue.h"
#include "node/commands/cluster.h"
#include "node/commands/config.h"
#include "node/commands/connection.h"
#include "node/commands/debug.h"
#include "node/commands/info.h"
#include "node/commands/page.h"
#include "node/commands/ring.h"
#include "node/wire/replies.h"
#include "node/wire/resp.h"

namespace node {

namespace {

constexpr Duration kStanding = std::chrono::milliseconds(100);

std::string milliseconds(Duration time) {
  return std::to_string(std::chrono::duration_cast<std::chrono::milliseconds>(time).count());
}

std::string hours_between(uint64_t from_ms, uint64_t to_ms) {
  const uint64_t seconds = (to_ms - from_ms) / 1000;
  return seconds < 7200 ? std::to_string(seconds) + " s" : std::to_string(seconds / 3600) + " hours";
}

std::string busy_reply(std::string why) { return error_reply(Error{Error::Kind::kBusy, std::move(why)}); }

}  // namespace

ClientApi::ClientApi(Replica& replica, Coordinator& coordinator, const Handoff& handoff, Membership& membership)
    : snapshots(replica, membership.introductions),
      replica_(replica),
      coordinator_(coordinator),
      handoff_(handoff),
      membership_(membership),
      pipelines_([this](const ClientRequest& request) { return scope_of(request); }),
      too_late_(busy_reply("requests wait for their turn for more than " +
                           milliseconds(replica.options().max_queue_delay) + " ms")),
      too_many_(busy_reply(std::to_string(replica.options().max_open_requests) +
                           " requests are open, and no more are taken")) {}

void ClientApi::on_came(const ClientCame& came, Instant now) {
  ++traffic_.connections;
  Caller& caller = sessions_[came.client].caller;
  caller.address = came.address;
  caller.local_address = came.local_address;
  caller.since = caller.last = now;
}

void ClientApi::on_request(Turn& turn, ClientRequest&& request) {
  if (pipelines_.waiting() >= replica_.options().max_open_requests) {
    had_refusal_.insert(request.client);
    ++replica_.counters.busy;
    turn.effects.push_back(Reply{request.client, request.ticket, too_many_});
    return;
  }
  if (!had_refusal_.empty() && had_refusal_.erase(request.client) > 0) request.after_refusal = true;
  if (pipelines_.admit(turn.now, request)) begin(turn, request, std::nullopt);
}

bool ClientApi::on_answered(Turn& turn, const Reply& reply) {
  const ClientId client = reply.client;
  const bool progressed = !reply.resp.starts_with("-TIMEOUT") && !reply.resp.starts_with("-BUSY");
  std::vector<Pipelines::Next> next;
  const bool over = pipelines_.answered(client, reply.ticket, turn.now, progressed, next);
  for (const auto& [request, waited] : next) begin(turn, request, waited);
  if (over) sessions_.erase(client);
  return !next.empty();
}

Pipelines::Scope ClientApi::scope_of(const ClientRequest& request) const {
  const auto session = sessions_.find(request.client);
  const std::optional<Mode> mode = session == sessions_.end() ? std::nullopt : session->second.mode;
  Access access = access_of(request.words, mode.value_or(replica_.options().mode));
  if (access == Access::kNone) return {};
  const std::string& key = request.words[1];
  replica_.hooks.treat_as_read(access);
  // A forwarded write does not take effect as soon as it starts: a later one could overtake it on the way to the
  // coordinating node.
  const bool forwarded = access == Access::kBlindWrite && !coordinator_.coordinates(slot_of(key));
  return {forwarded ? Access::kReadThenWrite : access, key, replica_.records.size_if_large(key)};
}

void ClientApi::begin(Turn& turn, const ClientRequest& request, std::optional<Duration> waited) {
  const Words& words = request.words;
  if (request.ticket == 0 && is_http(words)) {
    const Listeners listeners{addresses_, request.listener};
    turn.effects.push_back(
        Reply{request.client, 0, http_response(RingView(replica_, listeners, turn.now), words), true});
    return;
  }
  Session& session = sessions_[request.client];
  Asker asker;
  asker.client = request.client;
  asker.ticket = request.ticket;
  asker.arrived = request.arrived;
  asker.resp3 = session.resp3;
  const auto answer = [&](std::string resp) { Coordinator::answer(turn, replica_, asker, std::move(resp)); };
  if (session.caller.has_quit) return answer("");
  ++traffic_.requests;
  session.caller.last = turn.now;
  if (request.after_refusal) session.transaction.note_refusal();
  std::string name = to_upper(words[0]);
  if (session.transaction.queues(name)) return answer(session.transaction.queue(words, may_be_queued(words)));
  std::optional<Words> only;
  if (name == "EXEC" && words.size() == 1) {
    std::string reply;
    only = session.transaction.exec(reply);
    if (!only) return answer(std::move(reply));
    asker.in_exec = true;
    name = to_upper(only->front());
  }
  const Words& command = only ? *only : words;
  if (!is_data_command(name)) return run_local_command(turn, asker, session, request.listener, command);
  if (waited) {
    // Skip the overload check. This request only had to wait for earlier requests of the same connection, which does
    // not mean that the node is overloaded.
    asker.waited = *waited;
  } else if (const std::string* refusal = refuse(turn, request)) {
    return answer(*refusal);
  }
  replica_.meter.count_client();
  run_data_command(turn, asker, session, request.listener, command);
}

// As in Redis, errors that can be detected before EXEC are reported when the command is queued.
Result<void> ClientApi::may_be_queued(const Words& words) const {
  const std::string name = to_upper(words[0]);
  if (is_data_command(name)) {
    const Result<Command> command = parse_command(words, replica_.options());
    return command ? Result<void>() : std::unexpected(command.error());
  }
  const Result<std::string_view> command = own_command(words);
  if (!command) return std::unexpected(command.error());
  // These commands are not allowed in a transaction: ADMIN may reply later, and HELLO and CLIENT REPLY change the form
  // of all replies.
  const bool alone = name == "ADMIN" || name == "HELLO" || (name == "CLIENT" && to_upper(words[1]) == "REPLY");
  if (!alone) return {};
  return std::unexpected(Error{Error::Kind::kBadRequest, name + " is not allowed inside a transaction"});
}

// Executes a command that is not a data command.
void ClientApi::run_local_command(Turn& turn, Asker asker, Session& session, int listener, const Words& words) {
  const Result<std::string_view> command = own_command(words);
  if (!command) return Coordinator::answer(turn, replica_, asker, error_reply(command.error()));
  session.caller.command = *command;
  Reply reply{asker.client, asker.ticket, {}};
  if (*command == "QUIT") {
    session.caller.has_quit = reply.close = true;
    reply.resp = ok_reply();
  } else if (*command == "RESET") {
    reply.answers = Answers::kAll;
    reply.resp = reset_command(session);
  } else if (*command == "CLIENT") {
    reply.resp = client_command(sessions_, asker.client, words, turn.now, reply.answers);
  } else if (*command == "HELLO") {
    reply.resp = hello_command(asker.client, session, words);
  } else if (*command == "ADMIN" && !(words.size() == 2 && to_upper(words[1]) == "STATUS")) {
    return membership_.command(turn, asker.client, asker.ticket, words);  // may reply later
  } else if (*command == "SNAPSHOT") {
    const auto answer = [this, asker](Turn& then, std::string resp) {
      Coordinator::answer(then, replica_, asker, std::move(resp));
    };
    return snapshots.command(turn, words, session.r == 1, answer);
  } else {
    reply.resp = local_reply(turn, *command, session, listener, words);
  }
  asker.resp3 = session.resp3;
  asker.types = types_of(words);
  reply.resp = in_form_for(asker, std::move(reply.resp));
  turn.effects.push_back(std::move(reply));
}

// Refuses a request if the node is overloaded. The check runs before parsing, to keep refusals cheap. Long queueing
// delays count as overload only after they have lasted for kStanding, because a short spell may be just a pause or a
// burst (Nichols, Jacobson: "Controlling queue delay", 2012).
const std::string* ClientApi::refuse(Turn& turn, const ClientRequest& request) {
  const Options& options = replica_.options();
  const Duration waited = request.arrived > Instant{0} ? turn.now - request.arrived : Duration{0};
  if (waited < options.max_queue_delay / 2) {
    queue_since_ = Instant{-1};
  } else if (queue_since_ < Instant{0}) {
    queue_since_ = turn.now;
  }
  const bool late = waited > options.max_queue_delay && turn.now - queue_since_ > kStanding;
  if (!late && coordinator_.has_room(turn, pipelines_.waiting())) return nullptr;
  ++replica_.counters.busy;
  replica_.background.served(waited);
  return late ? &too_late_ : &too_many_;
}

void ClientApi::run_data_command(Turn& turn, Asker asker, Session& session, int listener, const Words& words) {
  const Options& options = replica_.options();
  const auto refuse = [&](const auto& why) { Coordinator::answer(turn, replica_, asker, error_reply(why)); };
  Result<Command> command = parse_command(words, options);
  if (!command) return refuse(command.error());
  session.caller.command = command->name;
  std::string why =
      replica_.member() ? membership_.introductions.why_not_serving(turn.now) : "this node is no member of a cluster";
  if (!why.empty()) return refuse(Error{Error::Kind::kUnavailable, std::move(why)});
  if (why = why_restore_is_refused(*command, asker, session); !why.empty()) return refuse(why);
  if (const std::string elsewhere = redirection(turn, *command, session, listener); !elsewhere.empty()) {
    return Coordinator::answer(turn, replica_, asker, error_line(elsewhere));
  }
  const Mode mode = command->mode.value_or(session.mode.value_or(options.mode));
  if (Result<void> fits = command->fits(mode); !fits) return refuse(fits.error());
  command->mode = mode;
  const auto pick = [this](std::optional<int> own, std::optional<int> of_session, int of_node) {
    return std::min(static_cast<size_t>(own.value_or(of_session.value_or(of_node))), replica_.replicas());
  };
  Quorum quorum{pick(command->r, session.r, options.read_quorum), pick(command->w, session.w, options.write_quorum),
                mode};
  if (mode == Mode::kLin) quorum.r = quorum.w = replica_.replicas() / 2 + 1;
  const Duration timeout = command->timeout.value_or(options.request_timeout);
  // A request that has used up over half of its timeout would probably time out with an unknown outcome. Refuse the
  // request instead, so that the client knows that nothing happened.
  if (asker.waited > timeout / 2) {
    ++replica_.counters.busy;
    return refuse(
        Error{Error::Kind::kBusy, "the requests before it, of the same connection and key, did not end within " +
                                      milliseconds(asker.waited) + " ms; this one was not begun"});
  }
  asker.meta = asker.meta || session.meta;
  if (command->kind == Command::Kind::kSmembers && !command->with_tags) asker.types = "~";
  coordinator_.begin(turn, asker, std::move(*command), words, quorum, timeout);
}

// Returns an error text if a RESTORE could resurrect deleted keys, and otherwise an empty string. The risk exists if
// keys were deleted after the snapshot was taken, and their tombstones may already have been garbage-collected.
std::string ClientApi::why_restore_is_refused(const Command& command, const Asker& asker,
                                              const Session& session) const {
  const bool asked_here = asker.peer == Ring::kNobody;
  if (command.kind != Command::Kind::kRestore || session.undelete || !asked_here) return "";
  if (command.snapshot_ms >= replica_.forgotten_ms) return "";
  return (command.snapshot_ms == 0 ? "the snapshot does not say when it was made"
                                   : "the snapshot is " + hours_between(command.snapshot_ms, replica_.forgotten_ms) +
                                         " older than the latest deletions that have been forgotten") +
         std::string("; keys that were deleted since would come back: SESSION UNDELETE ON lets them");
}

std::string ClientApi::redirection(Turn& turn, const Command& command, const Session& session, int listener) {
  const uint64_t own = replica_.table().epoch;
  const uint64_t known = command.table.value_or(session.table.value_or(own));
  if (known > own) {
    heard_of_newer_table_ = true;
    return "STALE " + std::to_string(own) + " is the epoch of this node's routing table, older than the client's " +
           std::to_string(known) + "; nothing happened, ask another node";
  }
  if (!session.redirect && known == own) return "";
  if (replica_.is_home(slot_of(command.key), replica_.self())) return "";
  const Listeners listeners{addresses_, listener};
  return moved(RingView(replica_, listeners, turn.now), command.key);
}

void ClientApi::on_forward(Turn& turn, NodeIndex from, const RequestId& id, const Forward& message) {
  if (message.words.empty() || !forwards_.first(id)) return;
  Asker asker;
  asker.peer = from;
  asker.peer_request = id;
  asker.meta = message.meta;
  // Check whether the node may serve clients before parsing the command, because a node with the wrong settings might
  // reject the command as malformed.
  if (const std::string why = membership_.introductions.why_not_serving(turn.now); !why.empty()) {
    const Error refusal{Error::Kind::kUnavailable, std::string(kUnfitHome) + why};
    return Coordinator::answer(turn, replica_, asker, error_reply(refusal));
  }
  Session nobodys;
  run_data_command(turn, asker, nobodys, 0, message.words);
}

std::string ClientApi::local_reply(Turn& turn, std::string_view command, Session& session, int listener,
                                   const Words& words) {
  const Options& options = replica_.options();
  std::string resp;
  if (command == "PING") {
    words.size() > 1 ? resp::bulk(resp, words[1]) : resp::status(resp, "PONG");
  } else if (command == "ECHO") {
    resp::bulk(resp, words[1]);
  } else if (command == "SELECT") {
    resp = words[1] == "0" ? ok_reply() : error_reply("there is one database, 0");
  } else if (command == "READONLY" || command == "READWRITE" || command == "ASKING") {
    resp = ok_reply();
  } else if (command == "AUTH") {
    resp = auth_command(words);
    session.knows_debug_password = words.back() == options.debug_password;
  } else if (command == "SESSION") {
    resp = session_command(session, words, options);
  } else if (command == "COMMAND") {
    resp = command_command(words);
  } else if (command == "CONFIG") {
    resp = config_command(options, words);
  } else if (command == "TIME") {
    resp::words(resp, {std::to_string(turn.wall.count() / 1'000'000), std::to_string(turn.wall.count() % 1'000'000)});
  } else if (command == "DBSIZE") {
    resp::integer(resp, static_cast<int64_t>(replica_.records.size()));
  } else if (command == "INFO") {
    traffic_.clients = sessions_.size();
    resp =
        bulk_reply(info(replica_, stats(), traffic_, addresses_[0], Words(words.begin() + 1, words.end()), turn.now));
  } else if (command == "DEBUG") {
    const bool is_allowed = options.debug_password.empty() || session.knows_debug_password;
    resp = is_allowed ? debug_command(turn, replica_, stats(), words)
                      : error_reply("DEBUG needs AUTH default with the node's --debug-password");
  } else if (command == "ADMIN") {
    resp = membership_.status(turn.now);
  } else if (command == "RING" || command == "ROUTE" || command == "WHERE" || command == "CLUSTER") {
    resp = show_ring(RingView(replica_, Listeners{addresses_, listener}, turn.now), command, words);
  } else {  // MULTI, DISCARD, WATCH, UNWATCH
    resp = session.transaction.command(command);
  }
  return resp;
}

std::string ClientApi::show_ring(const RingView& view, std::string_view command, const Words& words) const {
  const Options& options = replica_.options();
  if (command == "RING") return ring_command(view, words);
  if (command == "CLUSTER") return cluster_command(view, words);
  if (command == "WHERE") return where_reply(view, words[1]);
  return route_reply(view, words[1], 3 * static_cast<size_t>(std::max(options.read_quorum, options.write_quorum)));
}

Stats ClientApi::stats() const {
  const Counters& c = replica_.counters;
  return {{"records", replica_.records.size()},
          {"record_bytes", replica_.records.bytes()},
          {"records_hashed", replica_.records.hashed()},
          {"recovering", replica_.guard.complete ? 0u : 1u},
          {"stalled", replica_.stalled() ? 1u : 0u},
          {"damaged", c.damaged},
          {"hints", replica_.hints.size()},
          {"hint_bytes", replica_.hints.bytes()},
          {"hints_under_way", handoff_.under_way()},
          {"open_requests", coordinator_.open_requests()},
          {"reads", c.reads},
          {"writes", c.writes},
          {"forwards", c.forwards},
          {"timeouts", c.timeouts},
          {"unavailable", c.unavailable},
          {"suspicions", replica_.liveness.suspicions()},
          {"busy", c.busy},
          {"expired", c.expired},
          {"background_rate", replica_.background.rate()},
          {"repairs", c.repairs},
          {"exchanges", c.exchanges},
          {"synced", c.synced},
          {"many_siblings", c.many_siblings},
          {"reaped", c.reaped},
          {"hints_kept", c.hints_kept},
          {"hints_delivered", c.hints_delivered},
          {"messages_sent", c.messages_sent},
          {"message_bytes_sent", c.message_bytes_sent},
          {"epoch", replica_.table().epoch},
          {"fetched", c.fetched},
          {"slots_to_fetch", membership_.slots_to_fetch()},
          {"slots_to_drop", replica_.misplaced_slots().size()}};
}

}  // namespace node
