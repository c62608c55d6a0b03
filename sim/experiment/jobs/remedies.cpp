#include "sim/experiment/jobs/remedies.hpp"

#include <fmt/format.h>

namespace faultline {

std::string period_remedy(const Scenario& scenario, Duration bound) {
  std::string remedy;
  for (const ServiceSettings& service : scenario.services) {
    const ParameterList& list = service.model->parameters();
    for (const ParameterInfo& info : list.info()) {
      if (info.kind != ParameterKind::duration) continue;
      // Every CPU time has the word "work" in its name. Less of it makes no more events.
      if (fmt::format("_{}_", info.name).contains("_work_")) continue;
      const auto span_of = [](const ParameterValue& value) {
        const auto* text = std::get_if<std::string>(&value);
        const Duration span = text == nullptr ? Duration::zero() : parse_duration(*text);
        return span > Duration::zero() ? span : Duration::max();  // 0s switches it off
      };
      const Duration span = span_of(list.read(service.parameters.get(), info.name));
      if (span >= bound || span >= span_of(info.default_value)) continue;
      bound = span;
      remedy =
          fmt::format("raise /services/{}/{} ({})", service.name, info.name, print_duration(span));
    }
  }
  return remedy;
}

}  // namespace faultline
