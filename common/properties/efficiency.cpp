#include "common/properties/efficiency.hpp"

namespace dsys::properties {

void EfficiencyMeter::observe(const Event& event) {
  measured_.messages += event.kind == EventKind::send ? 1 : 0;
  measured_.records += event.kind == EventKind::write ? 1 : 0;
  switch (mark_(event)) {
    case OperationMark::begins:
      begun_[event.node] = event.time;
      break;
    case OperationMark::ends:
      ++measured_.operations;
      measured_.waited += event.time - begun_[event.node];
      break;
    default:
      break;
  }
}

}  // namespace dsys::properties
