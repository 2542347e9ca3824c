faultline_test(checkers_test CORE HOT LABEL unit SOURCES
  accesses_test.cpp
  closed_loop.cpp
  drains_test.cpp
  eventual_test.cpp
  kinds_test.cpp
  linearizability/counterexample_test.cpp
  linearizability/decide_all_test.cpp
  linearizability/decide_test.cpp
  linearizability/effort_test.cpp
  linearizability/expansion_test.cpp
  linearizability/model_reports_test.cpp
  linearizability/relaxation_test.cpp
  linearizability/resources_test.cpp
  linearizability/searches_test.cpp
  linearizability/tightening_test.cpp
  linearizability/visited_set_test.cpp
  linearizable_test.cpp
  lost_writes_test.cpp
  models_test.cpp
  naive_promises.cpp
  nondeterministic_test.cpp
  prepared_calls_test.cpp
  purity_test.cpp
  refusals_test.cpp
  regular_test.cpp
  reports_test.cpp
  restate_test.cpp
  scenario.cpp
  starvation_test.cpp
  stats_test.cpp
  store_answers_test.cpp
  unique/conflicts_test.cpp
  unique/decide_unique_test.cpp
  unique/structures_test.cpp
  verify_test.cpp
  LINK faultline_checkers)
faultline_test(workload_checkers_test CORE HOT LABEL unit SOURCES
  bank_test.cpp
  check_test.cpp
  collections_property_test.cpp
  counter_test.cpp
  election_test.cpp
  lease_test.cpp
  lock_test.cpp
  log_test.cpp
  long_fork_test.cpp
  member_lists_test.cpp
  monotonic_test.cpp
  naive.cpp
  naive_locks.cpp
  naive_models.cpp
  naive_promises.cpp
  naive_sessions.cpp
  queue_test.cpp
  recorder_test.cpp
  rejudging_test.cpp
  replicas_test.cpp
  sequential_register_test.cpp
  sequential_test.cpp
  set_test.cpp
  store_property_test.cpp
  store_test.cpp
  to_value_test.cpp
  unique_ids_test.cpp
  watch_property_test.cpp
  watch_test.cpp
  witnesses_test.cpp
  LINK faultline_checkers)
faultline_test(checkers_property_test CORE LABEL property TIMEOUT 240 SOURCES
  closed_loop.cpp
  closed_loop_test.cpp
  crashed_removes_test.cpp
  drains_property_test.cpp
  evidence_property_test.cpp
  guided_property_test.cpp
  linearizability/last_part_test.cpp
  linearizability/shortcuts_test.cpp
  linearizability/story_test.cpp
  linearizability_property_test.cpp
  naive.cpp
  naive_locks.cpp
  naive_models.cpp
  online_test.cpp
  random_calls.cpp
  random_history.cpp
  transactions/brute_force.cpp
  transactions/commit_orders.cpp
  transactions/levels_property_test.cpp
  transactions/random_transactions.cpp
  transactions/recordings.cpp
  transactions/small_history.cpp
  transactions/transactions_property_test.cpp
  transactions/weak_levels.cpp
  unique_histories.cpp
  unique_property_test.cpp
  LINK faultline_checkers)
faultline_test(protocols_test CORE LABEL unit SOURCES
  protocols/paxos_judge_test.cpp
  protocols/raft_elections_test.cpp
  protocols/raft_replication_test.cpp
  protocols/raft_voters_test.cpp
  protocols/situations_test.cpp
  LINK faultline_checkers)
faultline_test(protocols_property_test CORE LABEL property SOURCES
  protocols/log_tree_test.cpp
  protocols/model_cluster.cpp
  protocols/paxos_model.cpp
  protocols/protocols_property_test.cpp
  protocols/raft_model.cpp
  LINK faultline_checkers)
faultline_test(checkers_golden_test LABEL golden SOURCES
  golden_test.cpp
  LINK faultline_checkers faultline_import)
faultline_test(transactions_test CORE HOT LABEL unit SOURCES
  scenario.cpp
  transactions/anomalies_test.cpp
  transactions/evidence_test.cpp
  transactions/files_test.cpp
  transactions/graphs_test.cpp
  transactions/inference_test.cpp
  transactions/random_transactions.cpp
  transactions/revisions_test.cpp
  transactions/schedules_test.cpp
  transactions/weak_levels_test.cpp
  LINK faultline_checkers faultline_import)
