#include "workloads/commands.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <optional>
#include <utility>

#include "checkers/kinds.hpp"
#include "checkers/outcome.hpp"
#include "harness/core/test_commands.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/generators/generators.hpp"
#include "workloads/independent_keys.hpp"

namespace faultline {
namespace {

using test_commands::kNodesReady;
using test_commands::Role;
using test_commands::role_of;

// How the commands of a run ended.
struct CommandEnds {
  std::int64_t passed = 0;
  std::int64_t stopped = 0;
  bool has_passed_driver = false;
  std::vector<std::size_t> failed;  // positions in the history
  std::string undecided;            // why a command has no outcome
  bool skipped = false;
  bool has_begun_last = false;
  Time healed = kNever;
  Time last = 0;  // when the last one ended

  explicit CommandEnds(const History& history) {
    for (std::size_t i = 0; i < history.size(); ++i) {
      const Op& op = history[i];
      if (op.is_nemesis() && op.f == f::kHealed) healed = op.time;
      if (op.is_nemesis()) continue;
      last = op.time;
      has_begun_last |= test_commands::is_last(role_of(op.f.name()));
      if (op.type != OpType::invoke && op.f != kNodesReady) see_end(op, i);
      if (op.f == kNodesReady && op.value.is_text())
        undecided = printable(op.value.text()) + ", and it may have been the workload";
    }
  }

  void see_end(const Op& op, std::size_t position) {
    if (op.type == OpType::ok) {
      ++(op.value.is_integer() ? passed : stopped);
      has_passed_driver |= op.value.is_integer() && test_commands::is_driver(role_of(op.f.name()));
    } else if (op.value.is_integer()) {
      failed.push_back(position);
    } else if (op.error == test_commands::kSkipped) {
      skipped = true;
    } else if (undecided.empty()) {
      undecided = fmt::format("{}: {}", printable(op.f.name()), printable(op.error.name()));
    }
  }
};

class CommandsChecker final : public Checker {
 public:
  explicit CommandsChecker(CommandsOptions options) : options_(std::move(options)) {}

  std::string name() const override { return options_.name; }

  Report check(const History& history, const Watch&) const override {
    const CommandEnds ends(history);
    Report report;
    report.checker = name();
    report.facts.emplace_back("passed", ends.passed);
    report.facts.emplace_back("failed", static_cast<std::int64_t>(ends.failed.size()));
    report.facts.emplace_back("stopped", ends.stopped);
    if (!ends.failed.empty()) {
      describe_failures(history, ends.failed, report);
      return report;
    }
    if (const auto doubt = why_unknown(ends)) {
      set_unknown(report, doubt->kind, doubt->reason);
      return report;
    }
    report.verdict = Verdict::valid;
    if (ends.stopped > 0) {
      report.reason = fmt::format("{} stopped at the time limit{}", ends.stopped,
                                  ends.skipped ? ", so no finally_ command was run" : "");
    }
    return report;
  }

 private:
  static Finding failure_at(const History& history, std::size_t end, const std::string& sentence) {
    std::size_t begin = end;
    while (begin > 0 && (history[begin].type != OpType::invoke ||
                         history[begin].process != history[end].process)) {
      --begin;
    }
    Finding finding = finding_in(history, kinds::kCommandFailed, sentence, {begin, end});
    finding.identity = printable(history[end].f.name());
    return finding;
  }

  static void describe_failures(const History& history, const std::vector<std::size_t>& failed,
                                Report& report) {
    constexpr std::size_t kMostShown = 5;
    report.facts.emplace_back("failing_op", static_cast<std::int64_t>(failed.front()));
    for (std::size_t i = 0; i < std::min(failed.size(), kMostShown); ++i) {
      const Op& op = history[failed[i]];
      const std::string sentence = printable(op.f.name() + " " + op.error.name());
      if (i == 0) set_invalid(report, {failure_at(history, failed[i], sentence)});
      report.text += fmt::format("  {:.3f} s  {}\n", to_seconds(op.time), sentence);
    }
  }

  // A schedule may leave out a final command on purpose; only a lack of time leaves a doubt.
  std::optional<Doubt> why_unknown(const CommandEnds& ends) const {
    if (!ends.undecided.empty()) return Doubt{DoubtKind::undecided, ends.undecided};
    // Without commands, the check "assertions" says whether anything was tested.
    if (options_.functions == std::vector{kNodesReady}) return std::nullopt;
    if (ends.passed == 0) return Doubt{DoubtKind::too_little_tested, "no command ran to its end"};
    if (ends.skipped && !ends.has_passed_driver) {
      return Doubt{DoubtKind::too_little_tested,
                   "no driver ran to its end, so no finally_ command was run"};
    }
    if (ends.healed == kNever || ends.last - ends.healed < options_.last_phase - kSecond) {
      return std::nullopt;
    }
    const auto is_last = [](Symbol f) { return test_commands::is_last(role_of(f.name())); };
    if (ends.has_begun_last || std::ranges::none_of(options_.functions, is_last)) {
      return std::nullopt;
    }
    return Doubt{DoubtKind::limit_reached,
                 "there was no time left for the last command; raise --recovery-bound"};
  }

