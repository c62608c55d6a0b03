#include "tools/faultline/summaries/load_summary.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/experiment/findings/diagnosis_findings.hpp"
#include "sim/experiment/findings/diagnosis_view.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/findings/service_metrics.hpp"
#include "sim/scenario/schema/builtin_metrics.hpp"
#include "sim/summary/wording.hpp"

#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

using wording::whole_percent;

std::string rate_text(double rate) {
  return rate > 0 && rate < 10 ? fmt::format("{:.2g}", rate) : terminal::count(rate);
}

std::string load_cell(const Json& value, Unit unit) {
  if (!value.is_number()) return "-";
  if (unit == Unit::duration) return terminal::milliseconds(value.get<double>());
  return unit == Unit::fraction ? whole_percent(value.get<double>())
                                : rate_text(value.get<double>());
}

/// A resource without a capacity, such as a lock, has no utilisation.
std::string use_text(const Json& resource) {
  if (resource["capacity"] > 0) return whole_percent(resource["utilisation"].get<double>());
  if (resource["waiting"] >= 0.05) {
    return wording::rounded(resource["waiting"].get<double>(), 2) + " waiting";
  }
  return resource["refused"] > 0 ? terminal::count(resource["refused"].get<double>()) + " refused"
                                 : "-";
}

class LoadTable {
 public:
  LoadTable(const Json& result, bool verbose)
      : result_(result),
        verbose_(verbose),
        episode_(limited_episode(result, "all")),
        limit_(episode_ != nullptr ? episode_->at("limit") : steady_bottleneck(result, "all")),
        phase_(episode_ != nullptr ? phase_of_episode(result, *episode_)
                                   : bottleneck_phase(result)),
        resources_(member_at(result, {"resources", phase_})),
        table_(std::vector<std::string>{phase_ == "all" ? "load" : "load, " + phase_}) {
    for (const Json& resource : resources_) {
      const auto noun = resource["noun"].get<std::string>();
      if (!is_service(resource) || std::ranges::count(nouns_, noun) > 0) continue;
      // Beside a limit, a resource that is nearly idle is not worth a column.
      const bool idle = resource["utilisation"] < 0.05 && resource["waiting"] < 0.05 &&
                        resource["refused"] == 0 && resource["noun"] != member_at(limit_, {"noun"});
      if (verbose || limit_.is_null() || !idle) nouns_.push_back(noun);
    }
    for (const BuiltinMetric& metric : metrics_) table_.add_column(metric.heading);
    for (const std::string& noun : nouns_) table_.add_column(noun);
  }

  std::string text() {
    for (const auto& [name, service] : result_["services"].items()) {
      if (verbose_ || !service.contains("embedded") || member_at(limit_, {"of"}) == name)
        add_service(name, service);
    }
    add_remainder();
    if (!verbose_) table_.drop_columns_of({"", "-", "0 %", "<1 %", "0.00 ms"}, 3);
    return table_.text() + episode_note() + also_saturated() + notes_ + "\n";
  }

 private:
  bool is_service(const Json& resource) const {
    return resource["resource"] != "link" &&
           result_["services"].contains(resource["of"].get<std::string>());
  }

  /// Whether the means of the phase hide how the limit was used in its episode.
  bool hides_limit() const {
    if (episode_ == nullptr) return false;
    return std::ranges::none_of(resources_, [&](const Json& each) {
      return is_same_resource(each, limit_) && use_text(each) == use_text(limit_);
    });
  }

  /// The limit, else the busiest of the resources of a service with that noun; null if it has none.
  const Json* resource_of(const std::string& service, const std::string& noun) const {
    const auto matches = [&](const Json& each) {
      return member_at(each, {"of"}) == service && member_at(each, {"noun"}) == noun;
    };
    if (episode_ != nullptr && matches(limit_)) return &limit_;
    for (const Json& each : resources_) {
      if (matches(each)) return &each;
    }
    return nullptr;
  }

