#include "harness/scenario/random/walk.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/algorithm/string/classification.hpp>
#include <boost/algorithm/string/split.hpp>
#include <cctype>
#include <cmath>
#include <functional>
#include <stdexcept>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/tools/trimmed.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/scenario_reader.hpp"

namespace faultline::scenario {
namespace {

// Each of these faults takes several seconds or thousands of writes, so a walk has it only once.
constexpr std::string_view kLongFaults = "lag stall";

constexpr std::array<std::pair<std::string_view, int>, 16> kAbilities{{
    {"peers", WalkSetup::peers},
    {"leader", WalkSetup::leader},
    {"raft", WalkSetup::raft},
    {"paxos", WalkSetup::paxos},
    {"protocol", WalkSetup::raft | WalkSetup::paxos},
    {"clients", WalkSetup::clients},
    {"crowd", WalkSetup::crowd},
    {"snapshots", WalkSetup::snapshots},
    {"power", WalkSetup::power},
    {"hand-over", WalkSetup::hand_over},
    {"removal", WalkSetup::removal},
    {"preferences", WalkSetup::preferences},
    {"api", WalkSetup::api},
    {"demotion", WalkSetup::demotion},
    {"one-voter", WalkSetup::one_voter},
    {"twin", WalkSetup::twin},
}};
// Walker::holds() works these needs out.
constexpr std::string_view kDerivedNeeds = "first away events";

std::vector<std::string> parts_of(const std::string& text, const char* separator) {
  std::vector<std::string> parts;
  return boost::algorithm::split(parts, text, boost::algorithm::is_any_of(separator));
}

class Walker {
 public:
  Walker(const WalkSetup& setup, Rng rng) : setup_(setup), rng_(rng) {
    static const std::string kUnknown = unknown_name_in(walk_rules());
    if (!kUnknown.empty()) throw std::logic_error("the grammar of walks lacks " + kUnknown);
  }

  Scenario walk() {
    std::vector<std::string> untried = setup_.nemeses;
    std::erase(untried, "none");
    if (meanings_of("hold").empty()) std::erase(untried, "hold");
    rng_.shuffle(untried);
    // A search may cut a walk short, and only few walks have `lag`. The last one is used first.
    std::ranges::stable_partition(untried, [](const auto& one) { return one != "lag"; });
    std::vector<std::string> nemeses;  // It has each one once for each of its rules.
    for (const std::string& name : untried) {
      if (!is_among(name, kLongFaults))
        nemeses.insert(nemeses.end(), std::max<std::size_t>(meanings_of(name).size(), 1), name);
    }
    if (!holds("clients")) untried.clear();  // A timed run has single faults, too.
    const bool has_unfit_faults = !untried.empty() && meanings_of("EPISODES").empty();
    if (holds("twin") && !has_unfit_faults) return walk_with_twin();
    add("<BEGIN>");
    if (setup_.has_many_keys) add("<BULK>");
    for (int round = 0; round < setup_.rounds; ++round) {
      if (setup_.has_idle_minutes && round == setup_.rounds / 2) add("<IDLE>");
      if (holds("api") && round % 2 == 0) {
        add("<ANSWERS>");
        continue;
      }
      if (!meanings_of("TERM").empty() && rng_.chance(1, 2)) {
        add("<TERM>");
        continue;
      }
      add("<BEFORE>");
      if (!untried.empty()) {
        add_fault(untried.back());
        untried.pop_back();
      } else if (!nemeses.empty()) {
        add_fault(rng_.pick(nemeses));
      }
      add("<AFTER>");
      is_first_round_ = false;
    }
    return scenario(fmt::format("A walk of {} rounds", setup_.rounds));
  }

  Scenario failover() {
    if (meanings_of("AWAY").empty()) return {};
    add("<FAILOVER>");
    return scenario("");
  }

 private:
  Scenario walk_with_twin() {
    add("writes: 10..40;");
    std::vector<std::string> kinds = meanings_of("EPISODES");
    rng_.shuffle(kinds);
    // A race needs two particular calls, so it takes many tries. A fault comes first, since a
    // budget may end the walk early.
    for (std::size_t round = 0; std::cmp_less(round, setup_.rounds); ++round)
      add(round % 2 == 1 || kinds.empty() ? "<RACES>" : kinds[round / 2 % kinds.size()]);
    add("compare: twin;");
    return scenario(fmt::format("A walk of {} rounds with a twin", setup_.rounds));
  }

