// Where programs that use an Antithesis SDK write their assertions (harness/session/store_assertions.h).
#pragma once

#include <filesystem>
#include <string>

namespace harness {

inline constexpr char kAssertionsFolder[] = "assertions";  // beside the logs of real nodes
inline constexpr char kAssertionVariable[] = "ANTITHESIS_SDK_LOCAL_OUTPUT";

// An SDK empties its file when it starts, so each start of a process needs another `number`.
inline std::string assertion_file(const std::filesystem::path& folder, const std::string& process, uint64_t number) {
  return (folder / process).string() + "." + std::to_string(number);
}

inline std::string assertion_variable(const std::filesystem::path& folder, const std::string& process,
                                      uint64_t number) {
  return std::string(kAssertionVariable) + "=" + assertion_file(folder, process, number);
}

}  // namespace harness
