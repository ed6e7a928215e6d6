#include "harness/run/clients/operations.h"

#include <algorithm>

#include "workloads/kind_usage.h"

namespace harness {

namespace {

size_t place(int client) { return static_cast<size_t>(client); }

// A history records a pipelined operation as starting when the one before it is answered. That is true unless both are
// writes that read nothing: the store runs those at once, so another client may see the second one sooner.
bool starts_after(const workloads::Operation& next, const workloads::Operation& sent) {
  const auto reads = [](const workloads::Operation& each) {
    return each.f == "read" || each.f == "delete" || (each.f == "remove" && !each.has_observed);
  };
  return next.key == sent.key && (reads(next) || reads(sent));
}

}  // namespace

DrawnOperations::DrawnOperations(workloads::Workload& workload, const Options& options)
    : workload_(workload), options_(options), pacer_(options.rate, options.clients) {
  for (int i = 0; i < options_.clients; ++i) {
    clients_.push_back({workloads::Random(options_.seed + 0x9e3779b97f4a7c15u * static_cast<uint64_t>(i + 1)), {}});
  }
  if (options_.settle_time.count() == 0) return;
  constexpr size_t kEarlyRemovals = 8;
  workloads::Random random(options_.seed);
  for (size_t i = 0; i < kEarlyRemovals; ++i) {
    std::vector<workloads::Operation> operations = workload_.early_removal(random);
    Client& client = clients_[i % clients_.size()];
    client.early_writes.insert(client.early_writes.end(), operations.begin(), operations.end() - 1);
    client.early_removals.push_back(operations.back());
  }
}

void DrawnOperations::begin(SteadyClock::time_point start) {
  start_ = start;
  for (Client& client : clients_) client.due = start;
}

SteadyClock::time_point DrawnOperations::on_time_step(SteadyClock::time_point time) const {
  const auto step = options_.time_step;
  return time + (step - (time - start_) % step) % step;
}

std::optional<SteadyClock::time_point> DrawnOperations::due(int number, SteadyClock::time_point now) {
  Client& client = clients_[place(number)];
  if (!client.early_writes.empty()) return now;
  if (!client.early_removals.empty()) {
    constexpr std::chrono::milliseconds kMargin{50};  // for a replay in which the writes take a little longer
    if (!client.settled) client.settled = on_time_step(now + options_.settle_time + kMargin);
    return client.settled;
  }
  if (!options_.bursts.empty()) return due_in_burst(client, now);
  const bool first_of_all = number == 0 && !client.began;
  client.began = true;
  if (!first_of_all) client.due = pacer_.next(client.due, now, client.random);
  for (const auto& [from, to] : options_.idle) {
    if (client.due >= start_ + from && client.due < start_ + to)
      client.due = pacer_.next(start_ + to, start_ + to, client.random);
  }
  if (client.due > now) client.due = on_time_step(client.due);
  return client.due;
}

// The time to the next operation has no memory, so each burst can choose it afresh.
std::optional<SteadyClock::time_point> DrawnOperations::due_in_burst(Client& client,
                                                                     SteadyClock::time_point now) const {
  const auto is_over = [&](const nemesis::Burst& burst) { return start_ + burst.to <= std::max(client.due, now); };
  for (auto burst = std::ranges::partition_point(options_.bursts, is_over); burst != options_.bursts.end(); ++burst) {
    client.due =
        Pacer(burst->rate, options_.clients).next(std::max(client.due, start_ + burst->from), now, client.random);
    if (client.due < start_ + burst->to) return client.due > now ? client.due = on_time_step(client.due) : client.due;
    client.due = start_ + burst->to;
  }
  return std::nullopt;
}

Operations::Next DrawnOperations::next(int number, int64_t process) {
  Client& client = clients_[place(number)];
  const size_t node = place(number) % options_.nodes;
  std::deque<workloads::Operation>& early = client.early_writes.empty() ? client.early_removals : client.early_writes;
  while (early.empty()) {
    workloads::Operation drawn = workload_.next(process, client.random);
    if (!options_.only_writes || workloads::writes(drawn)) return {std::move(drawn), node, false};
  }
  Next next{workload_.bind(process, std::move(early.front())), node, false};
  early.pop_front();
  return next;
}

std::optional<workloads::Operation> DrawnOperations::behind(int number, int64_t process,
                                                            const workloads::Operation& sent) {
  if (!clients_[place(number)].early_removals.empty()) return std::nullopt;  // a read may repair what is to settle
  workloads::Random& random = clients_[place(number)].random;
  if (options_.send_ahead == 0 || !random.chance(options_.send_ahead)) return std::nullopt;
  std::optional<workloads::Operation> next =
      random.chance(50) ? workload_.opposite_of(process, sent, random) : std::nullopt;
  if (!next || !starts_after(*next, sent)) {
    next = workload_.final_read(sent.key);
    next->final = false;
    next->around = ++pipelined_ % 3 == 0;
  }
  next->ahead = true;
  return workload_.bind(process, std::move(*next));
}

ListedOperations::ListedOperations(workloads::Workload& workload, const std::vector<nemesis::OperationEvent>& lines,
                                   int clients, std::vector<std::string> nodes)
    : workload_(workload), nodes_(std::move(nodes)), left_(place(clients)) {
  for (const nemesis::OperationEvent& line : lines) append(line);
}

std::optional<SteadyClock::time_point> ListedOperations::due(int client, SteadyClock::time_point /*now*/) {
  const auto& left = left_[place(client)];
  if (left.empty()) return std::nullopt;
  return start_ + left.front().at;
}

Operations::Next ListedOperations::next(int client, int64_t process) {
  auto& left = left_[place(client)];
  nemesis::OperationEvent line = std::move(left.front());
  left.pop_front();
  // Send the operation on its own, even if it is marked as pipelined. Such a line gets here only if the operation that
  // it should follow has been removed from the schedule.
  line.operation.ahead = false;
  const auto named = std::find(nodes_.begin(), nodes_.end(), line.node);
  const size_t node =
      named == nodes_.end() ? place(client) % nodes_.size() : static_cast<size_t>(std::distance(nodes_.begin(), named));
  return {workload_.bind(process, line.operation), node, named != nodes_.end()};
}

std::optional<workloads::Operation> ListedOperations::behind(int client, int64_t process,
                                                             const workloads::Operation& sent) {
  auto& left = left_[place(client)];
  if (left.empty() || !left.front().operation.ahead || !starts_after(left.front().operation, sent)) return std::nullopt;
  const nemesis::OperationEvent line = std::move(left.front());
  left.pop_front();
  return workload_.bind(process, line.operation);
}

}  // namespace harness
