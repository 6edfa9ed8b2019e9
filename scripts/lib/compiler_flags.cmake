# The compiler options of every target. Only the optimization level varies: see targets.cmake.

# A level in CXXFLAGS is repeated at the end of the command, so that it overrides the targets' own.
if(CMAKE_BUILD_TYPE STREQUAL "Release" AND " ${CMAKE_CXX_FLAGS}" MATCHES ".* (-O[0-3gsz]?)( |$)")
  string(REPLACE "<FLAGS>" "<FLAGS> ${CMAKE_MATCH_1}" CMAKE_CXX_COMPILE_OBJECT "${CMAKE_CXX_COMPILE_OBJECT}")
endif()

include_directories(${PROJECT_SOURCE_DIR})
# Results must be identical on every machine, and clang would fuse a * b + c on Arm.
add_compile_options(-ffp-contract=off)

if(DSYS_WERROR)
  # Designated initializers leave fields at their defaults on purpose.
  add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wconversion -Werror -Wno-missing-field-initializers)
else()
  add_compile_options(-w)  # users cannot act on warnings, and computing them takes time
endif()

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # By default g++ collects garbage from 128 MB on, which every translation unit here exceeds.
  add_compile_options(--param=ggc-min-heapsize=786432)
  # At -O2, g++ 12 reports the inactive alternatives of a moved std::variant as uninitialized.
  add_compile_options(-Wno-maybe-uninitialized)
  if(CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 13)
    # False positives: a value that is looked up by a temporary key, and a flaw's lambda, which is
    # stored in a constant but never runs at compile time.
    add_compile_options(-Wno-dangling-reference -Wno-invalid-constexpr)
  endif()
endif()

if(DSYS_SANITIZE)
  # The address sanitizer catches null pointers; checking each access would double the run time.
  add_compile_options(-fsanitize=address,undefined -fno-sanitize=null,alignment,vptr,object-size
                      -fno-sanitize-recover=all -fno-omit-frame-pointer)
  add_link_options(-fsanitize=address,undefined)
endif()
