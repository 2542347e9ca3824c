#include "targets/engine/folder/folder_target.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "harness/core/cluster_secrets.hpp"
#include "harness/core/image_power.hpp"
#include "harness/core/rng.hpp"
#include "harness/core/test_commands.hpp"
#include "targets/engine/folder/asking.hpp"
#include "targets/engine/folder/command_client.hpp"
#include "targets/engine/folder/contents.hpp"
#include "targets/engine/folder/fault_commands.hpp"
#include "targets/engine/folder/http_client.hpp"
#include "targets/engine/folder/leadership.hpp"
#include "targets/engine/folder/line_client.hpp"
#include "targets/engine/folder/members.hpp"
#include "targets/engine/folder/missing_packages.hpp"
#include "targets/engine/folder/ok_value.hpp"
#include "targets/engine/folder/places.hpp"
#include "targets/engine/folder/preparation.hpp"
#include "targets/engine/folder/readiness.hpp"
#include "targets/engine/folder/roles.hpp"
#include "targets/engine/folder/store_value.hpp"
#include "targets/engine/readiness_by.hpp"

namespace faultline {
namespace folder {
namespace {

class FolderTarget final : public Target, private VersionPower {
 public:
  explicit FolderTarget(FolderOptions options)
      : options_(completed(std::move(options))),
        description_(options_.description),
        client_(*client_for(description_, options_.workload, options_.needs)) {}

  Task<Result<void>> start(Environment& environment) override {
    cluster_secrets() = {};
    Result<void> started = co_await start_nodes(environment);
    if (!started) {
      started = Error{started.error().message + advice_to_install(description_.packages)};
    }
    if (started && options_.is_lean) co_await warm_up(environment);
    if (started && commands_) started = co_await run_first_command(environment);
    co_return started;
  }

  Task<Result<void>> install(Environment& environment) override {
    look_at(environment);
    const Asked nodes = asked(environment, options_.command_timeout);
    Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
    // A program that is built against the target's libraries is built for each of their releases.
    const bool builds_each = uses_placeholder(description_.install, "version");
    for (std::size_t i = 1; builds_each && done && i < options_.versions.size(); ++i) {
      if (options_.versions[i].programs.empty()) continue;
      set_versions(options_.versions[i]);
      done = co_await install_on_nodes(options_, nodes);
      set_versions(options_.versions.front());
    }
    if (done) done = co_await install_on_nodes(options_, nodes);
    co_return done;
  }

  std::unique_ptr<Client> connect(Environment& environment, NodeId node, Process process) override {
    look_at(environment);
    if (commands_) return make_command_client(environment, node, process, commands_);
    if (client_.program.empty()) {
      HttpClientOptions options;
      options.object = object_of_clients();
      options.op_timeout = options_.answer_timeout;
      options.last_request = last_request_;
      options.tls = description_.tls;
      return make_http_client(environment, node, client_, *places_, std::move(options));
    }
    if (auto started = started_clients_.extract(process)) return std::move(started.mapped());
    return make_line_client(environment, node, process, line_options(node));
  }

  Task<std::optional<Leader>> leader(Environment& environment) override {
    if (!has_leader() || environment.powers().launching == nullptr) co_return std::nullopt;
    look_at(environment);
    std::optional<Leader> leader = co_await leadership_->leader();
    co_return leader;
  }

  std::string why_no_leader() const override {
    if (!has_leader()) return "its target.json has no 'leader'";
    return leadership_ ? leadership_->why_no_leader() : "";
  }

  bool has_leader() const override {
    return options_.reads_protocol || asks_for(description_, &Role::leader);
  }

  std::vector<ReportedTerm> take_terms() override {
    return leadership_ ? leadership_->take_terms() : std::vector<ReportedTerm>();
  }

  ClusterLayout layout(int size) const override {
    return layout_of(description_, options_.settings, size);
  }

  std::unique_ptr<ReadinessPower> readiness(Environment& environment) override {
    if (environment.powers().launching == nullptr) return nullptr;
    look_at(environment);
    if (readiness_->nodes_that_say_when() == 0) return nullptr;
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
    if (!asks_for(description_, &Role::contents) || powers.launching == nullptr ||
        powers.programs == nullptr) {
      return nullptr;
    }
    look_at(environment);
    return make_contents(description_.invariant, asked(environment, options_.command_timeout));
  }

  OwnFaultPower* own_faults(Environment& environment) override {
    const Powers powers = environment.powers();
    if (description_.faults.empty() || powers.launching == nullptr || powers.programs == nullptr) {
      return nullptr;
    }
    look_at(environment);
    if (!faults_) faults_.emplace(description_.faults, *this, asked(environment, 0));
    return &*faults_;
  }

