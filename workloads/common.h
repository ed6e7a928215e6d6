// Helpers that all workloads share.
#pragma once

#include <string>

#include "workloads/workload.h"

namespace workloads {

// The name of a process's only session. It is unique in the run, because process numbers are never reused.
std::string session_of(int64_t process);

// The number of accounts in a bank. They are numbered from 1.
inline constexpr int64_t kAccounts = 8;

Operation read_of(Operation::Kind kind, const std::string& key, bool final);

}  // namespace workloads
