#include "checkers/regular.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/accesses.hpp"
#include "checkers/findings.hpp"
#include "checkers/witnesses.hpp"

namespace faultline {
namespace {

// For a moment in real time: which of the writes completed by then was invoked last.
class LatestWrites {
 public:
  explicit LatestWrites(const std::vector<Access>& writes) {
    for (const Access& write : writes) {
      if (write.returned != Access::kOpen) by_return_.push_back(&write);
    }
    std::ranges::sort(by_return_, {}, [](const Access* write) { return write->returned; });
    const Access* latest = nullptr;
    for (const Access* write : by_return_) {
      if (latest == nullptr || write->invoked > latest->invoked) latest = write;
      invoked_last_.push_back(latest);
    }
  }

  // Null: none was completed.
  const Access* before(std::uint32_t position) const {
    const auto end = std::ranges::lower_bound(by_return_, position, {},
                                              [](const Access* write) { return write->returned; });
    if (end == by_return_.begin()) return nullptr;
    return invoked_last_[static_cast<std::size_t>(end - by_return_.begin()) - 1];
  }

 private:
  std::vector<const Access*> by_return_;
  std::vector<const Access*> invoked_last_;  // of those up to here
};

std::optional<Violation> judge(const KeyAccesses& accesses, const LatestWrites& latest,
                               const Access& read) {
  if (const auto wrong = thin_air(accesses, read))
    return Violation{kinds::kUnwrittenValue, *wrong}.with(read);
  if (read.values.size() > 1) {
    return Violation{kinds::kSeveralValues, fmt::format("process {} read {} values at once",
                                                        read.process, read.values.size())}
        .with(read);
  }
  const Access* newer = latest.before(read.invoked);
  if (newer == nullptr) return std::nullopt;
  if (read.values.empty()) {
    return Violation{kinds::kStaleRead,
                     fmt::format("process {} read nil, though the write of {} was done before",
                                 read.process, newer->values.front())}
        .with(*newer)
        .with(read);
  }
  const Access& seen = accesses.writes[accesses.written.at(read.values.front())];
  if (!seen.is_before(*newer)) return std::nullopt;
  return Violation{
      kinds::kStaleRead,
      fmt::format("process {} read {}, though after that {} was written before it read",
                  read.process, read.values.front(), newer->values.front())}
      .with(seen)
      .with(*newer)
      .with(read);
}

class Regular final : public Checker {
 public:
  std::string name() const override { return "regular"; }

  Report check(const History& history, const Watch& watch) const override {
    Report report;
    report.checker = name();
    const auto keys = read_accesses(history);
    if (!keys) return unreadable(std::move(report), keys.error());
    report.verdict = Verdict::valid;
    Value::List invalid;
    std::uint32_t failing_op = 0;
    for (const KeyAccesses& accesses : *keys) {
      const std::optional<Violation> violation = first_violation(accesses);
      if (!violation) continue;
      if (invalid.empty()) {
        failing_op = *violation->failing;
        tell(history, accesses.key, *violation, watch, report);
      }
      invalid.push_back(accesses.key);
    }
    if (!tell_accesses(*keys, report)) {
      set_unknown(report, DoubtKind::too_little_tested,
                  "no read succeeded, so the register was not tested");
    }
    if (!invalid.empty()) {
      report.facts.emplace_back("invalid_keys", Value(std::move(invalid)));
      report.facts.emplace_back("failing_op", static_cast<std::int64_t>(failing_op));
    }
    return report;
  }

 private:
  static std::optional<Violation> first_violation(const KeyAccesses& accesses) {
    const LatestWrites latest(accesses.writes);
    for (const Access& read : accesses.reads) {
      if (auto violation = judge(accesses, latest, read)) return violation;
    }
    return std::nullopt;
  }

  static void tell(const History& history, const Value& key, const Violation& violation,
                   const Watch& watch, Report& report) {
    set_invalid(report, {finding_of(history, key, violation)});
    report.text = tell_witnesses(history, "Not a regular register: " + report.reason,
                                 violation.events, violation.failing, "", labels_of(watch));
  }
};

}  // namespace

std::unique_ptr<Checker> make_regular() {
  return std::make_unique<Regular>();
}

}  // namespace faultline
