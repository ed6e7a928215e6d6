#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "nemesis/conditions.h"
#include "nemesis/schedule_builder.h"

namespace nemesis::faults {
namespace {

using workloads::Random;
using Id = FaultEvent::Action;

constexpr char kLoseDisk[] = "lose-disk", kOldDisk[] = "old-disk", kLoseMany[] = "lose-many-disks";

void draw_losses(ScheduleBuilder& builder, std::string_view name, const Nodes& nodes, size_t least, size_t most,
                 Id action = Id::kLoseDisk) {
  const Settings& settings = builder.settings;
  Random random = random_of(name, settings.seed);
  // If the nemesis `old-disk` (which restores backups) is active too, space these disk losses further apart. That
  // leaves room between them for one of its faults and the recovery from it.
  const bool leaves_room =
      action != Id::kOldDisk && std::count(settings.nemeses.begin(), settings.nemeses.end(), kOldDisk) > 0;
  const Millis room = leaves_room ? 2 * builder.repair_time() + settings.interval : Millis(0);
  std::vector<Span> others = builder.no_kills();
  for (Span& other : others) other.from -= builder.repair_time();
  Track track(settings, settings.interval / 2, settings.interval / 4, std::move(others), random);
  const Millis since_copy = action == Id::kOldDisk ? kSurelyOlder : Millis(0);
  track.not_before(since_copy);
  std::vector<Strike> losses;
  while (const std::optional<Span> span = track.next()) {
    losses.push_back({*span, choose(nodes, least + random.below(most - least + 1), random)});
    track.not_before(span->to + builder.repair_time() + room + since_copy + around(settings.interval / 2, random));
  }
  builder.add(losses, action, Id::kRestart);
  if (action != Id::kOldDisk) return;
  // Each backup is made after the recovery from the previous disk loss, and at least kSurelyOlder before it is
  // restored.
  Millis earliest(0);
  for (const Strike& loss : losses) {
    const Millis latest = std::max(earliest, loss.span.from - kSurelyOlder);
    const auto drawn = random.below(static_cast<uint64_t>((latest - earliest).count()) + 1);
    builder.add(event_of(earliest + Millis(drawn), Id::kCopyDisk, loss.nodes));
    earliest = loss.span.to + builder.repair_time();
  }
}

void draw_few_losses(ScheduleBuilder& builder) {
  const Nodes nodes = builder.may_lose_disks();
  draw_losses(builder, "lose-disk", nodes, 1, std::min(builder.most_lost_disks(), nodes.size()));
}

void draw_old_disks(ScheduleBuilder& builder) {
  const Nodes nodes = builder.may_lose_disks();
  draw_losses(builder, "old-disk", nodes, 1, std::min(builder.most_lost_disks(), nodes.size()), Id::kOldDisk);
}

// Schedules losses of so many disks at once that acknowledged writes may be lost: at least W disks, and at most all but
// one.
void draw_many_losses(ScheduleBuilder& builder) {
  const Nodes& nodes = builder.settings.nodes;
  const size_t least = std::min(static_cast<size_t>(builder.settings.spare_copies) + 1, nodes.size());
  draw_losses(builder, kLoseMany, nodes, least, std::max(nodes.size() - 1, least));
}

template <const char* name>
std::string why_no_losses(const Settings& settings) {
  if (settings.spare_copies > 0) return "";
  return fmt::format("nemesis {} needs a write quorum of at least 2: with 1, any lost disk may lose data", name);
}

std::string why_no_old_disks(const Settings& settings) {
  if (std::count(settings.nemeses.begin(), settings.nemeses.end(), kLoseMany) > 0)
    return "lose-many-disks and old-disk cannot be combined: together they could wipe every node that can recognize a "
           "restored disk as outdated";
  return why_no_losses<kOldDisk>(settings);
}

}  // namespace

Nemesis lose_disk() {
  return {.name = "lose-disk",
          .what = "kills up to W-1 nodes, wipes their disks, restarts them, and waits for the repair",
          .draw = draw_few_losses,
          .why_not = why_no_losses<kLoseDisk>,
          .actions = {Id::kLoseDisk},
          .loses_disks = true};
}

Nemesis old_disk() {
  return {
      .name = kOldDisk,
      .what = "kills up to W-1 nodes, restores their disks from old backups, restarts them, and waits for the repair",
      .draw = draw_old_disks,
      .why_not = why_no_old_disks,
      .actions = {Id::kCopyDisk, Id::kOldDisk},
      .loses_disks = true,
      .needs_disk = true};
}

Nemesis lose_many_disks() {
  return {.name = kLoseMany,
          .what =
              "kills W or more nodes, wipes their disks and restarts them; this may lose acknowledged writes, so only "
              "the guarantees that still apply are checked",
          .draw = draw_many_losses,
          .actions = {Id::kLoseDisk},
          .loses_disks = true,
          .loses_too_many = true};
}

}  // namespace nemesis::faults
