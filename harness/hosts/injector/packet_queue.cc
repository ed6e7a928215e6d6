#include "harness/hosts/injector/packet_queue.h"

// The kernel's headers must be included after those of the C library.
#include <arpa/inet.h>
#include <netinet/ip.h>
#include <sys/socket.h>
//
#include <libnetfilter_queue/libnetfilter_queue.h>
#include <linux/netfilter.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <utility>

namespace harness::faults {
namespace {

// The queue's limits are raised, because the defaults (1,024 packets and a few hundred KiB) drop packets under ordinary
// load.
constexpr uint32_t kMaxHeldPackets = 65'536;
constexpr unsigned kSocketBytes = 16 << 20;
constexpr unsigned kMaxPacketBytes = 0xffff;

iphdr header_of(std::string_view packet) {
  iphdr header = {};
  std::memcpy(&header, packet.data(), std::min(packet.size(), sizeof header));
  return header;
}

}  // namespace

std::expected<std::unique_ptr<PacketQueue>, std::string> PacketQueue::create(uint64_t seed) {
  std::unique_ptr<PacketQueue> queue(new PacketQueue(seed));
  queue->raw_socket_ = Fd(socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_RAW));
  if (!queue->raw_socket_) return errno_error("opening a raw socket");
  return queue;
}

// Opens the queue, retrying with a fresh socket after each failure. The library reads the kernel's replies from the
// socket that also delivers packets, and fails if a packet arrives before the reply.
std::expected<void, std::string> PacketQueue::open_queue() {
  constexpr int kAttempts = 5;
  std::expected<void, std::string> opened;
  for (int attempt = 0; attempt < kAttempts && queue_ == nullptr; ++attempt) {
    opened = try_to_open_queue();
    if (!opened) close_socket();
  }
  return opened;
}

std::expected<void, std::string> PacketQueue::try_to_open_queue() {
  handle_ = nfq_open();
  if (handle_ == nullptr) return errno_error("opening a socket to netfilter");
  nfnl_rcvbufsiz(nfq_nfnlh(handle_), kSocketBytes);
  const auto on_packet = [](nfq_q_handle*, nfgenmsg*, nfq_data* data, void* self) {
    unsigned char* payload = nullptr;
    const auto size = static_cast<size_t>(std::max(0, nfq_get_payload(data, &payload)));
    const uint32_t id = ntohl(nfq_get_msg_packet_hdr(data)->packet_id);
    static_cast<PacketQueue*>(self)->take(id, {reinterpret_cast<const char*>(payload), size});
    return 0;
  };
  queue_ = nfq_create_queue(handle_, kQueueNumber, on_packet, this);
  if (queue_ == nullptr || nfq_set_mode(queue_, NFQNL_COPY_PACKET, kMaxPacketBytes) < 0) {
    return errno_error("NFQUEUE is not available (kernel module nfnetlink_queue)");
  }
  nfq_set_queue_maxlen(queue_, kMaxHeldPackets);
  return {};
}

// Closes the queue. The kernel drops any packets that are still in it.
void PacketQueue::close_queue() {
  if (queue_ == nullptr) return;
  receive();
  deliver_until(Clock::time_point::max());
  close_socket();
}

void PacketQueue::close_socket() {
  nfq_q_handle* const queue = std::exchange(queue_, nullptr);
  if (queue != nullptr) nfq_destroy_queue(queue);
  if (handle_ != nullptr) nfq_close(std::exchange(handle_, nullptr));
  held_.clear();
  links_.clear();
}

PacketQueue::~PacketQueue() {
  close_queue();
  if (!queued_.empty()) (void)queue_packets_from({});
}

int PacketQueue::fd() const { return handle_ == nullptr ? -1 : nfq_fd(handle_); }

