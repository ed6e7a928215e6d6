#include "tests/node/model/stores.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <hiredis/hiredis.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <thread>
#include <tuple>
#include <utility>

#include "tests/node/runtime/client.h"
#include "tests/node/sim/changing.h"

namespace node::model {

namespace {

using namespace std::chrono_literals;
using sim::Answer;

Answer answer_of(const redisReply& reply) {
  Answer answer;
  answer.kind = reply.type == REDIS_REPLY_STATUS    ? Answer::Kind::kStatus
                : reply.type == REDIS_REPLY_ERROR   ? Answer::Kind::kError
                : reply.type == REDIS_REPLY_INTEGER ? Answer::Kind::kInteger
                : reply.type == REDIS_REPLY_STRING  ? Answer::Kind::kBulk
                : reply.type == REDIS_REPLY_ARRAY   ? Answer::Kind::kArray
                                                    : Answer::Kind::kNull;
  if (reply.str != nullptr) answer.text.assign(reply.str, reply.len);
  answer.number = reply.integer;
  for (size_t i = 0; i < reply.elements; ++i) answer.elements.push_back(answer_of(*reply.element[i]));
  return answer;
}

// One node; three to five, so that some requests are forwarded; or three of which two have joined the first.
class SimulatedStore : public Store {
 public:
  SimulatedStore(uint64_t seed, Bug bug) {
    constexpr std::array<std::pair<int, int>, 5> kShapes = {{{1, 0}, {3, 0}, {4, 0}, {5, 0}, {1, 2}}};
    std::tie(setup_.nodes, setup_.spares) = kShapes[seed % kShapes.size()];
    setup_.seed = seed;
    setup_.mode = seed % 2 == 0 ? Mode::kStrict : Mode::kSloppy;
    setup_.bug = bug;
    setup_.ring.count = 4;  // a short routing table lets a cluster start sooner
    setup_.await_members = setup_.nodes == 1 ? 500ms : 0ms;
    if (seed % 3 == 0) {  // as on one machine, where several writes fit into a millisecond
      setup_.network = {.shortest = 10us, .longest = 50us};
      setup_.shortest_sync = setup_.longest_sync = 10us;
    }
    build();
  }

  int nodes() const override { return setup_.nodes + setup_.spares; }
  int max_quorum() const override { return std::min(nodes(), dead_ ? 2 : 3); }
  bool is_degraded() const override { return dead_.has_value(); }

  std::vector<Answer> ask(int node, const std::vector<Words>& requests) override {
    const Instant began = cluster_->now();
    std::vector<Answer> answers = answers_to(submit(node, requests));
    // A request of a lone node waits for nothing but the running sync and its own.
    const bool has_idled = cluster_->now() - began > 2 * std::ssize(requests) * setup_.longest_sync;
    if (nodes() == 1 && has_idled) throw std::runtime_error("a lone node has waited for a timer");
    if (cluster_->now() > began) cluster_->run_for(20ms);  // for the third copies
    return answers;
  }

  void abandon(int node, const std::vector<Words>& requests) override {
    submit(node, requests);
    cluster_->hang_up(alive(node), client_++);
    cluster_->await([&] { return cluster_->stat(alive(node), "open_requests") == 0; }, sim::Cluster::kTimeout);
    cluster_->run_for(20ms);
  }

  std::vector<Answer> ask_in_turn(int node, const Words& first, const Words& second) override {
    const int a = alive(node), b = alive((a + 1) % nodes());
    cluster_->network().slow(a, b, a == b ? 0ms : 20ms);
    const std::vector<Answer> answers = {cluster_->call(a, first), cluster_->call(b, second)};
    cluster_->network().slow(a, b, 0ms);
    cluster_->run_for(50ms);
    return answers;
  }

  std::vector<Answer> ask_old_image(const std::vector<Words>& requests) override {
    if (setup_.spares == 0 || dead_) return ask(0, requests);
    cluster_->run_for(2s);  // a disk ages once a second
    cluster_->crash(0);
    cluster_->put_back_disk(0);
    cluster_->start(0);
    std::vector<Answer> answers = answers_to(submit(0, requests));
    cluster_->run_for(1s);
    rest();
    return answers;
  }

