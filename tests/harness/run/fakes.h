// What the runner needs around it, without a cluster: nodes that are sockets of this process, a system whose operations
// are one request each, a workload that does as it is told, hosts that log what is done to them.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/base/event_loop.h"
#include "harness/hosts/hosts.h"
#include "harness/run/recorder.h"
#include "harness/systems/system.h"
#include "workloads/workload.h"

struct evconnlistener;
struct bufferevent;

namespace harness::fake {

// Instead of a reply: closes the connection on which the request came.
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

// Operations as requests {f, key}; a status is ok, an error is fail. What got no answer is tried at another node when
// the operation has a session, else it is info (a read: fail).
class FakeSystem : public System {
 public:
  FakeSystem();
  void add(Capability capability) { traits_.capabilities.push_back(capability); }
  // With the storage "server" there is a storage server under each node.
  Launch launch(const ClusterSettings& settings, const std::vector<Host>&, size_t) const override {
    return {.node = {"true"}, .storage = settings.storage == "server" ? Launch::Words{"true"} : Launch::Words{}};
  }
  std::unique_ptr<Script> script(const workloads::Operation& operation) const override;
};

// Draws the operation `sample` again and again.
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
  std::vector<std::string> log;  // the events as in a schedule, without their times: "kill n2 n3"
  std::string failure;           // not empty: every fault fails with it
  std::map<std::string, nemesis::Measurements> measures;  // what an event measures, by its line in `log`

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

// A directory that goes with the object.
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
