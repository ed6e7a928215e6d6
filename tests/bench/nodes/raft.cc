// Raft (Ongaro and Ousterhout 2014) for the workload lin-kv, with elections after 2 to 4 s. Reads go through the log.
// The service lin-kv stands in for a disk: a node appends its changes there, and sends nothing until they are stored.
#include <algorithm>
#include <utility>

#include "tests/bench/nodes/node.h"

namespace buggy {
namespace {

class Raft : public Node {
  static constexpr Millis kLease{1500};  // voters do not stand so soon after their vote
  enum class Role { kLoading, kFollower, kCandidate, kLeader };

  void start() override {
    ask_store({{"type", "read"}, {"key", {name_, records_}}}, [this](const Json& stored) {
      if (stored["type"] == "error") return begin();
      const Json& record = stored["value"];
      term_ = record["term"];
      if (!has_bug("vote-not-stored")) vote_ = record["vote"];
      const auto tail = after_index(std::min(log_.size(), record["kept"].get<size_t>() + record["entries"].size()));
      log_.resize(record["kept"]);
      log_.insert(log_.end(), record["entries"].begin(), record["entries"].end());
      if (has_bug("cut-entries-return")) log_.insert(log_.end(), tail.begin(), tail.end());
      ++records_;
      start();
    });
  }

  void begin() {
    role_ = Role::kFollower;
    stored_ = {term_, vote_};
    stored_entries_ = log_.size();
    put_off_election();
    await_election();
    every(Millis(500), [this] {
      if (role_ == Role::kLeader) replicate();
      flush();
    });
  }

  // Stores what has changed, and then sends the messages that waited for it.
  void flush() {
    if (storing_) return;
    const auto send_all = [this, messages = std::exchange(outbox_, {})] {
      for (const auto& [to, body] : messages) send(to, body);
    };
    const size_t due = has_bug("stores-on-commit") ? committed_ : log_.size();
    if (stored_ == std::pair(term_, vote_) && stored_entries_ >= due) return send_all();
    const Json record{
        {"term", term_}, {"vote", vote_}, {"kept", stored_entries_}, {"entries", after_index(stored_entries_)}};
    stored_ = {term_, vote_};
    stored_entries_ = log_.size();
    storing_ = true;
    ask_store({{"type", "write"}, {"key", {name_, records_++}}, {"value", record}}, [this, send_all](const Json&) {
      storing_ = false;
      send_all();
      flush();
    });
  }

  void post(const std::string& to, Json body) {
    body["term"] = term_;
    outbox_.emplace_back(to, std::move(body));
  }

  int term_at(size_t index) const { return index == 0 ? 0 : log_[index - 1]["term"].get<int>(); }
  std::vector<Json> after_index(size_t index) const {
    return {log_.begin() + static_cast<ptrdiff_t>(index), log_.end()};
  }
  bool is_majority(size_t nodes) const { return 2 * nodes > peers_.size() + !has_bug("half-is-a-majority"); }

  void submit(const Json& request) override {
    if (request["body"]["type"] == "status") {
      answer(request, {{"type", "status_ok"}, {"term", term_}, {"leader", role_ == Role::kLeader ? name_ : leader_}});
    } else if (role_ == Role::kLeader) {
      propose(request);
      flush();
    } else if (leader_.empty()) {
      refuse(request);
    } else {
      send(leader_, {{"type", "forward"}, {"request", request}});
    }
  }

  void receive(const std::string& from, const Json& body) override {
    if (role_ == Role::kLoading) return;
    if (body.value("term", 0) > term_) follow(body["term"]);
    const Json& type = body["type"];
    if (type == "forward" && role_ == Role::kLeader) propose(body["request"]);
    if (type == "request_vote") consider_vote(from, body);
    if (type == "vote" && role_ == Role::kCandidate) count_vote(from, body);
    if (type == "append") append(from, body);
    if (type == "appended" && role_ == Role::kLeader && (body["term"] == term_ || has_bug("old-acks-count")))
      note_progress(from, body);
    flush();
  }

  // ---- Elections

  void follow(int term) {
    if (role_ == Role::kLeader) put_off_election();
    if (role_ == Role::kLeader && has_bug("deposed-leader-refuses")) {
      for (const Json& entry : after_index(committed_)) {
        if (stop_awaiting(entry["request"])) refuse(entry["request"]);
      }
    }
    role_ = Role::kFollower;
    term_ = term;
    vote_ = leader_ = "";
  }

  void put_off_election() { election_ = Clock::now() + between(Millis(2000), Millis(4000)); }

  void await_election() {
    after(std::min(Millis(2000), std::chrono::ceil<Millis>(election_ - Clock::now())), [this] {
      if (Clock::now() >= election_) {
        put_off_election();
        if (role_ != Role::kLeader) stand();
      }
      await_election();
    });
  }

  void stand() {
    follow(term_ + 1);
    role_ = Role::kCandidate;
    vote_ = name_;
    voters_ = {name_};
    stood_ = Clock::now();
    for (const std::string& peer : peers_)
      post(peer, {{"type", "request_vote"}, {"last_index", log_.size()}, {"last_term", term_at(log_.size())}});
    flush();
  }

