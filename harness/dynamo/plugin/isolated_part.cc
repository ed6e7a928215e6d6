#include "harness/dynamo/plugin/isolated_part.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <map>

#include "harness/base/program_timer.h"
#include "harness/dynamo/plugin/channel.h"
#include "harness/dynamo/plugin/part_process.h"
#include "harness/virtual_time/uptime.h"

namespace harness {

namespace {

using isolated::Fields;
using isolated::Frame;
using isolated::number_in;
using isolated::Op;
using isolated::pack;

constexpr std::chrono::seconds kLongestCall{10};

// Handles the plug-in's calls with `serve` until the plug-in sends kDone. Returns the result that kDone carries. The
// error says why the plug-in did not finish.
std::expected<std::string, std::string> await_done(
    isolated::Channel& channel, const std::function<void(const Frame&)>& serve = [](const Frame&) {}) {
  ProgramTimer timer(::getpid(), kLongestCall);
  while (true) {
    const std::optional<Frame> frame = channel.receive();
    if (timer.expired()) {
      return std::unexpected(
          fmt::format("it ran out of time: a call did not return within {} s", kLongestCall.count()));
    }
    if (channel.timed_out()) continue;
    if (!frame) return std::unexpected(std::string("it crashed, or called exit()"));
    try {
      if (frame->op == Op::kDone) return frame->fields.at(0);
      if (frame->op == Op::kFailed) return std::unexpected(frame->fields.at(0));
      serve(*frame);
    } catch (const std::out_of_range&) {
      return std::unexpected(std::string("it wrote garbage to its connection to the node"));
    }
  }
}

std::string& loaded_library() {
  static std::string path;
  return path;
}

// Starts a process for the plug-in through a fork server (PartStarter). Each harness process caches one fork server per
// library.
//
// The cache is leaked on purpose: in a forked child, its destructor would kill the parent's fork servers. A fork server
// exits anyway when the process that created it does.
std::expected<isolated::Channel, std::string> start_part(const plugin::Node& functions) {
  static auto& starters = *new std::map<std::pair<pid_t, std::string>, isolated::PartStarter>;
  const std::pair key(::getpid(), loaded_library());
  if (!starters.contains(key)) {
    auto starter = isolated::PartStarter::make(loaded_library(), &functions);
    if (!starter) return std::unexpected(starter.error());
    starters.emplace(key, std::move(*starter));
  }
  return starters.at(key).start_part(kLongestCall);
}

// A part is made when its node starts, which is a reboot of the node's machine.
int64_t clock_origin_ms(const plugin::Node& node) {
  const uint64_t machine = std::ranges::fold_left(
      node.name(), uint64_t{0}, [](uint64_t hash, unsigned char letter) { return sim::mix(hash ^ letter); });
  return vtime::origin_after_reboot(machine, std::chrono::milliseconds(node.now_ms())) / std::chrono::milliseconds(1);
}

class IsolatedPart : public plugin::Part {
 public:
  explicit IsolatedPart(plugin::Node& own) : Part(own), channel_(value_or_exit(start_part(own))) {
    value_or_exit(await_done(channel_));
    send_event(Op::kMake);
  }

  void on_tick() override { send_event(Op::kTick); }
  void on_message(const plugin::Name& from, const plugin::Message& message) override {
    send_event(Op::kMessage, {from, pack(isolated::fields_of(message))});
  }
  void on_read(const plugin::Key& key, const std::vector<plugin::Answer>& answers,
               const plugin::Action& reply) override {
    Fields fields;
    for (const plugin::Answer& each : answers) fields.insert(fields.end(), {each.node, each.state, flag(each.home)});
    send_event(Op::kRead, {key, pack(fields), register_action(reply)});
  }
  void on_change(uint64_t number) override { send_event(Op::kChange, {std::to_string(number)}); }
  void on_promise(uint64_t number, const plugin::Action& action) override {
    send_event(Op::kPromise, {std::to_string(number), register_action(action)});
  }
  void on_synced(uint64_t through) override { send_event(Op::kSynced, {std::to_string(through)}); }
  void on_other_table(const plugin::Name& other, uint64_t theirs, uint64_t ours) override {
    send_event(Op::kOtherTable, {other, std::to_string(theirs), std::to_string(ours)});
  }
  bool hears(const plugin::Letter& letter) override {
    return send_event(Op::kHears,
                      {std::to_string(letter.their_table), std::to_string(letter.our_table), flag(letter.request)});
  }

 private:
  static std::string flag(bool value) { return value ? "1" : ""; }

