# The choice of tests for `./faultline selftest --changed`.
python_test(changed changed_test.py -v ${PROJECT_BINARY_DIR})
set_tests_properties(changed PROPERTIES LABELS integration TIMEOUT 900 COST 10)
