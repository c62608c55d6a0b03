// The metrics of a search index.
#pragma once

#include "models/stores/search_index/parameters.hpp"
#include "sim/model/monitor.hpp"

namespace faultline::search_index {

inline constexpr EventKind searches = counter_metric("searches");
inline constexpr EventKind merged_hits = samples_of("merged hits");
inline constexpr EventKind compared_vectors = samples_of("compared vectors");
/// These count at every replica.
inline constexpr EventKind refreshed_documents = samples_of("refreshed documents");
inline constexpr EventKind visibility_delay = samples_of("visibility delay", Unit::duration);
inline constexpr EventKind indexed_bytes = samples_of("indexed bytes", Unit::size);
inline constexpr EventKind refreshed_bytes = samples_of("refreshed bytes", Unit::size);
inline constexpr EventKind merged_bytes = samples_of("merged bytes", Unit::size);

const Figures& index_metrics();

class IndexMonitor final : public Monitor {
 public:
  using Monitor::Monitor;
  Gauges gauges() const override;
  MonitorReport finish() override;
  void search_rejected() { has_rejected_ = true; }

 private:
  bool has_rejected_ = false;
};

}  // namespace faultline::search_index
