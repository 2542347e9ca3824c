#include "harness/environments/virtual/code/places.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

#include "harness/core/hold.hpp"
#include "harness/environments/virtual/code/function_names.hpp"
#include "harness/environments/virtual/loading/instructions.hpp"

namespace faultline::virtual_time {
namespace {

struct Callee {
  std::string name;
  CallRole role = CallRole::none;
  bool synchronizes_inside = false;
};

// A call or an atomic instruction.
struct Site {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;  // It is 0 if the thread does not come back, as after a tail call.
  const Callee* callee = nullptr;
};

// Returns the address that the last four bytes of an instruction point to.
std::uint64_t target_of(Code instruction, std::uint64_t address) {
  std::int32_t distance = 0;
  std::memcpy(&distance, instruction.last(sizeof distance).data(), sizeof distance);
  return address + instruction.size() + static_cast<std::uint64_t>(distance);
}

class PlaceFinder {
 public:
  PlaceFinder(const ProgramFile& file, const std::vector<Function>& functions)
      : file_(file), functions_(functions), slots_(find_linked_slots(file)) {
    for (const Function& function : functions) {
      std::string name = function.name();
      const CallRole role = function.in_go_table ? role_in_go(name) : role_of(name);
      own_.push_back({name.empty() ? fmt::format("{:#x}", function.begin) : std::move(name), role});
    }
    for (const Function& function : functions) {
      // In C++ and Rust, a template of the library may have the program's code inlined in it.
      const bool is_skipped = function.in_go_table && function.is_of_library();
      sites_.push_back(is_skipped ? std::vector<Site>() : sites_in(function));
    }
    constexpr int kMaxWrappers = 4;
    for (int round = 0; round < kMaxWrappers; ++round) {
      for (std::size_t i = 0; i < functions.size(); ++i) learn_role(i);
    }
  }

  void add_places(std::size_t index, std::vector<Place>& places) const {
    const Function& function = functions_[index];
    const std::string& name = own_[index].name;
    if (!may_have_places(function, name)) return;
    const auto add = [&](Place place) {
      if (places.empty() || places.back().address < place.address) {
        places.push_back(std::move(place));
      } else if (places.back().kind < place.kind) {
        places.back() = std::move(place);
      }
    };
    if (!function.symbol.empty() && !function.is_of_library()) {
      add({function.begin, Place::Kind::entry, false, name + " entry"});
    }
    for (const auto& [begin, end, callee] : sites_[index]) {
      const CallRole role = callee->role;
      if (role == CallRole::none && !callee->synchronizes_inside) continue;
      const bool is_direct = role != CallRole::none && role != CallRole::transfers;
      const Place::Kind kind = is_direct ? Place::Kind::synchronization : Place::Kind::call;
      if (role != CallRole::releases) add({begin, kind, false, name + " before " + callee->name});
      if (role != CallRole::acquires && end != 0 && end < function.end) {
        add({end, kind, true, name + " after " + callee->name});
      }
    }
  }

 private:
  // Returns nothing for a function that has data among its instructions, or instructions that we do
  // not know: a breakpoint in the middle of one would change the program.
  std::vector<Site> sites_in(const Function& function) {
    const Code code = file_.code(function.begin, function.end);
    std::vector<Site> sites;
    for (std::size_t at = 0; at < code.size();) {
      const Instruction decoded = decode_instruction(code.subspan(at));
      if (decoded.length == 0) return {};
      const std::uint64_t address = function.begin + at;
      if (const Callee* const callee =
              callee_of(decoded, code.subspan(at, decoded.length), address)) {
        const bool is_jump =
            decoded.opcode == 0xe9 || (decoded.opcode == 0xff && decoded.modrm == 0x25);
        // A function of Go jumps to its own beginning after its stack has grown.
        if (!is_jump || !function.in_go_table)
          sites.push_back({address, is_jump ? 0 : address + decoded.length, callee});
      }
      at += decoded.length;
    }
    return sites;
  }

  // Go and Rust take a mutex by cmpxchg, and release it by xadd or xchg.
  const Callee* callee_of(const Instruction& decoded, Code bytes, std::uint64_t address) {
    const int operand = decoded.modrm.value_or(0xc0);
    const bool is_on_memory = operand < 0xc0;
    switch (decoded.opcode) {
      case 0x1b0:
      case 0x1b1: return is_on_memory ? &comparison_ : nullptr;
      case 0x86:
      case 0x87:
      case 0x1c0:
      case 0x1c1: return is_on_memory ? &exchange_ : nullptr;
      case 0xe8:
      case 0xe9: return callee_at(target_of(bytes, address));
      case 0xff:
        return operand == 0x15 || operand == 0x25 ? callee_in(target_of(bytes, address)) : nullptr;
      default: return nullptr;
    }
  }

