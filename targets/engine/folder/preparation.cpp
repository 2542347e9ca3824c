#include "targets/engine/folder/preparation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <utility>
#include <vector>

#include "harness/core/cluster_secrets.hpp"
#include "harness/core/disk_power.hpp"
#include "harness/core/image_power.hpp"
#include "harness/core/tools/all_of.hpp"
#include "harness/core/tools/run_command.hpp"
#include "targets/engine/early_death.hpp"
#include "targets/engine/folder/readiness.hpp"
#include "targets/engine/folder/roles.hpp"

namespace faultline::folder {
namespace {

constexpr Duration kFileTimeout = 60 * kSecond;

struct Step {
  std::string what;  // "install"
  NodeId node = 0;
  ProgramStart start;
  Duration timeout = 0;
  std::map<std::string, std::string> take = {};  // as in SetupStep
};

struct StepEnd {
  std::string failure;  // It is empty if the command succeeded.
  bool cannot_run = false;
};

Step step_of(std::string what, NodeId node, ProgramStart start, Duration timeout) {
  start.label = node_name(node);
  return {std::move(what), node, std::move(start), timeout};
}

// Returns what is wrong with the output, or an empty text. It is not quoted, since it has secrets.
std::string take_secrets(const Step& step, const std::string& output) {
  for (const auto& [name, pointer] : step.take) {
    const std::optional<std::string> value = part_of_answer(output, pointer);
    if (!value) {
      return fmt::format("has printed {} for the secret '{}'",
                         pointer.empty() ? "nothing" : "no JSON with " + pointer, name);
    }
    cluster_secrets().set(name, *value);
  }
  return "";
}

Task<StepEnd> run_step(const FolderOptions& options, Environment& environment, Step step) {
  constexpr int kNotExecutable = 126;  // as a shell says it
  constexpr int kNotFound = 127;
  Clock& clock = environment.clock();
  const Time deadline = clock.now() + step.timeout;
  const Result<Finished> finished =
      co_await run_command(*environment.powers().programs, clock, step.start, step.timeout);
  const std::string where =
      fmt::format("{}: {} on {}", options.name, step.what, node_name(step.node));
  StepEnd end;
  if (!finished) {
    end.failure = fmt::format("{}: {}", where, finished.error().message);
    end.cannot_run = clock.now() < deadline;
  } else if (finished->status != 0) {
    end.failure = fmt::format("{} exited with status {}\n{}{}", where, finished->status,
                              finished->output, finished->errors);
    end.cannot_run = finished->status == kNotExecutable || finished->status == kNotFound;
  } else if (const std::string wrong = take_secrets(step, finished->output); !wrong.empty()) {
    end = {fmt::format("{} {}", where, wrong), true};
  }
  co_return end;
}

// Runs the steps at the same time, and returns the failure of the first one that has any.
Task<Result<void>> run_steps(const FolderOptions& options, Environment& environment,
                             std::vector<Step> steps) {
  std::vector<Task<StepEnd>> tasks;
  for (Step& step : steps) tasks.push_back(run_step(options, environment, std::move(step)));
  const std::vector<StepEnd> ends = co_await all_of(std::move(tasks));
  Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
  for (const StepEnd& end : ends) {
    if (done && !end.failure.empty()) done = Error{end.failure};
  }
  co_return done;
}

Task<Result<void>> run_until_it_succeeds(const FolderOptions& options, Environment& environment,
                                         Step step, Time deadline) {
  constexpr Duration kMinTry = 5 * kSecond;
  constexpr Duration kMaxPause = 4 * kSecond;
  Clock& clock = environment.clock();
  const Time begin = clock.now();
  bool has_told = false;
  Result<void> done;  // named: as above
  for (Duration pause = kSecond / 4;; pause = std::min(2 * pause, kMaxPause)) {
    step.timeout = std::max(deadline - clock.now(), kMinTry);
    const StepEnd end = co_await run_step(options, environment, step);
    if (end.failure.empty()) co_return done;
    if (const auto died = early_death(environment, options.name)) co_return *died;
    if (end.cannot_run || clock.now() + pause >= deadline) co_return Error{end.failure};
    if (clock.now() - begin >= options.news_interval && !std::exchange(has_told, true)) {
      options.tell(end.failure + "\nIt is tried again until the time limit for the start.");
    }
    co_await sleep_until(clock, clock.now() + pause);
  }
}

}  // namespace

Task<Result<void>> install_on_nodes(const FolderOptions& options, Asked asked) {
  const Command& install = options.description.install;
  if (uses_placeholder(install, "cache")) {
    std::error_code error;
    std::filesystem::create_directories(options.cache, error);
    if (error) co_return Error{fmt::format("{}: {}", options.cache, error.message())};
  }
  std::vector<Step> steps;
  for (NodeId node = 0; !install.empty() && node < asked.environment->size(); ++node) {
    ProgramStart start = asked.places->on_node(asked.places->fill(install, node), node);
    // Nodes that have files of their own get a copy of the results afterwards.
    if (asked.environment->powers().launching->has_own_files()) start.host = kClients;
    start.log = "install.log";
    steps.push_back(step_of("install", node, std::move(start), options.install_timeout));
  }
  Result<void> done = co_await run_steps(options, *asked.environment, std::move(steps));
  co_return done;
}

// The text is an argument and no input, so that paths in it are translated for other machines.
Task<Result<void>> write_files(const FolderOptions& options, Asked asked) {
  constexpr const char* kScript = R"(mkdir -p "./$1" && printf %s "$3" >"./$2")";
  std::vector<Step> steps;
  for (NodeId node = 0; node < asked.environment->size(); ++node) {
    for (const auto& [name, text] : asked.places->role_of(node).files) {
      const std::string parent = std::filesystem::path(name).parent_path().string();
      if (const ServicePower* const services = service_power(*asked.environment)) {
        // An image may have no shell, but the controller sees the node's directory there.
        const std::filesystem::path directory = services->directory(node);
        std::filesystem::create_directories(directory / parent);
        std::ofstream(directory / name) << asked.places->fill(text, node);
        continue;
      }
      ProgramStart start;
      start.host = node;
      start.argv = {"sh", "-c", kScript, "sh", parent, name, asked.places->fill(text, node)};
      steps.push_back(step_of("writing " + name, node, std::move(start), kFileTimeout));
    }
  }
  const bool has_files = !steps.empty();
  Result<void> done = co_await run_steps(options, *asked.environment, std::move(steps));
  if (done && has_files) done = co_await sync_disks(options, asked);
  co_return done;
}

int nodes_before_secrets(Asked asked) {
  NodeId node = 1;
  const bool is_ours = !asked.environment->powers().launching->has_own_programs();
  while (node < asked.environment->size() && !(is_ours && asked.places->starts_with_secret(node)))
    ++node;
  return node;
}

Task<Result<void>> launch_nodes(const FolderOptions& options, Asked asked, NodeId first,
                                NodeId end) {
  Environment& environment = *asked.environment;
  const Readiness readiness(options, asked);
  const Readiness::Stage stage =
      has_setup(options.description) ? Readiness::Stage::listening : Readiness::Stage::up;
  Result<void> done;
  for (NodeId node = first; done && node < end; ++node) {
    if (node > 0 && options.description.bootstrap)
      done = co_await readiness.wait_for_first(node, stage, environment.clock().now());
    if (!done) break;
    done = environment.powers().launching->launch(node, asked.places->start_command(node));
    if (!done) done = Error{fmt::format("{}: {}", options.name, done.error().message)};
  }
  co_return done;
}

namespace {

// The first node has begun without the secrets, and its restarts must have them.
Task<Result<void>> launch_with_secrets(const FolderOptions& options, Asked asked, Time begin) {
  Environment& environment = *asked.environment;
  Result<void> done;  // named: as above
  if (asked.places->starts_with_secret(0) && !environment.powers().launching->has_own_programs()) {
    done = co_await sync_disks(options, asked);
    if (!done) co_return done;
    environment.powers().processes->kill(0);
    done = co_await environment.settled();
    if (done) done = co_await launch_nodes(options, asked, 0, 1);
  }
  const NodeId first = nodes_before_secrets(asked);
  if (done) done = co_await launch_nodes(options, asked, first, environment.size());
  const Readiness readiness(options, asked);
  if (done) done = co_await readiness.wait_until(Readiness::Stage::listening, begin);
  co_return done;
}

// Returns each step with its node.
std::vector<std::pair<const SetupStep*, NodeId>> setup_of(const TargetDescription& target,
                                                          const Places& places) {
  std::vector<std::pair<const SetupStep*, NodeId>> all;
  const auto add = [&](const std::vector<SetupStep>& steps, const std::string& role) {
    for (const SetupStep& step : steps) {
      for (const NodeId node : places.nodes_of(role)) {
        all.emplace_back(&step, node);
        if (!step.is_on_all) break;
      }
    }
  };
  // The others mostly depend on the roles without clients, which come last in the description.
  for (const bool has_clients : {false, true}) {
    for (const Role& role : target.roles) {
      if (role.has_clients == has_clients) add(role.setup, role.name);
    }
  }
  add(target.setup, "");
  return all;
}

}  // namespace

Task<Result<void>> run_setup(const FolderOptions& options, Asked asked, Time begin) {
  const auto steps = setup_of(options.description, *asked.places);
  const int early = nodes_before_secrets(asked);
  const bool has_late_nodes =
      early < asked.environment->size() || asked.places->starts_with_secret(0);
  const auto takes = [](const auto& one) { return !one.first->take.empty(); };
  const auto with_secrets = std::find_if(steps.rbegin(), steps.rend(), takes).base();
  const Readiness readiness(options, asked);
  Result<void> done = co_await readiness.wait_for_first(early, Readiness::Stage::listening, begin);
  for (auto next = steps.begin(); done; ++next) {
    if (next == with_secrets && has_late_nodes)
      done = co_await launch_with_secrets(options, asked, begin);
    if (!done || next == steps.end()) break;
    const auto [own, node] = *next;
    Step step = step_of("setup", node,
                        asked.places->on_node(asked.places->fill(own->command, node), node), 0);
    step.start.log = "setup.log";
    step.take = own->take;
    const Time deadline = begin + options.start_timeout;
    done = co_await run_until_it_succeeds(options, *asked.environment, step, deadline);
  }
  co_return done;
}

Task<Result<void>> sync_disks(const FolderOptions& options, Asked asked) {
  const bool can_lose_power =
      dynamic_cast<DiskPower*>(asked.environment->powers().processes) != nullptr;
  std::vector<Step> steps;
  for (NodeId node = 0; can_lose_power && node < asked.environment->size(); ++node) {
    if (ServicePower* const services = service_power(*asked.environment)) {
      services->sync(node);
      continue;
    }
    ProgramStart start;
    start.host = node;
    start.argv.emplace_back("sync");
    steps.push_back(step_of("sync", node, std::move(start), kFileTimeout));
  }
  Result<void> done = co_await run_steps(options, *asked.environment, std::move(steps));
  co_return done;
}

}  // namespace faultline::folder
