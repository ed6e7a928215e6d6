#include "checkers/formats/syntax/text_input.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <istream>
#include <sstream>

#include "checkers/base/utf8.h"
#include "checkers/formats/syntax/characters.h"

namespace checkers {
namespace {

constexpr size_t kHead = size_t{64} << 10;

// The number of bytes at the end of `text` that form an incomplete UTF-8 character.
size_t cut_character(std::string_view text) {
  for (size_t back = 1; back <= std::min<size_t>(3, text.size()); ++back) {
    const auto byte = static_cast<unsigned char>(text[text.size() - back]);
    if (byte < 0x80) return 0;
    if (byte >= 0xC0) return byte < 0xF5 && back < (byte >= 0xF0 ? 4u : byte >= 0xE0 ? 3u : 2u) ? back : 0;
  }
  return 0;
}

}  // namespace

void TextInput::fill(size_t bytes) {
  while (held_.size() < bytes && in_) {
    const size_t before = held_.size();
    held_.resize(bytes);
    errno = 0;
    in_.read(held_.data() + before, static_cast<std::streamsize>(bytes - before));
    if (in_.bad()) failure_ = std::strerror(errno != 0 ? errno : EIO);
    held_.resize(before + static_cast<size_t>(in_.gcount()));
    if (!begun_) begin();
    if (encoding_ != Encoding::kUtf8) {
      const std::string text = from_utf16(std::string_view(held_).substr(before));
      held_.replace(before, std::string::npos, text);
    }
    if (ends_lines_with_returns_) std::replace(held_.begin() + static_cast<ptrdiff_t>(before), held_.end(), '\r', '\n');
    if (!in_) held_.resize(held_.size() - cut_character(held_));
  }
}

// Detects the encoding. UTF-16 is recognized even without a byte-order mark: a history begins with ASCII characters, so
// in UTF-16 every other byte is 0.
void TextInput::begin() {
  begun_ = true;
  const auto zero = [this](size_t at) { return held_.size() >= 4 && held_[at] == '\0'; };
  const bool little = held_.starts_with("\xFF\xFE"), big = held_.starts_with("\xFE\xFF");
  if (little || (zero(1) && zero(3) && !zero(0) && !zero(2))) {
    encoding_ = Encoding::kUtf16Little;
  } else if (big || (zero(0) && zero(2) && !zero(1) && !zero(3))) {
    encoding_ = Encoding::kUtf16Big;
  }
  if (little || big) held_.erase(0, 2);
  if (held_.starts_with("\xEF\xBB\xBF")) held_.erase(0, 3);
  const bool binary = held_.find(std::string(4, '\0')) != std::string::npos;
  ends_lines_with_returns_ = !binary && held_.find('\n') == std::string::npos && held_.find('\r') != std::string::npos;
}

std::string TextInput::from_utf16(std::string_view units) {
  const std::string text = std::move(cut_) + std::string(units);
  const size_t high = encoding_ == Encoding::kUtf16Little ? 1 : 0;
  const auto unit = [&](size_t at) {
    return static_cast<uint32_t>(static_cast<unsigned char>(text[at + high]) << 8 |
                                 static_cast<unsigned char>(text[at + 1 - high]));
  };
  constexpr uint32_t kReplacement = 0xFFFD;  // replaces half a surrogate pair
  std::string out;
  out.reserve(text.size() / 2);
  size_t at = 0;
  while (at + 2 <= text.size()) {
    uint32_t code = unit(at);
    if (code >= 0xD800 && code < 0xE000) {
      if (code < 0xDC00 && at + 4 > text.size()) break;
      const uint32_t low = code < 0xDC00 ? unit(at + 2) : 0;
      const bool pair = low >= 0xDC00 && low < 0xE000;
      code = pair ? 0x10000 + ((code - 0xD800) << 10) + (low - 0xDC00) : kReplacement;
      if (pair) at += 2;
    }
    append_utf8(out, code);
    at += 2;
  }
  cut_ = text.substr(at);
  return out;
}

// Returns the start of the text. Reads on past any leading whitespace, because format detection needs the first other
// character.
std::string_view TextInput::head(size_t least) {
  fill(least);
  for (size_t bytes = kHead; in_ && held_.find_first_not_of(kWhitespace) == std::string::npos; bytes *= 2) fill(bytes);
  return held_;
}

size_t TextInput::size() {
  if (!in_) return 0;
  const auto here = in_.tellg();
  if (here < 0) {
    in_.clear();
    return 0;
  }
  in_.seekg(0, std::ios::end);
  const auto end = in_.tellg();
  in_.clear();
  in_.seekg(here);
  if (end < here) return 0;
  const auto rest = static_cast<size_t>(end - here);
  // Nearly all characters are ASCII, so UTF-16 shrinks to about half its size in UTF-8.
  return held_.size() + (encoding_ == Encoding::kUtf8 ? rest : rest / 2);
}

bool TextInput::next(std::string& block) {
  size_t bytes = kBlock, newline = std::string::npos;
  for (;; bytes *= 2) {  // a line, such as a node's dump, may be longer than a block
    fill(bytes);
    newline = held_.rfind('\n');
    if (newline != std::string::npos || !in_) break;
  }
  const size_t length = in_ ? newline + 1 : held_.size();
  block.swap(held_);
  held_.assign(block, length);
  block.resize(length);
  return !block.empty();
}

std::string TextInput::all() {
  std::string text;
  text.reserve(held_.size() + std::min(size(), size_t{1} << 30));  // a special file may claim any size
  for (std::string block; next(block);) text += block;
  return text;
}

void TextInput::fetch_ahead() {
  if (size() > 0) fill(kBlock);
}

std::string as_utf8(const std::string& bytes) {
  std::istringstream in(bytes);
  return TextInput(in).all();
}

}  // namespace checkers
