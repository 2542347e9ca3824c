# The report, and the pages of `faultline serve`, in Chromium; skipped where there is none.
# Each file is a test of its own: cause_test.py is `browser_cause`.
file(GLOB files RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *_test.py)
foreach(file ${files})
  string(REPLACE _test.py "" name ${file})
  add_test(NAME browser_${name}
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run $<TARGET_FILE:faultline> ${name}_test)
  set_tests_properties(browser_${name} PROPERTIES LABELS browser TIMEOUT 900 COST 100
    SKIP_RETURN_CODE 77 SKIP_REGULAR_EXPRESSION "OK \\(skipped=")
endforeach()
