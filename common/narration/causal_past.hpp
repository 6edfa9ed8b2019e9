// Which events of a run may have led to its last one.
#pragma once

#include "common/properties/property.hpp"
#include "common/trace/trace.hpp"

#include <span>
#include <string>
#include <vector>

namespace dsys::narration {

// Events that could have caused the last one: those before it at its node, and, for what was
// delivered there, those before the sending at the sender; and so on. Faults always count. Of the
// program's timers only the one that fired last is kept.
std::vector<trace::Entry> causal_past(std::span<const trace::Entry> entries);

// A request that is carried out twice breaks linearizability long before anybody sees it. So this
// tells of the last one that came twice from a client whom such a verdict names. Else it is empty.
std::string doubled_request(std::span<const trace::Entry> entries,
                            const properties::Verdict& verdict);

}  // namespace dsys::narration
