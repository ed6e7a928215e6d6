#include "harness/hosts/injector/server.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstdlib>
#include <memory>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/base/shell.h"
#include "harness/hosts/injector/control.h"
#include "harness/hosts/injector/damage.h"
#include "harness/hosts/injector/disk.h"
#include "harness/hosts/injector/packet_queue.h"
#include "harness/hosts/injector/wrong_clock.h"

namespace harness::faults {
namespace {

using std::chrono::milliseconds;

struct Engines {
  uint64_t seed;
  Disk disk;
  Damage damage;
  WrongClock clock;
  std::unique_ptr<PacketQueue> queue;  // created by the first command that needs it
};

struct Operands {
  std::vector<int64_t> numbers;
  Addresses addresses;
  Fd& attachment;  // see answer_order()
};

Answer count_text(uint64_t count) { return std::to_string(count); }

Answer damage_text(const Answer& what) {
  return what.transform([](const std::string& words) { return words.empty() ? "0 no file holds data" : "1 " + words; });
}

Answer set_disk(Engines& engines, const Disk::Behaviour& behaviour) { return count_text(engines.disk.set(behaviour)); }

Answer set_clock(Engines& engines, const WrongClock::Setting& setting) {
  constexpr int64_t kLargestDrift = 500'000;
  if (std::abs(setting.drift_millionths) <= kLargestDrift) return count_text(engines.clock.set(setting) ? 1 : 0);
  return std::unexpected(fmt::format("clock drift must not exceed {} parts per million", kLargestDrift));
}

Answer impair(Engines& engines, const std::string& name, const Impairment& impairment) {
  if (!engines.queue) {
    auto queue = PacketQueue::create(engines.seed);
    if (!queue) return std::unexpected(queue.error());
    engines.queue = std::move(*queue);
  }
  return engines.queue->set(name, impairment).and_then(count_text);
}

struct OrderKind {
  // The command's name, then its numeric operands (marked [-] if they may be negative), then optionally ADDRESS...
  std::string_view usage;
  std::string_view what;
  Answer (*carry_out)(Engines&, Operands&);
};

constexpr OrderKind kOrders[] = {
    {"slow-disk MS", "every sync takes this long",
     [](Engines& e, Operands& o) { return set_disk(e, {.sync_time = milliseconds(o.numbers[0])}); }},
    {"hang-disk", "no sync returns", [](Engines& e, Operands&) { return set_disk(e, {.hung = true}); }},
    {"fail-disk", "every sync fails with EIO", [](Engines& e, Operands&) { return set_disk(e, {.sync_error = EIO}); }},
    {"fill-disk", "making or growing a file fails with ENOSPC",
     [](Engines& e, Operands&) { return set_disk(e, {.full = true}); }},
    {"tear-disk MS", "like slow-disk; when the node exits, a simulated power cut tears its unsynced writes",
     [](Engines& e, Operands& o) { return set_disk(e, {.sync_time = milliseconds(o.numbers[0]), .tears = true}); }},
    {"good-disk", "ends the five disk faults above; counts the calls that they affected",
     [](Engines& e, Operands&) { return set_disk(e, {}); }},
    {"write-back", "makes everything durable",
     [](Engines& e, Operands&) {
       e.disk.unsynced().write_back();
       return count_text(0);
     }},
    {"cut-power", "undoes and counts the changes that were not synced; kill the node first",
     [](Engines& e, Operands&) { return count_text(e.disk.cut_power()); }},
    {"effects", "lists what the disk faults have done to files since the last such order",
     [](Engines& e, Operands&) {
       constexpr std::streamoff kRoom = 32 << 10;  // of an answer
       std::ostringstream lines;
       for (const FileEffect& each : e.disk.unsynced().effects().take()) {
         if (lines.tellp() < kRoom) lines << each;
       }
       return Answer(lines.str());
     }},
    {"flip-bit", "flips one bit of one file", [](Engines& e, Operands&) { return damage_text(e.damage.flip_bit()); }},
    {"truncate-file", "cuts up to 4 KiB of data off one file",
     [](Engines& e, Operands&) { return damage_text(e.damage.truncate_file()); }},
    {"repair-files", "undoes flip-bit and truncate-file, except where the node has written since",
     [](Engines& e, Operands&) { return count_text(e.damage.repair()); }},
    {"delay MS JITTER_MS ADDRESS...",
     "delays packets from these addresses by MS plus up to JITTER_MS, without reordering",
     [](Engines& e, Operands& o) {
       return impair(e, "delay",
                     {.from = o.addresses, .delay = milliseconds(o.numbers[0]), .jitter = milliseconds(o.numbers[1])});
     }},
    {"disturb LOST DOUBLED JITTER_MS ADDRESS...",
     "drops LOST percent of packets and duplicates DOUBLED percent; jitter reorders packets",
     [](Engines& e, Operands& o) {
       return impair(e, "disturb",
                     {.from = o.addresses,
                      .jitter = milliseconds(o.numbers[2]),
                      .reorders = o.numbers[2] > 0,
                      .lost_percent = static_cast<uint64_t>(o.numbers[0]),
                      .doubled_percent = static_cast<uint64_t>(o.numbers[1])});
     }},
    {"limit KBIT_PER_S ADDRESS...", "the bandwidth from each address",
     [](Engines& e, Operands& o) {
       return impair(e, "limit", {.from = o.addresses, .kilobits_per_second = static_cast<uint64_t>(o.numbers[0])});
     }},
    {"reset ADDRESS...", "resets and counts the TCP connections with these addresses",
     [](Engines&, Operands& o) { return reset_connections(o.addresses).and_then(count_text); }},
    {"skew-clock [-]MS", "shifts the wall clock by MS milliseconds",
     [](Engines& e, Operands& o) { return set_clock(e, {.skew = milliseconds(o.numbers[0])}); }},
    {"strobe-clock [-]MS PERIOD_MS", "like skew-clock, but switches the shift on or off every PERIOD_MS",
     [](Engines& e, Operands& o) {
       return set_clock(e, {milliseconds(o.numbers[0]), milliseconds(o.numbers[1])});
     }},
    {"drift-clock [-]MILLIONTHS", "all clocks run too fast",
     [](Engines& e, Operands& o) { return set_clock(e, {.drift_millionths = o.numbers[0]}); }},
    {"true-clock", "ends skew, strobe or drift (only one is active); clock commands return 1 if they changed the clock",
     [](Engines& e, Operands&) { return set_clock(e, {}); }},
    {"send-clock", "",  // sent by `harness-faults run-with-clock`
     [](Engines& e, Operands& o) {
       o.attachment = Fd(dup(e.clock.file().get()));
       return count_text(0);
     }},
    {"attach-sync-calls", "",  // sent by `harness-faults run`
     [](Engines& e, Operands& o) {
       e.disk.attach_sync_calls(std::move(o.attachment));
       return count_text(0);
     }},
    {"attach", "",  // sent by `harness-faults run`
     [](Engines& e, Operands& o) {
       return e.disk.attach(std::move(o.attachment)).transform([] { return std::string("0"); });
     }},
};

bool parse_operands(const std::vector<std::string>& usage, const std::vector<std::string>& words, Operands& operands) {
  const bool takes_addresses = usage.back() == "ADDRESS...";
  const size_t fixed = usage.size() - (takes_addresses ? 1 : 0);
  if (words.size() < fixed || (!takes_addresses && words.size() > fixed)) return false;
  for (size_t i = 1; i < words.size(); ++i) {
    const std::string& word = words[i];
    if (i < fixed) {
      int32_t value = 0;
      const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), value);
      if (error != std::errc() || end != word.data() + word.size()) return false;
      if (value < 0 && !usage[i].starts_with("[-]")) return false;
      operands.numbers.push_back(value);
    } else {
      uint32_t value = 0;
      if (inet_pton(AF_INET, word.c_str(), &value) != 1) return false;
      operands.addresses.insert(value);
    }
  }
  return true;
}

