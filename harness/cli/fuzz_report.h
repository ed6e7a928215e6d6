// What `harness fuzz` and `harness fuzz merge` both print: progress, the failures that were found, and the verdict.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "checkers/value.h"
#include "checkers/verdict.h"
#include "harness/report/junit.h"
#include "harness/report/terminal.h"
#include "harness/search/fuzz/campaign.h"

namespace harness {

// Shows the progress of a search. A terminal gets one line that is overwritten; a pipe gets a new line every few
// seconds.
CampaignProgress progress_on(Terminal& terminal);

// Prints what was not tested, and each failure class with its shrunk schedule, or with the reason why it was not
// shrunk.
void print_findings(Terminal& terminal, const CampaignState& state, const std::vector<std::string>& arguments);
// Says for each of these lines of --known what the search does not test.
void print_given_up(Terminal& terminal, const std::vector<std::string>& known_lines);

// Explains why a schedule is still long, if it is and if it requires a limit (harness/search/shrink/legal.h).
void print_why_long(Terminal& terminal, const Smallest& smallest, const std::string& indent);

// Names the story, the report and the picture of messages, as far as the folder of a failure has them.
void print_files_of_finding(Terminal& terminal, const std::filesystem::path& folder, const std::string& indent);

// The message for a search whose seeds lack evidence: some guarantee was never tested, or the verdict of every seed is
// unknown. Otherwise "".
std::string why_search_is_unknown(const CampaignState& state);

// The verdict of a search. A search without failures is valid only if it is `complete`, which means that all requested
// seeds were run, and if it has tested every guarantee.
checkers::Verdict verdict_of_search(const CampaignState& state, bool complete);

// Returns the result of a search as JSON, for --json.
checkers::Value to_value(const CampaignState& state, uint64_t first_seed, checkers::Verdict verdict);

// A case for the search, and one for each of its findings.
std::vector<JunitCase> junit_cases(const CampaignState& state, checkers::Verdict verdict,
                                   const std::vector<std::string>& arguments);

// What a search has found, and which faults it has injected.
std::string last_line_of_search(const CampaignState& state, checkers::Verdict verdict);

std::string seeds_in_words(int64_t seeds);               // "1,200 seeds"
std::string simulated_time(const CampaignState& state);  // "2.5 h simulated"

}  // namespace harness
