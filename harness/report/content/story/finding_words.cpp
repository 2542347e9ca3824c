#include "harness/report/content/story/finding_words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include "checkers/kinds.hpp"
#include "harness/core/faults/fault_op.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/node.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/protocol/protocol_check.hpp"
#include "harness/core/tools/op_text.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/report/content/facts/run_focus.hpp"
#include "harness/report/content/story/fault_words.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline::storytelling {
namespace {

struct KindWords {
  const char* predicate;  // It follows the nodes, or "The cluster".
  const char* label;
};

const KindWords* words_of_kind(const Finding& finding) {
  static const std::map<std::string_view, KindWords> kWords{
      {run_kind::kNodeCrashed, {"crashed", "crashed"}},
      {run_kind::kNodeExited, {"exited by itself", "exited"}},
      {run_kind::kNodeDown, {"did not come back", "not back"}},
      {run_kind::kNodeBehind, {"did not catch up", "behind"}},
      {run_kind::kDifferentData, {"held different data", "differs"}},
      {run_kind::kTermFell, {"went back to an earlier term", "term fell"}},
      {run_kind::kBrokenRule, {"broke a rule of the protocol", "broke a rule"}},
      {run_kind::kFailedUpgrade, {"did not come up with the new version", "not back"}},
      {run_kind::kNoRecovery, {"did not serve in the end", "stuck"}},
      {run_kind::kOutage, {"stopped serving", "stuck"}}};
  const auto words = kWords.find(finding.kind);
  return words == kWords.end() ? nullptr : &words->second;
}

// Returns the positions of the invocations, in order.
std::vector<std::size_t> witnesses_of(const Finding& finding, const StorySources& sources) {
  const History& history = sources.history;
  std::vector<std::size_t> events = finding.events;
  // The results of an old run may name no operations, but its evidence does.
  if (finding.kind.empty() && sources.evidence != nullptr) {
    for (const Evidence::Part& part : sources.evidence->parts) {
      if (part.core && events.empty()) events = part.core->ops;
    }
  }
  std::set<std::size_t> invocations;
  for (std::size_t event : events) {
    if (event >= history.size()) continue;
    const Process process = history[event].process;
    const auto is_invocation = [&] {
      return history[event].process == process && history[event].type == OpType::invoke;
    };
    if (process < 0) continue;
    while (event > 0 && !is_invocation()) --event;
    if (is_invocation()) invocations.insert(event);
  }
  return {invocations.begin(), invocations.end()};
}

// Returns the operation that the check has named, or else the one that was answered last.
std::size_t wrong_among(const std::vector<std::size_t>& witnesses, const StorySources& sources) {
  const auto named = failing_op_in(sources.results, sources.history);
  if (named && std::ranges::count(witnesses, *named) > 0) return *named;
  return std::ranges::max(witnesses, {}, [&](std::size_t invoked) {
    const Op* const done = completion_of(sources.history, invoked);
    return done == nullptr || done->type == OpType::info ? 0 : done - sources.history.data();
  });
}

// Returns "write 3 via n1 is acknowledged" or "read via n2 returns nil".
std::string operation_words(const OpText& words, const Op& invoked, const Op* done,
                            const std::string& via) {
  constexpr std::size_t kMaxValue = 70;
  if (words.is_api_call(invoked) && done != nullptr && !words.result(invoked, *done).empty()) {
    return fmt::format("{}{} returns {}", abridged(words.argument(*done), kMaxValue), via,
                       abridged(words.result(invoked, *done), kMaxValue));
  }
  const std::string argument = words.argument(invoked);
  std::string call = printable(invoked.f.name());
  if (argument.size() > kMaxValue / 3) {
    call += fmt::format("{} ({})", via, abridged(argument, kMaxValue));
  } else {
    call += (argument.empty() ? "" : " ") + argument + via;
  }
  if (done == nullptr) return call + " gets no answer";
  const std::string error = done->error.empty() ? "" : ": " + abridged(done->error.name(), 40);
  if (done->type == OpType::info) return call + " has an unknown outcome" + error;
  if (done->type == OpType::fail) return call + " fails" + error;
  if (invoked.f != f::kRead && done->value == invoked.value) return call + " is acknowledged";
  const std::string result = words.result(invoked, *done);
  if (result.empty()) return call + (invoked.f == f::kRead ? " returns nil" : " is acknowledged");
  return call + " returns " + abridged(result, kMaxValue);
}

// Names a transaction as its anomaly does, and says why it comes before the next one of the cycle.
// Returns whether it belongs to an anomaly.
bool name_transaction(const Evidence& evidence, std::size_t invoked, const std::string& via,
                      FailureStory::Step& step) {
  constexpr std::size_t kMaxText = 110;
  for (const Evidence::Part& part : evidence.parts) {
    for (std::size_t i = 0; part.anomaly && i < part.anomaly->transactions.size(); ++i) {
      const TransactionAnomaly::Transaction& transaction = part.anomaly->transactions[i];
      if (transaction.invoked != invoked) continue;
      step.label = fmt::format("T{}", i + 1);
      step.text = step.label + via + ": " + abridged(transaction.text, kMaxText);
      const auto edge = std::ranges::find(part.anomaly->steps, i, &TransactionAnomaly::Step::from);
      if (edge != part.anomaly->steps.end()) step.detail = abridged(edge->why, kMaxText);
      return true;
    }
  }
  return false;
}

// Says what became of a write that a read has missed.
enum class Fate : std::uint8_t { seen_later, gone, unclear };

// The write seems gone if nothing has replaced it, and the healed cluster still does not return it.
// A single read of a cluster may have hit a node that lags.
Fate fate_of_write(const Op& write, std::size_t missing_read, const StorySources& sources) {
  const History& history = sources.history;
  const Value written = write.f == f::kCas ? write.value.items().back() : write.value;
  int misses = 0;
  bool is_healed = false;
  bool is_missed_in_the_end = false;
  for (std::size_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    is_healed |= op.f == f::kHealed;
    if (i < missing_read || op.is_nemesis() || op.key != write.key || op.type != OpType::invoke)
      continue;
    const Op* const done = completion_of(history, i);
    if (done != nullptr && done->type == OpType::fail) continue;
    const bool is_ok = done != nullptr && done->type == OpType::ok;
    if (op.f == f::kCas && is_ok && op.value.items().front() == written) return Fate::seen_later;
    if (op.f != f::kRead) return Fate::unclear;
    if (!is_ok) continue;
    if (done->value == written) return Fate::seen_later;
    ++misses;
    is_missed_in_the_end |= is_healed;
  }
  return is_missed_in_the_end && (misses > 1 || sources.nodes == 1) ? Fate::gone : Fate::unclear;
}

// Unless all nodes are known to hold the same in the end, others may have what a read has missed.
bool have_same_data(const StorySources& sources) {
  std::set<std::string> nodes;
  std::map<std::string, std::set<std::string>> data;  // by part
  for (const Op& op : sources.history) {
    const auto marks = ContentsMark::all_of(op);
    if (!marks) continue;
    nodes.clear();
    data.clear();
    for (const ContentsMark& mark : *marks)
      nodes.insert(mark.node), data[mark.part].insert(mark.data);
  }
  const auto is_one = [](const auto& part) { return part.second.size() == 1; };
  return sources.nodes == 1 ||
         (std::cmp_equal(nodes.size(), sources.nodes) && std::ranges::all_of(data, is_one));
}

struct MissedWrite {
  std::size_t write = 0;  // These are the positions of the invocations.
  std::size_t read = 0;
  Fate fate = Fate::unclear;
};

// Returns nullopt unless the finding is a stale read of a register.
std::optional<MissedWrite> missed_write_of(const Finding& finding, const StorySources& sources) {
  const History& history = sources.history;
  const std::vector<std::size_t> all = witnesses_of(finding, sources);
  if (finding.kind != kinds::kStaleRead || all.empty()) return std::nullopt;
  const std::size_t read = wrong_among(all, sources);
  const auto write = std::find_if(all.rbegin(), all.rend(), [&](std::size_t i) {
    const bool is_cas = history[i].f == f::kCas && history[i].value.items().size() == 2;
    return i < read && (history[i].f == f::kWrite || is_cas);
  });
  if (history[read].f != f::kRead || write == all.rend()) return std::nullopt;
  return MissedWrite{*write, read, fate_of_write(history[*write], read, sources)};
}

}  // namespace

