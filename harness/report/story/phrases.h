// Phrases that describe a single operation or fault, for use in a story (story.h).
#pragma once

#include <string>
#include <vector>

#include "checkers/operations.h"

namespace harness {

std::string all_of(const std::vector<std::string>& names);  // "n1, n2 and n4"
std::string capital(std::string text);
std::string text_of_fault(const checkers::Event& event, size_t all);  // `all` is the number of nodes in the cluster
std::string request_of(const checkers::Operation& write);             // "adds milk"
std::string ways_of(const checkers::Operation& operation);            // " through n2, and retries through n4"
std::string past_of_fault(const checkers::Event& event, size_t all);  // "n1 was killed"
bool returns_a_value(const checkers::Operation& operation);           // it succeeded, and says more than that
// "gets OK, acknowledged by n1 and n2". Like steps_of(), it leaves out steps of other keys than `key`, if that has any.
std::string answer_of(const checkers::Operation& write, const std::string& key);
bool lacks_quorum(const checkers::Operation& write);       // fewer than W nodes acknowledged it
std::string holders_of(const checkers::Operation& write);  // "n1 and n2 (as a hint)", or "" if it names none
std::string steps_of(const checkers::Operation& transaction, const std::string& key = "");  // "[append x 1, r y [2]]"
// What a read returned: "3", "nothing", or "milk, soap, tea and 5 more". A list begins with the items in `first`.
std::string value_read(const checkers::Operation& read, const std::vector<std::string>& first = {});
// Why one transaction must come before the next, such as "B read what A wrote".
std::string why_before(const std::string& first, const std::string& next, const std::string& edge);

}  // namespace harness
