#include "sim/scenario/settings/resilience_settings.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/core/lists.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/scenario/prices/pricing.hpp"
#include "sim/scenario/reader/reading.hpp"
#include "sim/scenario/schema/metric_names.hpp"

namespace faultline {
namespace {

const std::vector<std::string>& resilience_metrics() {
  static const std::vector<std::string> names{
      "resilience.nines", "resilience.availability", "resilience.downtime",
      "resilience.single_points_of_failure", "resilience.lost_writes"};
  return names;
}

bool is_about_resilience(const Json& expectation) {
  const auto metric = expectation.find("metric");
  if (metric == expectation.end() || !metric->is_string()) return false;
  const std::string name = in_lower_case(metric->get<std::string>());
  return name.starts_with(resilience_key) || name == "nines" || name == "downtime";
}

/// Throws BadValue.
double resilience_bound(const Json& value, const std::string& metric) {
  Unit unit = metric.ends_with("downtime") ? Unit::duration : Unit::none;
  if (metric.ends_with("availability")) unit = Unit::fraction;
  return parse_bound(as_typed(value), metric, unit);
}

void read_span_between(Reading& reading, ObjectReader& object, const char* key, Duration min,
                       Duration max) {
  const auto at = object.take(key);
  const auto span = at ? reading.span(*at) : std::nullopt;
  if (!span || (*span >= min && *span <= max)) return;
  reading.problem(at->pointer, *span < min ? "must be at least " + print_duration(min)
                                           : "must be at most " + print_duration(max));
}

void read_failure_rate(Reading& reading, const Located& at, bool has_factor) {
  if (*at.value == false) return;
  if (!reading.is_object(at, R"(a failure rate such as {"mtbf": "1y", "mttr": "1h"}, or false)")) {
    return;
  }
  ObjectReader object(reading, at);
  for (const char* key : {"mtbf", "mttr"}) {
    read_span_between(reading, object, key, std::chrono::seconds(1), Duration::max());
  }
  if (!has_factor) return;
  if (const auto factor = object.take("factor")) reading.number(*factor, Unit::fraction, 0.001, 1);
}

double mean_seconds(const Json& text) { return seconds(parse_duration(text.get<std::string>())); }

FailureRate overridden(FailureRate rate, const Json& given) {
  if (given == false) return {0, rate.mttr, false};
  if (given.contains("mttr")) rate.mttr = mean_seconds(given["mttr"]);
  if (given.contains("mtbf")) rate = {mean_seconds(given["mtbf"]), rate.mttr, false};
  return rate;
}

Expectation resilience_expectation(const Json& given) {
  Expectation expectation;
  expectation.metric = given["metric"].get<std::string>();
  expectation.text = expectation.metric;
  const char* separator = ": ";
  for (const std::string key : {"below", "above"}) {
    if (!given.contains(key)) continue;
    (key == "below" ? expectation.below : expectation.above) =
        resilience_bound(given[key], expectation.metric);
    expectation.text += std::exchange(separator, ", ") + key + " " + as_typed(given[key]);
  }
  return expectation;
}

}  // namespace

void read_resilience(Reading& reading, ObjectReader& root) {
  const auto at = root.take(resilience_key);
  if (!at || !reading.is_object(*at, R"(an object such as {"zone": {"mtbf": "2y"}})")) return;
  ObjectReader object(reading, *at);
  for (const FailureKindInfo& kind : failure_kinds) {
    if (const auto rate = object.take(kind.key)) {
      read_failure_rate(reading, *rate, std::string_view(kind.key) == "slow");
    }
  }
  read_span_between(reading, object, "for", std::chrono::seconds(1), std::chrono::hours(24));
  const auto services = object.take("services");
  if (!services || !reading.is_object(*services, "an object with a failure rate by service"))
    return;
  ObjectReader by_name(reading, *services);
  for (const ServiceSettings& service : reading.scenario.services) {
    if (const auto rate = by_name.take(service.name)) read_failure_rate(reading, *rate, false);
  }
}

bool read_resilience_expectation(Reading& reading, const Located& at) {
  if (!is_about_resilience(*at.value)) return false;
  ObjectReader object(reading, at);
  object.take("metric");
  const auto metric = (*at.value)["metric"].get<std::string>();
  const bool known = std::ranges::contains(resilience_metrics(), metric);
  if (!known) {
    reading.note_spelling(object.at("metric"), metric, resilience_metrics());
    const std::string meant = !metric.contains('.') ? "resilience." + metric : metric;
    reading.problem(object.at("metric"),
                    fmt::format("unknown metric {} ({})", describe(metric),
                                std::ranges::contains(resilience_metrics(), meant)
                                    ? fmt::format("did you mean \"{}\"?", meant)
                                    : reading.hint(meant, resilience_metrics())));
  }
  for (const char* key : {"of", "phase"}) {
    if (!object.take(key)) continue;
    reading.problem(
        object.at(key),
        fmt::format("{} is a metric of the whole design over a year (remove \"{}\")", metric, key));
  }
  const auto read_bound = [&](const char* key) {
    std::optional<double> bound;
    if (const auto value = object.take(key); value && known) {
      reading.attempt(value->pointer, [&] { bound = resilience_bound(*value->value, metric); });
    }
    return bound;
  };
  const auto below = read_bound("below");
  const auto above = read_bound("above");
  if (!object.has("below") && !object.has("above")) {
    reading.problem(at.pointer, R"(a metric needs a bound (set "below" or "above"))");
  } else if (below && above && *below <= *above) {
    reading.problem(object.at("below"),
                    R"(no value can meet both bounds ("below" must be greater than "above"))");
  }
  return true;
}

ResilienceSettings resilience_settings_of(const Scenario& scenario) {
  ResilienceSettings settings;
  const Json none = Json::object();
  const Json given = scenario.as_run.value(resilience_key, none);
  for (std::size_t i = 0; i < failure_kinds.size(); ++i) {
    const FailureKindInfo& kind = failure_kinds[i];
    settings.rates[i] =
        overridden({mean_seconds(kind.mtbf), mean_seconds(kind.mttr)}, given.value(kind.key, none));
  }
  const Json services = given.value("services", none);
  for (const auto& [name, rate] : services.items()) {
    settings.services[name] = overridden(settings.rate(FailureKind::crash), rate);
  }
  if (const Json slow = given.value("slow", none); slow.contains("factor")) {
    settings.slow_factor = parse_quantity(as_typed(slow["factor"]), Unit::fraction);
  }
  if (given.contains("for")) settings.hold = from_seconds(mean_seconds(given["for"]));
  for (const Json& each : scenario.as_run.value("expect", Json::array())) {
    if (is_about_resilience(each)) settings.expectations.push_back(resilience_expectation(each));
  }
  return settings;
}

std::vector<bool> managed_services_of(const Scenario& scenario, const Registry& registry) {
  if (scenario.pricing) return collect(scenario.pricing->services, &ServicePricing::managed);
  const Document empty = Document::parse("{}", "");
  Scenario unused;
  Reading reading(empty, registry, ".", unused);
  const PriceList list = read_price_list(reading, nullptr, {});
  return collect(scenario.services,
                 [&](const ServiceSettings& each) { return list.managed.contains(each.preset); });
}

}  // namespace faultline
