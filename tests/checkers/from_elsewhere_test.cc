// Tests histories imported from Jepsen, Maelstrom, Knossos and Elle, which do not state their data type. The checkers
// must either infer the right type or give no verdict. If they need a command-line option, the result must name it.
#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

#include "checkers/history_file.h"
#include "checkers/verdict.h"

namespace checkers {
namespace {

struct Brought {
  std::string name;
  std::string verdict;
  std::string says;  // text expected in a checker's summary, or in the explanation of the inferred data type
  std::string text;
  CheckOptions how = {};
};

// The EDN of an operation that completes at once: its `f`, its argument and its result.
std::string done(int process, const std::string& f, const std::string& asked, const std::string& answered,
                 const std::string& more = "") {
  const std::string end = ", :process " + std::to_string(process) + more + "}\n";
  return "{:type :invoke, :f :" + f + ", :value " + asked + end + "{:type :ok, :f :" + f + ", :value " + answered + end;
}
std::string done(int process, const std::string& f, const std::string& value) { return done(process, f, value, value); }

// The same as lines of history.txt.
std::string logged(int process, const std::string& f, const std::string& value) {
  const std::string name = std::to_string(process);
  return name + "\t:invoke\t:" + f + "\t" + (f == "read" ? "nil" : value) + "\n" + name + "\t:ok\t:" + f + "\t" +
         value + "\n";
}

const std::string kFinal = ", :final? true";

std::vector<Brought> reads_of_nil() {
  const std::string lost = done(0, "write", "3") + done(1, "read", "nil");
  const std::string early = done(1, "read", "nil") + done(0, "write", "3") + done(1, "read", "nil", "3");
  return {
      {"NilAfterAWriteInEdn", "invalid", "register", lost},
      {"NilAfterAWriteInHistoryTxt", "invalid", "register",
       "0\t:invoke\t:write\t3\n0\t:ok\t:write\t3\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\tnil\n"},
      {"NilAfterAWriteInJsonLines", "invalid", "register",
       R"({"type":"invoke","process":0,"f":"write","value":3}
{"type":"ok","process":0,"f":"write","value":3}
{"type":"invoke","process":1,"f":"read","value":null}
{"type":"ok","process":1,"f":"read","value":null}
)"},
      {"NilBeforeAnyWrite", "valid", "", early},
      {"NilIsWhatWasThereAtFirst", "valid", "", early, {.initial = Value(7)}},
      {"NilAfterAWriteFailsTheSlowerPromisesToo", "invalid", "", lost, {.only = {"regular"}}},
      {"NilAfterAWriteOfItsOwnSession",
       "invalid",
       "",
       done(0, "write", "3") + done(0, "read", "nil"),
       {.only = {"sessions"}}},
      {"AReadWithoutAnAnswerToldNothing", "unknown", "",
       done(0, "write", "3") + "{:type :invoke, :f :read, :value nil, :process 1}\n"
                               "{:type :info, :f :read, :value nil, :process 1}\n"
                               "{:type :invoke, :f :read, :value nil, :process 2}\n"},
      {"ATransactionReadsNilAfterAWrite", "invalid", "multi-register",
       done(0, "txn", "[[:w 4 10]]") + done(1, "txn", "[[:r 4 nil] [:w 5 20]]") +
           done(0, "txn", "[[:r 5 nil]]", "[[:r 5 20]]")},
      {"ATransactionReadsNilBeforeAnyWrite", "valid", "",
       done(0, "txn", "[[:r 4 nil] [:w 5 20]]") + done(1, "txn", "[[:w 4 10]]") +
           done(0, "txn", "[[:r 5 nil] [:r 4 nil]]", "[[:r 5 20] [:r 4 10]]")},
      {"NilIsTheInitialValueOfEachKey",
       "valid",
       "",
       done(0, "txn", "[[:r :x nil] [:r :y nil]]", "[[:r :x 1] [:r :y nil]]"),
       {.initial = Value(Map{{"x", 1}, {"y", 2}})}},
  };
}

std::vector<Brought> transactions() {
  const std::string forked = "[[:r 30 1] [:r 31 nil]]", other = "[[:r 30 nil] [:r 31 1]]",
                    both = "[[:r 30 1] [:r 31 1]]";
  const std::string asked = "[[:r 30 nil] [:r 31 nil]]";
  const std::string writes = done(0, "write", "[[:w 30 1]]") + done(1, "write", "[[:w 31 1]]");
  return {
      {"WriteSkew", "invalid", "multi-register",
       "{:type :invoke, :f :txn, :value [[:r 1 nil] [:w 2 7]], :process 0}\n"
       "{:type :invoke, :f :txn, :value [[:r 2 nil] [:w 1 8]], :process 1}\n"
       "{:type :ok, :f :txn, :value [[:r 1 nil] [:w 2 7]], :process 0}\n"
       "{:type :ok, :f :txn, :value [[:r 2 nil] [:w 1 8]], :process 1}\n"},
      {"AnInfoTransactionMayHaveItsReasonForAValue", "valid", "",
       done(0, "txn", "[[:w 1 7]]") +
           "{:type :invoke, :f :txn, :value [[:r 1 nil]], :process 1}\n"
           "{:type :info, :f :txn, :value :timeout, :process 1}\n" +
           done(0, "txn", "[[:r 1 nil]]", "[[:r 1 7]]")},
      {"ListAppend", "valid", "list-append",
       done(0, "txn", "[[:append 1 7]]") + done(0, "txn", "[[:r 1 nil]]", "[[:r 1 [7]]]")},
      {"ListAppendThatLostOne", "invalid", "list-append",
       done(0, "txn", "[[:append 1 7]]") + done(0, "txn", "[[:r 1 nil]]", "[[:r 1 nil]]")},
      {"ListAppendOfOneElementTwice", "unknown", "repeated-value",
       done(0, "txn", "[[:append 1 7]]") + done(0, "txn", "[[:append 1 7]]") +
           done(0, "txn", "[[:r 1 nil]]", "[[:r 1 [7 7]]]")},
      {"ListsBesideRegisters", "unknown", "not a step", done(0, "txn", "[[:append 1 7] [:w 2 8]]")},
      {"LongForkWithoutAFork", "valid", "multi-register",
       writes + done(2, "read", asked, forked) + done(3, "read", asked, both)},
      {"LongForkMayReadWhatIsOld", "valid", "serializable",
       writes + done(3, "read", asked, both) + done(2, "read", asked, forked)},
      {"LongForkWithAFork", "invalid", "serializable",
       writes + done(2, "read", asked, forked) + done(3, "read", asked, other)},
  };
}

std::vector<Brought> initial_values() {
  return {
      {"WhatNobodyWrote", "invalid", "--initial 0", done(0, "read", "nil", "0") + done(1, "write", "4")},
      {"WhatIsWrittenLater", "invalid", "--initial 0",
       done(0, "read", "nil", "0") + done(1, "write", "4") + done(2, "write", "0")},
      {"WhatIsBeingWritten", "invalid", "--initial 0",
       "{:type :invoke, :f :write, :value 0, :process 5}\n" + done(0, "read", "nil", "0") + done(1, "write", "4") +
           done(0, "read", "nil", "4") + "{:type :ok, :f :write, :value 0, :process 5}\n" +
           done(0, "read", "nil", "0") + done(1, "write", "4") + done(0, "read", "nil", "4")},
      {"WhatNobodyWroteToARegularRegister",
       "invalid",
       "--initial",
       done(0, "read", "nil", "0") + done(1, "write", "4"),
       {.only = {"regular"}}},
      {"WhatNobodyWroteAndSessionsSaw",
       "invalid",
       "--initial",
       done(0, "read", "nil", "0") + done(1, "write", "4"),
       {.only = {"causal"}}},
      {"WhatACompareAndSetFound", "invalid", "--initial 0", done(0, "cas", "[0 1]") + done(1, "read", "nil", "1")},
      {"ATextThatWasThere", "invalid", "--initial '\"a\"'",
       "{:type :invoke, :f :get, :key \"k\", :value nil, :process 0}\n"
       "{:type :ok, :f :get, :key \"k\", :value \"a\", :process 0}\n"
       "{:type :invoke, :f :put, :key \"k\", :value \"b\", :process 0}\n"},
      {"OfATransaction", "invalid", "--initial 0",
       done(0, "txn", "[[:r 1 nil] [:r 2 nil]]", "[[:r 1 0] [:r 2 0]]") + done(0, "txn", "[[:w 1 5]]")},
      {"ACounterThatStoodAtAHundred", "invalid", "--initial 100",
       done(0, "add", "3") + done(1, "read", "nil", "103") + done(0, "add", "4") + done(1, "read", "nil", "107")},
      {"ASetThatWasNotEmpty", "invalid", "--initial", done(0, "add", "1") + done(1, "read", "nil", "[1 7]")},
      {"ASetWhoseFirstElementsAreTold",
       "valid",
       "",
       done(0, "add", "1") + done(1, "read", "nil", "[1 7]"),
       {.initial = Value(List{7})}},
      {"AQueueThatWasNotEmpty", "invalid", "--initial", done(0, "enqueue", "1") + done(1, "dequeue", "nil", "7")},
      {"AQueueWhoseFirstElementsAreTold",
       "valid",
       "",
       done(0, "enqueue", "1") + done(1, "dequeue", "nil", "7"),
       {.initial = Value(List{7})}},
      {"AStaleReadIsNoInitialValue", "invalid", "stale",
       done(0, "write", "1") + done(0, "write", "2") + done(1, "read", "nil", "1")},
  };
}

std::vector<Brought> counters_and_sets() {
  return {
      {"PnCounterPromisesItsFinalReads", "valid", "counter",
       done(0, "add", "4") + done(1, "read", "nil", "0") + done(1, "add", "-1") + done(0, "read", "nil", "3", kFinal) +
           done(1, "read", "nil", "3", kFinal)},
      {"PnCounterThatLostOne", "invalid", "",
       done(0, "add", "4") + done(1, "read", "nil", "4") + done(1, "add", "2") + done(0, "read", "nil", "4", kFinal)},
      {"PnCounterWithoutAFinalAnswer", "unknown", "too-little-evidence",
       done(0, "add", "4") + done(1, "read", "nil", "4") +
           "{:type :invoke, :f :read, :value nil, :final? true, :process 0}\n"},
      {"GrowOnlyCounterThatMissesOne", "invalid", "counter", done(0, "add", "4") + done(1, "read", "nil", "0")},
      {"BroadcastThatArrived", "valid", "set", done(0, "broadcast", "11") + done(1, "read", "nil", "[11]", kFinal)},
      {"BroadcastThatIsLost", "invalid", "set",
       done(0, "broadcast", "11") + done(1, "broadcast", "12") + done(0, "read", "nil", "[11]", kFinal)},
      {"BroadcastByName",
       "invalid",
       "",
       done(0, "broadcast", "11") + done(1, "broadcast", "12") + done(0, "read", "nil", "[11]", kFinal),
       {.only = {"set-full"}}},
      {"SetOfOtherThings", "unknown", "--checker set-full",
       done(0, "add", "[0 1]") + done(0, "add", "[0 2]") + done(1, "read", "[0 nil]", "[1 2 3]")},
      {"BroadcastThatIsReadAsText", "invalid", "lost",
       done(0, "broadcast", "11") + done(1, "read", "nil", "[\"11\"]", kFinal)},
      {"SetWhoseReadsAreNested", "invalid", "lost", done(0, "add", "11") + done(1, "read", "nil", "[[11]]")},
      {"LogOfACounterThatCatchesUp", "unknown", "does not mark final reads",
       logged(0, "add", "4") + logged(1, "read", "0") + logged(1, "read", "4") + logged(0, "read", "4")},
      {"LogOfACounterThatStaysBehind", "invalid", "lost increment",
       logged(0, "add", "4") + logged(1, "read", "0") + logged(1, "read", "0") + logged(0, "read", "4")},
      {"LogOfACounterThatIsCutOff", "unknown", "does not mark final reads",
       logged(0, "add", "4") + logged(1, "read", "0") + "0\t:invoke\t:read\tnil\n"},
      {"LogOfACounterThatIsTooHigh", "invalid", "counted twice",
       logged(0, "add", "3") + logged(1, "read", "6") + logged(1, "add", "3")},
      {"LogOfACounterThatIsCurrent", "valid", "counter", logged(0, "add", "4") + logged(1, "read", "4")},
      {"SetOfJepsen", "valid", "set", done(0, "add", "1") + done(0, "add", "2") + done(1, "read", "nil", "#{2 1}")},
  };
}

std::vector<Brought> banks() {
  const std::string before = done(0, "read", "nil", "{0 30, 1 20}"),
                    moved = done(1, "transfer", "{:from 0, :to 1, :amount 5}");
  return {
      {"Bank", "valid", "bank", before + moved + done(0, "read", "nil", "{0 25, 1 25}")},
      {"BankThatLostMoney", "invalid", "bank", before + moved + done(0, "read", "nil", "{0 25, 1 20}")},
      {"BankThatReadsAList", "invalid", "bank",
       done(0, "read", "nil", "[30 20]") + moved + done(0, "read", "nil", "[25 20]")},
      {"BankWithAGivenTotal",
       "invalid",
       "bank",
       moved + done(0, "read", "nil", "{0 25, 1 20}"),
       {.initial = Value(50)}},
      {"BankWithGivenAccounts",
       "valid",
       "bank",
       moved + done(0, "read", "nil", "{0 25, 1 25}"),
       {.initial = Value(Map{{"0", 30}, {"1", 20}})}},
      {"BankThatIsOverdrawn", "invalid", "--negative-balances",
       before + moved + done(0, "read", "nil", "{0 -5, 1 55}")},
      {"BankThatMayBeOverdrawn",
       "valid",
       "",
       before + moved + done(0, "read", "nil", "{0 -5, 1 55}"),
       {.negative_balances = true}},
      {"BankWithAnAccountWithoutBalance", "invalid", "", before + moved + done(0, "read", "nil", "{0 50, 1 nil}")},
      {"BankWithoutTransfers", "unknown", "", before + before},
      {"BankWithAnAccountThatCameLater", "valid", "", before + moved + done(0, "read", "nil", "{0 20, 1 20, 2 10}")},
  };
}

// Returns histories that use common operation names, but match none of the supported data types.
std::vector<Brought> others() {
  return {
      {"ReentrantLock", "unknown", "unclear-meaning",
       done(0, "acquire", "nil") + done(0, "acquire", "nil") + done(0, "release", "nil") + done(0, "release", "nil")},
      {"ReentrantLockByName",
       "valid",
       "",
       done(0, "acquire", "nil") + done(0, "acquire", "nil") + done(0, "release", "nil") + done(0, "release", "nil") +
           done(1, "acquire", "nil"),
       {.model = "reentrant-mutex"}},
      {"ReentrantLockGivenBackOnceTooFew", "invalid", "",
       done(0, "acquire", "nil") + done(0, "acquire", "nil") + done(0, "release", "nil") + done(1, "acquire", "nil")},
      {"ReentrantLockTakenForAPlainOne",
       "invalid",
       "",
       done(0, "acquire", "nil") + done(0, "acquire", "nil"),
       {.model = "mutex"}},
      {"LockOfTwo", "invalid", "mutex", done(0, "acquire", "nil") + done(1, "acquire", "nil")},
      {"Comments", "unknown", "--checker set-full",
       done(0, "write", "1") + done(0, "write", "2") + done(1, "read", "nil", "#{1 2}")},
      {"CommentsAsASet",
       "invalid",
       "",
       done(0, "write", "1") + done(0, "write", "2") + done(1, "read", "nil", "#{2}"),
       {.only = {"set-full"}}},
      {"Sequential", "unknown", "", done(0, "write", "1") + done(1, "read", "1", "[1 [\"1_1\" \"1_0\"]]")},
      {"DirtyReadsOfOneElement", "unknown", "--model register",
       done(0, "write", "1") + done(0, "write", "2") + done(1, "read", "1")},
      {"Monotonic", "unknown", "",
       done(0, "add", "nil", "{:val 0, :sts 5}") + done(1, "read", "nil", "[{:val 0, :sts 5}]")},
      {"Causal", "unknown", "--checker",
       done(0, "read-init", "nil", "0") + done(0, "write", "1") + done(0, "read", "nil", "1")},
      {"Kafka", "valid", "kafka",
       done(0, "send", "[[:send 1 5]]", "[[:send 1 [0 5]]]") + done(1, "poll", "[[:poll]]", "[[:poll {1 [[0 5]]}]]")},
      {"PredicatesOfAdya", "unknown", "", done(0, "insert", "[1 [7 nil]]") + done(1, "insert", "[1 [nil 8]]")},
      {"UniqueIds", "valid", "unique-ids", done(0, "generate", "nil", "1") + done(1, "generate", "nil", "2")},
      {"QueueThatIsEmpty", "valid", "queue",
       done(0, "enqueue", "1") + done(1, "dequeue", "nil", "1") + done(1, "dequeue", "nil", "nil")},
      {"Queue", "valid", "queue", done(0, "enqueue", "1") + done(1, "dequeue", "nil", "1")},
      {"NumbersUnderKeys", "invalid", "register",
       "{:type :invoke, :f :put, :key \"k\", :value 1, :process 0}\n{:type :ok, :f :put, :key \"k\", :value 1, "
       ":process 0}\n"
       "{:type :invoke, :f :get, :key \"k\", :value nil, :process 0}\n{:type :ok, :f :get, :key \"k\", :value 2, "
       ":process 0}\n"},
  };
}

// Histories that are easy to mistake for locks, registers, counters, sets, queues or banks: Jepsen's tests use the same
// operation names for other data types.
std::vector<Brought> other_shapes() {
  const auto granted = [](int process, const std::string& fence) {
    const std::string id = "\"id" + std::to_string(process) + "\"";
    return done(process, "acquire", id, "{:client \"c\", :fence " + fence + ", :uid " + id + "}");
  };
  const std::string permits = done(0, "acquire", "1") + done(1, "acquire", "1");
  const std::string crashed =
      "{:type :invoke, :f :release, :value \"a\", :process 0}\n{:type :info, :f :release, :process 0}\n";
  return {
      {"SemaphoreOfHazelcast", "unknown", "semaphore", granted(0, "0") + granted(1, "0")},
      {"SemaphoreWithPermits", "unknown", "semaphore", permits},
      {"SemaphoreWithAField", "unknown", "permits",
       done(0, "acquire", "nil", "nil", ", :permits 1") + done(1, "acquire", "nil", "nil", ", :permits 1")},
      {"SemaphoreCalledAMutex", "invalid", "", permits, {.model = "mutex"}},
      {"FencesThatGoBack", "unknown", "fenced lock",
       done(0, "acquire", "nil", "7") + done(0, "release", "nil") + done(1, "acquire", "nil", "3")},
      {"ReadWriteLock", "unknown", "--model mutex", done(0, "acquire", ":shared") + done(1, "acquire", ":shared")},
      {"TwoNamedHolders", "invalid", "mutex", done(0, "acquire", "\"a\"") + done(1, "acquire", "\"b\"")},
      {"HolderThatCrashed", "valid", "mutex",
       done(0, "acquire", "\"a\"") + crashed + done(5, "acquire", "\"a\"") + done(5, "release", "\"a\"")},
      {"RowsWithVersions", "unknown", "a different type of value",
       done(0, "write", "3") + done(1, "read", "nil", "{:value 3, :version 1}")},
      {"WritesThatChooseTheirValue", "unknown", "no write has a value",
       done(0, "write", "nil", "3") + done(1, "read", "nil", "3")},
      {"CasThatAnswersFalse", "valid", "cas-register",
       done(0, "write", "1") + done(0, "cas", "[2 3]", "false") + done(0, "cas", "[1 3]", "true")},
      {"CasThatOnlyAnswersFalse", "unknown", "no cas succeeded",
       done(0, "write", "1") + done(0, "cas", "[2 3]", "false")},
      {"KeysInPutAndGet", "unknown", "have an argument", done(0, "put", "[\"k\" 1]") + done(1, "get", "\"k\"", "1")},
      {"LookUpsOfMembers", "unknown", "have an argument",
       done(0, "add", "5") + done(0, "add", "6") + done(1, "read", "5")},
      {"CounterWithZeroForNothing", "valid", "counter", done(0, "add", "5") + done(1, "read", "0", "5")},
      {"Bag", "unknown", "multiset", done(0, "add", "1") + done(0, "add", "1") + done(1, "read", "nil", "[1 1]")},
      {"SetThatIsGivenAnElementAgain", "valid", "set",
       done(0, "add", "1") + done(0, "add", "1") + done(1, "read", "nil", "[1]")},
      {"DequeuesOfBatches", "unknown", "a different type of value",
       done(0, "enqueue", "1") + done(1, "dequeue", "nil", "[1]")},
      {"ReadsOfSomeAccounts", "unknown", "some of the accounts",
       done(0, "read", "[0]", "{0 5}") + done(0, "transfer", "{:from 0, :to 1, :amount 1}") +
           done(0, "read", "[0]", "{0 4}")},
      {"IdsElsewhereThanInTheValue", "unknown", "no response has an id",
       done(0, "generate", "nil") + done(1, "generate", "nil")},
  };
}

std::vector<Brought> completions_alone() {
  const auto ended = [](int process, const std::string& steps, const std::string& type = "ok") {
    return "{:process " + std::to_string(process) + ", :type :" + type + ", :value " + steps + "}\n";
  };
  const std::string first = "[[:append :a 7] [:r :b [8]]]", second = "[[:append :b 8] [:r :a [7]]]";
  const std::string old_read = ended(0, "[[:append :a 1]]") + ended(1, "[[:r :a nil]]") + ended(2, "[[:r :a [1]]]");
  return {
      {"CompletionsInEdn", "invalid", "G1c", ended(0, first) + ended(1, second)},
      {"CompletionsInALog", "invalid", "G1c", "0\t:ok\t:txn\t" + first + "\n1\t:ok\t:txn\t" + second + "\n"},
      {"CompletionsInJson", "invalid", "G1c",
       R"([{"process":0,"type":"ok","value":[["append","a",7],["r","b",[8]]]},
           {"process":1,"type":"ok","value":[["append","b",8],["r","a",[7]]]}])"},
      {"CompletionsHaveNoRealTime", "valid", "list-append", old_read},
      {"CompletionsOfRegistersHaveNoRealTime", "valid", "rw-register",
       ended(0, "[[:r :a 2]]") + ended(1, "[[:w :a 2]]") + ended(2, "[[:r :a nil]]")},
      {"CompletionThatFailed", "invalid", "G1a", ended(0, "[[:append :a 1]]", "fail") + ended(1, "[[:r :a [1]]]")},
      {"CompletionsOfUnknownOutcome", "valid", "list-append",
       ended(0, "[[:append :a 1]]", "info") + ended(2, ":timeout", "info") + ended(1, "[[:r :a [1]]]")},
      {"TransactionsWithoutProcesses", "invalid", "realtime",
       "{:type :invoke, :value [[:append 1 1]]}\n{:type :ok, :value [[:append 1 1]]}\n"
       "{:type :invoke, :value [[:r 1 nil]]}\n{:type :ok, :value [[:r 1 []]]}\n"},
  };
}

std::vector<Brought> without_operations() {
  std::string set_up;
  while (set_up.size() < 100'000) set_up += "[main] INFO jepsen.db - installing\n";
  return {
      {"NoOperations", "unknown", "no operations", "[]"},
      {"FaultsAlone", "unknown", "no operations", "INFO jepsen.util - :nemesis\t:info\t:start\tnil\n"},
      {"OperationsAfterALongSetUp", "invalid", "register",
       set_up + "0\t:invoke\t:write\t3\n0\t:ok\t:write\t3\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\tnil\n"},
  };
}

std::vector<Brought> every_kind() {
  std::vector<Brought> all;
  for (const auto& some : {reads_of_nil(), transactions(), initial_values(), counters_and_sets(), banks(), others(),
                           other_shapes(), completions_alone(), without_operations()})
    all.insert(all.end(), some.begin(), some.end());
  return all;
}

class FromElsewhere : public testing::TestWithParam<Brought> {};

TEST_P(FromElsewhere, IsJudgedByWhatItIs) {
  const Brought& brought = GetParam();
  std::istringstream in(brought.text);
  const auto history = read_history(in);
  ASSERT_TRUE(history.has_value()) << to_string(history.error(), brought.name);
  const Judgement judgement = judge(*history, brought.how);
  std::string told = judgement.data_type.name + ": " + judgement.data_type.why + "\n";
  for (const Result& result : judgement.results) {
    told += result.checker + ": " + result.promise + ": " + result.summary + "\n";
    for (const Witness& witness : result.witnesses) told += "  " + witness.anomaly + ": " + witness.explanation + "\n";
  }
  const Value json = to_value(judgement);
  for (const Value& result : json["results"].list()) told += result["reason"].string() + "\n";
  EXPECT_EQ(to_string(judgement.verdict), brought.verdict) << told;
  EXPECT_NE(told.find(brought.says), std::string::npos) << told;
  EXPECT_EQ(told.find("--initial") != std::string::npos, brought.says.find("--initial") != std::string::npos) << told;
}

INSTANTIATE_TEST_SUITE_P(Histories, FromElsewhere, testing::ValuesIn(every_kind()),
                         [](const auto& parameter) { return parameter.param.name; });

}  // namespace
}  // namespace checkers
