// Tables in READMEs that tests write: DSYS_UPDATE_GOLDEN=1 writes them anew.
#pragma once

#include <string>

namespace dsys {

// In the README of a folder of the sources, between `<!-- NAME: written by a test -->` and `<!--
// end of the NAME -->` stands this table. A last column that is measured is not compared.
enum class Measured : bool { no, last_column };
void check_written(const std::string& folder, const std::string& name, const std::string& table,
                   Measured measured = Measured::no);

}  // namespace dsys
