#include "harness/environments/ssh/session.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <string_view>

#include "harness/core/tools/own_command.hpp"
#include "harness/environments/linux/find_program.hpp"
#include "harness/environments/ssh/tcp_connect.hpp"

namespace faultline::ssh {
namespace {

constexpr long kStepSeconds = 8;  // for each step of a handshake

struct FreeKey {
  void operator()(ssh_key key) const { ::ssh_key_free(key); }
};
using Key = std::unique_ptr<ssh_key_struct, FreeKey>;

Opening failed(std::string fault, bool is_lasting = false) {
  return {nullptr, std::move(fault), is_lasting};
}

std::string option(ssh_session session, ssh_options_e name) {
  char* value = nullptr;
  if (::ssh_options_get(session, name, &value) != SSH_OK || value == nullptr) return "";
  std::string text = value;
  ::ssh_string_free_char(value);
  return text;
}

int used_port(ssh_session session) {
  unsigned int port = 0;
  ::ssh_options_get_port(session, &port);
  return port == 0 ? 22 : static_cast<int>(port);
}

// "ED25519 SHA256:..."
std::string describe_key(ssh_session session) {
  ssh_key found = nullptr;
  if (::ssh_get_server_publickey(session, &found) != SSH_OK) return "none";
  const Key key(found);
  unsigned char* hash = nullptr;
  std::size_t size = 0;
  if (::ssh_get_publickey_hash(key.get(), SSH_PUBLICKEY_HASH_SHA256, &hash, &size) != 0) {
    return "one without a hash";
  }
  char* print = ::ssh_get_fingerprint_hash(SSH_PUBLICKEY_HASH_SHA256, hash, size);
  std::string text = fmt::format("{} {}", ::ssh_key_type_to_char(::ssh_key_type(key.get())), print);
  ::ssh_string_free_char(print);
  ::ssh_clean_pubkey_hash(&hash);
  return text;
}

// What to type so that its key is known from then on.
std::string learn_key(ssh_session session, const Login& login) {
  const std::string host = option(session, SSH_OPTIONS_HOST);
  const std::string file =
      login.known_hosts.empty() ? "~/.ssh/known_hosts" : shell_word(login.known_hosts);
  if (login.jump.empty()) {
    return fmt::format("ssh-keyscan -p {} {} >>{}", used_port(session), shell_word(host), file);
  }
  return fmt::format("ssh -o UserKnownHostsFile={} -J {} -p {} {} true", file,
                     shell_word(login.jump), used_port(session), shell_word(host));
}

// Empty: the key is that of the machine.
std::string doubt_key(ssh_session session, const Login& login) {
  if (login.any_host_key) return "";
  const std::string host = option(session, SSH_OPTIONS_HOST);
  switch (::ssh_session_is_known_server(session)) {
    case SSH_KNOWN_HOSTS_OK: return "";
    case SSH_KNOWN_HOSTS_NOT_FOUND:
    case SSH_KNOWN_HOSTS_UNKNOWN:
      return fmt::format("its host key is not known: {}. If that is its key, type: {}",
                         describe_key(session), learn_key(session, login));
    case SSH_KNOWN_HOSTS_CHANGED:
    case SSH_KNOWN_HOSTS_OTHER: {
      const int port = used_port(session);
      const std::string name = port == 22 ? host : fmt::format("[{}]:{}", host, port);
      const std::string file =
          login.known_hosts.empty() ? "" : " -f " + shell_word(login.known_hosts);
      return fmt::format(
          "its host key has CHANGED, to {}: it is another machine, somebody intercepts the "
          "connection, or it was reinstalled. Only if you know that it was, type: ssh-keygen -R "
          "{}{}; {}",
          describe_key(session), shell_word(name), file, learn_key(session, login));
    }
    case SSH_KNOWN_HOSTS_ERROR: break;
  }
  return fmt::format("its host key cannot be checked: {}", fault_of(session));
}

// Each way in is tried as long as the machine does not say yes; `tried` says which.
class Entrance {
 public:
  Entrance(ssh_session session, const Login& login) : session_(session), login_(login) {}

