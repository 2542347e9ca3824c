// SshServer: an sshd of the test's own, on the loopback interface, with keys in a scratch
// directory. It lets its user in by key; all that it runs dies with it.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>

#include "harness/environments/ssh/login.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::ssh {

struct ServerOptions {
  std::string config;  // lines of sshd_config that replace the usual ones
  // With a number it is a machine of its own, at port 22 of 127.0.0.NUMBER, which needs root and a
  // network of the test's own. It has its own processes; its /var/tmp is path("var_tmp"); and it
  // has the users `deploy`, with the password `secret`, and `guest`, without one.
  int machine = 0;
};

class SshServer {
 public:
  static bool is_installed();

  explicit SshServer(const ServerOptions& options = {});
  ~SshServer();
  SshServer(const SshServer&) = delete;
  SshServer& operator=(const SshServer&) = delete;

  void start();
  void signal(int number) const;  // to the process that listens
  void kill();                    // with all of its connections
  void change_host_key() const;   // from the next start on

  // Its commands find this script instead of the program. It finds path("") in $HERE.
  void fake(const std::string& program, const std::string& script) const;
  // On a machine: node.sh begins that verb with this script, which may exit.
  void before(const std::string& verb, const std::string& script) const;

  int count_in_log(const std::string& words) const;
  Login login() const;  // with its key known
  std::filesystem::path path(const std::string& name) const { return directory_ / name; }

 private:
  void set_up_machine() const;

  const ScratchDirectory directory_;
  const int machine_;
  const std::string host_;
  int port_ = 0;
  pid_t pid_ = -1;
};

}  // namespace faultline::ssh
