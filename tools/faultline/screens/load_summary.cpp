#include "tools/faultline/screens/load_summary.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/findings/clauses.hpp"
#include "sim/run/wording.hpp"
#include "sim/scenario/schema/builtin_metrics.hpp"

#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

using wording::whole_percent;

std::string rate_text(double rate) {
  return rate > 0 && rate < 10 ? fmt::format("{:.2g}", rate) : terminal::count(rate);
}

std::string load_cell(summary::Measured value, Unit unit) {
  if (!value.known()) return "-";
  if (unit == Unit::duration) return terminal::milliseconds(value);
  return unit == Unit::fraction ? whole_percent(value) : rate_text(value);
}

/// A resource without a capacity, such as a lock, has no utilisation.
std::string use_text(const summary::Limit& resource) {
  if (resource.capacity > 0) return whole_percent(resource.utilisation);
  if (resource.waiting >= 0.05) return wording::rounded(resource.waiting, 2) + " waiting";
  return resource.refused > 0 ? terminal::count(resource.refused) + " refused" : "-";
}

class LoadTable {
  using Limit = summary::Limit;

 public:
  LoadTable(const summary::Summary& run) : run_(run) {
    for (const Limit& each : resources_) {
      if (!is_service(each) || std::ranges::count(nouns_, each.noun) > 0) continue;
      // Beside a limit, a resource that is nearly idle is not worth a column.
      nouns_.push_back(each.noun);
    }
    for (const BuiltinMetric& metric : metrics_) table_.add_column(metric.heading);
    for (const std::string& noun : nouns_) table_.add_column(noun);
  }

  std::string text() {
    for (const summary::Service& each : run_.services) {
      add_service(each);
    }
    add_remainder();
    return table_.text() + episode_note() + also_saturated() + notes_ + "\n";
  }

 private:
  bool is_service(const Limit& resource) const { return run_.services.contains(resource.owner()); }

  /// Whether the means of the phase hide how the limit was used in its episode.
  bool hides_limit() const {
    return episode_ != nullptr && std::ranges::none_of(resources_, [&](const Limit& each) {
             return each.is_same(limit_) && use_text(each) == use_text(limit_);
           });
  }

  /// The limit, else the busiest of the resources of a service with that noun; null if it has none.
  const Limit* resource_of(const std::string& service, const std::string& noun) const {
    const auto matches = [&](const Limit& each) { return each.of == service && each.noun == noun; };
    if (episode_ != nullptr && matches(limit_)) return &limit_;
    const auto found = std::ranges::find_if(resources_, matches);
    return found == resources_.end() ? nullptr : &*found;
  }

  void add_service(const summary::Service& service) {
    const auto& values = service.phases[phase_].numbers;
    const bool traced = !service.parts || values("service_time").known();
    if (traced && !service.untraced.empty()) {
      notes_ += terminal::paragraph(fmt::format("the time in {} includes any wait for {}",
                                                service.name, wording::listed(service.untraced)));
    }
    if (service.slow_fsync && values("disk_utilisation") >= 0.1) {
      notes_ += terminal::paragraph(fmt::format(
          "with its fsyncs, the disk of {} is {} busy; batched fsyncs do not limit throughput",
          service.name, whole_percent(values("disk_utilisation"))));
    }
    std::vector<std::string> row{"  " + service.name};
    for (const BuiltinMetric& metric : metrics_)
      row.push_back(traced || metric.path != "latency_share"
                        ? load_cell(values(metric.path), metric.unit)
                        : "-");
    std::vector<std::size_t> marked;
    for (const std::string& noun : nouns_) {
      const Limit* resource = resource_of(service.name, noun);
      row.push_back(resource == nullptr ? "-" : use_text(*resource));
      if (resource == &limit_ && hides_limit()) row.back().insert(0, "*");
      if (resource == &limit_ || (resource != nullptr && resource->saturated))
        marked.push_back(row.size() - 1);
    }
    table_.add(std::move(row));
    for (const std::size_t column : marked) table_.tint(column, terminal::Tone::bad);
  }

  /// The share of latency that was spent between services: on the network, and in the callers'
  /// queues. Shares add up only where all are of the same operations.
  void add_remainder() {
    double remainder = 1;
    for (const summary::Service& each : run_.services)
      remainder -= each.phases[phase_].numbers("latency_share").value_or(0);
    if (run_.workloads.size() != 1 || remainder == 1) return;
    std::vector<std::string> places;
    for (const Limit& each : resources_) {
      // An application waits for its pool before it calls, so that time is in its own row.
      if (each.resource == "connection_pool" || each.to.empty()) continue;
      const bool waited_for = each.waiting >= 0.1 || (episode_ != nullptr && each.is_same(limit_));
      if (waited_for && std::ranges::count(places, each.noun) == 0) places.push_back(each.noun);
    }
    std::vector<std::string> row{places.empty()
                                     ? "  network, clients"
                                     : fmt::format("  {}, network", fmt::join(places, ", "))};
    for (const BuiltinMetric& metric : metrics_)
      row.push_back(metric.path == "latency_share" ? whole_percent(std::max(remainder, 0.0)) : "");
    table_.add(std::move(row), terminal::Tone::dim);
  }

  std::string episode_note() const {
    if (!hides_limit()) return "";
    return terminal::paragraph(
        fmt::format("{}from {} s to {} s; the other numbers are means over {}",
                    is_service(limit_) ? "* " : findings::limit_text(limit_) + " ",
                    wording::rounded(episode_->from), wording::rounded(episode_->to),
                    phase_ == "all" ? "the whole run" : "the phase"));
  }

  /// The findings name the limit; here are the others that are saturated.
  std::string also_saturated() const {
    constexpr std::size_t max_others = 4;
    std::vector<std::string> others;
    for (const Limit& each : resources_) {
      const bool on_its_hosts =
          each.resource == limit_.resource && std::ranges::count(each.shared_with, limit_.of) > 0;
      if (each.saturated && !each.is_same(limit_) && !on_its_hosts)
        others.push_back(findings::limit_text(each));
    }
    if (others.empty()) return "";
    if (others.size() > max_others) {
      const std::size_t more = others.size() - max_others;
      others.resize(max_others);
      others.push_back(fmt::format("and {} more", more));
    }
    others.front().insert(0, limit_.of.empty() ? "saturated: " : "also saturated: ");
    return terminal::filled(others, "; ");
  }

  const summary::Summary& run_;
  const summary::Episode* episode_ = run_.limited_episode("all");
  Limit limit_ = run_.limit_in("all").value_or(Limit{});  ///< of nobody, if none was diagnosed
  std::string phase_ = run_.load_phase();
  const std::vector<Limit>& resources_ = run_.resources(phase_);
  std::vector<BuiltinMetric> metrics_ = metrics_of_view("load");
  std::vector<std::string> nouns_;  ///< a column for each, the busiest first
  terminal::Table table_{std::vector<std::string>{phase_ == "all" ? "load" : "load, " + phase_}};
  std::string notes_;
};

}  // namespace

std::string load_summary(const summary::Summary& run) { return LoadTable(run).text(); }

}  // namespace faultline
