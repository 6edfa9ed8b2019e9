// A part of another value, as a text names it between braces:
//
//   {lease}  {row.version}  {records.0.offset}   a field, one further inside, one of an element
//   {GetReply.lease}                             of a value of this type
//   {offset+1}                                   a whole number, and so much more or less
#pragma once

#include "common/core/type.hpp"

#include <cstdint>
#include <string_view>
#include <vector>

namespace dsys {

class Quotation {
 public:
  explicit Quotation(std::string_view words);  // without the braces

  std::string_view source() const { return source_; }  // the type; empty: none is named

  // Throws UsageError unless such a value has this part, and it fits where it is wanted.
  void check(const Type& whole, const Type& wanted) const;

  // Of one that was checked. False if the value has no such element, or an empty optional there.
  bool copy(const Value& whole, const Type& wanted, void* address) const;

 private:
  std::string_view words_;
  std::string_view source_;
  std::vector<std::string_view> path_;
  std::int64_t more_ = 0;
};

}  // namespace dsys
