#include "checkers/formats/sessions.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "checkers/formats/read.h"
#include "checkers/formats/syntax/characters.h"
#include "checkers/formats/syntax/json.h"

namespace checkers {
namespace {

struct SessionStep {
  bool writes = false;
  Value key, value;
};
struct SessionTransaction {
  std::vector<SessionStep> steps;
  EventType outcome = EventType::kOk;
};
using SessionLogs = std::map<int64_t, std::vector<SessionTransaction>>;

// Makes a history of completions alone. A read of 0 saw the initial value, unless 0 is written to that key.
std::expected<PackedHistory, ReadError> history_of_sessions(const SessionLogs& sessions, const Reading& how) {
  // The sessions advance side by side. That means nothing, but searches try the order of the history first.
  std::vector<std::tuple<double, int64_t, const SessionTransaction*>> order;
  std::set<std::string> zeroed;
  const Value zero = 0, reads = "r", writes = "w";
  for (const auto& [session, all] : sessions) {
    for (size_t i = 0; i < all.size(); ++i) {
      if (!all[i].steps.empty())
        order.emplace_back(static_cast<double>(i) / static_cast<double>(all.size()), session, &all[i]);
      for (const SessionStep& step : all[i].steps) {
        if (step.writes && step.value == zero && all[i].outcome != EventType::kFail) zeroed.insert(to_json(step.key));
      }
    }
  }
  if (order.empty()) return std::unexpected(ReadError{1, 1, "expected transactions that were executed, found none"});
  std::sort(order.begin(), order.end());
  HistoryBuilder builder(HistoryBuilder::Clock::kSeveral);
  ProgressMeter progress(how, "transactions read", order.size());
  for (const auto& [share, session, transaction] : order) {
    if (!progress.advance()) return std::unexpected(ReadError{1, 1, "interrupted while it was read"});
    List steps;
    for (const SessionStep& step : transaction->steps) {
      const bool initial = !step.writes && step.value == zero && !zeroed.contains(to_json(step.key));
      steps.push_back(List{step.writes ? writes : reads, step.key, initial ? Value() : step.value});
    }
    Event event{HistoryBuilder::kMissing, Nanos(0), transaction->outcome, session, "txn", "", std::move(steps), {}};
    if (auto reason = builder.add(std::move(event), 1)) return std::unexpected(ReadError{1, 1, std::move(*reason)});
  }
  builder.history.test.isolation = "strong-session-serializable";
  builder.history.notes = {
      "this format records the order within each session, but neither real time nor an isolation level: name the level "
      "with --model, such as strong-session-snapshot-isolation"};
  if (!zeroed.empty())
    builder.history.notes.emplace_back("0 is written to some keys: if they also held 0 at first, pass --initial 0");
  return builder.finish();
}

// Reads binary data. After the first mistake, `good` is false and `at` stays where it was.
struct ByteCursor {
  std::string_view bytes;
  bool big_endian = false;
  size_t at = 0;
  bool good = true;

