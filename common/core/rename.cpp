#include "common/core/rename.hpp"

#include "common/core/assert.hpp"

namespace dsys {
namespace {

struct RenamedList {
  const Renaming& names;
  const Type* element = nullptr;
};

void rename_element(void* closure, const void* element) {
  const auto& list = *static_cast<RenamedList*>(closure);
  rename(*list.element, const_cast<void*>(element), list.names);
}

}  // namespace

void rename(const Type& type, void* address, const Renaming& names) {
  switch (type.kind) {
    case TypeKind::node: {
      auto& node = *static_cast<NodeId*>(address);
      node = names.of(node);
      break;
    }
    case TypeKind::optional:
      if (const void* const held = type.value(address)) {
        rename(*type.element, const_cast<void*>(held), names);
      }
      break;
    case TypeKind::list: {
      DSYS_ASSERT(type.add != nullptr);  // a set would have to be put in order again
      RenamedList list{names, type.element};
      type.each(address, &list, rename_element);
      break;
    }
    case TypeKind::structure:
      for (const Field& field : type.fields) rename(*field.type, part_of(address, field), names);
      break;
    default:
      break;  // no names in it
  }
}

}  // namespace dsys
