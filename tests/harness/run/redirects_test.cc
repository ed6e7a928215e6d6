// Tests that clients follow redirects, with real connections and the requests of a target file.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <fstream>

#include "harness/run/clients/clients.h"
#include "harness/systems/all.h"
#include "harness/systems/connection.h"
#include "tests/harness/run/fakes.h"

namespace harness {
namespace {

// Two nodes that speak Redis' protocol, and a client of the first one.
class Redirects : public testing::Test {
 protected:
  using Answer = fake::Node::Answer;

  std::string to_node(const char* code, size_t node) const {
    return fmt::format("-{} 7 127.0.0.1:{}\r\n", code, nodes_[node]->port());
  }

  // Sends one write, and returns its completion event. If `final` is true, reads from each node instead, as at the end
  // of a run, and returns the first completion event.
  checkers::Event outcome(const Answer& first, const Answer& second, bool final = false) {
    for (const Answer& answer : {first, second}) {
      nodes_.push_back(
          std::make_unique<fake::Node>(loop_, [this, answer, name = nodes_.size() + 1](const Request& request) {
            heard_ += fmt::format("n{}:{} ", name, request.front());
            return answer(request);
          }));
    }
    const std::vector<Host> hosts = fake::hosts_of({nodes_[0].get(), nodes_[1].get()});
    const std::filesystem::path file = scratch_.path() / "store.toml";
    std::ofstream(file) << "workloads = ['register']\nnode = {command = ['true']}\n[client]\nprotocol = 'redis'\n"
                        << more_;
    const auto system = make_system(file.string(), "");
    const auto workload = workloads::make_workload("register", {.registers = workloads::Registers::kPlain});
    const auto recorder = fake::make_recorder(scratch_, loop_);
    DrawnOperations operations(*workload, {.clients = 1, .nodes = 2, .rate = 1, .seed = 1});
    ClusterSettings cluster;
    cluster.request_timeout = std::chrono::seconds(10);
    const auto connector = (*system)->connector(loop_, hosts, cluster);
    Clients clients(loop_, *connector, **system, hosts, *workload, operations, *recorder,
                    {.concurrency = 1, .cluster = cluster});
    if (final) {
      clients.final_reads({"k"});
    } else {
      clients.start();
      clients.stop();
    }
    EXPECT_TRUE(loop_.run_until([&] { return clients.idle(); }, SteadyClock::now() + std::chrono::seconds(30)));
    return recorder->settled().events.at(1);
  }

  static Answer says(const std::string& reply) {
    return [reply](const Request&) { return reply; };
  }
  Answer sends_to(const char* code, size_t node) const {
    return [this, code, node](const Request&) { return to_node(code, node); };
  }

  EventLoop loop_;
  fake::Scratch scratch_;
  std::vector<std::unique_ptr<fake::Node>> nodes_;
  std::string heard_;  // the commands that the nodes have received
  std::string more_;   // extra lines for the [client] section of the target file
};

TEST_F(Redirects, MayNameTheNode) {
  const checkers::Event done = outcome(says("-MOVED 1 n2:6379\r\n"), says("+OK\r\n"));
  EXPECT_EQ(done.type, checkers::EventType::kOk);
  EXPECT_EQ(done.fields["node"].string(), "n2");
}

TEST_F(Redirects, MovedIsFollowed) {
  const checkers::Event done = outcome(sends_to("MOVED", 1), says("+OK\r\n"));
  EXPECT_EQ(done.type, checkers::EventType::kOk);
  EXPECT_EQ(done.fields["node"].string(), "n2");
  EXPECT_EQ(done.fields["attempts"].list().at(0)["outcome"].string(), "fail");
  EXPECT_EQ(heard_, "n1:SET n2:SET ");
}

TEST_F(Redirects, AskIsFollowedWithAsking) {
  EXPECT_EQ(outcome(sends_to("ASK", 1), says("+OK\r\n")).type, checkers::EventType::kOk);
  EXPECT_EQ(heard_, "n1:SET n2:ASKING n2:SET ");
}

TEST_F(Redirects, AWriteThatGetsNoAnswerAfterARedirectMayHaveHappened) {
  EXPECT_EQ(outcome(sends_to("MOVED", 1), says(fake::kHangUp)).type, checkers::EventType::kInfo);
}

TEST_F(Redirects, AWriteHasNotHappenedIfOnlyAskingWasSent) {
  EXPECT_EQ(outcome(sends_to("ASK", 1), says(fake::kHangUp)).type, checkers::EventType::kFail);
  EXPECT_EQ(heard_, "n1:SET n2:ASKING ");
}

TEST_F(Redirects, ACircleEnds) {
  const checkers::Event done = outcome(sends_to("MOVED", 1), sends_to("MOVED", 0));
  EXPECT_EQ(done.type, checkers::EventType::kFail);
  EXPECT_TRUE(done.fields["error"].string().ends_with("too many redirects"));
  EXPECT_EQ(heard_, "n1:SET n2:SET n1:SET n2:SET n1:SET n2:SET ");
}

TEST_F(Redirects, LeadOnlyToNodesOfTheRun) {
  const fake::Node outsider(loop_, says("+OK\r\n"));
  const checkers::Event done =
      outcome(says(fmt::format("-MOVED 7 127.0.0.1:{}\r\n", outsider.port())), says("+OK\r\n"));
  EXPECT_EQ(done.type, checkers::EventType::kFail);
  EXPECT_TRUE(done.fields["error"].string().ends_with("is not a node of this run"));
  EXPECT_EQ(outsider.requests(), 0);
}

TEST_F(Redirects, AreNotFollowedUnlessTheyAreDefiniteErrors) {
  more_ = "definite_errors = []";
  EXPECT_EQ(outcome(sends_to("MOVED", 1), says("+OK\r\n")).type, checkers::EventType::kInfo);
  EXPECT_EQ(heard_, "n1:SET ");
}

TEST_F(Redirects, AFinalReadKeepsTheNodeThatItWasSentTo) {
  const checkers::Event done = outcome(sends_to("MOVED", 1), says("$1\r\nv\r\n"), true);
  EXPECT_EQ(done.type, checkers::EventType::kOk);
  EXPECT_EQ(done.fields["node"].string(), "n1");
}

}  // namespace
}  // namespace harness
