#include <fmt/format.h>

#include "models/transactions/percolator/percolator.hpp"
#include "sim/core/period.hpp"

namespace faultline::percolator {

using namespace std::chrono_literals;

Percolator::Percolator(Context& context, const Parameters& parameters, Durable& durable)
    : ModelNode(context),
      parameters_(parameters),
      durable_(durable),
      write_back_(context, durable, parameters.durability),
      shards_(nodes(), parameters.partitioning),
      clock_(context, parameters.clock_uncertainty.value_or(0ns)) {}

const ParameterTable<Parameters>& Percolator::parameters() {
  static const ParameterTable<Parameters> table{
      choice("isolation", &Parameters::isolation, "what a transaction locks before it commits",
             {{"snapshot", Isolation::snapshot,
               "what it writes: two that read the same and write different keys both commit"},
              {"serializable", Isolation::serializable,
               "what it has read, too, unless it writes nothing"}}),
      choice(
          "timestamps", &Parameters::timestamps, "where they come from",
          {{"oracle", Timestamps::oracle, "the first node hands them out, in order"},
           {"bounded_clocks", Timestamps::bounded_clocks,
            "the coordinator's clock; before it commits it waits until they are past everywhere"}}),
      duration("clock_uncertainty", &Parameters::clock_uncertainty,
               "by how much clocks are assumed to be off at most, either way, if timestamps: "
               "bounded_clocks; by default 4ms"),
      integer("versions", &Parameters::versions,
              "committed versions of a key that are kept; who needs an older one is aborted")
          .between(1, 1000),
      shards_parameter(&Parameters::shards),
      included(&Parameters::partitioning, partitioning_parameters()),
      period("timeout", &Parameters::timeout, "for how long one node waits for another"),
      duration("lock_ttl", &Parameters::lock_ttl,
               "how old a lock has to be until whoever finds it takes its coordinator for dead")
          .above(0ns),
      distribution("work", &Parameters::work, Unit::duration,
                   "CPU time of a transaction at its coordinator"),
      group_durability_choice(&Parameters::durability,
                              "what locks, decisions and reserved timestamps have to survive"),
  };
  return table;
}

void Percolator::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  settle_shards(parameters.shards, service, out);
  settle_partitioning(parameters.partitioning, service, static_cast<std::size_t>(parameters.shards),
                      out);
  if (parameters.timestamps == Timestamps::bounded_clocks) {
    if (!parameters.clock_uncertainty) parameters.clock_uncertainty = 4ms;
  } else if (parameters.clock_uncertainty) {
    out.problems.push_back(
        {"clock_uncertainty",
         "the oracle goes by no clock (leave it out, or set timestamps: bounded_clocks)"});
  }
  if (parameters.timestamps == Timestamps::oracle && service.nodes.size() > 1) {
    out.notes.push_back(fmt::format(
        "{}/0 is the timestamp oracle, too: without it no transaction begins", service.name));
  }
  if (parameters.lock_ttl < parameters.timeout) {
    out.notes.push_back(
        "lock_ttl is shorter than timeout: locks may be taken from coordinators that still wait");
  }
}

const Figures& Percolator::figures() {
  static const Figures all(
      {&transaction_committed, &transaction_aborted, &read_waited, &snapshot_too_old,
       &lock_rolled_back, &lock_rolled_forward},
      {{"abort_ratio", {&transaction_aborted}, {&transaction_aborted, &transaction_committed}}});
  return all;
}

}  // namespace faultline::percolator
