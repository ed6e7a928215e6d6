// Tests the library as its users see it.
#include <gmock/gmock.h>
#include <unistd.h>

#include <any>
#include <cassert>
#include <csignal>
#include <future>
#include <mutex>

#include "docs/examples/reconcile/set.h"
#include "harness/reconcile/gtest.h"

namespace harness::reconcile {
namespace {

using Status = Result::Status;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

const Options kQuick{.seed = 1, .histories = 150};

Adapter<Set> set_adapter() {
  return {.kind = "add-wins-set",
          .update =
              [](Set& set, const Json& update) {
                update["op"] == "add" ? set.add(update["item"], update["tag"]) : set.remove(update["item"]);
              },
          .merge = [](Set& set, const Set& other) { set.merge(other); },
          .read = [](const Set& set) -> Json { return set.items(); }};
}

// Its tags are the items, so a removal also undoes later additions. It throws if it is given "tea".
Adapter<Set> set_with_two_bugs() {
  Adapter<Set> adapter = set_adapter();
  adapter.update = [](Set& set, const Json& update) {
    if (update["item"] == "tea") throw std::runtime_error("no room for item 17");
    update["op"] == "add" ? set.add(update["item"], update["item"]) : set.remove(update["item"]);
  };
  return adapter;
}

std::vector<std::string> names_of(const Result& result) {
  std::vector<std::string> names;
  for (const Result::Found& each : result.findings) names.push_back(each.name);
  return names;
}

TEST(ReconcileLibrary, ACorrectSetPasses) { EXPECT_TRUE(reconciles(set_adapter(), kQuick)); }

TEST(ReconcileLibrary, EachSymptomIsOneShrunkFindingWithoutAdvice) {
  const Result result = check(set_with_two_bugs(), kQuick);
  EXPECT_EQ(result.status, Status::kInvalid);
  EXPECT_THAT(names_of(result), testing::IsSupersetOf({"add-wins-set: exception: no room for item",
                                                       "add-wins-set: missing value after an update"}));
  EXPECT_THAT(result.text,
              AllOf(HasSubstr("3.  milk is added at r1\n      shows {}\nthen r1 must show {milk}, but it shows {}"),
                    HasSubstr("throws: no room for item 17"), Not(HasSubstr("passes this history"))));
  EXPECT_THAT(reconciles(set_with_two_bugs(), kQuick).message(), HasSubstr("must show {milk}"));
}

TEST(ReconcileLibrary, AFailedExpectationInTheAdapterIsAFinding) {
  Adapter<Set> adapter = set_adapter();
  adapter.merge = [](Set& set, const Set& other) {
    EXPECT_TRUE(other.items().empty()) << "this failure is intended";
    set.merge(other);
  };
  Options options = kQuick;
  options.isolate = true;
  EXPECT_THAT(check(adapter, options).text, HasSubstr("this failure is intended"));
  EXPECT_FALSE(testing::GTEST_FLAG(throw_on_failure));
}

TEST(ReconcileLibrary, KnownFindingsDoNotCount) {
  Options options = kQuick;
  options.known = {"*: missing value after *"};
  EXPECT_THAT(names_of(check(set_with_two_bugs(), options)),
              testing::ElementsAre("add-wins-set: exception: no room for item"));
  options.known.emplace_back("add-wins-set: exception: *");
  EXPECT_EQ(check(set_with_two_bugs(), options).status, Status::kValid);
}

TEST(ReconcileLibrary, KnownFindingsThatEndEveryHistoryLeaveNoVerdict) {
  Adapter<Set> adapter = set_adapter();
  adapter.merge = [](Set&, const Set&) { throw 1; };
  EXPECT_EQ(check(adapter, {.seed = 1, .histories = 50, .known = {"*: exception: *"}}).status, Status::kUnknown);
}

TEST(ReconcileLibrary, AFindingIsARegressionTest) {
  for (const Result::Found& found : check(set_with_two_bugs(), kQuick).findings) {
    EXPECT_THAT(names_of(check(set_with_two_bugs(), {.replay = found.history})), testing::ElementsAre(found.name));
    EXPECT_TRUE(reconciles(set_adapter(), {.replay = found.history}));
  }
}

TEST(ReconcileLibrary, ALimitThatExplainsAFailureIsNamed) {
  Adapter<Set> adapter = set_adapter();
  adapter.read = [](const Set& set) -> Json { return set.items().size() > 20 ? std::set<std::string>() : set.items(); };
  EXPECT_THAT(
      check(adapter, {.seed = 1, .first_only = true}).text,
      AllOf(HasSubstr("passes this history"), HasSubstr(R"(add {"limits", {{"max_items", 20}}} to the adapter's)")));
  adapter.description = {{"limits", {{"max_items", 20}}}};
  EXPECT_TRUE(reconciles(adapter, kQuick));
}

TEST(ReconcileLibrary, AFailureThatDoesNotRepeatSaysSo) {
  Adapter<Set> adapter = set_adapter();
  int reads = 0;
  adapter.read = [&reads](const Set& set) { return ++reads == 500 ? Json::array({"ghost"}) : Json(set.items()); };
  EXPECT_THAT(check(adapter, {.seed = 1, .histories = 150, .first_only = true}).text, HasSubstr("earlier histor"));
  const Result result = check(adapter, {.seed = 1, .histories = 150, .isolate = false});
  EXPECT_EQ(result.status, Status::kInvalid);
  EXPECT_THAT(result.text, HasSubstr("did not fail like this when it was replayed"));
}

// The function is called when a merge has brought two items together.
Result check_with_flaw(const std::function<void()>& flaw, const Options& options) {
  Adapter<Set> adapter = set_adapter();
  adapter.merge = [&flaw](Set& set, const Set& other) {
    set.merge(other);
    if (set.items().size() > 1) flaw();
  };
  return check(adapter, options);
}

size_t steps_in(const Result::Found& found) { return Json::parse(found.history)["steps"].size(); }

TEST(ReconcileLibrary, ACrashOrAHangIsAShrunkFindingThatReplays) {
  const std::pair<std::function<void()>, const char*> flaws[] = {
      {[] { __assert_fail("size < 2", "set.h", 17, "void Set::merge()"); }, "crash: SIGABRT: Assertion `size failed"},
      {[] { std::raise(SIGILL); }, "crash: SIGILL"},
      {[] { std::_Exit(0); }, "crash: exit code 0"},
      {[] { ::pause(); }, "no answer in time"}};
  for (const auto& [flaw, symptom] : flaws) {
    const bool hangs = symptom[0] == 'n';
    Options options{.seed = 1, .first_only = true};
    if (hangs) options.timeout = std::chrono::milliseconds(200);
    const Result result = check_with_flaw(flaw, options);
    ASSERT_THAT(names_of(result), testing::ElementsAre(std::string("add-wins-set: ") + symptom));
    EXPECT_EQ(steps_in(result.findings[0]), 2) << result.text;
    options.replay = result.findings[0].history;
    EXPECT_THAT(result.text, HasSubstr(options.replay.substr(0, options.replay.size() - 1)));
    EXPECT_EQ(names_of(check_with_flaw(flaw, options)), names_of(result));
  }
}

TEST(ReconcileLibrary, TheSearchGoesOnAfterKnownCrashes) {
  const Result result = check_with_flaw([] { std::abort(); }, {.seed = 1, .histories = 60, .known = {"*: crash: *"}});
  EXPECT_EQ(result.status, Status::kValid) << result.text;
  EXPECT_EQ(result.histories, 60);
  EXPECT_THAT(result.text, HasSubstr("known, in "));
}

TEST(ReconcileLibrary, ACrashInADestructorBelongsToItsOwnHistory) {
  struct Fragile {
    ~Fragile() {
      if (set.items().size() > 1) std::abort();
    }
    Set set;
  };
  const Adapter<Set> plain = set_adapter();
  const Result result =
      check(Adapter<Fragile>{.kind = plain.kind,
                             .update = [&](Fragile& one, const Json& update) { plain.update(one.set, update); },
                             .merge = [](Fragile& one, const Fragile& other) { one.set.merge(other.set); },
                             .read = [&](const Fragile& one) { return plain.read(one.set); }},
            {.seed = 1, .first_only = true});
  EXPECT_THAT(result.text, HasSubstr("then a destructor crashes (SIGABRT)"));
  EXPECT_EQ(steps_in(result.findings.at(0)), 2) << result.text;
}

TEST(ReconcileLibrary, ChildrenGiveTheSameReportAsThisProcess) {
  Options here = kQuick;
  here.isolate = false;
  EXPECT_EQ(check(set_with_two_bugs(), kQuick).text, check(set_with_two_bugs(), here).text);
  EXPECT_EQ(check(set_adapter(), kQuick).text, check(set_adapter(), here).text);
}

TEST(ReconcileLibrary, AProcessWithOtherThreadsIsNotForked) {
  std::promise<void> done;
  const auto waiter = std::async(std::launch::async, [ended = done.get_future()] { ended.wait(); });
  int calls = 0;
  EXPECT_THAT(check_with_flaw([&calls] { ++calls; }, kQuick).text, HasSubstr("has several threads"));
  EXPECT_GT(calls, 0);
  done.set_value();
}

TEST(ReconcileLibrary, ASavedHistoryIsShrunkIfItIsGivenTime) {
  using namespace std::chrono_literals;
  const auto crash = [] { std::abort(); };
  const auto found = check_with_flaw(crash, {.seed = 1, .histories = 1, .shrink_time = 0s}).findings.at(0);
  EXPECT_GT(steps_in(found), 2);
  EXPECT_EQ(check_with_flaw(crash, {.replay = found.history}).findings.at(0).history, found.history);
  EXPECT_EQ(steps_in(check_with_flaw(crash, {.shrink_time = 60s, .replay = found.history}).findings.at(0)), 2);
}

// `Holder` has a Set, which `*holder.set` yields.
template <typename Holder>
Adapter<Holder> holder_adapter(const Adapter<Set>& inner) {
  return {.kind = inner.kind,
          .update = [inner](Holder& holder, const Json& update) { inner.update(*holder.set, update); },
          .merge = [](Holder& holder, const Holder& other) { holder.set->merge(*other.set); },
          .read = [inner](const Holder& holder) { return inner.read(*holder.set); }};
}

struct Handle {
  std::shared_ptr<Set> set = std::make_shared<Set>();
};
struct Pinned {  // it can be neither copied, moved nor assigned
  const std::unique_ptr<Set> set = std::make_unique<Set>();
  std::mutex mutex;
};

TEST(ReconcileLibrary, ATypeNeedsNoIndependentCopies) {
  const Result shared = check(holder_adapter<Handle>(set_adapter()), kQuick);
  EXPECT_EQ(shared.status, Status::kValid) << shared.text;
  EXPECT_THAT(shared.text, HasSubstr("Copies of this type are not independent"));
  EXPECT_TRUE(reconciles(holder_adapter<Pinned>(set_adapter()), kQuick));
  const auto names = names_of(check(set_with_two_bugs(), kQuick));
  EXPECT_EQ(names_of(check(holder_adapter<Handle>(set_with_two_bugs()), kQuick)), names);
  EXPECT_EQ(names_of(check(holder_adapter<Pinned>(set_with_two_bugs()), kQuick)), names);
}

using Pointers = std::vector<std::unique_ptr<int>>;
struct Boastful {  // std::is_copy_constructible is true for it, but its copy does not compile
  std::shared_ptr<Set> set = std::make_shared<Set>();
  std::map<std::string, Pointers> pointers = {};
};
class Secretive {
 public:
  std::shared_ptr<Set> set = std::make_shared<Set>();

