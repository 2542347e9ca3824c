// Calls that open files: the kernel's as a rule, and ours where it would not say the same twice, or
// would wait.
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <filesystem>
#include <optional>
#include <string_view>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/calls/changes.hpp"
#include "harness/environments/virtual/files/host_files.hpp"
#include "harness/environments/virtual/files/pipes.hpp"
#include "harness/environments/virtual/files/process_files.hpp"
#include "harness/environments/virtual/files/python_caches.hpp"
#include "harness/environments/virtual/network/socket_table.hpp"
#include "harness/environments/virtual/virtual_run.hpp"

namespace faultline::virtual_time {
namespace {

std::shared_ptr<File> random_name(Rng& chance) {
  const std::uint64_t begin = chance.next();
  const std::uint64_t end = chance.next();
  const Pipe::Ends pipe = Pipe::make();
  pipe.writer->write(fmt::format("{:08x}-{:04x}-4{:03x}-a{:03x}-{:012x}\n", begin >> 32,
                                 begin >> 16 & 0xffff, begin & 0xfff, end >> 52,
                                 end & 0xffffffffffff));
  pipe.writer->end();
  return pipe.reader;
}

// The program opens a file with that text instead. Its path stands for a moment where the stack
// goes on, while nobody else runs.
long open_text(Supervisor& supervisor, Thread& thread, const std::string& text) {
  const std::string path = supervisor.write_scratch(text, *thread.process);
  Tracee& tracee = thread.tracee;
  const std::uint64_t place = tracee.regs.rsp - 256;
  std::string before(path.size() + 1, '\0');
  if (!tracee.read(place, before.data(), before.size())) return -EFAULT;
  tracee.write(place, path.c_str(), path.size() + 1);
  Tracee::Arguments arguments = tracee.arguments();
  arguments.at(tracee.call() == SYS_openat ? 1 : 0) = place;
  const long opened = tracee.carry_out(tracee.call(), arguments);
  tracee.write(place, before.data(), before.size());
  ::unlink(path.c_str());
  return opened;
}

// The arguments of open() and openat().
struct Opening {
  std::string path;
  std::string found_at;  // by us
  std::uint64_t flags = 0;
  int access() const { return static_cast<int>(flags & O_ACCMODE); }
};

// Returns the usual spelling of a path in /proc, which `ps` opens as "stat" in a folder. Returns
// any other path as it is.
std::string plain_if_in_proc(const Thread& thread, int folder, const std::string& path) {
  std::filesystem::path whole = path;
  if (!path.empty() && whole.is_relative()) {
    const std::string link = folder == AT_FDCWD ? fmt::format("/proc/{}/cwd", thread.tracee.tid())
                                                : our_descriptor(thread, folder);
    std::error_code ignored;
    whole = std::filesystem::read_symlink(link, ignored) / path;
  }
  const bool may_follow_link = path.find("..") != std::string::npos;
  if (!whole.native().starts_with("/proc/") || may_follow_link) return path;
  return whole.lexically_normal();
}

Opening opening_of(const Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const bool has_folder = tracee.call() == SYS_openat;
  const std::string path = tracee.text(tracee.argument(has_folder ? 1 : 0));
  const int folder = has_folder ? static_cast<int>(tracee.argument(0)) : AT_FDCWD;
  const std::uint64_t flags = tracee.call() == SYS_creat ? O_WRONLY | O_CREAT | O_TRUNC
                                                         : tracee.argument(has_folder ? 2 : 1);
  if (!thread.process->root) {
    return {plain_if_in_proc(thread, folder, path), our_path(thread, folder, path), flags};
  }
  const std::string whole = path_in_image(thread, folder, path, (flags & O_NOFOLLOW) == 0);
  return {whole, fmt::format("/proc/{}/root{}", tracee.tid(), whole), flags};
}

// The 3 of "/dev/fd/3" and "/proc/self/fd/3", the 0 of "/dev/stdin"; nothing: it is no such path.
std::optional<int> descriptor_in(const std::string& path, const Process& process) {
  constexpr std::array<std::string_view, 3> kNames = {"/dev/stdin", "/dev/stdout", "/dev/stderr"};
  const auto* const name = std::ranges::find(kNames, path);
  if (name != kNames.end()) return static_cast<int>(name - kNames.begin());
  for (const std::string& folder : {std::string("/dev/fd/"), std::string("/proc/self/fd/"),
                                    fmt::format("/proc/{}/fd/", process.name.number)}) {
    int number = -1;
    const char* const end = path.data() + path.size();
    if (!path.starts_with(folder)) continue;
    if (std::from_chars(path.data() + folder.size(), end, number).ptr == end) return number;
  }
  return {};
}

// Gives the process a descriptor of the file, in whose place the kernel has another one.
Reply open_ours(Thread& thread, const Opening& opening, std::shared_ptr<File> file) {
  constexpr std::uint64_t kWithoutWaiting = O_RDWR | O_NONBLOCK;
  Tracee::Arguments arguments = thread.tracee.arguments();
  const bool has_folder = thread.tracee.call() == SYS_openat;
  arguments.at(has_folder ? 2 : 1) = (opening.flags & O_CLOEXEC) | kWithoutWaiting;
  const long opened = thread.tracee.carry_out(has_folder ? SYS_openat : SYS_open, arguments);
  if (opened >= 0) {
    thread.process->open(static_cast<int>(opened), std::move(file));
  } else if (file->descriptors == 0) {
    file->end();
  }
  return opened;
}

std::shared_ptr<Pipe> end_of(const std::shared_ptr<Pipe::Channel>& channel,
                             const Opening& opening) {
  auto end =
      std::make_shared<Pipe>(channel, opening.access() != O_WRONLY, opening.access() != O_RDONLY);
  end->nonblocking = (opening.flags & O_NONBLOCK) != 0;
  return end;
}

// In a container the standard streams are pipes, so `echo >/dev/stderr` must not empty a log.
Reply open_log_again(Thread& thread, const Opening& opening, int descriptor) {
  std::error_code ignored;
  const std::string path =
      std::filesystem::read_symlink(our_descriptor(thread, descriptor), ignored);
  if (!path.starts_with(kRunDirectory)) return Reply::kernel();
  Tracee::Arguments arguments = thread.tracee.arguments();
  const bool has_folder = thread.tracee.call() == SYS_openat;
  arguments.at(has_folder ? 2 : 1) = (opening.flags & ~std::uint64_t{O_TRUNC | O_CREAT}) | O_APPEND;
  return thread.tracee.carry_out(has_folder ? SYS_openat : SYS_open, arguments);
}

// The same file once more, or the same pipe.
Reply open_again(Thread& thread, const Opening& opening, int descriptor) {
  const auto file = thread.process->file(descriptor);
  if (!file) {
    return thread.process->root ? open_log_again(thread, opening, descriptor) : Reply::kernel();
  }
  const auto* const pipe = dynamic_cast<const Pipe*>(file.get());
  if (pipe != nullptr) return open_ours(thread, opening, end_of(pipe->channel(), opening));
  if (dynamic_cast<const Socket*>(file.get()) != nullptr) return -ENXIO;
  return open_ours(thread, opening, file);
}

// Opens a named pipe, which mkfifo makes. Opening one end waits until the other one is open.
Reply open_fifo(Supervisor& supervisor, Thread& thread, const Opening& opening,
                std::weak_ptr<Pipe::Channel>& known) {
  if (thread.woken == Woken::not_yet) {
    auto channel = known.lock();
    if (!channel) known = channel = std::make_shared<Pipe::Channel>();
    thread.opening = end_of(channel, opening);
  }
  const auto end = thread.opening;
  if (end->has_met() || opening.access() == O_RDWR ||
      (end->nonblocking && opening.access() == O_RDONLY)) {
    thread.opening.reset();
    return open_ours(thread, opening, end);
  }
  if (end->nonblocking || thread.woken == Woken::by_signal) {
    thread.opening.reset();
    end->end();
    return end->nonblocking ? Reply(-ENXIO) : interrupted(thread);
  }
  end->wait(thread, supervisor.processes.scheduler.sleep(thread, kNever));
  return Reply::waits();
}

// Opens a file of the kernel's, which may be made or emptied by that.
Reply open_kernels(Supervisor& supervisor, Thread& thread, const Opening& opening) {
  const bool empties = opening.access() != O_RDONLY && (opening.flags & O_TRUNC) != 0;
  if (opening.access() != O_RDONLY)
    supervisor.files.disk.before_open(thread, opening.found_at, empties);
  const bool makes =
      (opening.flags & O_CREAT) != 0 && ::access(opening.found_at.c_str(), F_OK) != 0;
  if (makes && supervisor.files.disk.is_full_for(thread, opening.found_at)) return -ENOSPC;
  if (makes && is_lasting_python_cache(supervisor.files, opening.found_at)) return -EACCES;
  if (!makes && !empties) return Reply::kernel();
  const long opened =
      makes ? change_names(supervisor, thread, {opening.found_at}) : thread.tracee.carry_out();
  if (opened < 0) return opened;
  note_change(supervisor, thread, opening.found_at);
  if (makes) note_change_of_name(supervisor, thread, opening.found_at);
  return opened;
}

// After a restore such a list has the frozen processes, or lacks adopted children.
bool lists_processes(std::string_view path, const struct stat& about) {
  constexpr ino_t kRootOfProc = 1;
  struct stat proc {};
  if (about.st_ino != kRootOfProc && !path.ends_with("/children")) return false;
  return ::stat("/proc", &proc) == 0 && proc.st_dev == about.st_dev;
}

// An image has its own files in /etc, which its programs may change.
std::optional<std::string> text_about_host(const Supervisor& supervisor, const Process& process,
                                           const std::string& path) {
  if (process.root && !path.starts_with("/proc/")) return std::nullopt;
  auto text = told_of_host(path, process.host->name, supervisor.network.hosts_file);
  return text ? text : told_of_kernel(path, process.root != nullptr);
}

// Returns the first name of the path below /proc, if a program of an image opens it there.
std::string name_in_proc(const Process& process, const std::string& path) {
  constexpr std::string_view kProc = "/proc/";
  if (!process.root || !path.starts_with(kProc)) return "";
  return path.substr(kProc.size(), path.find('/', kProc.size()) - kProc.size());
}

// Returns whether the kernel would say something about the machine, not about a process.
bool is_about_machine(const std::string& name, const struct stat& about) {
  if (name.empty() || name == "self" || name == "thread-self" || name == "net") return false;
  struct stat proc {};
  return name.find_first_not_of("0123456789") != std::string::npos && S_ISREG(about.st_mode) &&
         ::stat("/proc", &proc) == 0 && proc.st_dev == about.st_dev;
}

void note_machine_file(Supervisor& supervisor, const Thread& thread, const Opening& opening) {
  if (thread.process->root) return;
  const Tracee& tracee = thread.tracee;
  const int folder = tracee.call() == SYS_openat ? static_cast<int>(tracee.argument(0)) : AT_FDCWD;
  supervisor.files.used.note_opened(tracee.tid(), folder, opening.path, opening.found_at,
                                    static_cast<int>(opening.flags),
                                    thread.process == supervisor.processes.all.front().get());
}

Reply open_file(Supervisor& supervisor, Thread& thread) {
  const Opening opening = opening_of(thread);
  const std::string& path = opening.path;
  const Kinship& kinship = supervisor.processes.kinship;
  const std::string in_proc = name_in_proc(*thread.process, path);
  if (is_foreign_process(supervisor, *thread.process, in_proc)) return -ENOENT;
  if (const auto text = told_of_process(path, thread, kinship, supervisor.processes.processors)) {
    return open_text(supervisor, thread, *text);
  }
  if (const auto text = told_of_sockets(supervisor, path, *thread.process->host)) {
    return open_text(supervisor, thread, *text);
  }
  if (const auto text = text_about_host(supervisor, *thread.process, path)) {
    return open_text(supervisor, thread, *text);
  }
  if (const auto text =
          told_of_uptime(path, *thread.process->host->clock, supervisor.world.now())) {
    return open_text(supervisor, thread, *text);
  }
  if (const auto number = descriptor_in(path, *thread.process)) {
    return open_again(thread, opening, *number);
  }
  if (path == "/dev/ptmx" || path == "/dev/pts/ptmx") {  // A read would stop the whole world.
    supervisor.refuse(thread, "a pseudo-terminal");
    return -ENODEV;
  }
  std::shared_ptr<File> ours;
  if (path == "/dev/urandom" || path == "/dev/random") {
    ours = std::make_shared<RandomNumbers>(thread.process->chance());
  } else if (path == "/proc/sys/kernel/random/uuid") {
    ours = random_name(thread.process->chance());
  } else {
    struct stat about {};
    const bool exists =
        (opening.flags & O_PATH) == 0 && ::stat(opening.found_at.c_str(), &about) == 0;
    if (exists && is_about_machine(in_proc, about)) return -ENOENT;
    if (exists && kinship.is_restored() && lists_processes(path, about)) {
      supervisor.give_up(Supervisor::name_of(*thread.process) + " lists processes in /proc");
    }
    if (exists && S_ISFIFO(about.st_mode)) {
      return open_fifo(supervisor, thread, opening,
                       supervisor.files.named_pipes[{about.st_dev, about.st_ino}]);
    }
    note_machine_file(supervisor, thread, opening);
    return open_kernels(supervisor, thread, opening);
  }
  const long opened = thread.tracee.carry_out();
  if (opened >= 0) thread.process->open(static_cast<int>(opened), std::move(ours));
  return opened;
}

}  // namespace

std::span<const Call> opening_calls() {
  static constexpr Call kCalls[] = {
      {SYS_open, open_file},
      {SYS_openat, open_file},
      {SYS_creat, open_file},
  };
  return kCalls;
}

}  // namespace faultline::virtual_time
