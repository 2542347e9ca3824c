// Verifies that transactions missed writes which they had to see.
#include <algorithm>
#include <span>

#include "checkers/transactions/claims.hpp"
#include "checkers/transactions/visibility_claims.hpp"

namespace faultline::transactions {
namespace {

class OversightClaim {
 public:
  OversightClaim(const RecordedTransactions& history, const MustSee& must_see,
                 const TransactionAnomaly::Step& step)
      : history_(history), must_see_(must_see), step_(step) {}

  bool holds(const RecordedTransaction& from, const RecordedTransaction& to) const {
    if (step_.kind == "wr" || step_.kind == "ww" || step_.kind == "process") {
      return step_.witnesses.empty() && (step_.kind != "process" || must_see_.process) &&
             claim_holds(history_, from, to, step_);
    }
    std::vector<const RecordedTransaction*> path;
    for (const std::size_t event : step_.witnesses) {
      path.push_back(history_.find(event));
      if (path.back() == nullptr || !history_.is_committed(*path.back())) return false;
    }
    if (path.size() < 2 || (path.size() > 2 && !must_see_.transitive)) return false;
    const RecordedTransaction& reader = *path.back();
    if (path.front() != &from || &from == &to || &from == &reader) return false;
    if (!from.writes(step_.key, step_.earlier)) return false;
    for (std::size_t i = 1; i + 1 < path.size(); ++i) {
      if (!sees(*path[i], path[i]->steps, *path[i - 1])) return false;
    }
    for (std::size_t i = 0; i < reader.steps.size(); ++i) {
      const auto counted =
          std::span(reader.steps).first(must_see_.later_reads ? reader.steps.size() : i);
      if (overlooks(reader.steps[i], to) && sees(reader, counted, *path[path.size() - 2])) {
        return true;
      }
    }
    return false;
  }

 private:
  // Returns whether the read has the write of `to` instead, or for "missed" no write at all.
  bool overlooks(const RecordedTransaction::Step& read, const RecordedTransaction& to) const {
    if (read.writes || !read.is_known || read.key != step_.key) return false;
    if (step_.kind == "missed") {
      return history_.lists() ? !history_.shows(read.value, step_.earlier)
                              : history_.is_initial(read.key, read.value);
    }
    return step_.kind == "overwritten" && !history_.lists() && read.value == step_.later &&
           to.writes(read.key, read.value) && history_.is_committed(to) &&
           history_.times_written(read.key, read.value) == 1;
  }

  bool sees(const RecordedTransaction& reader, std::span<const RecordedTransaction::Step> steps,
            const RecordedTransaction& seen) const {
    if (must_see_.process && seen.precedes_in_process(reader)) return true;
    return std::ranges::any_of(seen.steps, [&](const RecordedTransaction::Step& write) {
      const auto shows_it = [&](const RecordedTransaction::Step& read) {
        return !read.writes && read.is_known && read.key == write.key &&
               history_.shows(read.value, write.value);
      };
      return write.writes && std::ranges::any_of(steps, shows_it) &&
             history_.times_written(write.key, write.value) == 1;
    });
  }

  const RecordedTransactions& history_;
  const MustSee& must_see_;
  const TransactionAnomaly::Step& step_;
};

}  // namespace

std::optional<MustSee> must_see_by(std::string_view name) {
  if (name == "monotonic-atomic-view" || name == "non-monotonic-read") return MustSee{};
  if (name == "read-atomic" || name == "fractured-read") return MustSee{.later_reads = true};
  if (name == "strong-session-read-atomic" || name == "fractured-read-process") {
    return MustSee{.later_reads = true, .process = true};
  }
  if (name != "causal" && name != "causality-violation") return std::nullopt;
  return MustSee{.later_reads = true, .process = true, .transitive = true};
}

std::string fault_of_oversights(const RecordedTransactions& history, const MustSee& must_see,
                                const TransactionAnomaly& anomaly) {
  if (anomaly.steps.empty()) return "it has no step";
  for (std::size_t i = 0; i < anomaly.steps.size(); ++i) {
    const TransactionAnomaly::Step& step = anomaly.steps[i];
    // A write that was missed needs no cycle.
    const bool goes_on = step.from == i && step.to == (i + 1) % anomaly.steps.size();
    if (step.kind == "missed" ? anomaly.steps.size() > 1 : !goes_on) {
      return "its steps do not form a cycle";
    }
    const RecordedTransaction* from = history.find(anomaly.transactions.at(step.from).invoked);
    const RecordedTransaction* to = history.find(anomaly.transactions.at(step.to).invoked);
    if (from == nullptr || to == nullptr) return "it names an event that begins no transaction";
    if (!OversightClaim(history, must_see, step).holds(*from, *to)) {
      return "this does not hold: " + step.why;
    }
  }
  return "";
}

}  // namespace faultline::transactions
