#include "harness/systems/program/target_file.h"

#include <gtest/gtest.h>

#include <fstream>

#include "harness/systems/all.h"
#include "harness/systems/program/json_script.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

class TargetFileTest : public testing::Test {
 protected:
  TargetFileTest() : file_(fs::path(testing::TempDir()) / ("store-" + std::to_string(::getpid()) + ".toml")) {}
  ~TargetFileTest() override { fs::remove(file_); }

  std::expected<TargetFile, std::string> read(const std::string& text) const {
    std::ofstream(file_, std::ios::binary) << text;
    return read_target_file(file_);
  }
  // The error for a file with this text, without the file's name.
  std::string error_of(const std::string& text) const {
    const auto target = read(text);
    return target ? "no error" : target.error().substr(file_.string().size() + 2);
  }

  const fs::path file_;
};

constexpr const char* kWhole = R"(
workloads = ["set"]
[node]
command = ["run", "{name}"]
[client]
command = ["speak"]
)";

TEST_F(TargetFileTest, SaysWhatAStoreIsAndHowItIsStarted) {
  const auto target = read("promises = \"linearizable\"\nsurvives = 'nothing'\nnodes = 5" + std::string(kWhole));
  ASSERT_TRUE(target) << target.error();
  EXPECT_EQ(target->name, file_.stem());
  EXPECT_EQ(target->nodes, 5);
  EXPECT_TRUE(target->promises.at("set").linearizable());
  EXPECT_FALSE(target->settings.survives_kill());
  EXPECT_EQ(target->node, (std::vector<std::string>{"run", "{name}"}));
}

TEST_F(TargetFileTest, ASecondProgramAndWhatMakesAClusterAreOptional) {
  const auto plain = read(kWhole);
  ASSERT_TRUE(plain) << plain.error();
  EXPECT_TRUE(plain->sidecar.empty() && plain->initialise.empty() && plain->user.empty() && !plain->one_by_one);
  const auto target = read("user = \"nobody\"\nstart = \"one-by-one\"\nstart_seconds = 90" + std::string(kWhole) +
                           "[sidecar]\ncommand = [\"watch\"]\n[initialise]\ncommand = [\"join\"]");
  ASSERT_TRUE(target) << target.error();
  EXPECT_EQ(target->sidecar, std::vector<std::string>{"watch"});
  EXPECT_EQ(target->initialise, std::vector<std::string>{"join"});
  EXPECT_EQ(target->user, "nobody");
  EXPECT_TRUE(target->one_by_one);
  EXPECT_EQ(target->start_seconds, 90);
}

TEST_F(TargetFileTest, RefusesQuorumsThatContradictThePromises) {
  const auto error = [this](const std::string& first) { return error_of(first + kWhole); };
  EXPECT_EQ(error("replicas = 3\npromises = 'read-after-write'"), "no error");
  EXPECT_EQ(error("read_quorum = 1"),
            "line 1: read_quorum: this field also needs replicas, the number of copies of each key");
  EXPECT_EQ(error("replicas = 3\nread_quorum = 1\npromises = 'read-after-write'"),
            "line 3: promises: read-after-write needs R+W > N, but R=1, W=2 and N=3");
  EXPECT_EQ(error("replicas = 3\nread_quorum = 1\npromises = 'linearizable'"),
            "line 2: read_quorum: linearizable needs majority quorums, 2 of 3");
  EXPECT_EQ(error("replicas = 3\nsurvives_lost_disks = 2"),
            "line 2: survives_lost_disks: the value must be less than write_quorum, which is 2");
  EXPECT_EQ(error("repair_seconds = 1"), "repair_seconds needs dumps = true in [client]");
}

constexpr const char* kWithoutClient = "workloads = [\"register\"]\nnode = {command = [\"run\"]}\n[client]\n";

TEST_F(TargetFileTest, AStoreWithAProtocolNeedsRequestsInsteadOfAProgram) {
  const auto redis = read(kWithoutClient + std::string("protocol = \"redis\""));
  ASSERT_TRUE(redis) << redis.error();
  EXPECT_EQ(redis->requests.data.at(DataType::kRegister).templates.at("read"), "GET {key}");
  const auto http = read(kWithoutClient + std::string("protocol = \"http\"\n[client.register]\nread = \"GET /{key}\"\n"
                                                      "write = \"PUT /{key} {value}\"\nvalue = \"a.b\""));
  ASSERT_TRUE(http) << http.error();
  EXPECT_EQ(http->requests.data.at(DataType::kRegister).value, "a.b");
}

