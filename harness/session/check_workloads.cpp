#include "harness/session/check_workloads.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "checkers/bank.hpp"
#include "checkers/eventual.hpp"
#include "checkers/log_reader.hpp"
#include "checkers/transactions/levels.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/import/judgement/check_inputs.hpp"
#include "harness/import/judgement/workload_judgement.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/plan/node_naming.hpp"
#include "harness/registry/registry.hpp"
#include "harness/registry/workloads/read_write_workloads.hpp"
#include "harness/registry/workloads/transaction_workloads.hpp"
#include "harness/session/run_check.hpp"
#include "harness/store/run_directory.hpp"
#include "harness/verdict/complete.hpp"
#include "harness/verdict/conclusion.hpp"
#include "harness/verdict/run_verdict.hpp"
#include "workloads/replicated.hpp"

namespace faultline {
namespace {

using FunctionNames = std::set<std::string>;

bool is_among(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::ranges::count(names, name) > 0;
}

TestPlan plan_for(std::string_view workload, std::string_view level = {}) {
  TestPlan plan;
  plan.workload = workload;
  if (!level.empty()) plan.consistency = level;
  return plan;
}

std::shared_ptr<Workload> workload_in(const TestPlan& plan) {
  auto made = find_workload(plan.workload)->make(plan);
  if (!made) throw UsageError(made.error().message);
  return std::move(*made);
}

std::string options_for(const TestPlan& plan) {
  if (plan.consistency == TestPlan().consistency) return "--workload " + plan.workload;
  // A level alone implies a workload of registers or of transactions.
  return fmt::format("{}--consistency {}", plan.workload == "counter" ? "--workload counter " : "",
                     plan.consistency);
}

// Returns the plan of the run in whose folder the file lies. Others have files of these names, too.
std::optional<TestPlan> stored_plan(const std::filesystem::path& file) {
  const auto run = RunDirectory::open({}, std::filesystem::absolute(file).string());
  if (file.filename() != kHistoryFile || !run) return std::nullopt;
  const auto test = run->read_json(kTestFile);
  if (!test) return std::nullopt;
  auto plan = plan_from_json(*test);
  if (plan) name_nodes_as_in(*plan);
  return plan ? std::optional(std::move(*plan)) : std::nullopt;
}

bool has_mark(const History& history, Symbol mark) {
  return std::ranges::any_of(history,
                             [&](const Op& op) { return op.is_nemesis() && op.f == mark; });
}

FunctionNames functions_in(const History& history) {
  FunctionNames names;
  std::vector<bool> seen;  // by the id of the name
  for (const Op& op : history) {
    if (op.is_nemesis()) continue;
    if (op.f.id() >= seen.size()) seen.resize(op.f.id() + 1U);
    if (!seen[op.f.id()]) names.insert(op.f.name());
    seen[op.f.id()] = true;
  }
  return names;
}

FunctionNames functions_in(const Workload& workload) {
  FunctionNames names;
  for (const Symbol function : workload.functions()) names.insert(function.name());
  return names;
}

// Sets and counters both have add and read, but a read of a counter returns a number.
bool reads_numbers(const History& history) {
  return std::ranges::any_of(history, [](const Op& op) {
    return !op.is_nemesis() && op.type == OpType::ok && op.f == f::kRead && op.value.is_integer();
  });
}

// Returns the workload that judges the history's object if that is only eventually consistent.
std::optional<TestPlan> eventual_plan(const History& history, bool is_of_run) {
  const FunctionNames of_counters{"add", "increment", "decrement", "read"};
  const FunctionNames functions = functions_in(history);
  if (functions.contains("broadcast")) return plan_for("broadcast");
  if (!std::ranges::includes(of_counters, functions) || functions == FunctionNames{"read"})
    return {};
  const bool is_counter =
      reads_numbers(history) || functions.contains("increment") || functions.contains("decrement");
  return plan_for(is_counter ? "pn-counter" : is_of_run ? "set" : "g-set");
}

// Returns whether a read returned a map of numbers, such as {0 10, 1 5}.
bool has_balances(const Op& op) {
  const auto is_balance = [](const Value& item) {
    return item.items().size() == 2 && item.items()[1].is_integer();
  };
  return op.type == OpType::ok && op.value.is_list() && op.value.list().size() > 1 &&
         std::ranges::all_of(op.value.list(), is_balance);
}

// Returns the workload of a history that Jepsen or Maelstrom may have recorded, if it has no model.
// Other workloads have common words as their functions, whose values mean something else elsewhere.
std::optional<TestPlan> plan_without_model(const History& history) {
  const auto first = std::ranges::find_if(history, [](const Op& op) {
    return !op.is_nemesis() && !is_among(op.f.name(), {"assign", "subscribe", "crash"});
  });
  if (first != history.end() && has_log_steps(first->value)) return plan_for("log");
  const FunctionNames functions = functions_in(history);
  if (functions == FunctionNames{"read"} && std::ranges::any_of(history, has_balances))
    return plan_for("bank");
  for (const std::string_view name : {"bank", "unique-ids", "broadcast", "echo"}) {
    const std::shared_ptr<Workload> workload = workload_in(plan_for(name));
    if (functions.contains(workload->functions().front().name()) &&
        std::ranges::includes(functions_in(*workload), functions)) {
      return plan_for(name);
    }
  }
  return std::nullopt;
}

// Returns the workloads that have the functions of a run's history. A short run may lack some
// functions, and a store may have more than its workload requires.
std::vector<TestPlan> plans_with_functions(const History& history) {
  const FunctionNames functions = functions_in(history);
  const bool is_counter = reads_numbers(history);
  std::vector<TestPlan> exact;
  std::vector<TestPlan> near;
  for (const WorkloadEntry& entry : workloads()) {
    const std::shared_ptr<Workload> workload = workload_in(plan_for(entry.name));
    const FunctionNames known = functions_in(*workload);
    if (known.contains("add") && workload->object().ends_with("counter") != is_counter) continue;
    const bool has_more = entry.name == "store" && std::ranges::includes(functions, known);
    if (!has_more && !std::ranges::includes(known, functions)) continue;
    std::vector<TestPlan>& plans = known == functions ? exact : near;
    plans.push_back(plan_for(entry.name));
    if (entry.name == "rw-register") plans.push_back(plan_for(entry.name, "sequential"));
    if (entry.name == "append") plans.push_back(plan_for(entry.name, "read-uncommitted"));
  }
  return exact.empty() ? near : exact;
}

bool has_doubt(const Report& report, DoubtKind kind) {
  return std::ranges::count(report.doubts, kind, &Doubt::kind) > 0;
}

// Returns the model by which a workload judges, or an empty text if its checker is of another kind.
// With the model, `check` knows limits, evidence and Jepsen's conventions.
std::string_view model_of(const Checker& checker) {
  const std::string name = checker.name();
  if (name == "linearizable") return "cas-register";
  if (name == "counter") return "counter";
  return name == "set-full" ? "set" : "";
}

template <class Number>
Number parse_total(const std::string& text) {
  Number total = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), total);
  if (error != std::errc() || end != text.data() + text.size()) {
    refuse("--initial", text, "the total of all accounts, such as 100");
  }
  return total;
}

}  // namespace

