// DebugInfo: what the DWARF sections of one file say about an instruction, read by libdw. It opens
// no other file and asks no server, so the answers are the same on every machine. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

struct Dwarf;
struct Dwarf_CFI_s;
struct Elf;

namespace faultline::virtual_time {

struct SourceFrame {
  std::string function;
  std::string file;  // It is empty if it is not known.
  std::int64_t line = 0;
};

// Says where the caller's stack pointer is. The return address lies just below that.
struct UnwindRule {
  bool is_from_base = false;  // The offset counts from rbp, and otherwise from rsp.
  std::uint64_t offset = 0;
  std::optional<std::uint64_t> saved_base = {};  // The caller's rbp is stored so far from there.
};

class DebugInfo {
 public:
  explicit DebugInfo(std::span<char> file);  // The bytes must outlive it.
  DebugInfo(const DebugInfo&) = delete;
  DebugInfo& operator=(const DebugInfo&) = delete;
  ~DebugInfo();

  // Returns nullopt if there is no rule, or one that needs other registers.
  std::optional<UnwindRule> rule_at(std::uint64_t address) const;
  // Returns the functions that were inlined at the address, the innermost first, and last the one
  // that has this name. Returns none for code that comes compiled with Rust.
  std::vector<SourceFrame> frames_at(std::uint64_t address, std::string name);

 private:
  Elf* elf_ = nullptr;
  Dwarf_CFI_s* rules_ = nullptr;
  std::optional<Dwarf*> dwarf_;  // It is read at the first question about lines.
};

}  // namespace faultline::virtual_time
