// Scenarios for a real Redis, slow enough to be watched. Applications are under test in all.
#pragma once

#include "problems/cache/harness/parts.hpp"

namespace dsys::cache {

Scenario old_price_scenario();
Scenario cold_start_scenario();
Scenario one_of_five_scenario();
Scenario on_call_scenario();

}  // namespace dsys::cache
