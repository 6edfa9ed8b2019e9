# Tests that need the whole program. The Python tests in engines/ also need real servers, and
# `scripts/check engines` runs them.

dsys_tests(cli SOURCES cli/*.cpp USES test_program problems)
dsys_tests(texts SOURCES texts/*.cpp USES problems)
dsys_script_test(cli/page cli ${CMAKE_CURRENT_SOURCE_DIR}/cli/check_page ${dsys})
foreach(shell bash zsh fish)
  dsys_script_test(cli/tab/${shell} cli ${CMAKE_CURRENT_SOURCE_DIR}/packages/press_tab ${shell} ${dsys})
endforeach()
if(DSYS_SANITIZE)
  return()  # the rest takes too long with sanitizers
endif()

dsys_tests(grade_command SOURCES grading/*.cpp USES test_program problems)
foreach(name browser server flaws)
  dsys_script_test(visualizer/${name} visualizer ${CMAKE_CURRENT_SOURCE_DIR}/visualizer/run ${name} ${dsys})
endforeach()

list(TRANSFORM problems REPLACE ".+" "problems/\\0/README.md" OUTPUT_VARIABLE readings)
foreach(file README.md ${readings})
  dsys_script_test(readme/${file} readme
    ${PROJECT_SOURCE_DIR}/scripts/dev/check_readme ${PROJECT_SOURCE_DIR}/${file} ${dsys})
endforeach()

set(name "stories/every demo and flaw tells its point")
dsys_script_test(${name} stories ${PROJECT_SOURCE_DIR}/scripts/dev/stories ${dsys})
set_tests_properties(${name} PROPERTIES COST 30)  # long tests start first
