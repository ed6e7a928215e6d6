#include "harness/run/clients/clients.h"
#include "harness/hosts/images/roots.h"

#include <algorithm>
#include <cassert>
#include <optional>
#include <utility>

namespace harness {

using checkers::Event;
using checkers::EventType;
using checkers::List;
using checkers::Map;
using checkers::Value;
namespace {

struct OpenOperation {
  workloads::Operation operation;
  std::unique_ptr<Script> script;
  SteadyClock::time_point began;
  SteadyClock::time_point deadline;
  std::vector<size_t> asked;      // the nodes asked so far; the current one is last
  std::optional<uint64_t> epoch;  // the epoch of the route that chose the current node
  bool sent = false;              // true once any attempt has been sent
  bool answered = false;          // the current attempt got an answer
  bool carried_write = false;     // a pipelined write has reached the node behind it
  List attempts;
  std::string stray;  // the first line of the client program that was no answer
  size_t node() const { return asked.back(); }
  bool tests_one_node() const { return operation.final || operation.quiet || operation.tour; }
};

// Among timers that are due at the same moment, faults come first, then the clients in order.
constexpr int kFirstRank = 1;

}  // namespace

std::optional<size_t> host_named(const std::vector<Host>& hosts, const Traits& store, const std::string& name) {
  const std::string without_port = name.substr(0, name.find(':'));
  std::vector<size_t> fitting;
  for (size_t i = 0; i < hosts.size(); ++i) {
    const Host& host = hosts[i];
    if (without_port == host.name || name == host.ip + ":" + std::to_string(host.port)) return i;
    if (without_port == host.ip ||
        (store.images && std::ranges::count(store.images->names_of(host.name), without_port) > 0))
      fitting.push_back(i);
  }
  return fitting.size() == 1 ? std::optional(fitting.front()) : std::nullopt;
}

struct Clients::Worker {
  Worker(Clients& clients, int number)
      : index(number),
        process(clients.options_.first_process + number),
        connections(clients.hosts_.size()),
        timer(
            clients.loop_,
            [this, &clients] {
              waiting = false;
              --clients.waiting_;
              clients.next(*this);
            },
            static_cast<uint16_t>(kFirstRank + number)) {}

  bool has_sent_write_behind() const {
    return behind && behind->ahead && behind->f != "read" && open->asked.size() == 1;
  }

