#include "harness/run/write_probe.h"

#include <optional>
#include <utility>

#include "checkers/common/looks.h"
#include "harness/run/clients.h"
#include "workloads/writes.h"

namespace harness {

bool WriteProbe::is_needed(workloads::Operation::Kind data) {
  using Kind = workloads::Operation::Kind;
  return data != Kind::kLock && data != Kind::kUniqueIds && data != Kind::kEcho && data != Kind::kCustom;
}

workloads::Operation WriteProbe::draw_write() {
  // No client has this process id, so the probe's write has a session of its own.
  constexpr int64_t kProcess = 1'000'000'000;
  for (;;) {
    workloads::Operation drawn = unused_->next(kProcess, random_);
    // A table with a primary key refuses a member that the run has added, and a node for Maelstrom may ignore it. Such
    // a node gets a new one from the second try on, so that recorded runs keep their traces.
    const bool needs_new =
        system_.can(Capability::kBlackBox) || (system_.can(Capability::kStandardStreams) && !outcome_.is_null());
    if (drawn.kind == workloads::Operation::Kind::kCart && drawn.f != "add") continue;
    if (drawn.kind == workloads::Operation::Kind::kSet && needs_new) {
      if (drawn.f != "add") continue;
      drawn.value.set("member", std::to_string(kProcess + random_.below(kProcess)));
    }
    workloads::Operation operation = workload_.bind(kProcess, std::move(drawn));
    // Do not probe a black-box store with a compare-and-set, because even a healthy store may refuse it. Programs that
    // speak Maelstrom's protocol are not covered by this rule, so that their recorded runs replay unchanged.
    const bool may_be_refused = operation.f == "cas" && system_.can(Capability::kBlackBox);
    if (workloads::writes(operation) && operation.f != "dequeue" && !may_be_refused) return operation;
  }
}

Completion WriteProbe::carry_out(const workloads::Operation& write, const Host& host,
                                 const std::function<bool()>& stop) {
  std::unique_ptr<Connection> connection = environment_.connector.connect(host, system_.traits().greeting, 1);
  const std::unique_ptr<Script> script = system_.script(write);
  for (;;) {
    std::optional<Connection::Outcome> outcome;
    connection->send(script->request(), timeout_, [&outcome](Connection::Outcome got) { outcome = std::move(got); });
    environment_.loop.run_until([&] { return outcome.has_value() || stop(); });
    if (!outcome) {
      connection->cancel();
      return script->give_up("the run was interrupted");
    }
    auto completion =
        outcome->answered ? script->on_reply(outcome->reply) : script->on_loss(outcome->loss, outcome->why);
    if (completion) return *completion;
    const std::vector<Host>& hosts = environment_.hosts.hosts();
    if (const auto node =
            outcome->answered && !script->redirect().empty() ? host_named(hosts, script->redirect()) : std::nullopt) {
      connection = environment_.connector.connect(hosts[*node], system_.traits().greeting, 1);
      continue;
    }
    if (!outcome->answered || script->new_attempt()) return script->give_up("the node did not answer");
  }
}

bool WriteProbe::run(const std::function<bool()>& stop) {
  workloads::Operation write = draw_write();
  checkers::Map errors;  // the error of each node that failed the write
  outcome_ = checkers::Map{{"f", write.f}};
  for (const Host& host : environment_.hosts.hosts()) {
    if (!roster_.has(host.name) || stop()) continue;
    const Completion completion = carry_out(write, host, stop);
    if (completion.fields["malformed"].is_string()) malformed_ = completion.fields;
    if (completion.outcome == checkers::EventType::kOk) {
      outcome_.set("node", host.name);
      return true;
    }
    errors.emplace_back(host.name, completion.fields["error"]);
    if (write.kind == workloads::Operation::Kind::kSet && system_.can(Capability::kStandardStreams))
      write = draw_write();
  }
  outcome_.set("errors", std::move(errors));
  return false;
}

checkers::Event WriteProbe::record() const {
  checkers::Event event = nemesis_record(checkers::kWriteProbeRecord, outcome_);
  event.fields = malformed_;
  return event;
}

}  // namespace harness
