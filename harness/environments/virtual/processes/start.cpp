// How the supervisor starts a program.
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/close_range.h>
#include <sched.h>
#include <sys/personality.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <string_view>

#include "harness/core/tools/utf8.hpp"
#include "harness/environments/linux/pipe.hpp"
#include "harness/environments/linux/system_failure.hpp"
#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/supervisor.hpp"
#include "harness/environments/virtual/world_folders.hpp"

namespace faultline::virtual_time {
namespace {

constexpr int kNotStarted = 127;  // as a shell has it
constexpr int kNoRoot = 125;      // These two are only for programs of images.
constexpr int kNoProgram = 124;

void set_limit(__rlimit_resource resource, rlim_t wanted) {
  rlimit now{};
  ::getrlimit(resource, &now);
  now.rlim_cur = now.rlim_max = std::min(wanted, now.rlim_max);
  ::setrlimit(resource, &now);
}

std::vector<char*> pointers(const std::vector<std::string>& texts) {
  std::vector<char*> all;
  for (const std::string& text : texts) all.push_back(const_cast<char*>(text.c_str()));
  all.push_back(nullptr);
  return all;
}

// The environment lies on the stack, before all else: who has a longer PATH would have a program's
// memory elsewhere, and another run of the same seed. So there are always as many variables, and as
// many bytes.
std::vector<std::string> evened(std::vector<std::string> environment) {
  constexpr std::size_t kVariables = 24;
  constexpr std::size_t kBytes = 4096;
  std::size_t bytes = 0;
  while (environment.size() < kVariables) {
    environment.push_back(fmt::format("FAULTLINE_FILLER_{:02}=", environment.size()));
  }
  for (const std::string& variable : environment) bytes += variable.size() + 1;
  environment.back().append((kBytes - bytes % kBytes) % kBytes, '.');
  return environment;
}

constexpr std::string_view kTemporary = "/tmp/";
constexpr std::string_view kAroundPath = ": \t\n'\";,|&<>()";

// Returns where the paths in these words lead if their symbolic links are followed. The links of
// /proc and /dev would lead to our own files, and not to the program's.
std::vector<std::string> real_paths_in(const std::vector<std::string>& words) {
  std::vector<std::string> paths;
  for (const std::string& word : words) {
    for (std::size_t at = 0, end = 0; (at = word.find('/', end)) != std::string::npos;) {
      end = word.find_first_of(kAroundPath, at);
      const std::string path = word.substr(at, end - at);
      if (path.starts_with("/proc/") || path.starts_with("/dev/")) continue;
      std::error_code ignored;
      paths.push_back(std::filesystem::weakly_canonical(path, ignored));
    }
  }
  return paths;
}

// Returns the folders of the host's /tmp that a command names, itself or by its environment:
// "/tmp/job" for "/tmp/job/run.sh".
std::set<std::string> named_temporaries(const ProgramToStart& program,
                                        const std::vector<std::string>& shared) {
  const std::string after_name = fmt::format("/{}", kAroundPath);
  const std::vector<std::string> linked = real_paths_in(program.argv);
  std::set<std::string> found;
  for (const auto* words : {&program.argv, &program.environment, &shared, &linked}) {
    for (const std::string& word : *words) {
      for (std::size_t at = 0; (at = word.find(kTemporary, at)) != std::string::npos;) {
        const std::size_t end = word.find_first_of(after_name, at + kTemporary.size());
        found.insert(word.substr(at, end - at));
        at += kTemporary.size();
      }
    }
  }
  return found;
}

// Each host has a /tmp of its own, which also shows the shared folders and those that the program
// is made of.
OwnTemporary temporary_of(const ProgramToStart& program, const local::FileView& view) {
  OwnTemporary temporary{program.temporary, named_temporaries(program, view.shared_folders())};
  std::erase_if(temporary.kept, [](const std::string& path) {
    std::error_code ignored;
    return !std::filesystem::is_directory(path, ignored);
  });
  return temporary;
}

// Returns the path of a program in the root that we have entered, or an empty text.
std::string find_in_image(const ProgramToStart& program) {
  const auto is_program = [](const std::string& path) {
    std::error_code ignored;
    return std::filesystem::is_regular_file(path, ignored) && ::access(path.c_str(), X_OK) == 0;
  };
  const std::string& name = program.argv[0];
  if (name.find('/') != std::string::npos) return is_program(name) ? name : "";
  constexpr std::string_view kPath = "PATH=";
  for (const std::string& variable : program.environment) {
    if (!variable.starts_with(kPath)) continue;
    std::istringstream folders(variable.substr(kPath.size()));
    for (std::string folder; std::getline(folders, folder, ':');) {
      std::string path = std::filesystem::path(folder) / name;
      if (is_program(path)) return path;
    }
  }
  return "";
}

[[noreturn]] void become_in_image(const ProgramToStart& program, bool reads_stop) {
  constexpr rlim_t kLockedMemory = 64 << 10;  // Every machine allows so much.
  set_limit(RLIMIT_MEMLOCK, kLockedMemory);
  const HostRoot& root = *program.root;
  if (::unshare(CLONE_NEWNS) != 0 || !root.enter() || ::chdir(root.directory.c_str()) != 0) {
    ::_exit(kNoRoot);
  }
  const std::string path = find_in_image(program);
  if (path.empty()) ::_exit(kNoProgram);
  drop_capabilities();
  const std::vector<char*> argv = pointers(program.argv);
  const std::vector<char*> environment = pointers(program.environment);
  if (install_filter(reads_stop, true)) ::execve(path.c_str(), argv.data(), environment.data());
  ::_exit(kNotStarted);
}

Error not_started(const ProgramToStart& program, int status) {
  const std::string name = printable(program.argv[0]);
  if (!program.root) return {name + " cannot be started"};
  if (WEXITSTATUS(status) == kNoRoot) {
    return {"its volumes or its working directory cannot be put into its image"};
  }
  if (WEXITSTATUS(status) == kNoProgram) return {"its image has no executable file " + name};
  return {name + " cannot be started: it is no program for x86-64, or its image lacks the " +
          "interpreter that it names"};
}

// An ordinary user is root in our namespace. A further one gives the user's own ids and rights
// back.
bool become_ordinary_user() {
  const auto outer_id = [](const char* map) {
    std::uint64_t id = 0;
    std::uint64_t count = 0;
    std::ifstream(map) >> id >> id >> count;
    return count == 1 ? id : 0;
  };
  const std::uint64_t user = outer_id("/proc/self/uid_map");
  const std::uint64_t group = outer_id("/proc/self/gid_map");
  const auto map = [](const char* file, std::uint64_t id) {
    return FileDescriptor(::open(file, O_WRONLY | O_CLOEXEC)).write(fmt::format("{} 0 1", id)) == 0;
  };
  return user == 0 || (::unshare(CLONE_NEWUSER) == 0 && map("/proc/self/uid_map", user) &&
                       map("/proc/self/gid_map", group));
}

// In the new process, until it is the program. Whatever may differ between two runs, users or
// shells is made the same.
[[noreturn]] void become(const ProgramToStart& program, const OwnTemporary& temporary, int go,
                         bool reads_stop) {
  constexpr rlim_t kStack = 8 << 20;  // it decides where memory is
  constexpr rlim_t kFiles = 4096;
  ::setsid();
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  for (int signal = 1; signal < NSIG; ++signal) ::signal(signal, SIG_DFL);
  char ready = 0;
  if (::read(go, &ready, 1) != 1) ::_exit(kNotStarted);
  const int nothing = ::open("/dev/null", O_RDWR);
  const int output = ::dup(program.output < 0 ? nothing : program.output);
  const int errors = ::dup(program.errors < 0 ? nothing : program.errors);
  ::dup2(nothing, STDIN_FILENO);
  ::dup2(output, STDOUT_FILENO);
  ::dup2(errors, STDERR_FILENO);
  ::close_range(STDERR_FILENO + 1, ~0U, 0);
  ::umask(022);
  set_limit(RLIMIT_CORE, 0);
  set_limit(RLIMIT_STACK, kStack);
  set_limit(RLIMIT_NOFILE, kFiles);
  ::personality(ADDR_NO_RANDOMIZE);  // Where that is refused, fix_layout() makes up for it.
  if (program.root) become_in_image(program, reads_stop);
  if (program.is_tested_command && !become_ordinary_user()) ::_exit(kNotStarted);
  if (!temporary.folder.empty() && (::unshare(CLONE_NEWNS) != 0 || !mount_temporary(temporary))) {
    ::_exit(kNotStarted);
  }
  const std::vector<char*> argv = pointers(program.argv);
  const std::vector<std::string> variables = evened(program.environment);
  const std::vector<char*> environment = pointers(variables);
  if (::chdir(program.directory.c_str()) == 0 &&
      (program.filters_itself || install_filter(reads_stop, false, program.is_tested_command))) {
    ::execve(argv[0], argv.data(), environment.data());
  }
  ::_exit(kNotStarted);
}

}  // namespace

Result<Process*> Supervisor::start(const ProgramToStart& program) {
  const OwnTemporary temporary = program.root ? OwnTemporary() : temporary_of(program, files.view);
  const auto go = local::open_pipe();
  if (!go) return go.error();
  const pid_t pid = ::fork();
  if (pid < 0) return local::system_failure("fork");
  if (pid == 0) become(program, temporary, go->from.get(), files.disks_fail);
  if (::ptrace(PTRACE_SEIZE, pid, 0, Tracee::kOptions) != 0) {
    const Error refused = local::system_failure("ptrace");
    ::kill(pid, SIGKILL);
    (void)Tracee(pid).wait();
    return refused;
  }
  [[maybe_unused]] const ssize_t written = ::write(go->to.get(), "", 1);
  Tracee tracee(pid);
  int status = tracee.wait();
  while (status >> 8 != (SIGTRAP | PTRACE_EVENT_EXEC << 8)) {  // what comes before is ours
    if (!WIFSTOPPED(status)) return not_started(program, status);
    tracee.resume();
    status = tracee.wait();
  }
  Process& process = add_process(host(program.host), nullptr, pid);
  process.is_command = program.is_command;
  process.temporary = temporary;
  process.root = program.root;
  if (program.root) process.user = program.root->user;
  process.mounts = namespace_of(pid, "mnt");
  for (std::size_t i = 0; i < program.files.size(); ++i) {
    if (program.files[i]) process.open(static_cast<int>(i), program.files[i]);
  }
  after_exec(add_thread(process, pid));
  return &process;
}

}  // namespace faultline::virtual_time
