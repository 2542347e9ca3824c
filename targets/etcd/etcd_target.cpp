#include "targets/etcd/etcd_target.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <numeric>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/image_power.hpp"
#include "targets/engine/early_death.hpp"
#include "targets/engine/http_connection.hpp"
#include "targets/engine/readiness_by.hpp"
#include "targets/etcd/contents.hpp"
#include "targets/etcd/election_client.hpp"
#include "targets/etcd/etcd_client.hpp"
#include "targets/etcd/etcd_program.hpp"
#include "targets/etcd/etcd_status.hpp"
#include "targets/etcd/lock_client.hpp"
#include "targets/etcd/log_writer.hpp"
#include "targets/etcd/maintenance.hpp"
#include "targets/etcd/members.hpp"
#include "targets/etcd/service_client.hpp"
#include "targets/etcd/store_client.hpp"
#include "targets/etcd/transaction_client.hpp"
#include "targets/etcd/versions.hpp"
#include "targets/etcd/watch_client.hpp"

namespace faultline {
namespace etcd {
namespace {

const std::array kSettings{
    Setting{"keepalive",
            "whether clients that hold or await a lock, or lead, keep their lease alive, and "
            "check that their key still exists when it is granted",
            {"on", "off"}},
    Setting{"snapshots",
            "a snapshot every 100 to 1000 entries, as the seed says; or every 20, of which 5 stay",
            {"usual", "frequent"},
            true},
    Setting{"pre-vote",
            "whether a node asks for pre-votes before an election; by default it does from 3.5 on",
            {"default", "on", "off"},
            true},
    Setting{.name = "limits",
            .doc = "the defaults; or commits of 5 changes, 2 old logs, and elections after 0.5 s",
            .values = {"usual", "small"},
            .drawn = true,
            .in_scenarios = false},
    Setting{.name = "verify",
            .doc = "whether members check their own state, as in etcd's tests; from 3.5 on",
            .values = {"off", "on"},
            .drawn = true,
            .in_scenarios = false},
};

constexpr Duration kPollInterval = 20 * kMillisecond;
constexpr Duration kHealthTimeout = kSecond;

class EtcdTarget : public Target {
 public:
  explicit EtcdTarget(const EtcdOptions& options) : options_(options) {}

  Task<Result<void>> start(Environment& environment) override {
    LaunchingPower* launching = environment.powers().launching;
    if (launching == nullptr) {
      co_return Error{"etcd: this environment cannot run programs; try --env local"};
    }
    ImagePower* const images = image_power(environment);
    if (images != nullptr) {
      std::vector<std::string> names;
      for (const EtcdVersion& version : options_.versions) names.push_back(version.image);
      const Result<void> begun = co_await images->begin_with(std::move(names));
      if (!begun) co_return begun;
    }
    const Time deadline = environment.clock().now() + options_.start_timeout;
    if (launching->has_own_programs()) {
      const Result<void> there = co_await wait_until_healthy(environment, deadline);
      co_return there;
    }
    Result<void> found = find_programs(*launching);
    if (!found) co_return found;
    // Before a new node does anything else it asks the others, in this order and for 1 s each,
    // whether it was a member before. One that listens and does not serve yet, because it asks the
    // others, costs the whole second; one that does not listen, or serves, costs nothing. So the
    // first of them is up before the others begin: 0.6 s for five nodes instead of 4.4 s.
    const std::vector<NodeId> order = order_of_urls(environment);
    for (const NodeId node : order) {
      Result<void> launched = launching->launch(
          node, command_line(*launching, node, {.members = order}, options_, version_));
      if (!launched) co_return launched;
      if (node != order.front()) continue;
      Result<void> serving = co_await wait_for_peer(environment, node, deadline);
      if (!serving) co_return serving;
    }
    const Result<void> up = co_await wait_until_healthy(environment, deadline);
    co_return up;
  }

  std::unique_ptr<Client> connect(Environment& environment, NodeId node, Process process) override {
    if (options_.object == "lock") {
      return make_lock_client(environment, node, options_.client, options_.locks);
    }
    if (options_.object == "election") {
      return make_election_client(environment, node, options_.client, options_.locks);
    }
    if (options_.object == "watch") {
      // Every other client of a node.
      const bool stays = process / environment.size() % 2 == 1;
      return make_watch_client(environment, node, options_.client,
                               stays ? Silent::stay : Silent::leave);
    }
    if (options_.object == "service") {
      return make_service_client(environment, node, options_.client);
    }
    if (options_.object == "txn") {
      return make_transaction_client(environment, node, options_.client);
    }
    if (options_.object == "store") {
      const StoreClientOptions options{options_.client, options_.peer_port, options_.store_clients,
                                       options_.compacts, newest_deletion_};
      return make_store_client(environment, node, process, options);
    }
    return make_etcd_client(environment, node, options_.client);
  }

