// A view of an encoded record that parses only the record's context and dots, not the contents. That is enough to merge
// two states of a key, because dots and contexts alone decide which siblings survive. Fully decoding, merging and
// encoding the records would give the same bytes at ten times the cost.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/causality/context.h"

namespace node {

class EncodedRecord {
 public:
  // Checks and views `bytes`, which must outlive this object's use. Returns false if they are malformed, or hold more
  // than siblings (a counter, or a register of MODE lin).
  bool read(std::string_view bytes);
  void trust(std::string_view bytes);  // views bytes that are known to be a record, without checks
  void clear();                        // views an empty record

  enum class Joined {
    kSame,  // this record already contained everything in `newer`
    kNews,  // the merged record was written to `out`
    // join() cannot merge the records, so the caller must decode and merge them. Either a record given to trust() holds
    // more than siblings, or a disk or a bug has left one dot with two different contents.
    kUnclear,
  };
  // Merges this record with `newer`. Both objects keep their buffers, so reusing them avoids allocations.
  Joined join(const EncodedRecord& newer, std::string& out);

 private:
  class Siblings;

  Context context_;
  std::string_view rest_;  // the bytes after the context
  // The siblings that survive join(). Siblings that are adjacent in memory are kept as one piece.
  std::vector<std::string_view> kept_;
};

}  // namespace node
