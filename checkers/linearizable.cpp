#include "checkers/linearizable.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

#include "checkers/accesses.hpp"
#include "checkers/labels.hpp"
#include "checkers/linearizability/call_reader.hpp"
#include "checkers/linearizability/decide_all.hpp"
#include "checkers/linearizability/shortcuts.hpp"
#include "checkers/other_reasons.hpp"
#include "checkers/outcome.hpp"
#include "harness/core/counterexample_view.hpp"

namespace faultline {
namespace {

constexpr std::size_t kNamedKeys = 10;  // in the text; the facts name all
constexpr std::size_t kManyKeys = 10'000;
constexpr std::size_t kLongKey = 50'000;  // operations

class Linearizable final : public Checker {
 public:
  Linearizable(Model model, Value initial, ModelOptions options, Limits limits, LineNumbers lines)
      : model_(std::move(model)),
        initial_(std::move(initial)),
        options_(options),
        limits_(std::move(limits)),
        lines_(std::move(lines)) {}

  std::string name() const override { return "linearizable"; }

  Report check(const History& history, const Watch& watch) const override {
    auto partitions = split_by_key(history);
    if (!partitions) {
      Report report;
      report.checker = name();
      set_unknown(report, DoubtKind::broken_client, cannot_check(partitions.error().error()));
      return report;
    }
    Tally tally;
    tally.evidence.resize(partitions->size());
    Limits limits = limits_;
    const std::vector<std::size_t> undecided =
        take_shortcuts(history, *partitions, watch, limits, tally);
    std::vector<std::shared_ptr<const ObjectHistory>> objects;
    std::vector<std::string> errors;  // that one key makes no sense does not excuse another
    for (const std::size_t place : undecided) {
      auto object = read_object(history, (*partitions)[place], model_, initial_, options_);
      (*partitions)[place].operations = std::vector<Operation>();
      errors.push_back(object ? "" : cannot_check(object.error().error()));
      objects.push_back(
          std::make_shared<const ObjectHistory>(object ? std::move(*object) : ObjectHistory{}));
    }
    auto judged = decide_all(objects, model_, limits, watch);
    Labels labels = labels_of(watch);
    if (!lines_.empty()) labels.lines = lines_;
    for (std::size_t i = 0; i < judged.size(); ++i) {
      Decision& decision = judged[i].decision;
      if (!errors[i].empty()) {
        decision = Decision();
        decision.reason = errors[i];
        judged[i].doubt = DoubtKind::broken_client;
      }
      const Value& key = (*partitions)[undecided[i]].key;
      Evidence::Part& evidence = tally.evidence[undecided[i]];
      if (judged[i].skipped && errors[i].empty()) {
        evidence = {key, Verdict::unknown, {}, {}, decision.reason};
        ++tally.skipped;
        continue;
      }
      tell(history, key, *objects[i], judged[i], labels, tally);
      evidence = count(key, std::move(decision), judged[i].core, tally);
    }
    return report(partitions->size(), std::move(tally));
  }

 private:
  struct Tally {
    std::int64_t ops = 0;
    std::int64_t configurations = 0;
    std::map<std::string_view, int> searches;
    Value::List invalid_keys;
    Value::List unknown_keys;
    std::int64_t skipped = 0;  // keys
    std::vector<Finding> findings;  // of the first few invalid keys
    std::string text;               // of the first of them
    std::optional<Doubt> doubt;     // of the first unknown key
    std::vector<Evidence::Part> evidence;
  };

  static std::string cannot_check(const Error& error) {
    return "the history cannot be checked: " + error.message;
  }

  // Decides the keys that are valid, and so long or so many that a search of all would need much
  // memory. Returns the places of the others, and takes the time that it needed off `limits`.
  std::vector<std::size_t> take_shortcuts(const History& history, std::vector<Partition>& keys,
                                          const Watch& watch, Limits& limits, Tally& tally) const {
    const auto start = std::chrono::steady_clock::now();
    const ReadContext with{history, model_, initial_, options_};
    const CallReader reader(history, model_);
    std::size_t all = 0;
    std::size_t done = 0;
    for (const Partition& key : keys) all += key.operations.size();
    const auto go_on = [&](std::size_t of_this_key) {
      watch.progress(static_cast<double>(done + of_this_key) / static_cast<double>(all));
      const auto spent = std::chrono::duration_cast<std::chrono::milliseconds>(
          std::chrono::steady_clock::now() - start);
      limits.time = limits_.time - std::min(spent, limits_.time);
      return limits.time.count() > 0 && !watch.should_stop() && !limits.stop.stop_requested();
    };
    const bool counts_steps = limits.steps != UINT64_MAX;
    std::vector<std::size_t> undecided;
    for (std::size_t i = 0; i < keys.size(); ++i) {
      std::optional<Decision> decision;
      if (keys.size() >= kManyKeys) decision = linearize_as_invoked(with, reader, keys[i]);
      if (!decision && !counts_steps && keys[i].operations.size() >= kLongKey) {
        decision = linearize_in_pieces(with, keys[i], limits, go_on);
      }
      if (!decision) {
        undecided.push_back(i);
        continue;
      }
      done += std::exchange(keys[i].operations, {}).size();
      tally.evidence[i] = count(keys[i].key, std::move(*decision), std::nullopt, tally);
    }
    return undecided;
  }

