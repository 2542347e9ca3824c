#include "checkers/bank.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/findings.hpp"

namespace faultline {
namespace {

constexpr std::size_t kShownTransfers = 12;

struct BankRead {
  Operation operation;
  std::vector<std::int64_t> balances;
  std::int64_t total = 0;
};

OpResult<BankRead> read_balances(const History& history, const Operation& operation) {
  const Value& value = history[operation.completion].value;
  BankRead read{operation, {}};
  for (const Value& balance : value.items()) {
    const bool fits =
        balance.is_integer() && !__builtin_add_overflow(read.total, balance.integer(), &read.total);
    if (!fits) {
      return OpError{operation.completion, fmt::format("reads {}, expected the balances of all "
                                                       "accounts",
                                                       value.to_string())};
    }
    read.balances.push_back(balance.integer());
  }
  return read;
}

// What was done to one bank.
struct BankHistory {
  std::vector<BankRead> reads;       // in the order of their completions
  std::vector<Operation> transfers;  // that may have happened
  std::int64_t acknowledged = 0;
  std::uint32_t opened = Operation::kOpen;  // from this event on it is known to have accounts

  // It may be opened by its first client, and be read before that.
  bool may_have_been_closed(const BankRead& read) const {
    return read.balances.empty() && read.operation.invocation < opened;
  }
};

OpResult<BankHistory> read_bank(const History& history, const Partition& partition) {
  BankHistory bank;
  for (const Operation& operation : partition.operations) {
    const Symbol f = history[operation.invocation].f;
    const OpType outcome = outcome_of(history, operation);
    if (f == f::kTransfer) {
      if (outcome != OpType::fail) bank.transfers.push_back(operation);
      if (outcome != OpType::ok) continue;
      ++bank.acknowledged;
      bank.opened = std::min(bank.opened, operation.completion);
    } else if (f != f::kRead) {
      return OpError{operation.invocation, fmt::format("is {}, expected a transfer or a read",
                                                       to_string(history[operation.invocation]))};
    } else if (outcome == OpType::ok) {
      auto read = read_balances(history, operation);
      if (!read) return read.error();
      if (!read->balances.empty()) bank.opened = std::min(bank.opened, operation.completion);
      bank.reads.push_back(std::move(*read));
    }
  }
  std::ranges::sort(bank.reads, {}, [](const BankRead& read) { return read.operation.completion; });
  return bank;
}

class Bank final : public Checker {
 public:
  explicit Bank(const BankOptions& options)
      : options_(options), total_(options.accounts * options.balance) {}

  std::string name() const override { return "bank"; }

  Report check(const History& history, const Watch& watch) const override {
    Report report;
    report.checker = name();
    const auto keys = split_by_key(history);
    if (!keys) return unreadable(std::move(report), keys.error());
    Totals totals;
    Findings findings;
    for (const Partition& partition : *keys) {
      const auto bank = read_bank(history, partition);
      if (!bank) return unreadable(std::move(report), bank.error());
      judge(history, partition.key, *bank, totals, findings);
    }
    if (totals.reads == 0) {
      findings.add_unknown({}, DoubtKind::too_little_tested, "no read returned balances");
    }
    report.facts.emplace_back("reads", totals.reads);
    report.facts.emplace_back("transfers", totals.transfers);
    report.facts.emplace_back("wrong_totals", totals.wrong);
    report.facts.emplace_back("negative", totals.negative);
    report.facts.emplace_back("incomplete", totals.incomplete);
    if (totals.reads > 0) {
      report.facts.emplace_back("lowest", totals.lowest);
      report.facts.emplace_back("highest", totals.highest);
    }
    std::move(findings).tell(history, watch, report);
    return report;
  }

 private:
  struct Totals {
    std::int64_t reads = 0;
    std::int64_t transfers = 0;
    std::int64_t wrong = 0;
    std::int64_t negative = 0;
    std::int64_t incomplete = 0;
    std::int64_t lowest = INT64_MAX;
    std::int64_t highest = INT64_MIN;
  };

  void judge(const History& history, const Value& key, const BankHistory& bank, Totals& totals,
             Findings& findings) const {
    totals.transfers += bank.acknowledged;
    const BankRead* right = nullptr;  // the last one
    bool found = false;
    for (const BankRead& read : bank.reads) {
      if (bank.may_have_been_closed(read)) continue;
      ++totals.reads;
      totals.lowest = std::min(totals.lowest, read.total);
      totals.highest = std::max(totals.highest, read.total);
      const std::string wrong = judge_read(read, totals);
      if (wrong.empty()) {
        right = &read;
      } else if (!found) {
        found = true;
        const Process process = history[read.operation.completion].process;
        findings.add_violation(
            key, told(fmt::format("process {} read {}", process, wrong), bank, right, read));
      }
    }
  }

  // What is wrong with it, or nothing.
  std::string judge_read(const BankRead& read, Totals& totals) const {
    const bool incomplete = read.balances.size() != options_.accounts;
    const auto lowest = std::ranges::min_element(read.balances);
    const bool negative = lowest != read.balances.end() && *lowest < 0;
    const bool wrong = read.total != total_;
    totals.incomplete += incomplete ? 1 : 0;
    totals.negative += negative ? 1 : 0;
    totals.wrong += wrong ? 1 : 0;
    if (incomplete) {
      return fmt::format("the balances of {} accounts; there are {}", read.balances.size(),
                         options_.accounts);
    }
    if (wrong) return fmt::format("a total of {}; it is always {}", read.total, total_);
    if (!negative) return {};
    return fmt::format("a balance of {} in account {}", *lowest, lowest - read.balances.begin());
  }

  // With the transfers that may have happened since the last right read began: the last ones.
  Violation told(std::string what, const BankHistory& bank, const BankRead* right,
                 const BankRead& read) const {
    const bool is_total_right = read.balances.size() == options_.accounts && read.total == total_;
    Violation violation{is_total_right ? kinds::kNegativeBalance : kinds::kWrongTotal,
                        std::move(what)};
    const std::uint32_t since = right == nullptr ? 0 : right->operation.invocation;
    std::size_t shown = 0;
    for (std::size_t i = bank.transfers.size(); i-- > 0 && shown < kShownTransfers;) {
      const Operation& transfer = bank.transfers[i];
      if (transfer.invocation > read.operation.completion || transfer.completion < since) continue;
      violation.with(transfer);
      ++shown;
    }
    if (right != nullptr) violation.with(right->operation);
    return violation.with(read.operation);
  }

  const BankOptions options_;
  const std::int64_t total_;
};

}  // namespace

std::unique_ptr<Checker> make_bank(const BankOptions& options) {
  return std::make_unique<Bank>(options);
}

}  // namespace faultline
