# The part of `./faultline mutate` that is linked into programs under test.
add_library(faultline_mutation STATIC switchboard.cpp)
target_link_libraries(faultline_mutation PRIVATE faultline_options)
target_compile_definitions(faultline_mutation
  PRIVATE FAULTLINE_SWITCHBOARD="${PROJECT_BINARY_DIR}/mutation/switchboard")

python_test(mutation -m unittest -v mutation_test)
set_tests_properties(mutation PROPERTIES LABELS unit TIMEOUT 30 COST 30)
