// The model test of the client interface. One client sends generated pipelines (plan.h) to a cluster, whose nodes are
// killed, restarted, backed up and restored in between. Every reply must be that of a sequential model (model.h). It
// must also be that of a real redis-server, wherever Redis has the command and commands.md names no difference.
//
// DYNAMOCS_SEED=s generates other sequences, and DYNAMOCS_SEEDS=n generates n of them.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <hiredis/hiredis.h>

#include <algorithm>
#include <cstdlib>
#include <numeric>
#include <regex>
#include <sstream>

#include "node/wire/command.h"
#include "node/wire/resp.h"
#include "tests/node/model/client.h"
#include "tests/node/runtime/redis_server.h"

namespace node::model {
namespace {

std::string printable(std::string_view bytes) {
  constexpr size_t kShown = 200;
  std::string text;
  for (const char c : bytes.substr(0, kShown)) {
    text += c >= ' ' && c <= '~' ? std::string(1, c) : fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
  }
  return bytes.size() > kShown ? fmt::format("{}... ({} bytes)", text, bytes.size()) : text;
}

std::string printed(const Answer& answer) { return printable((std::ostringstream() << answer).str()); }

std::string printed(const Words& words) {
  std::string line;
  for (const std::string& word : words) line += " " + printable(word);
  return line;
}

// What the sequences of one test have done.
struct Coverage {
  std::set<std::string> accepted;  // commands, alone and with each of their options: "VPUT", "VPUT CTX"
  size_t compared_with_redis = 0;
};

// Runs one plan. A wrong reply fails the RapidCheck property, with everything that was sent until then.
class Trial {
 public:
  Trial(const Plan& plan, Store& store, Hiredis& redis, Coverage& coverage)
      : plan_(plan), store_(store), redis_(redis), coverage_(coverage), client_(std::in_place, plan, store) {
    redis_.ask({{"FLUSHALL"}});
    for (const Step& step : plan.steps) take(step);
    take({.kind = Step::Kind::kRestartAll, .calls = {}});
    std::vector<Call> reads;
    for (size_t key = 0; key < plan.keys.size(); ++key) {
      for (const Form& form : forms()) {
        const bool fits = form.type == Type::kNone || form.type == model_.type_of(client_->keys()[key]);
        if (fits && !form.writes) reads.push_back({&form, key, {}, {}});
      }
    }
    take({.calls = reads});
  }

 private:
  static constexpr int kOldImage = -1;  // in place of a node

  void take(const Step& step) {
    const int node = step.node % store_.nodes();
    std::vector<int> all(static_cast<size_t>(store_.nodes()));
    std::iota(all.begin(), all.end(), 0);
    switch (step.kind) {
      case Step::Kind::kPipeline:
        return send(node, requests_of(step.calls));
      case Step::Kind::kHangUp:
        return abandon(node, requests_of(without_ids(step.calls)));
      case Step::Kind::kTwoSets:
        return set_twice(node);
      case Step::Kind::kKill:
        note(fmt::format("n{} dies", node + 1));
        return store_.kill_for_long(node);
      case Step::Kind::kOldImage:
        note("n1 restarts on an old image of its disk, if the cluster has grown");
        return send(kOldImage, requests_of(in_mode_lin(step.calls)));
      case Step::Kind::kRestart:
        note(fmt::format("n{} restarts", node + 1));
        return store_.restart({node});
      case Step::Kind::kRestartAll:
        note("all nodes restart");
        return store_.restart(all);
      case Step::Kind::kSnapshot:
        return take_snapshot();
      case Step::Kind::kRebuild:
        note("all nodes are replaced by empty ones");
        store_.replace();
        model_ = snapshot_.model;
        if (client_at_snapshot_) client_.emplace(*client_at_snapshot_);
        for (const std::string& key : client_->keys()) redis_.ask(model_.copy_to_redis(key));
        // The restore must not undo these writes. Their replies still depend on the empty cluster.
        abandon(node, requests_of(in_mode_lin(step.calls)));
        [[fallthrough]];
      case Step::Kind::kRestore:
        return restore(node);
    }
  }

  std::vector<Request> requests_of(const std::vector<Call>& calls) {
    std::vector<Request> requests;
    for (const Call& call : calls) {
      for (int i = 0; i < call.times; ++i) requests.push_back(client_->request(call, model_, snapshot_));
    }
    return requests;
  }

  static std::vector<Call> without_ids(std::vector<Call> calls) {
    for (Call& call : calls) call.options.erase("ID");
    return calls;
  }

