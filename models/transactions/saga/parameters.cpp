#include "models/transactions/saga/saga.hpp"
#include "sim/core/period.hpp"

namespace faultline::saga {

using namespace std::chrono_literals;

Saga::Saga(Context& context, const Parameters& parameters, Durable& durable)
    : ModelNode(context),
      parameters_(parameters),
      durable_(durable),
      write_back_(context, durable, parameters.durability),
      shards_(context.nodes(), parameters.partitioning),
      numbers_(context.self()) {}

const ParameterTable<Parameters>& Saga::parameters() {
  static const ParameterTable<Parameters> table{
      choice("style", &Parameters::style, "who has services carry out their steps",
             {{"orchestrated", Style::orchestrated, "the node that the client asks, by its log"},
              {"choreographed", Style::choreographed,
               "each service tells the next, by an outbox that commits with its step"},
              {"try_confirm_cancel", Style::try_confirm_cancel,
               "orchestrated, and a step only reserves until all are done"}}),
      choice("recovery", &Parameters::recovery, "what becomes of a saga if a service is silent",
             {{"forward", Recovery::forward, "it is asked until it answers"},
              {"backward", Recovery::backward,
               "after `timeout` the saga is given up, and what was done is compensated"}}),
      included(&Parameters::partitioning, partitioning_parameters()),
      number("refusals", &Parameters::refusals, Unit::fraction,
             "share of steps that a service refuses for reasons of its business"),
      period("timeout", &Parameters::timeout, "for how long one node waits for another"),
      integer(
          "most_open", &Parameters::most_open,
          "sagas that a node sees to at once, those of services that are down included; as long "
          "as there are so many, it refuses more (overloaded)")
          .between(1, 1e9),
      distribution("work", &Parameters::work, Unit::duration,
                   "CPU time of a transaction at the node that is asked"),
      group_durability_choice(&Parameters::durability,
                              "what steps and logs have to survive before anybody hears of them"),
  };
  return table;
}

void Saga::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  if (parameters.style == Style::choreographed && parameters.recovery == Recovery::backward) {
    out.problems.push_back({"recovery",
                            "in a choreography nobody sees that a service is silent but the one "
                            "before it, who cannot give up (forward, or style: orchestrated)"});
  }
  settle_partitioning(parameters.partitioning, service, service.nodes.size(), out);
  if (service.nodes.size() == 1) {
    out.notes.push_back("one node has all keys: every transaction is a local one");
  }
}

const Figures& Saga::figures() {
  static const Figures all(
      {&saga_completed, &saga_failed, &step_done, &step_compensated, &step_exposed},
      {{"compensated_ratio", {&saga_failed}, {&saga_failed, &saga_completed}}});
  return all;
}

}  // namespace faultline::saga
