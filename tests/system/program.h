// Runs the built programs as a person at a terminal would, and looks at what they leave behind.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace system_test {

struct Ended {
  int exit_code = -1;  // -1 if a signal ended the program, or if the program was killed at the time limit
  std::string output;  // standard output
  std::string errors;  // standard error
};

enum class User { kSame, kOrdinary };  // kOrdinary runs as "nobody" if the test runs as root

// A temporary folder with copies of the built programs, which any user can run. The destructor deletes the folder.
class Workshop {
 public:
  Workshop();
  ~Workshop();
  Workshop(const Workshop&) = delete;
  Workshop& operator=(const Workshop&) = delete;

  std::filesystem::path path() const { return path_; }
  std::filesystem::path harness() const { return path_ / "bin" / "harness"; }
  std::filesystem::path node() const { return path_ / "bin" / "dynamo-node"; }
  std::filesystem::path store() const { return path_ / "store"; }

  // Runs `harness` with these arguments in this folder.
  Ended run(const std::vector<std::string>& arguments, User user = User::kSame) const;
  // Processes of this machine whose command line names this folder.
  std::vector<pid_t> processes() const;

 private:
  std::filesystem::path path_;
};

// A program that runs in the background. The destructor kills the program with SIGKILL and waits for it to end.
class Background {
 public:
  Background(const std::vector<std::string>& command, const std::filesystem::path& folder);
  ~Background();
  Background(const Background&) = delete;
  Background& operator=(const Background&) = delete;

  pid_t pid() const { return pid_; }
  void signal(int number) const;
  // Reads standard output and error until they contain `text`. Returns the output so far, or empty on a timeout.
  std::string await_output(const std::string& text, std::chrono::seconds limit);
  // Waits for the program to exit. Returns the exit code, or -1 on a timeout or if a signal ended the program.
  int await_end(std::chrono::seconds limit);

 private:
  pid_t pid_ = -1;
  int pipe_ = -1;
  std::string output_;
};

Ended run_program(const std::vector<std::string>& command, const std::filesystem::path& folder, User user = User::kSame,
                  std::chrono::seconds limit = std::chrono::seconds(150));

bool await(const std::function<bool()>& condition, std::chrono::milliseconds limit);

// The command line of a process, with '\0' after each word. Empty if the process has ended.
std::string command_line_of(pid_t pid);

}  // namespace system_test
