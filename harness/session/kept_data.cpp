#include "harness/session/kept_data.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <system_error>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/lossless_stop.hpp"
#include "harness/core/tools/run_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/registry/registry.hpp"
#include "harness/run/fresh_keys.hpp"
#include "harness/run/key_reader.hpp"
#include "harness/store/atomic_file.hpp"
#include "harness/store/journal.hpp"
#include "harness/store/jsonl/jsonl.hpp"
#include "harness/store/source.hpp"
#include "harness/verdict/conclusion.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;

// These are in a run's directory.
constexpr const char* kKeptFolder = "data";
constexpr const char* kEarlierFolder = "earlier";
constexpr const char* kEarlierHistory = "earlier/before.jsonl";     // of all runs before
constexpr const char* kContinuedHistory = "earlier/history.jsonl";  // the same, and the new reads

constexpr Duration kArchiveTimeout = 600 * kSecond;

fs::path archive_of(const RunDirectory& run, const char* folder, NodeId node) {
  return fs::absolute(run.file(folder) / (node_name(node) + ".tar.gz"));
}

// Returns no operations if there is no such file.
History ops_in(const fs::path& file) {
  std::error_code ignored;
  if (!fs::exists(file, ignored)) return {};
  return require(formats::read_jsonl(require(Source::open(file)))).ops;
}

History client_ops_in(const fs::path& file) {
  History history = ops_in(file);
  std::erase_if(history, [](const Op& op) { return op.is_nemesis(); });
  return history;
}

void write_ops_to(const fs::path& file, const History& history) {
  Journal journal = require(Journal::create(file));
  for (const Op& op : history) require(journal.append(op));
  require(journal.flush());
}

std::set<Value> keys_used_in(const History& history) {
  std::set<Value> keys;
  for (const Op& op : history) {
    for (const Value& key : keys_named_by(op)) keys.insert(key);
  }
  return keys;
}

std::int64_t first_unused_key(const History& history) {
  std::int64_t first = 0;
  for (const Value& key : keys_used_in(history)) {
    if (key.is_integer()) first = std::max(first, key.integer() + 1);
  }
  return first;
}

// Appends operations that happened after all of `history`, and were done by other processes.
void continue_with(History& history, History later) {
  const Time begin = history.empty() ? 0 : history.back().time + kSecond;
  Process first_process = 0;
  for (const Op& op : history) first_process = std::max(first_process, op.process + 1);
  for (Op& op : later) {
    op.time += begin;
    op.process += first_process;
    history.push_back(std::move(op));
  }
}

Task<Result<void>> unpack_data(Environment& environment, const RunDirectory& run) {
  const Powers powers = environment.powers();
  const std::vector<std::string> folders(1, archive_of(run, kEarlierFolder, 0).parent_path());
  Result<void> done = powers.launching->bring(folders);
  if (done) done = co_await environment.settled();
  for (NodeId node = 0; done && node < environment.size(); ++node) {
    ProgramStart tar;
    tar.host = node;
    tar.argv = {"tar", "-xzpof", archive_of(run, kEarlierFolder, node).string()};
    const Result<Finished> ended =
        co_await run_command(*powers.programs, environment.clock(), tar, kArchiveTimeout);
    if (ended && ended->status == 0) continue;
    done = Error{fmt::format("--data: the data of {} cannot be unpacked: {}", node_name(node),
                             ended ? ended->errors : ended.error().message)};
  }
  co_return done;
}

// The archive comes through a pipe, since the node may be on another machine.
Task<> pack_data(Environment& environment, NodeId node, fs::path archive) {
  Clock& clock = environment.clock();
  const Time deadline = clock.now() + kArchiveTimeout;
  ProgramStart tar;
  tar.host = node;
  tar.argv = {"tar", "--exclude=./.assertions.*", "--exclude=./sdk.jsonl", "-czf", "-", "."};
  const auto program = require(environment.powers().programs->start(tar));
  program->close_input();
  const std::string unfinished = archive.string() + ".part";
  std::ofstream file(unfinished, std::ios::binary);
  std::vector<char> bytes(std::size_t{1} << 16);
  std::optional<RunningProgram::End> end;
  while (!end && clock.now() < deadline) {
    co_await sleep_until(clock, clock.now() + kMillisecond);
    end = program->ended();
    for (ssize_t size = 0; (size = ::read(program->output(), bytes.data(), bytes.size())) > 0;) {
      file.write(bytes.data(), size);
    }
  }
  file.close();
  if (end && end->status == 0 && file.good() && rename_synced(unfinished, archive)) co_return;
  std::string why = unfinished + " cannot be written";
  if (!end || end->status != 0) why = end ? end->last_lines : "tar does not finish";
  throw SystemError(
      fmt::format("--keep-data: the data of {} cannot be kept: {}", node_name(node), why));
}

Task<> keep_data(Environment& environment, const RunDirectory& run) {
  std::error_code ignored;  // pack_data() notices
  fs::create_directories(run.file(kKeptFolder), ignored);
  for (NodeId node = 0; node < environment.size(); ++node) {
    (void)co_await stop_without_loss(environment, node);
  }
  require(co_await environment.settled());
  for (NodeId node = 0; node < environment.size(); ++node) {
    co_await pack_data(environment, node, archive_of(run, kKeptFolder, node));
  }
}