FailureStory::Step operation_step(const StorySources& sources, const OpText& words,
                                  std::size_t position, bool is_wrong) {
  constexpr std::size_t kMaxLabel = 11;
  const Op& invoked = sources.history[position];
  const Op* const done = completion_of(sources.history, position);
  const int nodes = sources.nodes_with_clients;
  const bool has_ended = done != nullptr && done->type != OpType::info;
  const std::string answering = has_ended && done->type == OpType::ok && sources.answering_node
                                    ? sources.answering_node(invoked.time, done->time)
                                    : "";
  const bool is_known = node_named(answering).value_or(sources.nodes) < sources.nodes;
  const std::string lane =
      is_known ? answering : node_name(nodes > 0 ? invoked.process % nodes : kClients);
  const std::string via = is_known ? " at " + lane : nodes > 0 ? " via " + lane : "";
  FailureStory::Step step{has_ended ? done->time : invoked.time,
                          Kind::operation,
                          operation_words(words, invoked, done, via),
                          words.label(invoked, done),
                          {lane}};
  if (step.label.size() > kMaxLabel) step.label = printable(invoked.f.name());
  if (!invoked.key.is_nothing() && !words.is_of_store()) {
    step.detail = fmt::format("key {}, ", abridged(invoked.key.to_string(), 30));
  }
  step.detail += fmt::format("process {}", invoked.process);
  if (has_ended) step.detail += fmt::format(", sent at {:.3f} s", to_seconds(invoked.time));
  step.began = invoked.time;
  step.is_answered_there = is_known;
  // No single transaction of a cycle is to blame.
  const bool is_of_anomaly =
      sources.evidence != nullptr && name_transaction(*sources.evidence, position, via, step);
  if (is_wrong && !is_of_anomaly) step.kind = Kind::failure;
  return step;
}

