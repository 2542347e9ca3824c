// CampaignSweeps: has a sweep for each combination of a campaign, lets them take turns, and gives
// their runs numbers in the campaign. One thread.
//
//   DIR/sweep.json     the scope of each sweep
//   DIR/surveys/1/     the sites that the scenarios of the first combination have reached
#pragma once

#include <array>
#include <deque>
#include <filesystem>

#include "harness/search/campaign/shared_folder.hpp"
#include "harness/search/sweep/sweep.hpp"

namespace faultline {

// The scenarios of the second round are repeats; see Sweep::is_second_round().
enum class SweptPart : std::uint8_t { scenarios, cases, second_round };

class CampaignSweeps {
 public:
  // It keeps the scopes of the campaign up to date, which must outlive it. `cells` is empty if the
  // campaign has no sweep. With `shared`, it plays only the surveys that no other shard has taken.
  CampaignSweeps(Campaign& campaign, const std::vector<sweep::Scenarios>& cells,
                 std::filesystem::path directory, const SharedFolder* shared = nullptr);

  // These six work as those of Sweep do, but the id of a trial is the number of its run.
  std::optional<Trial> propose(SweptPart part);
  void spare_failures(bool spares);
  sweep::Label take(const FinishedTrial& finished) const;
  void note(const RunRecord& record);
  std::string name_of(std::size_t number) const;
  bool is_second_round(std::size_t number) const;
  // Stores the scopes if they have changed. Throws SystemError.
  void save();

  // Offers the run to the other shards, if it is a survey. Throws SystemError.
  void publish(const RunRecord& record) const;
  // Returns the record of a survey that another shard has played, which is then to be noted. Throws
  // UsageError if that shard has other programs.
  std::optional<RunRecord> adopt() const;
  bool has_open_surveys() const;

  std::size_t runs() const { return runs_.size(); }  // This shard has proposed so many.

 private:
  std::size_t number_of(std::size_t cell, std::size_t position) const;

  Campaign& campaign_;
  const std::filesystem::path directory_;
  const SharedFolder* const shared_;
  std::deque<sweep::Sweep> sweeps_;
  std::array<std::size_t, 3> turns_{};  // by part
  std::set<std::size_t> runs_;
  bool is_saved_ = false;
};

// Returns a scope for each cell. Its cases are not known if the file is missing. Throws UsageError
// if it is damaged.
std::vector<sweep::Scope> read_scopes(const std::filesystem::path& directory, std::size_t cells);

// A shard lists the programs of its random runs in this folder of its directory.
inline constexpr const char* kProgramsFolder = "programs";

// Returns the name of each case that none of the shards in these directories has tried.
std::vector<std::string> untried_cases(const std::vector<std::string>& directories,
                                       const Merged& merged);

// Returns a sentence about a program or file that differed between the shards in these directories,
// or an empty text.
std::string difference_of_programs(const std::vector<std::string>& directories, std::size_t cells);

}  // namespace faultline
