#include "harness/report/content/run_events.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <sstream>
#include <utility>

#include "harness/core/api_driver.hpp"
#include "harness/core/faults/fault_op.hpp"
#include "harness/core/faults/fault_periods.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/node_marks.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/point.hpp"
#include "harness/core/protocol/protocol_check.hpp"
#include "harness/core/scenario_op.hpp"
#include "harness/core/tools/fault_text.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/run/own_ops/cluster_waits.hpp"

namespace faultline {
namespace {

// Texts as they are, without quotes: "halves n1>n2 n2>n1".
std::string text_of(const Value& value) {
  if (value.is_text()) return printable(value.text());
  if (!value.is_list()) return value.is_nothing() ? "" : value.to_string();
  std::string text;
  for (const Value& item : value.list()) text += (text.empty() ? "" : " ") + text_of(item);
  return text;
}

std::string text_of_mark(const Op& op) {
  std::string what =
      op.f == f::kLeader ? printable(LeaderMark::of(op.value).text()) : text_of(op.value);
  if (const auto down = DownMark::of(op)) what = printable(down->node);
  if (const auto term = FallenTermMark::of(op)) {
    what = fmt::format("{}, from {} to {}", printable(term->node), term->from, term->to);
  }
  if (const auto starved = StarvedMark::of(op)) {
    what = fmt::format("(a program waited {:.3f} s for a processor)", to_seconds(starved->waited));
  }
  if (const Value::List parts = op.value.items(); op.f == kBrokenPromise && parts.size() == 2) {
    what = fmt::format("({}): {}", text_of(parts[0]), text_of(parts[1]));
  }
  if (const auto breach = op.f == kBrokenRule ? RuleBreach::parse(op.value) : std::nullopt) {
    what = printable(fmt::format("({}) at {:.6f} s: {}", breach->rule, to_seconds(breach->at),
                                 breach->sentence));
  }
  if (const auto tally = op.f == kMessagesRead ? MessageTally::parse(op.value) : std::nullopt) {
    what = fmt::format("({} of {}, {} others, {} not understood)", tally->of_protocol,
                       printable(tally->protocol), tally->others, tally->not_understood);
  }
  if (!op.error.empty()) what += (what.empty() ? "" : ": ") + printable(op.error.name());
  return what;
}

// A strike begins with its completion: until then the nemesis has only waited for the point.
RunPage::Fault band_of(const Strike& strike, Time at, Time healed) {
  const Time end = strikes_node(strike.fault.effect) ? healed : at + strike.delay;
  return {at, end, strike.fault.name(), kStrike.name(), strike.sentence(), "", at, strike.node};
}

RunPage::Fault band_of(const History& history, const FaultPeriod& period) {
  const Op& invoked = history[period.invocation];
  const Op& last = history[period.completion.value_or(period.invocation)];
  if (const auto strike = Strike::of(last)) return band_of(*strike, last.time, period.to);
  if (const auto hold = Hold::of(last))
    return {period.from,      period.to, kHoldNemesis, kThreadHeld.name(),
            hold->sentence(), "",        period.from};
  const std::string f = printable(invoked.f.name());
  RunPage::Fault fault{period.from, period.to, f, f, text_of(last.value)};
  if (invoked.f == kHoldThread) fault.what = nemesis_text(last);
  fault.told = told_by_links(last).value_or("");
  if (period.kind != nullptr && period.kind->strike.f == invoked.f) fault.name = period.kind->name;
  std::string outcome = " (unknown: no completion)";
  if (period.completion) {
    fault.struck = last.time;
    outcome = last.error.empty() ? "" : " (" + printable(last.error.name()) + ")";
  }
  fault.what += outcome;
  if (!fault.told.empty()) fault.told += outcome;
  return fault;
}

// Shows the loss with the latest of these faults that ended the node. `cause` is the function of
// the latest fault or cure.
void add_lost_writes(const LostWritesMark& lost, Symbol cause, Time at,
                     std::vector<RunPage::Fault>& faults) {
  const std::string text = printable(lost.text());
  const auto fault = std::find_if(faults.rbegin(), faults.rend(), [&](const auto& each) {
    return cause == kStrike || cause == kRecover ? lost.node == each.node : lost.is_of(each.text());
  });
  if (fault != faults.rend()) {
    fault->what += " (" + text + ")";
  } else {
    faults.push_back({at, at, kLostWrites.name(), kLostWrites.name(), text});
  }
}

// Follows the leaders through the completions of the nemesis. Nobody tells that there is no leader;
// but a node that was ended leads no more, nor does one that stands still. If nobody else led
// meanwhile, it leads again when it goes on.
class SeenLeaders {
 public:
  void see(const Op& op) {
    // A successor that had won before the heal would have been seen by now.
    if (op.time - kSecond > healed_) hit_ = healed_ = kNever;
    if (const std::optional<LeaderMark> mark = leader_seen_by(op)) return see_leader(op, *mark);
    if (all_.empty()) return;
    const NodeId leader = node_named(all_.back().node).value_or(kClients);
    const std::optional<FaultOp> fault = FaultOp::of(op);
    const std::optional<DeathMark> death = DeathMark::of(op);
    if (fault && is_fault_or_cure(op) && fault->is_cure()) healed_ = std::min(healed_, op.time);
    if (fault && is_fault_or_cure(op) && !fault->is_cure() && fault->named.contains(leader)) {
      hit_ = std::min(hit_, op.time);
      healed_ = kNever;
    }
    if (!(fault ? fault->nodes : nodes_of(death ? death->node : "")).contains(leader)) return;
    // A restart that was refused may still name its node.
    const bool was_refused =
        fault && fault->function->has(FaultFunction::restarts) && fault->has_error;
    const bool pauses = fault && fault->leaves == Harm::paused;
    if (!was_refused && (death || pauses || fault->ends_programs())) {
      all_.back().until = std::min(all_.back().until, op.time);
      is_paused_ = pauses && (is_paused_ || all_.back().until == op.time);
    } else if ((op.f == kResumeNodes || op.f == kRecover) && std::exchange(is_paused_, false)) {
      all_.push_back({op.time, kNever, all_.back().node, all_.back().term});
      hit_ = kNever;
    }
  }

