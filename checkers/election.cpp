#include "checkers/election.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "checkers/findings.hpp"
#include "checkers/linearizability/partition.hpp"
#include "checkers/lock_history.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

const Symbol kCampaign = Symbol::of("campaign");
const Symbol kProclaim = Symbol::of("proclaim");
const Symbol kResign = Symbol::of("resign");
const Symbol kObserve = Symbol::of("observe");
const Symbol kNotLeading = Symbol::of("not-leading");

struct Act {
  Operation operation;
  Process process = 0;
  Symbol f;
  OpType outcome = OpType::info;  // of an open one, too
  bool not_leading = false;       // it failed for that
  std::uint32_t gone = Operation::kOpen;
  Value value;                       // that is announced
  std::optional<std::int64_t> term;  // in which it leads, or that was observed
  Value seen;                        // observed; nothing: nobody leads
};

// What is known of an election: up to which value of which term it has come.
struct Known {
  std::int64_t term = 0;
  std::size_t announced = 0;  // which of the acts announced the value
  const Act* by = nullptr;    // who knew it first; null: nobody knows anything
};

class Election {
 public:
  Election(const History& history, const std::vector<std::uint32_t>& gone)
      : history_(history), gone_(gone) {}

  // Error: an op that is none of these, or has a value of another kind.
  OpResult<void> read(const Partition& partition) {
    for (const Operation& operation : partition.operations) {
      const Op& invoked = history_[operation.invocation];
      Act act{operation, invoked.process, invoked.f, outcome_of(history_, operation)};
      act.gone = gone_[operation.invocation];
      if (operation.completion != Operation::kOpen) {
        const Op& done = history_[operation.completion];
        act.not_leading = done.type == OpType::fail && done.error == kNotLeading;
        if (done.type == OpType::ok && !read_answer(done, act)) {
          return OpError{operation.completion,
                         fmt::format("returned {}, expected {}", done.value.to_string(),
                                     act.f == kObserve ? "[term value], or nothing" : "a term")};
        }
      }
      if (act.f == kCampaign || act.f == kProclaim) {
        act.value = invoked.value;
        if (!announced_by_.try_emplace(act.value, acts_.size()).second) {
          return OpError{operation.invocation,
                         fmt::format("announces {} again", act.value.to_string())};
        }
      } else if (act.f != kResign && act.f != kObserve) {
        return OpError{operation.invocation,
                       fmt::format("is a {}, expected campaign, proclaim, resign or observe",
                                   printable(act.f.name()))};
      }
      acts_.push_back(std::move(act));
    }
    return {};
  }

  std::optional<Violation> find_violation() {
    struct Event {
      std::uint32_t at;
      std::size_t act;
      bool completes;
    };
    std::vector<Event> events;
    for (std::size_t i = 0; i < acts_.size(); ++i) {
      events.push_back({acts_[i].operation.invocation, i, false});
      if (acts_[i].outcome == OpType::ok)
        events.push_back({acts_[i].operation.completion, i, true});
    }
    std::ranges::sort(events, {}, &Event::at);
    asked_with_.resize(acts_.size());
    for (const Event& event : events) {
      if (leading_ != nullptr && leading_->gone <= event.at) leading_ = nullptr;
      const Act& act = acts_[event.act];
      if (!event.completes) {
        begin(act, event.act);
        continue;
      }
      std::optional<Violation> violation;
      if (act.f == kCampaign) violation = elected(act, event.act);
      if (act.f == kProclaim) proclaimed(act, event.act);
      if (act.f == kObserve) violation = observed(act, event.act);
      if (violation) return violation;
    }
    return find_wrong_denial();
  }

  std::int64_t succeeded(Symbol f) const {
    return std::ranges::count_if(
        acts_, [f](const Act& act) { return act.f == f && act.outcome == OpType::ok; });
  }

 private:
  // What was so when an op was invoked.
  struct Before {
    Known known;
    const Act* leading = nullptr;
  };

  // Observers may still see a process that has heard `not-leading`, since a careful client gives up
  // before its lease ends. So only the process's own success contradicts that answer.
  std::optional<Violation> find_wrong_denial() const {
    boost::unordered_flat_map<Process, const Act*> denials;
    for (const Act& act : acts_) {
      if (act.f == kCampaign) {
        denials.erase(act.process);
      } else if (act.not_leading && act.f != kObserve) {
        denials[act.process] = &act;
      } else if (act.f == kProclaim && act.outcome == OpType::ok && denials.contains(act.process)) {
        return Violation{kinds::kWrongRefusal,
                         fmt::format("process {} proclaimed {} after it had heard not-leading",
                                     act.process, act.value.to_string())}
            .with(denials.at(act.process)->operation)
            .with(act.operation);
      }
    }
    return std::nullopt;
  }

  // False: that is no answer.
  static bool read_answer(const Op& done, Act& act) {
    if (act.f == kCampaign) {
      if (!done.value.is_integer()) return false;
      act.term = done.value.integer();
    }
    if (act.f != kObserve || done.value.is_nothing()) return true;
    const Value::List parts = done.value.items();
    if (parts.size() != 2 || !parts[0].is_integer()) return false;
    act.term = parts[0].integer();
    act.seen = parts[1];
    return true;
  }

  void begin(const Act& act, std::size_t index) {
    const bool ends = act.not_leading || (act.f == kResign && act.outcome != OpType::fail);
    if (ends && leading_ != nullptr && leading_->process == act.process) leading_ = nullptr;
    asked_with_[index] = {known_, leading_};
  }

