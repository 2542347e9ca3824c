#include "harness/api/answer_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "checkers/labels.hpp"
#include "checkers/outcome.hpp"
#include "checkers/starvation.hpp"
#include "harness/api/call_op.hpp"
#include "harness/api/names.hpp"
#include "harness/core/api_driver.hpp"
#include "harness/core/node.hpp"
#include "harness/core/tools/trimmed.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline::api {
namespace {

constexpr std::size_t kMaxExcerpt = 120;

std::string excerpt_from(const std::string& text, std::size_t begin = 0) {
  return printable(fmt::format("{}{}{}", begin > 0 ? "..." : "", text.substr(begin, kMaxExcerpt),
                               text.size() - begin > kMaxExcerpt ? "..." : ""));
}

std::string request_of(const Anomaly& anomaly) {
  return anomaly.call + (anomaly.arguments == "{}" ? "" : " " + anomaly.arguments);
}

// Returns a line for each answer, and one that marks where the second differs from the first.
std::string both_answers(const Anomaly& anomaly) {
  const auto value_of = [&anomaly](const Sighting& seen) {
    return printable(anomaly.path == "status" ? seen.answer : seen.value);
  };
  const auto line_of = [&](const Sighting& seen) {
    return printable(fmt::format("  {:>8.3f} s  {}  {} = ", to_seconds(seen.time), seen.node,
                                 anomaly.path.empty() ? "answer" : anomaly.pointer));
  };
  const std::string first = value_of(anomaly.first);
  const std::string second = value_of(anomaly.second);
  const auto [in_first, begin] = std::ranges::mismatch(first, second);
  const auto end = std::mismatch(first.rbegin(), std::reverse_iterator(in_first), second.rbegin(),
                                 std::reverse_iterator(begin))
                       .second.base();
  const auto columns = [](const std::string& text) {
    const auto begins_character = [](char c) {
      return (static_cast<unsigned>(c) & 0xC0U) != 0x80U;
    };
    return static_cast<std::size_t>(std::ranges::count_if(text, begins_character));
  };
  return fmt::format("{}{}\n{}{}\n{:{}}{}\n", line_of(anomaly.first), first,
                     line_of(anomaly.second), second, "",
                     columns(line_of(anomaly.second).append(second.begin(), begin)),
                     std::string(std::max<std::size_t>(columns({begin, end}), 1), '^'));
}

std::string details_of(const Outcome& outcome) {
  constexpr std::size_t kMaxShown = 20;
  std::string text;
  std::string request;
  for (std::size_t i = 0; i < std::min(outcome.anomalies.size(), kMaxShown); ++i) {
    const Anomaly& one = outcome.anomalies[i];
    if (one.kind != kDifferentAnswers) continue;
    if (std::exchange(request, request_of(one)) != request_of(one))
      text += fmt::format("The answers to {} differ:\n", printable(request));
    text += both_answers(one);
  }
  if (text.empty())
    return "If the call may block by design, add it to 'waits' in the target's 'api'.\n";
  return text +
         "Nothing was written in between. If a field is not data, add it to 'varies' or "
         "'unordered' in the target's 'api'.\nIf the system may still be at work by design, as "
         "with gossip or retries, raise 'settle'.\n";
}

// `nodes` is 0 if clients have no nodes of their own.
std::string last_calls_before(const History& history, std::size_t event, int nodes) {
  constexpr int kMaxShown = 8;
  std::string text;
  for (int shown = 0; shown < kMaxShown && event-- > 0;) {
    const Op& op = history[event];
    const auto call = op.f == kApiCall && op.type != OpType::invoke ? CallOp::of(op) : std::nullopt;
    if (!call) continue;
    text.insert(
        0, fmt::format(
               "  {:>8.3f} s  {}{} -> {}\n", to_seconds(op.time),
               nodes > 0 ? "via " + node_name(static_cast<NodeId>(op.process % nodes)) + "  " : "",
               excerpt_from(call->name + " " + json_text(call->arguments)),
               excerpt_from(call->status.empty() ? op.error.name() : call->status)));
    ++shown;
  }
  return text.empty() ? text : "The last calls were:\n" + text + "\n";
}

// One bug mostly shows in many fields and calls. So each call counts with one field, and only if no
// earlier call has shown a field of that name. One unanswered call stands for all.
std::vector<Anomaly> distinct_among(const std::vector<Anomaly>& all) {
  std::vector<Anomaly> distinct;
  std::set<std::string> names;
  std::set<std::string> calls;
  for (const Anomaly& one : all) {
    const bool is_new = names.insert(one.kind + one.path.substr(one.path.rfind('/') + 1)).second;
    if (is_new && calls.insert(one.call + " " + one.occasion).second) distinct.push_back(one);
  }
  return distinct;
}

class AnswerCheck final : public Checker {
 public:
  explicit AnswerCheck(const std::vector<Call>& calls) {
    for (const Call& call : calls) unsent_[call.name];
  }

  std::string name() const override { return kApiWorkload; }

