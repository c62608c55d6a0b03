// Presets of real systems: a model plus that system's documented defaults.
// docs/reference/services/systems.md describes the file format.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/components/rpc/client_policy.hpp"
#include "sim/components/transport/tcp_settings.hpp"
#include "sim/scenario/json/json.hpp"

namespace faultline {

/// A value for one parameter of the model, used unless the scenario sets that parameter.
struct PresetDefault {
  std::string parameter;
  /// As in a scenario; or {"per_region": N}, which is N in each region, capped by its node count.
  Json value;
  std::string basis;  ///< the real system's setting that the value stands for
  /// Conditions that must all hold: other parameters, and the values that they must have.
  Json when;
  /// Durations of the same preset. If the scenario overrides one, this one keeps its ratio to it.
  std::vector<std::string> scales_with;
  /// It keeps its difference to that duration instead.
  bool keeps_offset = false;
  /// It shrinks with that duration, but does not grow.
  bool is_maximum = false;
  /// Keys that replace this one if the scenario sets any.
  std::vector<std::string> unless;
  /// What answers take for granted while the parameter has this value, with {} for the service.
  std::string assumes;
  std::string silence_assumes;  ///< It is a noun phrase for a silent leader's failover.
  /// Null, or the value on instance types of the service "managed": their memory over
  /// "bytes_each", up to "max".
  Json by_memory;
};

/// The defaults of a store with "shards".
struct PresetSharding {
  std::size_t shards = 0;  ///< 0: it is no cluster unless the scenario says so
  std::size_t nodes = 3;
  std::size_t shards_per_host = 1;
  std::vector<PresetDefault> router;
  std::vector<PresetDefault> migration{};  ///< The router gets these if keys migrate.
  std::uint64_t bytes_per_shard = 0;       ///< A cluster that is resharded starts with this much.
};

struct Preset {
  std::string name;
  std::string summary;
  std::string model;
  std::vector<std::string> sources;
  std::vector<PresetDefault> defaults;
  PresetSharding sharding;
  Json variants;      ///< common configurations by their real names, each an object of overrides
  Json cap_variants;  ///< those that `faultline cap` compares, by short names
  Json real_names;    ///< the real system's settings, each with what it stands for
  Json wording;       ///< its own texts for the model's causes, by their IDs
  std::size_t nodes = 0;   ///< on hosts of its own; 0: one in each zone
  std::string one_region;  ///< if not empty, why its nodes are all in one region
  std::optional<ClientPolicy> driver;
  TcpSettings tcp;
  std::string tcp_timeout_parameter;  ///< if not empty, its value is the timeout
  std::string tcp_basis;
  std::vector<std::string> not_modelled;
  /// What the system is with nodes in several regions, if that takes another model; else null.
  std::shared_ptr<const Preset> across_regions;
};

/// Returns all built-in presets, sorted by name.
const std::vector<Preset>& presets();
std::vector<std::string> preset_names();
/// Null if there is no such preset.
const Preset* find_preset(std::string_view name);
/// Whether there is such a preset, and its nodes are all in one region.
inline bool is_regional(std::string_view name) {
  const Preset* const preset = find_preset(name);
  return preset != nullptr && !preset->one_region.empty();
}

}  // namespace faultline
