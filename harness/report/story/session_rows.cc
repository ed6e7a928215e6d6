// The rows of a story for clients that move between nodes: a scenario sends `resume` with their session token.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>

#include "checkers/explain.h"
#include "harness/report/story/draft.h"
#include "harness/report/terminal.h"

namespace harness {
namespace {

// A client that is refused asks again, which is still the same move.
struct SessionMove {
  const Message* request = nullptr;
  const Message* answer = nullptr;  // the last one
  bool is_admitted() const { return answer != nullptr && answer->type == "resume_ok"; }
};

std::vector<SessionMove> moves_between(const std::vector<Message>& messages, checkers::Nanos since,
                                       checkers::Nanos end) {
  std::vector<SessionMove> moves;
  std::map<const Message*, size_t> by_request;
  for (const Message& each : messages) {
    if (each.sent < since || each.sent > end) continue;
    if (each.type == "resume" && is_client_name(each.from)) {
      const auto same = std::ranges::find_if(moves, [&](const SessionMove& move) {
        return move.request->to == each.to && move.request->fields == each.fields && !move.is_admitted();
      });
      by_request[&each] = static_cast<size_t>(same - moves.begin());
      if (same == moves.end()) moves.push_back({&each});
    } else if (each.answers && by_request.contains(&messages[*each.answers])) {
      moves[by_request[&messages[*each.answers]]].answer = &each;
    }
  }
  return moves;
}

void add_move(Draft& draft, const SessionMove& move, Moment::Weight weight) {
  constexpr int kLongest = 60;
  const Message& request = *move.request;
  const std::string token = clip(checkers::to_json(field_of(request, "token")), kLongest);
  const char* fate = move.is_admitted() ? "" : move.answer == nullptr ? ", and gets no answer" : ", and is refused";
  draft.add(weight, request.sent, Moment::Kind::kAsked, request.to,
            fmt::format("a client sends resume with the token {} to {}{}", token, request.to, fate));
  if (!move.is_admitted()) return;
  draft.add(weight, move.answer->sent, Moment::Kind::kAnswered, request.to,
            fmt::format("{} answers resume_ok to the token {}", request.to, token));
}

}  // namespace

// The last move to the node of the last read says most, and then the last few others.
void add_moves(Draft& draft, checkers::Nanos since) {
  constexpr size_t kMaxOthers = 3;
  const std::vector<SessionMove> moves = moves_between(draft.background.turns.messages, since, draft.selection.end);
  const auto reversed = std::views::reverse(moves);
  const std::string reader = draft.selection.all.back()->invocation->fields["node"].string();
  const auto last = std::ranges::find(reversed, reader, [](const SessionMove& move) { return move.request->to; });
  for (size_t i = 0; i < moves.size(); ++i) {
    if (last != reversed.end() && &*last == &moves[i]) {
      add_move(draft, moves[i], Moment::Weight::kEssential);
    } else if (i + kMaxOthers >= moves.size()) {
      add_move(draft, moves[i], Moment::Weight::kCause);
    }
  }
}

}  // namespace harness
