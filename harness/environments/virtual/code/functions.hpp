// Finds the functions of a program or a library: by Go's table, by ELF symbols, and in stripped
// files by the table for exceptions. Addresses are those for which the file was linked. Pure
// functions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/environments/virtual/code/program_file.hpp"

namespace faultline::virtual_time {

struct Function {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
  std::string_view symbol;  // It points into the file, and is empty if the file does not say.
  std::optional<std::uint64_t> in_go_table = {};

  std::string name() const;  // See function_names.hpp for these two.
  bool is_of_library() const;
};

// Returns the functions in the order of their addresses. They do not overlap.
std::vector<Function> find_functions(const ProgramFile& file);
// Returns the one that has this address, or null.
const Function* function_at(const std::vector<Function>& functions, std::uint64_t address);

// The loader fills a slot with the address of a symbol, or with an address in the same file.
struct LinkedSlot {
  std::string_view symbol;
  std::uint64_t address = 0;  // It is 0 if another file has the symbol.
};
// Returns the slots of the global offset table by their addresses.
std::map<std::uint64_t, LinkedSlot> find_linked_slots(const ProgramFile& file);

}  // namespace faultline::virtual_time