  void kill_for_long(int node) override {
    if (dead_ || nodes() == 1) return;
    cluster_->crash(*(dead_ = node));
    cluster_->let_suspect();
  }

  void restart(const std::vector<int>& nodes) override {
    for (const int node : nodes) cluster_->crash(node);
    cluster_->restart_all();
    cluster_->run_for(setup_.await_members);
    std::exchange(dead_, std::nullopt) ? rest() : cluster_->await_recovery();
  }

  void replace() override {
    ++setup_.seed;  // or the new nodes would get the incarnations of the old ones
    build();
  }

  std::string stored_file(size_t choice) override {
    std::string bytes;
    for (const StoredItem& item : cluster_->disk(static_cast<int>(choice) % nodes()).image())
      bytes += item.key + item.value;
    return bytes.substr(0, 20'000);
  }

 private:
  void build() {
    dead_.reset();
    cluster_.emplace(setup_);
    if (setup_.spares == 0) return;
    cluster_->copy_disk(0);
    for (int node = setup_.nodes; node < nodes(); ++node) {
      cluster_->join_through(node, 0);
      cluster_->until([&] { return cluster_->status(node)["members"].ends_with(sim::World::name(node) + "=member"); },
                      10s);
    }
    rest();
  }

  void rest() {
    cluster_->await_recovery();
    if (const auto settled = cluster_->settle(); !settled) throw std::runtime_error(settled.message());
  }

  int alive(int node) const { return node == dead_ ? (node + 1) % nodes() : node; }

  std::vector<sim::World::Ticket> submit(int node, const std::vector<Words>& requests) {
    std::vector<sim::World::Ticket> tickets;
    tickets.reserve(requests.size());
    for (const Words& words : requests) tickets.push_back(cluster_->submit(alive(node), words, client_));
    return tickets;
  }

  std::vector<Answer> answers_to(const std::vector<sim::World::Ticket>& tickets) {
    std::vector<Answer> answers;
    for (const sim::World::Ticket ticket : tickets) {
      cluster_->await([&] { return cluster_->answered(ticket) != nullptr; }, sim::Cluster::kTimeout);
      answers.push_back(cluster_->answered(ticket) == nullptr ? Answer{} : *cluster_->answered(ticket));
    }
    return answers;
  }

  sim::Setup setup_;
  std::optional<sim::Changing> cluster_;
  std::optional<int> dead_;
  ClientId client_ = 7;
};

class RealStore : public Store {
 public:
  RealStore() : folder_(testing::TempDir() + "model-XXXXXX") {
    if (mkdtemp(folder_.data()) == nullptr) throw std::runtime_error("cannot create " + folder_);
    for (int& port : ports_) port = free_port();
    start({0, 1, 2});
  }
  ~RealStore() override {
    kill({0, 1, 2});
    std::filesystem::remove_all(folder_);
  }
  RealStore(const RealStore&) = delete;
  RealStore& operator=(const RealStore&) = delete;

  int nodes() const override { return kNodes; }

  std::vector<Answer> ask(int node, const std::vector<Words>& requests) override {
    std::vector<Answer> answers = send(node, requests);
    await("the requests did not end", [this](int each) {
      const std::vector<std::string> stats = send(each, {{"DEBUG", "STATS"}}).front().texts();
      const auto field = std::ranges::find(stats, "open_requests");
      return field != stats.end() && field[1] == "0";
    });
    return answers;
  }

  void restart(const std::vector<int>& nodes) override {
    kill(nodes);
    start(nodes);
  }

  void replace() override {
    kill({0, 1, 2});
    for (int node = 0; node < kNodes; ++node) std::filesystem::remove_all(data_of(node));
    start({0, 1, 2});
  }

