#include "harness/environments/virtual/processes/loop_analysis.hpp"

#include <sys/syscall.h>

#include <algorithm>
#include <cstring>
#include <map>
#include <tuple>

#include "harness/environments/virtual/loading/clock_pages.hpp"
#include "harness/environments/virtual/loading/instructions.hpp"

namespace faultline::virtual_time {
namespace {

// Opcodes, as Instruction has them.
constexpr int kSyscallOpcode = 0x105;
constexpr int kPushFlags = 0x9c;

bool is_between(int opcode, int first, int last) {
  return opcode >= first && opcode <= last;
}

// add, or, adc, sbb, and, sub, xor and cmp, in their six forms.
bool is_arithmetic(int opcode) {
  return opcode < 0x40 && (opcode & 7) < 6;
}

// The field `reg` of ModRM belongs to the opcode.
bool is_group(int opcode) {
  return is_between(opcode, 0x80, 0x83) || is_between(opcode, 0xf6, 0xff) || opcode == 0x1ba;
}

bool is_exchange_if_equal(int opcode) {
  return opcode == 0x1b0 || opcode == 0x1b1;
}

Step::Role role_of(const Instruction& instruction) {
  const int opcode = instruction.opcode;
  const int extension = instruction.modrm.value_or(0) >> 3 & 7;
  if (is_between(opcode, 0x70, 0x7f) || is_between(opcode, 0x140, 0x14f) ||
      is_between(opcode, 0x180, 0x19f)) {
    return Step::Role::reads_flags;
  }
  if (is_between(opcode, 0xa4, 0xa7) || is_between(opcode, 0xaa, 0xaf) ||
      is_between(opcode, 0xe0, 0xe3)) {
    return Step::Role::counts;
  }
  const bool is_test_or_increment = is_between(opcode, 0xf6, 0xff) && (opcode & 6) == 6;
  if (is_arithmetic(opcode) || is_between(opcode, 0x80, 0x85) || is_between(opcode, 0xa8, 0xa9) ||
      (is_test_or_increment && extension < 2) || is_exchange_if_equal(opcode) || opcode == 0x1a3 ||
      opcode == 0x1ab || opcode == 0x1ba) {
    return Step::Role::sets_flags;
  }
  constexpr std::array kMoves{0x63, 0x8d, 0x90, 0x98,  0x99,  0xc3,  0xc6,  0xc7,  0xc9,
                              0xe8, 0xe9, 0xeb, 0x11e, 0x11f, 0x1b6, 0x1b7, 0x1be, 0x1bf};
  const bool keeps = is_between(opcode, 0x50, 0x5f) || is_between(opcode, 0x86, 0x8b) ||
                     is_between(opcode, 0xb0, 0xbf) || std::ranges::count(kMoves, opcode) > 0;
  return keeps ? Step::Role::keeps_flags : Step::Role::other;
}

// The operands of an instruction, in a thread that is about to carry it out.
class Operands {
 public:
  Operands(const Instruction& instruction, const user_regs_struct& regs)
      : instruction_(instruction), regs_(regs), modrm_(instruction.modrm.value_or(0)) {}

  // Returns the address of the operand in memory, or 0.
  std::uint64_t address() const {
    const int opcode = instruction_.opcode;
    const bool only_computes = opcode == 0x8d || is_between(opcode, 0x118, 0x11f);  // lea, nop
    if (!instruction_.modrm || modrm_ >> 6 == 3 || only_computes) return 0;
    auto sum = static_cast<std::uint64_t>(std::int64_t{instruction_.displacement});
    if (instruction_.is_thread_local) sum += regs_.fs_base;
    const bool has_sib = (modrm_ & 7) == 4;
    const int base = (has_sib ? instruction_.sib : modrm_) & 7;
    if (modrm_ >> 6 != 0 || base != 5) {
      sum += whole(extended(base, 0));
    } else if (!has_sib) {
      sum += regs_.rip + instruction_.length;
    }
    const int index = extended(instruction_.sib >> 3 & 7, 1);
    if (has_sib && index != 4) sum += whole(index) << (instruction_.sib >> 6);
    return sum;
  }

  // For an instruction that sets flags. `memory` is what address() points to.
  std::array<std::uint64_t, 2> values(std::uint64_t memory) const {
    if (!instruction_.modrm) return {sized(0), 0};
    const std::uint64_t first = modrm_ >> 6 == 3 ? sized(extended(modrm_ & 7, 0)) : memory & mask();
    if (is_group(instruction_.opcode)) return {first, 0};
    const bool is_with_accumulator = is_exchange_if_equal(instruction_.opcode);
    return {first, sized(is_with_accumulator ? 0 : extended(modrm_ >> 3 & 7, 2))};
  }

 private:
  int extended(int number, int bit_of_rex) const {
    return number | (instruction_.rex >> bit_of_rex & 1) << 3;
  }
  std::uint64_t whole(int number) const {
    const std::array<std::uint64_t, 16> all{
        regs_.rax, regs_.rcx, regs_.rdx, regs_.rbx, regs_.rsp, regs_.rbp, regs_.rsi, regs_.rdi,
        regs_.r8,  regs_.r9,  regs_.r10, regs_.r11, regs_.r12, regs_.r13, regs_.r14, regs_.r15};
    return all.at(static_cast<std::size_t>(number));
  }
  std::uint64_t mask() const {
    if ((instruction_.opcode & 1) == 0 && instruction_.opcode != 0x1ba) return UINT8_MAX;
    if ((instruction_.rex & 8) != 0) return UINT64_MAX;
    return instruction_.has_short_operand ? UINT16_MAX : UINT32_MAX;
  }
  std::uint64_t sized(int number) const {
    const bool is_high_byte = mask() == UINT8_MAX && instruction_.rex == 0 && number >= 4;
    return (is_high_byte ? whole(number - 4) >> 8 : whole(number)) & mask();
  }

