#include "checkers/bank.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <set>

#include "checkers/findings.hpp"

namespace faultline {
namespace {

constexpr std::size_t kShownTransfers = 12;

// A bank with cents is counted in this many parts of its currency, so that sums are exact.
constexpr std::int64_t kParts = 10'000;

// Returns nullopt if the amount has more decimal places than rounding errors explain.
std::optional<std::int64_t> in_parts(double amount) {
  constexpr double kMaxAmount = 1e9;
  const double parts = amount * kParts;
  const bool fits = std::abs(amount) < kMaxAmount &&
                    std::abs(parts - std::round(parts)) < 1e-5 + 1e-15 * std::abs(parts);
  return fits ? std::optional(std::llround(parts)) : std::nullopt;
}

// Readers keep a fraction as a text: "9.75", or Clojure's "9.75M".
std::optional<std::int64_t> amount_in(const Value& balance, bool has_cents) {
  if (balance.is_integer())
    return has_cents ? in_parts(static_cast<double>(balance.integer())) : balance.integer();
  if (!has_cents || !balance.is_text()) return std::nullopt;
  const std::string& text = balance.text();
  const char* const end = text.data() + text.size() - (text.ends_with('M') ? 1 : 0);
  double amount = 0;
  const auto read = std::from_chars(text.data(), end, amount);
  return read.ec == std::errc() && read.ptr == end ? in_parts(amount) : std::nullopt;
}

bool reads_cents(const Op& op) {
  const auto is_text = [](const Value& item) {
    return !item.items().empty() && item.items().back().is_text();
  };
  return op.f == f::kRead && op.type == OpType::ok &&
         std::ranges::any_of(op.value.items(), is_text);
}

// JSON names the account 7 as "7" in a map.
std::string name_of_account(const Value& account) {
  return account.is_text() ? account.text() : account.to_string();
}

// Returns the accounts in transfers such as {:from 0, :to 1, :amount 5} and [0 1 5].
std::set<std::string> accounts_in_transfers(const History& history) {
  std::set<std::string> named;
  for (const Op& op : history) {
    if (op.f != f::kTransfer) continue;
    for (const Value& part : op.value.items()) {
      const Value::List member = part.items();
      if (!member.empty() && member[0] != "amount") named.insert(name_of_account(member.back()));
    }
  }
  return named;
}

struct BankRead {
  Operation operation;
  std::vector<std::int64_t> balances;
  std::int64_t total = 0;
  Value::List accounts = {};     // of the balances
  Value::List without_one = {};  // the accounts whose balance is nil
};

OpResult<BankRead> read_balances(const History& history, const Operation& operation,
                                 bool has_cents) {
  const Value& value = history[operation.completion].value;
  BankRead read{operation, {}};
  for (const Value& item : value.items()) {
    const Value::List named = item.items();
    const bool is_named = named.size() == 2;
    const Value account = is_named ? named[0] : Value(std::ssize(read.balances));
    const Value& balance = is_named ? named[1] : item;
    if (is_named && balance.is_nothing()) {
      read.without_one.push_back(account);
      continue;
    }
    const std::optional<std::int64_t> amount = amount_in(balance, has_cents);
    if (!amount || __builtin_add_overflow(read.total, *amount, &read.total)) {
      return OpError{operation.completion, fmt::format("reads {}, expected the balances of all "
                                                       "accounts",
                                                       value.to_string())};
    }
    read.accounts.push_back(account);
    read.balances.push_back(*amount);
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

OpResult<BankHistory> read_bank(const History& history, const Partition& partition,
                                bool has_cents) {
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
      auto read = read_balances(history, operation, has_cents);
      if (!read) return read.error();
      if (!read->balances.empty()) bank.opened = std::min(bank.opened, operation.completion);
      bank.reads.push_back(std::move(*read));
    }
  }
  std::ranges::sort(bank.reads, {}, [](const BankRead& read) { return read.operation.completion; });
  return bank;
}

// The file does not list the accounts, but only a transfer can open or empty one. The transfers
// may spell them differently, so an account that comes or goes without one is only a doubt.
void doubt_accounts(const Value& key, const BankHistory& bank, const std::set<std::string>& named,
                    Findings& findings) {
  std::map<Value, std::size_t> sightings;
  std::size_t reads = 0;
  for (const BankRead& read : bank.reads) {
    reads += read.accounts.empty() ? 0 : 1;
    for (const Value& account : read.accounts) ++sightings[account];
  }
  for (const auto& [account, count] : sightings) {
    if (count == reads || named.contains(name_of_account(account))) continue;
    return findings.add_unknown(
        key, DoubtKind::ambiguous_input,
        fmt::format("account {} is in only {} of {} reads, and no transfer names it: that is a "
                    "violation, unless transfers are missing from the file",
                    account.to_string(), count, reads));
  }
}

// Returns the first transfer that failed with `insufficient`, although its account cannot have had
// less than the amount at any time so far. Money counts as leaving early and as arriving late.
std::optional<Violation> find_wrong_insufficient(const History& history, const Partition& bank,
                                                 std::int64_t first_balance) {
  std::map<std::uint32_t, Operation> events;
  for (const Operation& each : bank.operations) {
    if (history[each.invocation].f != f::kTransfer) continue;
    const OpType outcome = outcome_of(history, each);
    if (outcome != OpType::fail) events[each.invocation] = each;
    if (outcome != OpType::info) events[each.completion] = each;
  }
  std::map<Value, std::int64_t> gain;  // by account
  std::map<Value, std::int64_t> lowest_gain;
  for (const auto& [event, transfer] : events) {
    const Op& op = history[event];
    const Value::List parts = history[transfer.invocation].value.items();
    const std::int64_t amount =
        parts.size() == 3 && parts[2].is_integer() ? parts[2].integer() : -1;
    if (amount < 0 || amount > INT32_MAX) return std::nullopt;  // Its effect is not known.
    std::int64_t& lowest = lowest_gain[parts[0]];
    if (op.type == OpType::invoke) {
      lowest = std::min(lowest, gain[parts[0]] -= amount);
    } else if (op.type == OpType::ok) {
      gain[parts[1]] += amount;
    } else if (op.error == Symbol::of("insufficient") && first_balance + lowest >= amount) {
      return Violation{
          kinds::kWrongRefusal,
          fmt::format("process {} could not transfer {} from account {}, which never "
                      "had less than {}",
                      op.process, amount, parts[0].to_string(), first_balance + lowest)}
          .with(transfer);
    }
  }
  return std::nullopt;
}

class Bank final : public Checker {
 public:
  explicit Bank(const BankRules& rules) : rules_(rules) {}

