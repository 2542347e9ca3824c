#include "nemeses/clock.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <set>
#include <sstream>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "harness/core/faults/functions.hpp"
#include "nemeses/grudge.hpp"

namespace faultline {
namespace {

constexpr int kGood = 1000;  // permille
constexpr int kSlowest = 500;
constexpr int kFastest = 2000;

constexpr int kFurthestStep = 24 * 3600 * 1000;  // ms

// What becomes of a node's clock: it goes at a speed, or it jumps.
struct Setting {
  std::string node;  // its name, or kLeader
  bool is_step = false;
  int amount = kGood;  // permille, or milliseconds
};
using Settings = std::vector<Setting>;

std::string describe(const Settings& settings) {
  std::string text;
  for (const Setting& setting : settings) {
    if (!text.empty()) text += ' ';
    text += setting.is_step ? fmt::format("{}={:+}ms", setting.node, setting.amount)
                            : fmt::format("{}={}", setting.node, setting.amount);
  }
  return text;
}

// Throws if describe() did not write it: the op was made by hand.
Setting parse_setting(std::string_view word) {
  const auto equals = std::min(word.find('='), word.size() - 1);
  std::string_view amount = word.substr(equals + 1);
  Setting setting{std::string(word.substr(0, equals)), false, 0};
  setting.is_step = amount.starts_with('+') || amount.starts_with('-');
  if (amount.starts_with('+')) amount.remove_prefix(1);
  const char* const end = amount.data() + amount.size();
  const auto read = std::from_chars(amount.data(), end, setting.amount);
  const std::string_view rest(read.ptr, static_cast<std::size_t>(end - read.ptr));
  const bool is_good =
      setting.is_step ? rest == "ms" && std::abs(setting.amount) <= kFurthestStep
                      : rest.empty() && setting.amount >= kSlowest && setting.amount <= kFastest;
  if (read.ec == std::errc() && is_good) return setting;
  throw std::runtime_error(fmt::format(
      "'{}' is not the speed of a clock: expected one as in n1=500, from 500 to 2000, or a "
      "step as in n1=-500ms, of a day at most",
      word));
}

Settings parse_settings(const std::string& text) {
  Settings settings;
  std::istringstream words(text);
  for (std::string word; words >> word;) settings.push_back(parse_setting(word));
  if (settings.empty())
    throw std::runtime_error("'' is not the speed of a clock: expected one or more");
  return settings;
}

// A little wrong, as some clocks are, or as wrong as can be.
int draw_permille(Rng& rng) {
  constexpr std::array<int, 8> kSteps{kSlowest, 600, 800, 950, 1050, 1250, 1600, kFastest};
  return kSteps[rng.below(kSteps.size())];
}

// As far as a time service that begins anew, or an operator, may set a clock.
int draw_step_ms(Rng& rng) {
  constexpr std::array<int, 6> kSteps{50, 500, 2'000, 10'000, 60'000, 300'000};
  const int step = kSteps[rng.below(kSteps.size())];
  return rng.chance(1, 2) ? step : -step;
}

class Clocks final : public Nemesis {
 public:
  explicit Clocks(const NemesisContext& context) : context_(context) {}

  std::vector<Symbol> functions() const override { return {kSkewClock, kRestoreClock}; }

  std::optional<Op> propose(Rng& rng) const override {
    if (!wrong_.empty() && rng.chance(1, 2)) return invocation(kRestoreClock);
    return invocation(kSkewClock, Value(describe(draw_settings(rng))));
  }

  Task<Op> invoke(Op op) override {
    Op done = completion(op, OpType::info);
    if (op.f == kRestoreClock) {
      const Settings steps = restore();
      if (!steps.empty()) done.value = Value(describe(steps));
      co_return done;
    }
    Settings settings = parse_settings(names_in(op));
    if (!co_await find_leader(settings)) {
      done.error = Symbol::of("no leader known");
      co_return done;
    }
    std::vector<NodeId> nodes;
    for (const Setting& setting : settings) nodes.push_back(node_of(setting));
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      wrong_.insert(nodes[i]);  // even if setting it fails half-way
      if (settings[i].is_step) {
        power().step(nodes[i], settings[i].amount * kMillisecond);
      } else {
        power().set_rate(nodes[i], settings[i].amount);
      }
    }
    done.value = Value(describe(settings));
    co_return done;
  }