  const Instruction& instruction_;
  const user_regs_struct& regs_;
  const int modrm_;
};

// These only ask, and the kernel answers them without a stop.
bool is_query(std::uint64_t call) {
  constexpr std::array<std::uint64_t, 10> kQueries{
      SYS_getpid,  SYS_gettid, SYS_getuid,    SYS_geteuid,    SYS_getgid,
      SYS_getegid, SYS_access, SYS_faccessat, SYS_faccessat2, SYS_pread64};
  return std::ranges::count(kQueries, call) > 0;
}

// Returns the shortest period with which the whole sample repeats at least once, or 0.
template <class Same>
std::size_t period_of(std::span<const Step> sample, const Same& same) {
  for (std::size_t period = 1; 2 * period <= sample.size(); ++period) {
    const auto later = sample.subspan(period);
    if (std::equal(later.begin(), later.end(), sample.begin(), same)) return period;
  }
  return 0;
}

// Returns whether each branch in the sample depends only on values that are the same in each round.
bool has_constant_branches(std::span<const Step> sample, std::size_t period) {
  std::optional<std::size_t> setter;  // the last instruction that may have changed the flags
  for (std::size_t i = 0; i < sample.size(); ++i) {
    const Step::Role role = sample[i].role;
    if (role == Step::Role::counts) return false;
    if (role == Step::Role::sets_flags || role == Step::Role::other) setter = i;
    if (role != Step::Role::reads_flags || !setter) continue;
    const Step& step = sample[*setter];
    if (step.role == Step::Role::other || step.operands != sample[*setter % period].operands) {
      return false;
    }
  }
  return true;
}

// Chooses the instruction by which the loop is known: one in the outermost function, which is
// reached least often in a round, at the lowest address.
WaitingLoop describe_loop(std::span<const Step> sample, std::size_t period, bool is_pure) {
  const auto round = sample.last(period);
  std::map<std::uint64_t, int> visits;
  for (const Step& step : round) ++visits[step.at];
  const auto rank = [&](const Step& step) {
    return std::tuple(~step.stack, visits[step.at], step.at, step.state);
  };
  const auto chosen = std::min_element(
      round.begin(), round.end(), [&](const Step& a, const Step& b) { return rank(a) < rank(b); });
  return {is_pure, chosen->at, period, static_cast<std::size_t>(chosen - round.begin())};
}

}  // namespace

std::uint64_t hash_words(std::uint64_t hash, const void* bytes, std::size_t size) {
  constexpr std::uint64_t kMultiplier = 0x9e3779b97f4a7c15;
  for (std::size_t at = 0; at + sizeof hash <= size; at += sizeof hash) {
    std::uint64_t word = 0;
    std::memcpy(&word, static_cast<const char*>(bytes) + at, sizeof word);
    hash = (hash ^ word) * kMultiplier;
    hash ^= hash >> 29;
  }
  return hash;
}

std::optional<Step> observe(Tracee& tracee) {
  constexpr std::uint64_t kResumeFlag = 1 << 16;
  tracee.load();
  user_regs_struct regs = tracee.regs;
  if (is_our_code(regs.rip)) return std::nullopt;  // It stops by itself after a while.
  std::array<std::uint8_t, 15> code{};
  if (!tracee.read(regs.rip, code.data(), code.size())) {
    tracee.read(regs.rip, code.data(),
                std::min<std::size_t>(code.size(), kPage - regs.rip % kPage));
  }
  const Instruction instruction = decode_instruction(code);
  const bool is_call = instruction.opcode == kSyscallOpcode;
  if (instruction.opcode == kPushFlags || (is_call && !is_query(regs.rax))) return std::nullopt;

  const Operands operands(instruction, regs);
  Step step{.at = regs.rip,
            .stack = regs.rsp,
            .address = operands.address(),
            .role = role_of(instruction),
            .is_call = is_call};
  std::uint64_t memory = 0;
  if (step.address != 0) {
    tracee.read(step.address, &memory, std::min(sizeof memory, kPage - step.address % kPage));
  }
  if (step.role == Step::Role::sets_flags) step.operands = operands.values(memory);
  user_fpregs_struct vectors{};
  ::ptrace(PTRACE_GETFPREGS, tracee.tid(), 0, &vectors);
  regs.orig_rax = 0;
  regs.eflags &= ~kResumeFlag;
  step.state = hash_words(0, &memory, sizeof memory);
  step.state = hash_words(step.state, &regs, sizeof regs);
  step.state = hash_words(step.state, &vectors.st_space, sizeof vectors.st_space);
  step.state = hash_words(step.state, &vectors.xmm_space, sizeof vectors.xmm_space);
  return step;
}

// If registers and all that is loaded repeat, then so does all that is stored.
std::optional<WaitingLoop> find_waiting_loop(std::span<const Step> sample) {
  const std::size_t pure =
      period_of(sample, [](const Step& a, const Step& b) { return a.state == b.state; });
  if (pure != 0) return describe_loop(sample, pure, true);
  const std::size_t period = period_of(sample, [](const Step& a, const Step& b) {
    return a.at == b.at && a.stack == b.stack && a.address == b.address;
  });
  if (period == 0) return std::nullopt;
  // An inner loop of fixed length may be all that there is to see of the branches.
  for (std::size_t rounds = period; 2 * rounds <= sample.size(); rounds += period) {
    if (has_constant_branches(sample, rounds)) return describe_loop(sample, rounds, false);
  }
  return std::nullopt;
}

}  // namespace faultline::virtual_time
