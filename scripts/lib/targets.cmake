# Functions that define the targets. They decide the build time:
#
# - There are two optimization levels. A HOT target has loops that users wait for, and is always
#   compiled at -O2. With DSYS_QUICK_BUILD, every other target is compiled at -Og.
# - Each level has one precompiled header, because g++ cannot mix levels safely.
# - Files are compiled in large translation units (a unity build): one per folder, unless dsys_unit
#   combines them. So file-local names must be unique within a unit and namespace. No unit may take
#   more than 5% of the build. `scripts/check all standalone` compiles each file by itself.

set(dsys_standard_headers
  <algorithm> <array> <charconv> <chrono> <cstdint> <deque> <functional> <map> <memory> <mutex>
  <optional> <set> <span> <string> <string_view> <tuple> <utility> <variant> <vector>
  <boost/describe.hpp> <boost/mp11.hpp> <boost/pfr/core.hpp> <fmt/format.h> <fmt/ranges.h>)

function(dsys_precompiled_header level)
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/empty.cpp CONTENT "")
  add_library(dsys_pch_${level} OBJECT ${PROJECT_BINARY_DIR}/empty.cpp)
  target_link_libraries(dsys_pch_${level} PRIVATE Boost::headers dsys_fmt)
  target_precompile_headers(dsys_pch_${level} PRIVATE ${dsys_standard_headers} ${ARGN})
endfunction()
dsys_precompiled_header(HOT)
dsys_precompiled_header(COLD <filesystem>
  ${PROJECT_SOURCE_DIR}/common/core/dispatch.hpp
  ${PROJECT_SOURCE_DIR}/common/core/ordered.hpp
  ${PROJECT_SOURCE_DIR}/common/problem/problem.hpp
  ${PROJECT_SOURCE_DIR}/common/terminal/terminal.hpp)
set(dsys_flags_COLD $<$<BOOL:${DSYS_QUICK_BUILD}>:-Og>)
target_compile_options(dsys_pch_COLD PRIVATE ${dsys_flags_COLD})

# dsys_compile(TARGET HOT|COLD): sets the level, the precompiled header, and the translation units.
# A source that already has a UNITY_GROUP keeps it.
function(dsys_compile target level)
  target_link_libraries(${target} PRIVATE Boost::headers dsys_fmt)
  target_compile_options(${target} PRIVATE ${dsys_flags_${level}})
  if(NOT CMAKE_DISABLE_PRECOMPILE_HEADERS)
    target_precompile_headers(${target} REUSE_FROM dsys_pch_${level})
  endif()
  set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
  get_target_property(sources ${target} SOURCES)
  foreach(source IN LISTS sources)
    get_source_file_property(group ${source} UNITY_GROUP)
    if(NOT group)
      cmake_path(GET source PARENT_PATH folder)
      cmake_path(GET folder FILENAME group)
      set_source_files_properties(${source} PROPERTIES UNITY_GROUP "${group}")
    endif()
  endforeach()
endfunction()

# dsys_sources(VARIABLE PATTERN...): the matching files, as absolute paths.
function(dsys_sources variable)
  file(GLOB sources CONFIGURE_DEPENDS ${ARGN})
  set(${variable} ${sources} PARENT_SCOPE)
endfunction()

# dsys_unit(NAME HOT|COLD PATTERN...): compiles the matching files as one translation unit, except those
# that an earlier unit has. Call it before dsys_library.
function(dsys_unit name level)
  add_library(dsys_unit_${name} STATIC)
  set_target_properties(dsys_unit_${name} PROPERTIES LINK_INTERFACE_MULTIPLICITY 3)
  dsys_sources(sources ${ARGN})
  foreach(source IN LISTS sources)
    get_source_file_property(unit ${source} DSYS_UNIT)
    if(NOT unit)
      set_source_files_properties(${source} PROPERTIES DSYS_UNIT dsys_unit_${name} UNITY_GROUP ${name})
      target_sources(dsys_unit_${name} PRIVATE ${source})
    endif()
  endforeach()
  dsys_compile(dsys_unit_${name} ${level})
endfunction()

# dsys_library(NAME [HOT] [SOURCES pattern...] [USES name...] [EXTERNAL target...])
# Defines the library dsys_NAME. By default its sources are the .cpp files in the folder NAME. It may
# include the headers of the libraries that it USES, directly or not.
function(dsys_library name)
  cmake_parse_arguments(LIBRARY "HOT" "" "SOURCES;USES;EXTERNAL" ${ARGN})
  if(NOT LIBRARY_SOURCES)
    set(LIBRARY_SOURCES ${name}/*.cpp)
  endif()
  list(TRANSFORM LIBRARY_USES PREPEND dsys_)
  dsys_sources(sources ${LIBRARY_SOURCES})
  foreach(source IN LISTS sources)
    get_source_file_property(unit ${source} DSYS_UNIT)
    if(unit)
      list(APPEND units ${unit})
    else()
      list(APPEND own_sources ${source})
    endif()
  endforeach()
  list(REMOVE_DUPLICATES units)
  foreach(unit IN LISTS units)
    target_link_libraries(${unit} PRIVATE dsys_${name} ${LIBRARY_EXTERNAL})
  endforeach()
  if(NOT own_sources)
    add_library(dsys_${name} INTERFACE)
    target_link_libraries(dsys_${name} INTERFACE ${units} ${LIBRARY_USES})
    return()
  endif()
  add_library(dsys_${name} STATIC ${own_sources})
  target_link_libraries(dsys_${name} PUBLIC ${units} ${LIBRARY_USES} PRIVATE ${LIBRARY_EXTERNAL})
  if(LIBRARY_HOT)
    dsys_compile(dsys_${name} HOT)
  else()
    dsys_compile(dsys_${name} COLD)
  endif()
endfunction()

# dsys_embed(NAME NAMESPACE BASE PATTERN...)
# Defines the library dsys_NAME, which holds the matching text files by their paths below BASE, as
# `extern const std::span<const dsys::EmbeddedFile> embedded_files` in NAMESPACE. It links nothing,
# so that generating its source waits for nothing.
function(dsys_embed name namespace base)
  list(TRANSFORM ARGN PREPEND ${base}/ OUTPUT_VARIABLE patterns)
  file(GLOB files LIST_DIRECTORIES false RELATIVE ${base} CONFIGURE_DEPENDS ${patterns})
  list(TRANSFORM files PREPEND ${base}/ OUTPUT_VARIABLE inputs)
  list(JOIN files "|" names)
  set(output ${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp)
  set(script ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/embed_files.cmake)
  add_custom_command(
    OUTPUT ${output}
    COMMAND ${CMAKE_COMMAND} -DNAMESPACE=${namespace} -DBASE=${base} "-DNAMES=${names}"
            -DOUTPUT=${output} -P ${script}
    DEPENDS ${inputs} ${script}
    VERBATIM)
  add_library(dsys_${name} STATIC ${output})
endfunction()
