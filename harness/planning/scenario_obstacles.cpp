// Finds the first step of a scenario that a plan cannot play, before any node is started.
#include <fmt/format.h>

#include <algorithm>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/protocol/protocol_message.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/planning/scenario_plans.hpp"
#include "harness/scenario/call_arguments.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/player/fault_steps.hpp"
#include "harness/scenario/player/message_rules.hpp"
#include "harness/scenario/player/player.hpp"
#include "targets/kv/function.hpp"
#include "targets/kv/translation.hpp"

namespace faultline {
namespace scenario {
namespace {

// Goes through the steps with a cluster that no fault changes. Each function returns what is
// lacking, or an empty text.
class DryRun {
 public:
  DryRun(const TestPlan& plan, const TargetEntry& target, Parts parts, bool is_lenient)
      : plan_(plan), target_(target), parts_(std::move(parts)), is_lenient_(is_lenient) {
    if (parts_.target->has_leader() && !cast_.all().empty()) cast_.see_leader(*cast_.all().begin());
  }

  std::string check(const Step& step) {
    const bool is_wait = step.verb == Verb::await;
    const bool needs_leader = mentions(step, "leader") || step.verb == Verb::hand_over ||
                              (step.verb == Verb::expect && step.has("that")) ||
                              (is_wait && (step.has("leader") || step.has("new-leader")));
    if (needs_leader && !parts_.target->has_leader()) return lacks("leader");
    if (verb_of(step).kind == VerbForm::Kind::heal && mentions(step, "earliest needed")) return "";
    const Result<Roles> roles = cast_.assign(step, rng_);
    if (!roles && is_lenient_ && step.verb != Verb::name) return "";
    if (!roles) return fmt::format("{} among {} nodes", roles.error().message, cast_.all().size());
    for (const Field& field : step.fields) {
      const NodeSet named = nodes_of(names_nodes(step, field) ? plain_text(field.value) : "");
      if (!named.empty() && *named.rbegin() >= plan_.nodes)
        return "there is no node " + node_name(*named.rbegin());
    }
    const VerbForm::Kind kind = verb_of(step).kind;
    const bool is_fault = kind == VerbForm::Kind::fault || kind == VerbForm::Kind::action;
    if ((is_fault || is_wait) && !cast_.all().empty()) cast_.see_event(*cast_.all().rbegin());
    has_drawn_ |= is_drawn(step, load_);
    has_literal_ |= is_literal(step, load_) && step.has("value");
    drops_value_ |= is_drawn(step, load_) && step.has("value");
    expects_result_ |= step.has("returns") || (step.verb == Verb::cas && step.has("expect"));
    if (drops_value_ && expects_result_) {
      return fmt::format(
          "the workload {} chooses the values of 'write', so no result can be expected; call one "
          "of its own functions instead",
          plan_.workload);
    }
    if (has_drawn_ && has_literal_ && !load_.has_keys() && !parts_.api) {
      return fmt::format(
          "the workload {} has no keys, so its own operations cannot be mixed with "
          "operations that have a value",
          plan_.workload);
    }
    const bool needs_own_key =
        expects_result_ || (has_literal_ && parts_.workload->object() != "register");
    if (has_drawn_ && needs_own_key && target_.has_one_key && !parts_.api)
      return "target.json has 'one_key', so the workload's own operations would spoil these values";
    if (step.verb == Verb::trap && !cast_.all().empty()) cast_.name_struck(*cast_.all().rbegin());
    if (is_about_messages(step)) return check_messages(step, *roles);
    if (step.verb == Verb::expect) return check_wait(step);
    if (step.verb == Verb::compare) return is_lenient_ ? "" : check_comparison(step);
    if (is_fault) return check_fault(step, *roles);
    return is_wait ? check_wait(step) : kind == VerbForm::Kind::operation ? check_call(step) : "";
  }

  const std::string& lacking_field() const { return lacking_field_; }

 private:
  std::string lacks(std::string_view field) {
    lacking_field_ = field.substr(0, field.find('.'));
    return target_.folder.empty() ? fmt::format("{} has no {}", target_.name, field)
                                  : fmt::format("target.json has no '{}'", field);
  }

  std::string check_wait(const Step& step) {
    Environment& environment = *parts_.environment;
    if (step.has("caught-up") && !parts_.target->contents(environment)) return lacks("contents");
    if (step.has("snapshot") && target_.snapshot.line.empty()) return lacks("snapshot");
    if ((step.has("snapshot") || step.has("log") || step.has("never")) && !environment.hears_logs())
      return "logs cannot be followed in the environment " + plan_.environment;
    return "";
  }