  const CommandsOptions options_;
};

class Commands final : public Workload {
 public:
  Commands(CommandsOptions options, Rng rng) : options_(std::move(options)) {
    const std::vector<Symbol> singletons = with(Role::singleton);
    const bool has_others = !with(Role::parallel).empty() || !with(Role::serial).empty();
    if (singletons.empty()) return;
    const std::uint64_t choice = rng.below(singletons.size() + (has_others ? 1 : 0));
    if (choice < singletons.size()) singleton_ = singletons[choice];
  }

  std::string_view object() const override { return options_.name; }
  std::vector<Symbol> functions() const override { return options_.functions; }

  // One client is set aside for `anytime_` commands, so that drivers cannot crowd them out.
  Gen generator() const override {
    Gen work = drivers();
    if (Gen anytime = any_of(with(Role::anytime))) {
      work = work != nullptr && options_.concurrency > 1
                 ? gen::reserve({{1, std::move(anytime)}}, std::move(work))
                 : gen::mix({std::move(anytime), std::move(work)});
    }
    // Without a driver, the services work by themselves until the time limit.
    if (work == nullptr) work = gen::sleep(kNever / 2);
    return gen::then(gen::once(invocation(kNodesReady)), std::move(work));
  }

  Gen final_generator(const std::vector<Value>&) const override {
    return gen::then(until_ready(), last_command());
  }

  // The last command runs only once: it may change what it has checked.
  Gen final_generator_again(const std::vector<Value>&, int) const override { return until_ready(); }

  std::unique_ptr<Checker> checker() const override {
    return std::make_unique<CommandsChecker>(options_);
  }

 private:
  static Gen until_ready() {
    const Gen again = gen::delay(kAskAgainAfter, gen::repeat(invocation(kNodesReady)));
    return gen::until_ok(gen::concurrency_limit(1, again));
  }

  static Gen any_of(const std::vector<Symbol>& functions) {
    if (functions.empty()) return nullptr;
    return gen::each(
        [functions](const Context& context) { return invocation(context.rng().pick(functions)); });
  }

  std::vector<Symbol> with(Role role) const {
    std::vector<Symbol> all;
    std::ranges::copy_if(options_.functions, std::back_inserter(all),
                         [role](Symbol f) { return role_of(f.name()) == role; });
    return all;
  }

  // A last command may destroy what another one would check, so each run has only one. If that is a
  // `finally_` command and is skipped, an `eventually_` command takes its place.
  Gen last_command() const {
    const std::vector<Symbol> eventually = with(Role::eventually);
    std::vector<Symbol> all = eventually;
    std::ranges::copy(with(Role::finally), std::back_inserter(all));
    if (all.empty()) return nullptr;
    const auto in_turn = [this](const std::vector<Symbol>& commands) {
      return gen::once(invocation(commands[options_.seed % commands.size()]));
    };
    const Gen instead = eventually.empty() ? nullptr : in_turn(eventually);
    const auto react = [instead](const Gen& rest, const Context& context, const Op& event) {
      return event.error == test_commands::kSkipped ? instead : update(rest, context, event);
    };
    return gen::on_update(react, gen::then(in_turn(all), gen::sleep(0)));
  }

  // A serial driver runs alone, so there are rounds: one of those, or some parallel ones.
  Gen drivers() const {
    if (!singleton_.empty()) return gen::once(invocation(singleton_));
    Gen parallel = any_of(with(Role::parallel));
    Gen serial = any_of(with(Role::serial));
    if (serial == nullptr) return parallel;
    const std::int64_t most = 2 * std::int64_t{options_.concurrency};
    return gen::each([parallel, serial, most](const Context& context) {
      const bool is_serial = parallel == nullptr || context.rng().chance(1, 2);
      return gen::synchronize(is_serial ? gen::limit(1, serial)
                                        : gen::limit(context.rng().between(1, most), parallel));
    });
  }

  const CommandsOptions options_;
  Symbol singleton_;  // the only driver of this run; empty: the others run
};

}  // namespace

std::unique_ptr<Workload> make_commands_workload(CommandsOptions options, Rng rng) {
  return std::make_unique<Commands>(std::move(options), rng);
}

}  // namespace faultline
