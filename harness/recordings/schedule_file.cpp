#include "harness/recordings/schedule_file.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>

#include "checkers/store/functions.hpp"
#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/scenario_op.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/recordings/version.hpp"
#include "harness/registry/registry.hpp"
#include "harness/store/json_value.hpp"
#include "harness/store/jsonl/jsonl.hpp"
#include "targets/kv/function.hpp"
#include "targets/kv/translation.hpp"

namespace faultline {
namespace {

constexpr int kVersionOfFormat = 1;
constexpr const char* kRandom = "random";
constexpr const char* kRuns = "runs";
constexpr int kMostRuns = 1'000'000;
// Longer than any run (flags of time end at a hundred days, and there are several), and so far from
// the end of Time that sums of some such times are still times.
constexpr Time kLastTime = 1'000'000'000 * kSecond;

// Returns the message that a plan has no field `name`. It suggests a field that begins like it, or
// any.
std::string no_field(const std::string& name, const Json& plan) {
  constexpr std::ptrdiff_t kAlike = 3;
  std::vector<std::string> names;
  std::string alike;
  std::ptrdiff_t most = kAlike - 1;
  for (const auto& [known, value] : plan.items()) {
    names.push_back(known);
    const auto shared = std::ranges::mismatch(name, known).in1 - name.begin();
    if (shared > most) alike = known;
    most = std::max(most, shared);
  }
  return fmt::format("there is no field '{}'; {}", printable(name),
                     alike.empty() ? fmt::format("there are {}", fmt::join(names, ", "))
                                   : fmt::format("did you mean '{}'?", alike));
}

bool is_comment(const Line& line) {
  const std::size_t begin = line.text.find_first_not_of(" \t");
  return begin != std::string_view::npos && line.text[begin] == '#';
}

// Collects all mistakes in a schedule: a user who writes one by hand wants to see them at once.
class Faults {
 public:
  static constexpr std::size_t kMost = 10;

  void add(std::size_t line, const Error& error) { found_.emplace_back(line, error.message); }
  bool any() const { return !found_.empty(); }
  bool enough() const { return found_.size() > kMost; }
  // In the order of the lines.
  Error error() && {
    std::ranges::stable_sort(found_, {}, &std::pair<std::size_t, std::string>::first);
    std::string text;
    for (std::size_t i = 0; i < found_.size() && i < kMost; ++i) {
      text += (i == 0 ? "" : "\n") + found_[i].second;
    }
    return Error{text + (enough() ? "\nand more" : "")};
  }

