#include "harness/base/command.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>
#include <algorithm>
#include <csignal>
#include <iterator>
#include <utility>
#include "harness/base/signals.h"

namespace harness {
namespace {

// The program can open this pipe again to write, as /dev/stdout, but not to read.
std::expected<PipeEnds, std::string> write_only_pipe() {
  auto pipe = open_pipe();
  if (!pipe) return pipe;
  fcntl(pipe->reader.get(), F_SETFL, O_NONBLOCK);
  fchmod(pipe->writer.get(), S_IWUSR | S_IWGRP | S_IWOTH);
  return pipe;
}

}  // namespace

std::expected<Fd, std::string> input_file(const std::string& name, const std::string& content) {
  Fd file = content.empty() ? open_to_read("/dev/null") : Fd(memfd_create(name.c_str(), MFD_CLOEXEC));
  if (!file) return errno_error("opening the input of " + name);
  size_t written = 0;
  while (written < content.size()) {
    const ssize_t n = write(file.get(), content.data() + written, content.size() - written);
    if (n < 0) return errno_error("writing the input of " + name);
    written += static_cast<size_t>(n);
  }
  lseek(file.get(), 0, SEEK_SET);
  return file;
}

std::expected<Command, std::string> Command::start(const Options& options) {
  const std::string name = options.argv.empty() ? "a command" : std::filesystem::path(options.argv.front()).filename();
  const bool captures = !options.shares_streams;
  const auto input = captures ? input_file(name, options.input) : Fd();
  if (!input) return std::unexpected(input.error());
  auto output = captures ? write_only_pipe() : PipeEnds();
  if (!output) return std::unexpected(output.error());
  auto errors = captures && options.errors_apart ? write_only_pipe() : PipeEnds();
  if (!errors) return std::unexpected(errors.error());
  const Subprocess::Options place{.input = input->get(),
                                  .output = output->writer.get(),
                                  .errors = (options.errors_apart ? errors : output)->writer.get(),
                                  .inherited_fds = options.inherited_fds,
                                  .search_path = options.search_path,
                                  .network_namespace = options.network_namespace};
  const auto began = std::chrono::steady_clock::now();
  auto process =
      options.function ? Subprocess::start_copy(options.function, place) : Subprocess::start(options.argv, place);
  if (!process) return std::unexpected(process.error());
  Command command(std::move(*process));
  command.name_ = name;
  command.began_ = began;
  command.most_bytes_ = options.most_bytes;
  command.output_.pipe = std::move(*output);  // with its writing end, so that poll() reports no hang-up
  command.errors_.pipe = std::move(*errors);
  return command;
}

// Reads what the pipes hold.
void Command::drain() {
  for (Capture* capture : {&output_, &errors_}) {
    const Fd& reader = capture->pipe.reader;
    int waiting = 0;
    if (!reader || ioctl(reader.get(), FIONREAD, &waiting) != 0 || waiting == 0) continue;
    std::string chunk(static_cast<size_t>(waiting), '\0');
    std::string& text = capture->text;
    text.append(chunk, 0, static_cast<size_t>(std::max<ssize_t>(read(reader.get(), chunk.data(), chunk.size()), 0)));
    if (text.size() > most_bytes_) text.erase(most_bytes_ / 2, text.size() - most_bytes_ * 3 / 4);
  }
}

bool Command::ends_within(std::chrono::milliseconds limit) {
  const auto deadline = std::chrono::steady_clock::now() + limit;
  while (!process_.has_ended()) {
    drain();
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
    if (left.count() <= 0) return false;
    pollfd events[] = {
        {process_.fd(), POLLIN, 0}, {output_.pipe.reader.get(), POLLIN, 0}, {errors_.pipe.reader.get(), POLLIN, 0}};
    poll(events, std::size(events), static_cast<int>(left.count()));
  }
  return true;
}

Finished Command::wait() {
  while (!ends_within(std::chrono::hours(1))) {
  }
  const Subprocess::End end = process_.kill();
  drain();
  if (const auto pid = started(); !pid) (errors_.pipe.reader ? errors_ : output_).text = pid.error().text;
  return {.exit_code = end.signal == 0 ? end.code : 128 + end.signal,
          .output = std::move(output_.text),
          .errors = std::move(errors_.text),
          .signal = end.signal,
          .killed = end.killed,
          .began = began_};
}

std::expected<std::string, std::string> Command::finish() {
  Finished end = wait();
  if (end.exit_code == 0) return std::move(end.output);
  std::string text = end.output + end.errors;
  while (!text.empty() && text.back() == '\n') text.pop_back();
  return std::unexpected(fmt::format("{} ended with {} {}: {}", name_, end.signal == 0 ? "code" : "signal",
                                     end.signal == 0 ? end.exit_code : end.signal, text.empty() ? "no message" : text));
}

std::expected<std::string, std::string> run_command(const Command::Options& options) {
  auto command = Command::start(options);
  if (!command) return std::unexpected(command.error());
  return command->finish();
}

std::expected<Finished, std::string> run_program(const std::vector<std::string>& argv,
                                                 const std::filesystem::path& log) {
  constexpr std::chrono::milliseconds kLookForSignals{100};  // a signal may go to another thread, and not wake this one
  const Fd file = open_to_append(log.c_str());
  if (!file) return errno_error("cannot write " + log.string());
  auto command = Command::start({.argv = argv, .search_path = true, .errors_apart = true});
  if (!command) return std::unexpected(command.error());
  while (!command->ends_within(kLookForSignals) && !Signals::interrupted()) {
  }
  // Signal only the program, not its children, so that it can shut them down in the right order and clean up.
  if (const auto pid = command->started(); pid && !command->has_ended()) kill(*pid, SIGTERM);
  Finished finished = command->wait();
  (void)!write(file.get(), finished.errors.data(), finished.errors.size());
  if (Signals::interrupted()) return std::unexpected("interrupted by " + Signals::name());
  return finished;
}

}  // namespace harness
