// Finds the places of a program at which it is worth holding a thread. If all shared data are under
// locks, the order of threads matters only where they synchronize (Li et al., Fray, OOPSLA 2025).
// So these are the places before a lock is taken, after one is released, and around channels,
// conditions and atomic instructions. The entries of functions stand for all other races.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/environments/virtual/code/functions.hpp"

namespace faultline::virtual_time {

struct Place {
  enum class Kind : std::uint8_t {
    entry,
    call,  // It is beside a call of the kernel, or of a function that synchronizes somewhere.
    synchronization,
    access  // See Accesses.
  };
  std::uint64_t address = 0;  // An instruction begins here.
  Kind kind = Kind::entry;
  bool is_after = false;  // It belongs to the line of the instruction before it.
  std::string name;       // harness/core/hold.hpp has its form.
};

// Returns false for a function in which a breakpoint would be harmful or useless.
bool may_have_places(const Function& function, const std::string& name);

class Places {
 public:
  Places(const ProgramFile& file, const std::vector<Function>& functions);
  Places(const Places&) = delete;
  Places& operator=(const Places&) = delete;

  const std::vector<Place>& all() const { return all_; }  // in the order of their addresses
  const Place* at(std::uint64_t address) const;           // Returns null if there is none.
  // Returns the places whose names begin with these words.
  std::span<const Place* const> named(std::string_view pattern) const;

 private:
  std::vector<Place> all_;
  std::vector<Place*> by_name_;
};

}  // namespace faultline::virtual_time
