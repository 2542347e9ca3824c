#include "harness/environments/virtual/stack_launcher.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "harness/core/tools/all_of.hpp"
#include "harness/core/tools/assertion_files.hpp"
#include "harness/core/tools/exit_status.hpp"
#include "harness/core/tools/log_note.hpp"
#include "harness/core/tools/run_command.hpp"
#include "harness/core/tools/trimmed.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/virtual/requests.hpp"

namespace faultline::virtual_time {
namespace {

using compose_spec::Condition;

constexpr Duration kLookAtServices = 50 * kMillisecond;
constexpr Duration kMaxStart = 600 * kSecond;
constexpr Duration kMaxSetup = 120 * kSecond;
constexpr int kMaxEarlyRestarts = 10;

bool says_setup_complete(const std::filesystem::path& folder) {
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(folder, ignored)) {
    if (!is_assertion_file(entry.path().filename().string())) continue;
    std::ifstream file(entry.path());
    for (std::string line; std::getline(file, line);) {
      if (line.find("antithesis_setup") == std::string::npos) continue;
      const auto event = nlohmann::json::parse(line, nullptr, false);
      const nlohmann::json::json_pointer status("/antithesis_setup/status");
      if (event.contains(status) && event.at(status) == "complete") return true;
    }
  }
  return false;
}

bool is_listening(NodeId host) {
  return require_answer({{"do", "listens"}, {"node", host}}).at("listens");
}

}  // namespace

bool StackLauncher::Member::has_completed() const {
  return ended != kNever && ProgramEnd::of(end).value_or(ProgramEnd{1}).is_success();
}

bool StackLauncher::Member::is_restarted() const {
  const compose_spec::Restart policy = host->service.restart;
  return policy == compose_spec::Restart::always ||
         (policy == compose_spec::Restart::on_failure && !has_completed());
}

StackLauncher::StackLauncher(const stack::Stack& stack, VirtualEnvironment& environment)
    : stack_(stack), environment_(environment) {
  for (const stack::ServiceHost& host : stack.hosts)
    members_[host.id] = {&host, host.images.front()};
}

const images::Image& StackLauncher::image_of(const Member& member) const {
  return stack_.bundle.images.at(member.image);
}

stack::Health StackLauncher::health_of(const Member& member) const {
  return stack::health_of(member.host->service, image_of(member));
}

std::string StackLauncher::name_of(const Member& member) {
  return fmt::format("the service {} ({})", member.host->name, node_name(member.host->id));
}

Error StackLauncher::failure_of(const Member& member, const std::string& what) {
  constexpr std::size_t kLastLines = 5;
  constexpr std::size_t kMaxWidth = 400;
  const std::vector<std::string> log = environment_.node_log(member.host->id);
  std::string text = fmt::format("{} {}; its log ends:", name_of(member), what);
  for (std::size_t i = log.size() - std::min(log.size(), kLastLines); i < log.size(); ++i) {
    text += "\n  " + log[i].substr(0, kMaxWidth);
  }
  return {text};
}

Result<void> StackLauncher::start_member(Member& member) {
  const NodeId id = member.host->id;
  const images::Image& image = image_of(member);
  std::vector<std::string> variables;
  for (const auto& [name, value] : member.command.environment) {
    variables.push_back(fmt::format("{}={}", name, value));
  }
  require_answer(
      {{"do", "image"}, {"node", id}, {"image", member.image}, {"variables", variables}});
  member.started = environment_.clock().now();
  member.ended = kNever;
  const stack::Health health = health_of(member);
  member.next_check =
      member.started + (health.start_period > 0 ? health.start_interval : health.interval);
  member.failed_checks = 0;
  std::vector<std::string> argv = member.command.argv;
  if (argv.empty()) argv = stack::command_of(member.host->service, image);
  if (argv.empty() && id == kClients) return {};  // It only lends its image to the clients.
  if (argv.empty()) return Error{name_of(member) + " has no command, and neither has its image"};
  environment_.note(id, fmt::format("it is the service {}, with the image {} ({})",
                                    member.host->name, member.image, image.digest));
  environment_.deaths_.erase(id);
  member.has_started |= member.host->service.post_start.empty();
  return environment_.launch(id, std::move(argv));
}

