// Merges spend their time in the loops of this file. Inlining is forced, because a single call would move a Reader from
// registers to memory.
#include "node/causality/encoded_record.h"

#include <span>

#include "node/causality/join.h"

namespace node {

namespace {

// Skips a string and a number, which is how both a PlainValue and a CartLine are encoded (record.cc).
[[gnu::always_inline]] inline void skip_line(Reader& r) {
  r.string();
  r.i64();
}

Reader after_whole_cart(Reader r) {
  r.i64();
  for (uint64_t left = r.count(); left > 0 && r.ok(); --left) {
    Dot::decode(r);
    skip_line(r);
  }
  return r;
}

// Skips one encoded Content. Fails wherever decoding would.
[[gnu::always_inline]] inline void skip_content(Reader& r) {
  const uint64_t type = r.u64();
  if (type <= 1) [[likely]] {
    skip_line(r);
  } else if (type == 2) {
    r = after_whole_cart(r);
  } else {
    r.fail();
  }
}

// Skips one encoded sibling, and returns its dot.
[[gnu::always_inline]] inline Dot skip_sibling(Reader& r) {
  const Dot dot = Dot::decode(r);
  // In the usual line of a cart, the type, the length and the quantity each take one byte. That needs fewer checks.
  const auto* const bytes = reinterpret_cast<const unsigned char*>(r.position());
  if (r.left() > 0x82 && bytes[0] <= 1 && bytes[1] < 0x80 && bytes[2 + bytes[1]] < 0x80) [[likely]] {
    r.take(3 + size_t{bytes[1]});
  } else {
    skip_content(r);
  }
  return dot;
}

// Iterates over encoded siblings.
class EncodedSiblings {
 public:
  struct Part {
    Dot dot;
    std::string_view bytes;  // the whole encoded sibling, including its dot
    uint64_t count = 1;
  };
  struct End {};

  // A merge changes only the siblings whose dots are in the other record's context. Given that as `other`, each stretch
  // of siblings between its runs becomes a single part. The last one extends to the end of `bytes`.
  EncodedSiblings(std::string_view bytes, uint64_t count, const Context* other = nullptr)
      : reader_(bytes), left_(count), joins_stretches_(other != nullptr) {
    if (other != nullptr) runs_ = other->runs();
    read();
  }
  const Part& operator*() const { return part_; }
  const Part* operator->() const { return &part_; }
  EncodedSiblings& operator++() {
    left_ -= part_.count;
    read();
    return *this;
  }
  bool operator==(End) const { return left_ == 0; }
  Reader rest() const { return reader_; }

 private:
  [[gnu::always_inline]] void read() {
    if (left_ == 0) return;
    const char* const begin = reader_.position();
    part_.dot = skip_sibling(reader_);
    part_.count = joins_stretches_ ? skip_stretch() : 1;
    part_.bytes = {begin, reader_.position()};
    if (!reader_.ok()) left_ = 0;
  }

  // Returns the number of siblings in the stretch that begins with `part_`.
  uint64_t skip_stretch() {
    while (!runs_.empty() && Dot{runs_.front().actor, runs_.front().last} < part_.dot) runs_ = runs_.subspan(1);
    if (runs_.empty()) return reader_.take(reader_.left()), left_;
    const Dot end{runs_.front().actor, runs_.front().first};
    uint64_t count = 1;
    if (!(part_.dot < end)) return count;
    const char* stop = reader_.position();
    for (Reader r = reader_; count < left_ && skip_sibling(r) < end; ++count) stop = r.position();
    reader_.take(static_cast<size_t>(stop - reader_.position()));
    return count;
  }

  Reader reader_;
  uint64_t left_;
  bool joins_stretches_;
  std::span<const Context::Run> runs_;  // those of `other` that do not end before the current part
  Part part_;
};

// Skips the encoded runs whose actor satisfies `belongs`, at most `left` of them, and returns their bytes.
[[gnu::always_inline]] inline std::string_view take_runs(Reader& r, uint64_t& left, auto belongs) {
  const char* const begin = r.position();
  for (; left > 0 && r.left() >= Actor::kEncodedBytes && belongs(Actor::decode(r.position())); --left) {
    Dot::decode(r);
    r.u64();
  }
  return {begin, r.position()};
}

}  // namespace

// Accepts only bytes that Record::decode would accept too.
bool EncodedRecord::read(std::string_view bytes) {
  bytes_ = bytes;
  Reader r(bytes);
  context_.read_runs(r, r.count());
  count_ = r.count();
  siblings_ = {r.position(), r.left()};
  EncodedSiblings sibling(siblings_, count_);
  Context::Cursor seen(context_);
  for (Dot before; sibling != EncodedSiblings::End(); ++sibling) {
    if (!seen.contains(sibling->dot) || !(before < sibling->dot)) return false;
    before = sibling->dot;
  }
  Reader rest = sibling.rest();
  return rest.u64() == 0 && rest.u64() == 0 && rest.done();  // no counter, and no linearizable register
}

// Only the updates that this record's context names can change. A single write names few, so most of
// `older` is skipped, and copied to `out` as it is.
EncodedRecord::Joined EncodedRecord::merge_into(std::string_view older, std::string& out) {
  using Part = EncodedSiblings::Part;
  if (context_.empty()) return Joined::kSame;
  if (older.empty()) {
    out = bytes_;
    return Joined::kNews;
  }
  const Actor first = context_.runs().front().actor, last = context_.runs().back().actor;
  Reader r(older);
  uint64_t left = r.count();
  const std::string_view earlier_runs = take_runs(r, left, [&](const Actor& actor) { return actor < first; });
  const uint64_t after_earlier = left;
  Reader affected_runs(take_runs(r, left, [&](const Actor& actor) { return !(last < actor); }));
  affected_.read_runs(affected_runs, after_earlier - left);
  const uint64_t other_runs = Reader(older).u64() - affected_.runs().size();
  const std::string_view later_runs = take_runs(r, left, [](const Actor&) { return true; });
  const uint64_t siblings = r.count();
  EncodedSiblings ours({r.position(), r.left()}, siblings, &context_);

  kept_.clear();
  uint64_t count = 0;
  bool damaged = false;
  const auto keep = [&](const Part& part) {
    count += part.count;
    kept_.push_back(part.bytes);
  };
  const auto keep_one = [&](const Part& one, const Part& other) {
    damaged |= one.bytes != other.bytes;
    keep(one);
    return false;
  };
  bool changed = join_siblings(ours, EncodedSiblings::End(), affected_, EncodedSiblings(siblings_, count_),
                               EncodedSiblings::End(), context_, keep, keep, keep_one);
  if (damaged || !r.ok() || !ours.rest().ok()) return Joined::kUnclear;
  changed |= affected_.add(context_);
  if (!changed) return Joined::kSame;

  constexpr size_t kMostRunBytes = 36;
  out.clear();
  Writer w(out, older.size() + siblings_.size() + kMostRunBytes * (context_.runs().size() + 1));
  w.u64(other_runs + affected_.runs().size());
  w.raw(earlier_runs);
  affected_.encode_runs(w);
  w.raw(later_runs);
  w.u64(count);
  for (const std::string_view piece : kept_) w.raw(piece);
  w.raw({ours.rest().position(), ours.rest().left()});  // the counter and the register, unless a part had them
  return Joined::kNews;
}

}  // namespace node
