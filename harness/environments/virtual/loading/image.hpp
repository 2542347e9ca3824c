// Image: a program in memory, made repeatable when it was loaded: its clocks are ours, as is what
// the kernel gave it as chance, and instructions that do not repeat end in a signal, so that we can
// do them for it. Plain value; the functions change the traced process.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/core/rng.hpp"
#include "harness/environments/virtual/loading/call_sites.hpp"
#include "harness/environments/virtual/loading/clock_pages.hpp"
#include "harness/environments/virtual/loading/go_functions.hpp"
#include "harness/environments/virtual/loading/instructions.hpp"
#include "harness/environments/virtual/loading/layout.hpp"
#include "harness/environments/virtual/processes/tracee.hpp"

namespace faultline::virtual_time {

struct Image {
  std::map<std::uint64_t, Unrepeatable> trapped;  // by address
  // Go's sweeper waits for other threads in a loop without any system call, but calls this function
  // in it, whose first instruction ends in a signal, too. 0: none.
  std::uint64_t sweeper = 0;
  // The function of Go's thread that watches the others, and sleeps 20 us at a time.
  GoFunction monitor = {};
  // Is set when the process is saved: the kernel forgets the path once its mount is replaced.
  std::string path = {};
  std::vector<Mapping> code = {};  // in the order in which it was loaded
};

// What was found in files that programs are loaded from.
class KnownCode {
 public:
  bool has(const std::string& place) const { return found_.contains(place); }
  const std::vector<Unrepeatable>& find(const std::string& place, Code code);  // if it has not yet
  struct GoRuntime {  // addresses as in Image, but for which the program was linked
    std::uint64_t sweeper = 0;
    GoFunction monitor = {};
  };
  std::map<std::string, GoRuntime> runtimes;  // by Mapping::version
  std::map<std::string, std::vector<CallSite>> call_sites;
  bool redirects_calls = true;  // to KnownAnswers
  bool has_shortcuts = false;   // Then it also redirects the calls that those need.
  bool is_left_alone = false;   // The code is neither searched nor changed.

 private:
  std::map<std::string, std::vector<Unrepeatable>> found_;
};

// Returns what is known of the machine's files before a world is made.
const KnownCode& code_known_ahead();
// Adds the system's libraries that we have loaded ourselves to that. The worlds of this process and
// of its forks then need not search them each time.
void search_code_ahead();

// For a program that has just been loaded: its thread has stopped at the end of execve.
Image prepare_image(Tracee& thread, const ClockPages& clocks, std::size_t host, Rng& chance,
                    KnownCode& known);
// Traps what was mapped as code at `begin`, by dlopen() as a rule.
void trap_mapped(Tracee& thread, std::uint64_t begin, Image& image, KnownCode& known);

}  // namespace faultline::virtual_time