Result<void> StackLauncher::launch(NodeId node, std::vector<std::string> /*argv*/) {
  return start_member(at(node));
}

void StackLauncher::replace(NodeId node, std::string image) {
  Member& member = at(node);
  const std::vector<std::string>& own = member.host->images;
  if (std::ranges::count(own, image) == 0) image = member.host->service.image;
  member.image = std::move(image);
  if (const Result<void> started = start_member(member); !started) {
    throw EnvironmentLost(started.error().message);
  }
}

bool StackLauncher::may_start(const Member& member) const {
  const auto& needs = member.host->service.depends_on;
  return std::ranges::all_of(members_, [&](const auto& entry) {
    const Member& other = entry.second;
    const auto need = needs.find(other.host->service.name);
    if (need == needs.end()) return true;
    if (need->second == Condition::completed) return other.has_completed();
    return other.has_started && (need->second == Condition::started || other.is_healthy);
  });
}

bool StackLauncher::is_up(const Member& member) const {
  if (!member.has_started) return false;
  if (member.ended != kNever) return !member.is_restarted();
  return member.is_healthy || health_of(member).command.empty();
}

bool StackLauncher::look_at_end(Member& member) {
  if (member.started == kNever || member.ended != kNever) return false;
  member.end = environment_.death(member.host->id);
  if (member.end.empty()) return false;
  member.ended = environment_.clock().now();
  sync(member.host->id);  // What a job has prepared was there long before any power failure.
  return true;
}

// Does what is due for one service while the stack comes up.
Result<void> StackLauncher::keep_starting(Member& member) {
  constexpr Duration kFirstDelay = 100 * kMillisecond;  // It doubles, as in Docker.
  constexpr int kMaxDoublings = 5;  // So all tries fit into the time that a target gives its start.
  if (member.started == kNever) return may_start(member) ? start_member(member) : Result<void>();
  look_at_end(member);
  if (member.ended == kNever) return {};
  const bool is_node = stack_.is_node(member.host->id);
  if (is_node && ProgramEnd::of(member.end).value_or(ProgramEnd()).is_memory_fault()) {
    return failure_of(member, member.end + " while the services were started");
  }
  if (member.is_restarted() && member.restarts < kMaxEarlyRestarts) {
    const Duration delay = kFirstDelay << std::min(member.restarts, kMaxDoublings);
    if (environment_.clock().now() < member.ended + delay) return {};
    ++member.restarts;
    return start_member(member);
  }
  if (member.is_restarted())
    return failure_of(member, "ends again and again; the last time it " + member.end);
  if (member.has_completed() && !is_node) return {};
  return failure_of(member, member.end + (member.has_completed()
                                              ? ", so it is no node; name those with --containers"
                                              : " while the services were started"));
}

// Compose runs them only when it starts a service itself, and not after a crash.
Task<> StackLauncher::run_hooks(Member& member) {
  for (const compose_spec::Hook& hook : member.host->service.post_start) {
    ProgramStart start{
        member.host->id, hook.command, {hook.environment.begin(), hook.environment.end()}};
    member.hook_failure = co_await why_failed(std::move(start), kMaxStart, "post_start");
    if (!member.hook_failure.empty()) co_return;
  }
  member.has_started = true;
}

Task<Result<void>> StackLauncher::check_health(Member& member) {
  const stack::Health health = health_of(member);
  Clock& clock = environment_.clock();
  Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
  // A hook may wait for other services, so it runs beside their starts.
  if (member.started != kNever && !member.has_started && !std::exchange(member.runs_hooks, true))
    detail::start(co_await asio::this_coro::executor, run_hooks(member));
  if (!member.hook_failure.empty())
    done = failure_of(member, "cannot start: " + member.hook_failure);
  if (is_up(member) || !member.has_started || member.ended != kNever ||
      clock.now() < member.next_check) {
    co_return done;
  }
  const bool is_early = clock.now() < member.started + health.start_period;
  const std::string why = co_await why_unhealthy(member.host->id);
  member.is_healthy = why.empty();
  member.next_check = clock.now() + (is_early ? health.start_interval : health.interval);
  if (!member.is_healthy && !is_early && ++member.failed_checks >= health.retries) {
    done = failure_of(member, fmt::format("is not healthy after {:.0f} s: {}",
                                          to_seconds(clock.now() - member.started), why));
  }
  co_return done;
}

