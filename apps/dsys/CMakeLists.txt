# The command line, and the table of the problems and optional parts that DSYS_WITH selects.

# dsys_optional_part(NAME SOURCES pattern... USES name...): a part that a new user does not need at first.
# Without it, the program has left_out/NAME.cpp in its place, and scripts/dsys adds the part on first use.
function(dsys_optional_part name)
  cmake_parse_arguments(PART "" "" "SOURCES;USES" ${ARGN})
  dsys_sources(sources ${PART_SOURCES})
  set_source_files_properties(${sources} PROPERTIES UNITY_GROUP ${name})
  dsys_library(${name}_commands SOURCES ${sources} USES cli ${PART_USES})
  set(optional_sources ${optional_sources} ${sources} PARENT_SCOPE)
  if(DSYS_WITH STREQUAL "all" OR name IN_LIST DSYS_WITH)
    set(parts ${parts} ${name}_commands PARENT_SCOPE)
  else()
    set(stubs ${stubs} ${CMAKE_CURRENT_SOURCE_DIR}/left_out/${name}.cpp PARENT_SCOPE)
  endif()
endfunction()
dsys_optional_part(engines SOURCES commands/doctor.cpp engine_commands/*.cpp USES engines)
dsys_optional_part(exercise SOURCES commands/start.cpp commands/grade.cpp commands/solution.cpp folder_watcher.cpp
                   USES kit_generator classroom solution_viewer)
dsys_optional_part(history SOURCES commands/history.cpp USES history)
dsys_optional_part(interview SOURCES commands/interview.cpp commands/plan.cpp output/anki_export.cpp USES interview)
dsys_optional_part(play SOURCES commands/play.cpp output/play_table.cpp USES play)

dsys_sources(sources *.cpp commands/*.cpp output/*.cpp)
list(REMOVE_ITEM sources ${optional_sources})
list(FILTER sources EXCLUDE REGEX "/(main|static_names)[.]cpp$")
set_source_files_properties(${sources} PROPERTIES UNITY_GROUP cli)
dsys_embed(shell_files dsys::shells ${CMAKE_CURRENT_SOURCE_DIR}/shells dsys.*)
dsys_library(cli SOURCES ${sources} USES visualizer study starter_kits EXTERNAL CLI11::CLI11 dsys_shell_files dsys_version_text)

# problems.cpp: a row for each problem, with null pointers for what is left out.
set(headers "")
get_property(problems GLOBAL PROPERTY DSYS_PROBLEMS)
foreach(name IN LISTS problems)
  get_property(row GLOBAL PROPERTY DSYS_${name}_ROW)
  if(DSYS_WITH STREQUAL "all" OR name IN_LIST DSYS_WITH)
    list(APPEND headers problems/${name}/harness/parts.hpp)
    list(APPEND linked ${name})
    string(APPEND row ", &${name}::problem")
    if(engines_commands IN_LIST parts AND TARGET dsys_${name}_engine)
      list(APPEND headers problems/${name}/engine/engine.hpp apps/dsys/engine_commands/engine_commands.hpp)
      list(APPEND linked ${name}_engine)
      string(APPEND row ", engines::subcommands_of<${name}::engine>()")
    endif()
  endif()
  string(APPEND table "    {${row}},\n")
endforeach()
list(REMOVE_DUPLICATES headers)
foreach(header IN LISTS headers)
  string(APPEND includes "#include \"${header}\"\n")
endforeach()
configure_file(problems.cpp.in problems.cpp @ONLY)
set(sources ${CMAKE_CURRENT_BINARY_DIR}/problems.cpp ${stubs})
set_source_files_properties(${sources} PROPERTIES UNITY_GROUP table)
dsys_library(problems SOURCES ${sources} USES cli ${linked})
# The command line calls the parts, and they call it.
list(TRANSFORM parts PREPEND dsys_)
target_link_libraries(dsys_cli INTERFACE ${parts})

# Runs at each build. A new commit recompiles one line and relinks the program.
add_custom_target(dsys_version BYPRODUCTS version.cpp VERBATIM
  COMMAND ${CMAKE_COMMAND} -DVERSION=${PROJECT_VERSION} -DROOT=${PROJECT_SOURCE_DIR}
          -P ${CMAKE_CURRENT_SOURCE_DIR}/version.cmake)
add_library(dsys_version_text STATIC ${CMAKE_CURRENT_BINARY_DIR}/version.cpp)
add_dependencies(dsys_version_text dsys_version)

add_executable(dsys main.cpp)
if(DSYS_LINK STREQUAL "static")
  target_sources(dsys PRIVATE static_names.cpp)
  target_link_options(dsys PRIVATE -static)
endif()
target_link_libraries(dsys PRIVATE dsys_problems)
dsys_compile(dsys COLD)
set_target_properties(dsys PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
