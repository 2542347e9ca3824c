#include "checkers/long_fork.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "checkers/findings.hpp"
#include "checkers/transactions/encode.hpp"
#include "checkers/transactions/judge.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

struct GroupRead {
  Operation operation;
  Process process = 0;
  std::vector<bool> saw;  // by key of its group, whether it was written
  std::int64_t count = 0;
};

struct SingleWrite {
  Operation operation;
  Process process = 0;
  Value value;
  bool failed = false;
};

using KeyGroup = std::vector<std::int64_t>;  // sorted

// ["r", 3, nil] or ["w", 3, 4]; what clients add, such as a revision, tells nothing here.
struct MicroOp {
  bool writes = false;
  std::int64_t key = 0;
  Value value;
};

std::optional<MicroOp> read_micro_op(const Value& value) {
  if (!value.is_list() || value.list().size() < 3) return std::nullopt;
  const Value::List& parts = value.list();
  const bool reads = parts[0] == Value("r");
  if ((!reads && parts[0] != Value("w")) || !parts[1].is_integer()) return std::nullopt;
  return MicroOp{!reads, parts[1].integer(), parts[2]};
}

// The transactions of a history, sorted into writes and reads.
class WritesAndReads {
 public:
  OpResult<void> add(const History& history, const Operation& operation) {
    const Op& invoked = history[operation.invocation];
    const OpType outcome = outcome_of(history, operation);
    const std::uint32_t at = outcome == OpType::ok ? operation.completion : operation.invocation;
    if (invoked.f != Symbol::of("txn")) {
      return OpError{operation.invocation,
                     fmt::format("is a {}, expected txn", printable(invoked.f.name()))};
    }
    std::vector<MicroOp> parts;
    for (const Value& item : history[at].value.items()) {
      const auto part = read_micro_op(item);
      if (!part) break;
      parts.push_back(*part);
    }
    const auto written = std::ranges::count_if(parts, &MicroOp::writes);
    const bool known = !parts.empty() && parts.size() == history[at].value.items().size();
    if (!known || (written > 0 && parts.size() > 1)) {
      return OpError{at, fmt::format("is {}, expected the write of one key or reads of several",
                                     history[at].value.to_string())};
    }
    if (written > 0) return add_write(operation, invoked.process, outcome, parts.front());
    return outcome == OpType::ok ? add_read(operation, invoked.process, std::move(parts))
                                 : OpResult<void>();
  }

  // Why what `read` saw cannot have been there; nothing if it can.
  std::optional<Violation> thin_air_in(const History& history, const GroupRead& read) const {
    for (const Value& item : history[read.operation.completion].value.items()) {
      const MicroOp part = *read_micro_op(item);
      if (part.value.is_nothing()) continue;
      const auto found = writes.find(part.key);
      const char* why = nullptr;
      if (found == writes.end() || found->second.value != part.value) {
        why = "which nobody wrote";
      } else if (found->second.failed) {
        why = "though the write of it failed";
      } else if (found->second.operation.invocation > read.operation.completion) {
        why = "which was written only later";
      }
      if (why == nullptr) continue;
      return Violation{kinds::kUnwrittenValue,
                       fmt::format("process {} read {} of key {}, {}", read.process,
                                   part.value.to_string(), part.key, why)}
          .with(read.operation);
    }
    return std::nullopt;
  }

  std::map<std::int64_t, SingleWrite> writes;  // by key
  std::map<KeyGroup, std::vector<GroupRead>> reads;

 private:
  OpResult<void> add_write(const Operation& operation, Process process, OpType outcome,
                           const MicroOp& part) {
    const auto [first, is_new] = writes.try_emplace(
        part.key, SingleWrite{operation, process, part.value, outcome == OpType::fail});
    if (is_new) return {};
    return OpError{operation.invocation, fmt::format("writes key {} again", part.key)};
  }

  OpResult<void> add_read(const Operation& operation, Process process, std::vector<MicroOp> parts) {
    std::ranges::sort(parts, {}, &MicroOp::key);
    GroupRead read{operation, process, {}, 0};
    KeyGroup group;
    for (const MicroOp& part : parts) {
      group.push_back(part.key);
      read.saw.push_back(!part.value.is_nothing());
      read.count += read.saw.back() ? 1 : 0;
    }
    if (std::ranges::adjacent_find(group) != group.end()) {
      return OpError{operation.completion, "reads a key twice"};
    }
    reads[std::move(group)].push_back(std::move(read));
    return {};
  }
};

