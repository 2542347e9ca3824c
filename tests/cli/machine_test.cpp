// Every document that --json prints, and results.json, is as the schema says.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>

#include "tests/cli/program.hpp"
#include "tests/paths.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

struct MachineTest : testing::Test {
  Program program;

  void SetUp() override {
    if (program.shell("python3 -c 'import jsonschema'").code != 0) {
      GTEST_SKIP() << "needs Python's jsonschema";
    }
  }

  // Every line of `text` (or all of it) is what the schema calls `what`; with --none: none is.
  void expect(const std::string& what, const std::string& text, const char* option = "") const {
    ASSERT_NE(text, "");
    program.write("documents", text);
    const std::string source = source_root();
    const Ended ended =
        program.shell("python3 " + source + "/tests/cli/validate_json.py " + option + " " + source +
                      "/harness/report/results.schema.json " + what + " documents");
    EXPECT_EQ(ended.code, 0) << ended.err << text.substr(0, 2000);
  }

  // The stored results must equal the printed ones.
  void expect_results_of(const std::string& arguments, std::optional<int> code) const {
    SCOPED_TRACE(arguments);
    const Ended ended = program.run(arguments + " --json");
    EXPECT_EQ(ended.code, code.value_or(ended.code)) << ended.out << ended.err;
    expect("results", ended.out);
    EXPECT_EQ(json::parse(lines_of(ended.out).back()),
              json::parse(slurp(program.latest("results.json"))));
  }
};

TEST_F(MachineTest, ResultsOfEveryTargetAndWorkloadFitTheSchema) {
  for (const char* target : {"raft", "paxos", "dynamo"}) {
    expect_results_of(std::string("test --time-limit 5 --target ") + target, 0);
  }
  expect_results_of("test --time-limit 5 --workload rw-register", 0);
  expect_results_of("test --time-limit 5 --target dynamo --workload eventual", 0);
  // With its default settings this one may lose writes.
  expect_results_of("test --time-limit 5 --target dynamo --workload no-lost-writes", {});
  expect_results_of("test --time-limit 5 --target raft --workload regular", 0);
}

TEST_F(MachineTest, InvalidResultsFitTheSchema) {
  expect_results_of("test --bug stale-read --seed 1", 1);
  expect_results_of("test --bug stale-read --seed 1 --no-fail-fast", 1);
  expect_results_of("analyze", 1);
}

TEST_F(MachineTest, UnknownResultsFitTheSchema) {
  program.run_and_kill("test --time-limit 1000000", [this] {
    std::error_code error;
    const fs::path history = program.latest("history.jsonl");
    return fs::exists(history, error) && fs::file_size(history, error) > 100'000;
  });
  const Ended cut = program.run("analyze --json");
  EXPECT_EQ(cut.code, 2) << cut.out << cut.err;
  expect("results", cut.out);
  const Ended stopped = program.shell(
      "\"$P\" test --time-limit 1000000 --json --results other & "
      "until grep -qs '\"ok\"' other/latest/history.jsonl; do kill -0 $! || break; sleep 0.05; "
      "done; kill -TERM $!; wait $!");
  EXPECT_EQ(stopped.code, 2) << stopped.err;
  expect("results", stopped.out);
}

TEST_F(MachineTest, ResultsOfEtcdFitTheSchema) {
  const Ended doctor = program.run("doctor --json");
  expect("doctor", doctor.out);
  const json found = json::parse(doctor.out);
  const bool has_etcd = std::ranges::any_of(found.at("targets"), [](const json& target) {
    return target.at("name") == "etcd" && target.at("works") == true;
  });
  if (!found["environments"]["local"]["works"] || !has_etcd) {
    GTEST_SKIP() << "needs namespaces and an etcd: see faultline doctor";
  }
  expect_results_of("test --env local --target etcd --nodes 1 --nemesis none --time-limit 2", 0);
}

