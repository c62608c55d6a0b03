#include "sim/experiment/findings/no_cost.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/experiment/findings/diagnosis_findings.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/scenario/presets/note_tags.hpp"
#include "sim/summary/wording.hpp"

namespace faultline {
namespace {

/// A preset that uses no CPU time is a managed service, whose limits are quotas.
bool has_no_cost(const Json& service) {
  const auto used = [&](const char* metric) {
    return number_at(service, {"phases", "all", metric}) > 0;
  };
  const bool preset = std::ranges::any_of(member_at(service, {"notes"}), [](const Json& note) {
    return note.get<std::string>().starts_with(preset_note_tag);
  });
  return used("request_rate") && !used("cpu_utilisation") && !used("thread_utilisation") && !preset;
}

std::string caveat_on(const std::vector<std::string>& services) {
  if (services.empty()) return "";
  return fmt::format(R"(, assuming that {} {} no CPU time (no "work" is set))",
                     wording::listed(services), services.size() == 1 ? "needs" : "need");
}

/// The first note "assuming that ... (parameter)" of a service with this ending, as a clause.
std::string assumption(const Json& result, const std::string& service, const std::string& ending) {
  for (const Json& note : member_at(result, {"services", service, "notes"})) {
    const auto& text = note.get_ref<const std::string&>();
    if (text.starts_with(assumption_note_tag) && text.ends_with(ending)) return ", " + text;
  }
  return "";
}

}  // namespace

std::string no_cost_caveat(const Json& result) {
  std::vector<std::string> services;
  for (const auto& [name, service] : member_at(result, {"services"}).items()) {
    if (has_no_cost(service)) services.push_back(name);
  }
  return caveat_on(services);
}

std::string no_cost_caveat(const Json& result, const Json& limit) {
  for (const Json& setting : member_at(limit, {"settings"})) {
    const std::string ending = fmt::format(" ({})", setting.at("name").get<std::string>());
    const std::string clause = assumption(result, setting.at("of").get<std::string>(), ending);
    // The limit's text names the setting.
    if (!clause.empty()) return clause.substr(0, clause.size() - ending.size());
  }
  const Json& resource = member_at(limit, {"resource"});
  if (resource != "disk" && resource != "network") return "";
  const auto name = limit.at("of").get<std::string>();
  return has_no_cost(member_at(result, {"services", name})) ? caveat_on({name}) : "";
}

std::string preset_caveat(const Json& result, const std::string& service) {
  return assumption(result, service, "");
}

std::string assumptions_caveat(const std::vector<std::string>& assumptions) {
  std::vector<std::string> distinct;
  for (const std::string& each : assumptions) {
    if (std::ranges::count(distinct, each) == 0) distinct.push_back(each);
  }
  return distinct.empty()
             ? ""
             : fmt::format(" This assumes {}.", fmt::join(distinct, ". It also assumes "));
}

std::string qualified_limit_text(const Json& result, const Json& limit) {
  return limit_text(limit) + no_cost_caveat(result, limit);
}

Json services_for_caveats(const Json& result) {
  Json services = Json::object();
  for (const auto& [name, service] : member_at(result, {"services"}).items()) {
    Json& kept = services[name];
    kept["notes"] = member_at(service, {"notes"});
    for (const char* metric : {"request_rate", "cpu_utilisation", "thread_utilisation"}) {
      kept["phases"]["all"][metric] = member_at(service, {"phases", "all", metric});
    }
  }
  return services;
}

}  // namespace faultline
