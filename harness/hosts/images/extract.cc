#include "harness/hosts/images/extract.h"

#include <archive.h>
#include <archive_entry.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <iconv.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <set>

#include "harness/base/command.h"
#include "harness/hosts/guard/entries.h"
#include "harness/hosts/images/image.h"

namespace harness {
namespace {

namespace fs = std::filesystem;
using Archive = std::unique_ptr<archive, int (*)(archive*)>;

std::unexpected<std::string> archive_error(const Archive& failed) {
  const char* text = archive_error_string(failed.get());
  return std::unexpected(std::string(text == nullptr ? "it ends too early" : text));
}

// Works on the root of this process.
class LayerWriter {
 public:
  explicit LayerWriter(bool keeps_owners) {
    archive_write_disk_set_options(
        disk_.get(), ARCHIVE_EXTRACT_PERM | ARCHIVE_EXTRACT_TIME | (keeps_owners ? ARCHIVE_EXTRACT_OWNER : 0));
  }

  Status apply(const Archive& layer) {
    archive_entry* entry = nullptr;
    // A warning means that a name is not ASCII. It is then used as it is.
    for (int result = 0; (result = archive_read_next_header(layer.get(), &entry)) != ARCHIVE_EOF;) {
      if (result != ARCHIVE_OK && result != ARCHIVE_WARN) return archive_error(layer);
      const char* given = archive_entry_pathname(entry);
      const std::string name = given == nullptr ? "" : given;
      if (Status added = add(layer, entry, name); !added) return std::unexpected(name + ": " + added.error());
    }
    return archive_write_close(disk_.get()) == ARCHIVE_OK ? Status() : archive_error(disk_);
  }

 private:
  Status add(const Archive& layer, archive_entry* entry, const fs::path& given) {
    constexpr std::string_view kWhiteout = ".wh.", kOpaque = ".wh..wh..opq";
    if (std::count(given.begin(), given.end(), "..") > 0)
      return std::unexpected(std::string("this name leads out of the image"));
    fs::path path = ("/" / given).lexically_normal();
    if (!path.has_filename()) path = path.parent_path();
    const std::string name = path.filename();
    if (name.empty()) return {};
    const fs::path folder = in_image("/", path.parent_path());
    if (name == kOpaque) return remove_older_in(folder);
    if (name.starts_with(kWhiteout)) {
      const std::string hidden = name.substr(kWhiteout.size());
      if (hidden.empty() || hidden == "." || hidden == "..") return std::unexpected(std::string("it names no file"));
      return remove_older(folder / hidden);
    }
    const mode_t type = archive_entry_filetype(entry);
    if (type == AE_IFCHR || type == AE_IFBLK) return {};  // programs get the machine's /dev
    path = folder / name;
    std::error_code error;
    if (type != AE_IFDIR || !is_directory(symlink_status(path, error))) remove_all(path, error);
    for (fs::path part = path; added_.insert(part).second;) part = part.parent_path();
    archive_entry_copy_pathname(entry, path.c_str());
    return archive_read_extract2(layer.get(), entry, disk_.get()) == ARCHIVE_OK ? Status() : archive_error(layer);
  }

  // A whiteout hides only what lower layers have, wherever it stands in its own.
  Status remove_older(const fs::path& path) const {
    std::error_code error;
    if (added_.contains(path)) return is_directory(symlink_status(path, error)) ? remove_older_in(path) : Status();
    if (entry_status(path)) remove_all(path, error);
    return error ? std::unexpected(error.message()) : Status();
  }

  Status remove_older_in(const fs::path& folder) const {
    for (const std::string& name : entry_names(folder)) {
      if (Status removed = remove_older(folder / name); !removed) return removed;
    }
    return {};
  }

  const Archive disk_{archive_write_disk_new(), archive_write_free};
  std::set<fs::path> added_;  // by this layer, with the folders above
};

Archive decompressing_reader() {
  Archive reader(archive_read_new(), archive_read_free);
  for (const auto support : {archive_read_support_filter_gzip, archive_read_support_filter_zstd,
                             archive_read_support_filter_xz, archive_read_support_filter_bzip2})
    support(reader.get());
  return reader;
}

Status extract_in_new_root(const fs::path& file, const fs::path& folder) {
  const Archive layer = decompressing_reader();
  archive_read_support_format_tar(layer.get());
  archive_read_support_format_empty(layer.get());
  if (archive_read_open_filename(layer.get(), file.c_str(), 1 << 16) != ARCHIVE_OK) return archive_error(layer);
  LayerWriter writer(has_other_users());
  // The C library reads its list of converters once, and must not take the image's.
  [[maybe_unused]] const iconv_t converter = ::iconv_open("ASCII", "UTF-8");
  if (::chdir(folder.c_str()) != 0 || ::chroot(".") != 0) return errno_error("chroot " + folder.string());
  return writer.apply(layer);
}

}  // namespace

Status decompress(const fs::path& file, const fs::path& to) {
  const Fd output(::open(to.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (!output) return errno_error("writing " + to.string());
  const Archive input = decompressing_reader();
  archive_read_support_format_raw(input.get());
  archive_entry* entry = nullptr;
  const bool done = archive_read_open_filename(input.get(), file.c_str(), 1 << 16) == ARCHIVE_OK &&
                    archive_read_next_header(input.get(), &entry) == ARCHIVE_OK &&
                    archive_read_data_into_fd(input.get(), output.get()) == ARCHIVE_OK;
  return done ? Status() : archive_error(input);
}

Status extract_layer(const fs::path& file, const fs::path& folder) {
  const auto extract = [&] {
    const Status done = extract_in_new_root(file, folder);
    if (!done) std::fputs(done.error().c_str(), stderr);
    return done ? 0 : 1;
  };
  auto copy = Command::start({.function = extract});
  if (!copy) return std::unexpected(copy.error());
  const Finished end = copy->wait();
  if (end.exit_code == 0) return {};
  return std::unexpected(end.output.empty() ? fmt::format("extracting it ended with code {}", end.exit_code)
                                            : end.output);
}

}  // namespace harness
