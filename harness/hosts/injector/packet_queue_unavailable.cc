// Replaces packet_queue.cc in a build without libnetfilter_queue. No queue can be created, so none is ever used.
#include <cstdlib>

#include "harness/hosts/injector/packet_queue.h"

namespace harness::faults {

std::expected<std::unique_ptr<PacketQueue>, std::string> PacketQueue::create(uint64_t) {
  return std::unexpected<std::string>(
      "this harness was built without libnetfilter_queue (Debian: libnetfilter-queue-dev)");
}

PacketQueue::~PacketQueue() = default;
std::expected<uint64_t, std::string> PacketQueue::set(const std::string&, const Impairment&) { std::abort(); }
int PacketQueue::fd() const { std::abort(); }
void PacketQueue::work() { std::abort(); }

}  // namespace harness::faults
