// faultline verify: does the evidence for a verdict hold? Without the search, by a checker of
// proofs.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/drained_queue.hpp"
#include "checkers/models/models.hpp"
#include "checkers/restate.hpp"
#include "checkers/transactions/verify.hpp"
#include "harness/cli/commands.hpp"
#include "harness/cli/model_option.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/import/history_reader.hpp"
#include "harness/import/judgement/transaction_judgement.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/store/evidence_file.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kNamedKeys = 10;  // whose evidence holds

struct VerifyOptions {
  std::optional<std::string> what;
  std::optional<std::string> history;
  std::optional<std::string> model;
  std::string results = kResultsRoot;
  bool json = false;
};

struct Claim {
  std::string verdict;
  std::string reason;
};

struct Verified {
  fs::path evidence;
  std::string about;  // history, model, initial state
  std::size_t held = 0;
  std::vector<Verification> parts;
  Verdict worst = Verdict::valid;  // invalid if a proof fails, unknown if one is missing
  std::optional<Claim> unproved;  // what was said in the end, if the evidence is for something else
  std::vector<std::string> others;  // checks of the run that leave no evidence
};

fs::path evidence_file(const VerifyOptions& options) {
  if (options.what && options.what->empty()) {
    refuse("verify", "", "a run, or an evidence file");
  }
  std::error_code ignored;
  if (options.what && fs::is_regular_file(*options.what, ignored)) {
    const fs::path file(*options.what);
    return file.filename() == kHistoryFile ? file.parent_path() / kEvidenceFile : file;
  }
  const auto run = RunDirectory::open(options.results, options.what.value_or(""));
  if (!run) throw UsageError(run.error().message);
  fs::path file = run->file(kEvidenceFile);
  if (fs::exists(file, ignored)) return file;
  if (fs::exists(run->file(kResultsFile), ignored)) {
    throw UsageError(
        fmt::format("{}: there is no evidence to verify: none of this run's checks produces any",
                    run->path().string()));
  }
  throw UsageError(fmt::format("{}: it has not been judged; judge it with: {}",
                               run->path().string(),
                               own_command("analyze " + shell_word(run->path().string()))));
}

std::string text_in(const Json& json, const char* name) {
  const Json found = json.is_object() ? json.value(name, Json()) : Json();
  return found.is_string() ? found.get<std::string>() : found.is_null() ? "" : found.dump();
}

// The verdict that is to be verified: that in the run's results, or else that in the evidence.
struct Said {
  std::string by;             // a file
  Claim in_the_end;           // its verdict is empty: nobody knows any more
  std::vector<Claim> checks;  // each with its name in the place of a reason
};

Said said_with(const EvidenceFile& file, const fs::path& evidence) {
  const std::string verdict(file.verdict ? to_string(*file.verdict) : "");
  Said said{evidence.filename().string(), {verdict, file.reason}, {}};
  const auto run = RunDirectory::open({}, fs::absolute(evidence).parent_path().string());
  if (!run || evidence.filename() != kEvidenceFile) return said;
  const auto results = run->read_json(kResultsFile);
  if (!results || !results->is_object()) return said;
  said = {
      std::string(kResultsFile), {text_in(*results, "verdict"), text_in(*results, "reason")}, {}};
  for (const Json& check : results->value("checks", Json::array())) {
    said.checks.push_back({text_in(check, "verdict"), text_in(check, "checker")});
  }
  return said;
}

// One check leaves evidence, and the verdict may be that of another one.
void compare(const Said& said, const std::string& check, Verified& outcome) {
  Verdict proved = Verdict::valid;
  for (const Verification& part : outcome.parts) proved = worst(proved, part.verdict);
  const auto refuted = [&](const Claim& claim) {
    const Verdict opposite = proved == Verdict::valid ? Verdict::invalid : Verdict::valid;
    if (proved == Verdict::unknown || claim.verdict != to_string(opposite)) return false;
    outcome.worst = Verdict::invalid;
    outcome.about += fmt::format("\n{} says {}, but the evidence is for {}", said.by, claim.verdict,
                                 to_string(proved));
    return true;
  };
  const auto its = std::ranges::find(said.checks, check, &Claim::reason);
  if (its != said.checks.end()) {
    if (refuted(*its)) return;
    for (const Claim& each : said.checks) {
      if (each.reason != check) outcome.others.push_back(each.reason);
    }
  }
  const Claim& last = said.in_the_end;
  if (last.verdict.empty() || last.verdict == to_string(proved)) return;
  if (proved == Verdict::invalid && refuted(last)) return;
  outcome.worst = worst(outcome.worst, Verdict::unknown);
  outcome.unproved = last;
}