  std::string_view take(uint64_t count) {
    good = good && count <= bytes.size() - at;
    return good ? bytes.substr(std::exchange(at, at + count), count) : "";
  }
  uint64_t number(size_t size = 8) {
    const std::string_view digits = take(size);
    uint64_t sum = 0;
    for (size_t i = 0; i < digits.size(); ++i)
      sum = sum << 8 | static_cast<uint8_t>(digits[big_endian ? i : size - 1 - i]);
    return sum;
  }
  int64_t id() { return static_cast<int64_t>(number()); }
  bool flag() {
    const uint64_t byte = number(1);
    good = good && byte <= 1;
    return byte == 1;
  }
  ReadError error(std::string_view what) const {
    return {1, static_cast<int64_t>(at) + 1, fmt::format("{} is truncated or damaged at byte {}", what, at)};
  }
};

// Five numbers and three strings describe the test. Sessions, transactions and steps follow, each after their count.
std::expected<SessionLogs, ReadError> dbcop_bincode(std::string_view bytes) {
  ByteCursor in{bytes};
  in.take(40);
  for (int i = 0; i < 3; ++i) in.take(in.number());
  SessionLogs sessions;
  for (int64_t session = 0, count = in.id(); session < count && in.good; ++session) {
    for (uint64_t transactions = in.number(); transactions > 0 && in.good; --transactions) {
      SessionTransaction& transaction = sessions[session].emplace_back();
      for (uint64_t steps = in.number(); steps > 0 && in.good; --steps) {
        SessionStep step{in.flag(), in.id(), in.id()};
        if (in.flag()) transaction.steps.push_back(std::move(step));
      }
      if (!in.flag()) transaction.outcome = EventType::kFail;
    }
  }
  if (!in.good || in.at < bytes.size()) return std::unexpected(in.error("dbcop's bincode"));
  return sessions;
}

// Reads both of dbcop's forms: events {"Read": {variable, version}}, and the older {write, variable, value, success}.
bool read_dbcop_transaction(const Value& written, SessionTransaction& transaction) {
  const Value& committed = written[written["success"].is_null() ? "committed" : "success"];
  if (!committed.boolean()) transaction.outcome = EventType::kFail;
  for (const Value& event : written["events"].list()) {
    if (const List& compact = event.list(); compact.size() == 3) {  // ["w", variable, version]
      const bool sets = compact[0] == Value("w") && !compact[2].is_null();
      if (!sets && compact[0] != Value("r")) return false;
      transaction.steps.push_back({sets, compact[1], compact[2]});
      continue;
    }
    const bool older = event["write"].is_bool() && event["success"].is_bool();
    const bool writes = event["write"].boolean() || event["Write"].is_map();
    const Value& access = older ? event : event[writes ? "Write" : "Read"];
    const Value& value = access[older ? "value" : "version"];
    if (access["variable"].is_null() || (writes && value.is_null())) return false;
    if (!older || event["success"].boolean()) transaction.steps.push_back({writes, access["variable"], value});
  }
  return committed.is_bool() && written["events"].is_list();
}

std::expected<SessionLogs, ReadError> dbcop_json(std::string_view text) {
  JsonReader json(text);
  Value whole;
  if (!json.read(whole) || !json.end()) return std::unexpected(error_in(text, json.offset(), json.reason()));
  SessionLogs sessions;
  for (const Value& session : (whole.is_map() ? whole["data"] : whole).list()) {
    if (!session.is_list()) return std::unexpected(ReadError{1, 1, "expected a session, found " + to_json(session)});
    auto& all = sessions[std::ssize(sessions)];
    for (const Value& written : session.list()) {
      if (!read_dbcop_transaction(written, all.emplace_back()))
        return std::unexpected(ReadError{1, 1, "expected a transaction, found " + to_json(written)});
    }
  }
  return sessions;
}

// Reads x:=1, x==1 or x==?. JsonReader serves to skip spaces and to read numbers.
bool read_dbcop_step(std::string_view text, JsonReader& in, SessionStep& step) {
  in.peek();
  size_t end = in.offset();
  while (end < text.size() && (is_letter(text[end]) || is_digit(text[end]) || text[end] == '_')) ++end;
  step.key = text.substr(in.offset(), end - in.offset());
  in.back_to(end);
  step.writes = in.skip(':');
  if (step.key.string().empty() || !(step.writes || in.skip('=')) || !in.skip('=')) return false;
  return (!step.writes && in.skip('?')) || (in.read(step.value) && step.value.is_int());
}

// Transactions stand in brackets, followed by ! if they did not commit. Dashes separate the sessions.
std::expected<SessionLogs, ReadError> dbcop_text(std::string_view text) {
  SessionLogs sessions;
  int64_t session = 0;
  for (JsonReader in(text); in.peek() != '\0' || !in.at_end();) {
    if (text.substr(in.offset()).starts_with("//")) {
      in.back_to(std::min(text.find('\n', in.offset()), text.size()));
    } else if (in.skip('-')) {
      session = std::ssize(sessions);
    } else {
      SessionTransaction& transaction = sessions[session].emplace_back();
      bool good = in.skip('[');
      while (good && !in.skip(']')) good = read_dbcop_step(text, in, transaction.steps.emplace_back());
      if (!good) return std::unexpected(error_in(text, in.offset(), "expected a transaction such as [x:=1 y==2 z==?]"));
      if (in.skip('!')) transaction.outcome = EventType::kFail;
    }
  }
  return sessions;
}

// Returns the reader for one of dbcop's three notations, or null.
auto dbcop_reader(std::string_view head) -> decltype(&dbcop_text) {
  constexpr std::string_view kHighHalf("\0\0\0\0", 4);
  if (head.size() > 48 && head.substr(12, 4) == kHighHalf && head.substr(44, 4) == kHighHalf && head[40] != 0)
    return dbcop_bincode;
  JsonReader in(head);
  while (in.skip('-') || (in.skip('/') && in.skip('/')))
    in.back_to(std::min(head.find('\n', in.offset()), head.size()));
  std::string_view name;
  const auto has = [head](const char* text) { return head.find(text) != std::string_view::npos; };
  const bool wrapped = in.skip('{'), listed = !wrapped && in.skip('[');
  if (wrapped ? in.string(name) && (name == "params" || name == "data") : listed && in.skip('['))
    return has("\"events\"") && (has("\"variable\"") || has("\"committed\"")) ? dbcop_json : nullptr;
  SessionStep step;
  return listed && read_dbcop_step(head, in, step) ? dbcop_text : nullptr;
}

// A log of Cobra has these records: S transaction, W write key value, R transaction write key value, C transaction.
// Values are hashes and may repeat, so a version is named by its write and its value together.
std::optional<ReadError> read_cobra_log(std::string_view bytes, std::vector<SessionTransaction>& all) {
  constexpr uint64_t kInitial = 0xbebeebee, kAbsent = 0xdeadbeef;
  ByteCursor in{bytes, true};
  for (uint64_t current = 0; in.good && in.at < bytes.size();) {
    const uint64_t record = in.number(1);
    const bool open = !all.empty() && all.back().outcome == EventType::kInfo;
    if (record == 'S') {
      current = in.number();
      all.emplace_back().outcome = EventType::kInfo;
    } else if (open && record == 'C' && in.number() == current) {
      all.back().outcome = EventType::kOk;
    } else if (open && (record == 'W' || record == 'R')) {
      const uint64_t writer = record == 'R' ? in.number() : 0;
      const int64_t write = in.id(), key = in.id(), value = in.id();
      const bool initial = writer == kInitial || writer == kAbsent;
      all.back().steps.push_back({record == 'W', key, initial ? Value() : Value(fmt::format("{}:{}", write, value))});
    } else {
      in.good = false;
    }
  }
  return in.good ? std::nullopt : std::optional(in.error("Cobra's log"));
}

}  // namespace

bool looks_like_dbcop(std::string_view head) { return dbcop_reader(head) != nullptr; }

std::expected<PackedHistory, ReadError> read_dbcop(TextInput& in, const Reading& how) {
  const auto reader = dbcop_reader(in.head());
  const auto sessions = (reader != nullptr ? reader : dbcop_json)(in.all());
  if (!sessions) return std::unexpected(sessions.error());
  return history_of_sessions(*sessions, how);
}

bool looks_like_plume(std::string_view head) {
  JsonReader in(head);
  return (in.skip('r') || in.skip('w')) && in.skip('(');
}

std::expected<PackedHistory, ReadError> read_plume(TextInput& in, const Reading& how) {
  constexpr int64_t kAborted = -1;
  const std::string text = in.all();
  SessionLogs sessions;
  std::map<std::pair<int64_t, int64_t>, size_t> places;  // of the transactions in their sessions
  for (JsonReader line(text); line.peek() != '\0' || !line.at_end();) {
    const size_t start = line.offset();
    const bool writes = line.skip('w');
    int64_t key = 0, value = 0, session = 0, id = 0;
    const auto number = [&line](int64_t& out, char then) { return line.integer(out) && line.skip(then); };
    if (!(writes || line.skip('r')) || !line.skip('(') || !number(key, ',') || !number(value, ',') ||
        !number(session, ',') || !number(id, ')') || session < 0)
      return std::unexpected(error_in(text, start, "expected r or w, and (KEY,VALUE,SESSION,TRANSACTION)"));
    if (id == kAborted && !writes) continue;
    auto& all = sessions[session];
    const size_t place = id == kAborted ? all.size() : places.try_emplace({session, id}, all.size()).first->second;
    if (place == all.size()) all.emplace_back().outcome = id == kAborted ? EventType::kFail : EventType::kOk;
    all[place].steps.push_back({writes, key, value});
  }
  return history_of_sessions(sessions, how);
}

std::expected<PackedHistory, std::string> read_cobra_logs(const std::vector<ClientFile>& files, const Reading& how) {
  SessionLogs sessions;
  for (const ClientFile& file : files) {
    if (const auto error = read_cobra_log(file.bytes, sessions[std::ssize(sessions)]))
      return std::unexpected(to_string(*error, file.name));
  }
  auto history = history_of_sessions(sessions, how);
  if (!history) return std::unexpected(to_string(history.error(), files.at(0).name));
  history->rest.notes.emplace_back(
      "each value is shown as WRITE:HASH, the id of its write and its hash; the hashes of initial values are not "
      "compared");
  return std::move(*history);
}

}  // namespace checkers
