#include "node/wire/command.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>
#include <utility>

namespace node {

namespace {

using Kind = Command::Kind;
using enum Access;

struct Shape {
  std::string_view name;
  Kind kind;
  Access access;     // decides both how the command is executed and what it waits for in a pipeline
  size_t arguments;  // the number of arguments after the name; the first is the key
  const char* usage;
  const char* what;
  int64_t unit = 0;  // the delta of INCR (1) or DECR (-1); for DECRBY, the factor -1 that is applied to the argument
};

constexpr std::array kShapes = {
    Shape{"GET", Kind::kGet, kRead, 1, "GET key", "the value; of several siblings the latest"},
    Shape{"SET", Kind::kSet, kBlindWrite, 2, "SET key value", "writes a value over what the coordinator holds"},
    Shape{"DEL", Kind::kDel, kReadThenWrite, 1, "DEL key", "deletes a value, a cart or a set"},
    Shape{"EXISTS", Kind::kExists, kRead, 1, "EXISTS key", "whether the key holds anything"},
    Shape{"VGET", Kind::kVget, kRead, 1, "VGET key", "a context token, and every sibling"},
    Shape{"VPUT", Kind::kVput, kBlindWrite, 2, "VPUT key value [CTX token]",
          "writes over exactly what the token covers"},
    Shape{"VDEL", Kind::kVdel, kBlindWrite, 1, "VDEL key CTX token", "deletes exactly what the token covers"},
    Shape{"CART.ADD", Kind::kCartAdd, kBlindWrite, 3, "CART.ADD key item quantity",
          "adds to a cart; tells the addition's tag"},
    Shape{"CART.REMOVE", Kind::kCartRemove, kReadThenWrite, 2, "CART.REMOVE key item [CTX tag,tag...]",
          "takes the additions out that were seen; tells their tags"},
    Shape{"CART.GET", Kind::kCartGet, kRead, 1, "CART.GET key", "items, quantities, tags"},
    Shape{"SADD", Kind::kSadd, kBlindWrite, 2, "SADD key member", "adds to a set"},
    Shape{"SREM", Kind::kSrem, kReadThenWrite, 2, "SREM key member [CTX tag,tag...]",
          "takes the additions out that were seen"},
    Shape{"SMEMBERS", Kind::kSmembers, kRead, 1, "SMEMBERS key [WITHTAGS]", "the members of a set"},
    Shape{"SCARD", Kind::kScard, kRead, 1, "SCARD key", "how many members a set has"},
    Shape{"SISMEMBER", Kind::kSismember, kRead, 2, "SISMEMBER key member", "whether a set has it"},
    Shape{"COUNTER.INCR", Kind::kCounterIncr, kBlindWrite, 2, "COUNTER.INCR key delta [ID session seq plus minus]",
          "adds; with ID, a retry counts once"},
    Shape{"COUNTER.GET", Kind::kCounterGet, kRead, 1, "COUNTER.GET key", "the sum"},
    Shape{"INCR", Kind::kCounterIncr, kBlindWrite, 1, "INCR key", "adds one", 1},
    Shape{"DECR", Kind::kCounterIncr, kBlindWrite, 1, "DECR key", "subtracts one", -1},
    Shape{"INCRBY", Kind::kCounterIncr, kBlindWrite, 2, "INCRBY key amount", "adds"},
    Shape{"DECRBY", Kind::kCounterIncr, kBlindWrite, 2, "DECRBY key amount", "subtracts", -1},
    Shape{"RESTORE", Kind::kRestore, kBlindWrite, 2, "RESTORE key record [AT ms]",
          "merges what SNAPSHOT told of a key, at that time, into it"},
};

constexpr auto kAccessByKind = [] {
  std::array<Access, kShapes.size()> table{};
  for (const Shape& shape : kShapes) table[static_cast<size_t>(shape.kind)] = shape.access;
  return table;
}();

// Redis commands that span several keys. The node recognises them only to explain that it does not support them.
constexpr std::array kSeveralItems = {"MGET",        "MSET",        "MSETNX",     "RENAME", "RENAMENX",
                                      "COPY",        "SUNION",      "SINTER",     "SDIFF",  "SMOVE",
                                      "SUNIONSTORE", "SINTERSTORE", "SDIFFSTORE", "BITOP",  "SINTERCARD"};

constexpr int64_t kSnapshotVersion = 1;  // version of the record format in RESTORE (docs/reference/files.md)
constexpr int64_t kMaxQuantity = 1'000'000'000'000;
constexpr size_t kMaxItemBytes = 1000;

char upper(char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c; }

const Shape* find_shape(std::string_view name) {
  const auto matches = [name](const Shape& shape) { return std::ranges::equal(name, shape.name, {}, upper); };
  const auto it = std::find_if(kShapes.begin(), kShapes.end(), matches);
  return it == kShapes.end() ? nullptr : it;
}

std::unexpected<Error> bad(std::string text) {
  return std::unexpected(Error{Error::Kind::kBadRequest, std::move(text)});
}
std::unexpected<Error> too_big(std::string text) {
  return std::unexpected(Error{Error::Kind::kTooBig, std::move(text)});
}

// Parses the quantity of CART.ADD, or the delta of a counter command.
Result<int64_t> parse_amount(const Words& words, const Shape& shape) {
  if (shape.arguments == 1) return shape.unit;  // INCR and DECR take no amount
  const std::string& text = words[shape.arguments];
  const std::optional<int64_t> amount = parse_integer(text);
  const int64_t most = shape.kind == Kind::kCartAdd ? kMaxQuantity : std::numeric_limits<int64_t>::max();
  const int64_t least = shape.kind == Kind::kCartAdd ? -kMaxQuantity : std::numeric_limits<int64_t>::min();
  if (!amount || *amount > most || *amount < least) {
    return bad("'" + text.substr(0, 32) + "' is no integer between " + std::to_string(least) + " and " +
               std::to_string(most));
  }
  if (*amount == 0 && shape.kind == Kind::kCartAdd) return bad("quantity 0 adds nothing");
  if (shape.unit >= 0) return *amount;
  if (*amount == least) return bad("decrement would overflow");
  return -*amount;
}

// Checks the snapshot's format version, given as VERSION n after the record. Without that option the version is 1.
Result<void> check_snapshot(const Words& words, size_t options) {
  for (size_t i = options; i + 1 < words.size(); ++i) {
    const std::optional<int64_t> version = to_upper(words[i]) == "VERSION" ? parse_integer(words[i + 1]) : 1;
    if (!version || *version < 1) return bad("VERSION of RESTORE is that of the snapshot's format, from 1 on");
    if (*version > kSnapshotVersion) {
      return bad("the snapshot's format has version " + std::to_string(*version) +
                 ", and this node knows versions up to " + std::to_string(kSnapshotVersion));
    }
  }
  return {};
}

// Returns whether every sequence number in the record is far enough below 2^64 to be incremented safely. The limit is
// twice the largest number that a client may supply (Dot::kMaxNamed), so records produced by a node always pass.
bool leaves_room_to_count(const Record& record) {
  constexpr uint64_t kLimit = 2 * Dot::kMaxNamed;
  const std::vector<Context::Run>& runs = record.context.runs();
  return std::all_of(runs.begin(), runs.end(), [](const Context::Run& run) { return run.last < kLimit; }) &&
         std::all_of(record.tallies.begin(), record.tallies.end(),
                     [](const Tally& tally) { return tally.n < kLimit; }) &&
         record.linear.tag.counter < kLimit;
}

// Parses the options that follow the fixed arguments.
class OptionParser {
 public:
  OptionParser(const Words& words, size_t position, const Options& options, Command& command)
      : words_(words), at_(position), options_(options), command_(command) {}