  // Empty: we are in.
  std::string enter() {
    if (is_in(::ssh_userauth_none(session_, nullptr))) return "";
    const int ways = ::ssh_userauth_list(session_, nullptr);
    if ((ways & SSH_AUTH_METHOD_PUBLICKEY) != 0 && try_keys()) return "";
    if (!login_.password.empty() && try_password(ways)) return "";
    if (::ssh_is_connected(session_) == 0) return fault_of(session_);
    lasting_ = true;
    return fmt::format(
        "it does not let {} in: {}. Name the right key by --ssh-key or in ~/.ssh/config, or "
        "install your key there: ssh-copy-id -p {} {}@{}",
        option(session_, SSH_OPTIONS_USER), tried_.empty() ? "it accepts no keys" : tried_,
        used_port(session_), option(session_, SSH_OPTIONS_USER),
        option(session_, SSH_OPTIONS_HOST));
  }
  bool is_lasting() const { return lasting_; }

 private:
  static bool is_in(int answer) { return answer == SSH_AUTH_SUCCESS; }

  void note(const std::string& what) { tried_ += (tried_.empty() ? "" : "; ") + what; }

  bool try_keys() {
    if (login_.key.empty()) {
      if (is_in(::ssh_userauth_publickey_auto(session_, nullptr, ""))) return true;
      note(
          "it refused the keys of the agent and of ~/.ssh (those with a passphrase must be in the "
          "agent: ssh-add)");
      return false;
    }
    ssh_key found = nullptr;
    const int read =
        ::ssh_pki_import_privkey_file(login_.key.c_str(), "", nullptr, nullptr, &found);
    const Key key(found);
    if (read == SSH_OK) {
      if (is_in(::ssh_userauth_publickey(session_, nullptr, key.get()))) return true;
      note("it refused the key " + login_.key);
      return false;
    }
    if (read == SSH_EOF) {
      note(fmt::format("the key {} cannot be read", login_.key));
      return false;
    }
    // With a passphrase, which the agent may know.
    if (is_in(::ssh_userauth_agent(session_, nullptr))) return true;
    note(fmt::format(
        "the key {0} has a passphrase, or is not a key, and the agent has no key that fits "
        "(ssh-add {0})",
        login_.key));
    return false;
  }

  bool try_password(int ways) {
    if ((ways & SSH_AUTH_METHOD_PASSWORD) != 0 &&
        is_in(::ssh_userauth_password(session_, nullptr, login_.password.c_str()))) {
      return true;
    }
    if ((ways & SSH_AUTH_METHOD_INTERACTIVE) != 0 && answer_questions()) return true;
    note("it refused the password");
    return false;
  }

  // Many a machine asks for the password so.
  bool answer_questions() {
    int answer = ::ssh_userauth_kbdint(session_, nullptr, nullptr);
    for (int round = 0; answer == SSH_AUTH_INFO && round < 10; ++round) {
      const int questions = ::ssh_userauth_kbdint_getnprompts(session_);
      for (int i = 0; i < questions; ++i) {
        ::ssh_userauth_kbdint_setanswer(session_, static_cast<unsigned>(i),
                                        login_.password.c_str());
      }
      answer = ::ssh_userauth_kbdint(session_, nullptr, nullptr);
    }
    return is_in(answer);
  }

