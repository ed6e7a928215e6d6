#include "harness/session/outside_files.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <sstream>

#include "checkers/common/effects.h"
#include "checkers/common/looks.h"
#include "harness/base/command.h"
#include "harness/base/printable.h"
#include "harness/hosts/images/roots.h"

namespace harness {
namespace {

using KeyStems = std::set<std::string>;
using SurveyedFile = OutsideFiles::File;

void add_to_survey(std::string_view text, const KeyStems& stems, SurveyedFile& file) {
  file.digest = 31 * file.digest + std::hash<std::string_view>()(text);
  file.has_key = file.has_key || std::ranges::any_of(stems, [text](const std::string& stem) {
                   return text.find(stem) != std::string_view::npos;
                 });
}

// Reads a file, or all in a folder, until it finds a key. A store may keep one in a file's name or in its contents.
void survey_entry(const std::filesystem::path& entry, const KeyStems& stems, SurveyedFile& file) {
  constexpr size_t kBlock = size_t{1} << 20, kOverlap = 256;  // a key may lie across two blocks
  const auto status = file.has_key ? std::nullopt : entry_status(entry);
  if (status && S_ISDIR(status->st_mode)) {
    for (const std::string& name : entry_names(entry)) {
      add_to_survey(name, stems, file);
      survey_entry(entry / name, stems, file);
    }
  }
  if (!status || !S_ISREG(status->st_mode)) return;
  const size_t block = std::min(kBlock, static_cast<size_t>(status->st_size) + 1);
  std::string text;
  for (std::ifstream stream(entry, std::ios::binary); stream && !file.has_key;) {
    const size_t kept = std::min(text.size(), kOverlap);
    text.erase(0, text.size() - kept);
    text.resize(kept + block);
    text.resize(kept + static_cast<size_t>(stream.read(&text[kept], static_cast<std::streamsize>(block)).gcount()));
    add_to_survey(text, stems, file);
  }
}

std::vector<std::string> shell_script(const std::string& script, const std::string& first, const std::string& second) {
  return {"/bin/sh", "-c", "PATH=$PATH:/usr/bin:/bin; exec 2>/dev/null; " + script, "sh", first, second};
}

// The same as survey_entry(), on an ssh host.
void survey_remote_entry(Machine& machine, const std::string& path, const KeyStems& stems, SurveyedFile& file) {
  constexpr char kScript[] = R"sh(
if [ -n "$2" ] && { find "$1" | grep -qFe "$2" || grep -rqFe "$2" "$1"; }; then echo "$2"; exit; fi
find "$1" -type f -exec cksum {} + | sort | cksum)sh";
  const auto printed = machine.run(shell_script(kScript, path, fmt::to_string(fmt::join(stems, "\n"))));
  add_to_survey(printed.value_or(""), stems, file);
}

// Lists the files that these processes and their descendants have open for writing, other than their standard streams.
std::vector<std::string> listing_of_open_files(const std::string& processes) {
  constexpr char kScript[] = R"sh(
list() {
  for each in "$@"; do
    find "/proc/$each/fd" -perm -u+w -xtype f ! -name '[012]' -printf '%l\n'
    list $(cat /proc/"$each"/task/*/children)
  done
}
list $1; true)sh";
  return shell_script(kScript, processes, "");
}

std::set<std::string> paths_outside(const std::string& listing, const GuardScope::Paths& folders) {
  std::set<std::string> paths;
  std::istringstream lines(listing);
  for (std::string path; std::getline(lines, path);) {
    const auto holds_it = [&path](const std::filesystem::path& folder) { return is_within(path, folder); };
    if (!path.ends_with(" (deleted)") && std::ranges::none_of(folders, holds_it)) paths.insert(path);
  }
  return paths;
}

bool has_power_cut(const checkers::History& history) {
  std::vector<const checkers::Event*> faults;
  for (const checkers::Event& event : history.events) {
    if (event.process == checkers::kNemesisProcess) faults.push_back(&event);
  }
  return !checkers::power_cuts_in(faults).empty();
}

bool took_final_write(const checkers::History& history) {
  return std::ranges::any_of(history.events, [](const checkers::Event& event) {
    return event.f == checkers::kWriteProbeRecord && event.value["node"].is_string();
  });
}

}  // namespace

OutsideFiles::OutsideFiles(const RunSettings& settings, const System& system, Testbed& testbed)
    : settings_(settings), system_(system), testbed_(testbed), hosts_(testbed.environment().hosts.hosts()) {}

// A key counts up to its first digit, such as "register:1" for "register:17". That leaves only a few to search for.
// Keys that are bare numbers would be found in any file.
void OutsideFiles::add_keys(const checkers::History& history) {
  for (const checkers::Event& event : history.events) {
    const size_t digit = event.key.find_first_of("0123456789");
    if (digit != 0 && digit != std::string::npos) stems_.insert(event.key.substr(0, digit + 1));
  }
}

// Otherwise only the files that are open are known.
bool OutsideFiles::sees_all_writes() const {
  const auto& images = system_.traits().images;
  return (settings_.ssh.hosts.empty() && testbed_.guard().has_view()) ||
         (images && std::ranges::all_of(hosts_, [&images](const Host& host) { return images->runs(host.name); }));
}

void OutsideFiles::add_local_files(std::vector<File>& files) const {
  const auto add = [&](const std::string& node, const WrittenFiles& written) {
    for (const auto& [path, entry] : written) {
      add_to_survey(path, stems_, files.emplace_back(File{node, path}));
      survey_entry(entry, stems_, files.back());
    }
  };
  GuardScope::Paths own = {settings_.store, hosts_.front().log.parent_path(), "/proc/self/fd/1", "/proc/self/fd/2"};
  for (const Host& host : hosts_) own.push_back(host.directory);
  std::error_code ignored;
  for (std::filesystem::path& path : own) path = weakly_canonical(absolute(path, ignored), ignored);
  add("", testbed_.guard().written_files(own));
  if (const auto& images = system_.traits().images) {
    for (const Host& host : hosts_) add(host.name, files_in_layer(*images, testbed_.image_places(), host.name));
  }
  if (sees_all_writes()) return;
  const auto listing = run_command({.argv = listing_of_open_files(std::to_string(::getpid()))});
  own.emplace_back(settings_.trace.empty() ? "" : weakly_canonical(settings_.trace, ignored));
  for (const std::string& path : paths_outside(listing.value_or(""), own)) add("", {{path, path}});
}

std::vector<OutsideFiles::File> OutsideFiles::files_outside() const {
  std::vector<File> files;
  if (settings_.ssh.hosts.empty()) add_local_files(files);
  for (size_t i = 0; !settings_.ssh.hosts.empty() && i < hosts_.size(); ++i) {
    const std::string& node = hosts_[i].name;
    Machine& machine = *testbed_.machine_of(node);
    const auto listing = machine.run(listing_of_open_files(
        fmt::format("{} {}", machine.pid(node).value_or(0), machine.pid(storage_of(node)).value_or(0))));
    for (const std::string& path : paths_outside(listing.value_or(""), {machine.folder()}))
      survey_remote_entry(machine, path, stems_, files.emplace_back(File{node, path}));
  }
  return files;
}

OutsideFiles::File OutsideFiles::data_of_all_nodes() const {
  File data;
  for (const std::filesystem::path& folder : testbed_.data_folders()) survey_entry(folder, stems_, data);
  for (size_t i = 0; !settings_.ssh.hosts.empty() && !data.has_key && i < hosts_.size(); ++i)
    survey_remote_entry(*testbed_.machine_of(hosts_[i].name), hosts_[i].directory, stems_, data);
  return data;
}

void OutsideFiles::remember() {
  outside_before_ = files_outside();
  data_before_ = data_of_all_nodes();
}

OutsideFiles::Found OutsideFiles::find() const {
  Found found;
  found.all = files_outside();
  if (found.all.empty() && sees_all_writes()) return found;
  const File data = data_of_all_nodes();
  found.data_has_keys = data.has_key;
  found.data_is_unchanged = !data.has_key && data == data_before_;
  std::ranges::copy_if(found.all, std::back_inserter(found.with_data), &File::has_key);
  if (!found.with_data.empty() || !found.data_is_unchanged) return found;
  std::ranges::copy_if(found.all, std::back_inserter(found.with_data),
                       [this](const File& file) { return std::ranges::count(outside_before_, file) == 0; });
  return found;
}

void OutsideFiles::remember_in(Recorder& recorder) {
  const bool has_own_files = !system_.traits().folder.empty() ||
                             (system_.traits().may_change.empty() && !system_.can(Capability::kStandardStreams));
  had_power_cut_ = has_own_files && has_power_cut(recorder.settled());
  if (!had_power_cut_) return;
  add_keys(recorder.settled());
  outside_before_ = files_outside();
  if (!outside_before_.empty() || !sees_all_writes()) data_before_ = data_of_all_nodes();
}

void OutsideFiles::record_in(Recorder& recorder) {
  if (!had_power_cut_) return;
  const Found found = find();
  const bool writes_elsewhere = found.data_is_unchanged && took_final_write(recorder.settled()) &&
                                (!found.with_data.empty() || !sees_all_writes());
  if (found.all.empty() && !writes_elsewhere) return;
  std::set<std::string_view> paths;
  for (const File& file : found.all) paths.insert(file.path);
  const std::vector<File>& examples = found.with_data.empty() ? found.all : found.with_data;
  checkers::Value record =
      checkers::Map{{"files", std::ssize(paths)},
                    {"example", examples.empty() ? "" : defused(examples.front().path)},
                    {"keys_only_outside", !found.data_has_keys && std::ranges::any_of(found.all, &File::has_key)}};
  if (writes_elsewhere) record.set("data_unchanged", true);
  recorder.add(nemesis_record(checkers::kOutsideFilesRecord, std::move(record)));
}

}  // namespace harness