bool is_workload(std::string_view name) {
  return find_workload(name) != nullptr;
}

void require_known(const Promised& promised) {
  if (promised.workload && find_workload(*promised.workload) == nullptr) {
    refuse("--workload", *promised.workload, "a workload; see: list workloads");
  }
  const bool is_isolation = transactions::find_level(promised.consistency) != nullptr;
  if (!promised.workload && is_isolation) return;
  const auto known =
      check_consistency(plan_for(promised.workload.value_or("rw-register"), promised.consistency));
  if (known) return;
  if (promised.workload) throw UsageError(known.error().message);
  std::vector<std::string_view> names;
  for (const transactions::Level& level : transactions::levels()) names.push_back(level.name);
  throw UsageError(
      fmt::format("{}; and for transactions: {}", known.error().message, fmt::join(names, ", ")));
}

WorkloadChoice::WorkloadChoice(std::string file, const RecordedHistory& history, Promised promised,
                               HowToJudge& how)
    : file_(std::move(file)),
      promised_(std::move(promised)),
      stored_(stored_plan(file_)),
      is_of_run_(stored_ || has_mark(history.ops, f::kFinished)),
      is_free_(!how.model && promised_.consistency == TestPlan().consistency) {
  std::optional<TestPlan> plan;
  if (promised_.workload) {
    plan = stored_.value_or(TestPlan());
    plan->workload = *promised_.workload;
    plan->consistency = promised_.consistency;
  } else if (!is_free_) {
    if (promised_.consistency == "eventual") plan = eventual_plan(history.ops, is_of_run_);
    const bool is_of_registers = !plan && !how.model && how.isolation.empty();
    if (is_of_registers) plan = plan_for("rw-register", promised_.consistency);
  } else if (stored_) {
    if (find_workload(stored_->workload) != nullptr) plan = stored_;
  } else {
    plan = is_of_run_ ? plan_of_copied_run(history.ops) : plan_without_model(history.ops);
  }
  if (plan) take(*plan, how);
  if (promised_.settle && !(how.level && how.level->settle)) {
    throw UsageError(file_ +
                     ": --settle is for logs, broadcast and --consistency eventual, unless the "
                     "history comes from a run, which records when the faults were healed");
  }
  if (promised_.may_be_negative && !(how.level && how.level->object == "bank")) {
    throw UsageError(file_ + ": --negative-balances is for the history of a bank");
  }
}