  // The calls in MODE lin on the keys that are meant for it, without their options.
  std::vector<Call> in_mode_lin(std::vector<Call> calls) const {
    std::erase_if(calls, [this](const Call& call) {
      return call.form->type != Type::kLinear || plan_.keys[call.key].type != Type::kLinear;
    });
    for (Call& call : calls) call.options.clear();
    return calls;
  }

  void abandon(int node, const std::vector<Request>& requests) {
    note(fmt::format("a client sends a pipeline to n{}, and hangs up:", node + 1));
    std::vector<Words> sent;
    for (const Request& request : requests) {
      if (request.redis_words.empty()) continue;  // the model would need its reply
      sent.push_back(request.words);
      note("    " + printed(request.words));
      model_.execute(request, {});
    }
    store_.abandon(node, sent);
    for (const std::string& key : client_->keys()) redis_.ask(model_.copy_to_redis(key));
  }

  void set_twice(int node) {
    const std::string key = "twice " + std::to_string(transcript_.size());
    note(fmt::format("n{} sets {} to old, and then the next node sets it to new", node + 1, key));
    const auto with_options = [this](Words words) {
      for (const std::string& option : store_.last_options()) words.push_back(option);
      return words;
    };
    store_.ask_in_turn(node, with_options({"SET", key, "old"}), with_options({"SET", key, "new"}));
    const Answer read = store_.ask(node, {with_options({"GET", key})}).front();
    if (read.text != "new") fail("GET replies " + printed(read));
  }

  void take_snapshot() {
    note("a snapshot is taken");
    snapshot_ = {"", {}, model_};
    client_at_snapshot_.emplace(*client_);
    for (int node = 0; node < store_.nodes(); ++node) {
      std::string cursor = "0";
      do {
        const Answer page = store_.ask(node, {{"SNAPSHOT", "0", "16383", cursor}}).front();
        if (page.elements.size() != 3 || !page.elements[2].elements.empty()) fail("SNAPSHOT replies " + printed(page));
        cursor = page.elements[0].text;
        snapshot_.bytes += page.elements[1].text;
      } while (cursor != "0");
    }
    resp::RespReader reader;
    reader.feed(snapshot_.bytes);
    std::string error;
    for (Words words; reader.next(words, error) == resp::RespReader::Result::kRequest;) {
      std::vector<Words>& known = snapshot_.requests[words.at(1)];
      if (std::ranges::none_of(known, [&](const Words& each) { return each[2] == words[2]; })) known.push_back(words);
    }
    if (!error.empty()) fail("the snapshot cannot be sent to a node: " + error);
  }

  void restore(int node) {
    std::vector<Request> requests;
    for (const auto& [key, parts] : snapshot_.requests) {
      for (const Words& words : parts) {
        Request& request = requests.emplace_back();
        request.form = &*std::ranges::find(forms(), "RESTORE", &Form::name);
        request.key = key;
        request.restores = snapshot_.model.type_of(key);
        request.words = words;
        for (const std::string& option : store_.last_options()) request.words.push_back(option);
      }
    }
    send(node, requests);
  }

  void send(int node, const std::vector<Request>& requests) {
    if (requests.empty()) return;
    note(fmt::format("a pipeline goes to n{}:", std::max(node, 0) + 1));
    std::vector<Words> ours, theirs;
    for (const Request& request : requests) ours.push_back(request.words);
    const std::vector<Answer> answers = node == kOldImage ? store_.ask_old_image(ours) : store_.ask(node, ours);
    for (size_t i = 0; i < requests.size(); ++i)
      note(fmt::format("{:4}{} -> {}", i + 1, printed(ours[i]), printed(answers[i])));
    std::vector<std::pair<size_t, size_t>> compared;  // places in `answers` and in `theirs`
    for (size_t i = 0; i < requests.size(); ++i) {
      const Request& request = requests[i];
      const bool has_one_home = request.id && request.form->type == Type::kLinear;
      if (answers[i].is("UNAVAIL") && (node == kOldImage || (has_one_home && store_.is_degraded()))) continue;
      check(request, answers[i], i + 1);
      if (answers[i].error()) continue;  // nothing has happened, and the model has checked the reason
      if (!request.redis_words.empty() && !(request.form->name == "GET" && model_.has_siblings(request.key))) {
        compared.emplace_back(i, theirs.size());
        theirs.push_back(request.redis_words);
      } else if (request.form->writes) {
        for (Words& words : model_.copy_to_redis(request.key)) theirs.push_back(std::move(words));
      }
    }
    std::vector<Answer> expected = redis_.ask(theirs);
    for (const auto& [our, their] : compared) {
      std::ranges::sort(expected[their].elements, {}, &Answer::text);  // Redis lists members in any order
      if (answers[our] != expected[their])
        fail(fmt::format("to request {} of that pipeline, Redis replies {}", our + 1, printed(expected[their])));
    }
    coverage_.compared_with_redis += compared.size();
  }

