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
      choice("isolation", &Parameters::isolation, "isolation level",
             {{"snapshot", Isolation::snapshot,
               "snapshot isolation: only written keys are locked, so write skew is possible"},
              {"serializable", Isolation::serializable,
               "keys that were read are locked too, except in read-only transactions"}})
          .as(ParameterInfo::Role::isolation),
      choice("timestamps", &Parameters::timestamps, "source of timestamps",
             {{"oracle", Timestamps::oracle, "a timestamp oracle on the first node (TiDB: PD)"},
              {"bounded_clocks", Timestamps::bounded_clocks,
               "the coordinator's clock, with a commit wait for the clock uncertainty"}}),
      duration("clock_uncertainty", &Parameters::clock_uncertainty,
               "timestamps: bounded_clocks: assumed maximum clock error in either direction; 4ms "
               "by default"),
      integer(
          "versions", &Parameters::versions,
          "committed versions kept per key (MVCC); a transaction that needs an older one aborts")
          .between(1, 1000),
      shards_parameter(&Parameters::shards),
      included(&Parameters::partitioning, partitioning_parameters()),
      period("timeout", &Parameters::timeout, "how long a node waits for another node"),
      duration("lock_ttl", &Parameters::lock_ttl,
               "age at which a lock counts as abandoned, so that other transactions may resolve it")
          .above(0ns),
      distribution("work", &Parameters::work, Unit::duration,
                   "CPU time per transaction on its coordinator"),
      group_durability_choice(&Parameters::durability,
                              "what locks, decisions and reserved timestamps must survive"),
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
         "has no effect with a timestamp oracle (remove it, or set timestamps: bounded_clocks)"});
  }
  if (parameters.timestamps == Timestamps::oracle && service.nodes.size() > 1) {
    out.notes.push_back(fmt::format(
        "{}/0 is also the timestamp oracle: no transaction starts while it is down", service.name));
  }
  if (parameters.lock_ttl < parameters.timeout) {
    out.notes.push_back(
        "lock_ttl is shorter than timeout, so locks of live transactions may be rolled back");
  }
}

const Figures& Percolator::figures() {
  static const Figures all(
      {&transaction_committed, &transaction_aborted, &read_waited, &snapshot_too_old,
       &lock_rolled_back, &lock_rolled_forward},
      {{"abort_ratio",
        {&transaction_aborted},
        {&transaction_aborted, &transaction_committed},
        MetricStyle{.unit = Unit::fraction, .chart = "Aborted transactions"}}});
  return all;
}

}  // namespace faultline::percolator
