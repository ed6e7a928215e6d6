#include "harness/systems/program/program_client.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <utility>

#include "harness/base/assertion_files.h"
#include "harness/systems/program/client_channel.h"
#include "harness/systems/program/json_script.h"

namespace harness {
namespace {

constexpr std::chrono::seconds kLongestStart{10};

}  // namespace

class ProgramConnector::Process {
 public:
  // Set `waits` if the client program pings nodes that may still be starting. The program is then not killed at once
  // for answering late.
  Process(Io& io, const std::vector<std::string>& command, uint64_t& starts, bool waits)
      : command_(command), starts_(starts), waits_(waits), io_(io) {}
  ~Process() { end(); }

  void send(const Host& host, const Request& request, std::chrono::milliseconds timeout, Connection::Done done) {
    if (program_) on_readable();
    done_ = std::move(done);
    result_ = {};
    timeout_ = timeout;
    if (!program_) {
      if (std::string error = start(host); !error.empty()) return lose(error, Script::Loss::kNotSent);
    }
    // The request is one line: the operation, and the node to send it to.
    channel_.send(
        fmt::format(R"({{"node":"{}","address":"{}:{}",{})", host.name, host.ip, host.port, request.front().substr(1)));
    if (channel_.has_dropped()) return lose("client program: " + end(), Script::Loss::kNotSent);
    if (channel_.unsent() > 0) writable_ = io_.watch(channel_.input(), Io::Ready::kToWrite, [this] { on_writable(); });
    awaits_answer_ = true;
    program_->wake();
    deadline_.arm(timeout);
  }

  // Starts the program ahead of its first operation. If the start fails, that operation reports the error.
  void prepare(const Host& host) {
    if (!program_) start(host);
  }

  void cancel() {
    deadline_.disarm();
    deferred_.disarm();
    const bool is_open = std::exchange(awaits_answer_, false);
    if (!std::exchange(done_, nullptr)) return;
    if (waits_) {
      to_drop_ += is_open;  // the harness's own requests change nothing, so they may run to their end
    } else {
      end();
    }
  }

  bool is_idle() const { return !done_; }

 private:
  // Returns an error, or "".
  std::string start(const Host& host) {
    int ends[2];
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return errno_text("client program");
    const Fd theirs(ends[1]);
    auto channel = ClientChannel::open(Fd(ends[0]));
    if (!channel) return channel.error();
    channel_ = std::move(*channel);
    log_ = host.log.parent_path() / "clients.log";
    const Fd errors = open_to_append(log_.c_str());
    Subprocess::Options options{
        .input = theirs.get(), .output = theirs.get(), .errors = errors.get(), .search_path = true};
    if (!host.assertions.empty()) options.environment = {assertion_variable(host.assertions, "client", ++starts_)};
    auto program = io_.start(command_, options);
    if (!program) return "client program: " + program.error();
    program_ = std::move(*program);
    started_ = io_.loop().now();
    has_answered_ = false;
    to_drop_ = 0;
    readable_ = io_.watch(channel_.output(), Io::Ready::kToRead, [this] { on_readable(); });
    return "";
  }

  // Ends the client program. If it had already exited by itself, returns how it exited.
  std::string end() {
    readable_.reset();
    writable_.reset();
    channel_ = {};
    if (!program_) return "";
    const Subprocess::End end = program_->kill();
    program_.reset();
    if (end.signal == 0) return fmt::format("it exited with code {}", end.code);
    return end.killed ? "it closed its standard output" : fmt::format("it was killed by signal {}", end.signal);
  }

  // Reads what the program has written, and returns the answer to the open operation if it is there.
  std::optional<std::string> read_answer() {
    std::optional<std::string> answer;
    std::string strays;
    for (ClientChannel::Line& line : channel_.receive()) {
      const bool answers = is_answer_line(line.text);
      const bool fits = answers && awaits_answer_ && !line.early;
      if (answers && to_drop_ > 0) {
        --to_drop_;
        has_answered_ = true;
      } else if (fits && !answer) {
        answer = std::move(line.text);
        has_answered_ = true;
      } else {
        if (fits && *answer != line.text) answer = R"({"type":"info","error":"the client program gave two answers"})";
        if (stray_.empty()) stray_ = beginning_of(line.text);
        strays += line.text + "\n";
      }
    }
    if (!strays.empty()) (void)!::write(open_to_append(log_.c_str()).get(), strays.data(), strays.size());
    return answer;
  }

  void on_writable() {
    channel_.flush();
    program_->wake();
    if (channel_.unsent() == 0) writable_.reset();
  }

  void on_readable() {
    program_->wake();
    if (std::optional<std::string> answer = read_answer()) {
      awaits_answer_ = false;
      result_.answered = true;
      result_.reply.kind = Reply::Kind::kString;
      result_.reply.text = std::move(*answer);
      deadline_.disarm();
      return deliver();
    }
    if (!channel_.closed() && !channel_.overlong()) return;
    const std::string how =
        channel_.closed() ? end() : fmt::format("it wrote a line longer than {} MiB", LineChannel::kLongestAnswerMb);
    end();
    if (awaits_answer_ && stray_.empty()) stray_ = "(" + how + "; see clients.log)";
    if (awaits_answer_) lose(fmt::format("client program {}: {}; see clients.log", command_.front(), how));
  }

