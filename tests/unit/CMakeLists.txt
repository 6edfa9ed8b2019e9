# Tests that do not need the dsys program. `scripts/test NAME` builds and runs one folder.

foreach(name core os terminal history trace simulator properties model_checker study)
  dsys_tests(${name} SOURCES ${name}/*.cpp USES ${name})
endforeach()
dsys_tests(formats SOURCES formats/*.cpp USES table)
dsys_tests(fault_injection SOURCES fault_injection/*.cpp USES properties)
dsys_tests(node_protocol SOURCES node_protocol/*.cpp USES raft grading)
dsys_tests(starter_kits SOURCES starter_kits/*.cpp USES kit_generator)
dsys_tests(grading SOURCES grading/*.cpp USES grading)
dsys_tests(engines SOURCES engines/*.cpp
           USES lock_engine queue_engine cache_engine service_engine zklock_engine)

# A problem has its own tests, and those that every problem must pass (tests/support).
foreach(name IN LISTS problems)
  set(generated ${CMAKE_CURRENT_BINARY_DIR}/${name})
  configure_file(../support/standard_test.cpp.in ${generated}/standard_test.cpp @ONLY)
  set(sources ${name}/*.cpp ${generated}/standard_test.cpp)
  if(NOT DSYS_SANITIZE)  # thousands of runs
    file(GLOB moments CONFIGURE_DEPENDS ../grading/${name}/moments.txt)
    list(LENGTH moments has_moments)
    configure_file(../support/graded_test.cpp.in ${generated}/graded_test.cpp @ONLY)
    list(APPEND sources ${generated}/graded_test.cpp)
  endif()
  dsys_tests(${name} SOURCES ${sources} USES ${name} test_problem)
endforeach()
