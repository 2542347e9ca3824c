#include "nemeses/packet.hpp"

#include <algorithm>
#include <array>
#include <stdexcept>

#include "harness/core/faults/functions.hpp"
#include "nemeses/aim.hpp"

namespace faultline {
namespace {

constexpr std::array<Shape, 8> kAnyLinks{{{"all", all_links},
                                          {"one", isolate_one},
                                          {"one-out", links_out},
                                          {"one-in", links_in},
                                          {"link", single_link},
                                          {"halves", halves},
                                          {"one-way", one_way},
                                          {"clients", clients_of_one}}};
constexpr std::array<Shape, 4> kLeadersLinks{{{kLeader, isolate_one},
                                              {"leader-out", links_out},
                                              {"leader-in", links_in},
                                              {"leader-clients", clients_of_one}}};

// One of `steps`, and up to half of it more: every order of magnitude is as likely.
template <std::size_t kSize>
std::int64_t draw_about(Rng& rng, const std::array<std::int64_t, kSize>& steps) {
  const std::int64_t step = steps[rng.below(kSize)];
  return rng.between(step, step + step / 2);
}

Duration draw_milliseconds(Rng& rng) {
  // From what hardly slows anything down to round trips longer than an election time-out.
  constexpr std::array<std::int64_t, 6> kSteps{3, 15, 50, 120, 250, 500};
  return draw_about(rng, kSteps) * kMillisecond;
}

int draw_percent(Rng& rng, int most) {
  constexpr std::array<std::int64_t, 6> kSteps{1, 4, 12, 30, 60, 90};
  return std::min(100 * static_cast<int>(draw_about(rng, kSteps)), 100 * most);
}

void add_delay(Rng& rng, LinkFault& fault) {
  fault.delay = draw_milliseconds(rng);
}

void add_jitter(Rng& rng, LinkFault& fault) {
  fault.jitter = draw_milliseconds(rng);
  fault.spread = static_cast<LinkFault::Spread>(rng.below(3));
  if (fault.spread != LinkFault::Spread::pareto) fault.delay = std::max(fault.delay, fault.jitter);
}

void add_loss(Rng& rng, LinkFault& fault) {
  fault.loss_chance = draw_percent(rng, 95);
}

void add_duplicate(Rng& rng, LinkFault& fault) {
  fault.duplicate_chance = draw_percent(rng, 90);
}

// To overtake, something must wait.
void add_reorder(Rng& rng, LinkFault& fault) {
  fault.reorder_chance = draw_percent(rng, 60);
  if (fault.delay == 0) add_delay(rng, fault);
}

void add_corrupt(Rng& rng, LinkFault& fault) {
  fault.corrupt_chance = draw_percent(rng, 60);
}

// Heartbeats alone need some kB/s.
void add_rate(Rng& rng, LinkFault& fault) {
  constexpr std::array<std::int64_t, 5> kSteps{2, 8, 30, 120, 500};
  fault.rate = draw_about(rng, kSteps) * 1'000;
}

// Unequal delays, and nobody who puts things in order again.
void add_disorder(Rng& rng, LinkFault& fault) {
  if (fault.jitter == 0) add_jitter(rng, fault);
  fault.fifo = false;
}

// So long that there is an election meanwhile, or a lease runs out; not so long that programs give
// up their connections, as many do after 5 s.
LinkFault draw_hold(Rng& rng) {
  LinkFault fault;
  fault.hold = rng.between(10, 45) * 100 * kMillisecond;
  return fault;
}

using Behaviour = void (*)(Rng& rng, LinkFault& fault);

class Packet final : public Nemesis {
 public:
  explicit Packet(const NemesisContext& context)
      : network_(*context.environment->powers().network),
        aim_(context, kAnyLinks, kLeadersLinks),
        impaired_(context.impaired),
        holds_(context.is_slow) {}

  std::vector<Symbol> functions() const override { return {kStartPacket, kStopPacket}; }

  std::optional<Op> propose(Rng& rng) const override {
    if (active_) return invocation(kStopPacket);
    const auto aim = aim_.draw(rng);
    if (!aim) return std::nullopt;
    const bool holds = holds_ && rng.chance(1, 2);
    Value::List what{describe(holds ? draw_hold(rng) : draw_link_fault(rng))};
    what.insert(what.end(), aim->begin(), aim->end());
    return invocation(kStartPacket, Value(std::move(what)));
  }

  std::string objection(const Op& op) const override {
    if (op.f == kStopPacket) return {};
    const Value::List what = op.value.items();
    if (what.size() < 2 || !what[0].is_text()) {
      return R"(expected a packet fault and its target, as in ["loss 20%","leader"])";
    }
    const auto fault = parse_link_fault(what[0].text());
    return fault ? aim_.objection(Value::List(what.begin() + 1, what.end()))
                 : fault.error().message;
  }

  Task<Op> invoke(Op op) override {
    Op done = completion(op, OpType::info);
    if (op.f == kStopPacket) {
      impair({});
      active_ = false;
      co_return done;
    }
    if (const std::string why = objection(op); !why.empty()) throw std::runtime_error(why);
    Value::List what = op.value.items();
    const auto fault = parse_link_fault(what[0].text());
    Value::List drawn(what.begin() + 1, what.end());
    const auto aim = co_await aim_.settle(std::move(drawn));
    if (!aim) {
      done.error = Symbol::of("no leader known");
      co_return done;
    }
    const Links links = aim_.links(*aim);
    active_ = true;  // even if impairing fails half-way
    impair({links, *fault});
    what.resize(1);
    what.insert(what.end(), aim->begin(), aim->end());
    done.value = Value(std::move(what));
    co_return done;
  }

  std::vector<Op> healing() const override {
    if (!active_) return {};
    return {invocation(kStopPacket)};
  }

 private:
  void impair(Impairment impairment) {
    *impaired_ = std::move(impairment);
    network_.impair(impaired_->links, impaired_->fault);
  }

  NetworkPower& network_;
  Aim aim_;
  const std::shared_ptr<Impairment> impaired_;
  const bool holds_;
  bool active_ = false;
};

}  // namespace

LinkFault draw_link_fault(Rng& rng) {
  std::vector<Behaviour> behaviours{add_delay,   add_jitter,  add_loss, add_duplicate,
                                    add_reorder, add_corrupt, add_rate, add_disorder};
  rng.shuffle(behaviours);
  constexpr std::array<std::uint32_t, 3> kCounts{2, 1, 1};  // one behaviour, two, three
  behaviours.resize(1 + rng.weighted(kCounts));
  LinkFault fault;
  for (const Behaviour add : behaviours) add(rng, fault);
  return fault;
}

Result<std::unique_ptr<Nemesis>> make_packet(const NemesisContext& context) {
  NetworkPower* const network = context.environment->powers().network;
  if (network == nullptr) return Error{"packet: this environment cannot control its network"};
  const std::string reason = network->why_no_impairing();
  if (!reason.empty()) return Error{"packet: " + reason};
  return std::unique_ptr<Nemesis>(std::make_unique<Packet>(context));
}

}  // namespace faultline
