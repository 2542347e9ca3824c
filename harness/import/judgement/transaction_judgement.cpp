#include "harness/import/judgement/transaction_judgement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <unordered_map>
#include <utility>

#include "checkers/kinds.hpp"
#include "checkers/models/models.hpp"
#include "checkers/transactions/encode.hpp"
#include "checkers/transactions/initial_values.hpp"
#include "checkers/transactions/judge.hpp"
#include "checkers/transactions/known_orders.hpp"
#include "checkers/transactions/levels.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/store/order/event_order.hpp"
#include "harness/verdict/conclusion.hpp"

namespace faultline {
namespace {

// Tests with independent keys run their transactions on several groups of registers.
bool has_groups(const History& ops) {
  const auto first = std::ranges::find_if_not(ops, &Op::is_nemesis);
  return std::any_of(first, ops.end(),
                     [&](const Op& op) { return !op.is_nemesis() && op.key != first->key; });
}

// A value that nobody wrote may come from the transaction whose line breaks off.
void doubt_torn_line(const RecordedHistory& history, Report& report) {
  const bool is_unwritten =
      !report.findings.empty() && report.findings.front().kind == kinds::kUnwrittenValue;
  if (!history.is_torn || !is_unwritten || report.verdict != Verdict::invalid) return;
  cast_doubt({DoubtKind::incomplete,
              fmt::format("the last line is torn, so its effect is unknown ({})", report.reason)},
             report);
}

// Returns the question that the file leaves open about the order which the level needs, and the
// order that is known all the same.
std::optional<std::pair<const char*, transactions::Extent>> open_order(
    const RecordedHistory& recorded, const Transactions& history) {
  using transactions::Extent;
  bool lacks_invocations = false;
  bool lines_go_back = false;
  std::unordered_map<Process, std::uint32_t> lines;
  for (const Transactions::Transaction& some : history.all) {
    lacks_invocations |= some.completed == some.event;
    lines_go_back |= some.lines[0] < std::exchange(lines[some.process], some.lines[0]);
  }
  if (lacks_invocations && !recorded.schema.fields.empty() && !recorded.schema.has(Role::process)) {
    return std::pair("the transactions have neither processes nor invocations", Extent::data);
  }
  if (lines_go_back && transactions::has_touching_transactions(history)) {
    return std::pair("times are too coarse to tell the order of each process", Extent::data);
  }
  if (!lacks_invocations || recorded.transactions) return std::nullopt;
  if (is_order_known(recorded) && std::ranges::is_sorted(recorded.ops, {}, &Op::time)) return {};
  return std::pair("the transactions have neither invocations nor ascending times",
                   Extent::process);
}

// Makes the verdict unknown if it rests on an order for which there are only the lines of the file.
// Example: the completions of one process stand after all those of another.
void doubt_order(const RecordedHistory& recorded, const Transactions& history,
                 const transactions::Level& level, const HowToJudge& how, Report& report) {
  if (report.verdict != Verdict::invalid || report.findings.front().identity.empty()) return;
  const auto open = open_order(recorded, history);
  if (!open || level.extent <= open->second) return;
  const transactions::Level& weaker = transactions::with_extent(level, open->second);
  if (transactions::judge(history, weaker, how.limits).verdict == Verdict::invalid) return;
  cast_doubt(
      {DoubtKind::ambiguous_input, fmt::format("{}, so the order of the lines may mean nothing; "
                                               "record them, or use --consistency {} ({})",
                                               open->first, weaker.name, report.reason)},
      report);
}

// Names --initial if the first read of the verdict found a value that nobody wrote.
void note_initial_value(const Report& report, RecordedHistory& history) {
  if (report.findings.empty() || report.findings.front().kind != kinds::kUnwrittenValue) return;
  const Value& read = report.evidence->parts.front().anomaly->steps.front().earlier;
  history.notes.push_back(fmt::format("if every key began with {}, use --initial {}",
                                      read.to_string(), shell_word(read.to_string())));
}

Transactions encoded_transactions(const std::string& file, const RecordedHistory& history) {
  if (history.transactions) return *history.transactions;
  auto encoded = transactions::encode(history.ops, history.lines);
  if (!encoded) {
    throw UsageError(
        fmt::format("{}:{}: {}", file, history.lines[encoded.error().op], encoded.error().what));
  }
  if (history.clients_are_told)
    transactions::join_processes(history.ops, history.clients, *encoded);
  return std::move(*encoded);
}

Value take_initial_values(const std::string& file, const std::string& given,
                          Transactions& history) {
  const Result<Value> initial = transactions::parse_initial_values(given);
  if (!initial) throw UsageError("--initial: " + initial.error().message);
  if (history.object == Transactions::Object::lists && !initial->is_nothing()) {
    throw UsageError(file + ": --initial is for registers; the lists of transactions begin empty");
  }
  transactions::set_initial_values(*initial, history);
  return *initial;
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
        "{}: {} is for transactions, whose values look like [[append x 1] [r x [1 2]]] or [[w x 1] "
        "[r y 2]]; this history has none",
        file, is_asked ? "--model " + *how.model : fmt::format("--consistency {}", how.isolation)));
  }
  const bool is_isolation = is_asked || !how.isolation.empty();
  if (are && has_groups(history.ops)) {
    if (!is_isolation) return false;
    throw UsageError(file +
                     ": each transaction has the key of a group of registers, which isolation "
                     "levels do not distinguish; --model multi-register judges each group");
  }
  // A state such as x=0,y=0 alone asks for the model multi-register.
  const bool is_state = how.initial && find_model("multi-register")->parse_initial(*how.initial);
  if (!are || ((how.model || is_state) && !is_isolation)) return false;
  if (how.level) {
    throw UsageError(fmt::format(
        "{}: --consistency {} is for registers; transactions need an isolation level such as "
        "serializable, snapshot-isolation or read-committed; see: list consistency",
        file, how.level->name));
  }
  if (how.given.nil_reads == NilReads::ignored) {
    throw UsageError(
        file +
        ": --nil-reads ignored: in a transaction, a read of nil means that the key was absent");
  }
  return true;
}

RecordedJudgement judge_transactions(const std::string& file, RecordedHistory& history,
                                     const HowToJudge& how) {
  const transactions::Level& level =
      *transactions::find_level(how.isolation.empty() ? transactions::kStrictest : how.isolation);
  if (level.extent == transactions::Extent::process && !history.clients_are_told) {
    throw UsageError(fmt::format(
        "{}: --consistency {} is about what each client saw: every operation needs a \"process\"",
        file, level.name));
  }
  std::optional<Transactions> made;
  if (!history.transactions || how.initial) made = encoded_transactions(file, history);
  const Value initial = how.initial ? take_initial_values(file, *how.initial, *made) : Value();
  const Transactions& judged = made ? *made : *history.transactions;
  const std::string_view model = transactions::name_of(judged.object);
  if (how.model && *how.model != model) {
    throw UsageError(
        fmt::format("{}: --model {}: these are transactions of {}", file, *how.model, model));
  }
  Report report = transactions::judge(judged, level, how.limits, how.make_watch(),
                                      history.transactions ? nullptr : &history.ops);
  if (report.evidence) report.evidence->initial = initial;
  if (!how.initial && judged.object == Transactions::Object::registers) {
    note_initial_value(report, history);
  }
  doubt_order(history, judged, level, how, report);
  doubt_torn_line(history, report);
  return {model, with_only_part(std::move(report))};
}

}  // namespace faultline
