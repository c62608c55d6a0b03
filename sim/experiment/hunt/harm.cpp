#include "sim/experiment/hunt/harm.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/run/result/guarantees.hpp"
#include "sim/run/wording.hpp"

namespace faultline {
namespace {

/// `risk` is the key of the worst harm among the risks of add_guarantees().
std::string promise_of_store(const Run& run, std::uint32_t store, const char* risk) {
  const Claims claims = run.services()[store]->claims();
  Json facts;
  add_guarantees(facts, run, store);
  const std::string why = facts["risks"].value(risk, facts.value("not_guaranteed", ""));
  if (!why.empty()) return "does not promise to be linearizable: " + why;
  if (facts.contains("guaranteed") || !claims.is_proven) return "promises to be linearizable";
  return "does not promise to be linearizable with these settings and faults";
}

}  // namespace

std::vector<std::string> harm_notes(const Run& run, std::uint32_t store, std::size_t stale_reads,
                                    std::size_t inverted_reads) {
  const Losses& losses = run.recorder().losses(store);
  std::vector<std::string> harms;
  for (const auto& [count, name] :
       {std::pair(losses.writes.size(), "lost write"),
        std::pair(losses.dirty_reads.size(), "dirty read"), std::pair(stale_reads, "stale read"),
        std::pair(inverted_reads, "inverted read")}) {
    if (count > 0) harms.push_back(wording::counted(static_cast<double>(count), name));
  }
  std::vector<std::string> notes;
  if (!harms.empty()) notes.push_back(fmt::format("harm: {}", fmt::join(harms, ", ")));
  notes.push_back(
      run.scenario().services[store].name + " " +
      promise_of_store(run, store, losses.writes.empty() ? "stale_reads" : "lost_writes"));
  return notes;
}

}  // namespace faultline
