#include "targets/maelstrom/maelstrom_target.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/this_coro.hpp>
#include <fstream>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "harness/core/tools/all_of.hpp"
#include "harness/core/tools/shell_wrapper.hpp"
#include "harness/core/tools/utf8.hpp"
#include "targets/engine/early_death.hpp"
#include "targets/maelstrom/caller.hpp"
#include "targets/maelstrom/enclosed_environment.hpp"
#include "targets/maelstrom/log_client.hpp"
#include "targets/maelstrom/network.hpp"
#include "targets/maelstrom/node_links.hpp"
#include "targets/maelstrom/requests.hpp"

namespace faultline::maelstrom {
namespace {

constexpr Duration kInitPatience = 10 * kSecond;
constexpr Duration kStartPatience = 60 * kSecond;  // for a node that is started again
// How long the kernel may take to tell how a program ended whose output is at its end.
constexpr Duration kDeathNotice = 100 * kMillisecond;

// The same for all that belongs to one run of a test.
struct Cluster {
  std::shared_ptr<Network> network;
  Environment* environment = nullptr;
  Json topology;                                // null: nodes are told of none
  std::map<NodeId, Caller*> initializing = {};  // who waits for a node's answer
};

Task<std::optional<Message>> ask(const std::shared_ptr<Cluster>& cluster, NodeId node, Json body,
                                 Duration patience) {
  Caller caller(cluster->network, cluster->environment->clock());
  cluster->initializing[node] = &caller;
  std::string name = cluster->network->name_of(node);
  auto answer = co_await caller.call(std::move(name), std::move(body), patience);
  cluster->initializing.erase(node);
  co_return answer;
}

// Tells a node who it is. Returns what went wrong; empty: nothing.
Task<std::string> initialize(std::shared_ptr<Cluster> cluster, NodeId node, Duration patience) {
  Network& network = *cluster->network;
  std::vector<Json> questions{
      {{"type", "init"}, {"node_id", network.name_of(node)}, {"node_ids", network.names()}}};
  if (!cluster->topology.is_null()) {
    questions.push_back({{"type", "topology"}, {"topology", cluster->topology}});
  }
  for (const Json& question : questions) {
    const std::string type = type_of(question);
    const std::optional<Message> answer = co_await ask(cluster, node, question, patience);
    if (answer && type == "topology" && type_of(answer->body) == "topology_ok") {
      const std::string fault =
          fault_of_fields(answer->body, type, nullptr);  // init_ok may have any
      network.count_request(node, question, answer, fault.empty(), fault);
    }
    if (answer && type_of(answer->body) == type + "_ok") continue;
    const std::string came =
        answer ? "answered " + printable(answer->line)
               : fmt::format(
                     "did not answer within {:.0f} s (does it flush its output, and "
                     "set in_reply_to?)",
                     to_seconds(patience));
    co_return fmt::format(
        R"({} was sent {}, but {}; expected a line on its standard output with the body )"
        R"({{"type":"{}_ok","in_reply_to":1}} and "dest":"{}")",
        node_name(node), type, came, type, "the sender");
  }
  co_return "";
}

// A shell starts a script: it runs one without #!, as Java does, and says if the interpreter is
// missing.
std::vector<std::string> command_of_node(const std::vector<std::string>& program) {
  std::string magic(4, '\0');
  std::ifstream(program.front()).read(magic.data(), std::ssize(magic));
  return magic == "\177ELF" ? program : wrap_in_shell("", "sh", program);
}

class MaelstromClient final : public Client {
 public:
  MaelstromClient(std::shared_ptr<Network> network, Clock& clock, NodeId node, std::string object,
                  Duration timeout)
      : network_(network),
        caller_(std::move(network), clock),
        node_(node),
        object_(std::move(object)),
        timeout_(timeout) {}

  Task<Op> invoke(Op op) override {
    const Json request = request_of(object_, op);
    std::string name = network_->name_of(node_);
    std::optional<Message> answer = co_await caller_.call(std::move(name), request, timeout_);
    if (answer && object_ == "ids") answer->body = body_with_exact_numbers(*answer);
    Understood understood =
        answer ? understand(object_, op, answer->body) : Understood{unanswered(op), ""};
    network_->count_request(node_, request, answer, understood.completion.type == OpType::ok,
                            understood.fault);
    co_return std::move(understood.completion);
  }

 private:
  const std::shared_ptr<Network> network_;
  Caller caller_;
  const NodeId node_;
  const std::string object_;
  const Duration timeout_;
};

class MaelstromTarget final : public Target {
 public:
  explicit MaelstromTarget(TargetOptions options) : options_(std::move(options)) {}

  std::shared_ptr<Network> make_network(Environment& environment) {
    const Options& options = options_.options;
    cluster_->network = std::make_shared<Network>(
        environment.clock(),
        NetworkOptions{environment.size(), options.first_number, options.latency, options_.tap},
        options_.rng);
    return cluster_->network;
  }

