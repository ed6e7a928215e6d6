// Fakes for testing the runner without a cluster. A fake node is a socket in this process. The fake system sends one
// request per operation. The fake workload repeats one operation. The fake hosts log faults instead of injecting them.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/event_loop.h"
#include "harness/hosts/hosts.h"
#include "harness/run/base/recorder.h"
#include "harness/systems/system.h"
#include "workloads/workload.h"

struct evconnlistener;
struct bufferevent;

namespace harness::fake {

// A fake node that gives this answer closes the connection instead of replying.
inline const std::string kHangUp = "(hangs up)";

// Listens on 127.0.0.1 and answers each request with what `answer` says: a RESP reply, nothing, or kHangUp.
class Node {
 public:
  using Answer = std::function<std::string(const Request&)>;
  Node(EventLoop& loop, Answer answer);
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  uint16_t port() const { return port_; }
  int requests() const { return requests_; }

 private:
  void accept(int fd);
  void read(bufferevent* connection);

  EventLoop& loop_;
  Answer answer_;
  evconnlistener* listener_ = nullptr;
  std::vector<bufferevent*> connections_;
  uint16_t port_ = 0;
  int requests_ = 0;
};

// Sends each operation as the request {f, key}. A status reply means `ok`, and an error reply means `fail`. If there is
// no reply, an operation with a session is retried at another node. Without a session, a read ends as `fail` and any
// other operation as `info`.
class FakeSystem : public System {
 public:
  FakeSystem();
  void add(Capability capability) { traits_.capabilities.push_back(capability); }
  // Returns dummy commands for the node and, if the storage is Redis, for its storage server.
  Launch launch(const ClusterSettings& settings, const std::vector<Host>&, size_t) const override {
    return {.node = {"true"},
            .storage = to_string(settings.storage).starts_with("redis") ? Launch::Words{"true"} : Launch::Words{}};
  }
  std::unique_ptr<Script> script(const workloads::Operation& operation) const override;
  std::optional<Completion> on_garbled(const workloads::Operation&, const std::string&) const override {
    return std::nullopt;
  }
};

// A workload that always generates the operation `sample`.
class FakeWorkload : public workloads::Workload {
 public:
  workloads::Operation sample;
  std::vector<std::string> keys;
  std::map<int64_t, int> completed_by_process;

  workloads::Operation next(int64_t, workloads::Random&) override { return sample; }
  workloads::Operation bind(int64_t, workloads::Operation drawn) override { return drawn; }
  void completed(int64_t process, const workloads::Operation&, checkers::EventType, const checkers::Value&) override {
    ++completed_by_process[process];
  }
  std::vector<std::string> written_keys() const override { return keys; }
  workloads::Operation final_read(const std::string& key) const override;
};

class FakeHosts : public Hosts {
 public:
  std::vector<std::string> log;  // the injected faults in schedule syntax, without times: "kill n2 n3"
  std::string failure;           // if not empty, every fault fails with this error
  // The measured effects to report for each fault. The key is the fault's text, as in `log`.
  std::map<std::string, nemesis::Measurements> measures;

  std::string why_not(nemesis::FaultEvent::Action) const override { return ""; }
  nemesis::Applied apply(const nemesis::FaultEvent& event) override;
  Status cut_power() override { return {}; }
  std::string describe() const override { return "fake"; }
  const std::vector<Host>& hosts() const override { return hosts_; }
  Status start(const std::string&, const std::vector<std::string>&) override { return {}; }
  void stop_all(std::chrono::milliseconds) override {}

 private:
  std::vector<Host> hosts_;
};

std::vector<Host> hosts_of(const std::vector<const Node*>& nodes);

// A temporary directory, which the destructor removes.
class Scratch {
 public:
  Scratch();
  ~Scratch();
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

std::string read_file(const std::filesystem::path& file);
std::unique_ptr<Recorder> make_recorder(const Scratch& scratch, const Loop& loop);

}  // namespace harness::fake
