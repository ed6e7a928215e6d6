// A report as text for people, and as JSON for programs (docs/reference/files.md).
#pragma once

#include <string>
#include <vector>

#include "harness/reconcile/search/search.h"

namespace harness::reconcile {

// A paragraph of a report. Its text may hold anything that the code under test has produced.
struct Line {
  enum class Style {
    kPlain,
    kStep,    // numbered
    kDetail,  // belongs to the line before, and may be cut
    kFailure,
    kRemark,
    kVerbatim,  // must not be wrapped, so that it can be pasted
  };
  Style style;
  std::string text;
};

// `subject` names the code under test, and `stopped` says why not all histories were tried: "out of time".
std::string headline_of(const Report& report, const std::string& subject, const std::string& stopped);
// What follows the headline. The list of what was covered is broken into lines of `width` bytes.
std::vector<Line> lines_of(const Report& report, size_t width);
std::vector<Line> lines_of(const Report& report, const Finding& finding);  // the part about one finding
std::string plain_text(const std::vector<Line>& lines);

Json to_json(const Report& report);

}  // namespace harness::reconcile
