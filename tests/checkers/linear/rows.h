// Builds an imported history from operations with a start and an end.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "checkers/history.h"
#include "checkers/linear/linearizability.h"

namespace checkers::linear {

struct Row {
  std::string f;
  checkers::Value input = {}, output = {};
  int64_t start = 0, end = 0;  // kOpen if no answer came
};

// Operations that touch are concurrent.
inline checkers::History history_of(const std::vector<Row>& rows) {
  std::vector<std::tuple<int64_t, bool, size_t>> moments;
  for (size_t i = 0; i < rows.size(); ++i) {
    moments.emplace_back(rows[i].start, false, i);
    if (rows[i].end != kOpen) moments.emplace_back(rows[i].end, true, i);
  }
  std::sort(moments.begin(), moments.end());
  checkers::History history;
  for (const auto& [time, ends, i] : moments) {
    Event& event = history.events.emplace_back();
    event.index = std::ssize(history.events) - 1;
    event.type = ends ? EventType::kOk : EventType::kInvoke;
    event.process = static_cast<int64_t>(i);
    event.f = rows[i].f;
    event.value = ends ? rows[i].output : rows[i].input;
  }
  return history;
}

}  // namespace checkers::linear
