// Hand: a shell that stays open on a machine, as its user or as root, and carries out one command
// after the other. So each costs a few milliseconds: neither a login, nor sudo, nor the files with
// which a shell begins.
//
// On the event loop. A shell that is lost, or does not answer in time, is opened anew for the next
// command.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/core/clock.hpp"
#include "harness/core/tools/run_command.hpp"
#include "harness/environments/ssh/connection.hpp"

namespace faultline::ssh {

struct Rights {
  bool root = false;          // by sudo
  std::string sudo_password;  // for when sudo asks; empty: it must not
};

class Hand {
 public:
  Hand(Connection& connection, Clock& clock, Rights rights);  // which outlive it
  ~Hand();                                                    // whoever waits is never resumed
  Hand(const Hand&) = delete;
  Hand& operator=(const Hand&) = delete;

  // Runs `argv`, which reads `input`, in its turn; `timeout` is for itself. What it printed on both
  // of its streams is the output. Error: there is no shell, or no answer in time.
  Task<RemoteResult<Finished>> run(std::vector<std::string> argv, Duration timeout,
                                   std::string input = {});

 private:
  class Shell;
  std::shared_ptr<Shell> shell_;
};

}  // namespace faultline::ssh
