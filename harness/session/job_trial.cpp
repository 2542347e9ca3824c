#include "harness/session/job_trial.hpp"

#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/environments/virtual/stack_launcher.hpp"
#include "harness/environments/virtual/virtual_run.hpp"
#include "harness/recordings/scratch_folder.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline {
namespace {

constexpr const char* kJobsFile = "jobs.json";

std::shared_ptr<const stack::Stack> stack_for_trial(stack::Bundle bundle, std::string client) {
  return std::make_shared<const stack::Stack>(
      require<UsageError>(stack::lay_out(std::move(bundle), {.client = std::move(client)})));
}

Task<> find_jobs(virtual_time::StackLauncher& launcher, JobTrial trial,
                 std::set<std::string>& jobs) {
  jobs = co_await launcher.find_jobs(std::move(trial.candidates), std::move(trial.ready_texts));
}

}  // namespace

std::set<std::string> try_out_jobs(stack::Bundle bundle, const JobTrial& trial) {
  const ScratchFolder folder("jobs");
  const Json question{
      {"candidates", trial.candidates}, {"ready", trial.ready_texts}, {"client", trial.client}};
  const TestPlan usual;
  const RunDirectory run =
      require(RunDirectory::create(folder.path(), "jobs", std::chrono::system_clock::now()));
  require(run.write_json(kTestFile, question));
  if (!stack::store_bundle(bundle, {}, run.path())) return {};
  const auto stack = stack_for_trial(std::move(bundle), trial.client);
  (void)virtual_time::run_in_virtual_time({.nodes = stack->nodes,
                                           .latency = usual.latency,
                                           .directory = run.path(),
                                           .arguments = {"job-trial"},
                                           .stack = stack},
                                          interrupted);
  const Result<Json> jobs = run.read_json(kJobsFile);
  return jobs ? jobs->get<std::set<std::string>>() : std::set<std::string>();
}

void control_job_trial() {
  const RunDirectory run = require(RunDirectory::open("", virtual_time::kRunDirectory));
  const Json question = require(run.read_json(kTestFile));
  JobTrial trial;
  question.at("candidates").get_to(trial.candidates);
  question.at("ready").get_to(trial.ready_texts);
  const auto stack =
      stack_for_trial(require(stack::load_bundle(run.path())), question.at("client"));
  virtual_time::VirtualEnvironment environment(stack->nodes, 1, stack);
  require(environment.prepare(run.path()));
  std::set<std::string> jobs;
  environment.run(find_jobs(*environment.launcher(), std::move(trial), jobs));
  require(run.write_json(kJobsFile, jobs));
}

}  // namespace faultline
