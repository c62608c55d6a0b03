// Who is registered, and for how long: a lease runs out unless its holder is heard again (Gray and
// Cheriton, "Leases: an efficient fault-tolerant mechanism for distributed file cache consistency",
// SOSP 1989).
//
// *Self-preservation*. One who is silent is probably dead. If many fall silent at once, it is
// probably the registry that hears nothing, and to strike them all off would make an outage of a
// cut that has hurt nobody yet. So leases end only while enough of their holders are heard. Who is
// overdue by half a heartbeat counts as silent: that is known before the first of their leases
// ends. And when enough are heard again, the others have as long to be heard, too.
//
// Knows no Context: the registry tells it what happens, and asks it.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/core/time.hpp"

namespace faultline::service_discovery {

class Leases {
 public:
  struct Settings {
    Duration heartbeat;
    Duration lease;
    std::optional<double> self_preservation{};  ///< the share that has to be heard
  };

  Leases(std::size_t instances, const Settings& settings)
      : settings_(settings), heard_(instances) {}

  /// `instance` was heard at `at`. Whether it is new.
  bool renew(std::uint32_t instance, Time at) {
    std::optional<Time>& heard = heard_[instance];
    const bool is_new = !heard;
    if (is_new || *heard < at) heard = at;
    return is_new;
  }
  /// It leaves. Whether it was there.
  bool end(std::uint32_t instance) {
    const bool was_there = heard_[instance].has_value();
    heard_[instance].reset();
    return was_there;
  }

  /// Ends the leases that have run out, unless too many are silent. Whose they were.
  std::vector<std::uint32_t> expire(Time now) {
    std::vector<std::uint32_t> due;
    std::size_t registered = 0;
    silent_ = 0;
    for (std::uint32_t instance = 0; instance < heard_.size(); ++instance) {
      if (!heard_[instance]) continue;
      const Duration silence = now - *heard_[instance];
      ++registered;
      if (silence > overdue()) ++silent_;
      if (silence >= settings_.lease) due.push_back(instance);
    }
    const auto heard = static_cast<double>(registered - silent_);
    const double enough = settings_.self_preservation.value_or(0) * static_cast<double>(registered);
    if (heard < enough) in_doubt_until_ = now + overdue();
    suspended_ = !due.empty() && now < in_doubt_until_;
    if (suspended_) return {};
    for (const std::uint32_t instance : due) heard_[instance].reset();
    return due;
  }
  /// Whether somebody's lease goes on only because too many are silent, or just were; and how many
  /// these are.
  bool suspended() const { return suspended_; }
  std::size_t silent() const { return silent_; }

  std::size_t size() const { return heard_.size(); }
  /// When it was heard last; nothing if it is not registered.
  std::optional<Time> heard(std::uint32_t instance) const { return heard_[instance]; }

 private:
  Duration overdue() const { return settings_.heartbeat * 3 / 2; }

  Settings settings_;
  std::vector<std::optional<Time>> heard_;  ///< by instance
  std::size_t silent_ = 0;
  Time in_doubt_until_{};
  bool suspended_ = false;
};

}  // namespace faultline::service_discovery
