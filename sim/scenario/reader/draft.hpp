// What the rules of families (sim/scenario/rules.hpp) see of a reading.
#pragma once

#include "sim/scenario/reader/reading.hpp"
#include "sim/scenario/topology_draft.hpp"

namespace faultline {

class ReadingDraft final : public ScenarioDraft, public TopologyDraft {
 public:
  explicit ReadingDraft(Reading& reading) : reading_(reading) {}

  std::span<const ServiceSettings> services() const override { return reading_.scenario.services; }
  const Topology& topology() const override { return reading_.scenario.topology; }
  double core_share(HostId id) const override;
  double instance_memory(HostId id) const override;
  bool is_given(const ServiceSettings& service, std::string_view key) const override;
  bool has_problem(const ServiceSettings& service) const override;
  Claims claims(const ServiceSettings& service) const override;
  std::int64_t keys_asked_for(const ServiceSettings& service) const override;
  Bytes value_size_for(const ServiceSettings& service) const override;
  /// Whether a workload with tenants reaches it.
  bool serves_tenants(const ServiceSettings& service) const;
  void refuse(const ServiceSettings& service, std::string_view key, std::string message) override;

 private:
  Reading& reading_;
};

/// Returns the first key of a workload that has not been read yet, and the key after its last.
std::pair<Key, Key> key_range_of(const Json& workload);

}  // namespace faultline
