// The checker `echo`. Each reply must equal its request; a different reply was damaged, or meant for another client.
#include <fmt/format.h>

#include "checkers/collections/checks.h"
#include "checkers/explain.h"
#include "checkers/input.h"

namespace checkers {

Result check_echo(const CheckerInput& input) {
  Result result = result_of("echo", "each reply equals the message that was sent");
  Findings findings;
  int64_t sent = 0, answered = 0;
  ProgressMeter progress(input.options, "echo", input.operations.all().size());
  for (const Operation& operation : input.operations.all()) {
    if (!progress.advance()) break;
    if (!operation.is(Op::kEcho)) continue;
    ++sent;
    if (!operation.ok()) continue;
    ++answered;
    // The answer may be a map with the field "echo", because Maelstrom records the whole body of a reply.
    const Value &answer = operation.result(), &asked = operation.argument();
    if (answer == asked || (answer.is_map() && answer["echo"] == asked)) continue;
    findings.add([&] {
      return prove(Anomaly::kAnotherAnswer, {&operation}, Text("It sent {}, but the reply was {}.", asked, answer));
    });
  }
  result.evidence = {{"messages sent", sent}, {"messages answered", answered}};
  result.conclude({"answers", answered});
  result.summary = answered == 0 ? "no message was answered"
                                 : fmt::format("{} answered, {} of the replies differed from the request",
                                               count(answered, "message"), findings.count());
  findings.move_into(result);
  return result;
}

}  // namespace checkers
