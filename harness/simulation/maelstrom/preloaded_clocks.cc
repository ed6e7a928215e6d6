#include "harness/simulation/maelstrom/preloaded_clocks.h"

#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <string_view>

namespace harness::maelstrom {
namespace {

constexpr unsigned char kClockLibrary[] = {
#include <clock_library_image.inc>
};
constexpr const char* kNameOfPage = "shown-clocks";

// "NAME=value", where `entry` follows what the harness has inherited.
std::string variable_with(const char* name, const std::string& entry) {
  const char* inherited = std::getenv(name);
  return inherited == nullptr ? fmt::format("{}={}", name, entry) : fmt::format("{}={}:{}", name, inherited, entry);
}

bool has_mapped_clocks(pid_t process) {
  std::ifstream maps(fmt::format("/proc/{}/maps", process));
  for (std::string line; std::getline(maps, line);) {
    if (line.contains(kNameOfPage)) return true;
  }
  return false;
}

// Go asks the kernel for the time even if it is linked with the C library. Its linker leaves a note near the start of
// the file, with the type 4 and the owner "Go".
bool is_written_in_go(pid_t process) {
  using namespace std::string_view_literals;
  std::string start(size_t{32} << 10, '\0');
  std::ifstream(fmt::format("/proc/{}/exe", process), std::ios::binary).read(start.data(), std::ssize(start));
  return start.contains("\4\0\0\0Go\0\0"sv);
}

}  // namespace

std::expected<PreloadedClocks, std::string> PreloadedClocks::add_to(Subprocess::Options& options,
                                                                    const vtime::Clocks& clocks) {
  Fd library(::memfd_create("clock-library", MFD_CLOEXEC)), page(::memfd_create(kNameOfPage, MFD_CLOEXEC));
  if (!library || !page || ::write(library.get(), kClockLibrary, sizeof kClockLibrary) != std::ssize(kClockLibrary))
    return errno_error("memory for its clocks");
  options.inherited_fds.insert(options.inherited_fds.end(), {library.get(), page.get()});
  options.environment.insert(options.environment.end(),
                             {variable_with("LD_PRELOAD", fmt::format("/proc/self/fd/{}", library.get())),
                              variable_with("ASAN_OPTIONS", "verify_asan_link_order=0"),  // or it refuses any preload
                              fmt::format("{}={}", ShownClocks::kVariable, page.get())});
  PreloadedClocks preloaded(std::move(library), std::move(page));
  preloaded.show(clocks);
  return preloaded;
}

void PreloadedClocks::show(const vtime::Clocks& clocks) {
  const std::chrono::nanoseconds monotonic = clocks.origin + clocks.monotonic;
  shown_ = {.monotonic = monotonic.count(), .wall_offset = (clocks.wall - monotonic).count()};
  publish();
}

void PreloadedClocks::release() {
  shown_.released_at = std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
  publish();
}

// The harness does not map the page, because the program could truncate it.
void PreloadedClocks::publish() const { (void)!::pwrite(page_.get(), &shown_, sizeof shown_, 0); }

bool PreloadedClocks::reach(const Subprocess& program) {
  return std::ranges::all_of(program.processes(),
                             [](pid_t each) { return has_mapped_clocks(each) && !is_written_in_go(each); });
}

}  // namespace harness::maelstrom
