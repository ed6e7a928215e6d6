#include "harness/browser/dashboard/watch.h"

#include <algorithm>
#include <utility>
#include "harness/systems/dumps.h"

namespace harness {

Watch::Watch(Loop& loop, Connector& connector, const System& system, const std::vector<Host>& hosts,
             const Lineup& lineup, std::chrono::milliseconds ping_timeout)
    : loop_(loop),
      system_(system),
      lineup_(lineup),
      inspector_(system.traits().inspector),
      timeout_(inspector_ == nullptr ? ping_timeout : kPollTimeout),
      requests_(inspector_ == nullptr ? std::vector<Request>{system.ping().request} : inspector_->report_requests()),
      poller_(loop, connector, hosts, [this](Look& look) { ask(look); }) {}

void Watch::ask(Look& look) {
  if (!is_watched(look.node)) {
    static_cast<Known&>(look) = Known();
    look.seen.asked = true;
    return look.pause();
  }
  look.connection->send(requests_[look.replies.size()], timeout_,
                        [this, &look](const Connection::Outcome& outcome) { told(look, outcome); });
}

void Watch::told(Look& look, const Connection::Outcome& outcome) {
  look.seen.asked = true;
  look.seen.answers = outcome.answered;
  if (!outcome.answered) return look.pause();
  look.replies.push_back(outcome.reply);
  if (look.replies.size() < requests_.size()) return ask(look);
  if (inspector_ == nullptr) return look.pause();
  auto report = inspector_->report(look.node, look.replies);
  if (!report) return look.pause();
  look.seen.report = std::move(*report);
  const int64_t table = look.seen.report["table"].integer();
  if (table > table_) return ask_for_ranges(look, table);
  if (system_.can(Capability::kDump) && loop_.now() >= look.next_page) return ask_for_page(look);
  look.pause();
}

void Watch::ask_for_ranges(Look& look, int64_t table) {
  look.connection->send(
      inspector_->ranges_request(), kPollTimeout, [this, &look, table](const Connection::Outcome& outcome) {
        auto ranges = outcome.answered ? inspector_->ranges(outcome.reply) : std::unexpected(outcome.why);
        if (ranges && table > table_) {
          ranges_ = std::move(*ranges);
          table_ = table;
        }
        look.pause();
      });
}

void Watch::ask_for_page(Look& look) {
  look.next_page = loop_.now() + kPageInterval;
  look.connection->send(system_.traits().dumps->page_request(look.cursor), kPollTimeout,
                        [this, &look](const Connection::Outcome& outcome) {
                          if (outcome.answered) read_page(look, outcome.reply);
                          look.pause();
                        });
}

void Watch::read_page(Look& look, const Reply& reply) {
  DumpReader reader;
  checkers::Dump dump;
  const auto cursor = system_.traits().dumps->read_page(reply, reader, dump);
  look.cursor = cursor ? *cursor : "0";
  if (!cursor) return look.found.clear();
  for (const checkers::Record& record : dump.records) {
    const bool plain = record.versions.size() > 1 && !record.versions[0]["value"].is_null();
    if (plain) look.found[record.key] = static_cast<int64_t>(record.versions.size());
  }
  if (look.cursor == "0") look.siblings = std::exchange(look.found, {});
}

bool Watch::has_looked() const {
  return std::ranges::all_of(poller_.looks(), [](const auto& look) { return look.second->seen.asked; });
}

bool Watch::is_better_informed(const std::string& one, const std::string& other) const {
  const auto rank = [](const Seen& each) {
    return std::pair(each.report.is_null() ? int64_t{-1} : each.report["table"].integer(), each.answers);
  };
  return rank(seen(one)) > rank(seen(other));
}

const checkers::Value& Watch::newest_report() const {
  const std::string* best = &poller_.looks().begin()->first;
  for (const auto& [node, look] : poller_.looks()) {
    if (is_better_informed(node, *best)) best = &node;
  }
  return seen(*best).report;
}

checkers::Map Watch::siblings() const {
  std::map<std::string, int64_t> most;
  for (const auto& [node, look] : poller_.looks()) {
    if (!look->seen.answers) continue;
    for (const auto& [key, values] : look->siblings) most[key] = std::max(most[key], values);
  }
  return checkers::Map(most.begin(), most.end());
}

}  // namespace harness
