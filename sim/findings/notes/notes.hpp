// What --verbose and the report say beside the tables of metrics.
#pragma once

#include <cmath>
#include <optional>
#include <string>

#include "sim/findings/page.hpp"

namespace faultline::findings {

/// Adds the notes on a run's workloads, services and bill, and the tables of its services' parts.
void add_notes(Page& page, const Summary& run);
/// Has a row for each billed service, and their total if there are several.
std::optional<Table> bill_table(const Summary& run);

// These are the parts of add_notes().

/// Adds notes that share an ID and a subject. It leaves out empty ones.
struct NoteList {
  Notes& notes;
  std::string id, of;

  void add(const std::string& text, Tone tone = Tone::plain) const {
    if (!text.empty()) notes.push_back({id, of, text, {}, tone});
  }
  void add_clauses(const Names& clauses) const {
    if (!clauses.empty()) notes.push_back({id, of, "", clauses});
  }
};

inline std::string duration_or_dash(Measured time) {
  return time.known() ? wording::duration(time) : "-";
}
/// Returns "2.5" or "1200".
inline std::string short_count(Measured number) {
  if (!number.known()) return "-";
  return std::abs(number) < 10 ? fmt::format("{:.2g}", number) : fmt::format("{:.0f}", number);
}

void add_workload_notes(Notes& notes, const Workload& workload);
void add_service_notes(Notes& notes, const Summary& run, const Service& service);
void add_bill_notes(Notes& notes, const Summary& run);
/// Returns nothing for a workload or a service that keeps no connections.
Names connection_clauses(const summary::Keyed<Measured>& metrics);
/// Lists the worst parts first.
Table parts_table(const Service& service);

}  // namespace faultline::findings
