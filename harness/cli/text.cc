// The commands `harness version` and `harness text`. The latter generates manual pages and completion scripts, for
// packagers.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <iostream>

#include "harness/cli/command.h"
#include "harness/cli/completion.h"
#include "harness/cli/manual.h"
#include "node/runtime/command_line.h"

namespace harness {

namespace {

struct TextFlags {
  std::string kind = "manual", program = "harness";
};

int text_command(const TextFlags& f, const CLI::App& harness) {
  // Only the lab's program knows the lab's commands too.
  if (harness.get_subcommand("lab")->get_require_subcommand_min() == 0)
    return hand_over("lab", {"text", f.kind, f.program});
  const auto write = [&f](const CLI::App& program) {
    std::cout << (f.kind == "manual" ? manual_page(program, program_version())
                  : f.kind == "bash" ? bash_completion(program)
                                     : zsh_completion(program));
  };
  if (f.program == "harness") {
    write(harness);
  } else {
    node::show_command_line(write);
  }
  return 0;
}

}  // namespace

CarryOut add_version(CLI::App&) {
  return [] {
    fmt::print("DynamoCS {}\n", program_version());
    return 0;
  };
}

CarryOut add_text(CLI::App& app) {
  auto flags = std::make_shared<TextFlags>();
  TextFlags& f = *flags;
  app.footer("Examples\n  harness text manual > harness.1\n  source <(harness text bash)\n");
  app.add_option("KIND", f.kind, "manual, bash or zsh")->required()->check(CLI::IsMember({"manual", "bash", "zsh"}));
  app.add_option("PROGRAM", f.program, "harness or dynamo-node")->check(CLI::IsMember({"harness", "dynamo-node"}));
  return [flags, &app] { return text_command(*flags, *app.get_parent()); };
}

}  // namespace harness
