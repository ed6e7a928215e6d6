#include "tests/bench/raft_server/log.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>

#include "tests/bench/raft_server/check.h"

namespace raft_server {
namespace {

using std::to_string;

std::string checksum(std::string_view bytes) {
  uint64_t hash = 0xcbf29ce484222325;  // FNV-1a
  for (const unsigned char byte : bytes) hash = (hash ^ byte) * 0x100000001b3;
  return to_string(hash);
}

std::string read_all(int file) {
  std::string bytes;
  std::array<char, 65536> buffer;
  while (const ssize_t size = check(read(file, buffer.data(), buffer.size()), "read"))
    bytes.append(buffer.data(), size);
  return bytes;
}

}  // namespace

Log::Log(const std::string& folder)
    : folder_(check(open(folder.c_str(), O_RDONLY | O_DIRECTORY), "open")),
      file_(check(openat(folder_, "log", O_RDWR | O_CREAT | O_APPEND, 0644), "open")) {
  const std::string bytes = read_all(file_);
  std::string_view rest = bytes;
  off_t intact = 0;
  while (const auto frame = take_words(rest)) {
    if (frame->size() != 2 || frame->front() != checksum(frame->back())) break;
    replay(decode(frame->back()));
    intact = std::ssize(bytes) - std::ssize(rest);
  }
  if (intact < std::ssize(bytes)) check(ftruncate(file_, intact), "ftruncate");
  // The previous process may have died before it synced what this one has just read.
  check(fsync(file_), "fsync");
  check(fsync(folder_), "fsync");
}

void Log::replay(const Words& record) {
  const int64_t term = to_number(record.at(1)), number = to_number(record.at(2));
  if (record[0] == "term") {
    term_ = term;
    vote_ = number;
  } else if (record[0] == "entry") {
    entries_.resize(number - snapshot_.index - 1);
    entries_.push_back({term, record.at(3)});
  } else {
    snapshot_ = {number, term, record.at(3)};
  }
}

void Log::add_record(const Words& record) {
  replay(record);
  const std::string bytes = encode(record);
  unwritten_ += encode({checksum(bytes), bytes});
}

void Log::set_term(int64_t term, int64_t vote) { add_record({"term", to_string(term), to_string(vote)}); }

void Log::put(int64_t index, const Entry& entry) {
  add_record({"entry", to_string(entry.term), to_string(index), entry.command});
}

void Log::sync() {
  if (unwritten_.empty()) return;
  while (!unwritten_.empty()) unwritten_.erase(0, check(write(file_, unwritten_.data(), unwritten_.size()), "write"));
  check(fdatasync(file_), "fdatasync");
}

void Log::compact(const Snapshot& snapshot) {
  std::vector<Entry> kept;
  if (has(snapshot.index, snapshot.term)) kept.assign(entries_.end() - (last_index() - snapshot.index), entries_.end());
  entries_.clear();
  unwritten_.clear();
  add_record({"snapshot", to_string(snapshot.term), to_string(snapshot.index), snapshot.state});
  set_term(term_, vote_);
  for (const auto& entry : kept) put(last_index() + 1, entry);

  close(file_);
  file_ = check(openat(folder_, "log.new", O_WRONLY | O_CREAT | O_TRUNC | O_APPEND, 0644), "open");
  sync();
  check(renameat(folder_, "log.new", folder_, "log"), "rename");
  check(fsync(folder_), "fsync");
}

}  // namespace raft_server