  void consider_vote(const std::string& candidate, const Json& body) {
    const std::pair<int, size_t> theirs(body["last_term"], body["last_index"]), ours(term_at(log_.size()), log_.size());
    const bool up_to_date = has_bug("longest-log-wins") ? theirs.second >= ours.second : theirs >= ours;
    const bool granted = body["term"] == term_ && (vote_.empty() || vote_ == candidate) && up_to_date;
    if (granted) {
      vote_ = candidate;
      put_off_election();
    }
    post(candidate, {{"type", "vote"}, {"granted", granted}});
  }

  void count_vote(const std::string& voter, const Json& body) {
    if (body["granted"] == false || (body["term"] != term_ && !has_bug("old-votes-count"))) return;
    if (!voters_.contains(voter) || has_bug("votes-count-twice")) voters_.insert(voter);
    if (!is_majority(voters_.size())) return;
    role_ = Role::kLeader;
    for (const std::string& peer : peers_) progress_[peer] = {.sent_after = log_.size()};
    replicate();
  }

  // ---- The log

  void propose(const Json& request) {
    if (has_bug("deposed-leader-reads") && request["body"]["type"] == "read" && term_at(committed_) == term_)
      return answer(request, execute(request["body"]));
    if (has_bug("new-leader-reads") && request["body"]["type"] == "read" && Clock::now() < stood_ + kLease)
      return answer(request, execute(request["body"]));
    if (has_bug("answers-by-index") && request["body"]["type"] == "write") writes_[log_.size()] = request;
    await(request);
    log_.push_back({{"term", term_}, {"request", request}});
    replicate();
  }

  void replicate() {
    for (const std::string& peer : peers_) replicate_to(peer);
  }

  void replicate_to(const std::string& peer) {
    const size_t index = progress_[peer].sent_after;
    post(peer, {{"type", "append"},
                {"index", index},
                {"index_term", term_at(index)},
                {"entries", after_index(index)},
                {"committed", committed_}});
  }

  void append(const std::string& leader, const Json& body) {
    size_t index = body["index"];
    const bool is_current = body["term"] == term_ || has_bug("old-appends-count");
    if (is_current) {
      role_ = Role::kFollower;
      leader_ = leader;
      put_off_election();
      if (has_bug("commits-before-matching")) commit(std::min(log_.size(), body["committed"].get<size_t>()));
    }
    if (!is_current || index > log_.size() ||
        (body["index_term"] != term_at(index) && !has_bug("previous-term-unchecked")))
      return post(leader, {{"type", "appended"}, {"ok", false}, {"index", std::min(index - 1, committed_)}});
    if (has_bug("late-append-cuts-log")) cut(index);
    for (const Json& entry : body["entries"]) {
      if (index < log_.size() && entry["term"] != term_at(index + 1) && !has_bug("suffix-not-cut")) cut(index);
      if (index++ == log_.size()) log_.push_back(entry);
    }
    commit(std::min(index, body["committed"].get<size_t>()));
    post(leader, {{"type", "appended"}, {"ok", true}, {"index", index}});
  }

  void cut(size_t index) {
    log_.resize(index);
    stored_entries_ = std::min(stored_entries_, index);
  }

  void note_progress(const std::string& peer, const Json& body) {
    Progress& progress = progress_[peer];
    size_t index = body["index"];
    if (body["term"] != term_ && index > log_.size()) return;
    if (body["ok"] == false) {
      if (index >= progress.sent_after) return;
      progress.sent_after = index;
      return replicate_to(peer);
    }
    if (has_bug("ack-covers-whole-log")) index = log_.size();
    progress.matched = std::max(progress.matched, index);
    progress.sent_after = std::max(progress.sent_after, index);
    const auto holders =
        std::ranges::count_if(progress_, [&](const auto& each) { return each.second.matched >= index; });
    if (index > log_.size() || !is_majority(static_cast<size_t>(holders) + 1)) return;
    if (term_at(index) == term_ || has_bug("figure-8")) commit(index);
  }

  void commit(size_t index) {
    while (committed_ < index) {
      const auto write = writes_.extract(committed_);
      apply(log_[committed_++]["request"]);
      if (write && stop_awaiting(write.mapped())) answer(write.mapped(), {{"type", "write_ok"}});
    }
  }

  struct Progress {
    size_t sent_after = 0;  // nextIndex - 1
    size_t matched = 0;
  };

  int term_ = 0;
  std::string vote_;
  std::vector<Json> log_;

  Role role_ = Role::kLoading;
  std::string leader_;
  size_t committed_ = 0;
  Clock::time_point election_, stood_;
  std::multiset<std::string> voters_;
  std::map<std::string, Progress> progress_;
  std::map<size_t, Json> writes_;  // by their place in the log, only for answers-by-index

  int records_ = 0;
  std::pair<int, std::string> stored_;  // term and vote
  size_t stored_entries_ = 0;
  bool storing_ = false;
  std::vector<std::pair<std::string, Json>> outbox_;
};

}  // namespace

std::unique_ptr<Node> make_raft() { return std::make_unique<Raft>(); }

}  // namespace buggy
