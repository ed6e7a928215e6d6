#include "harness/hosts/images/unpack.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>

#include "harness/base/command.h"
#include "harness/base/printable.h"
#include "harness/base/privileges.h"
#include "harness/hosts/images/extract.h"
#include "harness/hosts/images/image.h"
#include "harness/hosts/images/manifest.h"

namespace harness {
namespace {

namespace fs = std::filesystem;
using Unpacked = std::expected<fs::path, std::string>;

// Owners are only kept with root, so such images are stored apart.
Unpacked create_cache() {
  const char *caches = std::getenv("XDG_CACHE_HOME"), *home = std::getenv("HOME");
  const bool is_named = caches != nullptr && caches[0] == '/';
  if (!is_named && home == nullptr) return std::unexpected(std::string("set HOME or XDG_CACHE_HOME, for the cache"));
  const fs::path all = (is_named ? fs::path(caches) : fs::path(home) / ".cache") / "dynamocs/images";
  const fs::path cache = all / (has_other_users() ? "with-owners" : "without-owners");
  std::error_code error;
  create_directories(cache, error);
  if (!error) permissions(cache, fs::perms::owner_all, error);  // images contain set-user-id programs
  if (!error) return canonical(cache);
  return std::unexpected(
      fmt::format("creating the cache {}: {}; set XDG_CACHE_HOME to another folder", cache.string(), error.message()));
}

// chroot(2) needs root, and so does writing into the read-only folders of an image.
Status act_as_root() {
  const uid_t user = ::geteuid();
  const gid_t group = ::getegid();
  if (user == 0) return {};
  if (::unshare(CLONE_NEWUSER) != 0) return std::unexpected(why_no_namespaces(errno));
  return become_root_inside(user, group);
}

// Returns the engine's output, or the first line of its complaint.
std::expected<std::string, std::string> ask_engine(const std::vector<std::string>& argv) {
  auto command = Command::start({.argv = argv, .errors_apart = true});
  if (!command) return std::unexpected(command.error());
  const Finished end = command->wait();
  if (end.exit_code != 0) return std::unexpected(end.errors.substr(0, end.errors.find('\n')));
  return end.output;
}

class Unpacker {
 public:
  Unpacker(std::string source, const fs::path& cache)
      : source_(std::move(source)), cache_(cache), partial_(cache / "partial") {}
  ~Unpacker() {
    std::error_code ignored;
    if (lock_ && act_as_root()) remove_all(partial_, ignored);
  }
  Unpacker(const Unpacker&) = delete;
  Unpacker& operator=(const Unpacker&) = delete;

  Unpacked from_layout(const fs::path& layout) {
    const auto manifest = read_manifest(layout);
    if (!manifest) return std::unexpected(manifest.error());
    fs::path done = cache_ / manifest->digest;
    const fs::path image = partial_ / "image";
    if (exists(done)) return done;
    if (Status ready = take_turn().and_then(act_as_root); !ready) return std::unexpected(ready.error());
    if (exists(done)) return done;
    remove_all(image);
    create_directories(image / kImageRoot);
    for (size_t i = 0; i < manifest->layers.size(); ++i) {
      const ImageManifest::Layer& layer = manifest->layers[i];
      report(fmt::format("unpacking layer {} of {}, {}", i + 1, manifest->layers.size(), size_of(layer.file)));
      const Status added = verify_layer(layer, partial_ / "layer.tar").and_then([&] {
        return extract_layer(layer.file, image / kImageRoot);
      });
      if (!added) return std::unexpected(fmt::format("layer {}: {}", i + 1, added.error()));
    }
    copy_file(manifest->config, image / kImageConfig);
    if (::syncfs(lock_.get()) != 0) return errno_error("syncing " + image.string());
    rename(image, done);
    return done;
  }

  // The digest is somewhere inside the archive. So a link remembers it, until the file changes.
  Unpacked from_file(const fs::path& file) {
    struct stat status {};
    if (::stat(file.c_str(), &status) != 0) return errno_error("reading it");
    const fs::path link = cache_ / fmt::format("file-{}-{}-{}-{}.{}", status.st_dev, status.st_ino, status.st_size,
                                               status.st_ctim.tv_sec, status.st_ctim.tv_nsec);
    return remembered_by(link, [&] { return from_archive(file); });
  }

