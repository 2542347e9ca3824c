#include "harness/search/sweep/sweep.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/tools/stable_hash.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "harness/search/records/fresh_seeds.hpp"
#include "harness/search/sweep/shares.hpp"
#include "harness/store/atomic_file.hpp"
#include "harness/store/source.hpp"

namespace faultline::sweep {
namespace {

constexpr const char* kSharedSites = "sites.jsonl";

std::vector<Site> stored_sites(const std::filesystem::path& file) {
  const Result<Source> source = Source::open(file);
  auto sites = source ? scenario::read_survey(source->text()) : source.error();
  if (sites) return std::move(*sites);
  throw UsageError(
      fmt::format("{}: {}; the sweep cannot be continued", file.string(), sites.error().message));
}

}  // namespace

Sweep::Sweep(const Scenarios& scenarios, std::filesystem::path folder, Shard shard)
    : folder_(std::move(folder)),
      programs_(scenarios.plans, folder_),
      shard_(shard),
      second_round_(2 * (scenarios.plans.size() - scenarios.repeats)) {
  for (const TestPlan& plan : scenarios.plans)
    plans_.insert(plans_.end(), {plan, gentler_form(plan)});
  add_retries();
  std::set<std::string> faults;
  scope_.scenarios = scenarios.plans.size();
  scope_.skipped = scenarios.skipped;
  for (const TestPlan& plan : scenarios.plans) {
    for (const Treatment& treatment : treatments_for(plan)) {
      const bool needs_nemesis = treatment.calls == kHoldNemesis;
      if (!needs_nemesis || std::ranges::count(plan.nemeses, kHoldNemesis) > 0)
        faults.insert(treatment.fault);
    }
  }
  scope_.faults.assign(faults.begin(), faults.end());
  if (plans_.empty()) list_cases();
}

// A retry keeps the start of the cluster, so that it can go on from the same checkpoint.
void Sweep::add_retries() {
  constexpr std::size_t kRetries = 3;
  const std::size_t first_retry = plans_.size();
  std::vector<std::size_t> latest;
  for (std::size_t position = 0; position < first_retry; position += 2) {
    if (!scenario::situations_of(*plans_[position]).empty()) latest.push_back(position);
  }
  for (std::size_t i = 0; i < kRetries * latest.size(); ++i) {
    TestPlan plan = *plans_[latest[i % latest.size()]];
    if (!plan.start_seed && traits_of(plan.environment).emulates_kernel)
      plan.start_seed = plan.seed;
    ++plan.seed;
    retries_[plans_.size()] = std::exchange(latest[i % latest.size()], plans_.size());
    plans_.insert(plans_.end(), {std::move(plan), std::nullopt});
  }
}

bool Sweep::is_wanted(std::size_t position) const {
  if (!plans_[position] || have_passed_.contains(position)) return false;
  if (retries_.contains(position)) return missed_.contains(retries_.at(position));
  return position % 2 == 0 ||
         (have_passed_.contains(position - 1) && !have_passed_.at(position - 1) &&
          !unplayable_.contains(position - 1));
}

std::vector<std::size_t> Sweep::open_surveys() const {
  std::vector<std::size_t> positions;
  for (std::size_t position = 0; is_surveying() && position < plans_.size(); ++position) {
    if (is_wanted(position) && !begun_.contains(position)) positions.push_back(position);
  }
  return positions;
}

std::optional<Trial> Sweep::propose_survey(const std::function<bool(std::size_t)>& may_play) {
  for (const std::size_t position : open_surveys()) {
    if (spares_failures_ && is_second_round(position) && setbacks_.awaits(*plans_[position]))
      continue;
    if (may_play && !may_play(position)) continue;
    begun_.insert(position);
    return Trial{.test = {*plans_[position], {}, true}, .id = position, .saves = {0}};
  }
  return std::nullopt;
}

std::optional<Trial> Sweep::propose_case() {
  for (const bool takes_costly : {false, true}) {
    for (auto next = own_cases_.begin(); next != own_cases_.end();) {
      const std::size_t index = *next;
      if ((!takes_costly && setbacks_.is_costly(cases_[index])) ||
          (spares_failures_ && setbacks_.awaits(cases_[index]))) {
        ++next;
        continue;
      }
      next = own_cases_.erase(next);
      if (!have_passed_.contains(plans_.size() + index)) return trial_of(index);
    }
  }
  return std::nullopt;
}

void Sweep::note_cost(std::size_t position, double cpu_seconds) {
  if (position < plans_.size()) setbacks_.see_cost(position, cpu_seconds);
}

void Sweep::note_avoided(std::size_t position, const std::vector<std::string>& avoided) {
  if (position < plans_.size() && plans_[position]) plans_[position]->avoided = avoided;
}

// The trial saves the world just before its step, if one of the next trials can use that.
Trial Sweep::trial_of(std::size_t index) const {
  constexpr std::size_t kLookAhead = 256;
  const Case& one = cases_[index];
  Trial trial{.test = {with_strike(one.survey->plan, *one.site, *one.treatment), {}, true},
              .id = plans_.size() + index,
              .saves = {0},
              .uses_checkpoints = one.site->step > 0};
  const Time moment = std::max<Time>(0, one.site->since - 1) / kMicrosecond * kMicrosecond;
  trial.past = {one.survey->plan, moment};
  for (std::size_t i = 0; i < std::min(kLookAhead, own_cases_.size()); ++i) {
    const Case& later = cases_[own_cases_[i]];
    if (later.survey->position == one.survey->position && later.site->since >= one.site->since)
      trial.saves = {moment};
  }
  return trial;
}

Label Sweep::label_of(std::size_t index) const {
  const Case& one = cases_[index];
  return {.scenario = one.survey->plan.scenario_name,
          .is_gentle = one.survey->position % 2 == 1,
          .number = index + 1,
          .point = one.site->point,
          .role = one.site->role,
          .fault = one.treatment->fault,
          .sequel = one.treatment->sequel};
}

void Sweep::store_survey(std::size_t position, std::string_view sites) const {
  std::error_code ignored;  // The next line fails then, too.
  std::filesystem::create_directories(folder_, ignored);
  require(replace_file(file_of(position), sites));
}

void Sweep::export_survey(std::size_t position, const std::filesystem::path& to) const {
  require(replace_file(to / kSharedSites, require(Source::open(file_of(position))).text()));
  programs_.export_list(to);
}

void Sweep::import_survey(std::size_t position, const std::filesystem::path& from) const {
  programs_.import_list(from);
  store_survey(position, require(Source::open(from / kSharedSites)).text());
}

Label Sweep::take(std::size_t position, const TrialOutcome& outcome) const {
  if (position < plans_.size()) {
    store_survey(position, outcome.survey);
    programs_.add(outcome.machine_files);
    return {.scenario = plans_[position]->scenario_name,
            .is_gentle = position % 2 == 1,
            .is_retry = retries_.contains(position)};
  }
  programs_.add(outcome.machine_files);  // A recovery may run further programs.
  Label label = label_of(position - plans_.size());
  // A case of the opening may end before all changes are known, and the full list has its like.
  if (!is_surveying() && label.number > opening_.size())
    label.unswept = known_changes_.others_in(outcome.points, *cases_[label.number - 1].survey);
  const auto point = outcome.points.points.find(point_id(label.point));
  label.has_struck = point != outcome.points.points.end() && !point->second.hits.empty();
  return label;
}

std::string Sweep::name_of(std::size_t position) const {
  if (position >= plans_.size()) return fmt::format("case-{}", position - plans_.size() + 1);
  return fmt::format("{}-{}", position % 2 == 0 ? "scenario" : "gentle", position / 2 + 1);
}

std::filesystem::path Sweep::file_of(std::size_t position) const {
  return folder_ / fmt::format("{}.jsonl", position);
}

// The strike alone mostly makes a case fail, so its other sequels would fail in the same way.
void Sweep::put_off_sequels(std::size_t index) {
  const Case& failed = cases_[index];
  std::stable_partition(own_cases_.begin(), own_cases_.end(), [&](std::size_t other) {
    const Case& one = cases_[other];
    return one.site != failed.site || one.treatment->fault != failed.treatment->fault;
  });
}

// Returns the indices of those that belong to this shard.
std::vector<std::size_t> Sweep::add_cases(const std::vector<Case>& cases) {
  std::vector<std::size_t> own;
  for (const Case& one : cases) {
    if (std::cmp_equal(cases_.size() % static_cast<std::size_t>(shard_.count), shard_.index))
      own.push_back(cases_.size());
    cases_.push_back(one);
  }
  return own;
}

void Sweep::note(std::size_t position, bool has_passed,
                 const std::map<std::string, bool>& situations) {
  have_passed_[position] = has_passed;
  if (const std::size_t index = position - plans_.size();
      position >= plans_.size() && index < cases_.size()) {
    setbacks_.see(cases_[index], has_passed);
    if (!has_passed) put_off_sequels(index);
  }
  if (!has_passed && position < second_round_ && plans_[position])
    setbacks_.see_failed_scenario(*plans_[position]);
  if (!is_surveying()) return;
  if (has_passed && position < plans_.size() && plans_[position]) {
    for (const std::string& name : scenario::situations_of(*plans_[position])) {
      if (situations.contains(name) && !situations.at(name)) missed_.insert(position);
    }
  }
  for (; opened_ < plans_.size(); ++opened_) {
    if (is_wanted(opened_)) return;
    open(opened_);
  }
  list_cases();
}

// Adds the cases that can be tried now that all surveys up to this one have ended.
void Sweep::open(std::size_t position) {
  constexpr std::size_t kCasesOfFirstRound = 1000;
  if (position + 2 >= 2 * scope_.scenarios) return;  // The full list is about to come.
  if (have_passed_.contains(position) && have_passed_.at(position)) {
    // A later scenario may still show that the cluster needs all of its nodes.
    const TestPlan& plan = *plans_[position];
    const Opening::Cases cases = opening_.take(
        {plan, stored_sites(file_of(position)), treatments_for(plan, true), position});
    const std::vector<std::size_t> early = add_cases(cases.urgent);
    own_cases_.insert(own_cases_.begin(), early.begin(), early.end());
    std::ranges::copy(add_cases(cases.others), std::back_inserter(own_cases_));
  }
  if (position + 1 != second_round_) return;
  const std::vector<Survey> surveys = passed_surveys(second_round_);
  std::vector<std::size_t> own =
      add_cases(opening_.take_first(cases_of(surveys), kCasesOfFirstRound));
  if (is_fresh_seed(plans_.front()->seed)) shuffle_share(own, plans_.front()->seed);
  std::ranges::copy(own, std::back_inserter(own_cases_));
}

void Sweep::store_names_of_cases() const {
  std::string names;
  for (std::size_t index = 0; index < cases_.size(); ++index) {
    const Label label = label_of(index);
    names += fmt::format("{}, role {}, sequel {}\n", label.text(), label.role,
                         label.sequel.empty() ? "none" : label.sequel);
  }
  require(replace_file(folder_ / kNamesOfCases, names));
}

// Returns the surveys before that position. Those that have failed have no sites.
std::vector<Survey> Sweep::passed_surveys(std::size_t end) const {
  std::vector<Survey> surveys(end);
  const bool may_need_all = std::ranges::any_of(have_passed_, [&](const auto& run) {
    return run.first < end && plans_[run.first] && !run.second &&
           takes_minority_down(*plans_[run.first]);
  });
  std::set<std::pair<int, std::string>> clusters;
  for (const auto& [position, has_passed] : have_passed_) {
    if (position >= end || !plans_[position] || !has_passed) continue;
    if (retries_.contains(position) && missed_.contains(position)) continue;
    const TestPlan& plan = *plans_[position];
    surveys[position] = {plan, stored_sites(file_of(position)), treatments_for(plan, may_need_all),
                         position};
    // The first start of a cluster is swept once. In the simulator, a sweep begins with step 1.
    const bool is_first = clusters.emplace(plan.nodes, system_of(plan)).second;
    const bool is_simulated = !traits_of(plan.environment).emulates_kernel;
    std::erase_if(surveys[position].sites, [&](const Site& site) {
      return site.step == 0 && (is_simulated || (!is_first && site.obstacle.empty()));
    });
  }
  return surveys;
}

void Sweep::list_cases() {
  surveys_ = passed_surveys(plans_.size());
  std::vector<Case> all = cases_of(surveys_);
  std::stable_partition(all.begin(), all.end(),
                        [this](const Case& one) { return !opening_.has_like(one); });
  scope_.omissions = add_other_visits(surveys_, all);
  cases_.insert(cases_.end(), all.begin(), all.end());
  std::vector<std::size_t> share = share_of(cases_, opening_.size(), shard_);
  if (!share.empty() && is_fresh_seed(plans_.front()->seed))
    shuffle_share(share, plans_.front()->seed);
  std::ranges::copy(share, std::back_inserter(own_cases_));
  if (shard_.count > 1 && !cases_.empty()) store_names_of_cases();
  known_changes_ = KnownChanges(surveys_);
  std::set<std::string_view> points;
  std::set<std::string_view> places;
  std::uint64_t hash = 0;
  for (const Case& one : cases_) {
    const Site& site = *one.site;
    (place_of(site.point).empty() ? points : places).insert(site.point);
    ++scope_.classes[class_of(site.point)][one.treatment->fault];
    hash = stable_hash(fmt::format("{} {} {} {}", hash, site.point, site.since, site.count));
  }
  scope_.cases = cases_.size();
  scope_.points = points.size();
  scope_.places = places.size();
  scope_.hash = fmt::format("{:016x}", hash);
}

}  // namespace faultline::sweep
