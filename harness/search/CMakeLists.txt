# `faultline test` needs this part, which is built first: see harness/cli/CMakeLists.txt.
faultline_library(faultline_search COLD SOURCES
  engine/disk_reserve.cpp
  engine/ingredients.cpp
  engine/reached.cpp
  engine/runner.cpp
  engine/search.cpp
  engine/trial.cpp
  engine/trial_bytes.cpp
  engine/trial_run.cpp
  engine/worker_pool.cpp
  sources/failure_memory.cpp
  sources/seed_search.cpp
  sources/seed_set.cpp
  sources/series.cpp
  sources/triggers.cpp
  LINK faultline_coverage faultline_session)

faultline_library(faultline_searches COLD SOURCES
  campaign/campaign_points.cpp
  campaign/campaign_runner.cpp
  campaign/campaign_summary.cpp
  campaign/campaign_sweeps.cpp
  campaign/drawn_runs.cpp
  campaign/failure_causes.cpp
  campaign/pages/campaign_failures.cpp
  campaign/pages/campaign_files.cpp
  campaign/pages/campaign_overview.cpp
  campaign/pages/campaign_page.cpp
  campaign/pages/code_page.cpp
  campaign/pages/sweep_report.cpp
  campaign/pages/tried_values.cpp
  campaign/plans/campaign_cells.cpp
  campaign/plans/scenario_order.cpp
  campaign/plans/setting_pairs.cpp
  campaign/plans/swept_scenarios.cpp
  campaign/run_record.cpp
  campaign/shared_folder.cpp
  campaign/shared_traits.cpp
  campaign/swept_runs.cpp
  campaign/trigger_runs.cpp
  engine/shared_budget.cpp
  records/campaign.cpp
  records/fresh_seeds.cpp
  records/scope.cpp
  regression/fix_check.cpp
  regression/regression.cpp
  regression/regression_search.cpp
  shrink/call_edits.cpp
  shrink/draft.cpp
  shrink/draft_choice.cpp
  shrink/draft_trials.cpp
  shrink/first_drafts.cpp
  shrink/other_failures.cpp
  shrink/retelling.cpp
  shrink/shrink.cpp
  shrink/shrink_beginnings.cpp
  shrink/shrink_candidates.cpp
  shrink/shrink_list.cpp
  shrink/shrink_oracle.cpp
  shrink/shrink_search.cpp
  shrink/shrink_steps.cpp
  shrink/step_edits.cpp
  shrink/step_notes.cpp
  shrink/trigger.cpp
  sources/command_seeds.cpp
  sources/corpus.cpp
  sources/guide.cpp
  sources/guided_runs.cpp
  sweep/cases.cpp
  sweep/coverage.cpp
  sweep/hold_cases.cpp
  sweep/omissions.cpp
  sweep/opening.cpp
  sweep/scenario_cost.cpp
  sweep/setbacks.cpp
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
