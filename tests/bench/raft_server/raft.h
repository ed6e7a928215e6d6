// A Raft node (Ongaro and Ousterhout 2014) with a fixed set of members. Its planted bugs are all in follower.cc.
#pragma once

#include <deque>
#include <random>

#include "tests/bench/raft_server/message.h"
#include "tests/bench/raft_server/network.h"
#include "tests/bench/raft_server/state.h"

namespace raft_server {

enum class Bug { kNone, kCommitsStale, kRefusesSnapshot, kMergesSnapshot, kStopsAppending, kNeverCampaigns };

class Raft {
 public:
  Raft(int64_t self, const Words& addresses, const std::string& folder, Bug bug);

  // Waits for requests or a timer, and handles them.
  void step();

 private:
  using Clock = std::chrono::steady_clock;
  using Millis = std::chrono::milliseconds;
  enum class Role { kFollower, kCandidate, kLeader };

  static constexpr Millis kHeartbeat{100};
  static constexpr Millis kMinElection{300};
  static constexpr Millis kMaxElection{600};
  static constexpr int64_t kEntriesPerSnapshot = 32;

  // What a leader knows of another node.
  struct Progress {
    int64_t next = 0;
    int64_t match = 0;
    int64_t sent_round = 0;
    int64_t confirmed_round = 0;
    bool is_probing = true;  // it gets no entries until it has said where its log matches
    Clock::time_point heard{};
    Clock::time_point next_snapshot{};
  };

  struct Read {
    Request request;
    int64_t index;
    int64_t round;
  };

  // raft.cc: requests, elections, and the state machine
  void on_client(const Request& request);
  void on_message(const Message& message);
  void on_request_vote(const Message& message);
  void on_vote(int64_t voter);
  void start_election();
  void step_down();
  void reset_election_timer();
  void apply_committed();
  void send(int64_t node, Message message);
  std::string redirect() const;

  // leader.cc
  void become_leader();
  void on_heartbeat_timer();
  void on_answer(const Message& message);
  void send_append(int64_t node);
  void replicate();
  void advance_commit();
  void answer_reads();
  int64_t reached_by_majority(int64_t Progress::*field, int64_t own) const;

  // follower.cc
  void on_append(const Message& message);
  void on_snapshot(const Message& message);
  int64_t possible_match(int64_t rejected) const;
  bool recover_eligibility(const std::string& folder) const;

  int64_t self_;
  Bug bug_;
  Log log_;
  Network network_;
  State state_;
  std::minstd_rand random_;
  Role role_ = Role::kFollower;
  int64_t leader_ = 0;  // 0 if none is known
  int64_t commit_;
  int64_t applied_;
  int64_t round_ = 0;
  bool distrusts_log_ = false;  // only with Bug::kStopsAppending
  bool is_eligible_ = true;     // false only with Bug::kNeverCampaigns
  Clock::time_point timer_;     // a leader's next heartbeat, or else the next election
  std::set<int64_t> voters_;
  std::map<int64_t, Progress> peers_;
  std::map<int64_t, ConnectionId> writers_;  // by the index of their entry
  std::deque<Read> reads_;
};

}  // namespace raft_server