  std::string name() const override { return "bank"; }

  Report check(const History& history, const Watch& watch) const override {
    Report report;
    report.checker = name();
    const auto keys = split_by_key(history);
    if (!keys) return unreadable(std::move(report), keys.error());
    Totals totals;
    totals.has_cents =
        !rules_.accounts && (rules_.fractional_total || std::ranges::any_of(history, reads_cents));
    if (rules_.total) totals.given = amount_in(*rules_.total, totals.has_cents);
    if (rules_.fractional_total) totals.given = in_parts(*rules_.fractional_total);
    const auto named = rules_.accounts ? std::set<std::string>() : accounts_in_transfers(history);
    Findings findings;
    for (const Partition& partition : *keys) {
      const auto bank = read_bank(history, partition, totals.has_cents);
      if (!bank) return unreadable(std::move(report), bank.error());
      judge(history, partition.key, *bank, totals, findings);
      if (!rules_.accounts) doubt_accounts(partition.key, *bank, named, findings);
      if (!rules_.first_balance || findings.has_violation()) continue;
      if (auto refusal = find_wrong_insufficient(history, partition, *rules_.first_balance)) {
        findings.add_violation(partition.key, std::move(*refusal));
      }
    }
    if ((rules_.total || rules_.fractional_total) && !totals.given) {
      findings.add_unknown({}, DoubtKind::ambiguous_input, "the total has too many digits");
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
      report.facts.emplace_back("lowest", totals.shown(totals.lowest));
      report.facts.emplace_back("highest", totals.shown(totals.highest));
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
    bool has_cents = false;
    std::optional<std::int64_t> given;  // the total that the rules state

    std::string text(std::int64_t amount) const {
      return has_cents ? fmt::to_string(static_cast<double>(amount) / kParts)
                       : fmt::to_string(amount);
    }
    Value shown(std::int64_t amount) const { return has_cents ? Value(text(amount)) : amount; }
  };

  void judge(const History& history, const Value& key, const BankHistory& bank, Totals& totals,
             Findings& findings) const {
    totals.transfers += bank.acknowledged;
    const BankRead* right = nullptr;  // the last one
    bool found = false;
    std::optional<std::int64_t> total = totals.given;
    const std::int64_t reads_before = totals.reads;
    for (const BankRead& read : bank.reads) {
      if (bank.may_have_been_closed(read)) continue;
      ++totals.reads;
      totals.lowest = std::min(totals.lowest, read.total);
      totals.highest = std::max(totals.highest, read.total);
      if (!total) total = read.total;
      Violation wrong = judge_read(read, *total, totals);
      if (wrong.what.empty()) {
        right = &read;
      } else if (wrong.kind == kinds::kNegativeBalance && !rules_.may_be_negative) {
        right = &read;
        findings.add_unknown(
            key, DoubtKind::ambiguous_input,
            "a read has " + wrong.what +
                ": say whether that is allowed, with --negative-balances allowed or forbidden");
      } else if (!found) {
        found = true;
        const Process process = history[read.operation.completion].process;
        wrong.what = fmt::format("process {} read {}", process, wrong.what);
        findings.add_violation(key, told(std::move(wrong), bank, right, read));
      }
    }
    if (!totals.given && totals.reads - reads_before == 1) {
      findings.add_unknown(
          key, DoubtKind::too_little_tested,
          "only one read returned balances: give their total with --initial TOTAL");
    }
  }

  // Returns what is wrong with the read; its text is empty if nothing is.
  Violation judge_read(const BankRead& read, std::int64_t total, Totals& totals) const {
    const bool lacks_accounts = rules_.accounts && read.balances.size() != *rules_.accounts;
    const auto lowest = std::ranges::min_element(read.balances);
    const bool negative = lowest != read.balances.end() && *lowest < 0;
    totals.incomplete += lacks_accounts || !read.without_one.empty() ? 1 : 0;
    totals.negative += negative ? 1 : 0;
    totals.wrong += read.total != total ? 1 : 0;
    if (lacks_accounts) {
      return {kinds::kWrongTotal, fmt::format("the balances of {} accounts; there are {}",
                                              read.balances.size(), rules_.accounts.value_or(0))};
    }
    if (!read.without_one.empty()) {
      return {kinds::kWrongTotal, "no balance in account " + read.without_one.front().to_string()};
    }
    if (read.total != total) {
      return {kinds::kWrongTotal, fmt::format("a total of {}; {} {}", totals.text(read.total),
                                              totals.given ? "it is always" : "the first read had",
                                              totals.text(total))};
    }
    if (!negative || rules_.may_be_negative.value_or(false)) return {};
    const auto account = static_cast<std::size_t>(lowest - read.balances.begin());
    return {kinds::kNegativeBalance,
            fmt::format("a balance of {} in account {}", totals.text(*lowest),
                        read.accounts[account].to_string())};
  }

  // With the transfers that may have happened since the last right read began: the last ones.
  static Violation told(Violation violation, const BankHistory& bank, const BankRead* right,
                        const BankRead& read) {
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

  const BankRules rules_;
};

}  // namespace

std::unique_ptr<Checker> make_bank(const BankOptions& options) {
  return make_bank_with(
      {options.accounts * options.balance, false, options.accounts, {}, options.balance});
}

std::unique_ptr<Checker> make_bank_with(const BankRules& rules) {
  return std::make_unique<Bank>(rules);
}

}  // namespace faultline
