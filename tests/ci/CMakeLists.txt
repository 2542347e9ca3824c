# The scripts by which CI fails: those in .ci, and the list of skipped tests.
foreach(name lint skips)
  python_test(ci_${name} -m unittest -v ${name}_test)
  set_tests_properties(ci_${name} PROPERTIES LABELS integration TIMEOUT 240 COST 60)
endforeach()
