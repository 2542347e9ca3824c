# End to end: the program itself, as a user starts it, and what it may not leave behind.
faultline_library(faultline_program_tests COLD SOURCES
  host_state.cpp
  program.cpp
  LINK faultline_test_paths)

# program_test(name TIMEOUT seconds SOURCES... LINK...): a test of it.
function(program_test name)
  cmake_parse_arguments(ARG "" "TIMEOUT" "SOURCES;LINK" ${ARGN})
  faultline_test(${name} LABEL integration TIMEOUT ${ARG_TIMEOUT}
    SOURCES ${ARG_SOURCES} LINK faultline_program_tests faultline_core ${ARG_LINK})
  add_dependencies(${name} faultline faultline-first)
endfunction()

program_test(cli_test TIMEOUT 120 SOURCES
  answers_test.cpp
  bugs_test.cpp
  check_inputs_test.cpp
  check_test.cpp
  completion_test.cpp
  convert_test.cpp
  diagram_test.cpp
  doubtful_ends_test.cpp
  layouts_test.cpp
  model_choice_test.cpp
  node_command_test.cpp
  other_recorders_test.cpp
  read_as_test.cpp
  report_input_test.cpp
  report_test.cpp
  stored_run_test.cpp
  test_command_test.cpp
  transactions_test.cpp
  unknown_fields_test.cpp
  usage_test.cpp
  verify_test.cpp)

# Commands that make hundreds of runs or need other programs, such as a Slurm or a JSON validator.
program_test(commands_test TIMEOUT 240 SOURCES
  campaign_page_test.cpp
  campaign_test.cpp
  doctor_test.cpp
  guided_campaign_test.cpp
  installation_test.cpp
  known_failures_test.cpp
  machine_test.cpp
  maelstrom_test.cpp
  replay_test.cpp
  requirements_test.cpp
  result_files_test.cpp
  schedule_folder_test.cpp
  serve_test.cpp
  shrink_report_test.cpp
  shrink_test.cpp
  timed_campaign_test.cpp
  LINK faultline_cli)

# Each test has a cluster of real processes: local, in virtual time, or behind an sshd.
program_test(clusters_test TIMEOUT 240 SOURCES
  crash_test.cpp
  folder_target_test.cpp
  goals_test.cpp
  guardian_test.cpp
  health_test.cpp
  local_test.cpp
  own_properties_test.cpp
  replay_local_test.cpp
  ssh_test.cpp
  test_commands_test.cpp
  upgrade_test.cpp
  virtual_test.cpp
  LINK faultline_environments)
add_dependencies(clusters_test backlog_server)

# The three uses, from end to end.
foreach(use Etcd.test_real_time Etcd.test_virtual_time Bug.test_shrink_and_replay Bug.test_report)
  string(REGEX REPLACE ".*test_" uses_ name ${use})
  python_test(${name} uses_test.py -v ${use} $<TARGET_FILE:faultline>)
  set_tests_properties(${name} PROPERTIES LABELS "integration;core" TIMEOUT ${core_timeout}
                       COST 300)
endforeach()

python_test(scenarios scenarios_test.py -v Simulated Programs $<TARGET_FILE:faultline>)
set_tests_properties(scenarios PROPERTIES LABELS "integration;core" TIMEOUT ${core_timeout}
                     COST 300)
