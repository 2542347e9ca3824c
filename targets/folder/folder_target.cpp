#include "targets/folder/folder_target.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <system_error>
#include <utility>
#include <vector>

#include "harness/core/rng.hpp"
#include "harness/core/test_commands.hpp"
#include "harness/core/tools/all_of.hpp"
#include "harness/core/tools/assertion_files.hpp"
#include "harness/core/tools/run_command.hpp"
#include "harness/environments/containers/image_power.hpp"
#include "targets/folder/asking.hpp"
#include "targets/folder/command_client.hpp"
#include "targets/folder/contents.hpp"
#include "targets/folder/http_client.hpp"
#include "targets/folder/line_client.hpp"
#include "targets/folder/members.hpp"
#include "targets/folder/missing_packages.hpp"
#include "targets/folder/places.hpp"
#include "targets/folder/readiness.hpp"
#include "targets/folder/store_value.hpp"
#include "targets/readiness_by.hpp"

namespace faultline {
namespace folder {
namespace {

// A command costs a process a node, so who leads is not asked more often.
constexpr Duration kLeaderInterval = kSecond;

class FolderTarget final : public Target, private VersionPower {
 public:
  explicit FolderTarget(FolderOptions options)
      : options_(std::move(options)),
        description_(options_.description),
        client_(*client_for(description_, options_.workload, options_.needs)) {}

  Task<Result<void>> start(Environment& environment) override {
    Result<void> started = co_await start_nodes(environment);
    if (!started) {
      started = Error{started.error().message + advice_to_install(description_.packages)};
    }
    if (started && commands_) started = co_await run_first_command(environment);
    co_return started;
  }

  Task<Result<void>> install(Environment& environment) override {
    look_at(environment);
    if (std::ranges::any_of(description_.install, [](const Template& word) {
          return std::ranges::count(word.placeholders(), "cache", &Placeholder::name) > 0;
        })) {
      std::error_code error;
      std::filesystem::create_directories(options_.cache, error);
      if (error) co_return Error{fmt::format("{}: {}", options_.cache, error.message())};
    }
    Result<void> installed =
        co_await run_on_all(environment, description_.install, "install", options_.install_timeout);
    co_return installed;
  }

  std::unique_ptr<Client> connect(Environment& environment, NodeId node, Process process) override {
    look_at(environment);
    if (commands_) return make_command_client(environment, node, process, commands_);
    if (client_.program.empty()) {
      HttpClientOptions options;
      options.object = options_.needs.object;
      return make_http_client(environment, node, client_, *places_, std::move(options));
    }
    LineClientOptions options;
    options.argv = places_->fill(client_.program, node);
    options.object = options_.needs.object;
    options.functions = options.object == "store" ? functions_of_store() : options_.needs.functions;
    options.first_answer = first_answer_;
    options.advice = [packages = description_.packages] { return advice_to_install(packages); };
    return make_line_client(environment, node, process, std::move(options));
  }

  Task<std::optional<Leader>> leader(Environment& environment) override {
    if (description_.leader.empty() || environment.powers().launching == nullptr)
      co_return std::nullopt;
    look_at(environment);
    const Time now = environment.clock().now();
    if (!description_.leader.run.empty() && asked_at_ && now < *asked_at_ + kLeaderInterval) {
      co_return leader_;
    }
    asked_at_ = now;
    std::vector<Task<std::optional<Leader>>> questions;
    for (NodeId node = 0; node < environment.size(); ++node) {
      questions.push_back(leader_by(environment, node));
    }
    why_no_leader_.clear();
    const std::vector<std::optional<Leader>> said = co_await all_of(std::move(questions));
    leader_ = leader_of(said);
    co_return leader_;
  }

  std::string why_no_leader() const override {
    return description_.leader.empty() ? "its target.json has no 'leader'" : why_no_leader_;
  }

  bool has_leader() const override { return !description_.leader.empty(); }
  std::vector<ReportedTerm> take_terms() override { return std::exchange(terms_, {}); }

  std::unique_ptr<ReadinessPower> readiness(Environment& environment) override {
    if (environment.powers().launching == nullptr || !has_ready(description_.ready)) return nullptr;
    look_at(environment);
    return readiness_by([this](NodeId node) { return readiness_->why_down(node); },
                        options_.start_timeout);
  }

  bool restarts_nodes() const override { return description_.restart; }

  std::unique_ptr<MembershipPower> membership(Environment& environment) override {
    const Powers powers = environment.powers();
    if (!description_.members || powers.launching == nullptr || powers.programs == nullptr) {
      return nullptr;
    }
    look_at(environment);
    return make_members(*description_.members, asked(environment, options_.command_timeout));
  }

  std::unique_ptr<ContentsPower> contents(Environment& environment) override {
    const Powers powers = environment.powers();
    const Question& question = description_.contents;
    if (question.empty() || powers.launching == nullptr || powers.programs == nullptr) {
      return nullptr;
    }
    look_at(environment);
    return make_contents(question, description_.invariant,
                         asked(environment, options_.command_timeout));
  }

