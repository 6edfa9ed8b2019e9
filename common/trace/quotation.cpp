#include "common/trace/quotation.hpp"

#include "common/core/error.hpp"
#include "common/core/numbers.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/formats/statements.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <string>

namespace dsys {
namespace {

constexpr std::uint64_t quoted_number_max = 1'000'000;

// In these functions a value without an address is a part that is not there; it has a type even so.

std::vector<const void*> elements_of(const Value& list) {
  std::vector<const void*> all;
  if (list.address == nullptr) return all;
  list.type->each(list.address, &all, [](void* closure, const void* element) {
    static_cast<std::vector<const void*>*>(closure)->push_back(element);
  });
  return all;
}

Value unwrapped(const Value& value) {
  if (value.type->kind != TypeKind::optional) return value;
  return {value.type->element,
          value.address == nullptr ? nullptr : value.type->value(value.address)};
}

Value part_named(const Value& whole, std::string_view name) {
  if (whole.type->kind == TypeKind::list) {
    const std::uint64_t place = parse_integer("the place in a list", name, 0, quoted_number_max);
    const std::vector<const void*> all = elements_of(whole);
    return {whole.type->element, place < all.size() ? all[place] : nullptr};
  }
  if (whole.type->fields.empty()) {
    throw UsageError(fmt::format("{}: there are no fields here; leave it out", in_quotes(name)));
  }
  const Field& field = chosen_row("the field", name, whole.type->fields, &Field::name);
  return {field.type, whole.address == nullptr ? nullptr : part_of(whole.address, field)};
}

Value part_at(Value value, const std::vector<std::string_view>& path, const Type& wanted) {
  for (const std::string_view name : path) value = part_named(unwrapped(value), name);
  return value.type == &wanted ? value : unwrapped(value);
}

bool can_be_copied(const Type& type) {
  if (type.element != nullptr) return type.add != nullptr && can_be_copied(*type.element);
  return std::all_of(type.fields.begin(), type.fields.end(),
                     [](const Field& one) { return can_be_copied(*one.type); });
}

void copy_value(const Value& from, void* to) {
  const Type& type = *from.type;
  if (type.kind == TypeKind::structure) {
    for (const Field& one : type.fields) {
      copy_value({one.type, part_of(from.address, one)}, part_of(to, one));
    }
  } else if (type.kind == TypeKind::list) {
    type.clear(to);
    for (const void* const one : elements_of(from)) copy_value({type.element, one}, type.add(to));
  } else if (type.kind == TypeKind::optional) {
    type.clear(to);
    if (unwrapped(from).address != nullptr) copy_value(unwrapped(from), type.add(to));
  } else if (type.kind == TypeKind::text) {
    *static_cast<std::string*>(to) = *static_cast<const std::string*>(from.address);
  } else {
    std::memcpy(to, from.address, type.size);
  }
}

}  // namespace

Quotation::Quotation(std::string_view words) : words_(words) {
  const std::size_t sign = words.find_first_of("+-");
  if (sign != std::string_view::npos) {
    more_ = static_cast<std::int64_t>(
        parse_integer("what is added", words.substr(sign + 1), 0, quoted_number_max));
    if (words[sign] == '-') more_ = -more_;
    words = words.substr(0, sign);
  }
  if (!words.empty() && words[0] >= 'A' && words[0] <= 'Z') source_ = take_until(words, '.');
  path_ = pieces_between(words, '.');
}

void Quotation::check(const Type& whole, const Type& wanted) const {
  const Type& found = *part_at({&whole}, path_, wanted).type;
  if (wanted.kind == TypeKind::optional && &found != &wanted) return check(whole, *wanted.element);
  if (found.kind == TypeKind::integer && wanted.kind == TypeKind::integer) return;
  if (&found == &wanted && more_ == 0 && can_be_copied(found)) return;
  throw UsageError(fmt::format("{{{}}} does not fit here; quote a field of the same type", words_));
}

bool Quotation::copy(const Value& whole, const Type& wanted, void* address) const {
  const Value found = part_at(whole, path_, wanted);
  if (found.address == nullptr) return false;
  if (wanted.kind == TypeKind::optional && found.type != &wanted) {
    return copy(whole, *wanted.element, wanted.add(address));
  }
  if (wanted.kind != TypeKind::integer) {
    copy_value(found, address);
    return true;
  }
  const std::uint64_t number =
      found.type->is_signed ? static_cast<std::uint64_t>(signed_number(*found.type, found.address))
                            : unsigned_number(*found.type, found.address);
  put_number(wanted, address, number + static_cast<std::uint64_t>(more_));
  return true;
}

}  // namespace dsys
