#include "harness/dynamo/plugin/part_process.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <map>
#include <unordered_map>

#include "harness/base/confinement.h"
#include "harness/base/program_timer.h"
#include "node/runtime/plugin_library.h"

namespace harness::isolated {

namespace {

using plugin::Key;
using plugin::Name;
using plugin::State;

// A proxy for the node inside the plug-in's process. It forwards the plug-in's calls over the channel.
class RemoteNode : public plugin::Node {
 public:
  RemoteNode(Channel& channel, const plugin::Node& functions) : channel_(channel), functions_(functions) {}

  void serve(const plugin::Plug& plug) {
    while (const auto event = channel_.receive()) {
      now_ms_ = std::stoll(event->fields.at(0));
      forget_keys();
      const bool result = dispatch(plug, *event);
      channel_.send(Op::kDone, {result ? "1" : ""});
    }
  }

  Name name() const override { return name_; }
  int64_t now_ms() const override { return now_ms_; }
  std::vector<Name> others() const override { return ask(Op::kOthers); }
  bool is_up(const Name& node) const override { return !ask(Op::kIsUp, {node}).at(0).empty(); }
  std::vector<Name> homes(const Key& key) const override { return unpack(ask_about(key, Op::kHomes)); }
  std::vector<Name> next_homes(const Key& key) const override { return unpack(ask_about(key, Op::kNextHomes)); }
  bool is_home(const Name& node, const Key& key) const override { return !ask_about(key, Op::kIsHome, node).empty(); }
  State stored(const Key& key) const override { return ask_about(key, Op::kStoredState); }
  State latest(const Key& key) const override { return ask_about(key, Op::kLatestState); }
  State latest_note(const Name& home, const Key& key) const override { return ask_about(key, Op::kLatestNote, home); }

  std::vector<Key> keys() const override {
    if (!keys_.empty()) return keys_;
    keys_ = ask(Op::kKeys);
    for (size_t place = 0; place < keys_.size(); ++place) places_.emplace(keys_[place], place);
    return keys_;
  }

  std::vector<plugin::Note> notes() const override {
    const Fields fields = ask(Op::kNotes);
    std::vector<plugin::Note> all;
    for (size_t i = 0; i + 2 < fields.size(); i += 3) all.push_back({fields[i], fields[i + 1], fields[i + 2]});
    return all;
  }

  void send(const Name& to, const plugin::Message& message) override {
    channel_.send(Op::kSend, {to, pack(fields_of(message))});
  }
  void send_table(const Name& to) override { channel_.send(Op::kSendTable, {to}); }
  void merge(const Key& key, const State& state) override { change(Op::kMerge, {key, state}); }
  void overwrite(const Key& key, const State& state) override { change(Op::kOverwrite, {key, state}); }
  void erase(const Key& key) override { change(Op::kErase, {key}); }
  void erase_note(const Name& home, const Key& key) override { change(Op::kEraseNote, {home, key}); }
  void sync(uint64_t through) override { change(Op::kSync, {std::to_string(through)}); }
  void show(uint64_t through) override { change(Op::kShow, {std::to_string(through)}); }
  void when_stored(plugin::Action then) override {
    waiting_.emplace(++last_wait_, std::move(then));
    channel_.send(Op::kWhenStored, {std::to_string(last_wait_)});
  }

  State join(const State& a, const State& b) const override { return functions_.join(a, b); }
  bool is_tombstone(const State& state) const override { return functions_.is_tombstone(state); }
  uint64_t hash(const std::string& text) const override { return functions_.hash(text); }

 private:
  // Calls the plug-in's handler for the event. Returns the result of hears() for kHears, and false otherwise.
  bool dispatch(const plugin::Plug& plug, const Frame& event) {
    const Fields& fields = event.fields;
    const auto number = [&fields](size_t place) { return number_in(fields.at(place)); };
    switch (event.op) {
      case Op::kMake:
        name_ = ask(Op::kName).at(0);
        part_ = plug.make(*this);
        break;
      case Op::kTick:
        part_->on_tick();
        break;
      case Op::kMessage:
        part_->on_message(fields.at(1), message_in(fields.at(2)));
        break;
      case Op::kRead:
        part_->on_read(fields.at(1), answers_in(unpack(fields.at(2))), action(fields.at(3)));
        break;
      case Op::kChange:
        part_->on_change(number(1));
        break;
      case Op::kPromise:
        part_->on_promise(number(1), action(fields.at(2)));
        break;
      case Op::kSynced:
        part_->on_synced(number(1));
        break;
      case Op::kOtherTable:
        part_->on_other_table(fields.at(1), number(2), number(3));
        break;
      case Op::kHears:
        return part_->hears({number(1), number(2), !fields.at(3).empty()});
      case Op::kStored:
        waiting_.extract(number(1)).mapped()();
        break;
      default:
        break;
    }
    return false;
  }

  static std::vector<plugin::Answer> answers_in(const Fields& fields) {
    std::vector<plugin::Answer> all;
    for (size_t i = 0; i + 2 < fields.size(); i += 3) all.push_back({fields[i], fields[i + 1], !fields[i + 2].empty()});
    return all;
  }

