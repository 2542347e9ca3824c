// Machine: a node's machine, as it is told what to do: by node.sh, in a folder of the run's own,
// and by scripts that run there as root. A watchdog there undoes everything by itself when it has
// not heard of us for kSilence.
//
// On the event loop. Errors are without the machine's name.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/clock.hpp"
#include "harness/environments/remote/packet_rules.hpp"
#include "harness/environments/ssh/connection.hpp"
#include "harness/environments/ssh/hand.hpp"

namespace faultline::ssh {

inline constexpr Duration kSilence = 15 * kSecond;

class Machine {
 public:
  struct Options {
    Login login;
    std::string folder;  // of the run, there; its last part is the run's alone
    std::string sudo_password;
    std::function<void(const std::string& text)> log;  // told each command and what came of it
  };
  struct Facts {
    std::string architecture;            // "x86_64"
    std::string address;                 // at which its sshd was reached,
    std::string visitor;                 // by whom, as it sees that,
    int port = 0;                        // and at which port
    std::vector<std::string> addresses;  // all of them
    std::optional<remote::Firewall> firewall;
    std::string why_no_root;  // empty: scripts can run as root
  };

  Machine(asio::io_context& loop, Clock& clock, Options options);  // both outlive it

  // Makes the folder if it is not there, starts the watchdog if it does not run, and looks around.
  Task<Result<void>> begin();
  const Facts& facts() const { return facts_; }

  // node.sh with these words, as the machine's user; what it printed. It may be carried out twice,
  // if the connection is lost meanwhile.
  Task<Result<std::string>> tell(std::vector<std::string> words);
  // Tells the watchdog that we are there, and what there is to tell: "undone", the folder is gone;
  // "gone", the watchdog is; how the program ended by itself; or nothing. Asked once only.
  Task<RemoteResult<std::string>> beat();
  // As root, perhaps twice; `undo` is what undoes it, whatever becomes of us.
  Task<Result<void>> run_as_root(std::string script);
  Task<Result<void>> undo_at_the_end(std::string name, std::string script);
  // Undoes everything, and removes the folder.
  Task<Result<void>> end();

  // Hands over what is in a file of the folder, from its beginning, and then whatever is added
  // until end().
  void follow(const std::string& file, std::function<void(std::string_view bytes)> take);

  Connection& connection() { return connection_; }
  const std::string& folder() const { return options_.folder; }

 private:
  Task<Result<std::string>> insist(Hand& hand, std::vector<std::string> argv, std::string input,
                                   Duration patience);
  Task<RemoteResult<std::string>> ask(Hand& hand, std::vector<std::string> argv, std::string input,
                                      Duration timeout, bool is_logged = true);
  Task<Result<void>> make_folder();
  void learn(const std::string& said);
  std::vector<std::string> script(std::vector<std::string> words) const;

  Clock& clock_;
  const Options options_;
  Connection connection_;
  Hand user_;
  std::optional<Hand> root_;  // once begun
  Facts facts_;
  std::shared_ptr<bool> follows_ = std::make_shared<bool>(true);  // null: no more
};

}  // namespace faultline::ssh