  std::optional<Violation> elected(const Act& act, std::size_t index) {
    if (leading_ != nullptr && leading_->process != act.process) {  // it may campaign once more
      return Violation{
          kinds::kTwoLeaders,
          fmt::format("two leaders at once: process {} was elected while process {} led",
                      act.process, leading_->process)}
          .with(leading_->operation)
          .with(act.operation);
    }
    auto violation = learn(act, index, index);
    leading_ = &act;
    terms_[act.process] = *act.term;
    return violation;
  }

  // In the term in which its process was elected.
  void proclaimed(const Act& act, std::size_t index) {
    const auto term = terms_.find(act.process);
    if (term == terms_.end()) return;
    advance({term->second, index, &act});
  }

  std::optional<Violation> observed(const Act& act, std::size_t index) {
    const std::string told = fmt::format("process {} was told that {} leads", act.process,
                                         act.term ? shown(*act.term, act.seen) : "nobody");
    if (act.term) {
      auto violation = find_unannounced(act, told);
      if (violation) return violation;
    }
    const std::size_t announced = act.term ? announced_by_.at(act.seen) : 0;
    const Act* leader = asked_with_[index].leading;
    const bool led_all_along = leader != nullptr && leader == leading_;
    if (led_all_along && (!act.term || acts_[announced].process != leader->process)) {
      return Violation{kinds::kWrongLeader,
                       fmt::format("{}, while process {} led", told, leader->process)}
          .with(leader->operation)
          .with(act.operation);
    }
    return act.term ? learn(act, index, announced) : std::nullopt;
  }

  std::optional<Violation> find_unannounced(const Act& act, const std::string& told) const {
    const auto found = announced_by_.find(act.seen);
    if (found == announced_by_.end()) {
      return Violation{kinds::kUnwrittenValue, told + ", which nobody announced"}.with(
          act.operation);
    }
    const Act& source = acts_[found->second];
    if (source.operation.invocation > act.operation.completion) {
      return Violation{kinds::kUnwrittenValue, told + ", before that was announced"}
          .with(act.operation)
          .with(source.operation);
    }
    const bool had_failed =
        source.outcome == OpType::fail &&
        (source.f == kProclaim || source.operation.completion < act.operation.invocation);
    if (!had_failed) return std::nullopt;
    return Violation{kinds::kUnwrittenValue,
                     fmt::format("{}, though that {} had failed", told, source.f.name())}
        .with(source.operation)
        .with(act.operation);
  }

  // From `act`, that `announced` leads in its term.
  std::optional<Violation> learn(const Act& act, std::size_t index, std::size_t announced) {
    const Act& source = acts_[announced];
    const auto [leader, is_new] = leaders_.try_emplace(*act.term, std::pair(announced, &act));
    const auto& [other, teller] = leader->second;
    if (acts_[other].process != source.process) {
      return Violation{kinds::kTwoLeaders,
                       fmt::format("two leaders in term {}: process {} and process {}", *act.term,
                                   acts_[other].process, source.process)}
          .with(teller->operation)
          .with(act.operation);
    }
    const Known& before = asked_with_[index].known;
    const bool goes_back = before.by != nullptr && std::pair(*act.term, announced) <
                                                       std::pair(before.term, before.announced);
    if (goes_back) {
      return Violation{kinds::kStaleRead,
                       fmt::format("process {} was told that {} leads, though {} was known before",
                                   act.process, shown(*act.term, source.value),
                                   shown(before.term, acts_[before.announced].value))}
          .with(before.by->operation)
          .with(act.operation);
    }
    advance({*act.term, announced, &act});
    return std::nullopt;
  }

  void advance(const Known& to) {
    const auto place = [](const Known& known) { return std::pair(known.term, known.announced); };
    if (known_.by == nullptr || place(known_) < place(to)) known_ = to;
  }

  static std::string shown(std::int64_t term, const Value& value) {
    return fmt::format("{} (term {})", value.to_string(), term);
  }

  const History& history_;
  const std::vector<std::uint32_t>& gone_;
  std::vector<Act> acts_;  // in the order of invocation
  boost::unordered_flat_map<Value, std::size_t> announced_by_;
  std::vector<Before> asked_with_;  // by act
  Known known_;
  const Act* leading_ = nullptr;                            // the campaign of who counts on leading
  boost::unordered_flat_map<Process, std::int64_t> terms_;  // in which it was elected last
  // By term: which act announced its leader, and who told so first.
  boost::unordered_flat_map<std::int64_t, std::pair<std::size_t, const Act*>> leaders_;
};

class ElectionChecker final : public Checker {
 public:
  std::string name() const override { return "election"; }

  Report check(const History& history, const Watch& watch) const override {
    Report report;
    report.checker = name();
    const auto partitions = split_by_key(history);
    if (!partitions) return unreadable(std::move(report), partitions.error());
    const std::vector<std::uint32_t> gone = partings(history);
    std::int64_t campaigns = 0;
    std::int64_t observations = 0;
    Findings findings;
    for (const Partition& partition : *partitions) {
      Election election(history, gone);
      const auto read = election.read(partition);
      if (!read) return unreadable(std::move(report), read.error());
      if (auto violation = election.find_violation()) {
        findings.add_violation(partition.key, std::move(*violation));
      }
      campaigns += election.succeeded(kCampaign);
      observations += election.succeeded(kObserve);
    }
    if (campaigns == 0) {
      findings.add_unknown({}, DoubtKind::too_little_tested,
                           "no campaign succeeded: no leader was elected");
    }
    report.facts.emplace_back("keys", static_cast<std::int64_t>(partitions->size()));
    report.facts.emplace_back("campaigns", campaigns);
    report.facts.emplace_back("observations", observations);
    std::move(findings).tell(history, watch, report);
    return report;
  }
};

}  // namespace

std::unique_ptr<Checker> make_election() {
  return std::make_unique<ElectionChecker>();
}

}  // namespace faultline
