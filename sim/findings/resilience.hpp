// What `resilience` found, in words.
#pragma once

#include <string>
#include <vector>

#include "sim/experiment/resilience/year.hpp"
#include "sim/findings/finding.hpp"

namespace faultline::findings {

/// The nines come first, and then the largest part of the downtime.
Findings findings_of_year(const resilience::Year& year);
/// What each design gains over the first, and at what price.
Findings findings_of_designs(const std::vector<resilience::Year>& years);
/// Sentences on the method, and on what it takes for granted.
Names notes_of_year(const resilience::Year& year);

/// Short enough for a cell of a table. Empty if the evidence is thin.
std::string cause_text(const resilience::ErrorCause& cause);
std::string cause_text(const resilience::ModeCause& cause);
/// "mailer stalls and gives up records"
std::string consumers_text(const std::vector<resilience::ConsumerHarm>& harms);
/// The value that an expectation met, in the unit of its metric.
std::string found_text(const resilience::Year::Judged& expectation);

/// "25.1 s", "52.6 min", "8.76 h", "3.65 days"
std::string long_duration(double seconds);
/// "3.97"; rounded down, so that it claims no nine that is not there.
std::string nines_text(double nines);

}  // namespace faultline::findings