TEST_F(MachineTest, TheOutputOfCheckFitsTheSchema) {
  program.run("test --bug stale-read --seed 1");
  const std::string invalid = program.latest("history.jsonl").string();
  EXPECT_EQ(program.run("convert " + invalid + " run.edn").code, 0);
  program.run("test --seed 1 --time-limit 3");
  program.write("bad.jsonl", "no history\n");
  const Ended ended =
      program.run("check --json run.edn " + program.latest("history.jsonl").string() +
                  " bad.jsonl missing.jsonl");
  EXPECT_EQ(ended.code, 1) << ended.err;
  ASSERT_EQ(lines_of(ended.out).size(), 4U);
  expect("check", ended.out);
  EXPECT_EQ(json::parse(lines_of(ended.out)[1]).at("verdict"), "valid");
  EXPECT_EQ(json::parse(lines_of(ended.out)[2]).at("file"), "bad.jsonl");
  const Ended unknown = program.run("check --json --time-limit 0.001 run.edn");
  expect("check", unknown.out);
}

TEST_F(MachineTest, TheOutputOfACampaignFitsTheSchema) {
  const std::string command = "campaign --json --keep-going --bugs none,stale-read --seeds 1-4";
  for (const char* const shard : {" --dir s0 --shard 0/2", " --dir s1 --shard 1/2 --guided"}) {
    const Ended ended = program.run(command + shard);
    const std::vector<std::string> lines = lines_of(ended.out);
    ASSERT_EQ(lines.size(), 5U) << ended.err;
    expect("campaign-summary", lines.back());
    expect("campaign-run", ended.out.substr(0, ended.out.rfind(lines.back())));
  }
  const Ended merged = program.run("campaign merge --json s0 s1");
  ASSERT_EQ(lines_of(merged.out).size(), 9U) << merged.err;
  expect("campaign-summary", lines_of(merged.out).back());
}

TEST_F(MachineTest, ThePointsOfARunFitTheSchema) {
  program.run("test --nemesis point --time-limit 5");
  expect("points", slurp(program.latest("points.json")));
}

TEST_F(MachineTest, TheOutputAboutAStoredRunFitsTheSchema) {
  program.run("test --bug stale-read --seed 1");
  const std::string run = fs::canonical(program.path("results/latest")).string();
  const Ended replay = program.run("replay --json " + run);
  EXPECT_EQ(replay.code, 1);
  ASSERT_EQ(lines_of(replay.out).size(), 2U) << replay.out;
  expect("results", lines_of(replay.out)[0]);
  expect("replay-summary", lines_of(replay.out)[1]);
  EXPECT_EQ(json::parse(lines_of(replay.out)[1]).at("summary").at("violated"), 1);
  const std::vector<std::pair<std::string, std::string>> commands = {
      {"verify", "verify --json " + run},
      {"diagram", "diagram --json " + run},
      {"report-file", "report --json " + run},
      {"convert", "convert --json " + run + "/history.jsonl run.edn"},
      {"explain", "explain --json " + run},
      {"shrink", "shrink --json " + run}};
  for (const auto& [what, arguments] : commands) {
    const Ended ended = program.run(arguments);
    EXPECT_EQ(ended.code, what == "shrink" ? 1 : 0) << ended.err;
    EXPECT_EQ(lines_of(ended.out).size(), 1U) << ended.out;
    expect(what, ended.out);
  }
}

TEST_F(MachineTest, TheOutputOfListFitsTheSchema) {
  const json all = json::parse(program.run("list --json").out);
  expect("list", all.dump());
  EXPECT_EQ(all.size(), 11U);
  const json bugs = json::parse(program.run("list --json bugs").out);
  expect("list", bugs.dump());
  EXPECT_EQ(bugs.size(), 1U);
  EXPECT_EQ(bugs.at("bugs"), all.at("bugs"));
}