Task<Result<void>> StackLauncher::begin_with(std::vector<std::string> /*images*/) {
  Clock& clock = environment_.clock();
  const Time deadline = clock.now() + kMaxStart;
  Result<void> done;  // named: as above
  for (auto& [id, member] : members_) {
    for (const auto& [other, its] : members_) {
      const auto need = member.host->service.depends_on.find(its.host->service.name);
      if (need == member.host->service.depends_on.end() || need->second != Condition::healthy ||
          has_health_check(other)) {
        continue;
      }
      co_return Error{fmt::format("{} waits until {} is healthy, but that has no healthcheck",
                                  name_of(member), name_of(its))};
    }
  }
  for (;;) {
    for (auto& [id, member] : members_) {
      if (done) done = keep_starting(member);
      if (done) done = co_await check_health(member);
    }
    const auto is_late = [this](const auto& entry) { return !is_up(entry.second); };
    const auto late = std::ranges::find_if(members_, is_late);
    if (!done || late == members_.end()) break;
    if (clock.now() >= deadline) {
      const bool waits = late->second.started == kNever;
      co_return Error{fmt::format("{} {} after {} s", name_of(late->second),
                                  waits ? "still waits for its depends_on" : "is not healthy",
                                  to_seconds(kMaxStart))};
    }
    co_await sleep_until(clock, clock.now() + kLookAtServices);
  }
  if (done) watch_helpers();
  co_return done;
}

bool StackLauncher::has_printed(NodeId host, const std::vector<std::string>& texts) {
  return std::ranges::any_of(environment_.node_log(host), [&](const std::string& line) {
    const auto is_in_line = [&](const auto& text) {
      return program_output_in(line).find(text) != std::string::npos;
    };
    return !is_own_line(line) && std::ranges::any_of(texts, is_in_line);
  });
}

Task<std::set<std::string>> StackLauncher::find_jobs(std::set<std::string> candidates,
                                                     std::vector<std::string> ready_texts) {
  constexpr Duration kMaxJob = 60 * kSecond;
  constexpr Duration kInterval = 200 * kMillisecond;
  Clock& clock = environment_.clock();
  Time deadline = clock.now() + kMaxStart;
  for (bool goes_on = true; goes_on && clock.now() < deadline;) {
    bool has_failed = false;  // The test itself reports that.
    bool is_undecided = false;
    bool have_all_started = true;
    for (auto& [id, member] : members_) {
      const bool is_well = keep_starting(member) || member.has_completed();
      const Result<void> checked = co_await check_health(member);
      has_failed = has_failed || !is_well || !checked;
      have_all_started = have_all_started && member.started != kNever;
      const std::string& name = member.host->service.name;
      if (!candidates.contains(name) || member.has_completed()) continue;
      if (member.is_healthy || is_listening(id)) candidates.erase(name);
      is_undecided = is_undecided || candidates.contains(name);
    }
    if (have_all_started) deadline = std::min(deadline, clock.now() + kMaxJob);
    goes_on = is_undecided && !has_failed;
    if (goes_on) co_await sleep_until(clock, clock.now() + kInterval);
  }
  for (const auto& [id, member] : members_) {
    const std::string& name = member.host->service.name;
    if (!candidates.contains(name)) continue;
    if (!member.has_completed() || has_printed(id, ready_texts)) candidates.erase(name);
  }
  co_return candidates;
}

