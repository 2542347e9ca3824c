// bank: does money neither appear nor vanish? Transfers move it between accounts, and every read
// returns the balances of all accounts at one moment (after jepsen.tests.bank). This holds in any
// system whose transfers are atomic and whose reads are snapshots; how old they are does not
// matter. Stateless; any thread.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "harness/core/checker.hpp"

namespace faultline {

struct BankOptions {
  std::uint32_t accounts = 8;
  std::int64_t balance = 10;  // of each at first
};

// Invalid if a read returned another total than the accounts had at first, a balance below 0, or
// another number of accounts, but for none before anybody has seen one; unknown if no read returned
// balances, or one no list of integers. It is invalid, too, if a transfer failed with
// `insufficient` although its account has always had enough, so that no old snapshot explains it.
// Facts: reads, transfers (acknowledged), wrong_totals, negative and incomplete (reads), lowest and
// highest (total that was read). Text: the first wrong read, the last right one before it, and what
// was transferred from then on.
std::unique_ptr<Checker> make_bank(const BankOptions& options = {});

// The rules of a bank whose history somebody else has recorded, as far as they are known.
struct BankRules {
  std::optional<std::int64_t> total = {};    // if it is not known, all reads must agree on one
  std::optional<bool> may_be_negative = {};  // if it is not known, such a balance casts a doubt
  std::optional<std::size_t> accounts = {};  // if it is not known, a read may omit empty accounts
  std::optional<double> fractional_total = {};  // instead of `total`, such as 20.5
  std::optional<std::int64_t> first_balance = {};  // of each account; refusals are judged by it
};

// The same by these rules. A read returns a list of balances, or a map from accounts to balances.
// Balances may have up to four decimal places. An account that no transfer names must be in all
// reads or in none.
std::unique_ptr<Checker> make_bank_with(const BankRules& rules);

}  // namespace faultline
