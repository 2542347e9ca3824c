#include "harness/import/judgement/transaction_judgement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "checkers/kinds.hpp"
#include "checkers/transactions/encode.hpp"
#include "checkers/transactions/judge.hpp"
#include "checkers/transactions/levels.hpp"
#include "harness/core/errors.hpp"
#include "harness/verdict/conclusion.hpp"

namespace faultline {
namespace {

// Makes the verdict unknown if no read has a value: a member with an unknown name may have them.
void doubt_answers(const Transactions& history, Report& report) {
  constexpr int kFew = 3;  // may have been too early
  int reads = 0;
  for (const Transactions::MicroOp& op : history.micro_ops) {
    const bool is_list = op.kind == Transactions::MicroOp::Kind::list;
    if (!is_list && op.kind != Transactions::MicroOp::Kind::read) continue;
    if (is_list ? op.length > 0 : op.what != Transactions::kNone) return;
    ++reads;
  }
  if (reads < kFew || report.verdict != Verdict::invalid) return;
  cast_doubt(
      {DoubtKind::ambiguous_input, fmt::format("no read returned anything; if that was recorded "
                                               "elsewhere, give each transaction what it "
                                               "did "
                                               "as its \"result\" ({})",
                                               report.reason)},
      report);
}

// A value that nobody wrote may come from the transaction whose line breaks off.
void doubt_torn_line(const RecordedHistory& history, Report& report) {
  const bool is_unwritten =
      !report.findings.empty() && report.findings.front().kind == kinds::kUnwrittenValue;
  if (!history.is_torn || !is_unwritten || report.verdict != Verdict::invalid) return;
  cast_doubt(
      {DoubtKind::incomplete,
       fmt::format("what the last line did is not known, for it was torn ({})", report.reason)},
      report);
}

}  // namespace

bool is_transaction_model(std::string_view model) {
  return std::ranges::find(kTransactionModels, model, &TransactionModel::name) !=
         std::end(kTransactionModels);
}

bool judges_transactions(const std::string& file, const RecordedHistory& history,
                         const HowToJudge& how) {
  const bool is_asked = how.model && is_transaction_model(*how.model);
  const bool are = history.transactions || transactions::are_transactions(history.ops);
  if (!are && (is_asked || !how.isolation.empty())) {
    throw UsageError(fmt::format(
        "{}: {} is for transactions, whose values are such as [[append x 1] [r x [1 2]]] or "
        "[[w x 1] [r y 2]]; this history has none",
        file, is_asked ? "--model " + *how.model : fmt::format("--consistency {}", how.isolation)));
  }
  const bool is_isolation = is_asked || !how.isolation.empty();
  if (!are || ((how.model || how.initial) && !is_isolation)) return false;
  if (how.level) {
    throw UsageError(fmt::format(
        "{}: --consistency {} is for registers; transactions are held to a level such as "
        "serializable, snapshot-isolation or read-committed; see: list consistency",
        file, how.level->name));
  }
  if (how.given.nil_reads == NilReads::ignored) {
    throw UsageError(file + ": --nil-reads ignored: in a transaction, a read of nil found nothing");
  }
  if (how.initial) {
    throw UsageError(file + ": --initial: every key of transactions is empty at the beginning");
  }
  return true;
}

RecordedJudgement judge_transactions(const std::string& file, const RecordedHistory& history,
                                     const HowToJudge& how) {
  const transactions::Level& level =
      *transactions::find_level(how.isolation.empty() ? transactions::kStrictest : how.isolation);
  Transactions made;
  if (!history.transactions) {
    auto encoded = transactions::encode(history.ops, history.lines);
    if (!encoded) {
      throw UsageError(
          fmt::format("{}:{}: {}", file, history.lines[encoded.error().op], encoded.error().what));
    }
    made = std::move(*encoded);
    for (Transactions::Transaction& transaction : made.all) {
      const auto client = history.clients.find(transaction.process);
      if (client != history.clients.end()) transaction.process = client->second;
    }
  }
  const Transactions& judged = history.transactions ? *history.transactions : made;
  const std::string_view model = transactions::name_of(judged.object);
  if (how.model && *how.model != model) {
    throw UsageError(
        fmt::format("{}: --model {}: these are transactions of {}", file, *how.model, model));
  }
  Report report = transactions::judge(judged, level, how.limits, how.make_watch());
  doubt_answers(judged, report);
  doubt_torn_line(history, report);
  return {model, with_only_part(std::move(report))};
}

}  // namespace faultline