  Task<std::optional<Leader>> leader(Environment& environment) override {
    if (environment.powers().launching == nullptr) co_return std::nullopt;
    // Whoever asks at the same time has connections of his own.
    StatusConnections connections = std::exchange(connections_, {});
    if (connections.empty()) {
      connections = status_connections(environment, options_.client.port);
    }
    const Time asked = environment.clock().now();
    const EtcdStatuses statuses =
        co_await ask_all(connections, AskFor::status, options_.status_timeout);
    for (NodeId node = 0; node < std::ssize(statuses); ++node) {
      const std::optional<EtcdStatus>& status = statuses[static_cast<std::size_t>(node)];
      if (!status || status->term == 0) continue;
      terms_.push_back({node, status->term, asked, environment.clock().now()});
    }
    connections_ = std::move(connections);
    learn_members(statuses);
    const std::optional<EtcdStatus> led = latest_of_those_led(statuses);
    const auto found = led ? members_.find(led->leader) : members_.end();
    if (found == members_.end()) co_return std::nullopt;
    co_return Leader(found->second, led->term);
  }

  std::vector<ReportedTerm> take_terms() override { return std::exchange(terms_, {}); }

  std::unique_ptr<ReadinessPower> readiness(Environment& environment) override {
    if (environment.powers().launching == nullptr) return nullptr;
    const auto ask = [&environment, port = options_.client.port](NodeId node) {
      return why_unhealthy(environment, port, node);
    };
    return readiness_by(ask, options_.start_timeout);
  }

  std::unique_ptr<MembershipPower> membership(Environment& environment) override {
    const LaunchingPower* const launching = environment.powers().launching;
    // A new member is started with other arguments.
    if (launching == nullptr || launching->has_own_programs()) return nullptr;
    return make_members(environment, options_, version_);
  }

  std::unique_ptr<MaintenancePower> maintenance(Environment& environment) override {
    if (environment.powers().launching == nullptr) return nullptr;
    return make_maintenance(environment, options_, newest_deletion_);
  }

  std::unique_ptr<ContentsPower> contents(Environment& environment) override {
    if (environment.powers().launching == nullptr) return nullptr;
    return make_contents(environment, options_);
  }

  std::unique_ptr<LogPower> log(Environment& environment) override {
    const LaunchingPower* const launching = environment.powers().launching;
    // What others started keeps more entries than can be written in a test.
    if (launching == nullptr || launching->has_own_programs()) return nullptr;
    return make_log_writer(environment, options_, version_);
  }

  VersionPower* versions(Environment& environment) override {
    if (options_.versions.empty() || environment.powers().launching == nullptr) return nullptr;
    if (!versions_) versions_ = make_versions(environment, options_);
    return versions_.get();
  }

 private:
  // Learns the version that nodes begin with, and brings the run's versions to other machines.
  Result<void> find_programs(LaunchingPower& launching) {
    if (options_.versions.empty()) {
      Result<std::string> version = installed_version();
      if (!version) return version.error();
      version_ = std::move(*version);
      return {};
    }
    version_ = options_.versions.front().number;
    std::vector<std::string> folders;
    for (const EtcdVersion& version : options_.versions) {
      if (!version.folder.empty()) folders.push_back(version.folder);
    }
    return launching.bring(folders);
  }

  std::vector<NodeId> order_of_urls(Environment& environment) const {
    const LaunchingPower& launching = *environment.powers().launching;
    std::vector<NodeId> order(static_cast<std::size_t>(environment.size()));
    std::iota(order.begin(), order.end(), 0);
    const auto peer_url = [&](NodeId node) { return url_of(launching, node, options_.peer_port); };
    std::sort(order.begin(), order.end(),
              [&](NodeId a, NodeId b) { return peer_url(a) < peer_url(b); });
    return order;
  }

