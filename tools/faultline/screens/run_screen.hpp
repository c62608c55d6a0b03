// The short screen of a run: what it assumed, its findings, a timeline and one table.
#pragma once

#include <string>

#include "tools/faultline/screens/summary.hpp"

namespace faultline {

/// `assumed`: phrases on its setup.
std::string run_screen(const Json& result, const summary::Names& assumed);

/// One paragraph for what no row of the table holds: the verdict, RTO and RPO, the bill.
std::string closing_facts(const summary::Summary& run);

}  // namespace faultline
