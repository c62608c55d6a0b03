// How a search index runs at a smaller scale.
#pragma once

#include "models/stores/search_index/costs.hpp"
#include "models/stores/search_index/search_index.hpp"
#include "sim/scenario/billing.hpp"
#include "sim/scenario/rules.hpp"

namespace faultline::search_index {

/// Every search goes to every shard, so the cluster keeps its nodes and its documents.
class Rules final : public ScenarioRules {
 public:
  void declare_scaling(const ScalingContext&, const ServiceSettings& service,
                       Scaling& out) const override {
    if (service.model->name() != SearchIndex::name) return;
    out.fixed_metrics = {"segments", "index_size", "unassigned_shards"};
    out.caveats.emplace_back("new segments are smaller than at full size, and so are merges");
  }

  void declare_billing(const ServiceSettings& service, Billing& out) const override {
    if (service.model->name() != SearchIndex::name) return;
    const auto& parameters = *static_cast<const Parameters*>(service.parameters.get());
    out.growth_metric = "storage_growth";
    out.stored_bytes = static_cast<double>(parameters.documents) *
                       static_cast<double>(stored_size(parameters, parameters.document_size)) *
                       (1 + parameters.replicas.value_or(0));
  }
};

}  // namespace faultline::search_index
