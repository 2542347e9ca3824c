# The report, and the pages of `faultline serve`, in Chromium; skipped where there is none.
function(browser_test name)
  list(TRANSFORM ARGN REPLACE "\\.py$" "")
  add_test(NAME ${name}
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run $<TARGET_FILE:faultline> ${ARGN})
  set_tests_properties(${name} PROPERTIES LABELS browser TIMEOUT 1200 COST 1200 SKIP_RETURN_CODE 77
    SKIP_REGULAR_EXPRESSION "OK \\(skipped=")
endfunction()

# All that is there, so that none is forgotten.
file(GLOB of_reports RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *_test.py)
list(REMOVE_ITEM of_reports serve_test.py)
browser_test(browser_report ${of_reports})
browser_test(browser_serve serve_test.py)