TEST_F(TargetFileTest, SaysWhichRequestIsWrongOrMissing) {
  const auto error = [this](const std::string& client) { return error_of(kWithoutClient + client); };
  EXPECT_EQ(error(""),
            "[client] command is missing: give the program that talks to the nodes, or set protocol to http or redis");
  EXPECT_EQ(error("protocol = \"http\""),
            "[client.register] read is missing: give the request for this operation, as in \"GET /{key}\"");
  EXPECT_EQ(error("protocol = \"redis\"\nregister = {write = \"SET {key}\"}"),
            "line 5: client.register.write: the request must contain {value}");
  EXPECT_EQ(error("protocol = \"redis\"\nregister = {add = \"SET {key}\"}"),
            "line 5: unknown field client.register.add: choose from value, swapped, mismatch, read, write");
  EXPECT_EQ(error("command = [\"speak\"]\nprotocol = \"redis\""),
            "line 5: client.protocol: this field cannot be combined with a client command");
}

TEST_F(TargetFileTest, SaysWhichErrorsAreDefinite) {
  const std::string redis = kWithoutClient + std::string("protocol = 'redis'\n");
  EXPECT_FALSE(read(redis)->requests.definite_errors.empty());
  EXPECT_TRUE(read(redis + "definite_errors = []")->requests.definite_errors.empty());
  const auto is_definite = [&](const std::string& more, const char* error) {
    return std::ranges::count(read(redis + more)->requests.definite_errors, error) == 1;
  };
  EXPECT_TRUE(is_definite("", "WRONGTYPE"));
  for (const std::string command : {"EVAL", "evalsha", "FCALL"}) {
    const std::string script = "register.write = '" + command + " store 1 {key} {value}'\n";
    EXPECT_FALSE(is_definite(script, "WRONGTYPE")) << "a script may have written before it failed";
    EXPECT_TRUE(is_definite(script, "MOVED"));
    EXPECT_TRUE(is_definite(script + "definite_errors = ['WRONGTYPE']", "WRONGTYPE"));
  }
  EXPECT_EQ(read(redis + "definite_errors = ['NOLEADER']")->requests.definite_errors,
            std::vector<std::string>{"NOLEADER"});
  EXPECT_EQ(error_of(redis + "definite_errors = ['-MOVED']"),
            "line 5: client.definite_errors: expected the first words of an error without its \"-\", as in "
            "\"NOLEADER\", not \"-MOVED\"");
  EXPECT_EQ(error_of(kWithoutClient + std::string("protocol = 'http'\ndefinite_errors = [409, 200]")),
            "line 5: client.definite_errors: expected a status from 300 to 599, as in 409 or \"503 no leader\", not "
            "\"200\"");
  EXPECT_EQ(error_of(kWhole + std::string("definite_errors = []")),
            "line 7: client.definite_errors: this field applies only with a protocol: a client program reports failed "
            "operations itself");
}

TEST_F(TargetFileTest, LimitsTheTimeOfClientsAndTheMemoryOfNodes) {
  using std::chrono::milliseconds;
  const auto system = [this](const std::string& first, const std::string& last) {
    std::ofstream(file_) << first << "workloads = ['set']\nnode = {command = ['true']}\n[client]\nprotocol = 'redis'\n"
                         << last;
    return std::move(make_system(file_.string(), "").value());
  };
  EXPECT_EQ(system("", "")->traits().settings.request_timeout, milliseconds(1000));
  EXPECT_EQ(system("", "timeout_seconds = 3")->traits().settings.request_timeout, milliseconds(3000));
  EXPECT_EQ(system("", "timeout_seconds = 0.25")->traits().settings.request_timeout, milliseconds(250));
  for (const char* wrong : {"0", "61", "nan", "'1s'", "true"}) {
    EXPECT_EQ(error_of(kWhole + std::string("timeout_seconds = ") + wrong),
              "line 7: client.timeout_seconds: expected a number of seconds from 0.01 to 60");
  }
  EXPECT_EQ(system("", "")->traits().settings.limits.memory_mb, 0);
  EXPECT_EQ(system("memory_mb = 512\n", "")->traits().settings.limits.memory_mb, 512);
  EXPECT_EQ(error_of("memory_mb = -1"), "line 1: memory_mb: expected a whole number from 0 to 1048576");
}

