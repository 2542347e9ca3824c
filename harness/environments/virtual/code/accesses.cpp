#include "harness/environments/virtual/code/accesses.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "harness/core/hold.hpp"
#include "harness/environments/virtual/code/function_names.hpp"
#include "harness/environments/virtual/loading/instructions.hpp"

namespace faultline::virtual_time {
namespace {

// Such a function begins with `push %rbp; mov %rsp, %rbp`, perhaps after endbr64.
bool has_frame_pointer(Code code) {
  constexpr std::array<std::uint8_t, 4> kPrologue{0x55, 0x48, 0x89, 0xe5};
  const Code head = code.first(std::min<std::size_t>(code.size(), 8));
  return std::search(head.begin(), head.end(), kPrologue.begin(), kPrologue.end()) != head.end();
}

bool may_touch_shared_memory(const Instruction& decoded, bool has_frame) {
  constexpr int kStackPointer = 4;
  constexpr int kFramePointer = 5;
  const int operand = decoded.modrm.value_or(0xc0);
  const int variant = operand >> 3 & 7;
  // These are lea, prefetches and long nops.
  const bool has_only_address =
      decoded.opcode == 0x8d || (decoded.opcode >= 0x118 && decoded.opcode <= 0x11f);
  const bool is_branch = decoded.opcode == 0xff && (variant == 2 || variant == 4);
  if (operand >= 0xc0 || has_only_address || is_branch || decoded.is_thread_local) return false;
  const int base = (((operand & 7) == 4 ? decoded.sib : operand) & 7) | (decoded.rex & 1) << 3;
  return base != kStackPointer && !(has_frame && base == kFramePointer && operand >= 0x40);
}

// Returns nothing for a function that has data or unknown instructions in it.
std::vector<std::uint64_t> accesses_in(Code code, std::uint64_t begin) {
  const bool has_frame = has_frame_pointer(code);
  std::vector<std::uint64_t> addresses;
  for (std::size_t at = 0; at < code.size();) {
    const Instruction decoded = decode_instruction(code.subspan(at));
    if (decoded.length == 0) return {};
    if (may_touch_shared_memory(decoded, has_frame)) addresses.push_back(begin + at);
    at += decoded.length;
  }
  return addresses;
}

}  // namespace

Accesses::Accesses(const ProgramFile& file, const std::vector<Function>& functions,
                   const Places& others)
    : file_(file), others_(others) {
  for (const Function& function : functions) {
    if (function.in_go_table && function.is_of_library()) continue;
    std::string name = function.name();
    if (name.empty()) name = fmt::format("{:#x}", function.begin);
    if (!may_have_places(function, name) || is_sanitizer_function(name)) continue;
    (is_library_function(name) ? library_bytes_ : own_bytes_) += function.end - function.begin;
    by_name_[name].functions.push_back(&function);
  }
}

const std::vector<const Place*>& Accesses::places_of(const std::string& name,
                                                     Namesakes& namesakes) {
  for (const Function* const function : std::exchange(namesakes.functions, {})) {
    const Code code = file_.code(function->begin, function->end);
    for (const std::uint64_t address : accesses_in(code, function->begin)) {
      if (const Place* const other = others_.at(address)) {
        namesakes.places.push_back(other);
        continue;
      }
      Place& place = found_[address];
      place = {address, Place::Kind::access, false,
               fmt::format("{} access {}", name, namesakes.places.size() + 1)};
      namesakes.places.push_back(&place);
    }
  }
  return namesakes.places;
}

// In C++ and Rust, a template of the library may have the program's code inlined in it.
std::vector<const Place*> Accesses::sample(Rng rng) {
  constexpr std::uint64_t kBytes = 512 << 10;
  std::vector<const Place*> places;
  for (auto& [name, namesakes] : by_name_) {
    if (rng.below(is_library_function(name) ? library_bytes_ : own_bytes_) >= kBytes) continue;
    std::ranges::copy(places_of(name, namesakes), std::back_inserter(places));
  }
  // Loads are many, and a half-done or lost update needs a switch only before a store.
  if (rng.chance(1, 2)) {
    std::erase_if(places, [this](const Place* place) {
      constexpr std::uint64_t kMaxInstruction = 15;
      return !is_store(
          decode_instruction(file_.code(place->address, place->address + kMaxInstruction)));
    });
  }
  std::ranges::sort(places, {}, &Place::address);
  return places;
}

std::vector<const Place*> Accesses::named(std::string_view pattern) {
  const auto found = by_name_.find(pattern.substr(0, pattern.find(' ')));
  if (found == by_name_.end()) return {};
  std::vector<const Place*> places = places_of(found->first, found->second);
  std::erase_if(places, [&](const Place* place) { return !matches_place(pattern, place->name); });
  return places;
}

const Place* Accesses::at(std::uint64_t address) const {
  const auto found = found_.find(address);
  return found == found_.end() ? nullptr : &found->second;
}

}  // namespace faultline::virtual_time