 private:
  Pointers pointers_;
};
struct Branch {
  std::any anything;
  Json json;
  std::optional<std::string> name;
  std::vector<Branch> children;
};

TEST(ReconcileLibrary, ATypeMayClaimFalselyToBeCopyable) {
  static_assert(std::is_copy_constructible_v<Boastful> && std::is_copy_constructible_v<Secretive>);
  static_assert(!kCopyable<Pointers> && !kCopyable<std::pair<int, std::optional<Boastful>>>);
  static_assert(kCopyable<Set> && kCopyable<Handle> && kCopyable<Branch>);
  const Adapter<Set> inner = set_adapter();
  EXPECT_TRUE(reconciles(holder_adapter<Boastful>(inner), kQuick));
  const Adapter<Secretive> secretive{
      .kind = inner.kind,
      .update = [&](Secretive& one, const Json& update) { inner.update(*one.set, update); },
      .merge = [](Secretive& one, const Secretive& other) { one.set->merge(*other.set); },
      .read = [&](const Secretive& one) { return inner.read(*one.set); },
      .copy = nullptr};
  EXPECT_TRUE(reconciles(secretive, kQuick));
}

TEST(ReconcileLibrary, SharingThatOnlyRemovalsRevealIsNoFinding) {
  struct HalfShared {
    Set set;
    std::shared_ptr<std::set<std::string>> removed = std::make_shared<std::set<std::string>>();
  };
  const Result result = check(Adapter<HalfShared>{.kind = "two-phase-set",
                                                  .update =
                                                      [](HalfShared& one, const Json& update) {
                                                        if (update["op"] == "add")
                                                          one.set.add(update["item"], update["item"]);
                                                        if (update["op"] == "remove")
                                                          one.removed->insert(update["item"].get<std::string>());
                                                      },
                                                  .merge =
                                                      [](HalfShared& one, const HalfShared& other) {
                                                        one.set.merge(other.set);
                                                        one.removed->merge(std::set(*other.removed));
                                                      },
                                                  .read = [](const HalfShared& one) -> Json {
                                                    std::set<std::string> items = one.set.items();
                                                    for (const std::string& item : *one.removed) items.erase(item);
                                                    return items;
                                                  }},
                              {.seed = 1, .histories = 60, .first_only = true});
  EXPECT_EQ(result.status, Status::kValid) << result.text;
  EXPECT_THAT(result.text, HasSubstr("Copies of this type are not independent"));
}

TEST(ReconcileLibrary, TagsThatDifferEachTimeNeedCopies) {
  Adapter<Set> inner = set_adapter();
  int tags = 0;
  inner.update = [&tags](Set& set, const Json& update) {
    update["op"] == "add" ? set.add(update["item"], std::to_string(++tags)) : set.remove(update["item"]);
  };
  EXPECT_TRUE(reconciles(inner, kQuick));
  auto adapter = holder_adapter<Handle>(inner);
  EXPECT_EQ(check(adapter, kQuick).status, Status::kUnknown);
  adapter.copy = [](const Handle& handle) { return Handle{std::make_shared<Set>(*handle.set)}; };
  EXPECT_TRUE(reconciles(adapter, kQuick));
}

// It has no default constructor, knows its actor, and its deltas have a type of their own.
struct OwnedCounter {
  using Entry = std::pair<std::string, std::pair<int, int64_t>>;  // an actor, its increments, and their sum