  // Handles a time-out by killing the client program. A program that started less than kLongestStart ago is spared if
  // it has never answered, or if waits_ is set. Its late answer is then dropped.
  void late() {
    if ((!has_answered_ || waits_) && io_.loop().now() - started_ < kLongestStart) {
      ++to_drop_;
    } else {
      end();
    }
    lose(fmt::format("the client program did not answer within {} ms ({})", timeout_.count(),
                     stray_.empty() ? "does it flush its output?" : "this line is not an answer: " + stray_));
  }

  // Reports the lost request from the event loop, so that the callback never runs inside send().
  void lose(std::string why, Script::Loss loss = Script::Loss::kNoAnswer) {
    deadline_.disarm();
    awaits_answer_ = false;
    result_.answered = false;
    result_.loss = loss;
    result_.why = std::move(why);
    deferred_.arm({});
  }

  // The callback `done` may send the next request or destroy this object, so no member is used after calling it.
  void deliver() {
    const Connection::Done done = std::exchange(done_, nullptr);
    result_.stray = std::exchange(stray_, {});
    if (done) done(std::move(result_));
  }

  const std::vector<std::string>& command_;
  uint64_t& starts_;
  const bool waits_;
  Io& io_;
  std::unique_ptr<Io::Program> program_;
  ClientChannel channel_;
  std::filesystem::path log_;
  std::string stray_;  // for the next outcome
  bool awaits_answer_ = false;
  std::unique_ptr<Io::Watch> readable_, writable_;
  Timer deadline_{io_.loop(), [this] { late(); }};
  Timer deferred_{io_.loop(), [this] { deliver(); }};
  std::chrono::steady_clock::time_point started_;
  bool has_answered_ = false;  // the program has answered at least once since it was started
  int to_drop_ = 0;            // late answers that are still to come
  std::chrono::milliseconds timeout_{0};
  Connection::Done done_;
  Connection::Outcome result_;
};

namespace {

class ProgramConnection : public Connection {
 public:
  ProgramConnection(std::shared_ptr<ProgramConnector::Process> process, Host host)
      : process_(std::move(process)), host_(std::move(host)) {}

  void send(const Request& request, std::chrono::milliseconds timeout, Done done) override {
    process_->send(host_, request, timeout, std::move(done));
  }
  void cancel() override { process_->cancel(); }

 private:
  std::shared_ptr<ProgramConnector::Process> process_;
  const Host host_;
};

// A connection of the harness itself, which borrows a process for each request.
class BorrowingConnection : public Connection {
 public:
  using Borrow = std::function<std::shared_ptr<ProgramConnector::Process>()>;
  BorrowingConnection(Borrow borrow, Host host) : borrow_(std::move(borrow)), host_(std::move(host)) {}
  ~BorrowingConnection() override { BorrowingConnection::cancel(); }

  void send(const Request& request, std::chrono::milliseconds timeout, Done done) override {
    borrowed_ = borrow_();
    borrowed_->send(host_, request, timeout, [this, then = std::move(done)](Outcome outcome) {
      borrowed_.reset();
      then(std::move(outcome));
    });
  }
  void cancel() override {
    if (borrowed_) std::exchange(borrowed_, nullptr)->cancel();
  }

 private:
  const Borrow borrow_;
  const Host host_;
  std::shared_ptr<ProgramConnector::Process> borrowed_;
};

}  // namespace

ProgramConnector::ProgramConnector(Io& io, std::vector<std::string> command) : io_(io), command_(std::move(command)) {
  // Each program takes several descriptors, so the usual limit of 1,024 is too low for hundreds of clients.
  allow_descriptors(8'192);
}

ProgramConnector::~ProgramConnector() = default;

std::unique_ptr<Connection> ProgramConnector::connect(const Host& host, const std::vector<Request>& /*greeting*/,
                                                      uint64_t client) {
  if (client == 0)
    return std::make_unique<BorrowingConnection>(std::bind_front(&ProgramConnector::idle_process, this, host.name),
                                                 host);
  return std::make_unique<ProgramConnection>(process_of(client), host);
}

std::shared_ptr<ProgramConnector::Process> ProgramConnector::idle_process(const std::string& node) {
  std::vector<std::shared_ptr<Process>>& all = own_processes_[node];
  const auto idle = std::ranges::find_if(all, &Process::is_idle);
  return idle != all.end() ? *idle : all.emplace_back(std::make_shared<Process>(io_, command_, starts_, true));
}

void ProgramConnector::expect(uint64_t client, const Host& host) { process_of(client)->prepare(host); }

std::shared_ptr<ProgramConnector::Process>& ProgramConnector::process_of(uint64_t client) {
  std::shared_ptr<Process>& process = processes_[client];
  if (!process) process = std::make_shared<Process>(io_, command_, starts_, false);
  return process;
}

}  // namespace harness