  const int index;
  int64_t process;
  std::vector<std::unique_ptr<Connection>> connections;  // one connection per node, made when first used
  Timer timer;
  bool waiting = false;
  std::optional<OpenOperation> open;
  // A pipelined operation: it is sent without waiting for the reply to the operation `open`.
  std::optional<workloads::Operation> behind;
  bool under_way = false;                      // `behind` has been sent, and its answer is awaited
  std::optional<FinalReads::Read> final_read;  // the final read that is running or about to start
};

Clients::Clients(Loop& loop, Connector& connector, const System& system, const std::vector<Host>& hosts,
                 workloads::Workload& workload, Operations& operations, Recorder& recorder, Options options)
    : loop_(loop),
      connector_(connector),
      system_(system),
      hosts_(hosts),
      workload_(workload),
      operations_(operations),
      recorder_(recorder),
      options_(std::move(options)),
      mode_(to_string(options_.cluster.mode())),
      greeting_(system.traits().greeting),
      routing_(options_.client_driven ? system.traits().routing : nullptr),
      last_served_(hosts.size()) {
  for (const Host& host : hosts) names_.emplace_back(host.name);
  if (routing_ != nullptr) {
    routes_ =
        std::make_unique<Routes>(loop, connector, *routing_, hosts, options_.cluster.request_timeout + kReplyGrace);
  }
  for (int i = 0; i < options_.concurrency; ++i) {
    workers_.push_back(std::make_unique<Worker>(*this, i));
    connector_.expect(static_cast<uint64_t>(i) + 1, hosts_.front());
  }
}

Clients::~Clients() {
  for (auto& worker : workers_) {
    for (auto& connection : worker->connections) {
      if (connection) connection->cancel();
    }
  }
}

void Clients::start() {
  running_ = true;
  operations_.begin(loop_.now());
  for (auto& worker : workers_) plan_next(*worker, false);
}

void Clients::append(const nemesis::OperationEvent& line) {
  dynamic_cast<ListedOperations&>(operations_).append(line);
  Worker& worker = *workers_[static_cast<size_t>(line.client) % workers_.size()];
  if (!worker.open && !worker.waiting) wait(worker, loop_.now());
}

void Clients::stop() {
  running_ = false;
  for (auto& worker : workers_) {
    if (!worker->waiting) continue;
    worker->timer.disarm();
    worker->waiting = false;
    --waiting_;
  }
}

void Clients::abandon(const std::string& why) {
  stop();
  final_reads_.reset();
  for (auto& worker : workers_) {
    while (worker->open) {  // a pipelined write is begun by finish(), because the node may still execute it
      worker->connections[worker->open->node()]->cancel();
      worker->final_read.reset();
      worker->open->carried_write = worker->has_sent_write_behind();
      if (!worker->open->carried_write) worker->behind.reset();
      finish(*worker, worker->open->script->give_up(why));
    }
  }
}

void Clients::wait(Worker& worker, SteadyClock::time_point until) {
  worker.waiting = true;
  ++waiting_;
  worker.timer.arm(until - loop_.now());
}

// Schedules the worker's next operation. `refused` means that its previous operation could not even be sent.
void Clients::plan_next(Worker& worker, bool refused) {
  const auto now = loop_.now();
  auto due = operations_.due(worker.index, now);
  if (!due) return;
  if (refused) due = std::max(*due, now + kPauseAfterRefusal);
  if (*due > now) return wait(worker, *due);
  next(worker);
}

size_t Clients::taking_part() const {
  size_t count = 0;
  for (size_t node = 0; node < hosts_.size(); ++node) count += takes_part(node);
  return count;
}

size_t Clients::node_from(size_t node) const {
  for (size_t step = 0; step < hosts_.size(); ++step) {
    if (takes_part((node + step) % hosts_.size())) return (node + step) % hosts_.size();
  }
  return node;
}

void Clients::next(Worker& worker) {
  if (final_reads_) {
    next_final_read(worker);
  } else if (running_) {
    Operations::Next next = operations_.next(worker.index, worker.process);
    const auto choice = routes_ ? routes_->choose(next.operation.key, {}) : std::nullopt;
    // Send the operation to the replica that routing chose, unless the schedule names a different node. Do not call
    // node_from() on that replica: it would skip a node that has just joined and is not yet in the roster of active
    // nodes.
    const bool by_route = choice && (!next.named || choice->node == next.node);
    const size_t node = by_route ? choice->node : node_from(next.node);
    begin(worker, std::move(next.operation), node, choice ? std::optional(choice->epoch) : std::nullopt);
  }
}

Map Clients::operation_fields(const workloads::Operation& operation, size_t node, size_t more) const {
  constexpr size_t kUsualFields = 6;
  Map fields;
  fields.reserve(kUsualFields + more);
  if (!operation.session.empty()) {
    fields.emplace_back("session", operation.session);
    fields.emplace_back("seq", operation.seq);
  }
  fields.emplace_back("r", options_.cluster.read_quorum);
  fields.emplace_back("w", options_.cluster.write_quorum);
  fields.emplace_back("mode", mode_);
  if (operation.final) fields.emplace_back("final", true);
  if (operation.quiet) fields.emplace_back("quiet", true);
  if (operation.tour) fields.emplace_back(checkers::kTour, true);
  if (operation.blind) fields.emplace_back("blind", true);
  if (operation.ahead) fields.emplace_back("ahead", true);
  if (operation.ahead && operation.around) fields.emplace_back("around", true);
  fields.emplace_back("node", names_[node]);
  return fields;
}

void Clients::begin(Worker& worker, workloads::Operation operation, size_t node, std::optional<uint64_t> epoch) {
  system_.adapt(operation);
  if (system_.traits().speaks_http) cut_answers_.note_sent(operation);
  Event event;
  event.type = EventType::kInvoke;
  event.process = worker.process;
  event.f = operation.f;
  event.key = operation.key;
  // The first copy of a value that was built by set() is a deep one. All copies of that copy share its memory.
  event.value = operation.value;
  operation.value = event.value;
  Map fields = operation_fields(operation, node, 0);
  if (operation.has_observed) {
    fields.emplace_back("observed", List(operation.observed.begin(), operation.observed.end()));
  }
  event.fields = std::move(fields);
  if (counts_.sent++ == 0) first_sent_ = loop_.now();
  recorder_.add(std::move(event));

  OpenOperation& open = worker.open.emplace();
  operation.padding = options_.cluster.value_padding;
  open.script = system_.script(operation);
  open.operation = std::move(operation);
  open.began = loop_.now();
  open.deadline = open.began + kTimeoutsPerOperation * (options_.cluster.request_timeout + kReplyGrace);
  open.asked = {node};
  open.epoch = epoch;
  ++open_;
  const workloads::Operation& begun = worker.open->operation;
  const bool is_one_write =
      begun.f == "add" || begun.f == "remove" ? !begun.segregated : begun.plain && begun.f != "read";
  if (running_ && !routes_ && is_one_write && !begun.ahead) {
    worker.behind = operations_.behind(worker.index, worker.process, begun);
    if (worker.behind) worker.behind->padding = options_.cluster.value_padding;
  }
  send(worker);
}

void Clients::send(Worker& worker) {
  OpenOperation& open = *worker.open;
  std::unique_ptr<Connection>& connection = worker.connections[open.node()];
  if (!connection) {
    connection = connector_.connect(hosts_[open.node()], greeting_, static_cast<uint64_t>(worker.index) + 1);
  }
  auto left = std::chrono::ceil<std::chrono::milliseconds>(open.deadline - loop_.now());
  auto timeout = std::clamp(left, std::chrono::milliseconds(1), options_.cluster.request_timeout + kReplyGrace);
  Request request = open.script->request();
  if (open.epoch) request = routing_->with_table(std::move(request), *open.epoch);
  const auto done = [this, &worker](const Connection::Outcome& outcome) {
    if (worker.open->stray.empty()) worker.open->stray = outcome.stray;
    if (outcome.garbled) {
      if (auto end = system_.on_garbled(worker.open->operation, outcome.why)) return finish(worker, *end);
    }
    const std::string_view why = why_cut(worker, outcome.reply);
    if (why.empty()) return answered(worker, outcome);
    answered(worker, {.reply = {}, .loss = Script::Loss::kNoAnswer, .why = std::string(why)});
  };
  if (std::exchange(worker.under_way, false)) return connection->await_behind(timeout, done);
  if (worker.behind && open.attempts.empty()) {
    using Behind = Connection::Behind;
    const Behind kind = worker.behind->f != "read" ? Behind::kWrite
                        : worker.behind->around    ? Behind::kReadAround
                                                   : Behind::kRead;
    worker.behind->ahead = connection->send_behind(system_.script(*worker.behind)->request(), kind);
  }
  connection->send(request, timeout, done);
}

std::string_view Clients::why_cut(const Worker& worker, const Reply& reply) {
  if (!reply.ends_with_connection) return "";
  if (options_.killed_since && options_.killed_since(hosts_[worker.open->node()].name, worker.open->began))
    return "the node was killed while it was replying";
  const bool has_value = reply.integer / 100 == 2;  // by its status
  return has_value && cut_answers_.may_be_cut(worker.open->operation, reply.text)
             ? "the response has no Content-Length, and may be the beginning of a longer value"
             : "";
}

void Clients::answered(Worker& worker, const Connection::Outcome& outcome) {
  OpenOperation& open = *worker.open;
  std::optional<Completion> completion;
  bool same_node = false;
  std::string redirect;
  open.answered = outcome.answered;
  // A write that was sent behind this request has reached the node with it. The history must show that write from now
  // on, so this operation gets no further attempt.
  open.carried_write = worker.has_sent_write_behind() && (outcome.answered || outcome.loss != Script::Loss::kNotSent);
  // When clients route requests themselves, a refusal is handled like an unreachable node: the client tries the next
  // node.
  const bool refused = routes_ && !open.tests_one_node() && outcome.answered && routing_->refused(outcome.reply);
  if (routes_ && !open.tests_one_node()) routes_->learn(open.operation.key, open.node(), outcome);
  if (outcome.answered && !refused) {
    open.sent = true;
    completion = open.script->on_reply(outcome.reply);
    if (!completion) redirect = open.script->redirect();
    same_node = !completion && !open.script->new_attempt();
    if (completion) {
      // The history lists the attempts only if there were several.
      if (!open.attempts.empty())
        note_attempt(worker, to_string(completion->outcome), completion->fields["error"].string());
    } else if (!redirect.empty()) {
      note_attempt(worker, "fail", "redirected to " + redirect);
      open.attempts.back().set("redirect", true);
    } else if (!same_node) {
      note_attempt(worker, "info", outcome.reply.text);
    }
  } else {
    const Script::Loss loss = refused ? Script::Loss::kNotSent : outcome.loss;
    const std::string& why = refused ? outcome.reply.text : outcome.why;
    const bool no_effect = loss == Script::Loss::kNotSent;
    open.sent = open.sent || refused || !no_effect;
    note_attempt(worker, no_effect ? "fail" : "info", why);
    completion = open.script->on_loss(loss, why);
  }
  if (completion) return finish(worker, *completion);
  if (open.carried_write) return finish(worker, open.script->give_up("a pipelined write has followed it"));
  if (loop_.now() >= open.deadline) {
    return finish(worker, open.script->give_up("time is up for this operation"));
  }
  if (!redirect.empty()) return follow(worker, redirect);
  if (same_node) return send(worker);
  another_attempt(worker);
}

// Resends the operation to the node that a redirect names. Gives up if that address is not a node of this run.
void Clients::follow(Worker& worker, const std::string& redirect) {
  OpenOperation& open = *worker.open;
  const std::optional<size_t> node = host_named(hosts_, system_.traits(), redirect);
  if (!node) return finish(worker, open.script->give_up(redirect + " is not a node of this run"));
  open.asked.push_back(*node);
  open.sent = false;  // if that node is down, the worker pauses as after any other refused connection
  send(worker);
}

void Clients::another_attempt(Worker& worker) {
  OpenOperation& open = *worker.open;
  if (open.tests_one_node() || open.asked.size() >= taking_part()) {
    return finish(worker, open.script->give_up(open.asked.size() > 1 ? "no node answered" : "the node did not answer"));
  }
  const auto choice = routes_ ? routes_->choose(open.operation.key, open.asked) : std::nullopt;
  open.asked.push_back(choice ? choice->node : node_from((open.node() + 1) % hosts_.size()));
  open.epoch = choice ? std::optional(choice->epoch) : std::nullopt;
  send(worker);
}

void Clients::note_attempt(Worker& worker, std::string_view outcome, const std::string& error) {
  Map attempt{{"node", hosts_[worker.open->node()].name}, {"outcome", outcome}};
  if (!error.empty()) attempt.emplace_back("error", error);
  worker.open->attempts.emplace_back(std::move(attempt));
}

void Clients::finish(Worker& worker, const Completion& completion) {
  OpenOperation open = std::move(*worker.open);
  worker.open.reset();
  --open_;

  Event event;
  event.type = completion.outcome;
  event.process = worker.process;
  event.f = open.operation.f;
  event.key = open.operation.key;
  event.value = completion.value;
  // For a final read, record the node that was asked first, even if it redirected the read. A final read tests what the
  // clients of that node see.
  Map fields = operation_fields(open.operation, open.tests_one_node() ? open.asked.front() : open.node(),
                                completion.fields.map().size());
  fields.insert(fields.end(), completion.fields.map().begin(), completion.fields.map().end());
  if (completion.outcome == EventType::kFail && !open.sent) fields.emplace_back("sent", false);
  if (!open.stray.empty()) fields.emplace_back("stray", std::move(open.stray));
  if (open.attempts.size() > 1) fields.emplace_back("attempts", std::move(open.attempts));
  event.fields = std::move(fields);
  if (on_completion) on_completion(worker.index, event);
  const int64_t index = recorder_.add(std::move(event));
  if (completion.outcome == EventType::kOk && open.operation.f != "read") {
    ++counts_.acknowledged;
    if (options_.acknowledged) options_.acknowledged(completion.fields["acks"].list(), index);
  }

  workload_.completed(worker.process, open.operation, completion.outcome, completion.value);
  switch (completion.outcome) {
    case EventType::kOk:
      ++counts_.ok;
      last_served_[open.node()] = std::max(last_served_[open.node()], open.began);
      break;
    case EventType::kFail:
      ++counts_.fail;
      break;
    default:
      ++counts_.info;
      worker.process += options_.concurrency;
  }

  if (open.operation.quiet || open.operation.tour) single_result_ = {completion, open.node(), open.operation.quiet};
  if (open.operation.final) {
    // Count the read as timed out if it took at least half of the request timeout. The threshold is this low because an
    // external client program gives up a little before the full timeout.
    return after_final_read(worker, completion, 2 * (loop_.now() - open.began) >= options_.cluster.request_timeout);
  }
  if (worker.behind) {
    const workloads::Operation behind = *std::exchange(worker.behind, std::nullopt);
    worker.under_way = open.carried_write || (behind.ahead && open.answered && open.asked.size() == 1);
    return begin(worker, behind, open.asked.front());
  }
  if (running_) plan_next(worker, !open.sent);
}

void Clients::final_reads(const std::vector<std::string>& keys, FinalReads::Observer observer,
                          std::optional<size_t> only_through) {
  running_ = false;
  observer_ = std::move(observer);
  final_nodes_.clear();
  for (size_t node = 0; node < hosts_.size(); ++node) {
    if (takes_part(node) && node == only_through.value_or(node)) final_nodes_.push_back(node);
  }
  final_reads_.emplace(keys, final_nodes_.size());
  for (auto& worker : workers_) next_final_read(*worker);
}

void Clients::begin_single(workloads::Operation operation, size_t node) {
  assert(idle() && !running_);
  Worker& worker = *workers_.front();
  // The tour and the quiet round each get a new process, because the workload has forgotten which tags the others used
  // on retired keys.
  if (!single_result_ || single_result_->quiet != operation.quiet) worker.process += options_.concurrency;
  begin(worker, workload_.bind(worker.process, std::move(operation)), node);
}

std::vector<std::string> Clients::unanswered() const {
  if (!final_reads_) return {};
  std::vector<std::string> keys = final_reads_->unanswered();
  std::erase_if(keys, [this](const std::string& key) { return workload_.may_be_refused(key); });
  return keys;
}

bool Clients::has_unproven_node() const {
  for (size_t node = 0; node < hosts_.size(); ++node) {
    if (options_.killed_since && options_.killed_since(hosts_[node].name, last_served_[node])) return true;
  }
  return false;
}

void Clients::next_final_read(Worker& worker) {
  if (!worker.final_read) {
    auto next = final_reads_->next(static_cast<size_t>(worker.index), workers_.size());
    if (!next) return;
    worker.final_read = std::move(next->read);
    if (next->pause) return wait(worker, loop_.now() + kPauseAfterRefusal);
  }
  begin(worker, workload_.final_read(worker.final_read->key), final_nodes_[worker.final_read->node]);
}

void Clients::after_final_read(Worker& worker, const Completion& completion, bool timed_out) {
  if (!final_reads_) return;  // the final reads were abandoned
  FinalReads::Read read = *std::exchange(worker.final_read, std::nullopt);
  const bool ok = completion.outcome == EventType::kOk;
  if (observer_) observer_(read, ok);
  if (!ok) {
    final_reads_->failed(std::move(read), timed_out);
  } else if (workload_.has_more(read.key, completion.value)) {
    worker.final_read = FinalReads::Read{read.key, read.node};
  } else {
    final_reads_->answered(read);
  }
  next_final_read(worker);
}

}  // namespace harness
