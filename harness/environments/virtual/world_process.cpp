#include "harness/environments/virtual/world_process.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/environments/linux/guardian.hpp"
#include "harness/environments/linux/start_process.hpp"
#include "harness/environments/linux/system_failure.hpp"
#include "harness/environments/virtual/debugging/standstill_files.hpp"
#include "harness/environments/virtual/disk/inodes.hpp"
#include "harness/environments/virtual/files/python_caches.hpp"
#include "harness/environments/virtual/inspection/inspector.hpp"
#include "harness/environments/virtual/network/printed_messages.hpp"
#include "harness/environments/virtual/requests.hpp"
#include "harness/environments/virtual/service.hpp"
#include "harness/environments/virtual/world_folders.hpp"
#include "harness/messages/message_tap.hpp"

namespace faultline::virtual_time {
namespace {

using nlohmann::json;

// A fixed choice: whatever else a shell has in its environment would be in every program's memory.
std::vector<std::string> environment_of_programs(const VirtualRun& run) {
  constexpr std::size_t kLength = 1000;
  const char* const known = run.search_path.empty() ? std::getenv("PATH") : run.search_path.c_str();
  std::string path = fmt::format("PATH={}", known == nullptr ? "/usr/bin:/bin" : known);
  path.resize(std::max(path.size(), kLength), '/');  // of any length: it means the same
  std::vector<std::string> environment{"LANG=C.UTF-8", "TZ=UTC", fmt::format("HOME={}", kHome),
                                       std::move(path),
                                       fmt::format("FAULTLINE_SCRATCH={}", kScratch)};
  for (const char* name :
       {"PYTHONPATH", "JAVA_HOME", "CLASSPATH", "NODE_PATH", "GEM_HOME", "LD_LIBRARY_PATH",
        "XDG_CACHE_HOME", "ASAN_OPTIONS", "HWASAN_OPTIONS", "LSAN_OPTIONS", "MSAN_OPTIONS",
        "TSAN_OPTIONS", "UBSAN_OPTIONS", "ASAN_SYMBOLIZER_PATH", "GORACE"}) {
    const char* const value = std::getenv(name);
    if (value != nullptr) environment.push_back(fmt::format("{}={}", name, value));
  }
  return environment;
}

std::string file_if(bool wanted, const char* name) {
  return wanted ? fmt::format("{}/{}", kRunDirectory, name) : "";
}

// Takes the next message of the process that has ordered the run. If it is gone, that says "halt".
json take_message(OrderedRun& ordered) {
  const auto message = ordered.channel.receive();
  json body = message ? message->body : json{{"is", "halt"}};
  if (body.at("is") == "stop") ordered.wish = Supervisor::Wish::stop;
  if (body.at("is") == "halt") ordered.wish = Supervisor::Wish::halt;
  return body;
}

// The decoder runs outside of the world. A run goes on in another process after it has saved or
// restored a checkpoint. It then gets a new decoder, which must first see all earlier lines.
messages::MessageTap::Decode decoder_behind(OrderedRun& ordered) {
  return [&ordered, owner = pid_t{0}](const std::vector<std::string>& lines,
                                      std::size_t first) mutable -> Result<std::string> {
    const std::size_t begin = std::exchange(owner, ::getpid()) == ::getpid() ? first : 0;
    const FileDescriptor file(::memfd_create("lines", MFD_CLOEXEC));
    std::string text;
    for (std::size_t i = begin; i < lines.size(); ++i) text.append(lines[i]).push_back('\n');
    if (!file.is_open() || file.write(text) != 0 ||
        !ordered.channel.send({{"is", "decode"}, {"from the start", begin == 0}}, {file.get()}))
      return local::system_failure("the decoder cannot be asked");
    json said = take_message(ordered);
    while (said["is"] == "stop") said = take_message(ordered);
    if (said["is"] != "decoded" || said.contains("error"))
      return Error{said.value("error", "the run was interrupted")};
    text = read_extent(file, {0, length_of(file)});
    std::size_t known = 0;
    for (std::size_t i = begin; i < first; ++i) known = text.find('\n', known) + 1;
    return {boost::system::in_place_value, text.substr(known)};
  };
}

void tap_messages(const VirtualRun& run, Supervisor& supervisor, OrderedRun& ordered) {
  const VirtualRun::Messages& wanted = run.messages;
  if (!wanted.are_read && !run.trace) return;
  Exchange& exchange = supervisor.network.exchange;
  exchange.tap = std::make_shared<messages::MessageTap>(
      messages::MessageTap::Setup{run.nodes, wanted.mapping, wanted.make_check, run.trace},
      decoder_behind(ordered));
  exchange.run_time = [&supervisor] { return supervisor.run_time(); };
  exchange.filters_messages = wanted.are_filtered;
  if (!exchange.tap->reads_logs()) return;
  supervisor.debugging.log_times.on_growth =
      std::bind_front(&PrintedMessages::read, std::make_shared<PrintedMessages>(exchange));
}

// Lets the supervisor talk to the process that has ordered the run.
void connect_supervisor(Supervisor& supervisor, OrderedRun& ordered) {
  supervisor.say = [&](const std::string& note) {
    (void)ordered.channel.send({{"is", "note"}, {"text", note}});
  };
  supervisor.spinning.begin_again = [&](const CountingLoop& loop) {
    (void)ordered.channel.send(
        {{"is", "loop"},
         {"since", loop.since},
         {"executable", std::vector<char>(loop.executable.begin(), loop.executable.end())},
         {"address", loop.address},
         {"length", loop.length}});
    ::_exit(EXIT_SUCCESS);
  };
}

void stand_still(const Supervisor& supervisor, OrderedRun& ordered) {
  const std::string folder = fmt::format("{}/stopped", kRunDirectory);
  ::mkdir(folder.c_str(), 0755);
  write_standstill(supervisor, folder);
  if (!ordered.channel.send({{"is", "still"}})) return;
  while (take_message(ordered)["is"] == "stop") continue;
}

local::Channel channel_to_debugger(OrderedRun& ordered) {
  require(ordered.channel.send({{"is", "inspected"}}));
  local::Message answer = require(ordered.channel.receive());
  if (answer.files.empty()) throw Inspector::Left();
  return local::Channel(std::move(answer.files.front()));
}

// Runs the world until its controller has ended, or until a debugger has seen enough.
Result<void> run_world(const VirtualRun& run, Supervisor& supervisor, Process& controller,
                       OrderedRun& ordered) {
  const auto ask = [&] {
    pollfd asked{ordered.channel.fd(), POLLIN, 0};
    if (::poll(&asked, 1, 0) == 1) take_message(ordered);
    return ordered.wish;
  };
  if (run.debugger < 0) return supervisor.run(controller, ask);
  Inspector inspector(supervisor, [&] { return channel_to_debugger(ordered); });
  supervisor.onlooker = &inspector;
  Result<void> ended;
  try {
    ended = supervisor.run(controller, ask);
    inspector.finish();
  } catch (const Inspector::Left&) {
    ended = {};
  }
  inspector.end_stretch();
  supervisor.onlooker = nullptr;
  return ended;
}

json result_of(const Supervisor& supervisor, const Process& controller) {
  const Tally& tally = supervisor.tally;
  json refusals = json::array();
  for (const Refusal& one : tally.refusals) refusals.push_back(one.program + ": " + one.what);
  Duration nodes = 0;
  Duration clients = 0;
  for (const auto& process : supervisor.processes.all) {
    if (process.get() != &controller)
      (process->host->node == kClients ? clients : nodes) += process->load.real_time;
  }
  const int status = controller.status;
  const bool has_failed = supervisor.command && supervisor.command->end().status != 0;
  return {{"status", WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status)},
          {"fingerprint", fmt::format("{:016x}", tally.fingerprint)},
          {"stops", tally.stops},
          {"forced", tally.forced},
          {"refusals", refusals},
          {"run time", supervisor.run_time()},
          {"busy", tally.busy},
          {"nodes", nodes},
          {"clients", clients},
          {"cpu", supervisor.cpu_time()},
          {"why forced", tally.why_forced},
          {"missed timer", has_failed && supervisor.work ? supervisor.work->missed_timer() : ""},
          {"halted", supervisor.is_halted()},
          {"stall", supervisor.watchdog.reason()}};
}

// It returns once in each process that ends a run of this world.
json supervise(const VirtualRun& run, OrderedRun& ordered, const FileDescriptor& said,
               FileDescriptor& used) {
  const std::string directory = std::filesystem::current_path();
  const int hosts = run.stack ? run.stack->numbered_hosts() : run.nodes;
  auto made = make_folders(hosts, run.directory, run.folders, open_images(run.stack.get()));
  if (!made) return {{"error", made.error().message}};
  local::allow_many_files();  // of which the disk keeps some open
  Supervisor supervisor({.nodes = hosts,
                         .seed = run.seed,
                         .latency = run.latency,
                         .power_failure = run.power_failure,
                         .disks_fail = run.disks_fail,
                         .has_points = run.has_points || !ordered.order.saves.empty(),
                         .answers_inside = run.answers_inside,
                         .stop_at = run.stop_at,
                         .directory = local::kDataDirectory,
                         .trace = file_if(run.trace, sim::kTraceFile),
                         .calls = file_if(run.calls, "calls.txt"),
                         .history = file_if(!run.history.empty(), run.history.c_str()),
                         .stack = run.stack.get(),
                         .processors = run.processors,
                         .names_kinds = run.messages.names_kinds,
                         .has_shortcuts = run.has_shortcuts,
                         .takes_shortcuts = run.takes_shortcuts});
  supervisor.network.exchange.resend_interval = run.resend_interval;
  supervisor.loading.has_idle_controller = run.has_idle_controller;
  supervisor.processes.switches = run.switches;
  if (run.probes != nullptr)
    supervisor.probes.emplace(*run.probes, run.covered_paths, ordered.order.trial);
  supervisor.spinning.counting_loops = run.counting_loops;
  connect_supervisor(supervisor, ordered);
  tap_messages(run, supervisor, ordered);
  supervisor.files.view = std::move(*made);
  supervisor.files.used.sources = run.folders.sources;
  if (run.stack) {
    supervisor.files.roots = require(HostRoots::make(
        *run.stack, supervisor.files.view,
        {supervisor.loading.pages.path(), kScratch, local::node_directory(kClients)}));
  }
  for (const std::string& folder : run.folders.sources)
    hide_python_caches(supervisor.files, folder);
  supervisor.debugging.stopped = [&] { stand_still(supervisor, ordered); };
  Keeper keeper(supervisor, ordered);
  supervisor.give_up = [&](const std::string& why) { keeper.give_up(why); };
  Service service(supervisor, keeper, run.nodes, environment_of_programs(run), run.installed,
                  run.wipes_disks ? fmt::format("{}/.installed", kScratch) : "");
  ProgramToStart controller{.directory = directory, .argv = {"/proc/self/exe"}};
  controller.argv.insert(controller.argv.end(), run.arguments.begin(), run.arguments.end());
  controller.environment = environment_of_programs(run);
  controller.filters_itself = run.has_idle_controller && run.takes_shortcuts;
  if (controller.filters_itself) controller.environment.push_back(fmt::format("{}=1", kUnfiltered));
  controller.output = controller.errors = said.get();
  const auto started = supervisor.start(controller);
  if (!started) return {{"error", started.error().message}};
  Process& process = **started;
  service.serve(process);
  const auto ended = run_world(run, supervisor, process, ordered);
  json result = result_of(supervisor, process);
  if (!ended) result["error"] = ended.error().message;
  used = FileDescriptor(::memfd_create("used", MFD_CLOEXEC));
  const bool is_listed = used.is_open() && used.write(supervisor.files.used.list()) == 0;
  if (ended && !is_listed)
    result["error"] = local::system_failure("listing the files that the run used").message;
  return result;
}

[[noreturn]] void end_with(json result, OrderedRun& ordered, const std::vector<int>& files = {}) {
  result["is"] = "ended";
  (void)ordered.channel.send(result, files);
  ::_exit(EXIT_SUCCESS);
}

[[noreturn]] void be_supervisor(const VirtualRun& run, OrderedRun& ordered) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  const FileDescriptor said(::memfd_create("said", MFD_CLOEXEC));
  if (!said.is_open())
    end_with({{"error", local::system_failure("memfd_create").message}}, ordered);
  try {
    FileDescriptor used;
    json result = supervise(run, ordered, said, used);
    std::vector<int> files{said.get()};
    if (used.is_open()) files.push_back(used.get());
    end_with(std::move(result), ordered, files);
  } catch (const std::exception& e) {
    end_with({{"error", e.what()}}, ordered);
  }
}