Answer carry_out(Engines& engines, const std::string& text, Fd& attachment) {
  const std::vector<std::string> words = words_of(text);
  for (const OrderKind& kind : kOrders) {
    const std::vector<std::string> usage = words_of(kind.usage);
    if (words.empty() || usage[0] != words[0]) continue;
    Operands operands{.numbers = {}, .addresses = {}, .attachment = attachment};
    if (parse_operands(usage, words, operands)) return kind.carry_out(engines, operands);
    return std::unexpected(fmt::format("expected \"{}\", got \"{}\"", kind.usage, text));
  }
  return std::unexpected(fmt::format("unknown order \"{}\": see harness-faults --help", text));
}

pollfd for_reading(const Fd& fd) { return {.fd = fd.get(), .events = POLLIN, .revents = 0}; }

void wait_for_work(const Engines& engines, std::vector<pollfd>& descriptors) {
  engines.disk.add_descriptors(descriptors);
  Clock::time_point deadline = engines.disk.next_deadline();
  if (engines.queue) {
    descriptors.push_back({.fd = engines.queue->fd(), .events = POLLIN, .revents = 0});
    deadline = std::min(deadline, engines.queue->next_deadline());
  }
  const int64_t nanoseconds = std::max<int64_t>(0, std::chrono::nanoseconds(deadline - Clock::now()).count());
  const timespec timeout = to_timespec(nanoseconds);
  ppoll(descriptors.data(), descriptors.size(), &timeout, nullptr);
}

}  // namespace

std::string describe_orders() {
  std::string text;
  for (const OrderKind& kind : kOrders) {
    if (!kind.what.empty()) text += fmt::format("  {:<42} {}\n", kind.usage, kind.what);
  }
  return text;
}

std::expected<void, std::string> serve(const std::string& folder, uint64_t seed, DiskRules rules) {
  const Fd end = open_stop_signals();
  const auto listener = listen_for_orders(folder);
  if (!listener) return std::unexpected(listener.error());
  umask(0);                // the kernel has already applied the node's umask
  allow_descriptors(~0U);  // one for every file that the node has looked up
  auto clock = WrongClock::create();
  if (!clock) return std::unexpected(clock.error());
  Engines engines{seed, Disk(folder, seed, rules), Damage(folder, seed), std::move(*clock), nullptr};
  std::vector<Fd> senders;  // connections whose commands have not arrived yet
  while (true) {
    std::vector<pollfd> descriptors = {for_reading(end), for_reading(*listener)};
    const size_t first_sender = descriptors.size();
    for (const Fd& sender : senders) descriptors.push_back(for_reading(sender));
    wait_for_work(engines, descriptors);
    if (descriptors[0].revents != 0) return {};
    engines.disk.work();
    if (engines.queue) engines.queue->work();
    for (size_t i = 0; i < senders.size(); ++i) {
      if (descriptors[first_sender + i].revents != 0)
        answer_order(std::move(senders[i]), std::bind_front(carry_out, std::ref(engines)));
    }
    if (descriptors[1].revents != 0) senders.push_back(accept_sender(*listener));
    std::erase_if(senders, [](const Fd& sender) { return !sender; });
  }
}

}  // namespace harness::faults
