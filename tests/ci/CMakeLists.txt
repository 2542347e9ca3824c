# The scripts in .ci, the list of skipped tests, and the cache of the compiler.
foreach(name compiler_cache lint run skips)
  python_test(ci_${name} -m unittest -v ${name}_test)
  set_tests_properties(ci_${name} PROPERTIES LABELS integration TIMEOUT 240 COST 60)
endforeach()