  VersionPower* versions(Environment& environment) override {
    if (options_.versions.empty() || environment.powers().launching == nullptr) return nullptr;
    look_at(environment);
    return this;
  }

 private:
  std::vector<std::string> names() const override {
    std::vector<std::string> names;
    for (const VersionSource& version : options_.versions) names.push_back(version.name);
    return names;
  }

  UpgradeRules rules() const override { return description_.upgrade; }

  Result<void> launch(NodeId node, std::size_t version) override {
    replaced_at_ = environment_->clock().now();
    if (containers::ImagePower* const images = containers::image_power(*environment_)) {
      images->replace(node, options_.versions[version].image);
      replaced_at_ = kNever;  // the container is yet to be made
      return {};
    }
    places_->set_version(node, options_.versions[version].folder);
    return environment_->powers().launching->launch(node, command_line(node));
  }

  Task<std::string> why_not_up(NodeId node) override {
    replaced_at_ = std::min(replaced_at_, environment_->clock().now());
    // A program that prints a text may end at once afterwards.
    const bool can_ask = !description_.ready.asked.empty() || description_.ready.port != 0;
    if (!can_ask) co_await sleep_until(environment_->clock(), replaced_at_ + kTrialTime);
    std::string why = co_await readiness_->why_down(node);
    co_return why;
  }

  Task<Result<void>> start_nodes(Environment& environment) {
    const Powers powers = environment.powers();
    if (powers.launching == nullptr || powers.programs == nullptr) {
      co_return Error{
          fmt::format("{}: this environment cannot run programs; try --env local", options_.name)};
    }
    look_at(environment);
    if (powers.launching->has_own_programs()) {
      containers::ImagePower* const images = containers::image_power(environment);
      std::vector<std::string> names;
      for (const VersionSource& version : options_.versions) names.push_back(version.image);
      Result<void> there;
      if (images != nullptr && !names.empty()) there = co_await images->begin_with(names);
      if (there) there = co_await readiness_->wait_until_up();
      co_return there;
    }
    if (!powers.launching->is_installed()) {
      Result<void> installed = co_await install(environment);
      if (!installed) co_return installed;
    }
    if (powers.launching->has_own_files()) {
      std::vector<std::string> needed(
          {options_.folder, description_.install.empty() ? options_.folder : options_.cache});
      for (const VersionSource& version : options_.versions) {
        if (!version.folder.empty()) needed.push_back(version.folder);
      }
      Result<void> brought = powers.launching->bring(needed);
      if (!brought) co_return brought;
    }
    for (NodeId node = 0; node < environment.size(); ++node) {
      Result<void> launched = powers.launching->launch(node, command_line(node));
      if (!launched)
        co_return Error{fmt::format("{}: {}", options_.name, launched.error().message)};
    }
    Result<void> up = co_await readiness_->wait_until_up();
    co_return up;
  }

  void look_at(Environment& environment) {
    if (places_) return;
    places_.emplace(*environment.powers().launching, environment.size(), options_.folder,
                    options_.cache, options_.settings);
    readiness_.emplace(options_, environment, *places_);
    environment_ = &environment;
    const bool has_folders =
        !options_.versions.empty() && !environment.powers().launching->has_own_programs();
    for (NodeId node = 0; node < environment.size() && has_folders; ++node) {
      places_->set_version(node, options_.versions.front().folder);
    }
    for (const StatedDescription& stated : description_.stated) {
      if (stated.name != options_.workload || stated.commands.empty()) continue;
      commands_ = std::make_shared<CommandRuns>(
          CommandRuns{stated.name, stated.commands, [this] { return readiness_->why_any_down(); }});
    }
  }

  // It is a part of the start, so that no fault comes before its end, and `shrink` keeps it.
  Task<Result<void>> run_first_command(Environment& environment) {
    Result<void> result;  // named: g++ 12 takes the temporary for uninitialized
    std::vector<Symbol> first = options_.needs.functions;
    std::erase_if(first, [](Symbol f) {
      return test_commands::role_of(f.name()) != test_commands::Role::first;
    });
    if (!first.empty()) {
      const std::unique_ptr<Client> client = make_command_client(environment, 0, 0, commands_);
      Op op = invocation(Rng(options_.seed).split("first command").pick(first));
      const Op done = co_await client->invoke(std::move(op));
      if (done.type != OpType::ok) {
        result = Error{fmt::format("{}: {}: {}", options_.name, done.f.name(), done.error.name())};
      }
    }
    commands_->end = environment.clock().now() + options_.time_limit;
    co_return result;
  }

  Asked asked(Environment& environment, Duration timeout) const {
    return {&environment, &*places_, timeout};
  }