  std::string objection(const Op& op) const override {
    if (op.f != kSkewClock) return "";
    try {
      for (const Setting& setting : parse_settings(names_in(op))) {
        if (setting.node != kLeader) (void)node_of(setting);
      }
    } catch (const std::runtime_error& mistake) {
      return mistake.what();
    }
    return "";
  }

  std::vector<Op> healing() const override {
    if (wrong_.empty()) return {};
    return {invocation(kRestoreClock)};
  }

 private:
  ClockPower& power() const { return *context_.environment->powers().clocks; }

  // All clocks go well again, and the time of day is set right, as a time service does: returns how
  // far they jumped.
  Settings restore() {
    Settings steps;
    for (const NodeId node : std::exchange(wrong_, {})) {
      power().set_rate(node, kGood);
      if (!power().has_time_of_day()) continue;
      const Duration ahead = power().ahead(node);
      power().step(node, -ahead);
      steps.push_back({node_name(node), true, static_cast<int>(-ahead / kMillisecond)});
    }
    return steps;
  }

  // A lease is broken by a leader whose clock is slower than those of the others: the leader is
  // worth as much attention as anybody else.
  Settings draw_settings(Rng& rng) const {
    const bool steps = power().has_time_of_day() && rng.chance(1, 2);
    const auto draw = [&] { return steps ? draw_step_ms(rng) : draw_permille(rng); };
    if (rng.chance(1, 2)) {
      std::string node = leader_or_any(context_, rng);
      return {{std::move(node), steps, draw()}};
    }
    Nodes nodes = context_.victims();
    const int size = static_cast<int>(nodes.size());
    rng.shuffle(nodes);
    const bool each_its_own = rng.chance(1, 3);
    if (!each_its_own) nodes.resize(static_cast<std::size_t>(draw_count(rng, size)));
    std::sort(nodes.begin(), nodes.end());
    const int common = draw();
    Settings settings;
    for (const NodeId node : nodes) {
      settings.push_back({node_name(node), steps, each_its_own ? draw() : common});
    }
    return settings;
  }

  static int draw_count(Rng& rng, int size) {
    switch (rng.below(3)) {
      case 0: return 1;
      case 1: return std::max(1, size - majority(size));
      default: return majority(size);
    }
  }

  // Puts the leader's name where it is meant. False: it is, but nobody is known to lead.
  Task<bool> find_leader(Settings& settings) const {
    for (Setting& setting : settings) {
      if (setting.node != kLeader) continue;
      const auto leader = co_await node_meant(context_, kLeader);
      if (!leader) co_return false;
      setting.node = node_name(*leader);
    }
    co_return true;
  }

  NodeId node_of(const Setting& setting) const {
    const auto node = parse_nodes(setting.node, context_.environment->size());
    if (!node) throw std::runtime_error(node.error().message);
    if (node->size() != 1) throw std::runtime_error("the speed of a clock names no node");
    if (setting.is_step && !power().has_time_of_day()) {
      throw std::runtime_error("nodes here have no time of day: their clocks cannot jump");
    }
    return node->front();
  }

  NemesisContext context_;
  std::set<NodeId> wrong_;  // whose clocks are not good
};

}  // namespace

Result<std::unique_ptr<Nemesis>> make_clock(const NemesisContext& context) {
  if (context.environment->powers().clocks == nullptr) {
    return Error{
        "clock: this environment cannot change clocks; --env virtual can, for any program"};
  }
  return std::unique_ptr<Nemesis>(std::make_unique<Clocks>(context));
}

}  // namespace faultline
