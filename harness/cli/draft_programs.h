// The programs in Python that `harness target new` writes beside a target file, with functions to fill in.
#pragma once

#include <string>

namespace harness {

std::string client_program_text();       // reads and writes registers
std::string application_program_text();  // the workload, the client and the rules of an application

}  // namespace harness
