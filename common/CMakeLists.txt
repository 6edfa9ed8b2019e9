# The layers, a library each, in the order in which they may include each other:
#   core <- trace <- sim <- check <- search <- problem <- story <- page <- cli <- verdict
#   core <- history <- verdict  core <- screen <- cli      trace <- bridge <- problem
#   check <- study <- problem   core <- net <- live        cli <- live
#   story, screen <- interview <- cli
# scripts/dev/check_rules holds the same rule against the include lines.
#
# In the release build: what a person waits for is no loop, and compiles in two thirds of the time. The
# precompiled headers are for another optimisation.
function(dsys_compile_quickly target)
  if(CMAKE_BUILD_TYPE STREQUAL "Release")
    target_compile_options(${target} PRIVATE -O1)
  else()
    dsys_reuse_headers(${target})
  endif()
endfunction()
# CMake 4 warns of a target that is to reuse precompiled headers, and has them switched off.
function(dsys_reuse_headers target)
  if(NOT CMAKE_DISABLE_PRECOMPILE_HEADERS)
    target_precompile_headers(${target} REUSE_FROM dsys_core)
  endif()
endfunction()
function(dsys_layer name)
  cmake_parse_arguments(LAYER "QUICKLY" "" "GENERATED;LIBRARIES;PROGRAMS" ${ARGN})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${name}/*.cpp)
  list(FILTER sources EXCLUDE REGEX "^${CMAKE_CURRENT_SOURCE_DIR}/bridge/kits/")
  foreach(program IN LISTS LAYER_PROGRAMS)
    list(REMOVE_ITEM sources ${CMAKE_CURRENT_SOURCE_DIR}/${program})
  endforeach()
  add_library(dsys_${name} STATIC ${sources} ${LAYER_GENERATED})
  target_link_libraries(dsys_${name} PUBLIC ${LAYER_LIBRARIES})
  # Compiled as one in half the time; `dev` and `clang` compile each file by itself.
  if(CMAKE_BUILD_TYPE STREQUAL "Release")
    set_target_properties(dsys_${name} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
  endif()
  if(LAYER_QUICKLY)
    dsys_compile_quickly(dsys_${name})
  elseif(NOT name STREQUAL "core")
    dsys_reuse_headers(dsys_${name})
  endif()
  foreach(source IN LISTS LAYER_PROGRAMS)  # what the build itself runs
    cmake_path(GET source STEM program)
    add_executable(${program} ${source})
    target_link_libraries(${program} PRIVATE dsys_${name})
  endforeach()
endfunction()

dsys_layer(core LIBRARIES Boost::headers dsys_fmt Threads::Threads)
# Standard headers that most files need are compiled once for all of them. A file still includes
# what it uses.
target_precompile_headers(dsys_core PRIVATE
  <algorithm> <array> <chrono> <cstdint> <deque> <functional> <map> <memory> <optional> <set> <span>
  <string> <string_view> <utility> <variant> <vector>
  <boost/describe.hpp> <boost/mp11.hpp> <boost/pfr/core.hpp> <fmt/format.h>)
dsys_layer(trace LIBRARIES dsys_core nlohmann_json::nlohmann_json)
dsys_layer(sim LIBRARIES dsys_trace)
dsys_layer(check LIBRARIES dsys_sim)
dsys_layer(search LIBRARIES dsys_check)
dsys_layer(history LIBRARIES dsys_core)
dsys_layer(screen LIBRARIES dsys_core)
dsys_layer(study QUICKLY LIBRARIES dsys_check PROGRAMS study/check_quiz.cpp)
target_link_libraries(dsys_study PRIVATE dsys_cmark)
dsys_layer(bridge LIBRARIES dsys_trace)
dsys_layer(problem LIBRARIES dsys_search dsys_bridge dsys_study)
dsys_layer(story QUICKLY LIBRARIES dsys_problem)
dsys_embed(${CMAKE_CURRENT_BINARY_DIR}/interview_texts.cpp dsys::interview
           ${CMAKE_CURRENT_SOURCE_DIR}/interview order.md)
dsys_layer(interview QUICKLY GENERATED ${CMAKE_CURRENT_BINARY_DIR}/interview_texts.cpp
  LIBRARIES dsys_story dsys_screen)
dsys_embed(${CMAKE_CURRENT_BINARY_DIR}/page_files.cpp dsys::page
           ${CMAKE_CURRENT_SOURCE_DIR}/page page.html page.css sheet.js panel.js page.js play.js)
dsys_layer(page QUICKLY GENERATED ${CMAKE_CURRENT_BINARY_DIR}/page_files.cpp
  LIBRARIES dsys_story dsys_screen)
file(GLOB_RECURSE kit_files RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}/bridge CONFIGURE_DEPENDS
     bridge/README.md bridge/kits/*)
list(FILTER kit_files EXCLUDE REGEX __pycache__)
dsys_embed(${CMAKE_CURRENT_BINARY_DIR}/kit_files.cpp dsys::bridge
           ${CMAKE_CURRENT_SOURCE_DIR}/bridge ${kit_files})
file(GLOB solution_files RELATIVE ${PROJECT_SOURCE_DIR}/tests CONFIGURE_DEPENDS
     ${PROJECT_SOURCE_DIR}/problems/*/solutions/*/[Nn]ode.*)
list(FILTER solution_files INCLUDE REGEX "[.](cpp|go|java|mjs|py)$")
dsys_embed(${CMAKE_CURRENT_BINARY_DIR}/solution_files.cpp dsys::solutions
           ${PROJECT_SOURCE_DIR}/tests ${solution_files})
dsys_layer(cli QUICKLY GENERATED ${CMAKE_CURRENT_BINARY_DIR}/kit_files.cpp
  ${CMAKE_CURRENT_BINARY_DIR}/solution_files.cpp
  LIBRARIES dsys_page dsys_interview CLI11::CLI11)
dsys_embed(${CMAKE_CURRENT_BINARY_DIR}/shell_files.cpp dsys::shells
           ${CMAKE_CURRENT_SOURCE_DIR}/cli/shells dsys.bash dsys.fish dsys.zsh)
target_sources(dsys_cli PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/shell_files.cpp)
if(CMAKE_BUILD_TYPE STREQUAL "Release" AND NOT DSYS_TESTS)
  target_compile_options(dsys_cli PRIVATE -Og)  # a first story waits for it
  target_compile_options(dsys_interview PRIVATE -O0)
  target_compile_options(dsys_page PRIVATE -Og)
endif()
dsys_layer(verdict QUICKLY LIBRARIES dsys_history dsys_cli)
dsys_layer(net QUICKLY LIBRARIES dsys_core)
dsys_layer(live QUICKLY LIBRARIES dsys_net dsys_cli)