  std::string stored_file(size_t choice) override {
    std::vector<std::filesystem::path> files;
    for (const auto& entry : std::filesystem::directory_iterator(data_of(0))) {
      if (entry.path().filename() != "lock.mdb") files.push_back(entry.path());
    }
    std::ranges::sort(files);
    std::string bytes(100'000, '\0');
    std::ifstream file(files.at(choice % files.size()), std::ios::binary);
    bytes.resize(static_cast<size_t>(file.read(bytes.data(), std::ssize(bytes)).gcount()));
    return bytes;
  }

  // On a busy machine a node may seem stalled, so that another one coordinates. It must not lack a write then.
  Words last_options() const override { return {"W", "3", "MODE", "strict", "TIMEOUT", "120000"}; }

 private:
  static constexpr int kNodes = 3;

  int port_of(int node) const { return ports_[static_cast<size_t>(node)]; }
  std::string data_of(int node) const { return fmt::format("{}/n{}", folder_, node + 1); }

  std::vector<Answer> send(int node, const std::vector<Words>& requests) const {
    return Hiredis(redisConnect("127.0.0.1", port_of(node))).ask(requests);
  }

  void await(const std::string& failure, const std::function<bool(int node)>& holds) const {
    const auto deadline = std::chrono::steady_clock::now() + 120s;
    for (int node = 0; node < kNodes; ++node) {
      for (; !holds(node); std::this_thread::sleep_for(2ms)) {
        const bool has_ended = waitpid(pids_[static_cast<size_t>(node)], nullptr, WNOHANG) != 0;
        if (has_ended || std::chrono::steady_clock::now() > deadline)
          throw std::runtime_error(fmt::format("n{}: {}", node + 1, has_ended ? "the process has ended" : failure));
      }
    }
  }

  void start(const std::vector<int>& nodes) {
    const std::string peers =
        fmt::format("n1=127.0.0.1:{},n2=127.0.0.1:{},n3=127.0.0.1:{}", port_of(0), port_of(1), port_of(2));
    for (const int node : nodes) {
      const std::string name = fmt::format("n{}", node + 1), data = data_of(node);
      if ((pids_[static_cast<size_t>(node)] = fork()) != 0) continue;
      prctl(PR_SET_PDEATHSIG, SIGKILL);
      dup2(open("/dev/null", O_WRONLY), STDERR_FILENO);
      execl(DYNAMO_NODE, DYNAMO_NODE, "--name", name.c_str(), "--peers", peers.c_str(), "--data", data.c_str(),
            "--debug-commands", "--suspect-after", "60000", "--max-queue-delay", "60000", nullptr);
      _exit(127);
    }
    await("it does not reach all others", [this](int node) {
      const auto answers = send(node, {{"SET", "probe", "v", "W", "3", "MODE", "strict", "TIMEOUT", "300"},
                                       {"GET", "probe", "R", "3", "MODE", "strict", "TIMEOUT", "300"},
                                       {"ROUTE", "probe"}});
      return std::ranges::all_of(answers, &Answer::ok) && answers.back().elements.at(0).number > 1;
    });
  }

  void kill(const std::vector<int>& nodes) {
    for (const int node : nodes) {
      const pid_t pid = pids_[static_cast<size_t>(node)];
      if (waitpid(pid, nullptr, WNOHANG) == 0 && ::kill(pid, SIGKILL) == 0) waitpid(pid, nullptr, 0);
    }
  }

  std::string folder_;
  std::array<int, kNodes> ports_{};
  std::array<pid_t, kNodes> pids_{};
};

}  // namespace

std::unique_ptr<Store> simulated_store(uint64_t seed, Bug bug) { return std::make_unique<SimulatedStore>(seed, bug); }

std::unique_ptr<Store> real_store() { return std::make_unique<RealStore>(); }

Hiredis::Hiredis(redisContext* connected) : context_(connected, redisFree) {}

std::vector<Answer> Hiredis::ask(const std::vector<Words>& requests) {
  for (const Words& words : requests) {
    std::vector<const char*> starts;
    std::vector<size_t> sizes;
    for (const std::string& word : words) {
      starts.push_back(word.data());
      sizes.push_back(word.size());
    }
    redisAppendCommandArgv(context_.get(), static_cast<int>(words.size()), starts.data(), sizes.data());
  }
  std::vector<Answer> answers(requests.size());
  for (Answer& answer : answers) {
    void* reply = nullptr;
    if (redisGetReply(context_.get(), &reply) != REDIS_OK) break;
    answer = answer_of(*static_cast<redisReply*>(reply));
    freeReplyObject(reply);
  }
  return answers;
}

}  // namespace node::model
