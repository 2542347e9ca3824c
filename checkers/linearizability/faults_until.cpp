#include "checkers/linearizability/faults_until.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "checkers/model.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/point.hpp"
#include "harness/core/tools/fault_text.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

std::string text_of(const Op& op) {
  constexpr std::size_t kMost = 70;
  if (op.value.is_nothing()) return printable(op.f.name());
  if (op.is_nemesis()) {
    if (auto told = told_by_links(op)) return *told;
  }
  const bool is_leader = op.is_nemesis() && op.f == f::kLeader;
  const std::string value = is_leader            ? printable(LeaderMark::of(op.value).text())
                            : op.value.is_text() ? printable(op.value.text())
                                                 : op.value.to_string();
  return printable(op.f.name()) + " " + shorten(value, kMost);
}

// Adds the loss to the fault that caused it, or else as a fault of its own. `cause` is the function
// of the latest fault or cure.
void add_loss(const LostWritesMark& lost, Symbol cause, CounterexampleView::Fault own,
              std::vector<CounterexampleView::Fault>& faults) {
  const auto fault = std::find_if(faults.rbegin(), faults.rend(), [&](const auto& each) {
    return cause == kStrike || cause == kRecover ? lost.node == each.node : lost.is_of(each.text);
  });
  if (fault == faults.rend()) {
    own.text = printable(lost.text());
    faults.push_back(std::move(own));
    return;
  }
  if (!fault->lost.empty()) fault->lost += ", ";
  fault->lost += printable(lost.summary());
  if (lost.changes.empty()) return;
  fault->lost_files.push_back(printable(lost.node + " lost " + enumerate(lost.changes)));
}

}  // namespace

std::vector<CounterexampleView::Fault> faults_until(const History& history, std::size_t end) {
  std::vector<CounterexampleView::Fault> faults;
  Symbol latest;
  for (const NemesisOp& of : nemesis_ops(history)) {
    if (!of.completion || of.invocation > end) continue;
    // One that was not done yet may have struck: it is told of as soon as it was asked for.
    const std::size_t at = *of.completion <= end ? *of.completion : of.invocation;
    const Op& op = history[*of.completion];
    const bool leads = op.f == f::kLeader;
    if (is_fault_or_cure(op)) latest = op.f;
    if (const auto lost = LostWritesMark::of(op)) {
      add_loss(*lost, latest, {at, history[at].time}, faults);
    }
    if (const std::optional<Strike> strike = Strike::of(op)) {
      // Until its completion the nemesis has only waited for the point.
      if (at != *of.completion) continue;
      faults.push_back({at, op.time, strike->sentence(), false, "", strike->node});
      continue;
    }
    // The holds that were carried out have a list of their own.
    if (is_about_holds(op.f)) continue;
    if (!leads && !is_fault_or_cure(op)) continue;
    faults.push_back({at, history[at].time, text_of(op), leads});
  }
  std::ranges::sort(faults, {}, &CounterexampleView::Fault::position);
  return faults;
}

}  // namespace faultline
