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
  // Validates `bytes` and makes this object a view of them, without copying. Returns false if the bytes are malformed,
  // or if the record holds a counter or a linearizable register.
  bool read(std::string_view bytes);
  const Context& context() const { return context_; }

  enum class Joined {
    kSame,  // merging this record would not change `older`
    kNews,  // the merged record was written to `out`
    // The records have different contents for the same dot, because of corruption. The caller must decode them and use
    // Record::merge.
    kUnclear,
  };
  // Merges this record into `older`, which must be a valid encoded record, or empty. The object keeps its buffers, so
  // reusing it avoids allocations.
  Joined merge_into(std::string_view older, std::string& out);

 private:
  std::string_view bytes_;
  Context context_;
  uint64_t count_ = 0;         // the number of siblings
  std::string_view siblings_;  // their encoding

  // Scratch space for merge_into().
  Context affected_;                    // the part of the older record's context that the merge can change
  std::vector<std::string_view> kept_;  // the surviving siblings
};

}  // namespace node