// Asks every workload that the run may have had. A workload that cannot read the history is none.
std::optional<TestPlan> WorkloadChoice::plan_of_copied_run(const History& history) {
  const std::vector<TestPlan> plans = plans_with_functions(history);
  if (plans.size() == 1) return plans.front();
  std::vector<std::string> invalid;
  std::vector<std::string> others;
  std::optional<TestPlan> best;
  int best_rank = -1;
  bool is_open = false;
  for (const TestPlan& plan : plans) {
    const Report report = check_safely(*workload_in(plan)->checker(), history);
    if (has_doubt(report, DoubtKind::broken_client)) continue;
    const bool is_invalid = report.verdict == Verdict::invalid;
    (is_invalid ? invalid : others).push_back(options_for(plan));
    is_open = is_open || has_doubt(report, DoubtKind::limit_reached);
    const int rank = (is_invalid ? 4 : 0) + (report.verdict == Verdict::valid ? 2 : 0) +
                     (report.evidence ? 1 : 0);
    if (rank > best_rank) std::tie(best, best_rank) = std::pair(plan, rank);
  }
  if (!invalid.empty() && !others.empty()) {
    question_ = fmt::format(
        "this history comes from a run; name the workload of that run, since the history is "
        "invalid with {}, but not with {}",
        fmt::join(invalid, ", "), fmt::join(others, ", "));
  } else if (is_open || !best) {
    question_ =
        "this history comes from a run; give its --workload, or the --model that the system "
        "promises";
  }
  return best;
}

void WorkloadChoice::take(const TestPlan& plan, HowToJudge& how) {
  if (is_of_transactions(plan.workload)) {
    const transactions::Level* const level = transactions::find_level(plan.consistency);
    how.isolation =
        plan.consistency == TestPlan().consistency ? transactions::kStrictest : level->name;
    return;
  }
  const std::shared_ptr<Workload> workload = workload_in(plan);
  if (const std::string_view model = model_of(*workload->checker()); !model.empty()) {
    how.model = model;
    return;
  }
  const bool has_level = plan.consistency != TestPlan().consistency;
  WorkloadChecker checker{.name = find_workload(plan.workload)->name,
                          .make_checker = [workload] { return workload->checker(); },
                          .object = workload->object(),
                          .is_of_run = is_of_run_};
  for (const ConsistencyLevel& level : consistency_levels()) {
    const bool is_session = is_among(plan.workload, {"monotonic", "config", "sequential"});
    if (level.name != (has_level ? plan.consistency : is_session ? "session" : plan.workload))
      continue;
    if (has_level) checker.name = level.name;
    checker.of_clients = level.of_clients;
    checker.sees_ended_writes = level.sees_ended_writes;
  }
  options_ = options_for(plan);
  const bool is_eventual = is_among(checker.name, {"eventual", "no-lost-writes", "set"});
  if (!is_of_run_ &&
      (is_eventual || is_among(checker.object, {"broadcast", "g-set", "pn-counter", "log"}))) {
    checker.settle =
        promised_.settle.value_or(is_eventual ? EventualOptions().settle : kReplicasAgree);
    checker.is_settle_given = promised_.settle.has_value();
  }
  if (promised_.settle) options_ += " --settle " + seconds_text(*promised_.settle);
  if (checker.object == "bank" && (!is_of_run_ || how.initial || promised_.may_be_negative)) {
    BankRules rules{.may_be_negative = promised_.may_be_negative};
    const bool has_cents = how.initial && how.initial->find('.') != std::string::npos;
    if (has_cents) rules.fractional_total = parse_total<double>(*how.initial);
    if (how.initial && !has_cents) rules.total = parse_total<std::int64_t>(*how.initial);
    checker.make_checker = [rules] { return make_bank_with(rules); };
    if (rules.may_be_negative) {
      options_ += *rules.may_be_negative ? " --negative-balances allowed"
                                         : " --negative-balances forbidden";
    }
  } else if (how.initial) {
    throw UsageError(
        fmt::format("--initial: it cannot be given with {}, which has no model", options_));
  }
  if (!stored_ && is_among(checker.object, {"members", "service", "store"})) {
    question_ = fmt::format(
        "the workload {} needs the nodes and the --recovery-bound of its run, which the file does "
        "not record; check the history in the folder of that run",
        plan.workload);
  }
  how.level = std::move(checker);
}