  std::string check_comparison(const Step& step) {
    if (parts_.api && step.get("across") == Value(kTwinOccasion) &&
        !traits_of(plan_.environment).emulates_kernel)
      return "a twin needs virtual time; add --env virtual";
    if (parts_.api) return parts_.objection(invocation(kCompareAnswers, step.get("across")));
    if (step.has("across")) return "only the workload api compares answers";
    if (parts_.has(kCompare)) return "";
    return plan_.compare ? lacks("contents") : "--no-compare turns the step off";
  }

  std::string check_api_call(const Step& step) {
    if (step.has("returns")) return "the workload api has no 'returns'; it compares the answers";
    if (step.verb != Verb::call) return "";
    for (const std::string& label : labels_used_in(plain_text(step.get("with")))) {
      if (!labels_.contains(label)) return fmt::format("no earlier call has 'as: {}'", label);
    }
    labels_.insert(plain_text(step.get("as")));
    return parts_.api->objection(api_call_of(step));
  }

  std::string check_messages(const Step& step, const Roles& roles) {
    if (!parts_.has(kStartMessages)) return "the step needs the nemesis 'message'";
    if (plan_.nodes == 1) return "a single node sends no messages to other nodes";
    const bool steers = step.verb.is_among({Verb::stand, Verb::elect});
    if (steers && roles.at("nodes").front().size() > 1)
      return fmt::format("'{}' takes one node", step.verb.word());
    if (has_readable_protocol(target_, plan_)) return "";
    const auto unreadable = [this] {
      if (target_.protocol == nullptr) return lacks("protocol");
      return fmt::format("the messages of {} can be read only with --env sim", target_.name);
    };
    const auto has_it = [&step](const std::string& field) { return step.has(field); };
    if (steers || std::ranges::any_of(words_of(kMessageFields), has_it)) return unreadable();
    for (const std::string& kind : kinds_of(step)) {
      if (message_kind_named(kind) || is_among(kind, "entries entries-reply"))
        return fmt::format("{}, so no message has the kind '{}'", unreadable(), kind);
    }
    return "";
  }

  std::string check_call(const Step& step) {
    if (const int nodes = load_.layout().nodes_with_clients; plan_.concurrency % nodes != 0)
      return fmt::format("each node needs its clients, so --concurrency must be a multiple of {}",
                         nodes);
    constexpr std::int64_t kMaxTries = 50;
    if (step.has("expect") && count_in(step.get("count", 1))->max > kMaxTries)
      return fmt::format("at most {} writes can be tried at once", kMaxTries);
    if (!is_literal(step, load_)) {
      std::vector<std::string> known;
      for (const Symbol f : parts_.workload->functions()) known.push_back(f.name());
      for (const VerbForm& verb : verbs()) known.emplace_back(verb.name);
      if (step.verb.is_among({Verb::wait, Verb::sleep}))
        return fmt::format("there is no step '{}'; did you mean 'await'?", step.verb.word());
      if (step.verb == Verb::release)
        return "'release' is a function of locks; 'allow' lets messages through";
      if (!step.verb.is_among({Verb::read, Verb::write, Verb::writes, Verb::load})) {
        return fmt::format("'{}' is neither a step nor a function of the workload {}; {}",
                           step.verb.word(), plan_.workload, suggestion(step.verb.word(), known));
      }
      if (!step.has("key") && !step.has("returns")) return "";
      return fmt::format(
          "the workload {} chooses this operation, so it cannot have 'key' or 'returns'",
          plan_.workload);
    }
    if (step.has("key") && !load_.has_keys())
      return "the workload " + plan_.workload + " has no keys";
    if (step.get("key", 0) != Value(0) && target_.has_one_key)
      return "target.json has 'one_key', so the only key is 0";
    if (parts_.api) return check_api_call(step);
    if (step.has("with") || step.has("as")) return "only the workload api has 'with' and 'as'";
    const std::string_view object = parts_.workload->object();
    const Op op = invocation(function_of(step, load_), step.get("value"), 0);
    const kv::Function* const function = kv::find_function(object, op.f.name());
    if (function == nullptr || kv::command_of(object, op)) return "";
    return fmt::format("'{}' cannot take {}; expected {}", step.verb.word(), op.value.to_string(),
                       function->arguments == 1 ? "a whole number" : "a list, as a history has it");
  }