  plugin::Action action(const std::string& number) {
    return [this, number] { change(Op::kAct, {number}); };
  }

  Fields ask(Op op, const Fields& fields = {}) const {
    channel_.send(op, fields);
    auto answer = channel_.receive();
    if (!answer) ::_exit(0);  // the node is gone
    return std::move(answer->fields);
  }

  // Asks the node a question about one key. If the plug-in has just listed the node's keys, it will probably ask the
  // same about each of them. In that case this function asks about all listed keys in one batch, and caches the
  // answers.
  std::string ask_about(const Key& key, Op op, const Name& node = "") const {
    const auto place = places_.find(key);
    if (place == places_.end()) return ask(op, {node, pack({key})}).at(0);
    Fields& answers = answers_[{op, node}];
    if (answers.empty()) answers = ask(op, {node, pack(keys_)});
    return answers.at(place->second);
  }

  void change(Op op, const Fields& fields) {
    forget_keys();
    channel_.send(op, fields);
  }

  void forget_keys() {
    if (keys_.empty()) return;
    places_.clear();
    keys_.clear();
    answers_.clear();
  }

  Channel& channel_;
  const plugin::Node& functions_;
  Name name_;
  int64_t now_ms_ = 0;
  std::map<uint64_t, plugin::Action> waiting_;  // the callbacks passed to when_stored(), by id
  uint64_t last_wait_ = 0;
  // A cache of the node's answers about its keys. Every new event, and every change by the plug-in, clears it.
  mutable std::vector<Key> keys_;
  mutable std::unordered_map<std::string_view, size_t>
      places_;  // each key's index in keys_ and in the lists of answers_
  mutable std::map<std::pair<Op, Name>, Fields> answers_;
  std::unique_ptr<plugin::Part> part_;
};

[[noreturn]] void run_part(const std::string& library, Channel channel, const plugin::Node* functions) {
  try {
    const auto plug = confine(confinement_of_programs().value_or(Confinement{.home = library})).and_then([&library] {
      return node::load_plugin(library);
    });
    channel.send(plug ? Op::kDone : Op::kFailed,
                 {plug ? std::to_string(static_cast<int>((*plug)->role)) : plug.error()});
    if (plug && functions != nullptr) RemoteNode(channel, *functions).serve(**plug);
  } catch (const std::exception& error) {
    channel.send(Op::kFailed, {std::string("it threw an exception: ") + error.what()});
  }
  channel.flush();
  ::_exit(0);
}

// The main loop of the PartStarter's process. A plug-in inherits only its channel and standard error. Its standard
// output is redirected, so that it cannot interfere with the verdict that the harness prints.
int start_parts(const std::string& library, int socket, const plugin::Node* functions) {
  constexpr int kOrders = STDERR_FILENO + 1;
  ::dup2(socket, kOrders);
  ::dup2(::open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
  ::dup2(STDERR_FILENO, STDOUT_FILENO);
  ::closefrom(kOrders + 1);
  std::setvbuf(stdout, nullptr, _IONBF, 0);
  std::signal(SIGCHLD, SIG_IGN);  // the kernel reaps the plug-ins' processes
  prepare_confinement();
  while (true) {
    Parcel order = receive_parcel(kOrders, 1);  // any byte, with the two sockets of the channel
    if (order.text.empty()) return 0;
    Channel channel(std::move(order.descriptors[0]), std::move(order.descriptors[1]));
    const pid_t part = ::fork();
    if (part < 0) {
      channel.send(Op::kFailed, {errno_text("its process could not be started")});
      channel.flush();
    }
    if (part != 0) continue;
    ::close(kOrders);
    run_part(library, std::move(channel), functions);
  }
}

}  // namespace

std::expected<PartStarter, std::string> PartStarter::make(const std::string& library, const plugin::Node* functions) {
  auto orders = open_socket_pair(SOCK_STREAM);
  if (!orders) return std::unexpected(orders.error());
  auto process = Subprocess::start_copy([&] { return start_parts(library, orders->theirs.get(), functions); }, {});
  if (!process) return std::unexpected(process.error());
  return PartStarter(std::move(*process), std::move(orders->ours));
}

std::expected<Channel, std::string> PartStarter::start_part(std::chrono::seconds timeout) {
  auto to = open_socket_pair(SOCK_STREAM), from = open_socket_pair(SOCK_STREAM);
  if (!to || !from) return std::unexpected(to ? from.error() : to.error());
  const timeval time{timeout.count(), 0}, look{0, std::chrono::microseconds(ProgramTimer::kLookEvery).count()};
  ::setsockopt(to->ours.get(), SOL_SOCKET, SO_SNDTIMEO, &time, sizeof time);
  ::setsockopt(from->ours.get(), SOL_SOCKET, SO_RCVTIMEO, &look, sizeof look);
  if (!send_parcel(orders_.get(), ".", to->theirs.get(), from->theirs.get()))
    return errno_error("starting the plug-in's process");
  return Channel(std::move(from->ours), std::move(to->ours));
}

}  // namespace harness::isolated
