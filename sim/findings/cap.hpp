// What `cap` found, in words.
#pragma once

#include <string>

#include "sim/experiment/cap/answer.hpp"
#include "sim/findings/finding.hpp"

namespace faultline::findings {

/// The class comes first. The last two are on its partitions and on its run without one.
Findings findings_of_store(const cap::StoreAnswer& store);

/// Why it has its two letters of PACELC.
std::string evidence_text(const cap::StoreAnswer& store);
/// "3 nodes in 3 zones; partitions of 70 s; ..."
std::string setup_text(const cap::Survey& store);
/// "yes", "after 12 s", "66 %"; "-" if the side sent no such request.
std::string access_text(const cap::Access& access);
/// Why its requests failed; empty if that is not known.
std::string cause_text(const cap::Side& side);

}  // namespace faultline::findings