  Report check(const History& history, const Watch& watch) const override {
    Report report{.checker = name(), .verdict = Verdict::valid};
    std::int64_t answers = 0;
    std::map<std::string, std::int64_t> occasions;
    Value::List noise;
    std::string why = "no two answers to one read came";
    bool is_healed = false;
    bool has_data = false;
    bool has_unread_writes = false;
    for (std::size_t i = 0; i < history.size(); ++i) {
      const Op& event = history[i];
      is_healed |= event.f == f::kHealed;
      has_unread_writes |= event.f == kApiCall && event.type == OpType::ok;
      const std::optional<Outcome> outcome = Outcome::of(event);
      if (!outcome) continue;
      answers += outcome->answers;
      has_data |= outcome->has_data;
      has_unread_writes &= outcome->answers == 0;
      if (event.error.empty()) ++occasions[occasion_of(event)];
      if (!event.error.empty()) why = event.error.name();
      if (!event.error.empty() && is_healed && report.reason.empty())
        report.reason =
            printable(fmt::format("the last 'compare: {}' was {}", occasion_of(event), why));
      for (const auto& [field, reason] : outcome->noise)
        noise.push_back(Value::List{field, reason});
      if (!outcome->anomalies.empty() && report.findings.empty())
        judge(history, i, *outcome, watch, report);
    }
    std::map<std::string, CallCount> counts = count_calls(history);
    counts.insert(unsent_.begin(), unsent_.end());
    Value::List calls;
    for (const auto& [call, count] : counts)
      calls.push_back(Value::List{call, count.succeeded, count.sent});
    report.facts = {{"compared_answers", answers}, {kCallCounts, calls}, {"noise", noise}};
    for (const auto& [occasion, count] : occasions)
      report.facts.emplace_back("comparisons." + occasion, count);
    if (report.verdict == Verdict::valid && (answers == 0 || has_unread_writes)) {
      set_unknown(report, DoubtKind::too_little_tested,
                  "no answers were compared after the last call: " + printable(why));
    } else if (report.verdict == Verdict::valid && !has_data) {
      set_unknown(report, DoubtKind::too_little_tested,
                  "no compared read has shown the effect of a write, so no data were compared; the "
                  "calls may lack 'headers', 'arguments' or 'failure' in the target's 'api', or "
                  "nothing was left to read");
    }
    return report;
  }

 private:
  static void judge(const History& history, std::size_t event, const Outcome& outcome,
                    const Watch& watch, Report& report) {
    std::vector<Finding> findings;
    for (const Anomaly& one : distinct_among(outcome.anomalies)) {
      const std::string reason = describe(one);
      const std::string excuse = Starvation(history).excuse(one.first.time, one.second.time);
      if (!excuse.empty()) return set_unknown(report, DoubtKind::busy_machine, reason + excuse);
      findings.push_back(
          {one.kind, reason, printable(one.field()), {event}, {one.second.node}, one.second.time});
    }
    set_invalid(report, std::move(findings));
    const int nodes = watch.labels != nullptr ? watch.labels->nodes : 0;
    report.text = last_calls_before(history, event, nodes) + details_of(outcome);
  }

  std::map<std::string, CallCount> unsent_;
};

}  // namespace

std::map<std::string, CallCount> count_calls(const History& history) {
  std::map<std::string, CallCount> counts;
  for (const Op& event : history) {
    const std::optional<CallOp> done =
        event.type == OpType::invoke ? std::nullopt : CallOp::of(event);
    if (!done) continue;
    CallCount& count = counts[done->name];
    ++count.sent;
    if (event.type == OpType::ok) {
      ++count.succeeded;
    } else {
      const std::string answer =
          done->answer.is_null() ? "" : " " + std::string(trimmed(bare_text(done->answer)));
      count.last_error = count.errors[done->status] = excerpt_from(done->status + answer);
    }
  }
  return counts;
}

std::string describe(const Anomaly& anomaly) {
  const auto& [kind, call, arguments, drawn, path, pointer, occasion, is_of_order, first, second] =
      anomaly;
  const char* const when = occasion == "leaders"       ? " after a change of the leader"
                           : occasion == "restart"     ? " after a restart of all nodes"
                           : occasion == "snapshot"    ? " after a snapshot and a restart"
                           : second.node == first.node ? " later"
                                                       : "";
  if (kind == kUnansweredCall) {
    return fmt::format("{} got no answer for {:.0f} s{}, although all nodes were ready ({})",
                       excerpt_from(request_of(anomaly)), to_seconds(second.time - first.time),
                       when, excerpt_from(second.value));
  }
  const auto same = static_cast<std::size_t>(std::ranges::mismatch(first.value, second.value).in1 -
                                             first.value.begin());
  const std::size_t begin = same < kMaxExcerpt / 2 ? 0 : same - kMaxExcerpt / 4;
  return fmt::format("{}: {}{} was {} at {}, but {} at {}{}", excerpt_from(request_of(anomaly)),
                     is_of_order ? "the order of " : "",
                     path.empty() ? "the answer" : printable(pointer),
                     excerpt_from(first.value, begin), printable(first.node),
                     excerpt_from(second.value, begin), printable(second.node), when);
}

std::unique_ptr<Checker> make_answer_check(const std::vector<Call>& calls) {
  return std::make_unique<AnswerCheck>(calls);
}

}  // namespace faultline::api
