#include "harness/session/store_assertions.h"

#include <fstream>

#include "checkers/common/looks.h"
#include "harness/base/printable.h"

namespace harness {

StoreAssertions::StoreAssertions(Loop& loop, Recorder& recorder, const Testbed& testbed, const Traits& traits)
    : recorder_(recorder), testbed_(testbed), patterns_(traits), timer_(loop, [this] {
        look();
        timer_.arm(std::chrono::milliseconds(bytes_read_.empty() ? 100 : 10));
      }) {
  timer_.arm({});
}

void StoreAssertions::finish() {
  using enum checkers::Assertion::State;
  timer_.disarm();
  // The last look reads each file from its start. Earlier ones may have begun within a line, if the file was rewritten.
  is_last_look_ = true;
  outputs_.clear();
  look();
  for (auto& [file, output] : outputs_) {
    record(output.read(""));
    const std::string name = on_one_line(file.filename().string()), process = on_one_line(file.stem().string());
    if (bytes_read_[file] == 0) record({{name, kEmptyFile, process}});
    if (!output.first_unreadable().empty()) record({{name, kUnreadableFile, process, output.first_unreadable()}});
  }
  record(patterns_.awaited());
  std::error_code not_empty;
  std::filesystem::remove(testbed_.assertions(), not_empty);
}

void StoreAssertions::look() {
  std::error_code missing;
  const std::set<std::filesystem::path> files(std::filesystem::directory_iterator(testbed_.assertions(), missing),
                                              std::filesystem::directory_iterator());
  for (const std::filesystem::path& file : files) {
    SdkOutput& output = outputs_.try_emplace(file, file.stem().string()).first->second;
    read_new_lines(file, [&](const std::string& line) { record(output.read(line)); });
  }
  if (patterns_.empty()) return;
  for (const auto& log : testbed_.logs())
    read_new_lines(log.second, [&](const std::string& line) { record(patterns_.read(log.first, line)); });
}

void StoreAssertions::read_new_lines(const std::filesystem::path& file,
                                     const std::function<void(const std::string&)>& take) {
  std::error_code missing;
  const uintmax_t size = std::filesystem::file_size(file, missing);
  uintmax_t& read = bytes_read_[file];
  if (size < read || is_last_look_) read = 0;  // a second process with the same variable empties the file
  if (missing || size == read) return;
  std::ifstream in(file);
  in.seekg(static_cast<std::streamoff>(read));
  for (std::string line; read < size && std::getline(in, line) && (!in.eof() || is_last_look_);) {
    read += line.size() + 1;
    take(without_padding(line));
  }
}

// A failure is recorded once for each process, and anything else only once.
void StoreAssertions::record(const std::vector<checkers::Assertion>& assertions) {
  for (const checkers::Assertion& each : assertions) {
    const bool has_failed = each.state == checkers::Assertion::State::kFailed;
    if (recorded_.emplace(each.name, each.state, has_failed ? each.process : "").second)
      recorder_.add(nemesis_record(checkers::kAssertionRecord, each.to_value()));
  }
}

}  // namespace harness