// Reads the old keys, and stores the history of the earlier runs with these reads at its end.
Task<> read_old_keys(const RunDirectory& run, KeyReader& reader) {
  History history = client_ops_in(run.file(kEarlierHistory));
  const std::set<Value> used = keys_used_in(history);
  std::vector<Value> keys(used.begin(), used.end());
  History reads = co_await reader.read(std::move(keys));
  // Checkers know the final reads by this mark.
  Op healed = invocation(f::kHealed);
  healed.process = kNemesis;
  healed.time = history.empty() ? 0 : history.back().time;
  history.insert(history.end(), {healed, completion(healed, OpType::info)});
  continue_with(history, std::move(reads));
  write_ops_to(run.file(kContinuedHistory), history);
}

Task<> finish_with_data(const TestPlan& plan, const RunDirectory& run, Parts& parts,
                        KeyReader& reader) {
  if (!plan.data.empty()) co_await read_old_keys(run, reader);
  if (plan.keep_data) co_await keep_data(*parts.environment, run);
}

// Returns why the run's data do not fit the plan, or an empty text.
std::string why_data_do_not_fit(const RunDirectory& earlier, const TestPlan& plan) {
  const auto stored = earlier.read_json(kTestFile);
  const auto then = stored ? plan_from_json(*stored) : stored.error();
  if (!then) return then.error().message;
  if (!then->keep_data) return "that run kept no data; it needs --keep-data";
  if (fs::path(then->target).filename() != fs::path(plan.target).filename()) {
    return "that run had --target " + printable(then->target);
  }
  if (then->workload != plan.workload)
    return "that run had --workload " + printable(then->workload);
  // What was valid at the strongest level is valid at any other.
  if (then->consistency != plan.consistency && then->consistency != TestPlan().consistency) {
    return "that run had --consistency " + printable(then->consistency);
  }
  if (then->nodes != plan.nodes) return fmt::format("that run had --nodes {}", then->nodes);
  for (NodeId node = 0; node < plan.nodes; ++node) {
    std::error_code ignored;
    const fs::path archive = archive_of(earlier, kKeptFolder, node);
    if (!fs::is_regular_file(archive, ignored)) return printable(archive.string()) + " is missing";
  }
  const auto results = earlier.read_json(kResultsFile);
  const bool was_valid =
      results && results->is_object() && results->value("verdict", Json()) == "valid";
  return was_valid ? "" : "that run was not valid, so it is not known what its nodes should hold";
}

}  // namespace

RunDirectory run_with_data(const TestPlan& plan) {
  Result<RunDirectory> earlier = RunDirectory::open(".", plan.data);
  const std::string why = earlier ? why_data_do_not_fit(*earlier, plan) : earlier.error().message;
  if (!why.empty()) throw UsageError(fmt::format("--data {}: {}", printable(plan.data), why));
  return std::move(*earlier);
}

void copy_earlier_data(const RunDirectory& earlier, const RunDirectory& run) {
  std::error_code error;
  fs::copy(earlier.file(kKeptFolder), run.file(kEarlierFolder), error);
  if (error) throw SystemError(fmt::format("--data: they cannot be copied: {}", error.message()));
  // If the earlier run began with kept data, too, its clients added `first_key` to their keys.
  History history = client_ops_in(earlier.file(kContinuedHistory));
  const std::int64_t first_key = first_unused_key(history);
  History own = client_ops_in(earlier.file(kHistoryFile));
  for (Op& op : own) op = with_shifted_keys(std::move(op), first_key);
  continue_with(history, std::move(own));
  write_ops_to(run.file(kEarlierHistory), history);
}

void use_kept_data(const TestPlan& plan, const RunDirectory& run, Parts& parts, RunHooks& hooks) {
  if (plan.data.empty() && !plan.keep_data) return;
  hooks.finished = [&, reader = std::make_shared<KeyReader>(plan, parts)] {
    return finish_with_data(plan, run, parts, *reader);
  };
  if (plan.data.empty()) return;
  hooks.first_key = first_unused_key(client_ops_in(run.file(kEarlierHistory)));
  hooks.prepare = [&] { return unpack_data(*parts.environment, run); };
}

std::optional<Report> check_earlier_data(const TestPlan& plan, const RunDirectory& run,
                                         const Watch& watch) {
  if (plan.data.empty()) return std::nullopt;
  const History before = client_ops_in(run.file(kEarlierHistory));
  const History history = ops_in(run.file(kContinuedHistory));
  std::set<Value> unread = keys_used_in(before);
  for (std::size_t i = before.size(); i < history.size(); ++i) {
    if (history[i].type != OpType::ok) continue;
    for (const Value& key : keys_named_by(history[i])) unread.erase(key);
  }
  Report found = conclude("", {}, {{DoubtKind::incomplete, "they were not read"}});
  const auto entry = std::ranges::find(workloads(), plan.workload, &WorkloadEntry::name);
  if (!history.empty() && entry != workloads().end()) {
    found = check_safely(*require(entry->make(plan))->checker(), history, watch);
  }
  if (found.verdict == Verdict::valid && unread.empty()) {
    return valid_with("earlier-data", found.reason);
  }
  if (found.verdict == Verdict::valid) {
    found = conclude("", {},
                     {{DoubtKind::too_little_tested,
                       fmt::format("{} of their keys could not be read", unread.size())}});
  }
  const std::string prefix = "the data of the earlier run: ";
  std::vector<Finding> findings;  // without their events, which are those of another history
  for (const Finding& each : found.findings) {
    findings.push_back({each.kind, prefix + each.reason, each.identity});
  }
  std::vector<Doubt> doubts;
  for (const Doubt& each : found.doubts) doubts.push_back({each.kind, prefix + each.reason});
  Report report = conclude("earlier-data", std::move(findings), std::move(doubts));
  if (!found.text.empty()) {
    report.text = fmt::format("In {}:\n\n{}", run.file(kContinuedHistory).string(), found.text);
  }
  return report;
}

}  // namespace faultline
