#include "harness/environments/sim/sim_environment.hpp"

#include <fmt/format.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <exception>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "harness/core/tools/environment_switch.hpp"

namespace faultline::sim {
namespace {

// As Linux's TCP: first after 200 ms, then twice as long each time. Three times, here.
constexpr Duration kFirstPatience = 200 * kMillisecond;
constexpr Duration kLastPatience = 4 * kFirstPatience;

}  // namespace

SimEnvironment::SimEnvironment(int nodes, const LinkBehaviour& behaviour, const Rng& rng,
                               bool trace, bool witness)
    : io_(BOOST_ASIO_CONCURRENCY_HINT_UNSAFE),
      rng_(rng),
      wants_trace_(trace),
      // tests/bench/explanations.py asks for this.
      witness_(nodes, is_switched_on("FAULTLINE_PRINT_BREACHES") ? &clock_ : nullptr),
      network_(nodes, behaviour, rng.split("network")),
      points_(std::make_unique<Points>(clock_)) {
  Outlet& outlet = *this;
  for (NodeId id = 0; id < nodes; ++id) {
    const Rng node_rng = rng.split(node_name(id));
    nodes_.push_back(std::make_unique<HostedNode>(id, clock_, outlet, node_rng));
    if (witness) nodes_.back()->claim_to(&witness_);
  }
  lives_.resize(nodes_.size(), 0);
  taken_.resize(nodes_.size(), 0);
}

// Coroutines still waiting live in the callbacks: end them while everything they use exists.
SimEnvironment::~SimEnvironment() {
  clock_.clear();
  waiting_.clear();
  points_.reset();
}

void SimEnvironment::count_points() {
  for (const auto& node : nodes_) node->count_in(points_.get());
}

Result<void> SimEnvironment::prepare(const std::string& directory) {
  if (!wants_trace_) return {};
  auto trace = Trace::create(directory + "/" + kTraceFile, clock_, size());
  if (!trace) return trace.error();
  trace_ = std::move(*trace);
  for (const auto& node : nodes_) node->trace_to(trace_.get());
  return {};
}

void SimEnvironment::reseed(std::uint64_t seed) {
  rng_ = Rng(seed).split("reseeded");
  network_.renew_chance(rng_.split("network"));
  for (NodeId id = 0; id < size(); ++id) at(id).draw_from(rng_.split(node_name(id)));
}

void SimEnvironment::run(Task<> main) {
  io_.restart();  // an earlier run() has left it stopped
  const auto work = asio::make_work_guard(io_);
  bool done = false;
  std::exception_ptr failure;
  asio::co_spawn(io_, std::move(main), [&](std::exception_ptr e) {
    done = true;
    failure = std::move(e);
  });
  io_.poll();
  while (!done) {
    if (!clock_.run_next()) throw std::logic_error("the simulation waits for nothing: deadlock");
    io_.poll();
  }
  if (failure) std::rethrow_exception(failure);
  if (!trace_) return;
  const Result<void> traced = trace_->finish();
  if (!traced) {
    throw std::system_error(std::make_error_code(std::errc::io_error), traced.error().message);
  }
}

std::vector<std::string> SimEnvironment::node_log(NodeId node) {
  return at(node).log();
}

std::vector<LogLine> SimEnvironment::take_log_lines() {
  std::vector<LogLine> lines;
  for (NodeId node = 0; node < size(); ++node) {
    std::size_t& taken = taken_[static_cast<std::size_t>(node)];
    const std::vector<std::string>& log = at(node).log();
    for (; taken < log.size(); ++taken) lines.push_back({node, log[taken]});
  }
  return lines;
}

Result<void> SimEnvironment::install(HostedProgram program) {
  factories_.assign(nodes_.size(), program.factory);
  for (NodeId id = 0; id < size(); ++id) start(id);
  return {};
}

Result<void> SimEnvironment::replace(NodeId node, const HostedProgram& program) {
  factories_[static_cast<std::size_t>(node)] = program.factory;
  start(node);
  return {};
}

bool SimEnvironment::start(NodeId node) {
  if (at(node).is_up()) return false;
  const auto life = static_cast<std::uint64_t>(lives_[static_cast<std::size_t>(node)]++);
  const Rng program_rng = rng_.split("program").split(static_cast<std::uint64_t>(node)).split(life);
  if (check_) check_->see_start(node);
  at(node).start(factories_[static_cast<std::size_t>(node)](node, size(), program_rng));
  return true;
}

bool SimEnvironment::kill(NodeId node) {
  if (!at(node).is_up()) return false;
  at(node).kill();
  reset_connections(node);
  return true;
}

bool SimEnvironment::kill_processes(NodeId node) {
  if (!at(node).is_up()) return false;
  at(node).kill_program();
  reset_connections(node);
  return true;
}

void SimEnvironment::reset_connections(NodeId node) {
  for (const auto& [id, waiting] : waiting_) {
    if (waiting.node == node) reset_connection(node, id);
  }
}

// The client learns that no answer will come.
void SimEnvironment::reset_connection(NodeId node, RequestId request) {
  carry(node, kClients, 0, "reset", request, [this, request] {
    answer(request, {Answer::Kind::timeout, {}});
  });
}

Task<std::optional<NodeStatus>> SimEnvironment::status(NodeId node) {
  if (!at(node).is_running()) co_return std::nullopt;
  co_return at(node).program()->status();
}

// As if each were asked, but without a coroutine for each: this is asked every few milliseconds.
Task<std::vector<std::optional<NodeStatus>>> SimEnvironment::statuses(int count) {
  std::vector<std::optional<NodeStatus>> all(static_cast<std::size_t>(count));
  for (NodeId node = 0; node < count; ++node) {
    if (!at(node).is_running()) continue;
    all[static_cast<std::size_t>(node)] = at(node).program()->status();
  }
  co_return all;
}

Trace::MessageId SimEnvironment::trace_sent(NodeId from, NodeId to, const Bytes& message) {
  if (!trace_) return 0;
  ProtocolMessage neutral;
  at(from).program()->read_message(message, neutral);
  trace_->says(from, neutral);
  return trace_->sent(from, to, at(from).program()->describe(message));
}

void SimEnvironment::trace_lost(Trace::MessageId message, std::string_view why) {
  if (trace_) trace_->lost(message, why);
}

void SimEnvironment::trace_arrived(Trace::MessageId message) {
  if (trace_) trace_->arrived(message);
}

// A reply answers the message that its sender is handling, as it would on a connection.
MessagePtr SimEnvironment::read_message(NodeId from, NodeId to, const Bytes& message) {
  if (!check_ && !filter_) return nullptr;
  auto seen = std::make_shared<SentMessage>();
  at(from).program()->read_message(message, *seen);
  seen->from = from;
  seen->to = to;
  seen->sent = clock_.now();
  const MessagePtr& request = at(from).handled();
  if (is_reply(seen->kind) && request && request->from == to) {
    seen->request = request;
    seen->kind = reply_to(request->kind);
  }
  if (check_) check_->see_sent(seen);
  return seen;
}

void SimEnvironment::send_after(Duration held_back, NodeId from, NodeId to, Bytes message) {
  const Trace::MessageId traced = trace_sent(from, to, message);
  const MessagePtr seen = read_message(from, to, message);
  const Network::Delays delays = network_.delays(from, to, clock_.now(), message.size());
  const std::uint64_t number = network_.messages();
  if (delays.empty()) trace_lost(traced, "lost on its way");
  for (std::size_t i = 0; i < delays.size(); ++i) {
    const bool is_last = i + 1 == delays.size();
    Flight copy{from, to, number, traced, is_last ? std::exchange(message, {}) : message, seen};
    clock_.call_at(clock_.now() + held_back + delays[i],
                   [this, copy = std::move(copy)]() mutable { deliver(std::move(copy)); });
  }
}

void SimEnvironment::mistreat(NodeId from, Effects::Effect effect, const Strike& strike) {
  const bool is_lost = strike.fault.effect == Effect::reset;
  if (auto* const sent = std::get_if<Effects::Send>(&effect)) {
    if (is_lost) return trace_lost(trace_sent(from, sent->to, sent->message), "lost on its way");
    return send_after(strike.delay, from, sent->to, std::move(sent->message));
  }
  Effects::Reply& replied = std::get<Effects::Reply>(effect);
  if (is_lost) return reset_connection(from, replied.request);
  clock_.call_at(clock_.now() + strike.delay, [this, from, held = std::move(replied)]() mutable {
    reply(from, held.request, std::move(held.answer));
  });
}

void SimEnvironment::deliver(Flight flight) {
  const bool can_arrive =
      !network_.drops(flight.from, flight.to, flight.number) && at(flight.to).is_up();
  if (!filter_ || !can_arrive) return hand_over(std::move(flight));
  std::vector<std::string> kinds{kind_of_message(*at(flight.to).program(), flight.bytes)};
  if (flight.seen->kind != MessageKind::other) {
    add_kinds(*flight.seen, kinds);
    kinds.push_back(selectable_fields(*flight.seen));
  }
  switch (filter_->decide(kinds, flight.from, flight.to)) {
    case MessageFilter::Action::pass: return hand_over(std::move(flight));
    case MessageFilter::Action::drop: return trace_lost(flight.traced, "a step drops it");
    case MessageFilter::Action::hold: held_.emplace_back(std::move(flight), std::move(kinds));
  }
}

void SimEnvironment::hand_over(Flight flight) {
  if (network_.drops(flight.from, flight.to, flight.number))
    return trace_lost(flight.traced, "the link is cut");
  if (!at(flight.to).is_up()) return trace_lost(flight.traced, "the node is down");
  trace_arrived(flight.traced);
  if (check_) check_->see_arrived(flight.seen);
  at(flight.to).receive(flight.from, std::move(flight.bytes), std::move(flight.seen));
}

void SimEnvironment::set_message_rules(const std::vector<MessageRule>& rules) {
  if (!filter_) return;
  filter_->set_rules(rules);
  for (auto& [flight, kinds] : std::exchange(held_, {})) {
    switch (filter_->reconsider(kinds, flight.from, flight.to)) {
      case MessageFilter::Action::pass:
        clock_.call_at(clock_.now(), [this, freed = std::move(flight)]() mutable {
          hand_over(std::move(freed));
        });
        break;
      case MessageFilter::Action::drop: trace_lost(flight.traced, "a step drops it"); break;
      case MessageFilter::Action::hold: held_.emplace_back(std::move(flight), std::move(kinds));
    }
  }
}

void SimEnvironment::carry(NodeId from, NodeId to, std::size_t bytes, std::string_view what,
                           RequestId request, std::function<void()> arrive) {
  const Trace::MessageId traced =
      trace_ ? trace_->sent(from, to, fmt::format("{} {}", what, request)) : 0;
  transmit({from, to, bytes, std::move(arrive), traced, kFirstPatience});
}

void SimEnvironment::transmit(Crossing crossing) {
  const Time now = clock_.now();
  const auto delay = network_.client_delay(crossing.from, crossing.to, now, crossing.bytes);
  if (!delay) return transmit_again(std::move(crossing));
  clock_.call_at(now + *delay, [this, crossing = std::move(crossing)]() mutable {
    if (network_.is_cut(crossing.from, crossing.to)) return transmit_again(std::move(crossing));
    trace_arrived(crossing.traced);
    crossing.arrive();
  });
}

void SimEnvironment::transmit_again(Crossing crossing) {
  if (crossing.patience > kLastPatience) return trace_lost(crossing.traced, "given up");
  const Time when = clock_.now() + crossing.patience;
  crossing.patience *= 2;
  clock_.call_at(
      when, [this, crossing = std::move(crossing)]() mutable { transmit(std::move(crossing)); });
}

Task<Answer> SimEnvironment::request(NodeId node, Bytes request, Duration timeout) {
  auto start = [this, node, bytes = std::move(request),
                timeout](std::function<void(Answer)> resume) mutable {
    const RequestId id = next_request_++;
    waiting_.emplace(id, Waiting{node, std::move(resume)});
    const std::size_t size = bytes.size();
    carry(kClients, node, size, "request", id,
          [this, id, node, bytes = std::move(bytes)]() mutable {
            if (at(node).is_up()) return at(node).request(id, std::move(bytes));
            carry(node, kClients, 0, "refusal", id, [this, id] {
              answer(id, {Answer::Kind::refused, {}});
            });
          });
    clock_.call_at(clock_.now() + timeout, [this, id] { answer(id, {Answer::Kind::timeout, {}}); });
  };
  Answer result = co_await suspend<Answer>(std::move(start));
  co_return result;
}

void SimEnvironment::reply(NodeId from, RequestId request, Bytes bytes) {
  const std::size_t size = bytes.size();
  carry(from, kClients, size, "answer", request,
        [this, request, bytes = std::move(bytes)]() mutable {
          answer(request, {Answer::Kind::answered, std::move(bytes)});
        });
}

void SimEnvironment::answer(RequestId request, Answer answer) {
  const auto found = waiting_.find(request);
  if (found == waiting_.end()) return;  // answered before, or timed out
  const auto resume = std::move(found->second.resume);
  waiting_.erase(found);
  resume(std::move(answer));
}

}  // namespace faultline::sim
