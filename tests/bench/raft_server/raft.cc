#include "tests/bench/raft_server/raft.h"

#include <sys/random.h>

#include <algorithm>
#include <utility>

#include "tests/bench/raft_server/check.h"

namespace raft_server {

Raft::Raft(int64_t self, const Words& addresses, const std::string& folder, Bug bug)
    : self_(self),
      bug_(bug),
      log_(folder),
      network_(self, addresses),
      commit_(log_.snapshot().index),
      applied_(commit_) {
  for (int64_t node = 1; node <= network_.nodes(); ++node) {
    if (node != self_) peers_[node] = {};
  }
  state_.load(log_.snapshot().state);
  is_eligible_ = recover_eligibility(folder);
  uint32_t seed = 0;
  check(getrandom(&seed, sizeof seed, 0), "getrandom");
  random_.seed(seed);
  reset_election_timer();
}

void Raft::step() {
  for (const auto& request : network_.receive(std::max(Millis{0}, std::chrono::ceil<Millis>(timer_ - Clock::now())))) {
    if (const auto message = to_message(request.words)) {
      on_message(*message);
    } else {
      on_client(request);
    }
  }
  if (Clock::now() >= timer_) role_ == Role::kLeader ? on_heartbeat_timer() : start_election();
  log_.sync();
  if (role_ == Role::kLeader) {
    advance_commit();
    replicate();
  }
  apply_committed();
  answer_reads();
  network_.flush();
  if (applied_ - log_.snapshot().index >= kEntriesPerSnapshot) {
    log_.compact({applied_, log_.term_at(applied_), state_.snapshot()});
  }
}

// A client must wait for its answer before it sends the next request.
void Raft::on_client(const Request& request) {
  const auto& [client, command] = request;
  if (command == Words{"ROLE"}) {
    network_.answer(client, role_ == Role::kLeader ? "+leader\r\n" : "+follower\r\n");
  } else if (!is_read(command) && !is_write(command)) {
    network_.answer(client, "-ERR unknown command\r\n");
  } else if (role_ != Role::kLeader) {
    network_.answer(client, redirect());
  } else if (is_read(command)) {
    reads_.push_back({request, log_.last_index(), ++round_});
  } else {
    log_.put(log_.last_index() + 1, {log_.term(), encode(command)});
    writers_[log_.last_index()] = client;
  }
}

void Raft::on_message(const Message& message) {
  if (!peers_.contains(message.from)) return;
  if (message.term > log_.term()) {
    log_.set_term(message.term, 0);
    step_down();
  }
  // A former leader steps down when it gets no more answers, or hears of the new term.
  if (message.term < log_.term()) return;
  if (message.type == Message::kAppend || message.type == Message::kSnapshot) {
    role_ = Role::kFollower;
    leader_ = message.from;
    reset_election_timer();
  }
  switch (message.type) {
    case Message::kRequestVote:
      return on_request_vote(message);
    case Message::kVote:
      return on_vote(message.from);
    case Message::kAppend:
      return on_append(message);
    case Message::kSnapshot:
      return on_snapshot(message);
    case Message::kAccepted:
    case Message::kRejected:
      return on_answer(message);
  }
}

void Raft::on_request_vote(const Message& message) {
  if (log_.vote() != 0 && log_.vote() != message.from) return;
  const int64_t last = log_.last_index();
  if (std::pair(message.index_term, message.index) < std::pair(log_.term_at(last), last)) return;
  log_.set_term(log_.term(), message.from);
  reset_election_timer();
  send(message.from, {.type = Message::kVote});
}

void Raft::on_vote(int64_t voter) {
  if (role_ != Role::kCandidate) return;
  voters_.insert(voter);
  if (std::ssize(voters_) > network_.nodes() / 2) become_leader();
}

void Raft::start_election() {
  leader_ = 0;
  if (!is_eligible_) return reset_election_timer();
  role_ = Role::kCandidate;
  voters_.clear();
  log_.set_term(log_.term() + 1, self_);
  log_.sync();  // first, so that a slow disk does not use up the time for the election
  reset_election_timer();
  const int64_t last = log_.last_index();
  for (const auto& [node, peer] : peers_) {
    send(node, {.type = Message::kRequestVote, .index = last, .index_term = log_.term_at(last)});
  }
  on_vote(self_);
}

void Raft::step_down() {
  if (role_ == Role::kLeader) reset_election_timer();
  role_ = Role::kFollower;
  leader_ = 0;
  for (const auto& [index, client] : writers_) network_.answer(client, "-UNKNOWN the write may still commit\r\n");
  for (const auto& read : reads_) network_.answer(read.request.connection, redirect());
  writers_.clear();
  reads_.clear();
}

void Raft::reset_election_timer() {
  timer_ = Clock::now() + Millis{std::uniform_int_distribution(kMinElection.count(), kMaxElection.count())(random_)};
}

void Raft::apply_committed() {
  while (applied_ < commit_) {
    const std::string answer = state_.execute(decode(log_.at(++applied_).command));
    if (const auto writer = writers_.extract(applied_)) network_.answer(writer.mapped(), answer);
  }
}

void Raft::send(int64_t node, Message message) {
  message.from = self_;
  message.term = log_.term();
  network_.send_to(node, to_words(message));
}

std::string Raft::redirect() const {
  return leader_ == 0 ? "-CLUSTERDOWN no leader\r\n" : "-MOVED 0 " + network_.address(leader_) + "\r\n";
}

}  // namespace raft_server