  std::vector<std::pair<std::string, std::string>> variables(NodeId node) const {
    std::vector<std::pair<std::string, std::string>> all;
    for (const auto& [name, value] : description_.environment) {
      all.emplace_back(name, places_->fill(value, node));
    }
    return all;
  }

  std::vector<std::string> command_line(NodeId node) const {
    // The version comes last, so that it is first in a PATH that the target sets, too.
    const std::string version = places_->value_of({"version", ""}, node).text();
    const auto argv = with_version(version, places_->fill(description_.start, node));
    std::vector<std::string> words;
    for (const auto& [name, value] : variables(node)) words.push_back(name + "=" + value);
    if (!words.empty()) words.insert(words.begin(), "env");
    words.insert(words.end(), argv.begin(), argv.end());
    return with_assertion_file(std::move(words));
  }

  // On every node at the same time. Error: the first that does not end well, and what it said.
  Task<Result<void>> run_on_all(Environment& environment, const Command& command, const char* what,
                                Duration timeout) const {
    Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
    if (command.empty()) co_return done;
    std::vector<Task<Result<void>>> all;
    for (NodeId node = 0; node < environment.size(); ++node) {
      all.push_back(run_on(environment, command, what, node, timeout));
    }
    const std::vector<Result<void>> results = co_await all_of(std::move(all));
    for (const Result<void>& result : results) {
      if (!result) co_return result;
    }
    co_return done;
  }

  Task<Result<void>> run_on(Environment& environment, const Command& command, const char* what,
                            NodeId node, Duration timeout) const {
    ProgramStart start;
    // What it makes is brought to the nodes afterwards, if they have files of their own.
    start.host = environment.powers().launching->has_own_files() ? kClients : node;
    start.argv = places_->fill(command, node);
    start.environment = variables(node);
    start.log = std::string(what) + ".log";
    start.label = node_name(node);
    const Result<Finished> finished =
        co_await run_command(*environment.powers().programs, environment.clock(), start, timeout);
    Result<void> result;  // named: as above
    if (!finished) {
      result = Error{fmt::format("{}: {} on {}: {}", options_.name, what, node_name(node),
                                 finished.error().message)};
    } else if (finished->status != 0) {
      result =
          Error{fmt::format("{}: {} on {} exited with status {}\n{}{}", options_.name, what,
                            node_name(node), finished->status, finished->output, finished->errors)};
    }
    co_return result;
  }

  Task<std::optional<Leader>> leader_by(Environment& environment, NodeId node) {
    const Question& question = description_.leader;
    const Duration timeout = question.run.empty() ? options_.status_timeout : kLeaderInterval;
    const Time begin = environment.clock().now();
    const auto answer = co_await ask_node(asked(environment, timeout), question, node);
    if (!answer) {
      why_no_leader_ = answer.error().message;
      co_return std::nullopt;
    }
    const std::optional<std::uint64_t> term = number_in(*answer, question.number);
    // A node that is starting may say 0 until it has read its term.
    if (term > 0U) terms_.push_back({node, *term, begin, environment.clock().now()});
    const auto named = part_of_answer(*answer, question.json);
    const auto found = named ? node_in(*named, node, addresses_of(environment)) : std::nullopt;
    if (!found) {
      why_no_leader_ =
          fmt::format("{}: expected the name or address of a node, or true{}",
                      told_by(node, *answer), question.json.empty() ? "" : " at " + question.json);
      co_return std::nullopt;
    }
    co_return Leader(*found, term);
  }

  const FolderOptions options_;
  const TargetDescription& description_;  // of the options
  const ClientDescription& client_;
  std::optional<Places> places_;  // once there is an environment
  std::optional<Readiness> readiness_;
  Environment* environment_ = nullptr;
  Time replaced_at_ = 0;          // when a node last got another version
  std::optional<Time> asked_at_;  // who leads
  std::optional<Leader> leader_;  // as it was told then
  std::string why_no_leader_;     // by one of those who did not say
  std::vector<ReportedTerm> terms_;
  std::shared_ptr<CommandRuns> commands_;  // null: the workload has no test commands
  const std::shared_ptr<FirstAnswer> first_answer_ = std::make_shared<FirstAnswer>();
};

}  // namespace

const ClientDescription* client_for(const TargetDescription& description,
                                    const std::string& workload, const Ability& needs) {
  const auto& services = description.services;
  auto found = std::ranges::find(services, workload, &Service::workload);
  if (found == services.end()) {
    found = std::ranges::find_if(services, [&](const Service& service) {
      return std::ranges::all_of(needs.functions, [&](Symbol function) {
        return can(std::span(&service.ability, 1), needs.object, function);
      });
    });
  }
  return found == services.end() ? nullptr : &description.clients[found->client];
}

}  // namespace folder

std::unique_ptr<Target> make_folder_target(folder::FolderOptions options) {
  return std::make_unique<folder::FolderTarget>(std::move(options));
}

}  // namespace faultline
