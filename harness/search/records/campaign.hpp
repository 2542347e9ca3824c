// Campaign: many tests as one value: a matrix of cells (what is tested) times seeds, of which a
// shard is a part; what came of each of its runs; and several shards' results put together. Plain
// values and pure functions: the runs themselves are carried out by campaign_runner.hpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/core/verdict.hpp"
#include "harness/failures/failure.hpp"
#include "harness/failures/known_failures.hpp"
#include "harness/recordings/failure_files.hpp"
#include "harness/run/point_coverage.hpp"
#include "harness/run/run_coverage.hpp"
#include "harness/search/records/scope.hpp"
#include "harness/search/sources/seed_set.hpp"

namespace faultline {

// Which part of a matrix: `index` of `count`, from 0.
struct Shard {
  int index = 0;
  int count = 1;
  friend bool operator==(const Shard&, const Shard&) = default;
};

std::string to_string(Shard shard);  // "0/4"
Result<Shard> parse_shard(std::string_view text);

// The runs of sweeps have the numbers from here on, beyond those of any matrix.
inline constexpr std::size_t kFirstSweptRun = 1'000'000'000'000;

// One test of a matrix.
struct CampaignRun {
  std::size_t number = 0;  // in the whole matrix, whatever the shard
  std::size_t cell = 0;
  std::uint64_t seed = 0;
  // It counts among the seeds of its cell, or among the runs of its sweep.
  std::size_t position = 0;
};

// What is tested with each seed.
struct CampaignCell {
  std::string name;     // tells it from the others: "raft register partition,kill stale-read"
  std::string options;  // all that was given, as arguments of `faultline`, without the seed
  // A hash of the target.json, if the target is a folder; empty in campaigns of earlier versions.
  std::string target_file = {};
  std::vector<std::string> faults = {};  // Its seeds can draw these nemeses.
  friend bool operator==(const CampaignCell&, const CampaignCell&) = default;
};

// A combination of what is named that cannot be tested, so that it is in no run.
struct LeftOutCell {
  std::string name;
  std::string why;
};

struct Campaign {
  std::string program;  // its version
  std::string build;    // differs if the program does
  std::vector<CampaignCell> cells;
  std::vector<LeftOutCell> left_out;
  SeedSet seeds;
  Shard shard;
  std::string command = {};  // the arguments of `faultline` that it was begun with, if known
  // Whether it ends when its time is up (--for), so that runs which did not take place are no
  // error.
  bool timed = false;
  // How its runs use checkpoints: "--runs-per-start 16 --tree 0". It is empty if they cannot, and
  // in campaigns of earlier versions.
  std::string search = {};
  // This is a hash of the swept scenarios, or empty if there are none.
  std::string sweep_hash = {};
  bool is_only_sweep = false;
  std::vector<sweep::Scope> scopes = {};  // A campaign with a sweep has one for each cell.

