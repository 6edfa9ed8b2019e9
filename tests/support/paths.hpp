// The paths of this clone and its build tree. Only main.cpp is compiled with them.
#pragma once

namespace dsys {

extern const char* const source_folder;
extern const char* const program_path;
extern const char* const reports_folder;

}  // namespace dsys
