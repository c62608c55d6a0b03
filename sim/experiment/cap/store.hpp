// A store to be partitioned: a preset or a model by itself, or one service of a design.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/experiment/stores/named_stores.hpp"
#include "sim/scenario/json/document.hpp"
#include "sim/scenario/scenario.hpp"

namespace faultline::cap {

/// A region, a zone, or a host if the store has only one zone.
struct StoreSite {
  std::string place;
  std::string label;                 ///< fits into the name of a workload
  std::vector<std::size_t> nodes{};  ///< These nodes of the store are at the site.
};

struct TestedStore {
  std::string name;
  std::string service;
  bool of_design = false;
  std::vector<StoreSite> sites{};
  bool clients_at_sites = true;  ///< false if sites are hosts
  bool spans_regions = false;
  std::int64_t min_keys = 1;  ///< The routers need this many keys to divide.
  Json base{};          ///< a scenario without faults, with a copy of each workload for each site
  Scenario scenario{};  ///< This is `base` after reading.
  std::vector<std::size_t> site_of_workload{};
  /// The same store with direct clients at every site. It is null if these are direct already.
  std::shared_ptr<const TestedStore> by_itself{};

  std::uint32_t position() const;
};

/// The named store, on a network that provokes anomalies. Throws BadInput.
Document design_for(const std::string& name, const ClusterShape& shape, const Registry& registry);

/// The store in each other named configuration that its cluster allows, under that name.
std::vector<TestedStore> reconfigured(const TestedStore& store, const Registry& registry);

/// One service of a scenario as it is, without cap's clients. `scenario` was read from `written`.
TestedStore store_in(const Json& written, const Scenario& scenario, const ServiceSettings& service);

/// The replicated stores that its clients use. `of_design`: a user has written it, and paths in it
/// are relative to `folder`. Throws BadInput, also if there is none.
std::vector<TestedStore> stores_in(const Document& design, bool of_design, const Registry& registry,
                                   const std::string& folder);

/// Whether what a design has at this JSON pointer is replaced or left out.
bool is_derived(const std::string& pointer);

/// Reads a scenario that was derived for the store `name`. Throws BadInput, without lines.
Scenario read_derived(const Json& scenario, const std::string& name, const Registry& registry);

}  // namespace faultline::cap
