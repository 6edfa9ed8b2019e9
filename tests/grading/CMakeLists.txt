# Tests of the grader: whole programs get the points that they deserve. Except for `sentences`, they
# take minutes, so scripts/check runs them and scripts/test does not.

# dsys_graded(LABEL PROBLEM LANGUAGE POINTS|untouched ARGUMENT...)
function(dsys_graded label problem language wanted)
  string(JOIN " " name ${label}/${problem}/${language} ${wanted} ${ARGN})
  dsys_script_test(${name} ${label}
    ${CMAKE_CURRENT_SOURCE_DIR}/grade_solution ${dsys} ${language} ${problem} ${wanted} ${ARGN})
  if(NOT wanted STREQUAL "untouched")
    set_tests_properties(${name} PROPERTIES COST 30)  # long tests start first
  endif()
endfunction()
function(dsys_solution)
  dsys_graded(solutions ${ARGN})
endfunction()
# A style is another correct answer.
function(dsys_style)
  dsys_graded(styles ${ARGN})
endfunction()

# Kits whose process is reused across the restarts of a node.
file(GLOB programs RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}/restarts restarts/*)
foreach(program IN LISTS programs)
  string(REGEX REPLACE "-.*" "" language ${program})
  dsys_script_test("solutions/raft/restarts ${program}" solutions
    ${CMAKE_CURRENT_SOURCE_DIR}/check_restarts ${dsys} ${language} ${program})
endforeach()

set(kits ${PROJECT_SOURCE_DIR}/common/starter_kits)
file(GLOB languages RELATIVE ${kits} ${kits}/*/node.template)
list(TRANSFORM languages REPLACE "/.*" "")

# A new problem gets each test when it gets the file that the test reads.
foreach(name IN LISTS problems)
  set(folder ${CMAKE_CURRENT_SOURCE_DIR}/${name})
  foreach(language IN LISTS languages)
    dsys_solution(${name} ${language} untouched)
    if(EXISTS ${PROJECT_SOURCE_DIR}/problems/${name}/solutions/${language})
      dsys_solution(${name} ${language} 100)
    endif()
  endforeach()
  include(${name}/solutions.cmake OPTIONAL)
  if(EXISTS ${PROJECT_SOURCE_DIR}/problems/${name}/solutions/python)
    dsys_script_test(stages/${name}/python stages ${CMAKE_CURRENT_SOURCE_DIR}/grade_stages ${dsys} ${name})
  endif()
  if(EXISTS ${folder}/sentences.txt)
    dsys_script_test(sentences/${name} sentences ${CMAKE_CURRENT_SOURCE_DIR}/check_sentences ${dsys} ${name})
  endif()
  if(EXISTS ${folder}/trial)
    dsys_script_test(trials/${name}/go trials ${PROJECT_SOURCE_DIR}/scripts/dev/trial ${name} --dsys ${dsys})
  endif()

  configure_file(../support/matrix_test.cpp.in ${name}/matrix_test.cpp @ONLY)
  add_executable(${name}_flaws EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/${name}/matrix_test.cpp)
  target_link_libraries(${name}_flaws PRIVATE dsys_${name} dsys_test_problem dsys_test_main)
  dsys_compile(${name}_flaws COLD)
  if(EXISTS ${folder}/losers.txt)
    dsys_script_test(flaws/${name}/matrix flaws ${name}_flaws)
  endif()
endforeach()