  // A call of another library goes through a stub: perhaps endbr64, and a jump through a slot.
  const Callee* callee_at(std::uint64_t address) {
    constexpr std::uint64_t kJump = 7;
    const Code first = file_.code(address, address + 4);
    const bool has_marker = !first.empty() && first[0] == 0xf3 && first[3] == 0xfa;
    const std::uint64_t stub = address + (has_marker ? 4 : 0);
    const Code code = file_.code(stub, stub + kJump);
    if (const Instruction jump = decode_instruction(code);
        jump.opcode == 0xff && jump.modrm == 0x25) {
      return callee_in(target_of(code.first(jump.length), stub));
    }
    return own_at(address);
  }

  const Callee* own_at(std::uint64_t address) const {
    const Function* const function = function_at(functions_, address);
    if (function == nullptr || function->begin != address) return nullptr;
    return &own_[static_cast<std::size_t>(function - functions_.data())];
  }

  const Callee* callee_in(std::uint64_t slot) {
    const auto linked = slots_.find(slot);
    if (linked == slots_.end()) return nullptr;
    if (linked->second.address != 0) return own_at(linked->second.address);
    const auto [import, is_new] = imports_.try_emplace(slot);
    if (is_new) {
      import->second.name = plain_name(linked->second.symbol);
      import->second.role = role_of(import->second.name);
    }
    return &import->second;
  }

  // A small function, such as the destructor of a lock_guard, is taken for what it calls. Otherwise
  // a rare caller would share its only place with all others.
  void learn_role(std::size_t index) {
    constexpr std::uint64_t kMaxWrapperSize = 96;
    Callee& own = own_[index];
    CallRole role = CallRole::none;
    for (const Site& site : sites_[index]) {
      const CallRole its = site.callee->role;
      if (its == CallRole::none || its == CallRole::transfers) continue;
      role = role == CallRole::none || role == its ? its : CallRole::synchronizes;
    }
    own.synchronizes_inside = role != CallRole::none;
    const bool is_small = functions_[index].end - functions_[index].begin <= kMaxWrapperSize;
    if (is_small && role != CallRole::none) own.role = role;
  }

  const ProgramFile& file_;
  const std::vector<Function>& functions_;
  const std::map<std::uint64_t, LinkedSlot> slots_;
  const Callee comparison_{"atomic", CallRole::acquires};
  const Callee exchange_{"atomic", CallRole::synchronizes};
  std::vector<Callee> own_;  // by function, like sites_
  std::vector<std::vector<Site>> sites_;
  std::map<std::uint64_t, Callee> imports_;  // by slot
};

}  // namespace

bool may_have_places(const Function& function, const std::string& name) {
  if (name.starts_with("Builtins_")) return false;  // V8 copies these, and would copy a breakpoint.
  // An initializer of Go runs before the program has goroutines.
  return !function.in_go_table || (name + ".").find(".init.") != name.find('.');
}

Places::Places(const ProgramFile& file, const std::vector<Function>& functions) {
  const PlaceFinder finder(file, functions);
  for (std::size_t i = 0; i < functions.size(); ++i) finder.add_places(i, all_);
  for (Place& place : all_) by_name_.push_back(&place);
  std::ranges::stable_sort(by_name_, {}, &Place::name);
  for (auto first = by_name_.begin(); first != by_name_.end();) {
    const auto last = std::find_if(first, by_name_.end(),
                                   [&](const Place* one) { return one->name != (*first)->name; });
    for (auto one = first; one != last; ++one) (*one)->name += fmt::format(" {}", one - first + 1);
    std::ranges::sort(first, last, {}, &Place::name);
    first = last;
  }
}

const Place* Places::at(std::uint64_t address) const {
  const auto found = std::ranges::lower_bound(all_, address, {}, &Place::address);
  return found != all_.end() && found->address == address ? &*found : nullptr;
}

std::span<const Place* const> Places::named(std::string_view pattern) const {
  const auto first = std::ranges::lower_bound(
      by_name_, pattern, {}, [](const Place* one) -> std::string_view { return one->name; });
  return {first, std::find_if(first, by_name_.end(), [&](const Place* one) {
            return !matches_place(pattern, one->name);
          })};
}

}  // namespace faultline::virtual_time