TEST_F(MachineTest, AnErrorIsTheLastLine) {
  const std::vector<std::pair<std::string, std::string>> bad = {
      {"test --seed x", "--seed x: expected"},
      {"campaign --seeds x", "--seeds x: expected"},
      {"campaign merge none", "none/campaign.jsonl: no such file"},
      {"check", "at least one history file"},
      {"analyze none", "none: no stored run"},
      {"replay none", "none: no stored run"},
      {"shrink none", "none: no stored run"},
      {"diagram none", "none: no stored run"},
      {"messages none", "none: no stored run"},
      {"report none", "none: no stored run"},
      {"convert none out.edn", "none: no such file"},
      {"convert none - --to edn", "already goes to standard output"},
      {"verify none", "none: no stored run"},
      {"list none", "list none: expected one of"},
      {"doctor --results=", "--results needs a value"},
      {"list --markdown", "excludes"},
      {"test --nonsense", "no option --nonsense"}};
  std::string errors;
  for (const auto& [arguments, cause] : bad) {
    SCOPED_TRACE(arguments);
    const Ended ended = program.run(arguments + " --json");
    EXPECT_THAT(refusal_in(ended), testing::HasSubstr(cause)) << ended.out;
    ASSERT_EQ(lines_of(ended.out).size(), 1U) << ended.out;
    errors += ended.out;
    const json error = json::parse(ended.out);
    EXPECT_EQ(error.at("exit-code"), 254);
    EXPECT_EQ("faultline: " + error.at("error").get<std::string>() + "\n", ended.err);
  }
  program.write("file", "no directory");
  const Ended refused = program.run("test --json --time-limit 1 --results file/results");
  EXPECT_THAT(refusal_in(refused, 255), testing::HasSubstr("cannot create the directory"));
  expect("error", errors);
  expect("error", refused.out);
}

// Every document there is of `document` without one of its fields.
void leave_out_each(const json& document, const json::json_pointer& at, const json& whole,
                    std::string& out) {
  if (document.is_array()) {
    for (std::size_t i = 0; i < document.size(); ++i) {
      leave_out_each(document[i], at / i, whole, out);
    }
  }
  if (!document.is_object()) return;
  for (const auto& [name, value] : document.items()) {
    // Only where something was answered.
    const bool is_measured = at.to_string().starts_with("/performance/") &&
                             (name == "errors" || name == "throughput" || name == "latency_ms");
    const bool optional =
        at.to_string() == "/faults" ||  // it has the kinds that there were
        at.to_string() == "/functions" || (at.empty() && name == "functions") ||
        at.to_string() == "/performance/functions" || name == "failures" ||
        name == "other_reasons" || is_measured || name.find('.') != std::string::npos ||
        name.starts_with("decided_") || name == "text" || name == "key" || name == "recovery_ms" ||
        name == "leader_changes" || name == "invalid_keys" || name == "unknown_keys" ||
        name == "skipped_keys" || name == "failing_op" || name == "target_version" ||
        name == "identity" || name == "time" || name == "line" || name == "idle_faults" ||
        at.to_string() == "/idle_faults" || name == "broken_promises" || name == "seen_by_clients";
    if (!optional) {
      json without = whole;
      without[at].erase(name);
      out += without.dump() + "\n";
    }
    leave_out_each(value, at / name, whole, out);
  }
}

TEST_F(MachineTest, AFieldThatIsMissingOrUnknownIsFound) {
  const std::vector<std::pair<std::string, std::string>> documents = {
      {"results", program.run("test --json --bug stale-read --seed 1").out},
      {"results", program.run("test --json --time-limit 3").out},
      {"check", program.run("check --json " + program.latest("history.jsonl").string()).out},
      {"verify", program.run("verify --json").out}};
  for (const auto& [what, text] : documents) {
    const json document = json::parse(text);
    std::string broken;
    leave_out_each(document, json::json_pointer(), document, broken);
    EXPECT_GT(lines_of(broken).size(), document.size());
    json more = document;
    more["surprise"] = 1;
    json wrong = document;
    wrong[what == "verify" ? "held" : "events"] = -1;
    broken += more.dump() + "\n" + wrong.dump() + "\n";
    expect(what, broken, "--none");
  }
}

}  // namespace
}  // namespace faultline