// The controller watches the nodes itself.
void StackLauncher::watch_helpers() {
  constexpr Duration kInterval = 250 * kMillisecond;
  Clock& clock = environment_.clock();
  for (auto& [id, member] : members_) {
    if (stack_.is_node(id)) continue;
    if (look_at_end(member) && !member.has_completed() && !std::exchange(member.has_failed, true)) {
      if (!member.is_restarted()) lost_helper_ = name_of(member) + " " + member.end;
      require_answer(
          {{"do", "say"},
           {"text", fmt::format("{} {} at {:.1f} s; it is no node, so that is not judged",
                                name_of(member), member.end, to_seconds(clock.now()))}});
    }
    if (member.ended != kNever && member.is_restarted() && clock.now() >= member.ended + kSecond) {
      replace(id, member.image);
    }
  }
  clock.call_at(clock.now() + kInterval, [this] { watch_helpers(); });
}

bool StackLauncher::restarts(NodeId node) const {
  const compose_spec::Restart policy = members_.at(node).host->service.restart;
  if (policy != compose_spec::Restart::on_failure) return policy == compose_spec::Restart::always;
  return !ProgramEnd::of(environment_.death(node)).value_or(ProgramEnd{1}).is_success();
}

bool StackLauncher::has_health_check(NodeId node) const {
  return !health_of(members_.at(node)).command.empty();
}

Task<std::string> StackLauncher::why_unhealthy(NodeId node) {
  const stack::Health health = health_of(at(node));
  return why_failed({node, health.command}, health.timeout, "healthcheck");
}

Task<std::string> StackLauncher::why_failed(ProgramStart start, Duration timeout,
                                            const char* field) {
  constexpr std::size_t kMaxShown = 200;
  if (start.argv.empty()) co_return "";
  const Result<Finished> finished = co_await run_command(
      *environment_.powers().programs, environment_.clock(), std::move(start), timeout);
  if (!finished) co_return fmt::format("its {} failed: {}", field, finished.error().message);
  if (finished->status == 0) co_return "";
  const std::string said(trimmed(finished->errors.empty() ? finished->output : finished->errors));
  co_return fmt::format("its {} {}{}{}", field, describe_exit_status(finished->status),
                        said.empty() ? "" : ": ", printable(said.substr(0, kMaxShown)));
}

Task<Result<void>> StackLauncher::await_setup() {
  Clock& clock = environment_.clock();
  const Time deadline = clock.now() + kMaxSetup;
  std::vector<std::string> folders(1, directory(kClients));
  for (NodeId node = 0; node < stack_.nodes; ++node) {
    folders.push_back(directory_of_virtual_assertions(directory(node)));
  }
  Result<void> done;  // named: as above
  while (done && std::ranges::none_of(folders, says_setup_complete)) {
    for (auto& [id, member] : members_) {
      if (done) done = keep_starting(member);
    }
    if (done && clock.now() >= deadline) {
      done = Error{fmt::format(
          "no service has reported setup_complete after {} s; if this is no harness for "
          "Antithesis, say with --target how clients talk to the services",
          to_seconds(kMaxSetup))};
    }
    co_await sleep_until(clock, clock.now() + kLookAtServices);
  }
  co_return done;
}

void StackLauncher::sync(NodeId node) {
  require_answer({{"do", "store"}, {"node", node}});
}

// A command of a template runs in a service that has it, and in each of several in turn.
Result<std::unique_ptr<RunningProgram>> StackLauncher::start(const ProgramStart& start) {
  const std::string name =
      std::filesystem::path(start.argv.front()).lexically_relative(stack::kTemplates);
  std::vector<NodeId> hosts;
  for (const auto& [id, member] : members_) {
    const auto commands = stack_.bundle.commands.find(member.host->service.name);
    const bool has_it = commands != stack_.bundle.commands.end() && commands->second.contains(name);
    if (has_it) hosts.push_back(id);
  }
  // Faults spare the commands of the client and the helpers, so nodes come last.
  const auto is_node = [this](NodeId id) { return stack_.is_node(id); };
  if (!std::ranges::all_of(hosts, is_node)) std::erase_if(hosts, is_node);
  ProgramStart placed = start;
  if (!hosts.empty()) placed.host = hosts[commands_++ % hosts.size()];
  if (is_node(placed.host)) {  // There the folder of the clients would have the faults of its disk.
    std::erase_if(placed.environment, [](auto& one) { return one.first == kAssertionVariable; });
  }
  return environment_.start_beside(placed, true);
}

}  // namespace faultline::virtual_time
