#include "harness/environments/virtual/code/debug_info.hpp"

#include <dwarf.h>
#include <elfutils/libdw.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <memory>
#include <utility>

#include "harness/environments/virtual/code/function_names.hpp"

namespace faultline::virtual_time {
namespace {

// Clang writes no index of addresses, so then each unit is asked.
bool find_unit(Dwarf* dwarf, std::uint64_t address, Dwarf_Die& unit) {
  if (dwarf_addrdie(dwarf, address, &unit) != nullptr) return true;
  for (Dwarf_CU* next = nullptr;
       dwarf_get_units(dwarf, next, &next, nullptr, nullptr, &unit, nullptr) == 0;) {
    if (dwarf_haspc(&unit, address) > 0) return true;
  }
  return false;
}

// Returns the inlined calls that have the address, the outermost first. Rust has its functions
// inside of namespaces, which have no addresses themselves.
std::vector<Dwarf_Die> inlined_calls(const Dwarf_Die& unit, std::uint64_t address) {
  std::vector<Dwarf_Die> calls;
  for (std::vector<Dwarf_Die> scopes{unit}; !scopes.empty();) {
    Dwarf_Die child = scopes.back();
    scopes.pop_back();
    for (int end = dwarf_child(&child, &child); end == 0; end = dwarf_siblingof(&child, &child)) {
      if (dwarf_tag(&child) == DW_TAG_namespace) scopes.push_back(child);
      if (dwarf_haspc(&child, address) <= 0) continue;
      if (dwarf_tag(&child) == DW_TAG_inlined_subroutine) calls.push_back(child);
      scopes = {child};
      break;
    }
  }
  return calls;
}

std::string text_or_empty(const char* text) {
  return text != nullptr ? text : "";
}

Dwarf_Word number_in(Dwarf_Die& entry, unsigned name) {
  Dwarf_Attribute attribute;
  Dwarf_Word number = 0;
  dwarf_formudata(dwarf_attr(&entry, name, &attribute), &number);
  return number;
}

// The units of the standard library and of the test runner are huge, and so are slow to search.
bool is_shipped_with_rust(Dwarf_Die& unit) {
  Dwarf_Attribute attribute;
  return text_or_empty(dwarf_formstring(dwarf_attr(&unit, DW_AT_comp_dir, &attribute)))
      .starts_with("/rustc/");
}

std::string name_of_inlined(Dwarf_Die& call) {
  Dwarf_Attribute attribute;
  const char* const symbol =
      dwarf_formstring(dwarf_attr_integrate(&call, DW_AT_linkage_name, &attribute));
  return plain_name(text_or_empty(symbol != nullptr ? symbol : dwarf_diename(&call)));
}

}  // namespace

DebugInfo::DebugInfo(std::span<char> file) {
  elf_version(EV_CURRENT);
  if (!file.empty()) elf_ = elf_memory(file.data(), file.size());
  if (elf_ != nullptr) rules_ = dwarf_getcfi_elf(elf_);
}

DebugInfo::~DebugInfo() {
  dwarf_end(dwarf_.value_or(nullptr));
  dwarf_cfi_end(rules_);
  elf_end(elf_);
}

std::optional<UnwindRule> DebugInfo::rule_at(std::uint64_t address) const {
  constexpr int kBase = 6;  // These are DWARF's numbers of rbp and rsp.
  constexpr int kStack = 7;
  Dwarf_Frame* frame = nullptr;
  if (rules_ == nullptr || dwarf_cfi_addrframe(rules_, address, &frame) != 0) return std::nullopt;
  const std::unique_ptr<Dwarf_Frame, void (*)(void*)> owner(frame, std::free);
  Dwarf_Op* steps = nullptr;
  std::size_t count = 0;
  if (dwarf_frame_cfa(frame, &steps, &count) != 0 || count != 1 || steps->atom != DW_OP_bregx ||
      (steps->number != kBase && steps->number != kStack)) {
    return std::nullopt;
  }
  UnwindRule rule{steps->number == kBase, steps->number2};
  std::array<Dwarf_Op, 3> room{};
  if (dwarf_frame_register(frame, kBase, room.data(), &steps, &count) == 0 && count == 2 &&
      steps[1].atom == DW_OP_plus_uconst) {
    rule.saved_base = steps[1].number;
  }
  // The first function of a thread has no return address.
  const int back = dwarf_frame_info(frame, nullptr, nullptr, nullptr);
  if (dwarf_frame_register(frame, back, room.data(), &steps, &count) != 0 || count == 0)
    return std::nullopt;
  return rule;
}

std::vector<SourceFrame> DebugInfo::frames_at(std::uint64_t address, std::string name) {
  if (!dwarf_) dwarf_ = elf_ != nullptr ? dwarf_begin_elf(elf_, DWARF_C_READ, nullptr) : nullptr;
  std::vector<SourceFrame> frames{{std::move(name), ""}};
  Dwarf_Die unit;
  if (*dwarf_ == nullptr || !find_unit(*dwarf_, address, unit)) return frames;
  if (is_shipped_with_rust(unit)) return {};
  Dwarf_Files* files = nullptr;
  dwarf_getsrcfiles(&unit, &files, nullptr);
  for (Dwarf_Die& call : inlined_calls(unit, address)) {
    frames.back().file =
        text_or_empty(dwarf_filesrc(files, number_in(call, DW_AT_call_file), nullptr, nullptr));
    frames.back().line = static_cast<std::int64_t>(number_in(call, DW_AT_call_line));
    frames.push_back({name_of_inlined(call), ""});
  }
  Dwarf_Line* const line = dwarf_getsrc_die(&unit, address);
  if (int number = 0; dwarf_lineno(line, &number) == 0) {
    frames.back().file = text_or_empty(dwarf_linesrc(line, nullptr, nullptr));
    frames.back().line = number;
  }
  std::ranges::reverse(frames);
  return frames;
}

}  // namespace faultline::virtual_time
