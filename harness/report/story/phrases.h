// Phrases that describe a single operation or fault, for use in a story (story.h).
#pragma once

#include <string>
#include <vector>

#include "harness/report/story/trace.h"

namespace harness {

std::string capital(std::string text);
std::string text_of_fault(const checkers::Event& event, size_t all);  // `all` is the number of nodes in the cluster
std::string ways_of(const checkers::Operation& operation);            // " through n2, and retries through n4"
std::string past_of_fault(const checkers::Event& event, size_t all);  // "n1 was killed"
// Why one transaction must come before the next, such as "B read what A wrote".
std::string why_before(const std::string& first, const std::string& next, const std::string& edge);

}  // namespace harness