// Decides what all verified parts prove together.
void settle(const EvidenceFile& file, Verified& outcome) {
  // One key that is not linearizable proves the verdict, whatever the others are.
  const bool proved = std::ranges::any_of(outcome.parts, [](const Verification& part) {
    return part.verdict == Verdict::invalid && part.proof == Proof::holds;
  });
  for (const Verification& part : outcome.parts) {
    const bool needed = !proved || part.verdict != Verdict::unknown;
    if (part.proof == Proof::holds) ++outcome.held;
    if (part.proof == Proof::missing && needed) {
      outcome.worst = worst(outcome.worst, Verdict::unknown);
    }
    if (part.proof == Proof::fails) outcome.worst = Verdict::invalid;
  }
  // Older files do not name it: then it was most likely that one.
  compare(said_with(file, outcome.evidence), file.check.empty() ? "linearizable" : file.check,
          outcome);
}

using VerifiedParts = OpResult<std::vector<Verification>>;

VerifiedParts verify_by_name(const EvidenceFile& file, const fs::path& history_path,
                             RecordedHistory& history, Verified& outcome) {
  const Model* model = find_model(file.evidence.model);
  if (model == nullptr) {
    throw UsageError(fmt::format("{}: there is no model {}", outcome.evidence.string(),
                                 printable(file.evidence.model)));
  }
  take_for_values(file.evidence.initial, history);
  restate(history.ops, history.lines, *model,
          {file.evidence.initial, file.evidence.nil_read_unconstrained});
  if (model->by_process) let_clients_own(history);
  outcome.about =
      fmt::format("history {}, model {}, initially {}{}", history_path.string(), model->name,
                  printable(file.evidence.initial.to_string()),
                  file.evidence.nil_read_unconstrained ? ", ignoring reads of nil" : "");
  return verify_drained_queue(history.ops, *model, file.evidence);
}

// The program that the evidence names is never started, since it may be somebody else's evidence.
VerifiedParts verify_by_program(const VerifyOptions& options, const Evidence& evidence,
                                const fs::path& history_path, RecordedHistory& history,
                                Verified& outcome) {
  outcome.about = fmt::format(
      "history {}, model {}, initially {}{}", history_path.string(),
      printable(options.model.value_or(evidence.model)), evidence.initial.to_string(),
      options.model ? ""
                    : "\nthe model's answers are those in the evidence; --model asks it again");
  try {
    if (OwnModel(evidence).introduce().has_owners) let_clients_own(history);
    return verify_by_answers(history.ops, evidence,
                             options.model ? model_of_program(*options.model) : nullptr);
  } catch (const ModelError& error) {
    return std::vector<Verification>{
        {{}, Verdict::unknown, Proof::missing, 0, fmt::format("the model {}", error.what())}};
  }
}

Verified verify_file(const VerifyOptions& options) {
  Verified outcome;
  outcome.evidence = evidence_file(options);
  const auto file = read_evidence(outcome.evidence);
  if (!file) throw UsageError(file.error().message);
  if (options.model && file->evidence.answers.empty())
    throw UsageError("--model: this evidence is not about a model of your own");
  const fs::path history_path =
      options.history ? fs::path(*options.history) : outcome.evidence.parent_path() / file->history;
  auto history =
      read_history(history_path, {.independent = file->independent, .given = file->given});
  if (!history) throw UsageError(history.error().message);
  if (history->ops.size() != file->events) {
    throw UsageError(fmt::format("{}: it has {}, but the evidence is about a history of {}",
                                 history_path.string(), counted(history->ops.size(), "event"),
                                 file->events));
  }
  if (is_transaction_model(file->evidence.model)) {
    outcome.about = fmt::format("history {}, transactions of the kind {}", history_path.string(),
                                file->evidence.model);
    if (!history->clients_are_told) history->clients.clear();
    outcome.parts =
        transactions::verify_transactions(history->ops, file->evidence, history->clients);
    settle(*file, outcome);
    return outcome;
  }
  auto parts = file->evidence.answers.empty()
                   ? verify_by_name(*file, history_path, *history, outcome)
                   : verify_by_program(options, file->evidence, history_path, *history, outcome);
  if (!parts) {
    throw UsageError(fmt::format("{}:{}: {}", history_path.string(),
                                 history->lines[parts.error().op], parts.error().what));
  }
  outcome.parts = std::move(*parts);
  settle(*file, outcome);
  return outcome;
}