 private:
  std::vector<std::pair<std::size_t, std::string>> found_;
};

// Numbers that no flag could give.
std::vector<std::string> strange_numbers(const TestPlan& plan) {
  std::vector<std::string> strange;
  const bool sane = plan.nodes >= 1 && plan.concurrency >= 1 && plan.rate >= 0 &&
                    plan.threads_per_key >= 1 && plan.ops_per_key >= 1 && plan.values >= 1 &&
                    plan.nemesis_interval >= 1;
  if (!sane) strange.emplace_back("a number that must be 1 or more is 0");
  constexpr int kMaxNodes = 199;  // a network of local processes has no addresses for more
  if (plan.nodes > kMaxNodes) {
    strange.push_back(fmt::format("expected at most {} nodes, found {}", kMaxNodes, plan.nodes));
  }
  for (const Duration duration :
       {plan.time_limit, plan.nemesis_interval, plan.recovery_bound, plan.latency}) {
    if (duration <= kLastTime) continue;
    strange.push_back(fmt::format("expected times up to {}, found {}", kLastTime, duration));
  }
  return strange;
}

// Reads a field of the first line that says how a schedule is run. Returns false if `name` is none.
bool read_way_to_run(const std::string& name, const Json& value, ScheduledTest& test,
                     const std::function<void(std::string_view what)>& add) {
  if (name == kRandom) {
    if (!value.is_boolean()) add("field 'random' must be true or false");
    test.random = value == true;
    return true;
  }
  if (name != kRuns) return false;
  const bool good = value.is_number_unsigned() && value >= 1 && value <= kMostRuns;
  if (!good) add(fmt::format("field 'runs' must be a whole number from 1 to {}", kMostRuns));
  if (good) test.runs = value.get<int>();
  return true;
}

// The first line, without a schedule yet. What it does not say, or says wrongly, is as in a
// TestPlan, but the consistency level is the one that the target promises. Error: it is no plan.
Result<ScheduledTest> read_plan(const Source& source, const Line& line, Faults& faults) {
  const Json json = Json::parse(line.text.begin(), line.text.end(), nullptr, false);
  if (!json.is_object() || json.value("faultline", Json()) != "schedule") {
    return source.error(line.offset,
                        R"(expected the plan of a schedule, {"faultline":"schedule",...})");
  }
  if (json.value("version", Json(kVersionOfFormat)) != kVersionOfFormat) {
    return source.error(line.offset,
                        fmt::format("expected version {} of the schedule format, found {}",
                                    kVersionOfFormat, json.value("version", Json()).dump()));
  }
  const auto add = [&](std::string_view what) {
    faults.add(line.number, source.error(line.offset, fmt::format("in the plan, {}", what)));
  };
  const Json standard = to_json(TestPlan());
  Json all = standard;
  ScheduledTest test;
  for (const auto& [name, value] : json.items()) {
    // A plan that was copied from test.json says which build made it, and for what request.
    if (name == "faultline" || name == "version" || name == kBuild || name == kRequestField)
      continue;
    if (read_way_to_run(name, value, test, add)) continue;
    if (!standard.contains(name) && !is_optional_field(name)) {
      add(no_field(name, standard));
      continue;
    }
    Json alone = standard;
    alone[name] = value;
    const auto read = plan_from_json(alone);
    if (read) all[name] = value;
    if (!read) add(read.error().message);
  }
  auto plan = plan_from_json(all);
  if (!plan) return plan.error();
  if (!json.contains("consistency") || !json.contains("recovery-bound-ns")) {
    const auto target = find_target(plan->target);
    if (target && !json.contains("consistency"))
      plan->consistency = default_consistency(*target, plan->workload);
    if (target && target->recovery_bound && !json.contains("recovery-bound-ns"))
      plan->recovery_bound = target->recovery_bound(*plan);
  }
  // A schedule that we wrote has all fields, and its waits were drawn at random.
  if (!json.contains("requires-waits"))
    plan->requires_waits = !test.random && !json.contains("swarm");
  for (const std::string& strange : strange_numbers(*plan)) add(strange);
  test.plan = std::move(*plan);
  return test;
}

// The ops behind the plan, each with its line. The text is that of a history of invocations once
// plan, comments and the lines to skip are taken out of it.
Result<RecordedHistory> read_ops(const Source& source, const Line& plan,
                                 const std::set<std::size_t>& skipped) {
  std::string text(formats::kJsonlHeader);
  text.replace(text.rfind('}'), 2, R"(,"order":"lines"})");  // whatever their times
  text.append(std::count(source.text().begin(), source.text().begin() + plan.offset, '\n'), '\n');
  Lines lines(source.text());
  Line line;
  while (lines.next(line)) {
    if (line.number <= plan.number) continue;
    text += '\n';
    if (!is_comment(line) && !skipped.contains(line.number)) text += line.text;
  }
  text += '\n';
  auto history = formats::read_jsonl(Source::of_text(source.name(), std::move(text)));
  if (history && !history->notes.empty()) {
    return source.error(source.text().find_last_not_of(" \t\r\n"),
                        "expected a whole op, but the last line breaks off");
  }
  return history;
}

// The line that an error names: "own.jsonl:3:7: expected ...". 0: none.
std::size_t line_in(const Error& error, const Source& source) {
  const std::size_t begin = std::min(error.message.size(), source.name().size() + 1);
  std::size_t line = 0;
  std::from_chars(error.message.data() + begin, error.message.data() + error.message.size(), line);
  return line;
}

// Those that can be read, and what is wrong with the others.
RecordedHistory read_ops(const Source& source, const Line& plan, Faults& faults) {
  std::set<std::size_t> skipped;
  for (;;) {
    auto read = read_ops(source, plan, skipped);
    if (read) return std::move(*read);
    const std::size_t line = line_in(read.error(), source);
    faults.add(line, read.error());
    if (faults.enough() || line == 0 || !skipped.insert(line).second) return {};
  }
}

// The parts of a plan that are needed to judge its operations.
struct Known {
  Parts parts;
  std::vector<std::string> of_clients;
  std::vector<std::string> of_nemesis;
  int nodes = 0;
};

Result<Known> known_of(const TestPlan& plan) {
  auto parts = assemble(plan);
  if (!parts) return parts.error();
  Known known{std::move(*parts), {}, {}, plan.nodes};
  for (const Symbol f : known.parts.workload->functions()) known.of_clients.push_back(f.name());
  if (known.parts.workload->object() == "store") {
    for (const Symbol f : revisions::kOptional) known.of_clients.push_back(f.name());
  }
  for (const Symbol f : known.parts.functions()) {
    if (!is_of_scenario(f)) known.of_nemesis.push_back(f.name());
  }
  for (const Symbol f : {f::kHealed, f::kFinished}) known.of_nemesis.push_back(f.name());
  return known;
}

// Empty, or what is wrong with the op, whatever the plan.
std::string fault_of(const Op& op) {
  if (op.type != OpType::invoke) return "expected an invocation: its type must be \"invoke\"";
  if (op.time < 0 || op.time > kLastTime) {
    return fmt::format("expected a time from 0 to {} nanoseconds, found {}", kLastTime, op.time);
  }
  return {};
}

// Empty, or why a client would not know what to do.
std::string fault_of_call(const Op& op, std::string_view object) {
  const kv::Function* const function = kv::find_function(object, op.f.name());
  if (function == nullptr || kv::command_of(object, op)) return {};
  if (!op.key.is_integer() && !op.key.is_nothing()) {
    return fmt::format("expected a key that is an integer; found {}", op.key.to_string());
  }
  const std::string wanted =
      op.f == f::kCas                                 ? "two integers, [old,new]"
      : function->kind == kv::Command::Kind::transact ? R"(steps, as in [["r",1,null],["w",1,2]])"
      : function->arguments == 1                      ? "an integer"
                                 : fmt::format("{} integers", function->arguments);
  return fmt::format("expected a value for {}: {}; found {}", op.f.name(), wanted,
                     op.value.to_string());
}

// Empty, or what is wrong with the op in a run of that plan.
std::string fault_of(const Op& op, const Known& known) {
  const auto& functions = op.is_nemesis() ? known.of_nemesis : known.of_clients;
  const bool is_recorded = op.is_nemesis() && is_of_scenario(op.f);  // Nobody writes these by hand.
  if (!is_recorded && std::ranges::find(functions, op.f.name()) == functions.end()) {
    return fmt::format("expected a function that the plan's {} {}: {}; found {}",
                       op.is_nemesis() ? "nemeses" : "workload", op.is_nemesis() ? "have" : "has",
                       fmt::join(functions, ", "), printable(op.f.name()));
  }
  if (!op.is_nemesis()) return fault_of_call(op, known.parts.workload->object());
  for (const NodeId node : nodes_named(op)) {
    if (node < known.nodes) continue;
    return fmt::format("expected nodes that the plan has, {} to {}; found {}", node_name(0),
                       node_name(known.nodes - 1), node_name(node));
  }
  const std::string objection = known.parts.objection(op);
  return objection.empty() ? "" : fmt::format("{} cannot be done: {}", op.f.name(), objection);
}

// The marks divide the file, so there is an order among them.
class MarkOrder {
 public:
  std::string fault_of(const Op& op) {
    if (finished_) return "expected nothing after the mark finished";
    if (!op.is_nemesis()) return {};
    if (op.f == f::kHealed && std::exchange(healed_, true))
      return "expected the mark healed only once";
    finished_ = op.f == f::kFinished;
    if (!finished_) return {};
    const auto ending = ending_named(op.value);
    if (!ending) return R"(expected no value for finished, or "at-once" or "after-reads")";
    const bool has_both = healed_ && ending == Schedule::Ending::at_once;
    return has_both ? "a schedule that ends at once must not have the mark healed" : "";
  }

