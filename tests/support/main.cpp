#define DOCTEST_CONFIG_IMPLEMENT_WITH_MAIN
#include "tests/support/paths.hpp"

#include <doctest/doctest.h>

const char* const dsys::source_folder = DSYS_SOURCE;
const char* const dsys::program_path = DSYS_PROGRAM;
const char* const dsys::reports_folder = DSYS_REPORTS;
