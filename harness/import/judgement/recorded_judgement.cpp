#include "harness/import/judgement/recorded_judgement.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <memory>
#include <vector>

#include "checkers/drained_queue.hpp"
#include "checkers/labels.hpp"
#include "checkers/linearizable.hpp"
#include "checkers/memory_use.hpp"
#include "checkers/models/models.hpp"
#include "checkers/restate.hpp"
#include "checkers/stats.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/invocation_flags.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/import/conventions/independent_keys.hpp"
#include "harness/import/judgement/model_choice.hpp"
#include "harness/import/judgement/other_readings.hpp"
#include "harness/import/judgement/transaction_judgement.hpp"
#include "harness/import/judgement/workload_judgement.hpp"
#include "harness/import/operations/process_names.hpp"
#include "harness/import/operations/requests.hpp"
#include "harness/verdict/agreement.hpp"
#include "harness/verdict/conclusion.hpp"

namespace faultline {
namespace {

Value initial_state(const std::optional<std::string>& given, const Model& model) {
  const auto initial =
      model.parse_initial(given ? std::string_view(*given) : model.default_initial);
  if (!initial) throw UsageError(fmt::format("--initial: {}", initial.error().message));
  return *initial;
}

// Where things were written, but nothing ever was, values have another name than those of ops have.
// What was read may have that all the same, unless there is no other name.
void require_values(const std::string& file, const RecordedHistory& history) {
  const auto writes = [](const Op& op) {
    return !op.is_nemesis() && (is_one_of(op.f.name(), {"write", "put", "enqueue", "contains"}) ||
                                (op.f == f::kAdd && op.value.is_text()));
  };
  const std::vector<std::string> unused = history.schema.names(Role::unknown);
  const bool has_other_names = !unused.empty();
  const auto has_value = [&](const Op& op) {
    if (op.type != OpType::invoke && (op.value == "true" || op.value == "false")) return false;
    return !op.is_nemesis() && !op.value.is_nothing() && !(has_other_names && returns_values(op.f));
  };
  if (std::ranges::any_of(history.ops, has_value)) return;
  const auto found = std::ranges::find_if(history.ops, writes);
  if (found == history.ops.end()) return;
  const std::string others = fmt::to_string(fmt::join(unused, ", "));
  throw UsageError(fmt::format(
      "{}:{}: this {} has no value, and neither has anything else that was written: does the field "
      "have a name other than \"value\"?{}",
      file, history.lines[static_cast<std::size_t>(found - history.ops.begin())], found->f.name(),
      has_other_names
          ? " These fields were not used: " + printable(others) + "; --field value=NAME names it"
          : ""));
}

// Refuses a history that does not say who did what, since the model checks who may release a lock.
void require_owners(const std::string& file, const Model& model, const RecordedHistory& history) {
  if (!model.by_process || history.clients_are_told) return;
  const auto is_nobodys = [](const Op& op) {
    return !op.is_nemesis() && op.type == OpType::invoke && op.value.is_nothing();
  };
  const auto found = std::ranges::find_if(history.ops, is_nobodys);
  if (found == history.ops.end()) return;
  throw UsageError(fmt::format(
      "{}:{}: the model {} is about who holds the lock: every operation needs a "
      "\"process\", or the owner as its \"value\"",
      file, history.lines[static_cast<std::size_t>(found - history.ops.begin())], model.name));
}

void restate_for(const std::string& file, const Model& model, const Value& initial,
                 RecordedHistory& history) {
  restate(history.ops, history.lines, model, {initial, history.nil_read_unconstrained});
  require_owners(file, model, history);
  if (model.by_process) let_clients_own(history);
  if (const auto misfit = find_misfit(history.ops, model)) {
    std::string what = misfit->what;
    const auto result =
        std::ranges::find(history.possible_roles, Role::result, &PossibleRole::role);
    if (result != history.possible_roles.end() && !history.schema.has(Role::result)) {
      what += fmt::format("; if \"{}\" is the result, use {}", printable(result->name),
                          typed_options({.fields = {{result->name, Role::result}}}));
    }
    if (history.schema.has(Role::result) && is_object(history.ops[misfit->op].value))
      what += fmt::format("; if a member is the result, use --field result={}.MEMBER",
                          printable(history.schema.first(Role::result)));
    if (!history.schema.names(Role::unknown).empty() && !formats::are_events_paired(history.ops))
      what +=
          "; if a field pairs calls with their returns, use --field id=NAME, or --field "
          "process=NAME";
    throw UsageError(fmt::format("{}:{}: {}", file, history.lines[misfit->op], what));
  }
}

// Returns whether the history is of a test in which no change or no read succeeded, so that it may
// have shown nothing. A short example may be about just that.
bool may_be_in_vain(const History& ops) {
  constexpr std::size_t kMaxExampleEvents = 20;
  const auto has_ok = [&](bool changes) {
    return std::ranges::any_of(ops, [&](const Op& op) {
      return op.type == OpType::ok && !op.is_nemesis() &&
             (is_meant_to_change(op) && op.f != f::kDequeue) == changes;
    });
  };
  return (ops.size() > kMaxExampleEvents || std::ranges::count(ops, kFinalRead, &Op::error) > 0) &&
         !(has_ok(true) && has_ok(false));
}

Report check(const RecordedHistory& history, const Model& model, const HowToJudge& how) {
  std::vector<std::unique_ptr<Checker>> checkers;
  checkers.push_back(make_stats({.requires_change = may_be_in_vain(history.ops)}));
  checkers.push_back(make_drained_queue(model, initial_state(how.initial, model),
                                        {.nil_read_unconstrained = history.nil_read_unconstrained},
                                        how.limits, history.lines));
  return compose(std::move(checkers))->check(history.ops, how.make_watch());
}

// Makes the verdict unknown if the history is invalid for one kind of object, and valid for another
// that people call by the same words, as long as the user did not say which one it is.
void give_benefit_of_doubt(RecordedHistory recorded, const Model& other, const HowToJudge& how,
                           RecordedJudgement& judgement) {
  if (how.initial && !other.parse_initial(*how.initial)) return;
  restate(recorded.ops, recorded.lines, other,
          {initial_state(how.initial, other), recorded.nil_read_unconstrained});
  if (other.by_process) let_clients_own(recorded);
  if (find_misfit(recorded.ops, other)) return;
  if (check(recorded, other, how).verdict != Verdict::valid) return;
  judgement.doubt_reading(
      fmt::format("it is not a valid {0}, but a valid {1}: say which it should be, with --model "
                  "{0} or --model {1} ({2})",
                  judgement.model, other.name, judgement.report.reason));
}

// Makes the verdict unknown if no single object explains the history, but several do: the values
// may be [key value].
void doubt_that_it_is_one(const std::string& file, RecordedHistory recorded, const Model& model,
                          const HowToJudge& how, RecordedJudgement& judgement) {
  if (!lift_keys(file, recorded) || find_misfit(recorded.ops, model)) return;
  if (check(recorded, model, how).verdict != Verdict::valid) return;
  judgement.doubt_reading(
      fmt::format("if its values are [key value], each key is valid: use --independent; if it is "
                  "one object that holds lists, use --model {} ({})",
                  judgement.model, judgement.report.reason));
}

// A read that says nothing of the state is as good as one that did not return.
void forget_nil_reads(History& history) {
  for (Op& op : history) {
    const bool says_nothing = !op.is_nemesis() && op.f == f::kRead && op.value.is_nothing();
    if (says_nothing && op.type == OpType::ok) op.type = OpType::info;
  }
}

bool tells_tokens(const History& history) {
  std::map<Process, Value> asked;
  return std::ranges::any_of(history, [&](const Op& op) {
    if (op.type == OpType::invoke) asked[op.process] = op.value;
    const bool may_be = op.value.is_integer() || op.value.is_list();
    return !op.is_nemesis() && op.type == OpType::ok && may_be && op.value != asked[op.process];
  });
}

// Each key of a store from which nothing was deleted is a register.
void take_keys_for_registers(History& history) {
  for (Op& op : history) {
    if (op.is_nemesis()) continue;
    if (op.f.name() == "get") op.f = f::kRead;
    if (op.f.name() == "put") op.f = f::kWrite;
  }
}

RecordedJudgement judge_by_level(const std::string& file, RecordedHistory& history,
                                 const WorkloadChecker& level) {
  if (level.is_of_run || level.object != "register") {
    if (!level.is_of_run) restate_for_workload(level, history);
    return {level.name, check_by_workload(history, level)};
  }
  take_keys_for_registers(history.ops);
  if (level.name == "sequential" && take_subkeys_apart(history.ops, history.lines))
    history.nil_read_unconstrained = false;
  restate_for(file, *find_model("cas-register"), Value(), history);
  if (level.of_clients && !history.clients_are_told) {
    throw UsageError(fmt::format(
        "{}: --consistency {} is about what each client saw: every operation needs a \"process\"",
        file, level.name));
  }
  const std::string nil_reads = note_on_nil_reads(history, false, level.sees_ended_writes);
  if (history.nil_read_unconstrained) forget_nil_reads(history.ops);
  Report report = check_by_workload(history, level);
  // With its old process, an op of unknown outcome comes after what its client did before; with one
  // process for each client, so does what the client did later. Both are certain.
  if (level.of_clients && !history.clients.empty() && report.verdict != Verdict::invalid) {
    RecordedHistory joined = history;
    join_clients(joined);
    Report of_clients = check_by_workload(joined, level);
    if (of_clients.verdict == Verdict::invalid) report = std::move(of_clients);
  }
  RecordedJudgement judgement{level.name, std::move(report)};
  if (judgement.report.verdict != Verdict::invalid && !nil_reads.empty()) {
    history.notes.push_back(nil_reads);
  }
  return judgement;
}

// Returns a note that names the clients in the report, where the file's own note names only a few.
std::string note_on_told_clients(const RecordedHistory& history,
                                 const RecordedJudgement& judgement) {
  if (history.process_names.size() <= formats::ProcessNames::kMostNoted) return "";
  // Without a model, the report shows a client's further processes under its first one.
  const bool joins_clients = find_model(judgement.model) == nullptr && !history.schema.operations;
  std::map<Process, std::string> names;
  for (const Report& part : judgement.report.parts) {
    if (part.findings.empty()) continue;
    for (const std::size_t event : part.findings.front().events) {
      if (event >= history.ops.size()) continue;  // transactions may have been read without ops
      Process process = history.ops[event].process;
      if (joins_clients && history.clients.contains(process)) process = history.clients.at(process);
      const auto known = history.process_names.find(process);
      if (known != history.process_names.end()) names.insert(*known);
    }
  }
  std::string note;
  for (const auto& [process, name] : names) {
    note += fmt::format("{}process {} is {}", note.empty() ? "" : ", ", process, name);
  }
  return note;
}

RecordedJudgement judge_by_own_model(const std::string& file, RecordedHistory& history,
                                     const HowToJudge& how) {
  const WorkloadChecker& own = *how.level;
  require_owners(file, {.name = own.name, .by_process = own.of_clients, .functions = {}}, history);
  if (own.of_clients) let_clients_own(history);
  std::vector<std::unique_ptr<Checker>> checkers;
  checkers.push_back(make_stats({.requires_change = may_be_in_vain(history.ops)}));
  checkers.push_back(own.make_checker());
  const Labels labels{.lines = history.lines};
  Watch watch = how.make_watch();
  watch.labels = &labels;
  RecordedJudgement judgement{own.name, compose(std::move(checkers))->check(history.ops, watch)};
  if (judgement.report.verdict == Verdict::invalid && history.has_lost_operation) {
    judgement.doubt_reading(fmt::format(
        "the last line is torn, and its operation may explain this: {}", judgement.report.reason));
  }
  return judgement;
}

RecordedJudgement judge_clients(const std::string& file, RecordedHistory& history,
                                const HowToJudge& how) {
  if (how.level && how.level->object == kObjectOfOwnModel)
    return judge_by_own_model(file, history, how);
  if (how.level && how.level->object != "register")
    return judge_by_level(file, history, *how.level);
  if (judges_transactions(file, history, how)) return judge_transactions(file, history, how);
  require_values(file, history);
  if (how.level) return judge_by_level(file, history, *how.level);
  const bool is_one_key = how.model == "kv" && history.has_puts_without_key;
  const Model& model = how.model ? *find_model(is_one_key ? "cas-register" : *how.model)
                                 : fitting_model(file, history);
  const auto others = how.model ? std::vector<const Model*>() : others_meant(model);
  const bool may_be_several =
      !how.model && !how.given.keys && may_have_independent_keys(history.ops);
  const Value initial = initial_state(how.initial, model);  // what is wrong with it is told first
  take_for_values(initial, history);
  history.begins_with_value = !initial.is_nothing();
  std::optional<RecordedHistory> recorded;
  if (!others.empty() || may_be_several) recorded = history;
  restate_for(file, model, initial, history);
  if (!how.model && !how.initial && model.name == "versioned-register") {
    require_versions_of_objects(file, history);
  }
  const std::string note = how.model ? std::string() : note_on_choice(model);
  if (!note.empty()) history.notes.push_back(note);
  RecordedJudgement judgement{model.name, check(history, model, how)};
  if (judgement.report.verdict == Verdict::invalid && may_be_several) {
    doubt_that_it_is_one(file, *recorded, model, how, judgement);
  }
  if (model.name == "fenced-mutex" && !tells_tokens(history.ops)) {
    history.notes.emplace_back(
        "no acquire returned a fencing token, so no tokens were checked: record it as the "
        "\"result\"");
  }
  for (const Model* other : others) {
    if (judgement.report.verdict != Verdict::invalid) break;
    give_benefit_of_doubt(*recorded, *other, how, judgement);
  }
  if (judgement.report.verdict != Verdict::invalid && model.object == "register") {
    const std::string nil_reads = note_on_nil_reads(history, !initial.is_nothing());
    if (!nil_reads.empty()) history.notes.push_back(nil_reads);
  }
  return judgement;
}

}  // namespace

void RecordedJudgement::doubt_reading(std::string reason) {
  cast_doubt({DoubtKind::ambiguous_input, std::move(reason)}, report);
}

RecordedJudgement judge_recorded(const std::string& file, RecordedHistory& history,
                                 const HowToJudge& how) {
  HowToJudge within = how;
  within.limits.memory_bytes = memory_left(how.limits.memory_bytes);
  RecordedJudgement judgement = judge_clients(file, history, within);
  add_broken_promises(history.ops, judgement.report);
  std::string clients = note_on_told_clients(history, judgement);
  if (!clients.empty()) history.notes.push_back(std::move(clients));
  return judgement;
}

}  // namespace faultline