  Task<Result<void>> start(Environment& environment) override {
    cluster_->environment = &environment;
    const asio::any_io_executor executor = co_await asio::this_coro::executor;
    Result<void> result = launch(environment, executor);
    if (result) result = co_await initialize_all(environment);
    is_up_ = true;
    co_return result;
  }

  std::unique_ptr<Client> connect(Environment& environment, NodeId node, Process) override {
    if (options_.object == "log") {
      return make_log_client(cluster_->network, environment.clock(), node, last_offsets_);
    }
    const bool is_register = options_.object == "register";
    const Duration timeout =
        is_register ? std::max(10 * options_.options.latency.mean, kSecond) : 5 * kSecond;
    return std::make_unique<MaelstromClient>(cluster_->network, environment.clock(), node,
                                             options_.object, timeout);
  }

  Task<std::optional<Leader>> leader(Environment&) override { co_return std::nullopt; }
  bool has_leader() const override { return false; }

 private:
  Result<void> launch(Environment& environment, const asio::any_io_executor& executor) {
    const Powers powers = environment.powers();
    auto* const streams = dynamic_cast<local::StreamPower*>(powers.processes);
    if (streams == nullptr) {
      return Error{"--target maelstrom: its nodes run in --env virtual or local"};
    }
    links_ = std::make_unique<NodeLinks>(*streams, executor, listener(executor));
    for (NodeId node = 0; node < environment.size(); ++node) {
      const auto launched =
          powers.launching->launch(node, command_of_node(options_.options.program));
      if (!launched) return launched.error();
    }
    return {};
  }

  Task<Result<void>> initialize_all(Environment& environment) {
    if (options_.object == "broadcast") {
      cluster_->topology = *topology(options_.options.topology, cluster_->network->names());
    }
    std::vector<Task<std::string>> tasks;
    for (NodeId node = 0; node < environment.size(); ++node) {
      tasks.push_back(initialize(cluster_, node, kInitPatience));
    }
    const std::vector<std::string> faults = co_await all_of(std::move(tasks));
    const auto fault = std::ranges::find_if(faults, [](const auto& one) { return !one.empty(); });
    Result<void> done;
    if (fault == faults.end()) co_return done;
    co_await sleep_until(environment.clock(), environment.clock().now() + kDeathNotice);
    if (auto death = early_death(environment, "maelstrom")) co_return std::move(*death);
    std::string text = *fault;
    for (const std::string& what : cluster_->network->complaints()) text += "\n  " + what;
    const auto node = static_cast<NodeId>(fault - faults.begin());
    co_return Error{text + "\n  " + end_of_log(environment, node)};
  }

  NodeLinks::Listener listener(const asio::any_io_executor& executor) {
    return {
        [this, executor](NodeId node) { join(executor, node); },
        [this](NodeId node, std::string_view line) { cluster_->network->take_line(node, line); },
        [this](NodeId node) { leave(node); }};
  }

  // A node that is started again gets init again. On a busy machine its program may take long to
  // start. As at its first start, no request of a client reaches it before it has answered.
  void join(const asio::any_io_executor& executor, NodeId node) {
    using Held = std::optional<std::vector<std::string>>;
    cluster_->network->note_start(node);
    const auto held = std::make_shared<Held>();
    cluster_->network->add(cluster_->network->name_of(node),
                           [this, node, held](const Message& message) {
                             std::string line = line_with_id(message, delivered_++);
                             if (*held && message.src.starts_with('c') && !is_setup(message)) {
                               (*held)->push_back(std::move(line));
                             } else {
                               links_->send(node, line);
                             }
                           });
    if (!is_up_) return;
    held->emplace();
    asio::co_spawn(
        executor, initialize(cluster_, node, kStartPatience),
        [this, node, life = std::weak_ptr(held)](const std::exception_ptr&, const std::string&) {
          const auto lines = life.lock();
          if (!lines) return;
          for (const std::string& line : **lines) links_->send(node, line);
          lines->reset();
        });
  }

  void leave(NodeId node) {
    cluster_->network->remove(cluster_->network->name_of(node));
    const auto waiting = cluster_->initializing.find(node);
    if (waiting != cluster_->initializing.end()) waiting->second->give_up();
  }

  const TargetOptions options_;
  const std::shared_ptr<Cluster> cluster_ = std::make_shared<Cluster>();
  std::unique_ptr<NodeLinks> links_;
  const std::shared_ptr<Offsets> last_offsets_ = std::make_shared<Offsets>();
  std::int64_t delivered_ = 0;  // messages, to all nodes
  bool is_up_ = false;
};

}  // namespace

std::unique_ptr<Target> make_target(TargetOptions options) {
  return std::make_unique<MaelstromTarget>(std::move(options));
}

std::unique_ptr<Environment> enclose(std::unique_ptr<Environment> environment, Target& target) {
  auto network = dynamic_cast<MaelstromTarget&>(target).make_network(*environment);
  return std::make_unique<EnclosedEnvironment>(std::move(environment), std::move(network));
}

}  // namespace faultline::maelstrom
