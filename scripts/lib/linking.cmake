# How much of the libraries is inside the program. Only the link differs: the objects are the same
# for all three, so a package costs no second compilation. Defines dsys_fmt, dsys_cmark, and
# dsys_utf8proc.
set(DSYS_LINK shared CACHE STRING
    "shared: no library is inside the program; bundled: fmt, cmark-gfm, and utf8proc are; static: all are")
if(NOT DSYS_LINK MATCHES "^(shared|bundled|static)$")
  message(FATAL_ERROR "DSYS_LINK '${DSYS_LINK}' must be shared, bundled or static")
endif()

# dsys_c_library(TARGET HEADER DEBIAN_PACKAGES LIBRARY...)
function(dsys_c_library target header packages)
  add_library(${target} INTERFACE)
  find_path(folder ${header} NO_CACHE)
  if(NOT folder)
    dsys_missing(${header} "${packages}")
  endif()
  target_include_directories(${target} SYSTEM INTERFACE ${folder})
  set(${target}_header ${folder}/${header} PARENT_SCOPE)
  foreach(library IN LISTS ARGN)
    if(NOT DSYS_LINK STREQUAL "shared")
      set(library lib${library}.a)
    endif()
    find_library(path_of_${library} ${library} NO_CACHE)
    if(NOT path_of_${library})
      dsys_missing(${library} "${packages}")
    endif()
    target_link_libraries(${target} INTERFACE ${path_of_${library}})
  endforeach()
endfunction()

dsys_c_library(dsys_utf8proc utf8proc.h libutf8proc-dev utf8proc)
dsys_c_library(dsys_cmark cmark-gfm-core-extensions.h "libcmark-gfm-dev libcmark-gfm-extensions-dev"
               cmark-gfm-extensions cmark-gfm)
# Some releases include a config.h that they do not install, for `bool`, which C++ has.
file(STRINGS ${dsys_cmark_header} includes_config REGEX "^#include \"config.h\"")
if(includes_config)
  file(CONFIGURE OUTPUT cmark/config.h CONTENT "")
  target_include_directories(dsys_cmark SYSTEM INTERFACE ${PROJECT_BINARY_DIR}/cmark)
endif()

if(DSYS_LINK STREQUAL "shared")
  add_library(dsys_fmt INTERFACE)
  target_link_libraries(dsys_fmt INTERFACE fmt::fmt)
  return()
endif()

# Nobody ships a static fmt, but its headers hold all its functions. These options make g++ write
# each of them into the object, whether it is declared inline or is a template.
if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  message(FATAL_ERROR "DSYS_LINK=${DSYS_LINK} needs g++; with this compiler use shared")
endif()
file(CONFIGURE OUTPUT fmt.cpp CONTENT "#include <fmt/format.h>\n")
add_library(dsys_fmt STATIC ${PROJECT_BINARY_DIR}/fmt.cpp)
target_compile_options(dsys_fmt PRIVATE -DFMT_HEADER_ONLY -fkeep-inline-functions -ffunction-sections
  -fno-inline-functions -fno-inline-small-functions -fno-inline-functions-called-once -fno-ipa-sra)
target_compile_definitions(dsys_fmt INTERFACE $<TARGET_PROPERTY:fmt::fmt,INTERFACE_COMPILE_DEFINITIONS>)
target_include_directories(dsys_fmt SYSTEM PUBLIC $<TARGET_PROPERTY:fmt::fmt,INTERFACE_INCLUDE_DIRECTORIES>)
add_link_options(LINKER:--gc-sections)
