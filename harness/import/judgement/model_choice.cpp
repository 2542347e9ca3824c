#include "harness/import/judgement/model_choice.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checkers/linearizable.hpp"
#include "checkers/models/models.hpp"
#include "checkers/restate.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

using Functions = std::set<std::string_view>;

Functions functions_of(const std::string& file, const RecordedHistory& history) {
  std::set<Symbol, decltype([](Symbol a, Symbol b) { return a.id() < b.id(); })> symbols;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.is_nemesis()) continue;
    if (op.f.empty()) {
      throw UsageError(fmt::format("{}:{}: this op has no function, so no model knows it", file,
                                   history.lines[i]));
    }
    symbols.insert(op.f);
  }
  Functions functions;
  for (const Symbol f : symbols) functions.insert(f.name());
  return functions;
}

bool knows_all(const Model& model, const Functions& functions) {
  return std::all_of(functions.begin(), functions.end(), [&](std::string_view f) {
    return std::find(model.functions.begin(), model.functions.end(), f) != model.functions.end();
  });
}

// All values are [version value]: an update did not know its version when it was invoked, and told
// the one that it made.
bool has_versions(const History& history) {
  std::map<Process, const Op*> open;
  bool told = false;
  for (const Op& op : history) {
    if (op.is_nemesis()) continue;
    const Op* const invoked = std::exchange(open[op.process], &op);
    if (op.value.is_nothing()) continue;
    const Value::List parts = op.value.items();
    if (parts.size() != 2 || !(parts[0].is_nothing() || parts[0].is_integer())) return false;
    if (op.type != OpType::ok || op.f == f::kRead || invoked == nullptr) continue;
    const Value::List asked = invoked->value.items();
    told = told || (asked.size() == 2 && asked[0].is_nothing() && parts[0].is_integer());
  }
  return told;
}

}  // namespace

std::vector<std::string_view> names_of_models() {
  std::vector<std::string_view> names;
  for (const Model& model : all_models()) names.push_back(model.name);
  return names;
}

bool is_of_versioned_puts(const RecordedHistory& history) {
  if (history.schema.operations) return history.schema.operations == Operations::versioned;
  std::map<Process, Value::List> asked;
  bool is_told = false;
  for (const Op& op : history.ops) {
    if (op.is_nemesis() || op.f.name() == "get") continue;
    const Value::List parts = op.value.items();
    const bool is_entry = parts.size() == 2 && parts[0].is_integer() && parts[0] != INT64_MAX;
    if (op.f.name() != "put" || (op.type == OpType::invoke && !is_entry)) return false;
    if (op.type == OpType::invoke) asked[op.process] = {parts[0].integer() + 1, parts[1]};
    if (op.type != OpType::ok || op.value == "maybe") continue;
    if (parts != asked[op.process]) return false;
    is_told = true;
  }
  return is_told;
}

void require_versions_of_objects(const std::string& file, const RecordedHistory& history) {
  std::map<Value, std::int64_t> updates;  // of each object
  for (const Op& op : history.ops) {
    if (!op.is_nemesis() && op.type == OpType::invoke && op.f != f::kRead) ++updates[op.key];
  }
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.is_nemesis() || op.type != OpType::ok) continue;
    const Value::List parts = op.value.items();
    const std::int64_t most = updates[op.key];
    if (parts.size() != 2 || !parts[0].is_integer() || parts[0].integer() <= 2 * most) continue;
    throw UsageError(fmt::format(
        "{}:{}: {} {}: this is version {} of an object that was changed {} times. If it existed "
        "before, use --initial VERSION:VALUE; if these are not versions of the object but of the "
        "whole store, leave them out; --model versioned-register judges them as they are",
        file, history.lines[i], op.f.name(), op.value.to_string(), parts[0].integer(), most));
  }
}

const Model& fitting_model(const std::string& file, const RecordedHistory& history) {
  const Functions functions = functions_of(file, history);
  const Model& versioned = *find_model("versioned-register");
  if (knows_all(versioned, functions) && has_versions(history.ops)) return versioned;
  // A client that drains a queue at the end asks what came out, and not in which order.
  const Model& queue = *find_model("bag");
  Functions but_drain = functions;
  if (but_drain.erase(kDrain.name()) > 0 && knows_all(queue, but_drain)) return queue;

  std::vector<const Model*> candidates;
  for (const Model& model : all_models()) {
    if (!model.name.starts_with("versioned") && knows_all(model, functions))
      candidates.push_back(&model);
  }
  if (candidates.empty()) {
    Functions unknown = functions;
    std::erase_if(unknown, [](std::string_view f) {
      return std::ranges::any_of(all_models(), [f](const Model& m) { return knows_all(m, {f}); });
    });
    const std::vector<std::string> unused = history.schema.names(Role::unknown);
    if (unknown.empty() && history.has_puts_without_key && !unused.empty()) {
      throw UsageError(
          fmt::format("{}: no operation has a \"key\" that names its object; it may be one of "
                      "these unused fields: {}; --field key=NAME names it",
                      file, printable(fmt::to_string(fmt::join(unused, ", ")))));
    }
    throw UsageError(fmt::format(
        "{}: no model knows the functions {}{}; use the names of a model, such as read and write, "
        "get and put, add and read, enqueue and dequeue, acquire and release, or txn; see: list "
        "models. --function gives a function such a name, as in --function read=fetch",
        file, printable(fmt::format("{}", fmt::join(unknown.empty() ? functions : unknown, ", "))),
        unknown.empty() ? " together" : ""));
  }
  // An add of a text is none to a counter. If no model fits, the one that gets furthest tells why.
  std::pair<const Model*, std::size_t> best(candidates.front(), 0);
  for (const Model* model : candidates) {
    if (candidates.size() == 1 || model->validate == accept_every) return *model;
    const auto misfit = find_misfit(history.ops, *model);
    if (!misfit) return *model;
    if (misfit->op > best.second) best = {model, misfit->op};
  }
  return *best.first;
}

std::vector<const Model*> others_meant(const Model& model) {
  if (model.name == "fifo-queue") return {find_model("bag")};
  if (model.name == "stack") return {find_model("fifo-queue"), find_model("priority-queue")};
  if (model.name == "mutex") return {find_model("reentrant-mutex")};
  return {};
}

std::string note_on_choice(const Model& model) {
  const std::string_view name = model.name;
  if (name == "fifo-queue" || name == "bag" || name == "stack") {
    return fmt::format(
        "judged as a {}; if it is of another kind, give --model fifo-queue, bag (any item first), "
        "at-least-once-queue, priority-queue or stack",
        name);
  }
  if (name != "mutex") return {};
  return "judged as a mutex that anybody may release; if it is another kind of lock, give --model "
         "owner-aware-mutex, reentrant-mutex, fenced-mutex, semaphore or read-write-lock";
}

}  // namespace faultline