void WorkloadChoice::doubt_run(const History& history, RecordedJudgement& judgement) const {
  if (judgement.report.verdict != Verdict::valid || (!stored_ && !is_free_)) return;
  // Nobody knows how the histories of others should end, but of ours something is missing.
  if (const Report whole = check_completeness(history); !whole.reason.empty()) {
    return cast_doubt({DoubtKind::incomplete, whole.reason + "; the recorded part is valid"},
                      judgement.report);
  }
  if (!is_free_) return;
  std::string other;
  if (stored_) {
    const auto folder = RunDirectory::open({}, std::filesystem::absolute(file_).string());
    TestPlan plan = *stored_;
    if (promised_.workload)
      std::tie(plan.workload, plan.consistency) =
          std::pair(*promised_.workload, promised_.consistency);
    const auto run = check_run(plan, history, folder ? &*folder : nullptr, {});
    if (run && run->report.verdict == Verdict::invalid) other = run->report.reason;
  } else {
    const Report run = decide({.plan = TestPlan(), .history = history}).report;
    if (has_mark(history, f::kDied)) other = "a node's program ended by itself";
    if (run.verdict == Verdict::invalid) other = run.reason;
  }
  if (other.empty()) return;
  judgement.doubt_reading(
      fmt::format("the answers are valid, but the run may have failed in another way; {} judges "
                  "the whole run ({})",
                  own_command("analyze"), other));
}

void WorkloadChoice::cast_doubts(RecordedHistory& history, const HowToJudge& how,
                                 RecordedJudgement& judgement) const {
  const Verdict verdict = judgement.report.verdict;
  if (!question_.empty() && verdict != Verdict::unknown) {
    const std::string reason = judgement.report.reason;
    judgement.doubt_reading(question_ + (verdict == Verdict::invalid ? " (" + reason + ")" : ""));
  }
  if (is_of_run_) doubt_run(history.ops, judgement);
  if (is_of_run_ && !stored_ && is_free_ && judgement.report.verdict == Verdict::valid) {
    history.notes.emplace_back(
        "this history comes from a run, but the logs of its nodes are missing");
  }
  if (stored_ && is_free_ && judgement.report.verdict != Verdict::valid) {
    const std::filesystem::path path(file_);
    history.notes.push_back(
        "this history comes from a run; to judge it as that run was judged, use: " +
        own_command("analyze " +
                    shell_word(path.has_parent_path() ? path.parent_path().string() : ".")));
  }
  // Only the test of an eventually consistent object has final reads.
  if (is_of_run_ || !is_free_ || how.model || how.level || how.initial) return;
  if (judgement.report.verdict != Verdict::invalid ||
      !is_among(judgement.model, {"set", "counter"}))
    return;
  const std::optional<TestPlan> plan = eventual_plan(history.ops, false);
  RecordedHistory again = history;
  if (!plan || !flag_final_reads(again.ops, kReplicasAgree)) return;
  HowToJudge eventually = how;
  WorkloadChoice(*this).take(*plan, eventually);
  if (verdict_on(file_, again, eventually) != Verdict::valid) return;
  judgement.doubt_reading(
      fmt::format("its final reads are correct: if earlier ones may be stale, use --consistency "
                  "eventual; if not, --model {} ({})",
                  judgement.model, judgement.report.reason));
}

}  // namespace faultline