  explicit OwnedCounter(std::string owner) : actor(std::move(owner)) {}
  void apply(const Entry& entry) { sums[entry.first] = std::max(sums[entry.first], entry.second); }

  std::string actor;
  std::map<std::string, std::pair<int, int64_t>> sums;
};

Adapter<OwnedCounter, OwnedCounter::Entry> counter_adapter() {
  return {.kind = "counter",
          .merge =
              [](OwnedCounter& counter, const OwnedCounter& other) {
                for (const auto& entry : other.sums) counter.apply(entry);
              },
          .read = [](const OwnedCounter& counter) -> Json {
            int64_t total = 0;
            for (const auto& entry : counter.sums) total += entry.second.second;
            return total;
          },
          .description = {{"deltas", "any"}},
          .create = [](const std::string& actor) { return OwnedCounter(actor); },
          .update_with_delta =
              [](OwnedCounter& counter, const Json& update) {
                auto& own = counter.sums[counter.actor];
                own = {own.first + 1, own.second + update["amount"].get<int64_t>()};
                return OwnedCounter::Entry(counter.actor, own);
              },
          .apply = [](OwnedCounter& counter, const OwnedCounter::Entry& entry) { counter.apply(entry); }};
}

TEST(ReconcileLibrary, ATypeMayKnowItsActorAndHaveDeltas) {
  auto adapter = counter_adapter();
  EXPECT_TRUE(reconciles(adapter, kQuick));
  adapter.apply = [](OwnedCounter& counter, const OwnedCounter::Entry& entry) {
    counter.sums[entry.first] = entry.second;
  };
  EXPECT_THAT(names_of(check(adapter, kQuick)), testing::Contains("counter: wrong value after a delta"));
}

TEST(ReconcileLibrary, ATypeWithoutAMergeMayKnowItsActor) {
  auto adapter = counter_adapter();
  adapter.merge = nullptr;
  adapter.description = Json::object();
  adapter.apply = [](OwnedCounter& counter, const OwnedCounter::Entry& entry) {
    if (entry.first != counter.actor) counter.apply(entry);
  };
  EXPECT_TRUE(reconciles(adapter, kQuick));
  adapter.apply = [](OwnedCounter& counter, const OwnedCounter::Entry& entry) { counter.sums.insert(entry); };
  EXPECT_THAT(names_of(check(adapter, kQuick)), testing::Contains("counter: wrong value after a delta"));
}

// Merges and deltas share one function, which ignores the actor r3.
Adapter<OwnedCounter, OwnedCounter::Entry> counter_that_ignores_r3() {
  auto adapter = counter_adapter();
  adapter.apply = [](OwnedCounter& counter, const OwnedCounter::Entry& entry) {
    if (entry.first != "r3") counter.apply(entry);
  };
  adapter.merge = [apply = adapter.apply](OwnedCounter& counter, const OwnedCounter& other) {
    for (const auto& entry : other.sums) apply(counter, entry);
  };
  return adapter;
}

TEST(ReconcileLibrary, OneFlawHasOneNameWhicheverExchangeShowsIt) {
  Options options{.seed = 1, .histories = 100, .crashes = false, .large_histories = false};
  const Result result = check(counter_that_ignores_r3(), options);
  EXPECT_THAT(names_of(result), testing::ElementsAre("counter: wrong value after a merge"));
  EXPECT_THAT(result.text,
              HasSubstr("It also shows as: divergence after deltas out of order; wrong value after a delta."));
  options.known = names_of(result);
  EXPECT_TRUE(reconciles(counter_that_ignores_r3(), options));
}

TEST(ReconcileLibrary, AKnownFlawOfMergesDoesNotHideAnotherOfDeltas) {
  auto adapter = counter_that_ignores_r3();
  adapter.apply = [](OwnedCounter& counter, const OwnedCounter::Entry& entry) {
    counter.sums[entry.first] = entry.second;
  };
  EXPECT_THAT(
      names_of(check(
          adapter,
          {.seed = 1, .histories = 100, .large_histories = false, .known = {"counter: wrong value after a merge"}})),
      testing::Contains("counter: wrong value after a delta"));
}

// Both fields break ties by the order of a merge's arguments.
TEST(ReconcileLibrary, TwoFlawsThatMakeReplicasDifferHaveTwoNames) {
  using Profile = std::map<std::string, std::pair<int, std::string>>;  // the version and the value of each field
  const Adapter<Profile> adapter{.kind = "laws",
                                 .update =
                                     [](Profile& profile, const Json& update) {
                                       auto& field = profile[update["operation"]];
                                       field = {field.first + 1, update["actor"]};
                                     },
                                 .merge =
                                     [](Profile& profile, const Profile& other) {
                                       for (const auto& [name, field] : other) {
                                         if (field.first > profile[name].first) profile[name] = field;
                                       }
                                     },
                                 .read =
                                     [](const Profile& profile) {
                                       Json value = {{"name", ""}, {"town", ""}};
                                       for (const auto& [name, field] : profile) value[name] = field.second;
                                       return value;
                                     },
                                 .operations =
                                     [](const Profile&) {
                                       return Json::array({"name", "town"});
                                     }};
  Options options{.seed = 1, .histories = 100, .large_histories = false};
  EXPECT_THAT(names_of(check(adapter, options)),
              testing::UnorderedElementsAre("laws: violation of commutativity in the value at /name",
                                            "laws: violation of commutativity in the value at /town"));
  options.known = {"laws: violation of commutativity in the value at *"};
  EXPECT_TRUE(reconciles(adapter, options));
}

TEST(ReconcileLibrary, WhatIsWrongWithAnAdapterOrItsOptionsIsSaid) {
  const auto refusal = [](const auto& change, const Options& options = {}) {
    Adapter<Set> adapter = set_adapter();
    change(adapter);
    const Result result = check(adapter, options);
    return result.status == Status::kRefused ? result.text : "";
  };
  EXPECT_THAT(refusal([](auto& adapter) { adapter.read = nullptr; }), HasSubstr("needs `read`"));
  EXPECT_THAT(refusal([](auto& adapter) { adapter.merge = nullptr; }), HasSubstr("needs `merge`"));
  EXPECT_THAT(refusal([](auto& adapter) { adapter.kind = "set"; }), HasSubstr("there are values, cart"));
  EXPECT_THAT(refusal([](auto& adapter) { adapter.kind = "laws"; }), HasSubstr("needs `operations`"));
  EXPECT_THAT(refusal([](auto& adapter) { adapter.description["deltas"] = "any"; }), HasSubstr("for deltas"));
  EXPECT_THAT(refusal([](auto&) {}, {.replicas = 0}), HasSubstr("from 1 to 100, not 0"));
  EXPECT_THAT(refusal([](auto&) {}, {.replay = "[]"}), HasSubstr("this is not a history"));
}

// RapidCheck reads its variable once, so this needs a process of its own.
TEST(ReconcileLibraryDeathTest, RapidChecksParametersApply) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const auto run = [] {
    setenv("RC_PARAMS", "seed=7 max_success=3", 1);
    const std::string text = check(set_with_two_bugs()).text;
    const bool same = check(set_with_two_bugs(), {.seed = 7, .histories = 30}).findings.at(0).history ==
                      check(set_with_two_bugs()).findings.at(0).history;
    std::fputs(text.c_str(), stderr);
    std::_Exit(same && check(set_adapter()).histories == 30 ? 0 : 1);
  };
  EXPECT_EXIT(run(), testing::ExitedWithCode(0), "again: RC_PARAMS=seed=7\n");
}

}  // namespace
}  // namespace harness::reconcile
