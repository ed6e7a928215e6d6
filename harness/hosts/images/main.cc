// The program harness-image, which unpacks container images and starts programs inside them (README.md).
#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <string>
#include <vector>

#include "harness/hosts/images/enter.h"
#include "harness/hosts/images/unpack.h"

namespace harness {
namespace {

constexpr int kCannotEnter = 126, kCannotExecute = 127, kBadInput = 254;

constexpr char kHelp[] =
    R"(Unpacks container images, and starts programs inside them. `harness` starts it where it is needed.

  harness-image unpack IMAGE FOLDER   prints the image's folder in the cache, or else what is wrong; a path is relative to FOLDER
  harness-image start|exec ...        runs a node or a client, or a command on a node's host, in the namespaces of a run
)";

int fail(int code, const std::string& reason) {
  fmt::print(stderr, "harness-image: {}\n", reason);
  return code;
}

int dispatch(int argc, char** argv) {
  const std::vector<std::string> words(argv, argv + argc);
  if (const auto launch = ImageLaunch::parse(words)) {
    if (const Status entered = enter_image(*launch); !entered) return fail(kCannotEnter, entered.error());
    char** program = argv + argc - launch->program.size();
    ::execvp(program[0], program);
    return fail(kCannotExecute, errno_text(fmt::format("executing {} in the image", program[0])));
  }
  if (words.size() == 4 && words[1] == "unpack") {
    const auto folder = unpack_image(words[2], words[3]);
    fmt::print("{}\n", folder ? folder->string() : words[2] + ": " + folder.error());
    return folder ? 0 : kBadInput;
  }
  if (words.size() != 2 || words[1] != "--help")
    return fail(kBadInput, "unknown command or wrong operands: see --help");
  std::fputs(kHelp, stdout);
  return 0;
}

}  // namespace
}  // namespace harness

int main(int argc, char** argv) { return harness::dispatch(argc, argv); }