std::expected<uint64_t, std::string> PacketQueue::set(const std::string& name, const Impairment& impairment) {
  Addresses wanted = impairment.from;
  for (const auto& [other, active] : active_) {
    if (other != name) wanted.insert(active.impairment.from.begin(), active.impairment.from.end());
  }
  if (wanted.empty()) {
    close_queue();
  } else if (const auto opened = open_queue(); !opened) {
    return std::unexpected(opened.error());
  }
  wanted.insert(queued_.begin(), queued_.end());
  if (wanted != queued_) {
    if (const auto changed = queue_packets_from(wanted); !changed) return std::unexpected(changed.error());
    queued_ = std::move(wanted);
  }
  return std::exchange(active_[name], Active{impairment, 0}).affected;
}

void PacketQueue::work() {
  if (queue_ == nullptr) return;
  receive();
  deliver_until(Clock::now());
}

// Receives a limited number of packets per call, so that a flood cannot starve the event loop's other work.
void PacketQueue::receive() {
  constexpr int kPacketsAtOnce = 256;
  alignas(nlmsghdr) static char message[kMaxPacketBytes + 4096];
  for (int i = 0; i < kPacketsAtOnce; ++i) {
    const ssize_t size = recv(fd(), message, sizeof message, MSG_DONTWAIT);
    if (size > 0) {
      nfq_handle_packet(handle_, message, static_cast<int>(size));
    } else if (errno == ENOBUFS) {
      std::fputs("harness-faults: the kernel dropped packets that came faster than they were read\n", stderr);
    } else {
      return;
    }
  }
}

void PacketQueue::take(uint32_t id, std::string_view packet) {
  if (queue_ == nullptr) return;  // the queue is closing; nfq_destroy_queue() still calls us for late packets
  const uint32_t source = header_of(packet).saddr;
  const Clock::time_point now = Clock::now();
  Link& link = links_[source];
  Clock::time_point due = now;
  bool reorders = false;
  bool doubled = false;
  for (auto& [name, active] : active_) {
    const Impairment& impairment = active.impairment;
    if (!impairment.from.contains(source)) continue;
    const bool limited = impairment.kilobits_per_second > 0;
    if (random_.chance(impairment.lost_percent) || (limited && link.busy_until > now + kMaxBacklog)) {
      ++active.affected;
      nfq_set_verdict(queue_, id, NF_DROP, 0, nullptr);
      return;
    }
    Clock::duration delay = impairment.delay;
    delay += std::chrono::microseconds(random_.below(static_cast<uint64_t>(impairment.jitter.count()) + 1));
    if (limited) {
      const std::chrono::nanoseconds sending(packet.size() * 8'000'000 / impairment.kilobits_per_second);
      link.busy_until = std::max(link.busy_until, now) + sending;
      delay += link.busy_until - now;
    }
    const bool doubles = random_.chance(impairment.doubled_percent);
    if (doubles || delay.count() > 0) ++active.affected;
    due += delay;
    doubled = doubled || doubles;
    reorders = reorders || impairment.reorders;
  }
  if (!reorders) due = link.last_delivery = std::max(due, link.last_delivery);
  held_.emplace(due, Held{id, std::string(doubled ? packet : "")});
}

void PacketQueue::deliver_until(Clock::time_point time) {
  for (; !held_.empty() && held_.begin()->first <= time; held_.erase(held_.begin())) {
    const Held& packet = held_.begin()->second;
    nfq_set_verdict(queue_, packet.id, NF_ACCEPT, 0, nullptr);
    if (packet.copy.empty()) continue;
    // The duplicate is sent to this machine's own address. It arrives on the loopback device, so it is not queued
    // again.
    sockaddr_in to = {};
    to.sin_family = AF_INET;
    to.sin_addr.s_addr = header_of(packet.copy).daddr;
    sendto(raw_socket_.get(), packet.copy.data(), packet.copy.size(), 0, reinterpret_cast<sockaddr*>(&to), sizeof to);
  }
}

}  // namespace harness::faults