// Another world would not end while this one holds its lifeline.
void close_all_but(int one, int other) {
  unsigned first = STDERR_FILENO + 1;
  for (const int kept : {std::min(one, other), std::max(one, other)}) {
    const auto number = static_cast<unsigned>(kept);
    if (number > first) ::close_range(first, number - 1, 0);
    first = std::max(first, number + 1);
  }
  ::close_range(first, ~0U, 0);
}

// The process between us and the world's, which is there because a new namespace of processes
// begins with a child. A world that runs share outlives the worker that has made it.
[[noreturn]] void be_guardian(const VirtualRun& run, OrderedRun& ordered, FileDescriptor lifeline) {
  const int death_signal = run.sharing.shelf == nullptr ? SIGKILL : 0;
  ::setsid();
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) ::signal(signal, SIG_IGN);
  close_all_but(ordered.channel.fd(), lifeline.get());
  const auto entered = local::enter_namespaces();
  if (!entered) end_with({{"error", entered.error().message}}, ordered);
  ::prctl(PR_SET_PDEATHSIG, death_signal);  // A process that gains rights would lose it.
  const pid_t child = ::fork();
  if (child < 0) end_with({{"error", local::system_failure("fork").message}}, ordered);
  if (child == 0) {
    lifeline.close();
    be_supervisor(run, ordered);
  }
  ordered.channel.release();
  char byte = 0;
  while (::read(lifeline.get(), &byte, 1) < 0 && errno == EINTR) continue;
  ::kill(child, SIGKILL);
  while (::waitpid(child, nullptr, 0) < 0 && errno == EINTR) continue;
  ::_exit(EXIT_SUCCESS);
}

}  // namespace

Result<HeldWorld> make_world(const VirtualRun& run, OrderedRun ordered) {
  auto lifeline = local::Channel::make_pair();
  if (!lifeline) return lifeline.error();
  const pid_t guardian = ::fork();
  if (guardian < 0) return local::system_failure("fork");
  if (guardian == 0) be_guardian(run, ordered, lifeline->second.release());
  return HeldWorld{guardian, lifeline->first.release()};
}

}  // namespace faultline::virtual_time
