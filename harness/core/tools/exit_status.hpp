// How a program ended. Histories and logs have it as a text, of which this file is the only writer
// and the only reader. Plain values; any thread.
#pragma once

#include <csignal>
#include <optional>
#include <string>
#include <string_view>

namespace faultline {

struct ProgramEnd {
  int status = 0;              // with which it exited, if no signal ended it
  int signal = 0;              // that ended it, or 0
  bool lacked_memory = false;  // the kernel ended it, since the machine had no memory left
  bool was_offline = false;    // It had been restarted, and had not yet used the network.

  // Takes the status that a shell has of a program, which is 128 and the signal if there was one.
  // Programs exit with more than 128, too: Perl's die() with 255, which is no signal's.
  static ProgramEnd of_shell(int status);
  // Reads what text() wrote. Returns nullopt for any other text, such as "was removed".
  static std::optional<ProgramEnd> of(std::string_view text);
  std::string text() const;  // "exited with status 7", "was ended by signal 9"

  bool is_success() const { return status == 0 && signal == 0; }
  // Returns whether a program may end so after SIGTERM. A JVM or a shell exits with status 143.
  bool is_shutdown() const {
    return is_success() || signal == SIGTERM || of_shell(status).signal == SIGTERM;
  }
  // Returns whether it accessed memory wrongly, or is a shell whose child did.
  bool is_memory_fault() const {
    const int cause = signal != 0 ? signal : of_shell(status).signal;
    return cause == SIGSEGV || cause == SIGBUS;
  }
  friend bool operator==(const ProgramEnd&, const ProgramEnd&) = default;
};

inline std::string describe_exit_status(int status) {
  return ProgramEnd::of_shell(status).text();
}

}  // namespace faultline
