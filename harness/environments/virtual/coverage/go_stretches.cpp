#include "harness/environments/virtual/coverage/go_stretches.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

namespace faultline::virtual_time {
namespace {

enum class Use : std::uint8_t { work, glue, jump, branch, call, exit, comparison, choice };

bool is_between(int opcode, int first, int last) {
  return opcode >= first && opcode <= last;
}

Use use_of(const Instruction& one) {
  const int opcode = one.opcode;
  const unsigned modrm = one.modrm.value_or(0);
  const unsigned variant = modrm >> 3U & 7U;
  const bool is_local = modrm >= 0xc0 || ((modrm & 7U) == 4 && one.sib == 0x24);
  const bool has_constant = opcode == 0x80 || opcode == 0x81 || opcode == 0x83;
  if (opcode == 0xeb || opcode == 0xe9) return Use::jump;
  if (is_between(opcode, 0x70, 0x7f) || is_between(opcode, 0x180, 0x18f)) return Use::branch;
  if (opcode == 0xe8 || (opcode == 0xff && variant == 2)) return Use::call;
  if (opcode == 0xc3) return Use::exit;
  if (is_between(opcode, 0x140, 0x14f) || is_between(opcode, 0x190, 0x19f)) return Use::choice;
  if (is_between(opcode, 0x38, 0x3d) || opcode == 0x84 || opcode == 0x85 || opcode == 0xa8 ||
      opcode == 0xa9 || opcode == 0x12e || (has_constant && variant == 7) ||
      (is_between(opcode, 0xf6, 0xf7) && variant == 0))
    return Use::comparison;
  const bool is_copy = is_between(opcode, 0x87, 0x8b) || is_between(opcode, 0x110, 0x111) ||
                       opcode == 0x63 || opcode == 0x1b6 || opcode == 0x1b7;
  const bool is_constant = is_between(opcode, 0xb8, 0xbf) || (opcode == 0xc7 && modrm >= 0xc0) ||
                           (opcode == 0x31 && modrm >= 0xc0 && variant == (modrm & 7U)) ||
                           (opcode == 0x8d && ((modrm & 0xc7U) == 5 || is_local));
  const bool leaves_frame = opcode == 0x5d || (has_constant && modrm == 0xc4);
  const bool is_padding = opcode == 0x90 || opcode == 0x11f || opcode == 0xcc;
  return (is_copy && is_local) || is_constant || leaves_frame || is_padding ? Use::glue : Use::work;
}

unsigned content_of(Use use) {
  switch (use) {
    case Use::work:
    case Use::call: return GoStretch::work;
    case Use::comparison: return GoStretch::comparison;
    case Use::branch: return GoStretch::branch;
    case Use::exit: return GoStretch::exit;
    default: return 0;
  }
}

struct Step {
  std::uint64_t offset = 0;
  Use use = Use::work;
  bool is_target = false;
};

std::vector<Step> steps_of(Code code) {
  std::vector<Step> steps;
  std::vector<std::uint64_t> targets;
  for (std::size_t at = 0; at < code.size();) {
    const Instruction decoded = decode_instruction(code.subspan(at));
    if (decoded.length == 0) break;
    const Use use = steps.emplace_back(Step{at, use_of(decoded)}).use;
    at += decoded.length;
    if (use != Use::jump && use != Use::branch) continue;
    std::int32_t distance = code[at - 1] - (code[at - 1] < 0x80 ? 0 : 0x100);
    if (decoded.length > sizeof distance && (decoded.opcode == 0xe9 || decoded.opcode > 0xff))
      std::memcpy(&distance, &code[at - sizeof distance], sizeof distance);
    targets.push_back(at + static_cast<std::uint64_t>(distance));
  }
  std::ranges::sort(targets);
  for (Step& step : steps) step.is_target = std::ranges::binary_search(targets, step.offset);
  return steps;
}

}  // namespace

std::vector<GoStretch> stretches_of(Code code, const std::vector<GoTable::Row>& rows) {
  std::vector<GoStretch> all(rows.size());
  if (all.empty()) return all;
  std::size_t row = 0;
  std::size_t straight_since = 0;  // No jump, branch or call has come since this row.
  std::optional<std::size_t> comparison;
  bool needs_entry = true;
  for (const auto& [offset, use, is_target] : steps_of(code)) {
    for (; row + 1 < rows.size() && rows[row + 1].offset <= offset; ++row) needs_entry = true;
    GoStretch& stretch = all[row];
    if (is_target) straight_since = row;
    needs_entry |= is_target;
    const unsigned content = content_of(use);
    stretch.contents |= content;
    if ((content & ~unsigned{GoStretch::comparison}) != 0 && std::exchange(needs_entry, false))
      stretch.entries.push_back(offset);
    if (use == Use::comparison) comparison = row;
    for (std::size_t i = straight_since; use == Use::choice && i < row; ++i) {
      if (!all[i].condition && comparison >= straight_since) all[i].condition = comparison;
    }
    if (use >= Use::jump && use <= Use::exit) straight_since = row + 1;
  }
  return all;
}

}  // namespace faultline::virtual_time
