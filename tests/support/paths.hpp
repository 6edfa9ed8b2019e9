// Where this clone and its program lie. Only tests/support/main.cpp is compiled with the paths, so that the
// compiler's cache serves every other file of the tests in any clone.
#pragma once

namespace dsys {

extern const char* const source_folder;
extern const char* const program_path;

}  // namespace dsys
