// The report of a run as one page for a browser: the verdict, what contradicts what, the whole history as pictures.
// harness/web/report.js draws it, docs/report.md is for its readers.
#pragma once

#include <string>
#include <vector>

#include "checkers/verdict.h"
#include "harness/report/story/subject.h"
#include "harness/report/text.h"

namespace harness {

// What neither the history nor the judgement tells. All of it may be missing.
struct ReportFacts {
  std::string title = {};               // "cart under partition", or the name of a file
  std::vector<Fact> facts = {};         // "again": the command
  std::vector<std::string> notes = {};  // said beside the verdict
  std::string schedule = {};            // of the faults, as text
  std::vector<WitnessStory> stories = {};
  // Which nodes keep which part of the keys: {"from","to","homes"}, and where keys of witnesses lie: {"key": 0.25}.
  checkers::Value ring = {};
  checkers::Value places = {};
};

// `judgement` is of `history`.
std::string html_report(const checkers::History& history, const checkers::Judgement& judgement,
                        const ReportFacts& facts);

// The data of that page, as JSON.
std::string report_json(const checkers::History& history, const checkers::Judgement& judgement,
                        const ReportFacts& facts);

}  // namespace harness
