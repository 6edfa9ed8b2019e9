# The one table of the problems is in problems/CMakeLists.txt.
get_property(built GLOBAL PROPERTY DSYS_BUILT)
get_property(table GLOBAL PROPERTY DSYS_TABLE)
set(includes)
set(libraries)
foreach(name IN LISTS built)
  string(APPEND includes "#include \"problems/${name}/harness/parts.hpp\"\n")
  list(APPEND libraries dsys_${name})
  if(TARGET dsys_${name}_engine)
    string(APPEND includes "#include \"problems/${name}/engine/engine.hpp\"\n")
    list(APPEND libraries dsys_${name}_engine)
  endif()
endforeach()
set(doctor nullptr)
if(DSYS_WITH STREQUAL "all" OR "engines" IN_LIST DSYS_WITH)
  set(doctor live::doctor)
  string(APPEND includes "#include \"apps/dsys/engine_commands/engine_commands.hpp\"\n")
  list(APPEND libraries dsys_live)
endif()
set(history nullptr)
if(DSYS_WITH STREQUAL "all" OR "history" IN_LIST DSYS_WITH)
  set(history verdict::history_command)
  string(APPEND includes "#include \"apps/dsys/commands/history.hpp\"\n")
  list(APPEND libraries dsys_verdict)
endif()
configure_file(problems.cpp.in problems.cpp @ONLY)
add_library(dsys_problems STATIC ${CMAKE_CURRENT_BINARY_DIR}/problems.cpp)
target_link_libraries(dsys_problems PUBLIC dsys_cli ${libraries})
# Asked at each build. Another commit compiles one line, and links nothing but the program.
add_custom_target(dsys_version BYPRODUCTS version.cpp VERBATIM
  COMMAND ${CMAKE_COMMAND} -DVERSION=${PROJECT_VERSION} -DROOT=${PROJECT_SOURCE_DIR}
          -P ${CMAKE_CURRENT_SOURCE_DIR}/version.cmake)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/version.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
add_executable(dsys main.cpp ${CMAKE_CURRENT_BINARY_DIR}/version.cpp)
add_dependencies(dsys dsys_version)
if(DSYS_LINK STREQUAL "static")
  target_sources(dsys PRIVATE static_names.cpp)
  target_link_options(dsys PRIVATE -static)
endif()
target_link_libraries(dsys PRIVATE dsys_problems)
set_target_properties(dsys PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})

# A wrong line in a problem's texts stops the build.
if(DSYS_TESTS)
  add_executable(check_texts check_texts.cpp)
  target_link_libraries(check_texts PRIVATE dsys_problems)
  add_custom_command(
    OUTPUT texts.checked
    COMMAND check_texts
    COMMAND ${CMAKE_COMMAND} -E touch texts.checked
    DEPENDS check_texts
    VERBATIM)
  add_custom_target(checked_texts ALL DEPENDS texts.checked)
endif()
