find_package(ZLIB REQUIRED)

# The sources of report.html, embedded in the program. The scripts in the order in which they run.
set(FAULTLINE_PAGE_SCRIPTS
  text.js
  theme.js
  data.js
  summary.js
  story.js
  counterexample.js
  lanes.js
  raster.js
  bars.js
  history_canvas.js
  overview.js
  history.js
  gestures.js
  filter.js
  charts.js
  measures.js
  recovery.js
  evidence.js
  space_time.js
  moment.js
  explanation.js
  points.js
  main.js)
list(TRANSFORM FAULTLINE_PAGE_SCRIPTS PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/page/)
foreach(module d3-selection d3-axis)
  find_file(FAULTLINE_${module} ${module}.min.js NO_DEFAULT_PATH
    PATHS ${CMAKE_PREFIX_PATH} ENV CMAKE_PREFIX_PATH /usr/local /usr
    PATH_SUFFIXES share/nodejs/${module}/dist share/javascript/${module}
      lib/node_modules/${module}/dist lib/node_modules/d3/node_modules/${module}/dist)
  if(NOT FAULTLINE_${module})
    message(FATAL_ERROR "${module}.min.js was not found; report.html "
      "draws its charts with it. On Debian: apt-get install node-${module}")
  endif()
  list(APPEND FAULTLINE_PAGE_D3 ${FAULTLINE_${module}})
endforeach()
# Those of the page of a campaign.
set(FAULTLINE_CAMPAIGN_SCRIPTS text.js summary.js points.js sweep.js bugs.js code.js campaign.js)
list(TRANSFORM FAULTLINE_CAMPAIGN_SCRIPTS PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/page/)
set(FAULTLINE_PAGE_SOURCES ${CMAKE_CURRENT_BINARY_DIR}/page_sources.cpp)
list(JOIN FAULTLINE_PAGE_SCRIPTS "+" scripts)
list(JOIN FAULTLINE_CAMPAIGN_SCRIPTS "+" campaign_scripts)
list(JOIN FAULTLINE_PAGE_D3 "+" d3)
set(page ${CMAKE_CURRENT_SOURCE_DIR}/page)
set(embed ${PROJECT_SOURCE_DIR}/cmake/embed.cmake)
add_custom_command(OUTPUT ${FAULTLINE_PAGE_SOURCES}
  COMMAND ${CMAKE_COMMAND} -DOUTPUT=${FAULTLINE_PAGE_SOURCES} -DNAMESPACE=faultline::page -DSTRIP=ON
    "-DTEXTS=kSkeleton=${page}/top.html+${page}/page.html;kD3=${d3}\
;kStyle=${page}/page.css+${page}/story.css+${page}/moment.css+${page}/campaign.css\
;kScript=${scripts};kCampaignSkeleton=${page}/top.html+${page}/campaign.html\
;kCampaignScript=${campaign_scripts}"
    -P ${embed}
  DEPENDS ${page}/top.html ${page}/page.html ${page}/campaign.html ${page}/page.css
    ${page}/story.css ${page}/moment.css ${page}/campaign.css
    ${FAULTLINE_PAGE_SCRIPTS} ${FAULTLINE_CAMPAIGN_SCRIPTS} ${FAULTLINE_PAGE_D3} ${embed}
  VERBATIM)

faultline_library(faultline_report COLD SOURCES
  campaign_html.cpp
  cluster_view.cpp
  columns.cpp
  content/event_log.cpp
  content/events/log_lines.cpp
  content/events/repeated_lines.cpp
  content/events/trace_messages.cpp
  content/facts/drawable_history.cpp
  content/facts/old_results.cpp
  content/facts/readable_facts.cpp
  content/facts/run_cause.cpp
  content/facts/run_diagram.cpp
  content/facts/run_facts.cpp
  content/facts/run_focus.cpp
  content/facts/run_report.cpp
  content/report_json.cpp
  content/run_events.cpp
  content/run_points.cpp
  content/story/fault_words.cpp
  content/story/finding_words.cpp
  content/story/rare_lines.cpp
  content/story/run_story.cpp
  content/story/stuck_threads.cpp
  content/story/timeline.cpp
  counterexample_layout.cpp
  counterexample_svg.cpp
  explanation.cpp
  failure_story.cpp
  junit.cpp
  label_room.cpp
  node_states.cpp
  operation_table.cpp
  results.cpp
  run_page.cpp
  sketch.cpp
  space_time.cpp
  space_time_svg.cpp
  statistics.cpp
  story_view.cpp
  svg_shapes.cpp
  summary.cpp
  transaction_svg.cpp
  ${FAULTLINE_PAGE_SOURCES}
  LINK faultline_failures faultline_models faultline_test_files ZLIB::ZLIB)
