#include "harness/run/phases/write_probe.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "checkers/common/looks.h"
#include "harness/run/clients/clients.h"

namespace harness {

workloads::Operation WriteProbe::draw_write() {
  // No client has this process id, so the probe's write has a session of its own.
  constexpr int64_t kProcess = 1'000'000'000;
  const ProbeWrites& rules = run_.plan.probe_writes;
  const bool needs_new = writes_++ >= rules.workload_members;
  for (;;) {
    workloads::Operation drawn = unused_->next(kProcess, random_);
    if (!probe_.accepts(drawn, needs_new, random_)) continue;
    workloads::Operation operation = run_.workload->bind(kProcess, std::move(drawn));
    if (workloads::writes(operation) && std::ranges::count(rules.never, operation.f) == 0) return operation;
  }
}

Completion WriteProbe::carry_out(const workloads::Operation& write, const Host& host) {
  const Millis timeout = run_.settings.cluster.request_timeout + Clients::kReplyGrace;
  std::unique_ptr<Connection> connection = run_.environment.connector.connect(host, run_.system.traits().greeting, 1);
  const std::unique_ptr<Script> script = run_.system.script(write);
  for (;;) {
    std::optional<Connection::Outcome> outcome;
    connection->send(script->request(), timeout, [&outcome](Connection::Outcome got) { outcome = std::move(got); });
    run_.loop.run_until([&] { return outcome.has_value() || run_.ended(); });
    if (!outcome) {
      connection->cancel();
      return script->give_up("the run was interrupted");
    }
    auto completion =
        outcome->answered ? script->on_reply(outcome->reply) : script->on_loss(outcome->loss, outcome->why);
    if (completion) return *completion;
    const std::vector<Host>& hosts = run_.environment.hosts.hosts();
    if (const auto node = outcome->answered && !script->redirect().empty()
                              ? host_named(hosts, run_.system.traits(), script->redirect())
                              : std::nullopt) {
      connection = run_.environment.connector.connect(hosts[*node], run_.system.traits().greeting, 1);
      continue;
    }
    if (!outcome->answered || script->new_attempt()) return script->give_up("the node did not answer");
  }
}

bool WriteProbe::run() {
  workloads::Operation write = draw_write();
  checkers::Map errors;  // the error of each node that failed the write
  outcome_ = checkers::Map{{"f", write.f}};
  for (const Host& host : run_.environment.hosts.hosts()) {
    if (!run_.roster.has(host.name) || run_.ended()) continue;
    const Completion completion = carry_out(write, host);
    if (completion.fields["malformed"].is_string()) malformed_ = completion.fields;
    if (completion.outcome == checkers::EventType::kOk) {
      outcome_.set("node", host.name);
      return true;
    }
    errors.emplace_back(host.name, completion.fields["error"]);
    if (probe_.may_be_known && std::ssize(errors) % run_.plan.probe_writes.nodes_per_member == 0) write = draw_write();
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
