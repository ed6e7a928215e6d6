#include "nemesis/partitions.h"

#include <fmt/format.h>

#include <algorithm>

#include "nemesis/schedule_builder.h"

namespace nemesis::faults {
namespace {

using workloads::Random;
using Id = FaultEvent::Action;

std::string_view shape_for(const std::string& aim, std::string_view drawn) {
  if (aim == kLeader) return kLeader;
  if (aim == "one") return "isolate-one";
  if (aim == "minority" || aim == "majority") return "halves";
  return drawn;
}

void draw_partitions(ScheduleBuilder& builder) {
  const Settings& settings = builder.settings;
  Random random = random_of("partition", settings.seed);
  Track track(settings, settings.interval / 4, settings.interval / 2, builder.repairs(), random);
  track.outlast_elections();
  const std::vector<std::string_view> shapes = possible_shapes(settings);
  while (const std::optional<Span> span = track.next()) {
    const std::string_view drawn = shapes[random.below(shapes.size())];
    const std::string_view shape = settings.partition_shape.empty() ? shape_for(settings.aim, drawn) : drawn;
    Nodes order = shuffled(settings.nodes, random);
    std::ranges::stable_partition(order,
                                  [&](const auto& node) { return std::ranges::contains(settings.aimed_nodes, node); });
    FaultEvent start = partition_in_shape(shape, order, random);
    start.at = span->from;
    builder.add(std::move(start));
    builder.add(event_of(span->to, Id::kHeal));
  }
}

std::string why_no_partition(const Settings& settings) {
  const std::string& shape = settings.partition_shape;
  const size_t count = settings.nodes.size();
  size_t least = shape.empty() ? least_nodes(shape) : SIZE_MAX;
  for (const std::string& one : shapes_in(shape)) least = std::min(least, least_nodes(one));
  if (count >= least) return "";
  return fmt::format("a partition{} needs at least {} nodes, but there {} {}",
                     shape.empty() ? "" : " of shape " + shape, least, count == 1 ? "is" : "are", count);
}

}  // namespace

Nemesis partition() {
  return {.name = "partition",
          .what = "partitions the network between nodes, in random shapes or the one given with --partition",
          .draw = draw_partitions,
          .why_not = why_no_partition,
          .actions = {Id::kPartition},
          .takes_aim = true};
}

}  // namespace nemesis::faults