  ssh_session session_;
  const Login& login_;
  std::string tried_;
  bool lasting_ = false;
};

// Empty: it is as it should be.
std::string set_options(ssh_session session, const Login& login) {
  const auto set = [&](ssh_options_e name, const void* value) {
    return ::ssh_options_set(session, name, value) == SSH_OK;
  };
  if (!set(SSH_OPTIONS_HOST, login.host.c_str())) return "it has no name that ssh could use";
  // Before ours, which are worth more.
  if (::ssh_options_parse_config(session, nullptr) != SSH_OK) {
    return "~/.ssh/config cannot be read: " + fault_of(session);
  }
  bool good = set(SSH_OPTIONS_TIMEOUT, &kStepSeconds);
  if (!login.user.empty()) good = good && set(SSH_OPTIONS_USER, login.user.c_str());
  if (login.port != 0) good = good && set(SSH_OPTIONS_PORT, &login.port);
  if (!login.known_hosts.empty()) {
    good = good && set(SSH_OPTIONS_KNOWNHOSTS, login.known_hosts.c_str());
    good = good && set(SSH_OPTIONS_GLOBAL_KNOWNHOSTS, "/dev/null");
  }
  return good ? "" : fault_of(session);
}

// By the program ssh, as libssh does it for a ProxyJump of ~/.ssh/config.
std::string proxy_command(ssh_session session, const Login& login, const Login& jump) {
  std::string command = "exec ssh -o BatchMode=yes -o ConnectTimeout=5";
  if (!login.key.empty()) command += " -i " + shell_word(login.key);
  if (!login.known_hosts.empty()) {
    command += " -o " + shell_word("UserKnownHostsFile=" + login.known_hosts);
  }
  if (login.any_host_key) command += " -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null";
  if (jump.port != 0) command += fmt::format(" -p {}", jump.port);
  if (!jump.user.empty()) command += " -l " + shell_word(jump.user);
  const std::string host = option(session, SSH_OPTIONS_HOST);
  return fmt::format("{} -W {} {}", command,
                     shell_word(fmt::format("[{}]:{}", host, used_port(session))),
                     shell_word(jump.host));
}

// Empty: it will go that way.
std::string choose_way(ssh_session session, const Login& login, const OnSocket& on_socket) {
  if (!login.jump.empty()) {
    const auto jump = parse_login(login.jump);
    if (!jump) return "--ssh-jump " + jump.error().message;
    if (local::find_program("ssh").empty()) {
      return "connecting through another machine needs the program ssh; on Debian: apt-get install "
             "openssh-client";
    }
    const std::string command = proxy_command(session, login, *jump);
    ::ssh_options_set(session, SSH_OPTIONS_PROXYCOMMAND, command.c_str());
    return "";
  }
  if (!option(session, SSH_OPTIONS_PROXYCOMMAND).empty()) return "";  // of ~/.ssh/config
  auto socket = connect_to(option(session, SSH_OPTIONS_HOST), used_port(session));
  if (!socket) return socket.error().message;
  on_socket(socket->get());
  const socket_t given = socket->release();  // libssh closes it
  ::ssh_options_set(session, SSH_OPTIONS_FD, &given);
  return "";
}

}  // namespace

void FreeSession::operator()(ssh_session session) const {
  // Since version 0.10 ssh_disconnect() forgets a socket that it was given, without closing it.
  ::ssh_options_set(session, SSH_OPTIONS_FD, nullptr);
  if (::ssh_is_connected(session) != 0) ::ssh_disconnect(session);
  ::ssh_free(session);
}

std::string fault_of(ssh_session session) {
  const char* said = ::ssh_get_error(session);
  return said == nullptr || *said == '\0' ? "the connection was lost" : said;
}

Opening open_session(const Login& login, const OnSocket& on_socket) {
  Session session(::ssh_new());
  if (!session) return failed("libssh ran out of memory");
  if (std::string fault = set_options(session.get(), login); !fault.empty()) {
    return failed(std::move(fault), true);
  }
  if (std::string fault = choose_way(session.get(), login, on_socket); !fault.empty()) {
    return failed(std::move(fault));
  }
  if (::ssh_connect(session.get()) != SSH_OK) return failed(fault_of(session.get()));
  on_socket(::ssh_get_fd(session.get()));  // through another machine it is a new one
  if (std::string doubt = doubt_key(session.get(), login); !doubt.empty()) {
    return failed(std::move(doubt), true);
  }
  Entrance entrance(session.get(), login);
  if (std::string fault = entrance.enter(); !fault.empty()) {
    return failed(std::move(fault), entrance.is_lasting());
  }
  return {std::move(session), "", false};
}

}  // namespace faultline::ssh