  bool holds(const std::string& need) const {
    if (need.starts_with('!')) return !holds(need.substr(1));
    if (need == "first") return is_first_round_;
    if (need == "away") return !meanings_of("AWAY").empty();
    if (need == "events") return holds("protocol") && holds("message");
    for (const auto& [name, abilities] : kAbilities) {
      if (name == need) return (setup_.abilities & abilities) != 0;
    }
    return std::ranges::count(setup_.nemeses, need) > 0;
  }

  std::vector<std::string> meanings_of(const std::string& symbol) const {
    std::vector<std::string> all;
    for (const WalkRule& rule : walk_rules()) {
      if (rule.symbol == symbol &&
          std::ranges::all_of(words_of(rule.needs), std::bind_front(&Walker::holds, this)))
        all.emplace_back(rule.text);
    }
    return all;
  }

  std::string draw(const std::string& inner) {
    if (inner.find('|') != std::string::npos) return rng_.pick(parts_of(inner, "|"));
    if (std::isdigit(static_cast<unsigned char>(inner.front())) != 0) {
      const double elections = std::stod(inner.substr(0, inner.size() - 1));
      return fmt::format("{}ms", std::lround(elections * to_seconds(setup_.election) * 1000));
    }
    const std::vector<std::string> meanings = meanings_of(inner);
    return meanings.empty() ? "" : rng_.pick(meanings);
  }

  // It replaces the innermost brackets first.
  void add(std::string text) {
    for (std::size_t end = 0; (end = text.find('>')) != std::string::npos;) {
      const std::size_t begin = text.rfind('<', end);
      text.replace(begin, end - begin + 1, draw(text.substr(begin + 1, end - begin - 1)));
    }
    for (const std::string& step : parts_of(text, ";")) {
      if (!trimmed(step).empty()) steps_ += fmt::format("- {}\n", trimmed(step));
    }
  }

  // A target's own fault may have any name, so that must not be read as a rule.
  void add_fault(const std::string& nemesis) {
    const bool has_rules = std::islower(static_cast<unsigned char>(nemesis.front())) != 0 &&
                           !meanings_of(nemesis).empty();
    if (has_rules) return add("<" + nemesis + ">");
    steps_ += "- " + to_string(Step{Verb::nemesis, {{"kind", nemesis}}}) + "\n";
  }

  Scenario scenario(std::string about) const {
    Scenario all = require<std::logic_error>(read_scenario("steps:\n" + steps_));
    all.about = std::move(about);
    all.is_lenient = true;
    if (holds("power")) all.needs = {"power-failures"};
    return all;
  }

  const WalkSetup& setup_;
  Rng rng_;
  std::string steps_;
  bool is_first_round_ = true;
};

}  // namespace

std::string unknown_name_in(std::span<const WalkRule> rules) {
  for (const WalkRule& rule : rules) {
    for (std::size_t at = rule.text.find('<'); at != std::string_view::npos;
         at = rule.text.find('<', at + 1)) {
      const std::string_view inner = rule.text.substr(at + 1, rule.text.find('>', at) - at - 1);
      const bool is_symbol = inner.find_first_of("<|0123456789") == std::string_view::npos;
      if (is_symbol && std::ranges::count(rules, inner, &WalkRule::symbol) == 0)
        return std::string(inner);
    }
    for (const std::string& word : words_of(rule.needs)) {
      std::string need = word.substr(word.starts_with('!') ? 1 : 0);
      const auto names_it = [&need](const auto& ability) { return ability.first == need; };
      if (!is_among(need, kDerivedNeeds) && std::ranges::none_of(kAbilities, names_it) &&
          std::ranges::count(fault_kinds(), need, &FaultKind::name) == 0)
        return need;
    }
  }
  return "";
}

Scenario draw_walk(const WalkSetup& setup, Rng rng) {
  return Walker(setup, rng).walk();
}

Scenario draw_failover(const WalkSetup& setup, Rng rng) {
  return Walker(setup, rng).failover();
}

}  // namespace faultline::scenario
