// The load on each service and its resources.
#include <fmt/ranges.h>

#include "sim/findings/page_parts.hpp"
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

Cell load_cell(double value, Unit unit) {
  return range_cell(value, std::string(name_of(unit)),
                    unit == Unit::duration   ? wording::duration
                    : unit == Unit::fraction ? wording::whole_percent
                                             : wording::number);
}

/// A resource without a capacity, such as a lock, has no utilisation.
Cell use_cell(const Limit& resource) {
  if (resource.capacity > 0) return load_cell(resource.utilisation, Unit::fraction);
  if (resource.waiting >= 0.05) return {wording::rounded(resource.waiting, 2) + " waiting"};
  return {resource.refused > 0 ? wording::number(resource.refused) + " refused" : ""};
}

class LoadTable {
 public:
  explicit LoadTable(const Summary& run) : run_(run) {
    for (const Limit& each : resources_) {
      if (!is_service(each) || std::ranges::contains(nouns_, each.noun)) continue;
      nouns_.push_back(each.noun);
    }
    for (const BuiltinMetric& metric : metrics_) table_.columns.push_back(metric.heading);
    for (const std::string& noun : nouns_) table_.columns.push_back(noun);
  }

  Table table() {
    for (const Service& each : run_.services) {
      add_service(each);
    }
    add_remainder();
    table_.notes.insert(table_.notes.begin(), {episode_note(), also_saturated()});
    std::erase(table_.notes, "");
    return table_;
  }

 private:
  bool is_service(const Limit& resource) const { return run_.services.contains(resource.owner()); }

  /// Whether the means of the phase hide how the limit was used in its episode.
  bool hides_limit() const {
    return episode_ != nullptr && std::ranges::none_of(resources_, [&](const Limit& each) {
             return each.is_same(limit_) && use_cell(each).text == use_cell(limit_).text;
           });
  }

  /// The limit, else the busiest of the resources of a service with that noun; null if it has none.
  const Limit* resource_of(const std::string& service, const std::string& noun) const {
    const auto matches = [&](const Limit& each) { return each.of == service && each.noun == noun; };
    if (episode_ != nullptr && matches(limit_)) return &limit_;
    const auto found = std::ranges::find_if(resources_, matches);
    return found == resources_.end() ? nullptr : &*found;
  }

  void add_service(const Service& service) {
    const auto& values = service.phases[phase_].numbers;
    const bool traced = !service.parts || values("service_time").known();
    if (traced && !service.untraced.empty()) {
      table_.notes.push_back(fmt::format("the time in {} includes any wait for {}", service.name,
                                         wording::listed(service.untraced)));
    }
    if (service.slow_fsync && values("disk_utilisation") >= 0.1) {
      table_.notes.push_back(fmt::format(
          "with its fsyncs, the disk of {} is {} busy; batched fsyncs do not limit throughput",
          service.name, wording::whole_percent(values("disk_utilisation"))));
    }
    Row row{service.name};
    for (const BuiltinMetric& metric : metrics_)
      row.cells.push_back(traced || metric.path != "latency_share"
                              ? load_cell(values(metric.path), metric.unit)
                              : Cell{});
    for (const std::string& noun : nouns_) {
      const Limit* resource = resource_of(service.name, noun);
      Cell& cell = row.cells.emplace_back(resource == nullptr ? Cell{} : use_cell(*resource));
      if (resource == &limit_ && hides_limit()) cell.text.insert(0, "*");
      if (resource == &limit_ || (resource != nullptr && resource->saturated))
        cell.tone = Tone::bad;
    }
    table_.rows.push_back(std::move(row));
  }

  /// The share of latency that was spent between services: on the network, and in the callers'
  /// queues. Shares add up only where all are of the same operations.
  void add_remainder() {
    double remainder = 1;
    for (const Service& each : run_.services)
      remainder -= each.phases[phase_].numbers("latency_share").value_or(0);
    if (run_.workloads.size() != 1 || remainder == 1) return;
    std::vector<std::string> places;
    for (const Limit& each : resources_) {
      // An application waits for its pool before it calls, so that time is in its own row.
      if (each.resource == "connection_pool" || each.to.empty()) continue;
      const bool waited_for = each.waiting >= 0.1 || (episode_ != nullptr && each.is_same(limit_));
      if (waited_for && !std::ranges::contains(places, each.noun)) places.push_back(each.noun);
    }
    Row row{places.empty() ? "network, clients"
                           : fmt::format("{}, network", fmt::join(places, ", "))};
    for (const BuiltinMetric& metric : metrics_)
      row.cells.push_back(metric.path == "latency_share"
                              ? load_cell(std::max(remainder, 0.0), metric.unit)
                              : Cell{});
    row.cells.resize(table_.columns.size());
    table_.rows.push_back(std::move(row));
  }

  std::string episode_note() const {
    if (!hides_limit()) return "";
    return fmt::format("{}from {} s to {} s; the other numbers are means over {}",
                       is_service(limit_) ? "* " : limit_text(limit_) + " ",
                       wording::rounded(episode_->from), wording::rounded(episode_->to),
                       phase_ == "all" ? "the whole run" : "the phase");
  }

  /// The findings name the limit; here are the others that are saturated.
  std::string also_saturated() const {
    constexpr std::size_t max_others = 4;
    std::vector<std::string> others;
    for (const Limit& each : resources_) {
      const bool on_its_hosts =
          each.resource == limit_.resource && std::ranges::contains(each.shared_with, limit_.of);
      if (each.saturated && !each.is_same(limit_) && !on_its_hosts)
        others.push_back(limit_text(each));
    }
    if (others.empty()) return "";
    if (others.size() > max_others) {
      const std::size_t more = others.size() - max_others;
      others.resize(max_others);
      others.push_back(fmt::format("and {} more", more));
    }
    others.front().insert(0, limit_.of.empty() ? "saturated: " : "also saturated: ");
    return fmt::format("{}", fmt::join(others, "; "));
  }

  const Summary& run_;
  const Episode* episode_ = run_.limited_episode("all");
  Limit limit_ = run_.limit_in("all").value_or(Limit{});  ///< It is empty if none was diagnosed.
  std::string phase_ = run_.load_phase();
  const std::vector<Limit>& resources_ = run_.resources(phase_);
  std::vector<BuiltinMetric> metrics_ = metrics_of_view("load");
  std::vector<std::string> nouns_;  ///< a column for each, the busiest first
  Table table_{"load", phase_ == "all" ? "load" : "load, " + phase_};
};

}  // namespace

Table load_table(const Summary& run) { return LoadTable(run).table(); }

}  // namespace faultline::findings
