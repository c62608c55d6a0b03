// The parameters of stream_processor. See parameters.cpp for meanings and ranges.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "models/streaming/job/job_node.hpp"

namespace faultline::stream_processor {

enum class Guarantee : std::uint8_t { exactly_once, at_least_once };

/// Deliberate bugs, which the checks must catch. Scenarios cannot set them.
enum class Flaw : std::uint8_t {
  none,
  commit_at_barrier,   ///< the sink does not wait for the checkpoint to complete
  forget_windows,      ///< a checkpoint has offsets, but no state
  barrier_skips_ahead  ///< the barrier overtakes the records in a buffer
};

struct Stage {
  std::string name;
  Distribution work;
};

struct Parameters : streaming::JobSettings {
  Parameters() { heartbeat_timeout = std::chrono::seconds(50); }

  std::optional<std::string> stages;
  Distribution sink_wait = Distribution::constant(0);
  std::uint32_t buffer = 1000;
  Duration window{0};
  Distribution event_delay = Distribution::constant(0);
  Duration out_of_orderness = std::chrono::seconds(1);
  Duration watermark_interval = std::chrono::milliseconds(200);
  Duration idle_timeout{0};
  Guarantee guarantee = Guarantee::exactly_once;
  Duration checkpoint_interval = std::chrono::seconds(10);
  Duration checkpoint_pause = std::chrono::milliseconds(10);
  Duration restart_delay = std::chrono::seconds(1);

  std::vector<Stage> operators;  ///< from settle(): `stages`, then the one that does `work`
  Flaw flaw = Flaw::none;

  bool has_windows() const { return window > Duration::zero(); }
};

}  // namespace faultline::stream_processor
