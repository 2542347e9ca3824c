#include "checkers/member_lists.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/findings.hpp"
#include "checkers/starvation.hpp"
#include "harness/core/faults/cluster_state.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/node.hpp"
#include "harness/core/tools/quantile.hpp"

namespace faultline {
namespace {

using Names = std::set<std::string>;

// What is known to be done to the nodes, as the history goes on.
class Situation {
 public:
  // When clients begin the nodes have only just been started.
  explicit Situation(const History& history) : since_(history.empty() ? 0 : history.front().time) {}

  void begin(const Op& fault) {
    if (!matters(fault.f)) return;
    ++open_;
    ++changes_;
  }

  void end(const Op& fault, std::uint32_t at) {
    if (!matters(fault.f)) return;
    --open_;
    ++changes_;
    since_ = fault.time;
    last_ = at;
    killed_ = started_ = false;
    apply(fault);
  }

  bool is_certain() const { return open_ == 0 && others_.empty(); }
  std::uint32_t changes() const { return changes_; }  // differs whenever something was done
  Time since() const { return since_; }
  std::optional<std::uint32_t> last() const { return last_; }  // event: what was done last
  bool killed() const { return killed_; }                      // that was, some and nothing else
  bool started() const { return started_; }
  bool is_dead(const std::string& node) const { return has(node, Harm::down, true); }
  // Nobody need start a node again that has ended by itself.
  bool may_be_either(const std::string& node) const {
    return has(node, Harm::paused, true) || has(node, Harm::down, false);
  }

 private:
  static bool matters(Symbol f) { return is_fault_or_cure(f) || f == f::kHealed || f == f::kDied; }

  bool has(const std::string& node, Harm kind, bool is_of_fault) const {
    return std::ranges::any_of(cluster_.harms(), [&](const NodeHarm& harm) {
      return harm.kind == kind && harm.cure.empty() != is_of_fault && node_name(harm.node) == node;
    });
  }

  void apply(const Op& done) {
    cluster_.see(done);
    const std::optional<FaultOp> fault = FaultOp::of(done);
    const Harm harm = fault ? fault->kind->strike.leaves : Harm::other;
    if (done.f == f::kHealed) {
      others_.clear();
      if (!done.error.empty()) others_["what could not be healed"] = 1;
    } else if (harm == Harm::down || harm == Harm::paused) {
      killed_ = harm == Harm::down && fault->is_strike();
      started_ = harm == Harm::down && fault->is_cure();
      if (fault->has_error && !fault->nodes.empty()) others_["what may have failed"] = 1;
    } else if (done.f == kSlowDisk) {
      others_["slow disks"] = 1;
    } else if (done.f == kSpeedUpDisks) {
      others_.erase("slow disks");
    } else if (done.f != f::kDied && done.f != kStall && done.f != kWipeDisk &&
               done.f != kDamageFile) {
      apply_other(done.f.name());  // The last three leave nothing broken.
    }
  }

  // start-partition is over with stop-partition, skew-clock with restore-clock.
  void apply_other(std::string_view f) {
    const std::string what(f.substr(f.find('-') + 1));
    if (!f.starts_with("stop-") && !f.starts_with("restore-")) {
      ++others_[what];
    } else if (const auto found = others_.find(what); found != others_.end()) {
      if (--found->second == 0) others_.erase(found);
    }
  }

  int open_ = 0;
  std::uint32_t changes_ = 0;
  Time since_;
  std::optional<std::uint32_t> last_;
  bool killed_ = false;
  bool started_ = false;
  ClusterState cluster_{NodeSet()};
  std::map<std::string, int> others_;
};

struct Asked {
  std::uint32_t at = 0;
  std::uint32_t changes = 0;
};

class Lists {
 public:
  Lists(const History& history, int nodes, Duration bound)
      : history_(history), bound_(bound), starvation_(history), situation_(history) {
    for (NodeId node = 0; node < nodes; ++node) all_.insert(node_name(node));
  }

  // Error: an op that is no read of a list.
  OpResult<void> read() {
    std::map<std::size_t, bool> nemesis;  // event -> whether something ends there
    for (const NemesisOp& op : nemesis_ops(history_)) {
      nemesis[op.invocation] = false;
      if (op.completion) nemesis[*op.completion] = true;
    }
    std::map<Process, Asked> open;
    for (std::uint32_t at = 0; at < history_.size(); ++at) {
      const Op& op = history_[at];
      if (const auto found = nemesis.find(at); found != nemesis.end()) {
        found->second ? situation_.end(op, at) : situation_.begin(op);
      } else if (op.is_nemesis()) {
        continue;
      } else if (op.type == OpType::invoke) {
        open[op.process] = {at, situation_.changes()};
      } else if (op.type == OpType::ok) {
        if (op.f != f::kRead || !is_list(op.value)) {
          return OpError{at, "expected a read that returns names of nodes, not " + to_string(op)};
        }
        look_at(open[op.process], at);
      }
    }
    return {};
  }

