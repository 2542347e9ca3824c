// CodeFiles: the programs and libraries that processes have loaded. Each file is read when it is
// first needed, and only once. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/environments/virtual/code/accesses.hpp"
#include "harness/environments/virtual/code/debug_info.hpp"
#include "harness/environments/virtual/code/go_table.hpp"
#include "harness/environments/virtual/code/places.hpp"
#include "harness/environments/virtual/processes/process.hpp"

namespace faultline::virtual_time {

// Its addresses are those for which the file was linked.
class CodeFile {
 public:
  explicit CodeFile(const std::string& path);

  const ProgramFile& file() const { return file_; }
  const Places& places();  // A library of the system has none.
  Accesses& accesses();
  // These search places and accesses. A pattern means accesses only if its second word says so.
  const Place* place_at(std::uint64_t address);
  std::vector<const Place*> places_named(std::string_view pattern);
  std::optional<UnwindRule> rule_at(std::uint64_t address) const;
  // Returns texts such as "`add` (server.c:24)", without those of the language's own library.
  const std::vector<std::string>& frames_at(std::uint64_t address);
  // Returns "`libraft.so.0+0x1a2b`" in a function without a name, and otherwise an empty text.
  std::string nameless_frame_at(std::uint64_t address) const;

 private:
  const std::string name_;
  const MappedFile mapped_;
  const ProgramFile file_{mapped_.bytes()};
  const GoTable go_{file_};
  const std::vector<Function> functions_;
  DebugInfo debug_{mapped_.bytes()};
  std::optional<Places> places_;
  std::optional<Accesses> accesses_;
  std::map<std::uint64_t, std::vector<std::string>> frames_;
};

struct LoadedFile {
  CodeFile* code = nullptr;
  std::uint64_t shift = 0;  // It turns an address of the file into one of the process.
};

class CodeFiles {
 public:
  LoadedFile of(const Thread& thread, const Mapping& mapping);
  // Returns nullopt for an address that is in no file, such as code that a JVM has compiled.
  std::optional<LoadedFile> at(const Thread& thread, std::uint64_t address);

  // Returns "`compact` (server.c:24), called from `add` (server.c:36)" for the registers that the
  // thread's tracee has, or an empty text if no function has a name. With `is_after`, the first
  // line is that of the instruction that the thread has just carried out.
  std::string call_stack(const Thread& thread, bool is_after);
  // Returns the same, but also shows code without a name, by its address in its file.
  std::string crash_stack(const Thread& thread);

 private:
  std::string unwind(const Thread& thread, std::uint64_t instruction, bool shows_addresses);

  std::map<std::pair<std::string, std::string>, CodeFile> files_;  // by HostRoot::code and version
};

}  // namespace faultline::virtual_time
