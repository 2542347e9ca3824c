#include "harness/api/driver.hpp"

#include <fmt/format.h>

#include "harness/api/compare/comparer.hpp"
#include "harness/api/draw/arguments.hpp"
#include "harness/api/draw/call_mix.hpp"
#include "harness/api/draw/latest_writes.hpp"
#include "harness/api/names.hpp"
#include "harness/api/twin/twin.hpp"
#include "harness/api/twin/twin_client.hpp"
#include "harness/core/op_error.hpp"
#include "harness/core/tools/closest_name.hpp"
#include "harness/generators/generators.hpp"

namespace faultline::api {
namespace {

Op completion_with(const Op& op, const Call& call, const Reply& reply) {
  if (reply.kind == Reply::Kind::done) return completion(op, OpType::ok);
  if (reply.kind == Reply::Kind::refused) return completion(op, OpType::fail, kRefusedCall);
  return completion(op, call.is_read ? OpType::fail : reply.type(), foreign_error(reply.status));
}

class Driver final : public ApiDriver {
 public:
  Driver(DriverSetup setup, Environment& environment, Target& target)
      : setup_(std::move(setup)),
        comparer_(setup_, environment, target, connections_, mix_.memory(), answers_),
        twin_(setup_, environment, target, connections_) {}

  std::unique_ptr<Client> connect(NodeId node) override {
    return std::make_unique<CallingClient>(*this, node);
  }

  void see(const Op& event) override {
    if (event.key.is_text()) return;  // A twin draws no calls, and compares nothing.
    if (!event.is_nemesis() && CallOp::of(event).value_or(CallOp()).label != kUnusedLabel) {
      mix_.see(event);
      latest_.see(event);
    }
    comparer_.see(event);
  }

  std::string objection(const Op& op) const override {
    if (op.f == kCompareAnswers) return comparer_.objection(occasion_of(op));
    const std::optional<CallOp> call = CallOp::of(op);
    if (!call) return op.f == f::kRead ? "" : "expected the name of a call";
    const Call* const known = api_.find(call->name);
    std::vector<std::string> names;
    const auto lacks = [&](const std::string& what, const std::string& name) {
      const std::string meant = closest_name(name, names);
      return fmt::format("{} '{}'; {}", what, name,
                         meant.empty() ? fmt::format("there are: {}", fmt::join(names, ", "))
                                       : fmt::format("did you mean '{}'?", meant));
    };
    if (known == nullptr) {
      for (const Call& other : api_.calls) names.push_back(other.name);
      return lacks("the API has no call", call->name);
    }
    const Shape& shape = api_.shapes[known->arguments];
    for (const Shape::Member& member : shape.members) names.push_back(member.name);
    for (const auto& [name, value] : call->arguments.items()) {
      if (shape.kind == Shape::Kind::record && std::ranges::count(names, name) == 0)
        return lacks(call->name + " has no argument", name);
    }
    for (const HttpRoute::Parameter& one : known->route.parameters) {
      if (one.in == HttpRoute::Parameter::In::path && !call->arguments.contains(one.argument))
        return fmt::format("{} needs the argument '{}'", call->name, one.argument);
    }
    return "";
  }

  Task<Op> compare(Op op) override { return comparer_.compare(std::move(op)); }

  std::vector<Op> reads_of_latest_writes(Rng& rng) override {
    return latest_.choose_reads(mix_.memory(), rng);
  }

  Gen last_comparisons() override {
    gen::Gens phases;
    // This comes first, since a restart may cure such a call.
    const bool retries = comparer_.has_failing_calls();
    if (retries)
      phases.push_back(gen::nemesis(gen::once(invocation(kCompareAnswers, kErrorsOccasion))));
    if (retries || comparer_.needs_barrier()) {
      const Gen writes = gen::numbered(
          [this](const Context& context, std::int64_t) { return mix_.draw_write(context.rng()); });
      phases.push_back(gen::time_limit(
          setup_.recovery_bound, gen::clients(gen::until_ok(gen::delay(kSecond / 10, writes)))));
    }
    for (const char* const occasion : {"nodes", "leaders", "restart", "snapshot"}) {
      if (comparer_.objection(occasion).empty())
        phases.push_back(gen::nemesis(gen::once(invocation(kCompareAnswers, occasion))));
      if (!setup_.ends_with_all) break;
    }
    return gen::phases(std::move(phases));
  }

 private:
  class CallingClient final : public Client {
   public:
    CallingClient(Driver& driver, NodeId node) : driver_(driver), node_(node) {}
    Task<Op> invoke(Op op) override {
      return op.value.is_nothing() ? driver_.probe(node_, op) : driver_.call(node_, op);
    }

   private:
    Driver& driver_;
    const NodeId node_;
  };

  // A read that names no call asks whether the node serves. The reads take turns at that.
  Task<Op> probe(NodeId node, Op op) {
    const Call* call = nullptr;
    const auto always_ends = [](const Call& one) {
      return one.is_read && !one.may_wait && !one.returns_stream;
    };
    const bool takes_streams = std::ranges::none_of(api_.calls, always_ends);
    while (call == nullptr || !call->is_read || call->may_wait ||
           (call->returns_stream && !takes_streams))
      call = &api_.calls[probes_++ % api_.calls.size()];
    Rng rng(probes_);
    const Json arguments =
        resolved(draw_arguments(api_, *call, Memory(), rng, Optionals::none), {}).value();
    const Reply reply = co_await connections_.send(node, *call, arguments, setup_.timeout);
    const bool serves = reply.is_answer() || reply.status == kLoginRefused;
    co_return serves ? completion(op, OpType::ok) : completion_with(op, *call, reply);
  }

  Task<Op> call(NodeId node, Op op) {
    std::optional<CallOp> sent = CallOp::of(op);
    const Call* const call = sent ? api_.find(sent->name) : nullptr;
    if (call == nullptr) throw UntrustedClient(objection(op));
    if (op.key == Value(kUpsetKey)) co_await twin_.upset();
    const std::optional<Json> arguments = resolved(sent->arguments, answers_);
    if (!arguments) co_return completion(op, OpType::fail, Symbol::of("unresolved-reference"));
    const Request request{call, *arguments, sent->arguments};
    const bool was_healed = setup_.is_healed();
    Task<Reply> sending = op.key.is_text()
                              ? twin_.send(*call, *arguments, op.key == Value(kFollowerKey))
                              : connections_.send(node, *call, *arguments, setup_.timeout);
    const Reply reply = co_await std::move(sending);
    comparer_.see_reply(node, request, reply, was_healed && setup_.is_healed());
    const CallOp answered{call->name,   *arguments, sent->label,
                          reply.status, reply.body, passed_headers(*call, reply)};
    answers_.erase(sent->label);
    if (reply.kind == Reply::Kind::done) add_answer(answered, answers_);
    Op done = completion_with(op, *call, reply);
    done.value = answered.value();
    co_return done;
  }

  const DriverSetup setup_;
  const TestedApi& api_ = *setup_.api;
  Connections connections_{api_, setup_.make_transport};
  CallMix mix_{setup_.api, std::nullopt};  // It also sees the calls that a schedule makes.
  LabelledAnswers answers_;
  LatestWrites latest_{api_, setup_.takes_all_reads};
  Comparer comparer_;
  TwinClient twin_;
  std::size_t probes_ = 0;
};

}  // namespace

std::unique_ptr<ApiDriver> make_driver(DriverSetup setup, Environment& environment,
                                       Target& target) {
  return std::make_unique<Driver>(std::move(setup), environment, target);
}

}  // namespace faultline::api
