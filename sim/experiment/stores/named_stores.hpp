// What the name of a replicated store or broker stands for, with or without a configuration.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace faultline {

struct ClusterShape {
  std::vector<std::string> regions;  ///< none: three zones of one region
  std::optional<std::size_t> nodes;
};

/// Only producers test a broker, which counts as consistent if it keeps what it has acknowledged.
inline bool is_broker(const Model& model) { return implements(model, "broker"); }

/// The presets, then the models, without brokers.
std::vector<std::string> store_names(const Registry& registry);

/// "mongodb:w:1" and the like, without the default. None for a model.
std::vector<std::string> variants_of(const std::string& name, const ClusterShape& shape);

/// The settings that "NAME:cp" or "NAME:ALL" stand for, by what follows the colon.
Json configurations_of(const std::string& name, const ClusterShape& shape,
                       const Registry& registry);

/// A workload that sends the service `target` the requests that its model serves.
Json direct_clients(const std::string& target, const Model& model, const void* parameters,
                    bool spans_regions);

/// A scenario with only the service "db" and the workload "clients". Throws BadInput.
Json named_store(const std::string& name, const ClusterShape& shape, const Registry& registry);

}  // namespace faultline
