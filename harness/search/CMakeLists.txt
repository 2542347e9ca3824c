# `faultline test` needs this part, which is built first: see harness/cli/CMakeLists.txt.
faultline_library(faultline_search COLD SOURCES
  campaign/seed_set.cpp
  disk_reserve.cpp
  runner.cpp
  seeds/failure_memory.cpp
  seeds/ingredients.cpp
  seeds/reached.cpp
  seeds/seed_search.cpp
  seeds/series.cpp
  trial.cpp
  trial_bytes.cpp
  trial_run.cpp
  worker_pool.cpp
  LINK faultline_session)

faultline_library(faultline_searches COLD SOURCES
  campaign/campaign.cpp
  campaign/campaign_points.cpp
  campaign/campaign_runner.cpp
  campaign/campaign_summary.cpp
  campaign/campaign_sweeps.cpp
  campaign/failure_causes.cpp
  campaign/fair_shares.cpp
  campaign/fresh_seeds.cpp
  campaign/pages/campaign_failures.cpp
  campaign/pages/campaign_files.cpp
  campaign/pages/campaign_page.cpp
  campaign/pages/sweep_report.cpp
  campaign/pages/tried_values.cpp
  campaign/plans/campaign_cells.cpp
  campaign/plans/swept_scenarios.cpp
  campaign/shared_folder.cpp
  campaign/shared_traits.cpp
  regression/regression.cpp
  regression/regression_search.cpp
  regression/retelling.cpp
  seeds/corpus.cpp
  seeds/guide.cpp
  seeds/guided_runs.cpp
  shrink/other_failures.cpp
  shrink/shrink.cpp
  shrink/shrink_beginnings.cpp
  shrink/shrink_calls.cpp
  shrink/shrink_candidates.cpp
  shrink/shrink_list.cpp
  shrink/shrink_oracle.cpp
  shrink/shrink_search.cpp
  sweep/cases.cpp
  sweep/coverage.cpp
  sweep/hold_cases.cpp
  sweep/omissions.cpp
  sweep/opening.cpp
  sweep/scope.cpp
  sweep/shares.cpp
  sweep/sweep.cpp
  sweep/swept_programs.cpp
  sweep/treatments.cpp
  LINK faultline_search faultline_sessions)

faultline_library(faultline_explain COLD SOURCES
  explain/cast.cpp
  explain/causes.cpp
  explain/curve_search.cpp
  explain/explain.cpp
  explain/laboratory.cpp
  explain/odds.cpp
  explain/original.cpp
  explain/passing_run.cpp
  explain/race_search.cpp
  explain/rarity.cpp
  explain/story.cpp
  LINK faultline_searches)