  Task<Result<void>> wait_for_peer(Environment& environment, NodeId node, Time deadline) const {
    Clock& clock = environment.clock();
    LaunchingPower& launching = *environment.powers().launching;
    HttpConnection connection(launching, node, options_.peer_port);
    const HttpRequest request{"/members", ""};
    const HttpTimeouts timeouts{kHealthTimeout, kHealthTimeout};
    Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
    for (;;) {
      const HttpAnswer answer = co_await connection.ask(request, timeouts);
      if (answer.kind == HttpAnswer::Kind::answered) break;
      if (const auto died = early_death(environment, "etcd")) co_return *died;
      if (clock.now() >= deadline) {
        co_return Error{fmt::format("etcd: {} does not answer its peers after {} s; see its log",
                                    node_name(node), to_seconds(options_.start_timeout))};
      }
      co_await sleep_until(clock, clock.now() + kPollInterval);
    }
    co_return done;
  }

  Task<Result<void>> wait_until_healthy(Environment& environment, Time deadline) {
    Clock& clock = environment.clock();
    for (;;) {
      const EtcdStatuses statuses = co_await ask_all(environment, options_.client.port,
                                                     AskFor::status_and_health, kHealthTimeout);
      learn_members(statuses);
      const auto is_up = [](const auto& status) { return status && status->healthy; };
      const auto up = std::count_if(statuses.begin(), statuses.end(), is_up);
      if (up == environment.size() && latest_of_those_led(statuses)) break;
      if (const auto died = early_death(environment, "etcd")) co_return *died;
      if (clock.now() >= deadline) {
        co_return Error{fmt::format("etcd: {} of {} nodes are healthy after {} s; see their logs",
                                    up, environment.size(), to_seconds(options_.start_timeout))};
      }
      co_await sleep_until(clock, clock.now() + kPollInterval);
    }
    Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
    co_return done;
  }

  void learn_members(const EtcdStatuses& statuses) {
    for (std::size_t node = 0; node < statuses.size(); ++node) {
      if (statuses[node]) members_[statuses[node]->member] = static_cast<NodeId>(node);
    }
  }

  const EtcdOptions options_;
  std::string version_;                      // of etcd, once it is started
  std::unique_ptr<VersionPower> versions_;
  std::map<std::uint64_t, NodeId> members_;  // also of those that do not answer any more
  StatusConnections connections_;            // for leader(); empty: they are in use, or not made
  std::vector<ReportedTerm> terms_;          // that leader() has heard
  // Null: compactions do not go by it.
  const std::shared_ptr<std::int64_t> newest_deletion_ =
      options_.compacts_to_deletions ? std::make_shared<std::int64_t>(0) : nullptr;
};

}  // namespace

std::vector<Ability> client_abilities() {
  return {{"register", {f::kRead, f::kWrite, f::kCas}},
          {"lock", {Symbol::of("acquire"), Symbol::of("release")}},
          {"election",
           {Symbol::of("campaign"), Symbol::of("proclaim"), Symbol::of("resign"),
            Symbol::of("observe")}},
          {"watch", {Symbol::of("put"), Symbol::of("watch")}},
          {"txn", {Symbol::of("txn")}},
          {"service", {Symbol::of("register"), Symbol::of("renew"), Symbol::of("discover")}},
          {"store",
           {Symbol::of("put"), Symbol::of("register"), Symbol::of("renew"), Symbol::of("delete"),
            Symbol::of("get"), Symbol::of("range"), Symbol::of("past"), Symbol::of("dump"),
            Symbol::of("txn"), Symbol::of("compact"), Symbol::of("watch"), Symbol::of("hash")}}};
}

std::span<const Setting> known_settings() {
  return kSettings;
}

Result<void> apply_settings(std::span<const std::string> given, EtcdOptions& options) {
  const auto settings = Settings::parse("etcd", kSettings, given);
  if (!settings) return settings.error();
  options.locks.kept_alive = settings->on("keepalive");
  // The careless wait longer than their leases last.
  if (!options.locks.kept_alive) options.locks.timeout = 6 * kSecond;
  if (settings->text("snapshots") == "frequent") {
    options.snapshots.every = 20;
    options.snapshots.catch_up = 5;
  }
  if (settings->text("pre-vote") != "default") options.pre_vote = settings->on("pre-vote");
  options.has_small_limits = settings->text("limits") == "small";
  // etcd refuses less than five heartbeats.
  if (options.has_small_limits) options.election_timeout = 5 * options.heartbeat_interval;
  options.verifies = settings->on("verify");
  return {};
}

}  // namespace etcd

std::unique_ptr<Target> make_etcd_target(const etcd::EtcdOptions& options) {
  return std::make_unique<etcd::EtcdTarget>(options);
}

}  // namespace faultline