std::string title_of(const Finding& finding) {
  const std::string nodes = listed(finding.nodes);
  if (const KindWords* const words = words_of_kind(finding)) {
    return fmt::format("{} {}", nodes.empty() ? "The cluster" : nodes, words->predicate);
  }
  std::string title = finding.kind.empty() ? "violation" : printable(finding.kind);
  const auto first = static_cast<unsigned char>(title.front());
  if (std::isupper(first) != 0 || finding.kind == kinds::kInternal) {
    return fmt::format("Transactions show the anomaly \"{}\"", title);
  }
  std::ranges::replace(title, '-', ' ');
  title.front() = static_cast<char>(std::toupper(first));
  return nodes.empty() ? title : title + " on " + nodes;
}

std::optional<FailureStory::Step> lost_write_of(const Finding& finding,
                                                const StorySources& sources) {
  const std::optional<MissedWrite> missed = missed_write_of(finding, sources);
  const std::vector<std::size_t> all = witnesses_of(finding, sources);
  const bool is_lost = missed ? missed->fate == Fate::gone : finding.kind == kinds::kLostWrite;
  if (!is_lost || all.empty()) return std::nullopt;
  return operation_step(sources, OpText(sources.history), missed ? missed->write : all.front(),
                        false);
}

bool may_blame_either_read(const Finding& finding, const StorySources& sources) {
  const History& history = sources.history;
  const std::vector<std::size_t> all = witnesses_of(finding, sources);
  if (finding.kind != kinds::kStaleRead || all.empty()) return false;
  const std::size_t wrong = wrong_among(all, sources);
  const auto at = std::ranges::find(all, wrong);
  const Op* const earlier = at == all.begin() ? nullptr : completion_of(history, *std::prev(at));
  if (earlier == nullptr || earlier->f != f::kRead) return false;
  const auto writes_it = [earlier](const Op& op) {
    const bool is_cas = op.f == f::kCas && op.value.items().size() == 2;
    return op.key == earlier->key && (is_cas || op.f == f::kWrite) &&
           (is_cas ? op.value.items().back() : op.value) == earlier->value;
  };
  const auto acknowledges_it = [&](const Op& op) { return op.type == OpType::ok && writes_it(op); };
  const auto before = std::span(history).first(wrong);
  return std::ranges::any_of(before, writes_it) && std::ranges::none_of(before, acknowledges_it);
}

