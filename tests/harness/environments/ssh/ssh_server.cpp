#include "tests/harness/environments/ssh/ssh_server.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <fstream>
#include <sstream>
#include <stdexcept>
#include <thread>
#include <vector>

#include "harness/environments/linux/find_program.hpp"
#include "harness/environments/linux/run_program.hpp"

namespace faultline::ssh {
namespace {

namespace fs = std::filesystem;

sockaddr_in loopback(int port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<std::uint16_t>(port));
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return address;
}

int free_port() {
  const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address = loopback(0);
  socklen_t size = sizeof address;
  if (::bind(socket, reinterpret_cast<sockaddr*>(&address), size) != 0) {
    throw std::runtime_error("no free port");
  }
  ::getsockname(socket, reinterpret_cast<sockaddr*>(&address), &size);
  ::close(socket);
  return ntohs(address.sin_port);
}

bool listens(const std::string& host, int port) {
  const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address = loopback(port);
  ::inet_pton(AF_INET, host.c_str(), &address.sin_addr);
  const bool connected =
      ::connect(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
  ::close(socket);
  return connected;
}

void make_key(const fs::path& path) {
  fs::remove(path);
  const auto made =
      local::run_program({"ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", path.string()});
  if (!made || made->code != 0) throw std::runtime_error("ssh-keygen failed");
}

std::string public_key(const fs::path& path) {
  std::ifstream file(path.string() + ".pub");
  std::string line;
  std::getline(file, line);
  return line;
}

// The file is replaced in one step, since a machine may run it meanwhile.
void write_script(const fs::path& path, const std::string& text) {
  const fs::path part = path.string() + ".part";
  spill(part, text + "\n");
  fs::permissions(part, fs::perms(0755));
  fs::rename(part, path);
}

constexpr const char* kOnMachine = R"(cd "$0" && mount --bind var_tmp /var/tmp &&
mount --bind passwd /etc/passwd && mount --bind pam /etc/pam.d && exec "$@")";

}  // namespace

bool SshServer::is_installed() {
  return !local::find_program("sshd").empty() && !local::find_program("ssh-keygen").empty();
}

SshServer::SshServer(const ServerOptions& options)
    : machine_(options.machine),
      host_(fmt::format("127.0.0.{}", machine_ == 0 ? 1 : machine_)),
      port_(machine_ == 0 ? free_port() : 22) {
  fs::create_directory(path("bin"));
  if (machine_ != 0) set_up_machine();
  make_key(path("host"));
  make_key(path("id"));
  std::ofstream(path("authorized")) << public_key(path("id")) << "\n";
  std::ofstream(path("known")) << fmt::format("{0},[{0}]:{1} {2}\n", host_, port_,
                                              public_key(path("host")));
  std::ofstream(path("config")) << fmt::format(
      "{}\nListenAddress {}:{}\nHostKey {}\nAuthorizedKeysFile {}\nPidFile none\n"
      // Without SHLVL bash begins each command with ~/.bashrc.
      "SetEnv SHLVL=1 HERE={} PATH={}:/usr/bin:/bin\n"
      "StrictModes no\nUsePAM no\nPermitRootLogin yes\nPasswordAuthentication no\n"
      "Subsystem sftp internal-sftp\n",
      options.config, host_, port_, path("host").string(), path("authorized").string(),
      directory_.path().string(), path("bin").string());
  if (::geteuid() == 0) ::mkdir("/run/sshd", 0755);  // it wants it to be there
  start();
}

void SshServer::set_up_machine() const {
  fs::permissions(directory_.path(), fs::perms(0777));
  fs::create_directory(path("var_tmp"));
  fs::create_directory(path("pam"));
  spill(path("pam/sshd"),
        "auth required pam_unix.so nodelay\naccount required pam_permit.so\n"
        "session required pam_permit.so\n");
  spill(path("passwd"),
        "root:*:0:0::/:/bin/sh\nsshd:*:4241:4241::/:/bin/false\nguest::4242:4242::/:/bin/sh\n"
        "deploy:$5$faultline$iAAANzn9sflzshhSuporzCv13fEN/.5QkHii8aVuux8:4243:4243::/:/bin/sh\n");
  fake("sh", R"(case $1 in */node.sh) [ ! -e "$HERE/before-$2" ] || . "$HERE/before-$2" ;; esac
exec /bin/sh "$@")");
  fake("nft", R"(cat >>"$HERE/rules")");
}

void SshServer::fake(const std::string& program, const std::string& script) const {
  write_script(path("bin") / program, "#!/bin/sh\n" + script);
}

void SshServer::before(const std::string& verb, const std::string& script) const {
  write_script(path("before-" + verb), script);
}

int SshServer::count_in_log(const std::string& words) const {
  const std::string log = slurp(path("log"));
  int count = 0;
  for (std::size_t at = 0; (at = log.find(words, at)) != std::string::npos; ++at) ++count;
  return count;
}

SshServer::~SshServer() {
  kill();
}

void SshServer::start() {
  std::vector<std::string> words = {
      local::find_program("sshd"), "-D", "-f", path("config"), "-E", path("log")};
  if (machine_ != 0) {
    words.insert(words.begin(), {"unshare", "--mount", "--pid", "--fork", "--kill-child",
                                 "--mount-proc", "sh", "-c", kOnMachine, path("")});
  }
  std::vector<char*> argv(words.size() + 1);
  for (std::size_t i = 0; i < words.size(); ++i) argv[i] = words[i].data();
  pid_ = ::fork();
  if (pid_ == 0) {
    ::setpgid(0, 0);
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::execvp(argv[0], argv.data());
    ::_exit(EXIT_FAILURE);
  }
  for (int i = 0; i < 3000 && !listens(host_, port_); ++i) {
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

void SshServer::signal(int number) const {
  ::kill(pid_, number);
}

void SshServer::kill() {
  if (pid_ <= 0) return;
  // Each connection has processes in sessions of their own: children of this one.
  const auto children = local::run_program({"ps", "-o", "pid=", "--ppid", std::to_string(pid_)});
  ::kill(pid_, SIGKILL);
  if (children) {
    std::istringstream pids(children->output);
    for (pid_t pid = 0; pids >> pid;) ::kill(pid, SIGKILL);
  }
  ::waitpid(pid_, nullptr, 0);
  pid_ = -1;
}

void SshServer::change_host_key() const {
  make_key(path("host"));
}

Login SshServer::login() const {
  Login login;
  login.host = host_;
  login.port = port_;
  login.key = path("id").string();
  login.known_hosts = path("known").string();
  return login;
}

}  // namespace faultline::ssh