  void tell(const Watch& watch, Report& report) && {
    report.facts.emplace_back("lists", lists_);
    report.facts.emplace_back("judged", judged_);
    add_times("dead_noticed_ms", std::move(dead_noticed_), report);
    add_times("start_noticed_ms", std::move(start_noticed_), report);
    if (judged_ == 0) {
      findings_.add_unknown(
          {}, DoubtKind::too_little_tested,
          fmt::format(
              "no list of members was read after the nodes had been free of faults for {:.0f} s",
              to_seconds(bound_)));
    }
    std::move(findings_).tell(history_, watch, report);
  }

 private:
  static bool is_list(const Value& value) {
    const Value::List items = value.items();
    return std::ranges::all_of(items, &Value::is_text);
  }

  static void add_times(const char* name, std::vector<Duration> times, Report& report) {
    if (times.empty()) return;
    std::ranges::sort(times);
    report.facts.emplace_back(
        name, Value(quantile(times, 50) / kMillisecond, times.back() / kMillisecond));
  }

  void look_at(const Asked& asked, std::uint32_t at) {
    const Value::List items = history_[at].value.items();
    ++lists_;
    if (items.empty() || asked.changes != situation_.changes() || !situation_.is_certain()) return;
    Names listed;
    for (const Value& name : items) listed.insert(name.text());
    const std::string& who = items.front().text();
    const std::string wrong = what_is_wrong(who, listed);
    if (wrong.empty()) note_first(who, history_[at].time - situation_.since());
    const Duration quiet = history_[asked.at].time - situation_.since();
    if (quiet <= bound_) return;
    ++judged_;
    if (wrong.empty() || findings_.has_violation()) return;
    std::string what = fmt::format("{}, {:.1f} s after anything was last done to the nodes", wrong,
                                   to_seconds(quiet));
    const Time asked_at = history_[asked.at].time;
    if (const std::string excuse = starvation_.excuse(asked_at - bound_, asked_at);
        !excuse.empty()) {
      return findings_.add_unknown({}, DoubtKind::busy_machine, what + excuse);
    }
    Violation violation{kinds::kWrongMembers, std::move(what)};
    if (situation_.last()) violation.events.push_back(*situation_.last());
    findings_.add_violation({}, violation.with(Operation{asked.at, at}));
  }

  // How long it took this node to know what was done last.
  void note_first(const std::string& who, Duration took) {
    if (!knew_.emplace(who, situation_.changes()).second) return;
    if (situation_.killed()) dead_noticed_.push_back(took);
    if (situation_.started()) start_noticed_.push_back(took);
  }

  // Empty: nothing.
  std::string what_is_wrong(const std::string& who, const Names& listed) const {
    for (const std::string& name : listed) {
      if (!all_.contains(name)) return fmt::format("{} lists {}, which is not a node", who, name);
      if (situation_.is_dead(name)) {
        return fmt::format("{} still lists {}, which is dead", who, name);
      }
    }
    for (const std::string& name : all_) {
      const bool must = !situation_.is_dead(name) && !situation_.may_be_either(name);
      if (must && !listed.contains(name)) {
        return fmt::format("{} does not list {}, which is there", who, name);
      }
    }
    return "";
  }

  const History& history_;
  const Duration bound_;
  const Starvation starvation_;
  Names all_;
  Situation situation_;
  std::set<std::pair<std::string, std::uint32_t>> knew_;
  std::int64_t lists_ = 0;
  std::int64_t judged_ = 0;
  std::vector<Duration> dead_noticed_;
  std::vector<Duration> start_noticed_;
  Findings findings_;
};

class MemberLists final : public Checker {
 public:
  MemberLists(int nodes, Duration bound) : nodes_(nodes), bound_(bound) {}

  std::string name() const override { return "member-lists"; }

  Report check(const History& history, const Watch& watch) const override {
    Report report;
    report.checker = name();
    Lists lists(history, nodes_, bound_);
    if (const auto read = lists.read(); !read) return unreadable(std::move(report), read.error());
    std::move(lists).tell(watch, report);
    return report;
  }

 private:
  const int nodes_;
  const Duration bound_;
};

}  // namespace

std::unique_ptr<Checker> make_member_lists(int nodes, Duration bound) {
  return std::make_unique<MemberLists>(nodes, bound);
}

}  // namespace faultline
