#include "common/core/encode.hpp"

namespace dsys {
namespace {

struct EncodedList {
  std::string& out;
  const Type* element = nullptr;
};

void encode_element(void* closure, const void* element) {
  const auto& list = *static_cast<EncodedList*>(closure);
  encode(list.out, Value{list.element, element});
}

}  // namespace

void encode(std::string& out, const Value& value) {
  const Type& type = *value.type;
  switch (type.kind) {
    case TypeKind::text: {
      const auto& text = *static_cast<const std::string*>(value.address);
      encode(out, static_cast<std::uint32_t>(text.size()));
      out += text;
      break;
    }
    case TypeKind::optional: {
      const void* const held = type.value(value.address);
      encode(out, held != nullptr);
      if (held != nullptr) encode(out, Value{type.element, held});
      break;
    }
    case TypeKind::list: {
      encode(out, static_cast<std::uint32_t>(type.count(value.address)));
      EncodedList list{out, type.element};
      type.each(value.address, &list, encode_element);
      break;
    }
    case TypeKind::structure:
      for (const Field& field : type.fields) {
        encode(out, Value{field.type, part_of(value.address, field)});
      }
      break;
    default:
      out.append(static_cast<const char*>(value.address), type.size);
  }
}

}  // namespace dsys
