// How a time-series database runs at a smaller scale.
#pragma once

#include "models/stores/time_series/time_series.hpp"
#include "sim/scenario/billing.hpp"
#include "sim/scenario/rules.hpp"

namespace faultline::time_series {

/// Every query goes to every shard, so the service keeps its nodes and its series.
class Rules final : public ScenarioRules {
 public:
  void declare_scaling(const ScalingContext&, const ServiceSettings& service,
                       Scaling& out) const override {
    if (service.model->name() != TimeSeries::name) return;
    out.fixed_metrics = {"head_series", "head_memory", "disk_size", "head_compactions",
                         "oom_kills"};
  }

  void declare_billing(const ServiceSettings& service, Billing& out) const override {
    if (service.model->name() != TimeSeries::name) return;
    out.growth_metric = "storage_growth";
    out.retention = static_cast<const Parameters*>(service.parameters.get())->retention;
  }
};

}  // namespace faultline::time_series
