// What a node has had to do lately, from counters that only grow.
#pragma once

#include <algorithm>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "models/serving/autoscaler/resource_use.hpp"
#include "sim/model/node.hpp"

namespace faultline::autoscaler {

class Meter {
 public:
  struct Rates {
    double busy_cores = 0;  ///< in the mean
    int cores = 1;          ///< that it has
    double requests = 0;    ///< a second
    /// Of the busiest of the resources that were read; none if none has a capacity.
    std::optional<double> utilisation{};
  };

  /// `window`: over how long rates are taken, if the node has been there for so long.
  explicit Meter(Duration window) : window_(window) {}

  void read(Time at, const Load& load, std::vector<ResourceTotals> resources = {}) {
    if (!readings_.empty() && readings_.back().load.cores != load.cores) readings_.clear();
    readings_.push_back({at, load, std::move(resources)});
    while (readings_.size() > 2 && begins_too_early()) readings_.pop_front();
    measured_ = measured_ || readings_.size() > 1;
  }
  /// It did not answer: when it does again, it may have been away.
  void miss() { readings_.clear(); }
  void reset() {
    readings_.clear();
    measured_ = false;
  }

  /// None unless it has answered twice in a row.
  std::optional<Rates> rates() const {
    if (readings_.size() < 2) return std::nullopt;
    const Reading& first = readings_.front();
    const Reading& last = readings_.back();
    const double span = seconds(last.at - first.at);
    return Rates{seconds(last.load.busy - first.load.busy) / span, last.load.cores,
                 static_cast<double>(last.load.requests - first.load.requests) / span,
                 utilisation(first, last)};
  }
  /// Whether it never had any.
  bool is_new() const { return !measured_; }
  /// Whether it has yet to answer. A node that has answered takes load, even before it has rates.
  bool is_starting() const { return is_new() && readings_.empty(); }

 private:
  struct Reading {
    Time at;
    Load load;
    std::vector<ResourceTotals> resources;
  };
  static std::optional<double> utilisation(const Reading& first, const Reading& last) {
    std::optional<double> highest;
    if (first.resources.size() != last.resources.size()) return highest;
    for (std::size_t i = 0; i < last.resources.size(); ++i) {
      const double capacity = last.resources[i].capacity - first.resources[i].capacity;
      const double in_use = last.resources[i].in_use - first.resources[i].in_use;
      if (capacity > 0) highest = std::max(highest.value_or(0), in_use / capacity);
    }
    return highest;
  }
  /// Whether the second reading is as near to a window ago as the first. (They come when they come,
  /// some a little early.)
  bool begins_too_early() const {
    const Time now = readings_.back().at;
    return (now - readings_[0].at) + (now - readings_[1].at) >= 2 * window_;
  }

  Duration window_;
  std::deque<Reading> readings_;
  bool measured_ = false;
};

}  // namespace faultline::autoscaler
