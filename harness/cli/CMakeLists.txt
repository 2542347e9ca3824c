# What `faultline test` needs in the simulator is built first, as a program of its own, so that who
# begins with it waits for half of the build only: it may need no more than these libraries.
faultline_library(faultline_first COLD SOURCES
  checkpoint_options.cpp
  code_coverage.cpp
  command.cpp
  command_line.cpp
  commands/test_command.cpp
  help_page.cpp
  jepsen_flags.cpp
  judgement_output.cpp
  plan_flags.cpp
  program.cpp
  result_files.cpp
  run_line.cpp
  run_series.cpp
  schedule_folder.cpp
  search_options.cpp
  series_options.cpp
  test_output.cpp
  test_runs.cpp
  LINK faultline_search)
add_executable(faultline-first first_main.cpp)
target_link_libraries(faultline-first PRIVATE faultline_first faultline_options)

set(job_texts ${CMAKE_CURRENT_BINARY_DIR}/job_texts.cpp)
set(jobs ${CMAKE_CURRENT_SOURCE_DIR}/jobs)
set(embed ${PROJECT_SOURCE_DIR}/cmake/embed.cmake)
add_custom_command(OUTPUT ${job_texts}
  COMMAND ${CMAKE_COMMAND} -DOUTPUT=${job_texts} -DNAMESPACE=faultline::cli
    "-DTEXTS=kSlurmJob=${jobs}/slurm.sh.in;kKubernetesJob=${jobs}/kubernetes.yaml.in\
;kGithubJob=${jobs}/github.yaml.in" -P ${embed}
  DEPENDS ${jobs}/slurm.sh.in ${jobs}/kubernetes.yaml.in ${jobs}/github.yaml.in ${embed} VERBATIM)

# The program without its main(), which tests link.
faultline_library(faultline_cli COLD SOURCES
  campaign/campaign_merge.cpp
  campaign/campaign_options.cpp
  campaign/campaign_report.cpp
  campaign/campaign_screen.cpp
  campaign/campaign_session.cpp
  campaign/campaign_setup.cpp
  campaign/campaign_shrinking.cpp
  campaign/machine_rights.cpp
  catalogue.cpp
  check_output.cpp
  commands/analyze_command.cpp
  commands/campaign_command.cpp
  commands/campaign_merge_command.cpp
  commands/check_command.cpp
  commands/verify_command.cpp  # It stands here because of the note on `explain` below.
  commands/completion_command.cpp
  commands/convert_command.cpp
  commands/debug_command.cpp
  commands/diagram_command.cpp
  commands/doctor_command.cpp
  commands/explain_command.cpp
  commands/export_command.cpp
  commands/guardian_command.cpp
  commands/list_command.cpp
  commands/maelstrom_command.cpp
  commands/manual_command.cpp
  commands/messages_command.cpp
  commands/new_target_command.cpp
  commands/node_command.cpp
  commands/record_command.cpp
  commands/replay_command.cpp
  commands/report_command.cpp
  commands/restore_containers_command.cpp
  commands/run_command.cpp
  commands/serve_command.cpp
  commands/shrink_command.cpp
  commands/sweep_command.cpp
  commands/trial_command.cpp
  completion_words.cpp
  doctor_rows.cpp
  event_output.cpp
  explain_output.cpp
  fix_replay.cpp
  full_registry.cpp
  jobs/job_file.cpp
  jobs/job_template.cpp
  jobs/packed_files.cpp
  model_option.cpp
  reading_options.cpp
  replay_output.cpp
  run/seed_groups.cpp
  run/users_command.cpp
  shrink/shrink_files.cpp
  shrink/shrink_job.cpp
  shrink/shrink_output.cpp
  ${job_texts}
  LINK faultline_first faultline_debug faultline_doctor faultline_explain faultline_serve)
target_link_libraries(faultline_cli PRIVATE faultline_libarchive)
set_source_files_properties(${job_texts} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
# `explain` is both a function of the checkers and a namespace of the search. No unit can have both.
faultline_units(faultline_cli 20)
add_executable(faultline main.cpp)
target_link_libraries(faultline PRIVATE faultline_cli faultline_options)
# The compiler may be newer than the system for which the program is packaged.
target_link_options(faultline_cli INTERFACE $<$<CONFIG:Release>:-static-libstdc++>)

# What is installed beside the program comes from its own lists, so it is made anew with it.
set(printed ${PROJECT_BINARY_DIR}/printed)
file(MAKE_DIRECTORY ${printed})
add_custom_command(TARGET faultline POST_BUILD
  COMMAND faultline manual >${printed}/faultline.1
  COMMAND faultline completion bash >${printed}/faultline.bash
  COMMAND faultline completion zsh >${printed}/faultline.zsh
  COMMAND faultline completion fish >${printed}/faultline.fish)

# The program for the archive, which finds its loader and its libraries in ../lib/faultline. Unlike
# a RUNPATH, an RPATH also holds for the libraries of libraries.
if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64 AND NOT FAULTLINE_SANITIZE AND NOT FAULTLINE_COVERAGE)
  add_executable(faultline-portable EXCLUDE_FROM_ALL main.cpp portable_entry.cpp)
  target_link_libraries(faultline-portable PRIVATE faultline_cli faultline_options)
  target_link_options(faultline-portable PRIVATE -pie
    LINKER:--entry=faultline_entry,--no-dynamic-linker,--disable-new-dtags)
  set_target_properties(faultline-portable PROPERTIES
    BUILD_WITH_INSTALL_RPATH ON INSTALL_RPATH $ORIGIN/../lib/faultline)
  set_source_files_properties(portable_entry.cpp PROPERTIES COMPILE_OPTIONS
    "-O2;-fPIE;-fno-builtin;-fno-stack-protector;-U_GLIBCXX_ASSERTIONS")
endif()
