// The words in which a story tells of one operation or one fault, whatever else has happened.
#pragma once

#include <string>
#include <vector>

#include "checkers/operations.h"

namespace harness {

std::string all_of(const std::vector<std::string>& names);  // "n1, n2 and n4"
std::string capital(std::string text);
std::string text_of_fault(const checkers::Event& event, size_t all);  // in a cluster of `all` nodes
std::string request_of(const checkers::Operation& write);             // "adds milk"
std::string ways_of(const checkers::Operation& operation);  // " through n2, then n4": a client tries again elsewhere
std::string holders_of(const checkers::Operation& write);   // "n1 has it, and n5 keeps it for another node"

}  // namespace harness
