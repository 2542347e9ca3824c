#include "checkers/lease.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "checkers/findings.hpp"
#include "checkers/linearizability/partition.hpp"
#include "checkers/starvation.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

const Symbol kRegister = Symbol::of("register");
const Symbol kRenew = Symbol::of("renew");
const Symbol kDiscover = Symbol::of("discover");

struct Service {
  Operation registered;
  OpType outcome = OpType::info;
  std::int64_t id = 0;
  Duration life = 0;
  const Operation* renewed = nullptr;  // last, if that succeeded
  Time lives_until = 0;                // at least
  Time left_alone = kNever;            // since when nobody has tried to renew it
  const Operation* missed = nullptr;   // the first discover that did not find it, and should have
  const Operation* refused = nullptr;  // the first renewal that failed with `gone`
};

class Directory {
 public:
  Directory(const History& history, const Partition& partition, const Starvation& starvation,
            std::optional<Time> healed, Duration bound)
      : history_(history),
        partition_(partition),
        starvation_(starvation),
        healed_(healed),
        bound_(bound) {}

  // Error: an op that is no such one, or has a value of another kind.
  OpResult<void> read() {
    boost::unordered_flat_map<Process, std::size_t> latest;
    for (const Operation& each : partition_.operations) {
      const Op& op = history_[each.invocation];
      if (op.f == kDiscover) {
        if (outcome_of(history_, each) == OpType::ok) discovers_.push_back(&each);
      } else if (op.f == kRenew) {
        const auto of = latest.find(op.process);
        if (of != latest.end()) renew(services_[of->second], each);
      } else if (op.f == kRegister && op.value.is_pair()) {
        const auto [id, seconds] = op.value.pair();
        if (!by_id_.try_emplace(id, services_.size()).second) {
          return OpError{each.invocation, fmt::format("registers {} again", id)};
        }
        latest[op.process] = services_.size();
        Service service{each, outcome_of(history_, each), id, seconds * kSecond};
        service.lives_until = op.time + service.life;
        if (each.completion != Operation::kOpen) {
          service.left_alone = history_[each.completion].time;
        }
        services_.push_back(service);
      } else {
        return OpError{each.invocation,
                       fmt::format("is a {} of {}, expected renew, discover, or register of an id "
                                   "and its seconds",
                                   printable(op.f.name()), op.value.to_string())};
      }
    }
    std::ranges::sort(discovers_, {}, &Operation::completion);
    return {};
  }

  OpResult<std::optional<Violation>> look() {
    for (const Operation* discover : discovers_) {
      std::vector<bool> was_found(services_.size());
      for (const Value& id : history_[discover->completion].value.items()) {
        if (!id.is_integer()) {
          return OpError{discover->completion,
                         fmt::format("found {}, expected the ids of services", id.to_string())};
        }
        const auto known = by_id_.find(id.integer());
        if (known == by_id_.end()) {
          return some(Violation{kinds::kUnwrittenValue,
                                fmt::format("found {}, which nobody registered", id.integer())}
                          .with(*discover));
        }
        was_found[known->second] = true;
        ++found_;
      }
      for (std::size_t i = 0; i < services_.size(); ++i) {
        auto wrong = was_found[i] ? find(services_[i], *discover) : miss(services_[i], *discover);
        if (wrong) return wrong;
      }
    }
    for (const Service& service : services_) {
      if (service.refused == nullptr || service.outcome != OpType::ok) continue;
      if (auto early = ended_early(service, *service.refused, "could not renew")) return early;
    }
    return std::optional<Violation>();
  }

  std::int64_t services() const { return static_cast<std::int64_t>(services_.size()); }
  std::int64_t discovers() const { return static_cast<std::int64_t>(discovers_.size()); }
  std::int64_t found() const { return found_; }
  // What was late, though the machine may have been to blame; empty: nothing.
  const std::string& doubt() const { return doubt_; }

 private:
  static std::optional<Violation> some(Violation violation) { return violation; }

  void renew(Service& service, const Operation& by) const {
    const OpType outcome = outcome_of(history_, by);
    if (outcome == OpType::fail) {
      const bool is_gone = history_[by.completion].error == Symbol::of("gone");
      if (is_gone && service.refused == nullptr) service.refused = &by;
      return;
    }
    service.left_alone = by.completion == Operation::kOpen ? kNever : history_[by.completion].time;
    if (outcome != OpType::ok) return;
    service.renewed = &by;
    service.lives_until = history_[by.invocation].time + service.life;
  }