  template <typename T>
  T value_or_exit(std::expected<T, std::string> result) const {
    if (result) return std::move(*result);
    fmt::print(stderr, "harness: the plug-in failed in {} at {} ms: {}\n", node.name(), node.now_ms(), result.error());
    constexpr int kFailed = 255;
    ::_exit(kFailed);
  }

  // Stores a callback, and returns the id by which the plug-in can call it.
  std::string register_action(const plugin::Action& action) {
    actions_.push_back(action);
    return std::to_string(actions_.size() - 1);
  }

  bool send_event(Op event, Fields fields = {}) {
    fields.insert(fields.begin(), std::to_string(origin_ms_ + node.now_ms()));
    channel_.send(event, fields);
    const auto serve = [this](const Frame& call) {
      if (!carry_out(call)) channel_.send(Op::kAnswer, answer(call));
    };
    return !value_or_exit(await_done(channel_, serve)).empty();
  }

  // Carries out a call that needs no answer. Returns false for any other call.
  bool carry_out(const Frame& call) {
    const Fields& fields = call.fields;
    switch (call.op) {
      case Op::kSend:
        node.send(fields.at(0), isolated::message_in(fields.at(1)));
        return true;
      case Op::kMerge:
        node.merge(fields.at(0), fields.at(1));
        return true;
      case Op::kOverwrite:
        node.overwrite(fields.at(0), fields.at(1));
        return true;
      case Op::kErase:
        node.erase(fields.at(0));
        return true;
      case Op::kWhenStored:
        node.when_stored([this, number = fields.at(0)] { send_event(Op::kStored, {number}); });
        return true;
      case Op::kEraseNote:
        node.erase_note(fields.at(0), fields.at(1));
        return true;
      case Op::kSync:
        node.sync(number_in(fields.at(0)));
        return true;
      case Op::kShow:
        node.show(number_in(fields.at(0)));
        return true;
      case Op::kSendTable:
        node.send_table(fields.at(0));
        return true;
      case Op::kAct:
        actions_.at(number_in(fields.at(0)))();
        return true;
      default:
        return false;
    }
  }

  Fields answer(const Frame& question) const {
    Fields all;
    switch (question.op) {
      case Op::kName:
        return {node.name()};
      case Op::kOthers:
        return node.others();
      case Op::kIsUp:
        return {flag(node.is_up(question.fields.at(0)))};
      case Op::kKeys:
        return node.keys();
      case Op::kNotes:
        for (const plugin::Note& note : node.notes()) all.insert(all.end(), {note.home, note.key, note.state});
        return all;
      default:
        for (const plugin::Key& key : isolated::unpack(question.fields.at(1))) {
          all.push_back(answer_about(key, question.op, question.fields[0]));
        }
        return all;
    }
  }

  std::string answer_about(const plugin::Key& key, Op op, const plugin::Name& other) const {
    switch (op) {
      case Op::kHomes:
        return pack(node.homes(key));
      case Op::kNextHomes:
        return pack(node.next_homes(key));
      case Op::kIsHome:
        return flag(node.is_home(other, key));
      case Op::kStoredState:
        return node.stored(key);
      case Op::kLatestState:
        return node.latest(key);
      case Op::kLatestNote:
        return node.latest_note(other, key);
      default:
        throw std::out_of_range("no such call");
    }
  }

  const int64_t origin_ms_ = clock_origin_ms(node);
  isolated::Channel channel_;
  std::vector<plugin::Action> actions_;
};

}  // namespace

std::expected<const plugin::Plug*, std::string> load_isolated_part(const std::string& file) {
  // The library's role is read only once, so that the library cannot claim another role later.
  static plugin::Plug plug{plugin::Role::kRepair, plugin::make<IsolatedPart>};
  std::error_code error;
  const std::string library = std::filesystem::canonical(file, error).string();
  if (error) return std::unexpected(fmt::format("{}: {}", file, error.message()));
  if (library == loaded_library()) return &plug;
  auto starter = isolated::PartStarter::make(library, nullptr);
  if (!starter) return std::unexpected(starter.error());
  const auto role = starter->start_part(kLongestCall).and_then([](isolated::Channel part) { return await_done(part); });
  if (!role) {
    const size_t named = role.error().starts_with(library + ": ") ? library.size() + 2 : 0;
    return std::unexpected(fmt::format("{}: {}", file, role.error().substr(named)));
  }
  if (number_in(*role) > static_cast<uint64_t>(plugin::Role::kTables)) {
    return std::unexpected(fmt::format("{}: its plugin::kPlug does not name a role from part.h", file));
  }
  plug.role = static_cast<plugin::Role>(number_in(*role));
  loaded_library() = library;
  return &plug;
}

}  // namespace harness
