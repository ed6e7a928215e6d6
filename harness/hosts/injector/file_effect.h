// What a fault did to the files of a node. Histories record this (hosts/file_effects.h).
#pragma once

#include <cstdint>
#include <iomanip>
#include <istream>
#include <ostream>
#include <string>

namespace harness {

struct FileEffect {
  enum class Kind {
    kEnded,   // the node ended, and this was its last change to a file
    kUndone,  // a power cut undid it
    kTorn,    // a power cut undid it, but may have left a part
    kFailed,  // a full or failing disk made it fail
  };
  enum class Call { kWrite, kTruncate, kCreate, kRename, kUnlink, kSync };

  Kind kind = Kind::kEnded;
  Call call = Call::kWrite;
  std::string file = {};     // relative to {data}, under the name that it had then; empty if it has no name there
  std::string to = {};       // the new name, for a rename
  int64_t count = 1;         // of such calls
  std::string next = {};     // kEnded: the call that it did not finish, as in "rename new", if that is known
  bool is_starting = false;  // kEnded: it had not begun to accept connections
  std::string node = {};
};

// The form in which harness-faults reports to the harness.
inline std::ostream& operator<<(std::ostream& out, const FileEffect& effect) {
  return out << static_cast<int>(effect.kind) << ' ' << static_cast<int>(effect.call) << ' ' << effect.count << ' '
             << std::quoted(effect.file) << ' ' << std::quoted(effect.to) << '\n';
}
inline std::istream& operator>>(std::istream& in, FileEffect& effect) {
  int kind = 0, call = 0;
  in >> kind >> call >> effect.count >> std::quoted(effect.file) >> std::quoted(effect.to);
  effect.kind = static_cast<FileEffect::Kind>(kind);
  effect.call = static_cast<FileEffect::Call>(call);
  return in;
}

}  // namespace harness
