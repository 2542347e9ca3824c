#include "checkers/transactions/words.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "checkers/linearizability/counterexample.hpp"
#include "checkers/transactions/oversight_steps.hpp"
#include "checkers/transactions/steps.hpp"
#include "checkers/witnesses.hpp"
#include "harness/core/tools/time_text.hpp"

namespace faultline::transactions {
namespace {

using Kind = Transactions::MicroOp::Kind;

std::string list_text(const Transactions& history, const Transactions::MicroOp& read) {
  constexpr std::size_t kMostShown = 8;
  constexpr std::size_t kLast = 4;
  const auto elements = history.elements(read);
  std::string text = "[";
  std::size_t i = 0;
  if (elements.size() > kMostShown) {
    i = elements.size() - kLast;
    text += fmt::format("... {} more ...", i);
  }
  for (; i < elements.size(); ++i) {
    if (text.size() > 1) text += ' ';
    text += short_text(history.versions[elements[i]].value);
  }
  return text + "]";
}

std::string text_of(const Transactions& history, const Transactions::MicroOp& op) {
  const std::string key = name_of_key(history.keys[op.key]);
  const bool lists = history.object == Transactions::Object::lists;
  switch (op.kind) {
    case Kind::write: {
      const std::string value = short_text(history.versions[op.what].value);
      return lists ? fmt::format("append {} to {}", value, key)
                   : fmt::format("write {} = {}", key, value);
    }
    case Kind::read:
      return fmt::format("read {} = {}", key, short_text(history.value_of(op.key, op.what)));
    case Kind::list: return fmt::format("read {} = {}", key, list_text(history, op));
    case Kind::unseen: break;
  }
  return "read " + key;
}

}  // namespace

std::string describe(const Transactions& history, const Transactions::Transaction& transaction) {
  constexpr std::size_t kMostShown = 12;
  std::string text;
  const auto ops = history.of(transaction);
  for (std::size_t i = 0; i < std::min(ops.size(), kMostShown); ++i) {
    if (i > 0) text += ", ";
    text += text_of(history, ops[i]);
  }
  if (ops.size() > kMostShown) text += fmt::format(", and {} more", ops.size() - kMostShown);
  return text;
}

TransactionAnomaly explain(const Transactions& history, const Analysis& analysis,
                           const Anomaly& anomaly) {
  TransactionAnomaly explained;
  explained.name = name_of(anomaly.fault, anomaly.extent);
  for (const std::uint32_t transaction : anomaly.transactions) {
    const Transactions::Transaction& told = history.all[transaction];
    explained.transactions.push_back({told.event, describe(history, told)});
  }
  const StepTeller tell(history, analysis);
  if (!anomaly.oversights.empty()) {
    explained.steps = steps_of_oversights(history, analysis, anomaly);
    return explained;
  }
  if (!is_cycle(anomaly.fault)) {
    explained.steps.push_back(tell.fault(anomaly));
    return explained;
  }
  for (std::size_t i = 0; i < anomaly.edges.size(); ++i) {
    const std::size_t next = (i + 1) % anomaly.edges.size();
    explained.steps.push_back(tell.dependency(anomaly, i, next));
  }
  return explained;
}

std::string draw_in_time(const History& ops, const TransactionAnomaly& anomaly,
                         const Labels& labels) {
  constexpr std::size_t kRoom = 100;  // The labels are replaced anyway.
  std::vector<std::size_t> events;
  for (const auto& transaction : anomaly.transactions) events.push_back(transaction.invoked);
  auto view = view_witnesses(ops, "", events, std::nullopt, kRoom);
  if (!view || !view->timed || !view->story) return "";
  std::vector<Time> begins;
  for (const std::size_t event : events) begins.push_back(ops[event].time);
  const TimeText times(begins, view->end);
  std::vector<std::string> lines(events.size());
  for (CounterexampleView::Operation& each : view->story->operations) {
    const auto place = std::ranges::find(events, each.invoked);
    if (place == events.end()) return "";  // The file has only completions.
    each.label = fmt::format("T{}", place - events.begin() + 1);
    lines[static_cast<std::size_t>(place - events.begin())] =
        fmt::format("  {} began at {} and {}\n", each.label, times.of(each.begin),
                    each.end == kNever ? "has no known end" : "ended at " + times.of(each.end));
  }
  return "\n" + draw_story(*view, labels, fmt::format("\n{}", fmt::join(lines, "")));
}

std::string meaning_of(Fault fault) {
  switch (fault) {
    case Fault::g0:
    case Fault::g0_seen: return "writes of transactions interleave";
    case Fault::g1c: return "transactions saw what each other wrote, in a circle";
    case Fault::g_single: return "what one transaction read does not belong together";
    case Fault::g_nonadjacent: return "no snapshots explain what these transactions read";
    case Fault::g2: return "each transaction missed what another one wrote";
    case Fault::duplicate_elements: return "what was appended once is in a list twice";
    case Fault::incompatible_order: return "two reads of a list do not agree";
    case Fault::misordered_appends: return "a transaction's appends are not in its order";
    case Fault::unwritten_read: return "a read returned what nobody wrote";
    case Fault::g1a: return "a transaction read what one wrote that failed";
    case Fault::dirty_update: return "a committed write rests on one that failed";
    case Fault::g1b: return "a transaction read what another had not finished writing";
    case Fault::future_read: return "a transaction read what it wrote only later";
    case Fault::internal: return "a transaction did not see what it had read or written itself";
    case Fault::lost_update: return "two transactions replaced the same version";
    case Fault::non_monotonic_read:
      return "a transaction read a write of another one, and then missed one of its writes";
    case Fault::fractured_read: return "a transaction missed a write of one that it saw";
    case Fault::causality_violation:
      return "a transaction missed a write that causally precedes it";
    case Fault::no_view: return "no order of the writes makes what was read belong together";
    case Fault::no_snapshots: return "no snapshots explain what these transactions read and wrote";
    case Fault::no_order: return "no order of these transactions explains what they read";
  }
  return "";
}

}  // namespace faultline::transactions