  void add_service(const std::string& name, const Json& service) {
    const Json& values = service["phases"][phase_];
    const bool traced = !service.contains("parts") || values["service_time"].is_number();
    if (const auto names = untraced_upstreams(result_, name); traced && !names.empty()) {
      notes_ += terminal::paragraph(
          fmt::format("the time in {} includes any wait for {}", name, wording::listed(names)));
    }
    if (service.contains("slow_fsync") && values["disk_utilisation"] >= 0.1) {
      notes_ += terminal::paragraph(fmt::format(
          "with its fsyncs, the disk of {} is {} busy; batched fsyncs do not limit throughput",
          name, whole_percent(values["disk_utilisation"].get<double>())));
    }
    std::vector<std::string> row{"  " + name};
    for (const BuiltinMetric& metric : metrics_) {
      const bool known = traced || metric.path != "latency_share";
      row.push_back(known ? load_cell(values[metric.path], metric.unit) : "-");
    }
    std::vector<std::size_t> marked;
    for (const std::string& noun : nouns_) {
      const Json* resource = resource_of(name, noun);
      row.push_back(resource == nullptr ? "-" : use_text(*resource));
      if (resource == &limit_ && hides_limit()) row.back().insert(0, "*");
      if (resource == &limit_ || (resource != nullptr && resource->at("saturated") == true)) {
        marked.push_back(row.size() - 1);
      }
    }
    table_.add(std::move(row));
    for (const std::size_t column : marked) table_.tint(column, terminal::Tone::bad);
  }

  /// The share of latency that was spent between services: on the network, and in the callers'
  /// queues. Shares add up only where all are of the same operations.
  void add_remainder() {
    double remainder = 1;
    for (const Json& service : result_["services"]) {
      const Json& share = service["phases"][phase_]["latency_share"];
      if (share.is_number()) remainder -= share.get<double>();
    }
    if (result_["workloads"].size() != 1 || remainder == 1) return;
    std::vector<std::string> places;
    for (const Json& each : resources_) {
      // An application waits for its pool before it calls, so that time is in its own row.
      if (each["resource"] == "connection_pool") continue;
      const auto noun = each["noun"].get<std::string>();
      const bool waited_for =
          each["waiting"] >= 0.1 || (episode_ != nullptr && is_same_resource(each, limit_));
      if (each["to"].is_string() && waited_for && std::ranges::count(places, noun) == 0) {
        places.push_back(noun);
      }
    }
    std::vector<std::string> row{places.empty()
                                     ? "  network, clients"
                                     : fmt::format("  {}, network", fmt::join(places, ", "))};
    for (const BuiltinMetric& metric : metrics_) {
      row.push_back(metric.path == "latency_share" ? whole_percent(std::max(remainder, 0.0)) : "");
    }
    table_.add(std::move(row), terminal::Tone::dim);
  }

  std::string episode_note() const {
    if (!hides_limit()) return "";
    return terminal::paragraph(
        fmt::format("{}from {} s to {} s; the other numbers are means over {}",
                    is_service(limit_) ? "* " : limit_text(limit_) + " ",
                    wording::rounded(number_at(*episode_, {"from"})),
                    wording::rounded(number_at(*episode_, {"to"})),
                    phase_ == "all" ? "the whole run" : "the phase"));
  }

  /// The findings name the limit; here are the others that are saturated.
  std::string also_saturated() const {
    constexpr std::size_t max_others = 4;
    std::vector<std::string> others;
    for (const Json& each : resources_) {
      if (each["saturated"] == false || is_same_resource(each, limit_)) continue;
      const bool on_its_hosts =
          each["resource"] == member_at(limit_, {"resource"}) &&
          std::ranges::count(each["shared_with"], member_at(limit_, {"of"})) > 0;
      if (!on_its_hosts) others.push_back(limit_text(each));
    }
    if (others.empty()) return "";
    if (others.size() > max_others) {
      const std::size_t more = others.size() - max_others;
      others.resize(max_others);
      others.push_back(fmt::format("and {} more", more));
    }
    others.front().insert(0, limit_.is_null() ? "saturated: " : "also saturated: ");
    return terminal::filled(others, "; ");
  }

  const Json& result_;
  bool verbose_;
  const Json* episode_;  ///< the worst that has a limit
  const Json& limit_;    ///< null if none was diagnosed
  std::string phase_;
  const Json& resources_;
  std::vector<BuiltinMetric> metrics_ = metrics_of_view("load");
  std::vector<std::string> nouns_;  ///< a column for each, the busiest first
  terminal::Table table_;
  std::string notes_;
};

}  // namespace

std::string load_summary(const Json& result, bool verbose) {
  return LoadTable(result, verbose).text();
}

}  // namespace faultline
