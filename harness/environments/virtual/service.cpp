#include "harness/environments/virtual/service.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "harness/core/tools/exit_status.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/images/signal_name.hpp"
#include "harness/environments/linux/guardian.hpp"
#include "harness/environments/linux/start_process.hpp"
#include "harness/environments/linux/system_failure.hpp"
#include "harness/environments/virtual/command/command_requests.hpp"
#include "harness/environments/virtual/disk/lasting_damage.hpp"
#include "harness/environments/virtual/files/node_streams.hpp"
#include "harness/environments/virtual/files/pipes.hpp"
#include "harness/environments/virtual/holds/hold_requests.hpp"
#include "harness/environments/virtual/host_program.hpp"
#include "harness/environments/virtual/network/message_requests.hpp"
#include "harness/environments/virtual/points/point_requests.hpp"
#include "harness/environments/virtual/virtual_run.hpp"

namespace faultline::virtual_time {
namespace {

using nlohmann::json;

json failure(const std::string& message) {
  return {{"error", message}};
}

// As a shell has it.
int shell_status(int status) {
  constexpr int kSignalled = 128;
  return WIFEXITED(status) ? WEXITSTATUS(status) : kSignalled + WTERMSIG(status);
}

bool is_paused(const Process& program) {
  return (program.pauses & static_cast<std::uint8_t>(Pause::by_nemesis)) != 0;
}

// Programs seed their timeouts from the time of day, so nodes that are launched together must not
// begin in the same instant.
void delay_start(Supervisor& supervisor, Process& program) {
  constexpr Duration kMaxDelay = 10 * kMillisecond;
  supervisor.processes.scheduler.pause(program, Pause::until_start);
  supervisor.world.after(program.chance().split("start").between(0, kMaxDelay), [&] {
    supervisor.processes.scheduler.resume(program, Pause::until_start);
  });
}

Links links_of(const json& list) {
  Links links;
  for (const json& link : list) links.emplace_back(link.at(0), link.at(1));
  return links;
}

}  // namespace

void Service::serve(Process& controller) {
  controller_ = &controller;
  supervisor_.service = [this](std::string_view request) { return answer(request); };
}

std::string Service::answer(std::string_view request) {
  try {
    return carry_out(json::parse(request)).dump();
  } catch (const std::exception& e) {
    return failure(fmt::format("not understood: {}", e.what())).dump();
  }
}

json Service::carry_out(const json& request) {
  const std::string what = request.at("do");
  if (what == "begin") {
    // The controller makes a further environment whenever it reads a schedule at a checkpoint.
    if (!has_offered_) supervisor_.begin_anew(*controller_);
    return {{"installed", installed_}};
  }
  if (what == "offer") {
    has_offered_ = true;
    const CheckpointPower::Crossing crossing = keeper_.offer();
    return {{"other", crossing.is_other_run}, {"next", crossing.next}};
  }
  if (what == "say") {
    supervisor_.say(request.at("text"));
    return json::object();
  }
  if (what == "reseed") {
    supervisor_.reseed(request.at("seed"));
    return json::object();
  }
  if (what == "cut") {
    supervisor_.network.links.cut(links_of(request.at("links")));
    return json::object();
  }
  if (what == "messages") return answer_about_messages(supervisor_, *controller_, request);
  if (what == "impair") {
    const auto fault = parse_link_fault(request.at("fault"));
    if (!fault) return failure(fault.error().message);
    supervisor_.network.links.impair(links_of(request.at("links")), *fault);
    return json::object();
  }
  if (what == "interrupt") {
    supervisor_.processes.interrupts_threads = request.at("on");
    return json::object();
  }
  if (what == "points" || what == "trap" || what == "strike") return at_points(what, request);
  if (what == "holds") return answer_about_holds(supervisor_, request);
  if (what == "command") return answer_about_command(supervisor_, *controller_, request);
  if (what == "start") return start(request);
  if (what == "look") return look_at(request.at("program"));
  if (what == "end") {
    supervisor_.kill(*helpers_.at(request.at("program")).process);
    helpers_.erase(request.at("program").get<int>());
    return json::object();
  }
  return on_node(request.at("node"), what, request);
}

json Service::on_node(NodeId node, const std::string& what, const json& request) {
  if (what == "launch") return launch(node, request);
  if (what == "image") {
    supervisor_.files.roots.use(node, request.at("image"), request.at("variables"));
    return json::object();
  }
  if (what == "store") {
    supervisor_.files.disk.store(node);
    return json::object();
  }
  if (what == "disk") {
    const auto fault = parse_disk_fault(request.at("fault").get<std::string>());
    if (!fault) return failure("no such fault of a disk");
    supervisor_.files.disk.impair(node, *fault);
    return json::object();
  }
  if (what == "slow-disk") {
    supervisor_.files.disk.slow_down(node, request.at("sync"));
    return json::object();
  }
  if (what == "corrupt") {
    const auto damage = parse_disk_damage(request.at("damage").get<std::string>());
    if (!damage) return failure("no such damage of a disk");
    supervisor_.files.corruption.begin(node, *damage,
                                       supervisor_.world.chance_of_round("corruption"));
    return json::object();
  }
  if (what == "damage") return damage(node, request.at("how"));
  if (what == "wipe") return wipe(node);
  if (what == "listens") return {{"listens", listens(supervisor_, node)}};
  if (what == "repair") return {{"reads", supervisor_.files.corruption.end(node)}};
  if (what == "skew" || what == "step" || what == "ahead") return clock(node, what, request);
  if (what == "death") return details_of_death(node);
  if (what == "terminate" || what == "terminated" || what == "finish-termination") {
    return terminate(node, what);
  }
  return change(node, what);
}

std::vector<std::string> Service::folders_of(NodeId node) const {
  std::vector<std::string> folders = supervisor_.files.roots.own_volumes(node);
  folders.insert(folders.begin(), {local::node_directory(node), temporary_directory(node)});
  return folders;
}

json Service::launch(NodeId node, const json& request) {
  auto made = program_on(supervisor_, node, request, environment_);
  if (!made) return failure(made.error().message);
  ProgramToStart& program = *made;
  Process*& known = nodes_[node];
  if (known != nullptr && !known->ended) return {{"changed", false}};
  ended_offline_.erase(node);
  supervisor_.network.exchange.restore_power(node);
  const bool is_restart = !launched_.insert(node).second;
  if (is_restart && supervisor_.points) supervisor_.network.exchange.offline.insert(node);
  // It was installed long ago.
  if (known == nullptr && with_cache_.erase(node) == 0) supervisor_.files.disk.store(node);
  if (program.root) program.root->empty_memory();
  if (!backups_.empty() && is_node(node) && backed_up_.insert(node).second) {
    for (const std::string& folder : folders_of(node)) replace_contents(backups_ + folder, folder);
  }
  const std::string path = request.at("log");
  const local::FileDescriptor log(::open(path.c_str(), O_WRONLY | O_APPEND | O_CREAT, 0644));
  if (!log.is_open()) return failure(local::system_failure("its log cannot be opened").message);
  program.output = program.errors = log.get();
  supervisor_.debugging.log_times.watch(node, path);
  supervisor_.debugging.log_times.look_at(node, supervisor_.run_time());
  if (const auto streams = request.find("streams"); streams != request.end()) {
    program.files = node_streams(supervisor_, node, controller_->file(streams->at(0)),
                                 controller_->file(streams->at(1)), log.get());
  }
  if (program.root && program.root->keeps_input_open) program.files = {silent_input()};
  // As in a container, what a program has started ends with it.
  if (known != nullptr && known->root) supervisor_.kill(*known);
  const auto started = supervisor_.start(program);
  if (!started) return failure(started.error().message);
  known = *started;
  if (!program.files.empty()) let_go_poll_its_input(*known);
  delay_start(supervisor_, *known);
  if (supervisor_.points && is_node(node)) supervisor_.points->launched(node, *known);
  terminated_.erase(node);
  note(node, "up");
  supervisor_.network.exchange.note_start(node);
  return {{"changed", true}};
}

void Service::note(NodeId node, std::string_view state) const {
  if (supervisor_.debugging.trace && node != kClients)
    supervisor_.debugging.trace->node_is(node, state);
}

std::string Service::death(NodeId node) {
  const Process* const program = nodes_[node];
  if (program == nullptr || !program->ended) return "";
  std::string how = local::describe_end(program->status);
  const auto found = terminated_.find(node);
  if (found == terminated_.end()) {
    // The answer must not change if a command on that host uses the network afterwards.
    const bool is_offline = supervisor_.network.exchange.offline.contains(node);
    ProgramEnd end = ProgramEnd::of(how).value_or(ProgramEnd());
    end.was_offline = ended_offline_.try_emplace(node, is_offline).first->second;
    return end.status != 0 && end.was_offline ? end.text() : how;
  }
  for (const Process* const process : found->second.processes) {
    if (process->ended && local::is_crash(process->status))
      return local::describe_end(process->status);
  }
  const bool is_ours =
      found->second.is_forced || ProgramEnd::of(how).value_or(ProgramEnd{1}).is_shutdown() ||
      ProgramEnd::of_shell(shell_status(program->status)).signal == found->second.signal;
  return is_ours ? "" : how;
}

// A shell hands on the status of a child that has crashed, and then the child's end counts. SIGKILL
// ends a process without a stop, perhaps long after it last ran.
json Service::details_of_death(NodeId node) {
  const Process* const program = nodes_[node];
  if (program == nullptr || !program->ended) return {{"how", ""}};
  const Process* last = program;
  for (const auto& process : supervisor_.processes.all) {
    const bool has_crashed =
        process->program == program && process->ended && WIFSIGNALED(process->status);
    if (has_crashed && shell_status(process->status) == shell_status(program->status)) {
      last = process.get();
    }
  }
  const bool was_killed = WIFSIGNALED(last->status) && WTERMSIG(last->status) == SIGKILL;
  return {{"how", death(node)},
          {"at", was_killed ? kNever : last->last_ran},
          {"stack", last->crash_stack}};
}

// The disk is left alone: the node's unsynced writes stay in its page cache.
json Service::terminate(NodeId node, const std::string& step) {
  Process* const program = nodes_[node];
  std::vector<Process*> running;
  for (const auto& process : supervisor_.processes.all) {
    if (program != nullptr && process->program == program && !process->ended) {
      running.push_back(process.get());
    }
  }
  if (program != nullptr && program->root && program->ended) running.clear();  // as in a container
  if (step == "terminated") return {{"terminated", running.empty() || !death(node).empty()}};
  if (program == nullptr) return {{"changed", false}};
  if (step == "finish-termination") {
    terminated_[node].is_forced = !program->ended;
    supervisor_.kill(*program);
    note(node, "down");
    return {{"changed", true}};
  }
  if (program->ended || is_paused(*program)) return {{"changed", false}};
  const int signal = program->root ? program->root->stop_signal : SIGTERM;
  terminated_[node] = {running, signal};
  if (program->root) running = {program};
  for (Process* const process : running) supervisor_.signal(*process, signal);
  return {{"changed", true}, {"signal", images::signal_name(signal)}};
}

json Service::change(NodeId node, const std::string& what) {
  Process*& program = nodes_[node];
  if (program == nullptr || program->ended) return {{"changed", false}};
  if (what == "kill" || what == "kill-processes") {
    Disk::Loss loss;
    if (what == "kill") {
      loss = supervisor_.files.disk.fail(node, supervisor_.world.chance());
      if (supervisor_.files.disk.can_fail()) supervisor_.network.exchange.cut_power(node);
    } else {
      with_cache_.insert(node);
    }
    json changes = json::array();
    const auto shown = [&](const std::string& path) {
      return program->root && !path.empty() ? program->root->shown_path(path) : path;
    };
    for (const LostChange& one : loss.changes) {
      changes.push_back({shown(one.file), one.kind, one.count, shown(one.from)});
    }
    supervisor_.kill(*program);
    program = nullptr;
    note(node, "down");
    return {{"changed", true},
            {"lost", loss.writes},
            {"changes", changes},
            {"power failed", supervisor_.files.disk.can_fail()}};
  }
  const bool pauses = what == "pause";
  if (is_paused(*program) == pauses) return {{"changed", false}};
  supervisor_.pause(*program, pauses);
  note(node, pauses ? "paused" : "resumed");
  return {{"changed", true}};
}

json Service::at_points(const std::string& what, const json& request) {
  Points* const points = supervisor_.points.get();
  if (points == nullptr) return {{"points", json::array()}};
  if (request.contains("visits")) return {{"points", points->take_visits()}};
  if (what == "points") return {{"points", points->table().counts()}};
  if (what == "trap") {
    points->set_trap(request.at("trap"),
                     [bell = controller_->file(request.at("bell"))] { bell->write("!"); });
    return json::object();
  }
  const std::optional<Strike> strike = points->take_strike();
  return strike ? json{{"strike", *strike}} : json::object();
}

// An unknown `how` only asks whether there is a file to damage.
json Service::damage(NodeId node, const std::string& how) {
  const auto files = files_with_data(folders_of(node), supervisor_.files.disk.synced_by(node));
  const auto kind = parse_file_damage(how);
  if (files.empty() || !kind) return {{"found", !files.empty()}};
  supervisor_.files.disk.store(node);
  Rng chance = supervisor_.world.chance_of_round("damage");
  const std::string& path = chance.pick(files);
  return {{"found", true}, {"done", printable(path) + " " + damage_file(path, *kind, chance)}};
}

json Service::wipe(NodeId node) {
  if (!backed_up_.contains(node)) return failure("there is no copy of what was installed");
  supervisor_.files.disk.store(node);
  for (const std::string& folder : folders_of(node)) replace_contents(folder, backups_ + folder);
  return json::object();
}

json Service::clock(NodeId node, const std::string& what, const json& request) {
  const Host& host = supervisor_.host(node);
  if (what == "skew") supervisor_.processes.alarms.set_rate(*host.clock, request.at("permille"));
  if (what == "step") supervisor_.processes.alarms.step(*host.clock, request.at("by"));
  return {{"ahead", supervisor_.loading.pages.ahead(host.index)}};
}

json Service::start(const json& request) {
  const NodeId host = request.at("host");
  auto made = program_on(supervisor_, host, request, environment_);
  if (!made) return failure(made.error().message);
  ProgramToStart& program = *made;
  const std::string path = request.at("log");
  local::FileDescriptor log;
  if (!path.empty()) {
    log = local::FileDescriptor(
        ::open(path.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644));
  }
  Helper helper;
  helper.errors = std::make_unique<local::ErrorStream>(
      local::FileDescriptor(), local::LimitedLog(std::move(log)), request.at("label"));
  if (!path.empty()) supervisor_.debugging.log_times.watch(host, path);
  auto errors =
      std::make_shared<Sink>([this, host, stream = helper.errors.get()](std::string_view bytes) {
        stream->add(bytes);
        supervisor_.debugging.log_times.look_at(host, supervisor_.run_time());
      });
  program.files = {controller_->file(request.at("input")), controller_->file(request.at("output")),
                   errors};
  if (request.at("logs output")) program.files[1] = std::move(errors);
  program.is_command = true;
  const auto started = supervisor_.start(program);
  if (!started) return failure(started.error().message);
  helper.process = *started;
  const int number = next_helper_++;
  helpers_[number] = std::move(helper);
  return {{"program", number}};
}

json Service::look_at(int number) {
  const Helper& helper = helpers_.at(number);
  if (!helper.process->ended) return json::object();
  supervisor_.kill(*helper.process);  // what it left behind
  helper.errors->finish();
  return {{"status", shell_status(helper.process->status)},
          {"last_lines", helper.errors->last_lines()}};
}

}  // namespace faultline::virtual_time