std::string title_of(const Finding& finding, const StorySources& sources) {
  if (may_blame_either_read(finding, sources)) return "Stale read, or read of an uncommitted write";
  const std::optional<MissedWrite> missed = missed_write_of(finding, sources);
  if (!missed) return title_of(finding);
  const Fate fate = missed->fate;
  if (fate == Fate::gone)
    return have_same_data(sources) ? "Lost write" : "Stale read or lost write";
  const auto between =
      std::span(sources.history).subspan(missed->write, missed->read - missed->write);
  const bool has_restart = std::ranges::any_of(between, [](const Op& op) {
    const auto fault = op.is_nemesis() && is_fault_or_cure(op) ? FaultOp::of(op) : std::nullopt;
    return fault && fault->ends_programs();
  });
  return fate == Fate::unclear && has_restart ? "Stale read or lost write" : title_of(finding);
}

FailureStory::Step finding_step(const Finding& finding, Time at) {
  constexpr std::size_t kMaxIdentity = 120;
  const KindWords* const words = words_of_kind(finding);
  return {at,
          Kind::failure,
          title_of(finding),
          words != nullptr ? words->label : "violation",
          finding.nodes,
          abridged(finding.identity, kMaxIdentity)};
}

std::vector<FailureStory::Step> breach_steps(const Finding& finding, const History& history) {
  const bool has_mark = finding.kind == run_kind::kBrokenRule && !finding.events.empty() &&
                        finding.events.front() < history.size();
  const auto breach =
      has_mark ? RuleBreach::parse(history[finding.events.front()].value) : std::nullopt;
  if (!breach) return {};
  std::vector<FailureStory::Step> steps;
  for (const RuleBreach::Message& one : breach->messages) {
    const std::string kind = printable(one.text.substr(0, one.text.find_first_of(" ,")));
    steps.push_back({one.sent,
                     Kind::message,
                     printable(fmt::format("{} to {}: {}", one.from, one.to, one.text)),
                     kind,
                     {printable(one.from), printable(one.to)}});
  }
  steps.push_back(finding_step(finding, breach->at));
  steps.back().text = printable(breach->sentence);
  steps.back().detail = "this breaks the rule " + printable(breach->rule);
  return steps;
}

std::vector<FailureStory::Step> operation_steps(const Finding& finding,
                                                const StorySources& sources) {
  constexpr std::size_t kMaxAtEachEnd = 3;
  const std::vector<std::size_t> all = witnesses_of(finding, sources);
  // The reason names a command that failed. Its arguments are long, and may have secrets.
  if (all.empty() || finding.kind == kinds::kCommandFailed) return {};
  const std::size_t wrong = wrong_among(all, sources);
  const bool is_of_answers = std::ranges::count(run_kind::kAll, finding.kind) == 0;
  const OpText words(sources.history);
  std::vector<FailureStory::Step> steps;
  std::size_t left_out = 0;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (i >= kMaxAtEachEnd && i + kMaxAtEachEnd < all.size() && all[i] != wrong) {
      ++left_out;
      continue;
    }
    steps.push_back(operation_step(sources, words, all[i], is_of_answers && all[i] == wrong));
    steps.back().left_out = std::exchange(left_out, 0);
  }
  std::ranges::stable_sort(steps, {}, &FailureStory::Step::at);
  return steps;
}

}  // namespace faultline::storytelling