TEST_F(TargetFileTest, KeysHaveALimitedNumberOfParts) {
  const std::string too_many =
      "line 2: keys have too many parts: a file may have 2000 dots outside strings and comments";
  for (const char* part : {".a", R"(."=#")", R"(."\"")", R"(.'\')"}) {
    std::string key = "a";
    for (int i = 1; i < 100'000; ++i) key += part;
    EXPECT_EQ(error_of("x = '''a''''\n" + key + " = 1"), too_many) << part;
    EXPECT_EQ(error_of("# it's\n[" + key + "]"), too_many) << part;
  }
  const std::string dots(3'000, '.');
  EXPECT_EQ(error_of("# " + dots + "\nmemory_mb = '" + dots + "'"),
            "line 2: memory_mb: expected a whole number from 0 to 1048576");
}

TEST_F(TargetFileTest, IsReadAsEditorsSaveIt) {
  std::string with_returns = "\xEF\xBB\xBF";
  for (const char c : std::string(kWhole)) with_returns += c == '\n' ? std::string("\r\n") : std::string(1, c);
  EXPECT_TRUE(read(with_returns));
}

TEST_F(TargetFileTest, TransactionsArePromisedAnIsolation) {
  const std::string transactions = "workloads = ['append']" + std::string(kWhole).substr(20);
  EXPECT_EQ(error_of(transactions), "promises: append needs a transaction isolation level, such as \"serializable\"");
  const auto snapshots = read("promises = 'snapshot-isolation'\n" + transactions);
  ASSERT_TRUE(snapshots) << snapshots.error();
  EXPECT_EQ(snapshots->promises.at("append").isolation, "snapshot-isolation");
  EXPECT_FALSE(snapshots->promises.at("append").linearizable());
  for (const std::string promise : {"linearizable", "strict-serializable"}) {
    const auto strict = read("promises = '" + promise + "'\n" + transactions);
    ASSERT_TRUE(strict) << strict.error();
    EXPECT_EQ(strict->promises.at("append").isolation, "strict-serializable");
    EXPECT_TRUE(strict->promises.at("append").linearizable());
  }
}

TEST_F(TargetFileTest, EachWorkloadMayHaveAPromiseOfItsOwn) {
  const std::string rest =
      "workloads = ['register', 'append', 'g-set']\nnode = {command = ['true']}\n"
      "client = {command = ['true', '{peers:IP}']}\n[promises]\n";
  std::ofstream(file_) << rest << "register = 'linearizable'\nappend = 'snapshot-isolation'";
  const auto system = make_system(file_.string(), "");
  ASSERT_TRUE(system) << system.error();
  EXPECT_EQ((*system)->settings_for("register").declared.order, Order::kLinearizable);
  EXPECT_EQ((*system)->settings_for("append").isolation, "snapshot-isolation");
  EXPECT_EQ((*system)->settings_for("txn-list-append").isolation, "snapshot-isolation");
  EXPECT_EQ((*system)->settings_for("g-set").declared.order, Order::kEventual);
  EXPECT_TRUE((*system)->check({}, "g-set", 3));
  EXPECT_EQ((*system)->check({}, "set", 3).error(),
            "workload set is not supported: " + file_.stem().string() + " supports register, append, g-set");
  EXPECT_EQ(error_of(rest + "lock = 'eventual'"),
            "line 5: unknown field promises.lock: choose from register, append, g-set");
  EXPECT_TRUE(
      error_of(rest + "register = 'fast'").starts_with("line 5: promises.register: expected one of eventual, "));
  EXPECT_EQ(error_of(rest), "promises: append needs a transaction isolation level, such as \"serializable\"");
}

TEST_F(TargetFileTest, AVariantOfAWorkloadHasItsRequestsInTheSectionOfItsData) {
  const std::string http = "node = {command = ['run']}\n[client]\nprotocol = 'http'\n";
  EXPECT_EQ(error_of("workloads = ['g-set']\n" + http + "set = {read = 'GET /{key}', add = 'PUT /{key}/{value}'}"),
            "no error");
  EXPECT_EQ(error_of("workloads = ['register', 'lin-kv']\n" + http +
                     "register = {read = 'GET /{key}', write = 'PUT /{key} {value}'}"),
            "[client.register] cas is missing: give the request for this operation, as in \"PUT /{key}?was={expected} "
            "{value}\"");
}

TEST_F(TargetFileTest, ErrorsNameTheLineAndWhatWasExpected) {
  EXPECT_EQ(error_of("workloads = [\"set\"]"), "[node] command is missing: give the command that starts a node");
  EXPECT_EQ(error_of("nodes = 70"), "line 1: nodes: expected a whole number from 1 to 50");
  EXPECT_EQ(error_of("\npromises = \"all\""),
            "line 2: promises: expected one of eventual, linearizable, read-after-write, strict-serializable, "
            "strong-session-serializable, serializable, strong-snapshot-isolation, strong-session-snapshot-isolation, "
            "snapshot-isolation, repeatable-read, consistent-view, strong-read-committed, "
            "strong-session-read-committed, read-committed, strong-read-uncommitted, strong-session-read-uncommitted, "
            "read-uncommitted, not \"all\"");
  EXPECT_EQ(error_of("workloads = [\"tree\"]" + std::string(kWhole).substr(20)),
            "line 1: workloads: \"tree\" is not one of cart, counter, register, register-delete, set, g-set, lin-kv, "
            "echo, unique-ids, lock, queue, append, txn-register, bank, log, watch, custom");
  EXPECT_EQ(error_of("[node]\ncomand = [\"a\"]"),
            "line 2: unknown field node.comand: did you mean command? Otherwise choose from command, image, "
            "entrypoint, data, port, workdir, mounts");
  EXPECT_EQ(error_of("node = \"a\""), "line 1: node: expected a section [node]");
  EXPECT_EQ(error_of("name = ").substr(0, 7), "line 1:");
  EXPECT_EQ(error_of("[needs]\n\"/no/where\" = \"some-package\""),
            "line 2: needs./no/where: not there: install the package some-package");
  EXPECT_EQ(error_of("[needs]\nno-program = \"some-package\""),
            "line 2: needs.no-program: not on PATH: install the package some-package");
  EXPECT_EQ(read_target_file("/nowhere.toml").error(), "/nowhere.toml: cannot be read: No such file or directory");
}

TEST(Placeholders, AreFilledInAndOthersRefused) {
  const Placeholders values = {{{"ip", "10.0.0.1"}, {"port", "7001"}}};
  EXPECT_EQ(*fill_in({"a", "{ip}:{port}", "x{", "{ip}{ip}"}, values),
            (std::vector<std::string>{"a", "10.0.0.1:7001", "x{", "10.0.0.110.0.0.1"}));
  EXPECT_EQ(*fill_in({"${{HOME}:{port}", "x{{"}, values), (std::vector<std::string>{"${HOME}:7001", "x{{"}));
  EXPECT_EQ(fill_in({"{prot}"}, values).error(), "{prot} is not a placeholder: choose from ip, port");
  EXPECT_EQ(fill_in({"{peers}"}, values).error(), "{peers} is not a placeholder: choose from ip, port");
}

TEST(Placeholders, TellAllNodesInTheFormThatAStoreWants) {
  const Placeholders known = {{}, {{"n1", "10.0.0.1", "7001"}, {"n2", "10.0.0.2", "7002"}}};
  EXPECT_EQ(*fill_in({"{peers}", "--cluster={peers:NAME=http://IP:2380}"}, known),
            (std::vector<std::string>{"n1=10.0.0.1:7001,n2=10.0.0.2:7002",
                                      "--cluster=n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380"}));
  EXPECT_FALSE(fill_in({"{peersons}"}, known));
}

// ---- Requests to a client program, and the interpretation of its answers.

workloads::Operation a_write() {
  workloads::Operation operation;
  operation.kind = workloads::Operation::Kind::kRegister;
  operation.f = "write";
  operation.key = "r:1";
  operation.value = "\"quoted\"";
  return operation;
}

Reply line(std::string text) {
  Reply reply;
  reply.kind = Reply::Kind::kString;
  reply.text = std::move(text);
  return reply;
}

checkers::EventType outcome_of(const std::string& answer) {
  const auto script = json_script(a_write());
  EXPECT_EQ(script->request(), Request{R"({"f":"write","key":"r:1","value":"\"quoted\""})"});
  const auto completion = script->on_reply(line(answer));
  return completion ? completion->outcome : checkers::EventType::kInvoke;
}

TEST(JsonScript, WhatIsNoClearAnswerMayHaveHappened) {
  using checkers::EventType;
  EXPECT_EQ(outcome_of(R"({"type":"ok"})"), EventType::kOk);
  EXPECT_EQ(outcome_of(R"({"type":"fail","error":"full"})"), EventType::kFail);
  EXPECT_EQ(outcome_of(R"({"type":"info"})"), EventType::kInfo);
  EXPECT_EQ(outcome_of("ok"), EventType::kInfo);
  EXPECT_EQ(outcome_of(R"({"type":"done"})"), EventType::kInfo);
  EXPECT_EQ(outcome_of(""), EventType::kInfo);
}

workloads::Operation a_transaction(checkers::List steps) {
  workloads::Operation operation;
  operation.kind = workloads::Operation::Kind::kAppend;
  operation.f = "txn";
  operation.value = std::move(steps);
  return operation;
}

TEST(JsonScript, ATransactionIsAnsweredStepByStep) {
  using checkers::EventType;
  using checkers::List;
  const workloads::Operation operation = a_transaction({List{"r", 1, {}}, List{"append", 2, 5}});
  const auto answered = [&operation](const std::string& steps) {
    const auto script = json_script(operation);
    EXPECT_EQ(script->request(), Request{R"({"f":"txn","on":"lists","value":[["r",1,null],["append",2,5]]})"});
    return *script->on_reply(line(R"({"type":"ok","value":)" + steps + "}"));
  };
  const Completion done = answered(R"([["r",1,[3,4]],["append",2,5]])");
  EXPECT_EQ(done.outcome, EventType::kOk);
  EXPECT_EQ(to_json(done.value), R"([["r",1,[3,4]],["append",2,5]])");
  for (const char* other : {"null", "7", R"([["r",1,[3]]])", R"([["r",2,[3]],["append",2,5]])",
                            R"([["r",1,[3]],["append",2,6]])", R"([["r",1,3],["append",2,5]])",
                            R"([["r",1,["x"]],["append",2,5]])", R"([["r",1],["append",2,5]])", R"([1,2])"}) {
    const Completion unknown = answered(other);
    EXPECT_EQ(unknown.outcome, EventType::kInfo) << other;
    EXPECT_EQ(to_json(unknown.value), to_json(operation.value)) << "a call's steps count";
  }
}

TEST(JsonScript, ATransactionThatOnlyReadsHasNoEffect) {
  using checkers::List;
  const auto lost = [](const List& step) {
    const auto script = json_script(a_transaction({List{"r", 1, {}}, step}));
    script->request();
    return script->on_loss(Script::Loss::kNoAnswer, "late")->outcome;
  };
  EXPECT_EQ(lost(List{"r", 2, {}}), checkers::EventType::kFail);
  EXPECT_EQ(lost(List{"append", 2, 1}), checkers::EventType::kInfo);
}

TEST(JsonScript, AnIncrementThatANodeKnowsAgainIsSentToOthersUnderItsId) {
  using checkers::EventType;
  workloads::Operation add;
  add.kind = workloads::Operation::Kind::kCounter;
  add.f = "add";
  add.key = "counter";
  add.value = 3;
  add.session = "s4";
  add.seq = 7;
  const auto once = json_script(add);
  EXPECT_EQ(once->request(), Request{R"({"f":"add","key":"counter","value":3})"});
  EXPECT_EQ(once->on_loss(Script::Loss::kNoAnswer, "late")->outcome, EventType::kInfo);

  add.retried = true;
  const auto script = json_script(add);
  const Request request{R"({"f":"add","key":"counter","value":3,"request_id":"s4.7"})"};
  EXPECT_EQ(script->request(), request);
  EXPECT_FALSE(script->on_loss(Script::Loss::kNoAnswer, "late"));
  EXPECT_EQ(script->request(), request);
  // The retry is refused, but the earlier attempt may still have taken effect.
  EXPECT_FALSE(script->on_reply(line(R"({"type":"fail","error":"busy"})")));
  EXPECT_TRUE(script->new_attempt());
  EXPECT_EQ(script->request(), request);
  EXPECT_EQ(script->on_loss(Script::Loss::kNoAnswer, "late")->outcome, EventType::kInfo);
}

TEST(JsonScript, ANodeThatRefusesIsThere) {
  EXPECT_TRUE(is_alive(line(R"({"type":"ok","value":null})")));
  EXPECT_TRUE(is_alive(line(R"({"type":"fail","refused":true})")));
  EXPECT_FALSE(is_alive(line(R"({"type":"fail","error":"not connected"})")));
  EXPECT_FALSE(is_alive(line("garbage")));
}

TEST(JsonScript, AReadThatShowsAnotherKindOfValueHasToldNothing) {
  workloads::Operation read = a_write();
  read.f = "read";
  const auto answered = [&read](const std::string& answer) {
    const auto script = json_script(read);
    script->request();
    return *script->on_reply(line(answer));
  };
  EXPECT_EQ(to_json(answered(R"({"type":"ok","value":"a"})").value), R"(["a"])");
  EXPECT_EQ(to_json(answered(R"({"type":"ok"})").value), "[]");
  const Completion wrong = answered(R"({"type":"ok","value":[7]})");
  EXPECT_NE(wrong.outcome, checkers::EventType::kOk);
  EXPECT_NE(wrong.fields["error"].string().find("expected a string or null, got [7]"), std::string::npos);
}

}  // namespace
}  // namespace harness