  Result<void> parse() {
    while (at_ < words_.size()) {
      std::string name = to_upper(words_[at_++]);
      Result<void> done = one(name);
      if (!done) return done;
    }
    return {};
  }

 private:
  Result<void> one(std::string_view name) {
    if (name == "R") return quorum(name, command_.r);
    if (name == "W") return quorum(name, command_.w);
    if (name == "MODE") {
      command_.mode = at_ < words_.size() ? parse_mode(words_[at_++]) : std::nullopt;
      if (!command_.mode) return bad("MODE is strict, sloppy or lin");
      return {};
    }
    if (name == "TIMEOUT") {
      std::optional<int64_t> ms = number();
      if (!ms || *ms < 1 || *ms > 600'000) return bad("TIMEOUT is 1 to 600000 milliseconds");
      command_.timeout = std::chrono::milliseconds(*ms);
      return {};
    }
    if (name == "TABLE") {
      std::optional<int64_t> epoch = number();
      if (!epoch || *epoch < 0) return bad("TABLE is the epoch of the client's routing table, as ROUTE told it");
      command_.table = static_cast<uint64_t>(*epoch);
      return {};
    }
    if (name == "AT" && command_.kind == Kind::kRestore) {
      std::optional<int64_t> ms = number();
      if (!ms || *ms < 0) return bad("AT is the time of the snapshot, in milliseconds since 1970");
      command_.snapshot_ms = static_cast<uint64_t>(*ms);
      return {};
    }
    if (name == "ID") return identity();
    if (name == "CTX") return context();
    // Skip the VERSION option, which check_snapshot has already checked.
    if (name == "VERSION" && command_.kind == Kind::kRestore && number()) return {};
    if (name == "WITHTAGS" && command_.kind == Kind::kSmembers) {
      command_.with_tags = true;
      return {};
    }
    if (command_.kind == Kind::kDel || command_.kind == Kind::kExists) {
      return bad("one key at a time: no operation spans several items");
    }
    if (command_.kind == Kind::kSadd || command_.kind == Kind::kSrem) {
      return bad("unknown option '" + std::string(name.substr(0, 32)) + "' (one member at a time)");
    }
    return bad("unknown option '" + std::string(name.substr(0, 32)) + "'");
  }

  std::optional<int64_t> number() { return at_ < words_.size() ? parse_integer(words_[at_++]) : std::nullopt; }

  Result<void> quorum(std::string_view name, std::optional<int>& target) {
    std::optional<int64_t> value = number();
    if (!value || *value < 1 || *value > options_.replicas) {
      return bad(std::string(name) + " is 1 to " + std::to_string(options_.replicas) + ", the number of replicas");
    }
    target = static_cast<int>(*value);
    return {};
  }

  Result<void> identity() {
    if (command_.kind != Kind::kCounterIncr && !command_.adds_item() && !command_.removes_item() &&
        !command_.plain_write()) {
      return bad("ID goes with CART.ADD, CART.REMOVE, SADD, SREM, COUNTER.INCR, and in MODE lin with SET and DEL");
    }
    if (at_ < words_.size()) command_.session = Actor::session(words_[at_++]);
    if (!command_.identified()) return bad("the session of ID is 1 to 16 characters of A-Za-z0-9._-");
    std::optional<int64_t> seq = number();
    if (!seq || *seq < 1 || static_cast<uint64_t>(*seq) > Dot::kMaxNamed) {
      return bad("the seq of ID is an integer from 1 to " + std::to_string(Dot::kMaxNamed));
    }
    command_.seq = static_cast<uint64_t>(*seq);
    if (command_.kind != Kind::kCounterIncr) return {};
    std::optional<int64_t> plus = number();
    std::optional<int64_t> minus = number();
    if (!plus || !minus || *plus < 0 || *minus < 0) {
      return bad("ID of an increment is: session, seq, and the session's totals of what it added and subtracted");
    }
    command_.plus = static_cast<uint64_t>(*plus);
    command_.minus = static_cast<uint64_t>(*minus);
    return {};
  }

  Result<void> context() {
    if (at_ >= words_.size()) return bad("CTX needs a value");
    const std::string& token = words_[at_++];
    if (command_.kind == Kind::kVput || command_.kind == Kind::kVdel) {
      Context context;
      if (!Context::from_token(token, context)) return bad("CTX is not a token that VGET gave");
      command_.context = std::move(context);
      return {};
    }
    if (!command_.removes_item()) return bad("CTX goes with VPUT, VDEL, CART.REMOVE and SREM");
    command_.tags.emplace();
    for (size_t start = 0; start < token.size();) {
      size_t comma = std::min(token.find(',', start), token.size());
      Dot dot = Dot::parse(std::string_view(token).substr(start, comma - start));
      if (dot.n == 0) {
        return bad("CTX of " + std::string(command_.name) + " is a list of tags that " +
                   (command_.of_set() ? "SMEMBERS key WITHTAGS" : "CART.GET") + " showed, joined by commas");
      }
      command_.tags->push_back(dot);
      start = comma + 1;
    }
    return {};
  }

  const Words& words_;
  size_t at_;
  const Options& options_;
  Command& command_;
};

}  // namespace

Access Command::access() const { return kAccessByKind[static_cast<size_t>(kind)]; }

bool is_http(const Words& words) {
  constexpr std::string_view kMethods[] = {"GET",    "HEAD",    "POST",    "PUT",  "PATCH",
                                           "DELETE", "OPTIONS", "CONNECT", "TRACE"};
  return words.size() == 3 && words[2].starts_with("HTTP/") && std::ranges::count(kMethods, words[0]) > 0;
}

bool Command::repeatable() const {
  switch (kind) {
    case Kind::kCartAdd:
    case Kind::kCounterIncr:
      return identified();
    case Kind::kCartRemove:
    case Kind::kSrem:
      return tags.has_value();
    case Kind::kRestore:
      return true;
    default:
      return is_read();
  }
}

Result<void> Command::fits(Mode in) const {
  if (in == Mode::kLin && kind != Kind::kGet && !plain_write()) {
    return bad("MODE lin is for GET, SET and DEL; this command takes MODE strict or sloppy");
  }
  if (in != Mode::kLin && plain_write() && identified()) {
    return bad("ID goes with SET and DEL in MODE lin only: elsewhere a retry is another write");
  }
  return {};
}

std::string to_upper(std::string text) {
  for (char& c : text) c = upper(c);
  return text;
}

std::string to_lower(std::string text) {
  for (char& c : text) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return text;
}

std::optional<int64_t> parse_integer(const std::string& text) {
  int64_t value = 0;
  const std::errc error = std::from_chars(text.data(), text.data() + text.size(), value).ec;
  return error == std::errc() && text == std::to_string(value) ? std::optional(value) : std::nullopt;
}

std::optional<Mode> parse_mode(const std::string& text) {
  std::string name = to_upper(text);
  if (name == "STRICT") return Mode::kStrict;
  if (name == "SLOPPY") return Mode::kSloppy;
  if (name == "LIN") return Mode::kLin;
  return std::nullopt;
}

bool is_data_command(const std::string& name) {
  return find_shape(name) != nullptr ||
         std::find(kSeveralItems.begin(), kSeveralItems.end(), name) != kSeveralItems.end();
}

// Computes the edit distance (optimal string alignment) row by row.
bool is_near(std::string_view a, std::string_view b) {
  const size_t allowed = std::min(a.size(), b.size()) / 3;
  if (a.size() > b.size() + allowed || b.size() > a.size() + allowed) return false;
  std::vector<size_t> before, last(b.size() + 1), row(b.size() + 1);
  for (size_t j = 0; j <= b.size(); ++j) last[j] = j;
  for (size_t i = 1; i <= a.size(); ++i) {
    row[0] = i;
    for (size_t j = 1; j <= b.size(); ++j) {
      row[j] = std::min({last[j] + 1, row[j - 1] + 1, last[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1)});
      const bool swapped = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
      if (swapped) row[j] = std::min(row[j], before[j - 2] + 1);
    }
    before = std::exchange(last, row);
  }
  return last[b.size()] <= allowed;
}

std::vector<CommandForm> data_commands() {
  std::vector<CommandForm> forms;
  for (const Shape& shape : kShapes) {
    forms.push_back({shape.name.data(), shape.usage, shape.what, shape.arguments, shape.access != kRead});
  }
  return forms;
}

Access access_of(const Words& words, Mode usual) {
  const Shape* shape = find_shape(words[0]);
  if (shape == nullptr || words.size() <= shape->arguments) return Access::kNone;
  const auto is_lin = [](const std::string& word) { return parse_mode(word) == Mode::kLin; };
  const auto options = words.begin() + 1 + static_cast<std::ptrdiff_t>(shape->arguments);
  return usual == Mode::kLin || std::any_of(options, words.end(), is_lin) ? kReadThenWrite : shape->access;
}

Result<Command> parse_command(const Words& words, const Options& options) {
  const Shape* shape = find_shape(words[0]);
  if (shape == nullptr) return bad(to_upper(words[0]) + " is not supported: no operation spans several items");
  if (words.size() <= shape->arguments) {
    return bad("wrong number of arguments for '" + std::string(shape->name) + "': " + shape->usage);
  }
  Command command;
  command.kind = shape->kind;
  command.name = shape->name;
  command.key += words[1];
  if (command.key.empty()) return bad("the key is empty");
  if (command.key.size() > Options::kMaxKeyBytes) {
    return too_big("key of " + std::to_string(command.key.size()) + " bytes exceeds " +
                   std::to_string(Options::kMaxKeyBytes));
  }
  if (shape->kind == Kind::kSet || shape->kind == Kind::kVput) command.value += words[2];
  if (command.value.size() > Options::kMaxValueBytes) {
    return too_big("value of " + std::to_string(command.value.size()) + " bytes exceeds " +
                   std::to_string(Options::kMaxValueBytes));
  }
  if (command.adds_item() || command.removes_item() || shape->kind == Kind::kSismember) {
    command.item = words[2];
    if (command.item.empty() || command.item.size() > kMaxItemBytes) {
      return bad(std::string(command.of_set() ? "a member" : "an item") + " is 1 to " + std::to_string(kMaxItemBytes) +
                 " bytes");
    }
  }
  if (shape->kind == Kind::kCartAdd || shape->kind == Kind::kCounterIncr) {
    Result<int64_t> amount = parse_amount(words, *shape);
    if (!amount) return std::unexpected(amount.error());
    command.amount = *amount;
  }
  if (shape->kind == Kind::kRestore) {
    if (Result<void> known = check_snapshot(words, shape->arguments + 1); !known) return std::unexpected(known.error());
    Record record;
    if (!Record::decode(words[2], record) || !leaves_room_to_count(record)) {
      return bad("the record of RESTORE is none that SNAPSHOT gave");
    }
    command.value = words[2];
    command.mode = Mode::kStrict;                    // RESTORE always uses a strict quorum, whatever the default mode
    command.timeout = 10 * options.request_timeout;  // it comes in bulk, and may wait behind many megabytes
  }
  Result<void> parsed = OptionParser(words, shape->arguments + 1, options, command).parse();
  if (!parsed) return std::unexpected(parsed.error());
  if (command.kind == Kind::kVdel && !command.context)
    return bad("VDEL needs CTX: what it deletes is what VGET showed");
  return command;
}

}  // namespace node
