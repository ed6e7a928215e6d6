#include "harness/session/scenario.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "checkers/common/looks.h"
#include "checkers/formats/syntax/json.h"
#include "harness/base/duration.h"
#include "harness/base/printable.h"
#include "harness/settings/subjects.h"

namespace harness {

Scenario::Scenario(const Session& session, const System& system, maelstrom::Cluster& cluster)
    : session_(session),
      system_(system),
      program_("--scenario", session.settings().programs.scenario, cluster),
      timer_(
          session.environment().loop, [this] { take_turn(); }, Faults::kRank) {
  program_.ask(program_.greeting(session.settings().concurrency));
  session.phases().clients().on_completion = [this](int client, const checkers::Event& event) {
    show(checkers::to_json(checkers::Map{
        {"type", "completion"}, {"client", client}, {"outcome", to_string(event.type)}, {"value", event.value}}));
  };
  timer_.arm({});
}

Scenario::~Scenario() {
  session_.phases().clients().on_completion = nullptr;
  for (const auto& connection : connections_) connection->cancel();
}

void Scenario::show(std::string event) {
  if (is_over_) return;
  if (events_.empty() && session_.phases().clients().running())
    timer_.arm(Millis(1) - session_.recorder().now() % Millis(1));
  events_.push_back(std::move(event));
}

void Scenario::take_turn() {
  const checkers::Value answer = program_.ask(fmt::format(R"({{"type":"turn","time":{},"events":[{}]}})",
                                                          session_.recorder().now().count(), fmt::join(events_, ",")));
  events_.clear();
  if (answer.is_null()) return stop();
  if (const auto obeyed = obey(answer); !obeyed) program_.reject(obeyed.error());
}

std::expected<void, std::string> Scenario::obey(const checkers::Value& answer) {
  using enum checkers::Assertion::State;
  if (const int64_t until = answer["until"].integer(); until > 0) {
    const checkers::Nanos time = std::min<checkers::Nanos>(checkers::Nanos(until), 2 * session_.settings().time_limit);
    timer_.arm(std::max<checkers::Nanos>(std::chrono::ceil<Millis>(time) - session_.recorder().now(), Millis(1)));
  }
  for (const auto& [field, value] : answer.map()) {
    const bool fits =
        field == "do" || field == "send" ? value.is_list()
        : field == "until" || field == "since"
            ? value.is_int()
            : (field == "end" || field == "why" || field == "key" || field == "item") && value.is_string();
    if (!fits)
      return std::unexpected(
          fmt::format("an answer cannot have \"{}\":{}", field, abbreviated(checkers::to_json(value))));
  }
  for (const checkers::Value& line : answer["do"].list()) {
    if (auto done = carry_out(line.string()); !done) return done;
  }
  for (const checkers::Value& message : answer["send"].list()) {
    if (auto sent = send(message); !sent) return sent;
  }
  if (answer["end"].is_null()) return {};
  const std::string& outcome = answer["end"].string();
  return check_word("end", outcome, {"happened", "missed", "failed"}).transform([&] {
    end(outcome == "happened" ? kReached : outcome == "missed" ? kUndecided : kFailed, answer["why"].string(), answer);
  });
}

std::expected<void, std::string> Scenario::carry_out(const std::string& line) {
  const auto refuse = [&line](const std::string& why) {
    return std::unexpected(fmt::format("\"{}\": {}", abbreviated(line), why));
  };
  const std::chrono::duration<double> now = session_.recorder().now();
  const auto parsed = nemesis::parse_schedule(fmt::format("@{:.3f}s {}", now.count(), on_one_line(line)));
  if (!parsed) return refuse(parsed.error());
  RunSettings with_line = session_.settings();
  with_line.schedule = *parsed;
  if (auto fits = check_schedule(with_line, system_); !fits) return fits;
  for (const nemesis::FaultEvent& fault : parsed->faults) {
    if (fault.trigger) return refuse("a scenario must wait for messages itself");
    if (test_info(with_line, system_).effects != test_info(session_.settings(), system_).effects)
      return refuse(
          "this fault affects the guarantees, which are derived before the run, so --nemesis must list its kind");
    session_.phases().faults().append(fault);
  }
  for (const nemesis::OperationEvent& operation : parsed->operations) session_.phases().clients().append(operation);
  return {};
}

std::expected<void, std::string> Scenario::send(const checkers::Value& message) {
  const std::vector<Host>& hosts = session_.environment().hosts.hosts();
  const auto host = std::ranges::find(hosts, message["dest"].string(), &Host::name);
  if (host == hosts.end() || !message["body"].is_map())
    return std::unexpected(R"(a message needs a node as "dest" and an object as "body": )" +
                           abbreviated(checkers::to_json(message)));
  connections_.push_back(session_.environment().connector.connect(*host, {}, 0));
  connections_.back()->send({checkers::to_json(checkers::Map{{"f", "deliver"}, {"value", message["body"]}})},
                            session_.settings().cluster.request_timeout, [](const Connection::Outcome&) {});
  return {};
}

void Scenario::end(checkers::Assertion::State outcome, const std::string& why, const checkers::Value& answer) {
  if (is_over_) return;
  const checkers::Assertion assertion{"scenario", outcome, "", on_one_line(why),
                                      checkers::Assertion::Source::kScenario};
  checkers::Value record = assertion.to_value();
  for (const char* subject : {"key", "item", "since"}) {  // of its story
    if (!answer[subject].is_null()) record.set(subject, answer[subject]);
  }
  session_.recorder().add(nemesis_record(checkers::kAssertionRecord, std::move(record)));
  stop();
}

void Scenario::stop() {
  is_over_ = true;
  timer_.disarm();
  session_.phases().end_main_phase();
}

void Scenario::time_is_up() {
  end(checkers::Assertion::State::kUndecided,
      fmt::format("It had not ended with the main phase, whose --time-limit is {}.",
                  to_flag(session_.settings().time_limit)));
}

}  // namespace harness