  void check(const Request& request, const Answer& answer, size_t number) {
    const Answer expected = model_.execute(request, answer);
    if (expected.error() ? !answer.is(expected.text) : answer != expected)
      fail(fmt::format("to request {} of that pipeline, the model replies {}", number, printed(expected)));
    if (answer.error()) return;
    coverage_.accepted.insert(request.words[0]);
    for (const std::string& word : request.words) {
      if (word.size() <= 8) coverage_.accepted.insert(request.words[0] + " " + to_upper(word));
    }
  }

  void note(const std::string& line) { transcript_ += line + "\n"; }
  void fail(const std::string& what) const { RC_FAIL("\n" + transcript_ + "But " + what); }

  const Plan& plan_;
  Store& store_;
  Hiredis& redis_;
  Coverage& coverage_;
  Model model_;
  Snapshot snapshot_;
  std::optional<Client> client_, client_at_snapshot_;
  std::string transcript_;
};

uint64_t from_environment(const char* name, uint64_t usual) {
  const char* text = std::getenv(name);
  return text == nullptr ? usual : std::stoull(text);
}

struct ClientModel : testing::Test {
  using MakeStore = std::function<std::unique_ptr<Store>(const Plan&)>;
  static MakeStore simulated(Bug bug = Bug::kNone) {
    return [bug](const Plan& plan) { return simulated_store(plan.seed, bug); };
  }
  static MakeStore real() {
    return [](const Plan&) { return real_store(); };
  }

  // Returns the smallest failure that it finds, or "".
  std::string search(uint64_t sequences, const MakeStore& make, bool shrinks = true) {
    server.ask("PING");
    Hiredis redis(redisConnectUnix(server.address().path.c_str()));
    rc::detail::TestParams parameters;
    parameters.seed = from_environment("DYNAMOCS_SEED", 1);
    parameters.maxSuccess = static_cast<int>(from_environment("DYNAMOCS_SEEDS", sequences));
    parameters.disableShrinking = !shrinks;
    const auto property = [&] {
      const Plan plan = *plans();
      const Trial trial(plan, *make(plan), redis, coverage);
    };
    const rc::detail::TestResult result = rc::detail::checkTestable(property, rc::detail::TestMetadata(), parameters);
    std::ostringstream failure;
    if (!result.is<rc::detail::SuccessResult>()) rc::detail::printResultMessage(result, failure);
    return failure.str();
  }

  RedisServer server{""};
  Coverage coverage;
};

TEST_F(ClientModel, SimulatedNodesReplyToEveryCommandAndOptionAsRedisAndTheModelDo) {
  const std::string failure = search(700, simulated());
  ASSERT_TRUE(failure.empty()) << failure;
  EXPECT_GT(coverage.compared_with_redis, 1000u);
  const std::regex option(R"( \[?([A-Z]+))");
  for (const CommandForm& command : data_commands()) {
    const std::string name = command.name, usage = command.usage + std::string(" R W MODE TIMEOUT TABLE");
    EXPECT_TRUE(coverage.accepted.contains(name)) << name << " is missing in plan.cc";
    for (std::sregex_iterator each(usage.begin(), usage.end(), option); each != std::sregex_iterator(); ++each) {
      EXPECT_TRUE(coverage.accepted.contains(name + " " + each->str(1))) << name << " never had " << each->str(1);
    }
  }
}

TEST_F(ClientModel, FindsPlantedBugs) {
  for (const Bug bug : {Bug::kBeginEarly, Bug::kBuildOnDisk, Bug::kDoubleIncrement}) {
    EXPECT_NE(search(1000, simulated(bug), false).find("the model replies"), std::string::npos)
        << static_cast<int>(bug);
  }
}

TEST_F(ClientModel, SLOW_RealNodesReplyAsRedisAndTheModelDo) {
  const std::string failure = search(8, real(), false);
  EXPECT_TRUE(failure.empty()) << failure;
}

TEST_F(ClientModel, LONG_SimulatedNodes) {
  const std::string failure = search(100'000, simulated());
  EXPECT_TRUE(failure.empty()) << failure;
}

TEST_F(ClientModel, LONG_RealNodes) {
  const std::string failure = search(150, real());
  EXPECT_TRUE(failure.empty()) << failure;
}

}  // namespace
}  // namespace node::model
