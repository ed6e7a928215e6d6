#include "checkers/common/left_out.h"

#include <fmt/format.h>

#include <string_view>

#include "checkers/explain.h"

namespace checkers {
namespace {

constexpr struct {
  std::string_view beginning;  // of the name; the first row that fits is used
  std::string_view unit;
  std::string_view text;  // {0} is the number with its unit, and {1} the name
} kLeftOut[] = {
    {"acknowledged writes that nodes may", "write",
     "whether {0} survived, because faults wiped more nodes than the store tolerates"},
    {"additions that had a rival", "addition",
     "whether {0} survived, because last-write-wins allows other writes to overwrite them"},
    {"operations after too many", "operation",
     "{0} that ran after faults had wiped more nodes than the store promises to survive"},
    {"reads after too many", "read",
     "{0} that ran after faults had wiped more nodes than the store promises to survive"},
    {"changes that the store had compacted", "change",
     "the replay of {0}, which the store had compacted before the final watches began"},
    {"counters without a final read", "counter", "the final value of {0}, because no final read succeeded"},
    {"differences between final reads", "case",
     "whether final reads agree: they differed in {0}, but a write of unknown outcome may have taken effect between "
     "them"},
    {"exits and error reports caused", "node failure",
     "whether nodes keep running when their disks fail: {0} of that kind did not count as crashes"},
    {"missing elements on nodes", "enqueued element",
     "whether the store lost {0}: never dequeued, but perhaps still on a node that was not drained"},
    {"missing elements that unanswered", "enqueued element",
     "whether the store lost {0}: never seen again, but perhaps taken by a dequeue that got no response"},
    {"increments of unknown outcome", "increment",
     "whether {0} of unknown outcome took effect, and so masked the loss of another"},
    {"transfers of unknown outcome", "transfer",
     "whether {0} of unknown outcome took effect, and so masked the loss of another"},
    {"nodes that answered no final read", "", "the final data of {1}"},
    {"whether failed cas", "compare-and-set operation",
     "{0} that failed: the checkers assume that they had no effect, and do not verify that they had to fail"},
    {"whether restarted nodes", "", "whether nodes accept writes after their restart"},
    {"whether ", "", "{1}"},
    {"the order of ", "", "{1}"},
    {"the durability of ", "", "{1}"},
    {"uniqueness", "", "{1}"},
};

}  // namespace

std::string describe_left_out(const std::string& name, int64_t number) {
  for (const auto& [beginning, unit, text] : kLeftOut) {
    if (name.starts_with(beginning)) return fmt::format(fmt::runtime(text), count(number, unit), name);
  }
  // A name with a semicolon ends in its own unit, as in "…; attempts".
  return fmt::format(fmt::runtime(name.find(';') == std::string::npos ? "{} ({} in all)" : "{}: {}"), name, number);
}

std::string describe_exempted(const std::string& anomaly, int64_t number) {
  if (anomaly == "returned item") return count(number, "removed item") + " came back";
  if (anomaly == "unchecked write")
    return count(number, "write") +
           " exempt from the durability check, because more nodes lost their data than the store tolerates";
  return count(number, anomaly);
}

}  // namespace checkers
