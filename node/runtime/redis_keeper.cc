#include "node/runtime/redis_keeper.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <sstream>
#include <utility>

namespace node {

namespace {

using std::chrono::milliseconds;

constexpr std::string_view kClientName = "dynamo-node";
constexpr const char* kOrAllow = ", or accept the risk with --allow-unsynced";

constexpr milliseconds kFirstPause{5};
constexpr milliseconds kLongestPause{250};
// At start-up, an unreachable Redis is logged only after this time, because Redis may still be starting.
constexpr milliseconds kUsualStart{1000};
// How long to retry after a temporary Redis error, such as LOADING or READONLY.
constexpr milliseconds kLongestRefusal{600'000};
// How long to watch another node's connection to the same Redis. If the connection is still active after this time, the
// other node counts as alive.
constexpr milliseconds kWatched{3000};
constexpr int kSilentSeconds = 5;  // a node that is idle for this long counts as dead

// The text after `label`, up to the first of the characters in `end`.
std::string_view after(std::string_view text, std::string_view label, const char* end) {
  const size_t at = text.find(label);
  if (at == std::string_view::npos) return {};
  text.remove_prefix(at + label.size());
  return text.substr(0, text.find_first_of(end));
}

std::string durability_of(bool append_only, const std::string& sync) {
  if (!append_only) return "appendonly no: when it restarts, only this node's memory has what was acknowledged";
  if (sync == "always") return "appendfsync always: what is acknowledged survives power loss";
  return fmt::format("appendfsync {}: power loss, or a kill of it, may undo {} of what was acknowledged", sync,
                     sync == "everysec" ? "up to two seconds" : "an unknown part");
}

}  // namespace

RedisKeeper::Try RedisKeeper::open() {
  if (!reached_) {
    Try there = attempt([] { return RedisResult<void>(); }, options_.timeout);
    if (!there || *there) return there;
    reached_ = link_.now();
  }
  return attempt([this, since = *reached_] { return find_no_other_node(since); },
                 kWatched + std::chrono::seconds(kSilentSeconds));
}

RedisKeeper::Try RedisKeeper::read() {
  return attempt([this] { return image_.read(); }, options_.timeout);
}

RedisKeeper::Try RedisKeeper::commit(const std::vector<Persist>& batch) {
  return attempt([&] { return image_.commit(batch); }, options_.timeout);
}

// Connects if necessary, and runs `action` once. `timeout` is how long to keep retrying while Redis does not answer.
RedisKeeper::Try RedisKeeper::attempt(const std::function<RedisResult<void>()>& action, Duration timeout) {
  const Instant began = link_.now();
  const Waiting waiting = std::exchange(waiting_, std::nullopt).value_or(Waiting{began, began, kFirstPause});
  const RedisResult<void> done = connect().and_then(action);
  connected_ = done.has_value();
  if (done) {
    if (!std::exchange(complaint_, "").empty()) link_.log("is back");
    return std::nullopt;
  }
  link_.close();
  const RedisTrouble& trouble = done.error();
  const bool refuses = trouble.kind == RedisTrouble::Kind::kRefusing && !hurried_;
  bool lasts = trouble.kind == RedisTrouble::Kind::kLasting;
  hooks_.give_up_early(refuses, lasts);
  const Instant deadline = refuses ? waiting.began + kLongestRefusal : waiting.heard + timeout;
  if (lasts || link_.now() + waiting.pause > deadline) {
    return std::unexpected(fmt::format("redis at {}: {}", options_.address.text(), trouble.what));
  }
  const std::string complaint = (refuses ? "is waited for: " : "is away: ") + trouble.what;
  const bool is_missed = image_.is_read() || (!reached_ && link_.now() - waiting.began > kUsualStart);
  if (refuses ? complaint != complaint_ : is_missed && complaint_.empty()) {
    complaint_ = complaint;
    link_.log(complaint);
  }
  waiting_ = {waiting.began, refuses ? link_.now() : waiting.heard,
              std::min<Duration>(2 * waiting.pause, kLongestPause)};
  return waiting.pause;
}

RedisResult<void> RedisKeeper::connect() {
  if (connected_) return {};
  if (auto there = link_.connect(); !there) return there;
  link_.send({"CLIENT", "SETNAME", kClientName});
  link_.send({"SELECT", std::to_string(options_.address.database)});
  link_.send({"INFO", "server"});
  const auto info = link_.receive(3);
  if (!info) return std::unexpected(info.error());
  if (image_.is_read()) {  // another node may have taken over Redis while this node was disconnected
    if (auto alone = find_no_other_node(link_.now()); !alone) return alone;
  }
  const std::string run_id(after(info->text, "run_id:", "\r\n"));
  if (reached_ && run_id == run_id_) return {};
  const auto durability = read_settings();
  if (!durability) return std::unexpected(durability.error());
  if (!reached_) durability_ = *durability;
  if (image_.is_read()) {
    if (std::exchange(greeted_, run_id) != run_id) link_.log("is another process than before, " + *durability);
    if (auto written = image_.write_back(); !written) return written;
  }
  run_id_ = run_id;
  return {};
}

// Fails if another node uses this Redis. All nodes connect with the same client name, so this function looks for a
// second connection with that name.
// Live nodes send commands constantly. So a connection that has been idle for kSilentSeconds belongs to a dead node,
// and is closed without an error.
// `since` is the time at which this node first reached Redis.
RedisResult<void> RedisKeeper::find_no_other_node(Instant since) {
  const auto self = link_.ask({"CLIENT", "ID"});
  if (!self) return std::unexpected(self.error());
  const auto list = link_.ask({"CLIENT", "LIST"});
  if (!list) return std::unexpected(list.error());
  std::istringstream lines(list->text);
  for (std::string line; std::getline(lines, line);) {
    const auto field = [&line](std::string_view label) { return std::string(after(line, label, " ")); };
    const std::string id = field("id=");
    if (field(" name=") != kClientName || field(" db=") != std::to_string(options_.address.database) ||
        id == std::to_string(self->number)) {
      continue;
    }
    const int silent = std::atoi(field(" idle=").c_str());
    bool dead = silent >= kSilentSeconds;
    hooks_.wait_for_dead(dead);
    if (dead) {
      if (const auto closed = link_.ask({"CLIENT", "KILL", "ID", id}); !closed) return std::unexpected(closed.error());
      link_.log(fmt::format("had a connection of a node that was silent for {} s; it is closed", silent));
      continue;
    }
    const bool lives = silent < 2 && link_.now() - since > kWatched;
    return std::unexpected(RedisTrouble{"in use by another node; every node needs a Redis of its own",
                                        lives ? RedisTrouble::Kind::kLasting : RedisTrouble::Kind::kAway});
  }
  return {};
}

// Rejects settings with which Redis could lose acknowledged writes unnoticed. Returns a description of what Redis keeps
// after a crash.
RedisResult<std::string> RedisKeeper::read_settings() {
  std::string durability;
  if (hooks_.takes_over_settings(durability)) return durability;
  const auto info = link_.ask({"INFO"});
  if (!info) return std::unexpected(info.error());
  const std::string policy(after(info->text, "maxmemory_policy:", "\r\n"));
  if (policy.starts_with("allkeys-")) {
    return refused("its setting maxmemory-policy " + policy +
                   " is refused: it deletes acknowledged data when its memory is full. Set it to noeviction");
  }
  if (after(info->text, "redis_mode:", "\r\n") == "cluster") {
    return refused(
        "its setting cluster-enabled yes is refused: what a node writes at once would have to be on one of its shards. "
        "Set it to no");
  }
  const auto setting = [this](std::string_view name) -> RedisResult<std::string> {
    const auto reply = link_.ask({"CONFIG", "GET", name});
    if (!reply) return std::unexpected(reply.error());
    return reply->list.size() == 2 ? reply->list[1].text : "";
  };
  const auto append_only = setting("appendonly"), sync = setting("appendfsync"),
             lazy = setting("no-appendfsync-on-rewrite");
  for (const auto* each : {&append_only, &sync, &lazy}) {
    if (*each) continue;
    if (each->error().kind != RedisTrouble::Kind::kLasting) return std::unexpected(each->error());
    if (!options_.allow_unsynced)
      return refused("it does not tell whether it syncs: " + each->error().what + ". Allow CONFIG GET" + kOrAllow);
    return "which does not tell what it keeps: " + each->error().what;
  }
  if (*append_only == "yes" && *sync != "no" && *lazy == "yes") {
    return refused("its setting no-appendfsync-on-rewrite yes is refused: appendfsync " + *sync +
                   " does not hold while it rewrites its file. Set it to no");
  }
  durability = durability_of(*append_only == "yes", *sync);
  if (options_.allow_unsynced || (*append_only == "yes" && *sync == "always")) return durability;
  return refused("it does not sync every write (" + durability + "). Set appendonly yes and appendfsync always" +
                 kOrAllow);
}

// Returns the error for an unsafe Redis setting. The error is fatal only at start-up. A running node keeps retrying
// until the operator fixes the setting, because the node's memory may hold the only copy of the data.
std::unexpected<RedisTrouble> RedisKeeper::refused(std::string why) const {
  return std::unexpected(
      RedisTrouble{std::move(why), image_.is_read() ? RedisTrouble::Kind::kRefusing : RedisTrouble::Kind::kLasting});
}

}  // namespace node
