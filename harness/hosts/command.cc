#include "harness/hosts/command.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/mman.h>
#include <unistd.h>

#include <filesystem>

namespace harness {
namespace {

// Makes a file in memory, which is used instead of a pipe so that writer and reader never block each other.
tl::expected<Fd, std::string> memory_file(const std::string& name, const std::string& content) {
  Fd file(memfd_create(name.c_str(), MFD_CLOEXEC));
  if (!file) return errno_error("memfd_create");
  size_t written = 0;
  while (written < content.size()) {
    const ssize_t n = write(file.get(), content.data() + written, content.size() - written);
    if (n < 0) return errno_error("writing the input of " + name);
    written += static_cast<size_t>(n);
  }
  lseek(file.get(), 0, SEEK_SET);
  return file;
}

std::string read_from_start(int file) {
  std::string text(static_cast<size_t>(lseek(file, 0, SEEK_END)), '\0');
  const ssize_t n = pread(file, text.data(), text.size(), 0);
  text.resize(n > 0 ? static_cast<size_t>(n) : 0);
  return text;
}

}  // namespace

tl::expected<Command, std::string> Command::start(const Options& options) {
  std::string name = std::filesystem::path(options.argv.front()).filename();
  auto input = memory_file(name, options.input);
  if (!input) return tl::make_unexpected(input.error());
  auto output = memory_file(name, "");
  if (!output) return tl::make_unexpected(output.error());
  auto process = Subprocess::start(options.argv, {.input = input->get(),
                                                  .output = output->get(),
                                                  .errors = output->get(),
                                                  .inherited_fds = options.inherited_fds,
                                                  .network_namespace = options.network_namespace});
  if (!process) return tl::make_unexpected(process.error());
  return Command(std::move(name), std::move(*process), std::move(*output));
}

bool Command::ends_within(std::chrono::milliseconds limit) {
  const auto deadline = std::chrono::steady_clock::now() + limit;
  while (!process_.has_ended()) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
    if (left.count() <= 0) return false;
    pollfd change{.fd = process_.fd(), .events = POLLIN, .revents = 0};
    poll(&change, 1, static_cast<int>(left.count()));
  }
  return true;
}

tl::expected<std::string, std::string> Command::finish() {
  const Subprocess::End end = process_.wait();
  const auto started = process_.started();
  std::string text = started ? read_from_start(output_.get()) : started.error().text;
  if (end.signal == 0 && end.code == 0) return text;
  while (!text.empty() && text.back() == '\n') text.pop_back();
  return tl::make_unexpected(fmt::format("{} ended with {} {}: {}", name_, end.signal == 0 ? "code" : "signal",
                                         end.signal == 0 ? end.code : end.signal, text.empty() ? "no message" : text));
}

tl::expected<std::string, std::string> run_command(const Command::Options& options) {
  auto command = Command::start(options);
  if (!command) return tl::make_unexpected(command.error());
  return command->finish();
}

}  // namespace harness
