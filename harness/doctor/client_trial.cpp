#include "harness/doctor/client_trial.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "harness/core/errors.hpp"
#include "harness/registry/target_folders.hpp"
#include "targets/engine/early_death.hpp"
#include "targets/engine/folder/port_probe.hpp"

namespace faultline::doctor {
namespace {

constexpr const char* kRemedyOfOperation =
    "check the logs of the client and the nodes; an op that succeeds must have the type ok";
constexpr const char* kRemedyOfRefusal =
    "most operations of a test will fail; let the client try the next node if its own does not "
    R"(lead. An HTTP client lists that status in "next")";
constexpr const char* kRemedyOfSplit =
    "check in the nodes' logs that they have formed one cluster. If a redirect loses the key, list "
    R"(its status in "next")";

// Returns true iff the target names the workload `append`, but not `wr`.
bool only_appends(const TargetEntry& entry) {
  if (entry.folder.empty()) return false;
  const std::vector<folder::Service> services = require(description_of(entry)).services;
  return std::ranges::count(services, "append", &folder::Service::workload) > 0 &&
         std::ranges::count(services, "wr", &folder::Service::workload) == 0;
}

std::string text_of_outcome(const Op& done) {
  if (done.type != OpType::ok)
    return fmt::format("{}: {}", to_string(done.type), done.error.name());
  return done.value.is_nothing() && done.f != f::kRead ? "ok" : "ok: " + done.value.to_string();
}

bool has_succeeded(const Op& done) {
  return done.type == OpType::ok;
}

}  // namespace

bool ClientTrial::can_go_on() const {
  return do_clients_answer_ && !early_death(*parts_.environment, entry_.name);
}

// Returns false if the target cannot run that workload on this kind of object.
bool ClientTrial::use_workload(const WorkloadEntry& workload, const std::string& object) {
  TestPlan plan = plan_;
  plan.workload = workload.name;
  const auto made = workload.make(plan);
  if (!made || (*made)->object() != object || !can_run(entry_, **made)) return false;
  auto target = entry_.make(plan);
  if (!target) return false;
  client_.reset();
  target_ = std::move(*target);
  functions_ = (*made)->functions();
  connect(node_);
  return true;
}

// Each client is another process, since a system may remember what a process has asked for.
void ClientTrial::connect(NodeId node) {
  node_ = node;
  process_ = next_process();
  client_ = target_->connect(*parts_.environment, node, process_);
}

// Some systems answer only at their leader. If none is known, the nodes take turns.
Task<> ClientTrial::turn_to_other_node() {
  const int nodes = parts_.target->layout(plan_.nodes).nodes_with_clients;
  const std::optional<Leader> leader = co_await parts_.target->leader(*parts_.environment);
  const NodeId next = leader && leader->node < nodes ? leader->node : (node_ + 1) % nodes;
  if (next != node_) connect(next);
}

Task<Op> ClientTrial::call(Op op) {
  op.process = process_;
  Op done;
  try {
    done = co_await client_->invoke(op);
  } catch (const UntrustedClient& useless) {
    done = completion(op, OpType::info, Symbol::of(useless.what()));
    do_clients_answer_ = false;
  }
  if (!served_since_ && has_succeeded(done)) served_since_ = parts_.environment->clock().now();
  has_failed_at_first_ |= !served_since_;
  co_return done;
}

// Returns the first outcome that is accepted, or else the last one in time. A cas or dequeue
// that has had an unknown outcome may have taken effect, so it is undone before each repetition.
Task<Op> ClientTrial::insist(Op op, Accepts accepts) {
  Clock& clock = parts_.environment->clock();
  const Time deadline = clock.now() + std::exchange(patience_, limits_.usual);
  Op done = co_await call(op);
  do_clients_answer_ &= has_succeeded(done) || clock.now() < deadline;  // Otherwise they hang.
  std::optional<Op> undoing;
  while (!accepts(done) && clock.now() < deadline && can_go_on()) {
    if (done.type == OpType::info) undoing = undoing_of(op);
    co_await sleep_until(clock, clock.now() + kRetryInterval);
    if (!served_since_) co_await turn_to_other_node();
    if (undoing) co_await call(*undoing);
    done = co_await call(op);
  }
  co_return done;
}

Task<> ClientTrial::try_objects() {
  const std::optional<Leader> leader = co_await parts_.target->leader(*parts_.environment);
  if (leader && leader->node < parts_.target->layout(plan_.nodes).nodes_with_clients)
    node_ = leader->node;
  std::set<std::string> objects;
  for (const Ability& ability : entry_.abilities) {
    // Many clients keep all kinds of object under the same names, so each has a key of its own.
    const std::int64_t key = std::ssize(objects);
    if (objects.insert(ability.object).second) co_await try_object(ability.object, key);
  }
  client_.reset();
}

// Each sample builds on those before it, so none follows one that has failed.
Task<> ClientTrial::try_object(const std::string& object, std::int64_t key) {
  const std::vector<Op> samples = sample_operations(object, key, only_appends(entry_));
  std::set<std::string_view> tried;
  bool is_probed = entry_.folder.empty();
  for (const WorkloadEntry& workload : workloads()) {
    if (!use_workload(workload, object)) continue;
    for (const Op& sample : samples) {
      if (!can_go_on()) co_return;
      if (std::ranges::count(functions_, sample.f) == 0 || !tried.insert(sample.f.name()).second)
        continue;
      bool is_ok = co_await try_sample(object, sample);
      if (is_ok && object == "register" && sample.f == f::kCas) {
        written_ = sample.value.items().back();
        const Op read = invocation(f::kRead, Value(), sample.key);
        is_ok = co_await try_sample(object, read);
        findings_.back().name += " again";
      }
      if (!is_ok) co_return;
    }
    if (std::exchange(is_probed, true)) continue;
    co_await try_probes(object, key);
    if (object != "register" || is_stuck()) continue;
    sound_register_ = {&workload, key};
    co_await try_other_nodes(key);
  }
}

// Returns whether the operation has ended as ok, even if with a wrong result.
Task<bool> ClientTrial::try_sample(const std::string& object, Op op) {
  const auto missing_in = [&](const Op& done) {
    return missing_in_answer(object, done, written_, node_);
  };
  const Accepts is_right = [&](const Op& done) {
    return has_succeeded(done) && missing_in(done).empty();
  };
  const Op done = co_await insist(op, is_right);
  local::Finding finding{fmt::format("{} {}", object, op.f.name()), is_right(done),
                         text_of_outcome(done), kRemedyOfOperation, true};
  if (has_succeeded(done) && !finding.works) {
    finding.detail += ", but " + missing_in(done);
    finding.remedy = "is the answer read from the right place, and for the right key?";
  }
  if (!served_since_ && !entry_.folder.empty() && !std::exchange(has_shown_ports_, true)) {
    const folder::Listening ports = co_await folder::where_it_listens(*parts_.environment, 0);
    finding.detail += fmt::format(" ({}: {})", node_name(0), ports.text);
  }
  findings_.push_back(std::move(finding));
  co_return has_succeeded(done);
}

// A change other than a write is repeated only if it has certainly had no effect.
Task<> ClientTrial::try_probes(const std::string& object, std::int64_t key) {
  const std::vector<Probe> probes = probes_after_samples(object, key, written_, entry_.has_one_key);
  for (const Probe& probe : probes) {
    if (std::ranges::count(functions_, probe.op.f) == 0) continue;
    if (is_stuck() || !can_go_on()) break;
    const Accepts is_final = [&probe](const Op& done) {
      const bool can_be_repeated =
          done.f == f::kRead || done.f == f::kWrite || done.type == OpType::fail;
      return probe.is_met_by(done) || !can_be_repeated;
    };
    const Op done = co_await insist(probe.op, is_final);
    const std::string name = fmt::format("{} {}", object, probe.name);
    if (findings_.back().name == name) findings_.pop_back();
    const bool has_reason = *probe.because != '\0';
    const bool is_explained = has_reason && !probe.is_met_by(done);
    // Such a cas gives no wrong answer, but a test cannot tell it from an outage.
    const bool is_vague = probe.type == OpType::fail && !has_succeeded(done);
    const std::string but = is_vague ? "it should fail with the error mismatch" : probe.because;
    const std::string remark =
        is_explained ? ", but " + but : fmt::format(", as expected, since {}", probe.because);
    findings_.push_back({name, probe.is_met_by(done),
                         text_of_outcome(done) + (has_reason ? remark : ""),
                         is_explained ? probe.remedy : kRemedyOfOperation, !is_vague});
  }
}

// A test can do without the clients of the other nodes, but it then has few operations. If those
// get other data, however, then every test fails.
Task<> ClientTrial::try_other_nodes(std::int64_t key) {
  const NodeId serving = node_;
  const int nodes = parts_.target->layout(plan_.nodes).nodes_with_clients;
  const Op read = invocation(f::kRead, {}, key);
  const Accepts is_right = [this](const Op& done) {
    return has_succeeded(done) && done.value == written_;
  };
  local::Finding finding{"other nodes", true, "", "", false};
  for (int next = 1; next < nodes && finding.works && can_go_on(); ++next) {
    connect((serving + next) % nodes);
    const Op done = co_await insist(read, is_right);
    finding.works = is_right(done);
    finding.detail = fmt::format("a read via {}: {}", node_name(node_), text_of_outcome(done));
    finding.needed = !finding.works && has_succeeded(done);
  }
  if (finding.needed) finding.detail += fmt::format(", but {} was written", written_.to_string());
  finding.remedy = finding.needed ? kRemedyOfSplit : kRemedyOfRefusal;
  if (finding.detail.empty()) co_return;
  findings_.push_back(std::move(finding));
  do_clients_answer_ = true;
  connect(serving);
}

Task<> ClientTrial::send_samples(NodeId node) {
  constexpr std::size_t kOperations = 3;
  if (entry_.abilities.empty() || node >= parts_.target->layout(plan_.nodes).nodes_with_clients)
    co_return;
  const std::string& object = entry_.abilities.front().object;
  const auto is_usable = [&](const WorkloadEntry& one) { return use_workload(one, object); };
  if (std::ranges::none_of(workloads(), is_usable)) co_return;
  std::vector<Op> samples = sample_operations(object, 0, only_appends(entry_));
  std::erase_if(samples, [&](const Op& op) { return std::ranges::count(functions_, op.f) == 0; });
  for (std::size_t i = 0; i < kOperations && !samples.empty() && can_go_on(); ++i) {
    connect(node);
    co_await call(samples.front());
  }
  client_.reset();
}

// Only a write that has taken effect proves the mistake, since a client may have sent nothing.
Task<> ClientTrial::try_timeout() {
  ProcessPower* const processes = parts_.environment->powers().processes;
  if (!sound_register_ || processes == nullptr || !can_go_on()) co_return;
  const auto [workload, key] = *sound_register_;
  if (!use_workload(*workload, "register")) co_return;
  const Op read = invocation(f::kRead, {}, key);
  const Op write = invocation(f::kWrite, 9, key);
  const Accepts is_ok = has_succeeded;
  patience_ = limits_.election;
  const Op before = co_await insist(read, is_ok);
  if (!has_succeeded(before)) co_return;
  for (NodeId node = 0; node < plan_.nodes; ++node) processes->pause(node);
  const Op done = co_await call(write);
  for (NodeId node = 0; node < plan_.nodes; ++node) processes->resume(node);
  local::Finding finding{
      "time-out", true,
      done.type == OpType::info
          ? fmt::format("a write to paused nodes has an unknown outcome ({})", done.error.name())
          : "a write to paused nodes ends as " + text_of_outcome(done),
      "a write that may have reached a node must end as info, never as fail", true};
  if (done.type == OpType::fail) {
    const Accepts has_effect = [&write](const Op& one) {
      return has_succeeded(one) && one.value == write.value;
    };
    connect(node_);
    const Op after = co_await insist(read, has_effect);
    finding.works = !has_effect(after);
    if (!finding.works) finding.detail += ", but a later read returns its value";
  }
  findings_.push_back(std::move(finding));
  client_.reset();
}

}  // namespace faultline::doctor