std::size_t seen_only_by(const GroupRead& one, const GroupRead& other) {
  std::size_t i = 0;
  while (i < one.saw.size() && (!one.saw[i] || other.saw[i])) ++i;
  return i;  // the size if there is none
}

// Sets lie within each other if each lies within the next greater one.
std::optional<Violation> find_fork(const KeyGroup& group, const std::vector<GroupRead>& reads,
                                   const std::map<std::int64_t, SingleWrite>& writes) {
  std::vector<const GroupRead*> by_count;
  for (const GroupRead& read : reads) by_count.push_back(&read);
  std::ranges::stable_sort(by_count, {}, &GroupRead::count);
  for (std::size_t i = 1; i < by_count.size(); ++i) {
    const GroupRead& smaller = *by_count[i - 1];
    const GroupRead& greater = *by_count[i];
    const std::size_t x = seen_only_by(smaller, greater);
    if (x == smaller.saw.size()) continue;
    const std::int64_t first = group[x];
    const std::int64_t second = group[seen_only_by(greater, smaller)];
    return Violation{kinds::kLongFork,
                     fmt::format("process {} saw the write of key {} but not that of key {}, and "
                                 "process {} that of key {} but not that of key {}",
                                 smaller.process, first, second, greater.process, second, first)}
        .with(writes.at(first).operation)
        .with(writes.at(second).operation)
        .with(smaller.operation)
        .with(greater.operation);
  }
  return std::nullopt;
}

class LongFork final : public Checker {
 public:
  std::string name() const override { return "long-fork"; }

  Report check(const History& history, const Watch& watch) const override {
    Report report;
    report.checker = name();
    const auto transactions = read(history);
    if (!transactions) return unreadable(std::move(report), transactions.error());
    Findings findings;
    std::int64_t reads = 0;
    bool have_order = false;
    for (const auto& [group, of_group] : transactions->reads) {
      reads += static_cast<std::int64_t>(of_group.size());
      judge(history, *transactions, group, of_group, findings);
      const auto partial = [all = static_cast<std::int64_t>(group.size())](const GroupRead& read) {
        return read.count > 0 && read.count < all;
      };
      have_order = have_order || std::ranges::any_of(of_group, partial);
    }
    if (!have_order) {
      findings.add_unknown(
          {}, DoubtKind::too_little_tested,
          "no read saw only some of the writes to its keys, so their order was not tested");
    }
    report.facts.emplace_back("reads", reads);
    report.facts.emplace_back("writes", static_cast<std::int64_t>(transactions->writes.size()));
    report.facts.emplace_back("groups", static_cast<std::int64_t>(transactions->reads.size()));
    std::move(findings).tell(history, watch, report);
    prove(history, report);
    return report;
  }

 private:
  static OpResult<WritesAndReads> read(const History& history) {
    const auto partitions = split_by_key(history);
    if (!partitions) return partitions.error();
    WritesAndReads transactions;
    for (const Partition& partition : *partitions) {
      for (const Operation& operation : partition.operations) {
        const auto added = transactions.add(history, operation);
        if (!added) return added.error();
      }
    }
    return transactions;
  }

  // The sentence is ours; what anybody can verify is that of all transactions.
  static void prove(const History& history, Report& report) {
    if (report.verdict == Verdict::unknown) return;
    const auto encoded = transactions::encode(history);
    if (!encoded) return;
    Report judged = transactions::judge(*encoded, *transactions::find_level("snapshot-isolation"));
    if (judged.verdict == report.verdict) report.evidence = std::move(judged.evidence);
  }

  static void judge(const History& history, const WritesAndReads& transactions,
                    const KeyGroup& group, const std::vector<GroupRead>& reads,
                    Findings& findings) {
    for (const GroupRead& read : reads) {
      if (auto violation = transactions.thin_air_in(history, read)) {
        findings.add_violation({}, std::move(*violation));
        return;
      }
    }
    if (auto violation = find_fork(group, reads, transactions.writes)) {
      findings.add_violation({}, std::move(*violation));
    }
  }
};

}  // namespace

std::unique_ptr<Checker> make_long_fork() {
  return std::make_unique<LongFork>();
}

}  // namespace faultline