  std::optional<Violation> find(const Service& service, const Operation& discover) {
    const Time asked = history_[discover.invocation].time;
    std::string what = fmt::format("found {}, ", service.id);
    if (service.outcome == OpType::fail || service.registered.invocation > discover.completion) {
      what += service.outcome == OpType::fail ? "though its register had failed"
                                              : "before it was registered";
      return Violation{kinds::kUnwrittenValue, std::move(what)}
          .with(service.registered)
          .with(discover);
    }
    if (service.missed != nullptr && service.missed->completion < discover.invocation) {
      what += "which had been gone before";
      return Violation{kinds::kLeaseRevived, std::move(what)}
          .with(service.registered)
          .with(*service.missed)
          .with(discover);
    }
    if (!healed_ || service.left_alone == kNever) return std::nullopt;
    const Time since = std::max(*healed_, service.left_alone);
    if (asked - since <= service.life + bound_) return std::nullopt;
    what += fmt::format("which lives for {} s, {:.1f} s after all was healed and nobody renewed it",
                        service.life / kSecond, to_seconds(asked - since));
    if (const std::string excuse = starvation_.excuse(since, asked); !excuse.empty()) {
      doubt_ = what + excuse;
      return std::nullopt;
    }
    Violation violation{kinds::kLeaseOverdue, std::move(what)};
    violation.with(service.registered);
    if (service.renewed != nullptr) violation.with(*service.renewed);
    return violation.with(discover);
  }

  std::optional<Violation> miss(Service& service, const Operation& discover) const {
    const bool was_there =
        service.outcome == OpType::ok && service.registered.completion < discover.invocation;
    if (!was_there) return std::nullopt;
    if (service.missed == nullptr) service.missed = &discover;
    return ended_early(service, discover, "did not find");
  }

  // Judges an operation whose answer says that the service is gone.
  std::optional<Violation> ended_early(const Service& service, const Operation& by,
                                       std::string_view what) const {
    const Time answered = history_[by.completion].time;
    if (answered >= service.lives_until) return std::nullopt;
    Violation violation{kinds::kLeaseEndedEarly,
                        fmt::format("{} {}, which was to live for {:.3f} s more", what, service.id,
                                    to_seconds(service.lives_until - answered))};
    violation.with(service.registered);
    if (service.renewed != nullptr) violation.with(*service.renewed);
    return violation.with(by);
  }

  const History& history_;
  const Partition& partition_;
  const Starvation& starvation_;
  const std::optional<Time> healed_;
  const Duration bound_;
  std::vector<Service> services_;
  boost::unordered_flat_map<std::int64_t, std::size_t> by_id_;
  std::vector<const Operation*> discovers_;  // that succeeded, in the order in which they returned
  std::int64_t found_ = 0;
  std::string doubt_;
};

class LeaseChecker final : public Checker {
 public:
  explicit LeaseChecker(Duration bound) : bound_(bound) {}
  std::string name() const override { return "lease"; }

  Report check(const History& history, const Watch& watch) const override {
    Report report;
    report.checker = name();
    const auto partitions = split_by_key(history);
    if (!partitions) return unreadable(std::move(report), partitions.error());
    std::int64_t services = 0;
    std::int64_t discovers = 0;
    std::int64_t found = 0;
    Findings findings;
    const bool has_times = !history.empty() && history.back().time > history.front().time;
    if (!has_times) {
      findings.add_unknown({}, DoubtKind::undecided, "the history has no times");
    }
    const std::optional<Time> healed = quiet_since(history, Symbol());
    const Starvation starvation(history);
    for (const Partition& partition : *partitions) {
      if (!has_times) break;
      Directory directory(history, partition, starvation, healed, bound_);
      const auto read = directory.read();
      if (!read) return unreadable(std::move(report), read.error());
      auto violation = directory.look();
      if (!violation) return unreadable(std::move(report), violation.error());
      if (*violation) findings.add_violation(partition.key, std::move(**violation));
      if (!directory.doubt().empty()) {
        findings.add_unknown(partition.key, DoubtKind::busy_machine, directory.doubt());
      }
      services += directory.services();
      discovers += directory.discovers();
      found += directory.found();
    }
    if (found == 0) {
      findings.add_unknown({}, DoubtKind::too_little_tested, "nobody found a service");
    }
    report.facts.emplace_back("keys", static_cast<std::int64_t>(partitions->size()));
    report.facts.emplace_back("services", services);
    report.facts.emplace_back("discovers", discovers);
    std::move(findings).tell(history, watch, report);
    return report;
  }

 private:
  const Duration bound_;
};

}  // namespace

std::unique_ptr<Checker> make_lease(Duration bound) {
  return std::make_unique<LeaseChecker>(bound);
}

}  // namespace faultline
