#include "harness/simulation/linux/world.h"

#include <fcntl.h>
#include <sys/epoll.h>

#include <algorithm>
#include <array>
#include <span>
#include <utility>

namespace harness::servers {

struct World::Watched : Io::Watch {
  Watched(World& owner, int fd) : world(owner), descriptor(fd), number(owner.watches_++) {}
  ~Watched() override {
    ::epoll_ctl(world.epoll_.get(), EPOLL_CTL_DEL, descriptor.get(), nullptr);
    world.watched_.erase(number);
  }
  World& world;
  const Fd descriptor;
  const uint64_t number;
};

World::World(sim::EventQueue& queue, const sim::WorldSetup& setup)
    : SimLoop(queue), setup_(setup), epoll_(::epoll_create1(EPOLL_CLOEXEC)), next_event_(*this, [this] {
        const auto event = events_.extract(events_.begin());
        if (!events_.empty()) next_event_.arm(events_.begin()->first - this->time());
        event.mapped()();
      }) {}

void World::at(Instant time, Call call) {
  const auto event = events_.emplace(std::max(time, this->time()), std::move(call));
  if (event == events_.begin()) next_event_.arm(event->first - this->time());
}

std::unique_ptr<Io::Watch> World::watch(int descriptor, uint32_t events, std::function<void(uint32_t)> call) {
  // A copy, because epoll takes a descriptor only once.
  auto made = std::make_unique<Watched>(*this, ::fcntl(descriptor, F_DUPFD_CLOEXEC, 0));
  epoll_event event{events, {.u64 = made->number}};
  if (!made->descriptor || ::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, made->descriptor.get(), &event) != 0)
    refuse(errno_text("the harness cannot add another file descriptor to epoll"));
  watched_[made->number] = std::move(call);
  return made;
}

bool World::serve_descriptors() {
  std::array<epoll_event, 1024> room;
  const std::span ready(room.data(),
                        static_cast<size_t>(std::max(0, ::epoll_wait(epoll_.get(), room.data(), room.size(), 0))));
  std::sort(ready.begin(), ready.end(),
            [](const epoll_event& a, const epoll_event& b) { return a.data.u64 < b.data.u64; });
  for (const epoll_event& event : ready) {
    if (const auto found = watched_.find(uint64_t{event.data.u64}); found != watched_.end())
      std::function(found->second)(event.events);
  }
  return !ready.empty();
}

Duration World::between(Duration shortest, Duration longest, uint64_t drawn) const {
  if (!setup_.network.drawn.has(drawn)) return shortest;
  return shortest + Duration(sim::mix(drawn) % static_cast<uint64_t>((longest - shortest).count() + 1));
}

void World::note(const std::string& who, const std::string& whom, std::string_view bytes) {
  queue().note("send", {static_cast<uint64_t>(time().count()), hash_of(who), hash_of(whom), hash_of(bytes)});
  if (tracer) tracer(who, whom, bytes);
}

void World::refuse(std::string why) {
  if (refusal_.empty()) refusal_ = std::move(why) + ". Test this store on real processes: harness run, without --sim";
}

uint64_t hash_of(std::string_view text) { return std::hash<std::string_view>()(text); }

}  // namespace harness::servers
