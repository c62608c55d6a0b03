// Parameters that list regions, zones or nodes, such as non_voting.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/model/context.hpp"

namespace faultline::replication {

/// The items of a list with commas between them.
std::vector<std::string> places_in(std::string_view list);

/// What a model's parameters need to read such a list; see place_rules.hpp.
struct PlaceNames {
  std::string service_name;
  std::vector<std::string> zone_names;  ///< These are all zones of the topology.

  /// Whether `list` names the node, its zone or its region.
  bool lists(const std::optional<std::string>& list, const ServiceView& service,
             std::size_t number) const;
};

}  // namespace faultline::replication
