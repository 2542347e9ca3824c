# What the browser gets, embedded in the program.
set(pages compare.html compare.js list.html list.js live.html live.js page.css page.html page.js
  run.html run.js)
set(page_sources ${CMAKE_CURRENT_BINARY_DIR}/page_sources.cpp)
set(embed ${PROJECT_SOURCE_DIR}/cmake/embed.cmake)
set(texts "")
foreach(page IN LISTS pages)
  string(REPLACE "." "_" name ${page})
  list(APPEND texts ${name}=${CMAKE_CURRENT_SOURCE_DIR}/pages/${page})
endforeach()
list(TRANSFORM pages PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/pages/)
add_custom_command(OUTPUT ${page_sources}
  COMMAND ${CMAKE_COMMAND} -DOUTPUT=${page_sources} -DNAMESPACE=faultline::serve::page
    "-DTEXTS=${texts}" -P ${embed}
  DEPENDS ${pages} ${embed} VERBATIM)

faultline_library(faultline_serve COLD SOURCES
  campaign_index.cpp
  comparison.cpp
  journal_events.cpp
  live.cpp
  pages.cpp
  results_tree.cpp
  router.cpp
  run_index.cpp
  server.cpp
  tally.cpp
  target.cpp
  zip_stream.cpp
  zip_writer.cpp
  ${page_sources}
  LINK faultline_store faultline_libarchive)