  // Adds the figures of a key to the tally, and returns its evidence.
  static Evidence::Part count(const Value& key, Decision decision, const std::optional<Core>& core,
                              Tally& tally) {
    Evidence::Part evidence{key, decision.verdict, {}, core, decision.reason};
    if (decision.verdict == Verdict::valid) {
      evidence.linearization = std::move(decision.linearization);
    }
    if (decision.verdict == Verdict::invalid && !core) {
      evidence.reason = "no core was found within the limits";
    }
    tally.ops += static_cast<std::int64_t>(decision.ops);
    tally.configurations += static_cast<std::int64_t>(decision.configurations);
    if (!decision.search.empty()) ++tally.searches[decision.search];
    if (!key.is_nothing()) {
      if (decision.verdict == Verdict::invalid) tally.invalid_keys.push_back(key);
      if (decision.verdict == Verdict::unknown) tally.unknown_keys.push_back(key);
    }
    return evidence;
  }

  // Adds the finding or the doubt of a key to the tally, if it is among the first.
  void tell(const History& history, const Value& key, const ObjectHistory& object,
            const Judged& judged, const Labels& labels, Tally& tally) const {
    const Decision& decision = judged.decision;
    if (decision.verdict == Verdict::unknown && !tally.doubt) {
      tally.doubt = {judged.doubt, of_key(key) + decision.reason};
    }
    if (decision.verdict != Verdict::invalid || tally.findings.size() > kMostOtherReasons) return;
    Counterexample found = explain(history, key, object, model_, decision, judged.core, labels);
    found.finding.reason.insert(0, of_key(key));
    if (tally.findings.empty()) tally.text = std::move(found.text);
    tally.findings.push_back(std::move(found.finding));
  }

  Report report(std::size_t keys, Tally tally) const {
    Report report;
    report.checker = name();
    if (!tally.findings.empty()) {
      set_invalid(report, std::move(tally.findings));
    } else if (tally.doubt) {
      set_unknown(report, tally.doubt->kind, tally.doubt->reason);
    } else {
      report.verdict = Verdict::valid;
    }
    report.text = std::move(tally.text);
    report.evidence = Evidence{std::string(model_.name), initial_, options_.nil_read_unconstrained,
                               std::move(tally.evidence)};
    report.facts.emplace_back("model", Value(model_.name));
    report.facts.emplace_back("keys", static_cast<std::int64_t>(keys));
    report.facts.emplace_back("ops", tally.ops);
    report.facts.emplace_back("configurations", tally.configurations);
    for (const auto& [search, decided] : tally.searches) {
      report.facts.emplace_back(fmt::format("decided_{}", search), decided);
    }
    const std::string others = name_others(tally.invalid_keys);
    if (!others.empty()) {
      report.text.insert(std::min(report.text.size(), report.text.find(kDetailsFollow)),
                         "\nAlso not linearizable: " + others + "\n");
    }
    if (!tally.invalid_keys.empty()) {
      report.facts.emplace_back("invalid_keys", Value(std::move(tally.invalid_keys)));
    }
    if (!tally.unknown_keys.empty()) {
      report.facts.emplace_back("unknown_keys", Value(std::move(tally.unknown_keys)));
    }
    if (tally.skipped > 0) report.facts.emplace_back("skipped_keys", tally.skipped);
    tell_other_reasons(report);
    return report;
  }

  static std::string name_others(const Value::List& keys) {
    std::string text;
    for (std::size_t i = 1; i < keys.size() && i <= kNamedKeys; ++i) {
      text += (i == 1 ? "key " : ", ") + keys[i].to_string();
    }
    if (keys.size() > kNamedKeys + 1)
      text += fmt::format(" and {} more", keys.size() - 1 - kNamedKeys);
    return text;
  }

  const Model model_;
  const Value initial_;
  const ModelOptions options_;
  const Limits limits_;
  const LineNumbers lines_;
};

}  // namespace

std::unique_ptr<Checker> make_linearizable(const Model& model, Value initial, ModelOptions options,
                                           Limits limits, LineNumbers lines) {
  return std::make_unique<Linearizable>(model, std::move(initial), options, std::move(limits),
                                        std::move(lines));
}

std::optional<OpError> find_misfit(const History& history, const Model& model) {
  const auto partitions = split_by_key(history);
  if (!partitions) return partitions.error();
  std::optional<OpError> first;
  const CallReader calls(history, model);
  for (const Partition& partition : *partitions) {
    for (const Operation& operation : partition.operations) {
      auto call = calls.read(operation);
      if (call) continue;
      if (!first || call.error().op < first->op) first = call.error();
      break;
    }
  }
  return first;
}

}  // namespace faultline
