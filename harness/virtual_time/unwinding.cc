// The formats are those of the Linux Standard Base, "Exception Frames", and of DWARF, "Call Frame Information".
#include "harness/virtual_time/unwinding.h"

#include <elf.h>

#include <algorithm>
#include <optional>
#include <ranges>
#include <vector>

namespace harness::vtime {
namespace {

// Reads one value after the other from a thread's memory.
struct MemoryCursor {
  const Tracee& tracee;
  Address at;

  template <typename T>
  T next() {
    at += sizeof(T);
    return tracee.get<T>(at - sizeof(T));
  }
  // A 32-bit offset from `origin`.
  Address next_address(Address origin) { return origin + static_cast<Address>(int64_t{next<int32_t>()}); }
  // A number in LEB128. A negative one comes out wrong, which matters to no rule that is used here.
  uint64_t next_number() {
    uint64_t number = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      const auto byte = next<uint8_t>();
      number |= uint64_t{byte & 0x7fU} << shift;
      if (byte < 0x80) break;
    }
    return number;
  }
  void skip_block() {
    const uint64_t size = next_number();
    at += size;
  }
};

// The address of the last frame description that begins at `code` or before it; 0 if there is none.
Address description_before(const Tracee& tracee, Address file, Address code) {
  constexpr uint32_t kUsualEncodings = 0x3b031b01;
  const auto header = tracee.get<Elf64_Ehdr>(file);
  Address index = 0;
  for (size_t i = 0; i < header.e_phnum; ++i) {
    const auto segment = tracee.get<Elf64_Phdr>(file + header.e_phoff + i * sizeof(Elf64_Phdr));
    if (segment.p_type == PT_GNU_EH_FRAME) index = segment.p_vaddr + (header.e_type == ET_DYN ? file : 0);
  }
  if (tracee.get<uint32_t>(index) != kUsualEncodings) return 0;
  const auto word = [&](Address number) { return MemoryCursor{tracee, index + 12 + 4 * number}.next_address(index); };
  const auto rows = std::views::iota(Address{0}, Address{tracee.get<uint32_t>(index + 8)});
  const auto after = std::ranges::partition_point(rows, [&](Address row) { return word(2 * row) <= code; });
  return after == rows.begin() ? 0 : word(2 * *(after - 1) + 1);
}

constexpr uint64_t kBaseRegister = 6, kStackRegister = 7, kWordSize = 8;

// At one instruction: the caller's stack pointer is `from` plus `offset`, and its base is saved so far below that.
struct FrameRule {
  uint64_t from = kStackRegister, offset = kWordSize;
  uint64_t saved_base = 0;  // 0 if the register still has it
};

// Runs the instructions of a frame description up to `distance` bytes into its function. They begin with the rule of a
// function that has just been called. Returns nothing for an instruction that compilers seldom use.
std::optional<FrameRule> rule_at(MemoryCursor program, Address end, uint64_t distance) {
  enum : uint8_t {
    kNothing = 0x00,
    kAdvance1 = 0x02,
    kAdvance2 = 0x03,
    kAdvance4 = 0x04,
    kRemember = 0x0a,
    kRecall = 0x0b,
    kSetBoth = 0x0c,
    kSetRegister = 0x0d,
    kSetOffset = 0x0e,
    kArgumentsSize = 0x2e,
    kAdvance = 0x40,
    kSave = 0x80,
    kRestore = 0xc0,  // these three have an operand in their low bits
  };
  FrameRule rule;
  std::vector<FrameRule> remembered;
  for (uint64_t passed = 0; program.at < end && passed <= distance;) {
    const auto byte = program.next<uint8_t>();
    const uint64_t operand = byte % kAdvance;
    switch (byte < kAdvance ? byte : byte - operand) {
      case kNothing:
        break;
      case kAdvance:
        passed += operand;
        break;
      case kAdvance1:
        passed += program.next<uint8_t>();
        break;
      case kAdvance2:
        passed += program.next<uint16_t>();
        break;
      case kAdvance4:
        passed += program.next<uint32_t>();
        break;
      case kSave:
        if (const uint64_t words = program.next_number(); operand == kBaseRegister) rule.saved_base = words * kWordSize;
        break;
      case kRestore:
        if (operand == kBaseRegister) rule.saved_base = 0;
        break;
      case kRemember:
        remembered.push_back(rule);
        break;
      case kRecall:
        if (remembered.empty()) return std::nullopt;
        rule = remembered.back();
        remembered.pop_back();
        break;
      case kSetBoth:
        rule.from = program.next_number();
        rule.offset = program.next_number();
        break;
      case kSetRegister:
        rule.from = program.next_number();
        break;
      case kSetOffset:
        rule.offset = program.next_number();
        break;
      case kArgumentsSize:
        program.next_number();
        break;
      default:
        return std::nullopt;
    }
  }
  return rule.from == kStackRegister || rule.from == kBaseRegister ? std::optional(rule) : std::nullopt;
}

std::optional<FrameRule> rule_for(const Tracee& tracee, Address file, Address code) {
  constexpr uint32_t kMaxSize = 1 << 16;
  MemoryCursor description{tracee, description_before(tracee, file, code)};
  const auto size = description.next<uint32_t>();
  const Address end = description.at + std::min(size, kMaxSize);
  description.next<uint32_t>();  // leads to the part that many descriptions share, which FrameRule's defaults replace
  const Address function = description.next_address(description.at);
  if (code - function >= description.next<uint32_t>()) return std::nullopt;
  description.skip_block();
  return rule_at(description, end, code - function);
}

}  // namespace

Frame Frame::of(const Tracee& tracee) { return {tracee.registers.rip, tracee.registers.rsp, tracee.registers.rbp}; }

Frame Frame::above(const Tracee& tracee, Address frame_pointer) {
  return {tracee.get<Address>(frame_pointer + kWordSize), frame_pointer + 2 * kWordSize,
          tracee.get<Address>(frame_pointer)};
}

Frame Frame::caller(const Tracee& tracee, Address file) const {
  const std::optional<FrameRule> rule = rule_for(tracee, file, code - 1);
  if (!rule) return above(tracee, base);
  const Address top = (rule->from == kStackRegister ? stack : base) + rule->offset;
  return {tracee.get<Address>(top - kWordSize), top,
          rule->saved_base == 0 ? base : tracee.get<Address>(top - rule->saved_base)};
}

}  // namespace harness::vtime
