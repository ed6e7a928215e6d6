// The names that earlier releases used, so that existing programs compile. New code uses none of them.
//
// Members cannot stand here: CheckerInput, Judgement and ProgressMeter mark theirs as "earlier name". The headers
// headway.h, judging.h, subject.h and trial.h lead to their successors.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace checkers {

using Headway = class ProgressMeter;
using Judging = struct CheckOptions;
using Subject = struct DataType;
using Terms = struct Promises;

struct History;
Subject subject_of(const History& history, const std::string& model = {});
Subject subject_of(const History& history, const std::vector<std::string_view>& names, const std::string& model);

}  // namespace checkers
