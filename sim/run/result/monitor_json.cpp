#include "sim/run/result/monitor_json.hpp"

#include <array>
#include <string>

namespace faultline {

Json monitor_json(const Monitor& monitor, const MonitorReport& report) {
  Json guarantees = Json::object();
  for (const MonitorReport::Guarantee& guarantee : report.guarantees) {
    guarantees[std::string(guarantee.name)] = {{"claimed", std::string(guarantee.claimed)},
                                               {"measured", std::string(guarantee.measured)}};
  }
  Json findings = Json::array();
  for (const MonitorReport::Finding& finding : report.findings) {
    constexpr std::array tones{"plain", "good", "bad"};
    findings.push_back({{"text", finding.text},
                        {"tone", tones.at(static_cast<std::size_t>(finding.tone))},
                        {"metric", std::string(finding.metric)}});
  }
  Json parts = Json::array();
  for (const ServicePart& part : monitor.parts()) {
    Json metrics = Json::object();
    for (const auto& [name, value] : part.metrics) metrics[std::string(name)] = value;
    parts.push_back({{"name", part.name}, {"description", part.description}, {"at_end", metrics}});
  }
  return {{"guarantees", guarantees}, {"findings", findings}, {"parts", parts}};
}

}  // namespace faultline
