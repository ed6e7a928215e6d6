#include "checkers/formats/syntax/text_input.h"

#include <fmt/format.h>
#include <iconv.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <istream>
#include <sstream>
#include <utility>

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
    if (utf16_) {
      const std::string text = from_utf16(std::string_view(held_).substr(before));
      held_.replace(before, std::string::npos, text);
    }
    if (ends_lines_with_returns_) std::replace(held_.begin() + static_cast<ptrdiff_t>(before), held_.end(), '\r', '\n');
  }
}

void TextInput::begin() {
  begun_ = true;
  if (held_.starts_with("\xEF\xBB\xBF")) {
    held_.erase(0, 3);
  } else if (held_.starts_with("\xFF\xFE") || held_.starts_with("\xFE\xFF")) {
    const iconv_t converter = iconv_open("UTF-8", "UTF-16");  // takes the byte order from the mark
    if (converter == reinterpret_cast<iconv_t>(-1)) return give_up("the C library cannot convert UTF-16");
    utf16_.reset(converter, iconv_close);
  }
  const bool binary = held_.find(std::string(4, '\0')) != std::string::npos;
  ends_lines_with_returns_ = !binary && held_.find('\n') == std::string::npos && held_.find('\r') != std::string::npos;
}

std::string TextInput::from_utf16(std::string_view units) {
  cut_ += units;
  std::string text(2 * cut_.size(), '\0');
  char *from = cut_.data(), *to = text.data();
  size_t left = cut_.size(), room = text.size();
  if (iconv(utf16_.get(), &from, &left, &to, &room) == static_cast<size_t>(-1) && errno != EINVAL)
    give_up("the file begins with the byte-order mark of UTF-16, but has half a surrogate pair");
  cut_.erase(0, cut_.size() - left);
  text.resize(text.size() - room);
  return text;
}

void TextInput::give_up(std::string reason) {
  failure_ = std::move(reason);
  in_.setstate(std::ios::failbit);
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
  return held_.size() + (utf16_ ? rest / 2 : rest);
}

bool TextInput::next(std::string& block) {
  size_t bytes = kBlock, newline = std::string::npos;
  for (;; bytes *= 2) {  // a line, such as a node's dump, may be longer than a block
    fill(bytes);
    newline = held_.rfind('\n');
    if (newline != std::string::npos || !in_) break;
  }
  if (!in_) held_.resize(held_.size() - cut_character(held_));
  const size_t length = in_ ? newline + 1 : held_.size();
  block.swap(held_);
  held_.assign(block, length);
  block.resize(length);
  return !block.empty();
}

std::string TextInput::all() {
  const size_t expected = std::min(size(), size_t{1} << 30);  // a special file may claim any size
  for (size_t bytes = expected > 0 ? expected + 1 : kHead; in_; bytes *= 2) fill(bytes);
  if (!cut_.empty() && failure_.empty()) failure_ = "the file ends inside a character of UTF-16";
  return std::exchange(held_, {});
}

void TextInput::fetch_ahead() {
  if (size() > 0) fill(kBlock);
}

std::expected<std::string, std::string> as_utf8(std::string_view bytes) {
  std::istringstream in{std::string(bytes)};
  TextInput input(in);
  std::string text = input.all();
  if (!input.failure().empty()) return std::unexpected(input.failure());
  if (text.find('\0') != std::string::npos) return std::unexpected<std::string>(kHasZeroBytes);
  const size_t bad = find_no_utf8(text);
  if (bad == std::string::npos) return text;
  return std::unexpected(fmt::format("line {}: byte 0x{:02x} is not UTF-8: save the file as UTF-8",
                                     1 + std::count(text.data(), text.data() + bad, '\n'),
                                     static_cast<unsigned char>(text[bad])));
}

}  // namespace checkers
