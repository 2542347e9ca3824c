# A sanitizer must be the first library of a program, so it cannot have this one loaded before it.
if(FAULTLINE_SANITIZE)
  skipped_test(failing_calls "a sanitizer must be the first library of a program")
  return()
endif()
add_library(failing_calls MODULE failing_calls.cpp)
target_link_libraries(failing_calls PRIVATE faultline_options ${CMAKE_DL_LIBS})

foreach(scenario sim bug campaign virtual local ssh)
  add_test(NAME failing_calls_${scenario}
    COMMAND ${python} -B ${CMAKE_CURRENT_SOURCE_DIR}/failing_calls_test.py
      $<TARGET_FILE:faultline> $<TARGET_FILE:failing_calls> ${scenario})
  set_tests_properties(failing_calls_${scenario}
    PROPERTIES LABELS integration TIMEOUT 600 COST 100 SKIP_RETURN_CODE 77)
endforeach()

# A failure at these places could change a run without ending it, so no sample may leave them out.
# Each has its own test, which fails if the function is not reached. The calls of its callees
# count too, since the compiler may or may not inline them.
foreach(place CachedFile::fail read_extent supervise)
  string(REPLACE :: _ name failing_calls_in_${place})
  python_test(${name} failing_calls_test.py $<TARGET_FILE:faultline> $<TARGET_FILE:failing_calls>
    virtual --only "^[^<]+ < ([^<]+ < )?virtual_time::${place} ")
  set_tests_properties(${name}
    PROPERTIES LABELS integration TIMEOUT 600 COST 100 SKIP_RETURN_CODE 77)
endforeach()
