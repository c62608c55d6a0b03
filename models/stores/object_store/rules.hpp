// What a scenario may ask of an object store.
#pragma once

#include "models/stores/object_store/object_store.hpp"
#include "sim/scenario/rules.hpp"

namespace faultline::object_store {

class Rules final : public ScenarioRules {
 public:
  void after_settle(ScenarioDraft& draft, ServiceSettings& service) const override {
    if (service.model->name() != ObjectStore::name || service.copies == 1) return;
    draft.refuse(service, "copies",
                 R"(an object store spreads its data over its nodes by itself (remove "copies"; )"
                 R"("replicas" is the number of copies of each chunk))");
  }

  void declare_scaling(const ScalingContext& context, const ServiceSettings& service,
                       Scaling& out) const override {
    if (service.model->name() != ObjectStore::name) return;
    out.nodes = true;
    const auto& parameters = *static_cast<const Parameters*>(service.parameters.get());
    // The smaller run must derive the same code, which may depend on the number of nodes.
    out.min_nodes = parameters.code.width();
    if (parameters.objects) out.factors.emplace_back("objects", context.scale);
    out.fixed_metrics = {"durability_nines", "copysets"};
    out.caveats.emplace_back(
        "the loss of a node affects a larger share of the chunks than at full size, and copysets "
        "counts those of the smaller cluster");
  }
};

}  // namespace faultline::object_store