  Unpacked from_engines() {
    std::string answers;
    bool all_answer = true;
    for (const std::string engine : {"docker", "podman"}) {
      const std::string program = find_program(engine);
      if (program.empty()) continue;
      const auto id = ask_engine({program, "image", "inspect", "--format", "{{.Id}}", "--", source_});
      if (id) return from_engine(program, id->substr(0, id->find('\n')));
      answers += fmt::format("\n  {}: {}", engine, id.error());
      // `inspect` has one exit code for all failures, but `version` fails only if the engine is out of reach.
      all_answer = all_answer && ask_engine({program, "version"});
    }
    if (!all_answer) {
      return std::unexpected(
          "there is no such file, and an engine cannot be asked for the image: start the engine, get the right to use "
          "it (for Docker, join the group docker), or name an archive of `docker save`" +
          answers);
    }
    if (!answers.empty()) {
      return std::unexpected("there is no such file, and no engine has such an image: pull or build it first" +
                             answers);
    }
    return std::unexpected(
        std::string("there is no such file, and neither docker nor podman is on PATH: install one of "
                    "them, or name an archive of `docker save`"));
  }

 private:
  static std::string size_of(const fs::path& file) { return fmt::format("{} MB", (file_size(file) >> 20) + 1); }
  void report(const std::string& step) const { fmt::print(stderr, "image {}: {}\n", on_one_line(source_), step); }

  // One process at a time uses `partial_`, and removes what an interrupted one has left there.
  Status take_turn() {
    if (lock_) return {};
    Fd lock = open_to_append((cache_ / "lock").c_str());
    if (lock && ::flock(lock.get(), LOCK_EX | LOCK_NB) != 0) report("waiting for another harness to unpack an image");
    if (!lock || ::flock(lock.get(), LOCK_EX) != 0) return errno_error("locking " + (cache_ / "lock").string());
    lock_ = std::move(lock);
    create_directories(partial_);
    return {};
  }

  Unpacked remembered_by(const fs::path& link, const std::function<Unpacked()>& unpack) {
    if (exists(link)) return canonical(link);
    if (Status ready = take_turn(); !ready) return std::unexpected(ready.error());
    if (exists(link)) return canonical(link);
    Unpacked image = unpack();
    std::error_code ignored;
    remove(link, ignored);  // its image may have been deleted
    if (image) create_symlink(image->filename(), link, ignored);
    return image;
  }

  Unpacked from_archive(const fs::path& file) {
    if (Status ready = act_as_root(); !ready) return std::unexpected(ready.error());
    const fs::path layout = partial_ / "layout";
    remove_all(layout);
    create_directory(layout);
    report("reading the archive, " + size_of(file));
    if (const Status extracted = extract_layer(file, layout); !extracted)
      return std::unexpected(fmt::format("cannot extract the archive ({}): save the image again", extracted.error()));
    return from_layout(layout);
  }

  // An engine's id is not always the digest of the configuration.
  Unpacked from_engine(const std::string& program, const std::string& id) {
    const std::string digits = id.substr(id.find(':') + 1);
    if (digits.empty() || digits.find_first_not_of("0123456789abcdef") != std::string::npos)
      return std::unexpected(fmt::format("{} printed \"{}\" instead of the image's id", program, id));
    return remembered_by(cache_ / ("id-" + digits), [&]() -> Unpacked {
      const fs::path file = partial_ / "saved.tar";
      remove(file);
      report("exporting it from " + program);
      const auto saved = ask_engine({program, "save", "--output", file, id});
      if (!saved) return std::unexpected(fmt::format("{} save failed: {}", program, saved.error()));
      return from_archive(file);
    });
  }

  const std::string source_;
  const fs::path cache_, partial_;
  Fd lock_;
};

bool is_meant_as_path(const std::string& source) {
  const std::string extension = fs::path(source).extension();
  return source.starts_with('.') || source.starts_with('/') || extension == ".tar" || extension == ".gz" ||
         extension == ".tgz";
}

}  // namespace

std::expected<fs::path, std::string> unpack_image(const std::string& source, const fs::path& folder) try {
  ::umask(022);
  const Unpacked cache = create_cache();
  if (!cache) return std::unexpected(cache.error());
  Unpacker unpacker(source, *cache);
  const fs::path path = absolute(folder / source);
  if (is_directory(path)) return unpacker.from_layout(path);
  return exists(path) || is_meant_as_path(source) ? unpacker.from_file(path) : unpacker.from_engines();
} catch (const fs::filesystem_error& error) {
  return std::unexpected(fmt::format("{}: {}", error.path1().string(), error.code().message()));
}

}  // namespace harness