std::string_view name_of(Proof proof) {
  switch (proof) {
    case Proof::holds: return "holds";
    case Proof::missing: return "missing";
    case Proof::fails: return "FAILS";
  }
  return "?";
}

std::string describe(const Verification& part) {
  const bool proved = part.proof == Proof::holds;
  const std::string_view what = part.verdict == Verdict::valid ? "a linearization" : "a core";
  const std::string why =
      proved ? fmt::format("{} of {}", what, counted(part.ops, "operation")) : part.what;
  return fmt::format("{}, evidence {}{}{}", to_string(part.verdict), name_of(part.proof),
                     why.empty() ? "" : ": ", why);
}

void print_text(const Verified& outcome) {
  fmt::print("{}\n{}\n", outcome.evidence.string(), outcome.about);
  std::size_t named = 0;
  for (const Verification& part : outcome.parts) {
    const bool tell = part.proof != Proof::holds || part.verdict != Verdict::valid;
    if (!tell && named++ >= kNamedKeys) continue;
    const std::string key =
        part.key.is_nothing() ? "" : fmt::format("key {}: ", part.key.to_string());
    fmt::print("  {}{}\n", key, describe(part));
  }
  if (named > kNamedKeys) fmt::print("  ... {} more, valid, hold\n", named - kNamedKeys);
  const std::string_view verdict = outcome.worst == Verdict::valid     ? "VERIFIED"
                                   : outcome.worst == Verdict::unknown ? "NOT VERIFIED"
                                                                       : "REFUTED";
  fmt::print("\n{}: the evidence for {} of {} holds\n", verdict, outcome.held,
             counted(outcome.parts.size(), "verdict"));
  if (outcome.unproved) {
    const auto& [said, reason] = *outcome.unproved;
    fmt::print("  no evidence was left for the verdict, {}{}\n", printable(said),
               reason.empty() ? "" : ": " + printable(reason));
  }
  if (!outcome.others.empty()) {
    fmt::print("  not verified, as they leave no evidence: {}\n",
               printable(fmt::to_string(fmt::join(outcome.others, ", "))));
  }
}

void print_json(const Verified& outcome) {
  Json json;
  json["evidence"] = outcome.evidence.string();
  json["about"] = outcome.about;
  json["verified"] = outcome.worst == Verdict::valid;
  json["held"] = outcome.held;
  if (outcome.unproved) {
    json["unproved"] = {{"verdict", outcome.unproved->verdict},
                        {"reason", outcome.unproved->reason}};
  }
  json["without_evidence"] = outcome.others;
  json["parts"] = Json::array();
  for (const Verification& part : outcome.parts) {
    Json entry;
    if (!part.key.is_nothing()) entry["key"] = to_json(part.key);
    entry["verdict"] = to_string(part.verdict);
    entry["evidence"] = part.proof == Proof::fails ? "fails" : name_of(part.proof);
    entry["ops"] = part.ops;
    if (!part.what.empty()) entry["reason"] = part.what;
    json["parts"].push_back(std::move(entry));
  }
  fmt::print("{}\n", dump_line(json));
}

}  // namespace

void add_verify_command(Command& program) {
  auto options = std::make_shared<VerifyOptions>();
  Command& command = program.add_command(
      "verify", "Verify the evidence for a verdict, without searching for it again");
  command.examples = {{"verify", "of the latest run"},
                      {"verify evidence.jsonl", "of a file written by check --evidence"}};
  command.add_value(
      "what", options->what, "RUN|FILE",
      "a stored run, or a file written by check --evidence (default: the latest run)");
  command.add_value("--history", options->history, "FILE", "the history, if it has been moved");
  command.add_value("--model", options->model, "PROGRAM",
                    "ask your own model again, instead of trusting its answers in the evidence");
  command.add_value("--results", options->results, "DIR", "where runs are stored");
  command.add_flag("--json", options->json, "print the result as one line of JSON").group =
      kOutputOptions;
  command.footer =
      "Exit codes: 0 all evidence holds, 1 some does not hold, 2 some is missing, 254 bad usage.";
  command.run = [options] {
    const Verified outcome = verify_file(*options);
    if (options->json) {
      print_json(outcome);
    } else {
      print_text(outcome);
    }
    return faultline::exit_code(outcome.worst);
  };
}

}  // namespace faultline::cli