  const char* name() const { return is_only_sweep ? "sweep" : "campaign"; }
  // Returns the number of random runs in the whole matrix.
  std::size_t size() const { return is_only_sweep ? 0 : cells.size() * seeds.size(); }
  CampaignRun run(std::size_t number) const;  // The number is below size(), or that of a sweep.
  bool has(std::size_t number) const;  // whether that run is one of the shard
  // Those of the shard, in the order of their numbers: all cells with the first seed, all with the
  // second, ..., so that a campaign that is cut short has something of every cell. A shard has
  // about as many seeds of each cell as any other, whatever the number of cells.
  std::vector<CampaignRun> runs() const;
};

nlohmann::ordered_json to_json(const Campaign& campaign);
Result<Campaign> campaign_from_json(const nlohmann::ordered_json& json);

// In what two differ, the shard and the command apart; empty if in nothing: "the seeds (1-10, not
// 1-20)".
std::string difference(const Campaign& a, const Campaign& b);

// A limit of --require that a run did not keep.
struct BrokenRequirement {
  std::string requirement;  // "p99 < 200ms"
  std::string measured;     // "312.0 ms"
};

// What came of a run.
struct RunRecord {
  std::size_t number = 0;
  std::size_t cell = 0;
  std::uint64_t seed = 0;
  Verdict verdict = Verdict::unknown;
  std::string reason;
  std::int64_t ops = 0;
  double seconds = 0;  // on the wall
  std::string kept;    // where it is kept, from the campaign's directory; empty: it is not
  std::string repeat;  // the arguments of `faultline` that run it again
  // Campaigns of earlier versions know nothing of these.
  std::int64_t ended = 0;  // milliseconds since 1970
  RunCoverage coverage = {};
  std::optional<std::int64_t> first_reached = {};  // how much no run had before, if it was guided
  std::vector<std::string> other_reasons = {};     // of other checks that failed in the same run
  RunFailures failures = {};
  std::vector<BrokenRequirement> broken = {};
  // Whether all of its failures are known. This is not stored, as it depends on the file of today.
  bool is_known_failure = false;
  std::vector<std::string> last_strikes = {};  // before its violation, in words
  double cpu_seconds = 0;  // with that of its nodes; it is 0 in campaigns of earlier versions
  // It has these only if its campaign steers away from frequent failures.
  std::map<std::string, int> ingredients = {};
  std::map<std::string, std::string> dimensions = {};  // of a run of programs in virtual time
  bool is_walk = false;
  std::optional<sweep::Label> swept = {};              // A random run has none.
  // Beside random runs a sweep need not be complete. So there, an unknown run without a strike only
  // lowers the coverage. This is not stored.
  bool is_optional = false;
  bool is_adopted = false;  // Another shard has played this survey, and has its stored run.
  std::string system = {};  // See TrialOutcome.
  std::optional<ShortTest> short_test = {};  // It is stored with the run, and not in the journal.
  std::vector<std::string> avoided = {};     // as --avoid names it
  // After this run, the search has looked for the trigger of its failure; see sources/triggers.hpp.
  // `cpu_seconds` does not include the time of that.
  std::optional<std::vector<std::string>> trigger = {};
  double trigger_cpu_seconds = 0;

  std::string name() const { return swept ? swept->text() : "seed " + std::to_string(seed); }
  bool passes_as_survey() const { return verdict == Verdict::valid && broken.empty(); }
  bool is_ignored() const {
    return is_optional && verdict == Verdict::unknown && !swept->has_struck;
  }
  bool is_new_failure() const { return verdict == Verdict::invalid && !is_known_failure; }
  // Returns whether the run does not fail a build.
  bool passes() const {
    return (verdict == Verdict::valid || is_known_failure || is_ignored()) && broken.empty();
  }
};

// Says in each record whether the failures of its run are known.
void mark_known(const KnownFailures& known, std::vector<RunRecord>& records);

// Writes the fields "findings", "failures", "undecided" and "doubt" that have something to say.
void add_to_json(const RunFailures& failures, nlohmann::ordered_json& json);
Result<RunFailures> failures_from_json(const nlohmann::ordered_json& json);

nlohmann::ordered_json to_json(const RunRecord& record);
// Error: names the field that is missing or of the wrong kind, or says that `campaign` has no such
// run.
Result<RunRecord> record_from_json(const nlohmann::ordered_json& json, const Campaign& campaign);

// A journal as it was read: of a campaign, or of a shard.
struct ShardJournal {
  std::string place;  // for messages
  Campaign campaign;
  std::vector<RunRecord> records;
  std::vector<PointCoverage> points = {};  // by cell
  bool is_unfinished = false;              // It is known only of a shard with --shared.
};

// Several put together.
struct Merged {
  Campaign campaign;                  // the whole: its shard is 0/1
  std::vector<RunRecord> records;     // by number, one a run: of several the worst
  std::vector<RunRecord> doubled;     // those of the same runs that are not among them
  std::vector<Shard> shards;          // that there were, none twice
  std::vector<std::string> builds;    // of the programs, none twice
  std::vector<PointCoverage> points;  // by cell; a shard that was done twice counts once
  std::vector<Shard> unfinished = {};

  std::vector<Shard> missing_shards() const;  // Nothing of these is there at all.
};

// Whether the journals may be of different builds of the program: then a seed need not mean the
// same test in all of them, and what one build did says nothing of another.
enum class Builds { same, any };

// Error: two journals are not of the same campaign, or of different builds if they must be of the
// same. `journals` is not empty.
Result<Merged> merge(std::vector<ShardJournal> journals, Builds builds);

}  // namespace faultline