  void lose_sight(Time at) {
    if (!all_.empty()) all_.back().until = std::min(all_.back().until, at);
  }

  std::vector<RunPage::Leader> take() { return std::move(all_); }

 private:
  void see_leader(const Op& op, const LeaderMark& mark) {
    const bool is_marked = op.f == f::kLeader;
    if (!is_marked) asked_ = op.time;
    if (asked_ != kNever && !all_.empty() && confirms(mark, all_.back())) {
      hit_ = kNever;
      return;
    }
    if (is_marked && op.time == asked_) return;  // This older mark had to wait for that op.
    // The successor may have won at any time since the fault that has hit the leader.
    if (!all_.empty()) all_.back().until = std::min({all_.back().until, op.time, hit_});
    all_.push_back({op.time, kNever, printable(mark.node), mark.term});
    is_paused_ = false;
    hit_ = kNever;
  }

  // Returns whether the mark only names the current leader again, whose term it may add.
  static bool confirms(const LeaderMark& mark, RunPage::Leader& current) {
    if (current.until != kNever || current.node != printable(mark.node)) return false;
    if (!current.term) current.term = mark.term;
    return !mark.term || mark.term == current.term;
  }

  std::vector<RunPage::Leader> all_;
  bool is_paused_ = false;  // whether the last leader only stands still
  Time asked_ = kNever;     // when a wait or a hand-over last found the leader
  Time hit_ = kNever;       // when a fault hit the last leader, unless it was seen since
  Time healed_ = kNever;    // the first heal after that fault
};

// A node's clock: it goes `permille` thousandths as fast as it should since `since`.
struct Going {
  std::vector<std::pair<Time, Duration>> points;
  int permille = 1000;