  std::string check_fault(const Step& step, const Roles& roles) {
    const std::string name = plain_text(step.get("name", step.get("function")));
    if (step.verb == Verb::fault && std::ranges::count(target_.own_faults, name) == 0)
      return fmt::format("the target has no fault '{}' of its own; {}", name,
                         suggestion(name, target_.own_faults));
    if (!drawn_kind_of(step).empty()) return "";
    if (step.verb == Verb::nemesis && fault_kind_of(Symbol::of(name)) == nullptr)
      return fmt::format("no nemesis has the function '{}'", name);
    if (verb_of(step).function == kLag && roles.at("nodes").front().size() > 1)
      return "only one node can lag at a time";
    if (step.has("via") && roles.at("via").front().size() > 1) return "'via' takes one node here";
    if (!is_available(step, parts_)) {
      if (step.verb == Verb::demote && target_.folder.empty())
        return "Faultline cannot make learners of this target's nodes";
      if (step.verb == Verb::demote) return lacks("members.add_learner");
      return lacks("members." + std::string(verb_of(step).change));
    }
    // Each item of a list is a choice of the seed.
    for (const Value& fault : step.get("fault", "").items()) {
      const std::optional<PointFault> strike = PointFault::named(plain_text(fault));
      if (strike && is_disk_error(strike->effect) && !traits_of(plan_.environment).emulates_kernel)
        return "calls fail with " + plain_text(fault) + " only in --env virtual";
      Step one = step;
      for (Field& field : one.fields) field.value = field.name == "fault" ? fault : field.value;
      const std::vector<Op> ops = ops_of(one, roles, cast_, parts_, rng_);
      if (ops.empty() && step.verb == Verb::maintain)
        return lacks("faults") + " for an operator that are on by default";
      if (ops.empty() && step.verb == Verb::packet && plan_.nodes == 1)
        return "a single node has no links to other nodes; name 'clients' as one end";
      for (const Op& op : ops) {
        if (std::string why = parts_.objection(op); !why.empty()) return why;
      }
    }
    return "";
  }

  const TestPlan& plan_;
  const TargetEntry& target_;
  Parts parts_;
  const bool is_lenient_;
  Load load_{plan_, parts_};
  Cast cast_{load_.layout().victims};
  Rng rng_{0};
  std::string lacking_field_;
  std::set<std::string> labels_;  // of the calls so far
  bool has_drawn_ = false;
  bool has_literal_ = false;
  bool drops_value_ = false;
  bool expects_result_ = false;
};

}  // namespace
}  // namespace scenario

std::optional<StepObstacle> find_obstacle(const scenario::Scenario& scenario,
                                          const TestPlan& plan) {
  const TargetEntry target = require<UsageError>(find_target(plan.target));
  std::vector<std::string> known;
  for (const Hardship& hardship : hardships()) known.push_back(hardship.name);
  for (const std::string& need : scenario.needs) {
    if (std::ranges::count(known, need) > 0) continue;
    return StepObstacle{scenario.position_of_needs,
                        fmt::format("no target can promise '{}'; {}", printable(need),
                                    scenario::suggestion(need, known))};
  }
  if (std::ranges::count(scenario.needs, kPowerFailures) > 0 && !plan.is_in_virtual_time()) {
    return StepObstacle{scenario.position_of_needs,
                        "power fails only in virtual time; add --env virtual"};
  }
  const std::vector<const scenario::Step*> steps = all_steps(scenario.steps);
  Result<Parts> parts = assemble(plan);
  if (!parts) {
    TestPlan alone = plan;
    for (const scenario::Step* step : steps) {
      alone.nemeses = scenario::nemeses_of(*step, target, {});
      if (alone.nemeses.empty()) continue;
      const bool changes_members = !verb_of(*step).change.empty();
      if (const auto its = assemble(alone); !its)
        return StepObstacle{step->position, its.error().message, changes_members ? "members" : ""};
    }
    return StepObstacle{steps.front()->position, parts.error().message};
  }
  scenario::DryRun dry_run(plan, target, std::move(*parts), scenario.is_lenient);
  for (const scenario::Step* step : steps) {
    const std::string what = dry_run.check(*step);
    if (!what.empty())
      return StepObstacle{step->position, printable(what), dry_run.lacking_field()};
  }
  return std::nullopt;
}

}  // namespace faultline