python_test(scenario_schema scenarios_test.py -v Schema $<TARGET_FILE:faultline>)
python_test(jobs jobs_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(scenario_schema PROPERTIES LABELS integration TIMEOUT 120)
set_tests_properties(jobs PROPERTIES LABELS integration TIMEOUT 600 COST 20)

# Every step, field and option of faults has its effect in each environment, or is refused.
foreach(part Tables Effects.test_sim Effects.test_virtual Effects.test_local Effects.test_ssh
             Effects.test_containers)
  string(REGEX REPLACE ".*test_" "" name ${part})
  string(TOLOWER effects_${name} name)
  python_test(${name} effects/effects_test.py -v ${part} $<TARGET_FILE:faultline>)
  set_tests_properties(${name} PROPERTIES LABELS integration TIMEOUT 3600 COST 900)
endforeach()

# README.md and docs/: links, options and commands; and the tutorial, which starts real processes.
python_test(manual manual_test.py -v Links Commands Recording $<TARGET_FILE:faultline>)
python_test(tutorial manual_test.py -v Tutorial Examples Maelstrom $<TARGET_FILE:faultline>)
python_test(readme guides_test.py -v Guides.test_readme $<TARGET_FILE:faultline>)
python_test(guides guides_test.py -v Tables Guides.test_guides Guides.test_files_of_the_guides
  $<TARGET_FILE:faultline>)
set_tests_properties(readme guides PROPERTIES LABELS integration TIMEOUT 1800 COST 300)
python_test(cluster_folder cluster_folder_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(cluster_folder PROPERTIES LABELS integration TIMEOUT 600 COST 100)
# A verdict on a file accounts for all of its fields, results and outcomes.
python_test(accounting accounting_test.py -v $<TARGET_FILE:faultline>)
python_test(disguises disguises_test.py -v $<TARGET_FILE:faultline>)
python_test(doubtful_guesses doubtful_guesses_test.py -v $<TARGET_FILE:faultline>)
python_test(recorders recorders_test.py -v $<TARGET_FILE:faultline>)
python_test(whole_operations whole_operations_test.py -v $<TARGET_FILE:faultline>)
python_test(notations notations_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(accounting disguises doubtful_guesses notations recorders whole_operations
  PROPERTIES LABELS integration TIMEOUT 600 COST 30)
# The real SDKs of Antithesis, its files of assertions, and its quiet periods.
python_test(sdk sdk_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(sdk PROPERTIES LABELS integration TIMEOUT 900 COST 100)
# The nemesis stop, and the faults of a folder's own.
python_test(faults faults_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(faults PROPERTIES LABELS integration TIMEOUT 900 COST 200)
# Lasting damage to disks, and power failures as POSIX allows them.
python_test(disks disks_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(disks PROPERTIES LABELS integration TIMEOUT 600 COST 20)
# What a seed varies in virtual time, and changes of members through a leader that is cut off.
python_test(seeds seeds_test.py -v $<TARGET_FILE:faultline>)
python_test(cut_leader cut_leader_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(seeds cut_leader PROPERTIES LABELS integration TIMEOUT 600 COST 20)
# The checkers of workloads on files: those of Jepsen and Maelstrom, and copies of our own runs.
python_test(check_workloads check_workloads_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(check_workloads PROPERTIES LABELS integration TIMEOUT 600 COST 20)
# What Maelstrom passes and fails, the pipes of its nodes, and their names.
python_test(maelstrom_rules maelstrom_rules_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(maelstrom_rules PROPERTIES LABELS integration TIMEOUT 600 COST 20)
# Transactions that are recorded in unusual ways, and the weak isolation levels.
python_test(isolation isolation_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(isolation PROPERTIES LABELS integration TIMEOUT 120)
# What a replay takes from its recording, and a schedule from its target.
python_test(repeated_runs repeated_runs_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(repeated_runs PROPERTIES LABELS integration TIMEOUT 120)
# Threads that are held inside the code.
python_test(holds holds_test.py -v $<TARGET_FILE:faultline>)
python_test(threads threads_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(holds threads PROPERTIES LABELS integration TIMEOUT 900 COST 80)
# A project's own tests in virtual time.
python_test(own_tests run_test.py -v $<TARGET_FILE:faultline>)
python_test(command_secrets command_secrets_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(own_tests command_secrets PROPERTIES LABELS integration TIMEOUT 600 COST 40)
# Faults at points in virtual time.
python_test(points points_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(points PROPERTIES LABELS integration TIMEOUT 600 COST 40)
# What runs and campaigns remember and show of points.
python_test(power_failure power_failure_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(power_failure PROPERTIES LABELS integration TIMEOUT 600 COST 40)

python_test(sweep sweep_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(sweep PROPERTIES LABELS integration TIMEOUT 2400 COST 300)
python_test(nightly nightly_test.py -v $<TARGET_FILE:faultline>)
python_test(jepsen_flags jepsen_flags_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(nightly jepsen_flags PROPERTIES LABELS integration TIMEOUT 1200 COST 40)
python_test(own_models own_models_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(own_models PROPERTIES LABELS integration TIMEOUT 1200 COST 40)
python_test(versioned_puts versioned_puts_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(versioned_puts PROPERTIES LABELS integration TIMEOUT 600)
python_test(shards shards_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(shards PROPERTIES LABELS integration TIMEOUT 600 COST 40)
python_test(sweep_omissions sweep_omissions_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(sweep_omissions PROPERTIES LABELS integration TIMEOUT 1200 COST 40)
python_test(point_search point_search_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(point_search PROPERTIES LABELS integration TIMEOUT 600 COST 40)
# Runs leave the machine's files alone, and repeat whatever caches and addresses it has.
python_test(host_files host_files_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(host_files PROPERTIES LABELS integration TIMEOUT 300 COST 10)
# Programs that never wait, runs without progress, and Ctrl-C.
python_test(spinning spinning_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(spinning PROPERTIES LABELS integration TIMEOUT 1200 COST 60)
python_test(shared_starts shared_starts_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(shared_starts PROPERTIES LABELS integration TIMEOUT 600 COST 40)
# The default faults fit what a system survives, and how slowly it fails over.
python_test(default_faults default_faults_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(default_faults PROPERTIES LABELS integration TIMEOUT 1800 COST 200)
# A search keeps its evidence however it ends, and gets past a frequent failure.
python_test(search search_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(search PROPERTIES LABELS integration TIMEOUT 1800 COST 60)
# `shrink` of real programs, and schedules that leave out the last steps of a run.
python_test(shrink_programs shrink_programs_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(shrink_programs PROPERTIES LABELS integration TIMEOUT 1800 COST 60)
# From a failure to a verified fix: short tests, `replay` after an edit, and the runs of `doctor`.
python_test(fixes fixes_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(fixes PROPERTIES LABELS integration TIMEOUT 3000 COST 700)
# `explain`, in the simulator and in virtual time.
python_test(explain explain_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(explain PROPERTIES LABELS integration TIMEOUT 600 COST 15)
# Faults at points in the simulator, and the bugs that only they find.
python_test(sim_points sim_points_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(sim_points PROPERTIES LABELS integration TIMEOUT 600 COST 30)
# The command `messages`, the exact times of crashes, known bugs, and the text of findings.
python_test(messages messages_test.py -v $<TARGET_FILE:faultline>)
python_test(finding_words finding_words_test.py -v $<TARGET_FILE:faultline>)
python_test(truthful_pages truthful_pages_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(messages finding_words truthful_pages
  PROPERTIES LABELS integration TIMEOUT 600 COST 10)
# The rules of Raft on the messages of real programs. The first build of its store takes longest.
python_test(protocol protocol_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(protocol PROPERTIES LABELS integration TIMEOUT 1800 COST 60)
python_test(api api_test.py -v $<TARGET_FILE:faultline>)
python_test(twin twin_test.py -v $<TARGET_FILE:faultline>)
python_test(http_servers http_servers_test.py -v $<TARGET_FILE:faultline>)
python_test(logins logins_test.py -v $<TARGET_FILE:faultline>)
python_test(availability availability_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(http_servers logins availability PROPERTIES LABELS integration TIMEOUT 600
  COST 10)
set_tests_properties(api twin PROPERTIES LABELS integration TIMEOUT 1800 COST 100)
python_test(code_coverage code_coverage_test.py -v $<TARGET_FILE:faultline>)
python_test(debug debug_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(code_coverage debug PROPERTIES LABELS integration TIMEOUT 1200 COST 20)
python_test(lean lean_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(lean PROPERTIES LABELS integration TIMEOUT 600 COST 60)
# The field `programs` and its installers, and the trial of `doctor --target`.
python_test(programs programs_test.py -v $<TARGET_FILE:faultline>)
python_test(trial trial_test.py -v $<TARGET_FILE:faultline>)
python_test(adapters adapters_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(adapters programs trial PROPERTIES LABELS integration TIMEOUT 600 COST 60)
# Compose files and images in virtual time.
python_test(compose compose_test.py -v $<TARGET_FILE:faultline>)
python_test(compose_applications compose_applications_test.py -v $<TARGET_FILE:faultline>)
python_test(compose_like_docker compose_like_docker_test.py -v $<TARGET_FILE:faultline>)
python_test(artifact artifact_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(artifact compose compose_applications compose_like_docker
                     PROPERTIES LABELS integration TIMEOUT 600 COST 60)
# --env containers, on a Docker daemon of its own.
python_test(containers containers_test.py -v $<TARGET_FILE:faultline>)
python_test(container_upgrades container_upgrades_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(containers container_upgrades PROPERTIES LABELS integration TIMEOUT 1200
                     COST 100)
set_tests_properties(manual PROPERTIES LABELS integration TIMEOUT 900 COST 300)
# The tutorial's commands shrink within a minute on the clock, so they need a core to themselves.
# The highest COST starts it first. Later, CTest would hardly ever have three free slots at once.
set_tests_properties(tutorial PROPERTIES LABELS integration TIMEOUT 2400 COST 1000 PROCESSORS 3)
# These programs of Python end with 0 when they skip their tests.
set_tests_properties(containers container_upgrades tutorial
  PROPERTIES SKIP_REGULAR_EXPRESSION "OK \\(skipped=")