 private:
  bool healed_ = false;
  bool finished_ = false;
};

}  // namespace

std::string schedule_text(const ScheduledTest& test, const std::vector<std::string>& comments) {
  std::string text;
  for (const std::string& comment : comments) text += "# " + comment + "\n";
  Json plan{{"faultline", "schedule"}, {"version", kVersionOfFormat}};
  if (test.random) plan[kRandom] = true;
  if (test.runs != 1) plan[kRuns] = test.runs;
  plan.update(to_json(test.plan));
  text += plan.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
  formats::JsonlEncoder encoder;
  for (const Op& op : to_ops(test.schedule)) encoder.append(text, op);
  return text;
}

Result<ScheduledTest> read_schedule(const std::filesystem::path& path) {
  const Result<Source> source = Source::open(path);
  if (!source) return source.error();
  return read_schedule(*source);
}

Result<ScheduledTest> read_schedule(const Source& source) {
  return read_schedule(source, {});
}

Result<ScheduledTest> read_schedule(const Source& source,
                                    const std::vector<std::string>& versions) {
  Lines lines(source.text());
  Line first;
  while (lines.next(first) && (first.is_blank() || is_comment(first))) {
  }
  Faults faults;
  auto test = read_plan(source, first, faults);
  if (!test) return test.error();
  if (versions.size() > 1 && versions.size() != test->plan.versions.size()) {
    return Error{fmt::format("--versions: name one version, or as many as {} upgrades through",
                             source.name())};
  }
  if (!versions.empty()) test->plan.versions = versions;
  std::optional<Known> known;  // of a plan that is not what was meant there is nothing to say
  if (!faults.any()) {
    auto found = known_of(test->plan);
    if (!found) faults.add(first.number, source.error(first.offset, found.error().message));
    if (found) known = std::move(*found);
  }
  RecordedHistory read = read_ops(source, first, faults);
  MarkOrder marks;
  for (std::size_t i = 0; i < read.ops.size() && !faults.enough(); ++i) {
    std::string fault = fault_of(read.ops[i]);
    if (fault.empty() && known) fault = fault_of(read.ops[i], *known);
    if (fault.empty()) fault = marks.fault_of(read.ops[i]);
    if (fault.empty() && test->random) fault = "expected no operation: the plan says \"random\"";
    if (fault.empty()) continue;
    faults.add(read.lines[i], Error{fmt::format("{}:{}: {}", source.name(), read.lines[i], fault)});
  }
  if (faults.any()) return std::move(faults).error();
  test->plan.requires_waits &= std::ranges::any_of(read.ops, [](const Op& op) {
    return op.f == kAwaitElection || op.f == kAwaitEvent || op.f == kAwaitReady;
  });
  test->schedule = schedule_from(std::move(read.ops));
  return test;
}

}  // namespace faultline