  void change(Time now, int to) {
    const auto [since, ahead] = points.empty() ? std::pair<Time, Duration>(0, 0) : points.back();
    if (points.empty()) points.emplace_back(0, 0);
    points.emplace_back(now, ahead + (now - since) / 1000 * (permille - 1000));
    permille = to;
  }
  void step(Time now, Duration by) {
    change(now, permille);
    points.emplace_back(now, points.back().second + by);
  }
};

}  // namespace

std::string nemesis_text(const Op& op) {
  if (const auto strike = Strike::of(op)) return printable(strike->sentence());
  if (const auto hold = Hold::of(op)) return hold->sentence();
  if (const auto hold = op.f == kHoldThread ? Hold::parse(op.value) : Error{})
    return hold->sentence("is to be held");
  if (const auto lost = LostWritesMark::of(op)) return printable(lost->text());
  if (const auto death = DeathMark::of(op)) {
    return printable(fmt::format("{} is found dead: it {}", death->node, death->how));
  }
  if (auto links = told_by_links(op)) return *links;
  const std::string what = text_of_mark(op);
  return printable(op.f.name()) + (what.empty() ? "" : " ") + what;
}

std::vector<RunPage::Fault> faults_of(const History& history) {
  const std::vector<FaultPeriod> periods = fault_periods(history);
  auto period = periods.begin();
  std::vector<RunPage::Fault> faults;
  Symbol latest;
  for (const NemesisOp& op : nemesis_ops(history)) {
    const Op& invoked = history[op.invocation];
    if (is_fault_or_cure(invoked.f)) latest = invoked.f;
    if (const auto lost = LostWritesMark::of(invoked)) {
      add_lost_writes(*lost, latest, invoked.time, faults);
    }
    if (period != periods.end() && period->invocation == op.invocation) {
      if (op.completion || invoked.f != kStrike) faults.push_back(band_of(history, *period));
      ++period;
    }
  }
  return faults;
}

std::vector<Cure> cures_of(const History& history) {
  std::vector<Cure> cures;
  for (const NemesisOp& of : nemesis_ops(history)) {
    if (!of.completion) continue;
    const Op& op = history[*of.completion];
    if ((is_fault_or_cure(op) && is_cure(op.f)) || op.f == f::kHealed) {
      cures.push_back({op.time, *of.completion, op.f.name()});
    }
  }
  return cures;
}

std::vector<RunPage::Mark> marks_of(const History& history) {
  std::vector<RunPage::Mark> marks;
  for (const NemesisOp& of : nemesis_ops(history)) {
    if (!of.completion || !is_mark(history[*of.completion].f)) continue;
    const Op& op = history[*of.completion];
    // There may be a mark of starvation each second, and clients that were late because of it say
    // so themselves. Lost writes are shown with their fault, and holds with the evidence.
    if (op.f == kStarved || op.f == kThreadHeld || op.f == kLostWrites || op.f == kMessagesRead)
      continue;
    marks.push_back({op.time, op.f.name(), text_of_mark(op)});
  }
  return marks;
}

bool deposes_leaders(const Op& op) {
  if (op.f != kCompareAnswers) return false;
  const std::string occasion = occasion_of(op);
  return occasion != "nodes" && occasion != kErrorsOccasion && occasion != kTwinOccasion;
}

std::vector<RunPage::Leader> leaders_seen(const History& history) {
  SeenLeaders leaders;
  for (const NemesisOp& of : nemesis_ops(history)) {
    if (!of.completion) continue;
    const Op& done = history[*of.completion];
    const Time begun = history[of.invocation].time;
    if (done.time > begun && deposes_leaders(done)) leaders.lose_sight(begun);
    leaders.see(done);
  }
  return leaders.take();
}

std::vector<RunPage::Leader> leaders_of(const History& history) {
  const bool is_watched = std::ranges::any_of(
      history, [](const Op& op) { return op.is_nemesis() && op.f == f::kLeader; });
  return is_watched ? leaders_seen(history) : std::vector<RunPage::Leader>();
}

std::vector<RunPage::Clock> clocks_of(const History& history) {
  std::map<std::string, Going> clocks;
  for (const Op& op : history) {
    if (!is_fault_or_cure(op)) continue;
    if (op.f == kRestoreClock) {
      for (auto& [node, clock] : clocks) clock.change(op.time, 1000);
    }
    if ((op.f != kSkewClock && op.f != kRestoreClock) || !op.value.is_text()) continue;
    std::istringstream words(op.value.text());
    for (std::string word; words >> word;) {
      const auto equals = std::min(word.find('='), word.size() - 1);
      const bool is_ahead = word[equals + 1] == '+';
      int amount = 1000;
      const char* const end = word.data() + word.size();
      const char* const read =
          std::from_chars(word.data() + equals + (is_ahead ? 2 : 1), end, amount).ptr;
      Going& clock = clocks[word.substr(0, equals)];
      if (read == end) {
        clock.change(op.time, amount);
      } else if (std::string_view(read, static_cast<std::size_t>(end - read)) == "ms") {
        clock.step(op.time, amount * kMillisecond);
      }
    }
  }
  std::vector<RunPage::Clock> all;
  for (auto& [node, clock] : clocks) {
    clock.change(history.back().time, 1000);
    all.push_back({printable(node), std::move(clock.points)});
  }
  return all;
}

}  // namespace faultline