  std::unique_ptr<MaintenancePower> maintenance(Environment& environment) override {
    return own_faults(environment) == nullptr ? nullptr : faults_->maintenance();
  }

  std::unique_ptr<LogPower> log(Environment& environment) override {
    return own_faults(environment) == nullptr ? nullptr : faults_->log();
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

  bool has_versions(NodeId node) const override {
    const ServicePower* const services = service_power(*environment_);
    return services == nullptr || services->is_upgraded(node);
  }

  Result<void> launch(NodeId node, std::size_t version) override {
    replaced_at_ = environment_->clock().now();
    if (ImagePower* const images = image_power(*environment_)) {
      images->replace(node, options_.versions[version].image);
      replaced_at_ = kNever;  // the container is yet to be made
      return {};
    }
    places_->set_version(node, options_.versions[version].folder);
    return environment_->powers().launching->launch(node, places_->start_command(node));
  }

  Task<std::string> why_not_up(NodeId node) override {
    replaced_at_ = std::min(replaced_at_, environment_->clock().now());
    // A program that prints a text may end at once afterwards.
    const Ready& ready = places_->role_of(node).ready;
    const bool can_ask = !ready.asked.empty() || ready.port != 0;
    if (!can_ask) co_await sleep_until(environment_->clock(), replaced_at_ + kTrialTime);
    std::string why = co_await readiness_->why_down(node);
    co_return why;
  }

  std::string object_of_clients() const {
    const bool has_model = std::ranges::any_of(description_.stated, [this](const auto& stated) {
      return stated.name == options_.workload && !stated.model.empty();
    });
    return has_model ? std::string(kOfOwnModel) : options_.needs.object;
  }

  LineClientOptions line_options(NodeId node) {
    LineClientOptions options;
    options.argv = places_->client_command(client_.program, node);
    options.timeout = options_.answer_timeout;
    if (description_.keeps_clients) {
      if (!idle_programs_.contains(node)) idle_programs_[node] = std::make_shared<IdlePrograms>();
      options.idle = idle_programs_[node];
    }
    options.object = object_of_clients();
    options.functions = options.object == "store" ? functions_of_store() : options_.needs.functions;
    options.has_json_values = description_.api != nullptr;
    options.first_answer = first_answer_;
    options.advice = [packages = description_.packages] { return advice_to_install(packages); };
    return options;
  }

  // Runs share their start through a checkpoint. So it includes what each of them would do first:
  // the first election, and the start of the programs of clients and of questions.
  Task<> warm_up(Environment& environment) {
    constexpr Duration kTimeToLoad = 100 * kMillisecond;
    Clock& clock = environment.clock();
    const Time begin = clock.now();
    if (has_leader()) co_await leadership_->await_leader(begin + 2 * kSecond);
    // A strike may have restarted a node meanwhile. If a node is dead instead, the run says so.
    if (options_.has_first_strike) co_await readiness_->wait_until(Readiness::Stage::up, begin);
    if (options_.starts_question_clients) co_await start_question_clients(environment);
    if (commands_ || client_.program.empty()) co_return;
    const ClusterLayout nodes = layout(environment.size());
    for (Process process = 0; process < options_.clients_at_start; ++process) {
      const NodeId node = nodes.node_of(process);
      auto start = start_line_client(environment, node, process, line_options(node));
      std::unique_ptr<Client> client = co_await std::move(start);
      started_clients_[process] = std::move(client);
    }
    co_await sleep_until(clock, clock.now() + kTimeToLoad);
  }

  // A program starts with its first question. The answers are dropped.
  Task<> start_question_clients(Environment& environment) {
    const Asked nodes = asked(environment, options_.status_timeout);
    const std::vector<const Role*> roles = roles_of_nodes(description_, environment.size());
    for (NodeId node = 0; node < environment.size(); ++node) {
      std::vector questions{&roles[static_cast<std::size_t>(node)]->contents};
      if (description_.members) questions.push_back(&description_.members->list);
      for (const Question* const question : questions) {
        if (!question->client.empty()) (void)co_await ask_node(nodes, *question, node);
      }
    }
  }

  Task<Result<void>> start_nodes(Environment& environment) {
    const Powers powers = environment.powers();
    if (powers.launching == nullptr || powers.programs == nullptr) {
      co_return Error{
          fmt::format("{}: this environment cannot run programs; try --env local", options_.name)};
    }
    look_at(environment);
    if (powers.launching->has_own_programs()) {
      Result<void> there = co_await start_images(environment);
      if (there) there = co_await bring_up(environment);
      co_return there;
    }
    if (!powers.launching->is_installed()) {
      Result<void> installed = co_await install(environment);
      if (!installed) co_return installed;
    }
    if (powers.launching->has_own_files()) {
      std::vector<std::string> needed(
          {options_.folder, description_.install.empty() ? options_.folder : options_.cache});
      if (!options_.programs.empty()) needed.push_back(options_.programs);
      for (const VersionSource& version : options_.versions) {
        if (!version.folder.empty()) needed.push_back(version.folder);
      }
      Result<void> brought = powers.launching->bring(needed);
      if (!brought) co_return brought;
    }
    const Asked nodes = asked(environment, options_.command_timeout);
    const int early = has_setup(description_) ? nodes_before_secrets(nodes) : environment.size();
    Result<void> up = co_await write_files(options_, nodes);
    if (up) up = co_await launch_nodes(options_, nodes, 0, early);
    if (up) up = co_await bring_up(environment);
    co_return up;
  }

  Task<Result<void>> start_images(Environment& environment) {
    Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
    ImagePower* const images = image_power(environment);
    ServicePower* const services = service_power(environment);
    if (services != nullptr && options_.names_commands) {
      done = co_await write_files(options_, asked(environment, options_.command_timeout));
      for (NodeId node = 0; node < environment.size(); ++node) {
        services->set_command(
            places_->on_node(places_->fill(places_->role_of(node).start, node), node));
      }
    }
    std::vector<std::string> names;
    for (const VersionSource& version : options_.versions) names.push_back(version.image);
    if (done && images != nullptr) done = co_await images->begin_with(names);
    if (done && services != nullptr && description_.awaits_setup) {
      done = co_await services->await_setup();
    }
    co_return done;
  }

  // Takes the cluster from nodes that were just started to one that works.
  Task<Result<void>> bring_up(Environment& environment) {
    const Asked nodes = asked(environment, options_.command_timeout);
    const Time begin = environment.clock().now();
    Result<void> up;  // named: g++ 12 takes the temporary for uninitialized
    if (has_setup(description_)) up = co_await run_setup(options_, nodes, begin);
    if (up) up = co_await readiness_->wait_until(Readiness::Stage::up, begin);
    if (up && description_.sync.in(options_.settings)) up = co_await sync_disks(options_, nodes);
    co_return up;
  }

  void set_versions(const VersionSource& version) {
    for (NodeId node = 0; node < environment_->size(); ++node) {
      places_->set_version(node, version.folder);
    }
  }

  void look_at(Environment& environment) {
    if (places_) return;
    places_.emplace(*environment.powers().launching, environment.size(), options_.folder,
                    options_.cache, options_.settings, &description_, options_.programs);
    question_clients_ = std::make_unique<QuestionClients>(environment, options_.answer_timeout);
    question_connections_.emplace(*environment.powers().launching, description_.tls);
    readiness_.emplace(options_, asked(environment, options_.command_timeout));
    Asked for_leader = asked(environment, options_.status_timeout);
    for_leader.keeps_connection = options_.is_lean;
    leadership_.emplace(for_leader, options_.reads_protocol);
    environment_ = &environment;
    const bool has_folders =
        !options_.versions.empty() && !environment.powers().launching->has_own_programs();
    if (has_folders) set_versions(options_.versions.front());
    for (const StatedDescription& stated : description_.stated) {
      if (stated.name != options_.workload || stated.commands.empty()) continue;
      commands_ = std::make_shared<CommandRuns>(
          CommandRuns{stated.name, stated.commands, [this] { return readiness_->why_any_down(); },
                      stated.table.operations.size() > 1});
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
    return {&environment, &*places_, timeout, question_clients_.get(), &*question_connections_};
  }

  const FolderOptions options_;
  const TargetDescription& description_;  // of the options
  const ClientDescription& client_;
  std::optional<Places> places_;  // once there is an environment
  std::unique_ptr<QuestionClients> question_clients_;
  mutable std::optional<QuestionConnections> question_connections_;
  std::optional<Readiness> readiness_;
  std::optional<Leadership> leadership_;
  std::optional<FaultCommands> faults_;
  std::map<NodeId, std::shared_ptr<IdlePrograms>> idle_programs_;
  std::map<Process, std::unique_ptr<Client>> started_clients_;  // before they were needed
  Environment* environment_ = nullptr;
  Time replaced_at_ = 0;                   // when a node last got another version
  std::shared_ptr<CommandRuns> commands_;  // null: the workload has no test commands
  const std::shared_ptr<std::int64_t> last_request_ = std::make_shared<std::int64_t>(0);
  const std::shared_ptr<FirstAnswer> first_answer_ = std::make_shared<FirstAnswer>();
};

}  // namespace
}  // namespace folder

std::unique_ptr<Target> make_folder_target(folder::FolderOptions options) {
  return std::make_unique<folder::FolderTarget>(std::move(options));
}

}  // namespace faultline
