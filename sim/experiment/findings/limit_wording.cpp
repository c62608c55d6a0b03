#include "sim/experiment/findings/limit_wording.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

#include <fmt/format.h>

#include "sim/experiment/findings/result_view.hpp"
#include "sim/summary/wording.hpp"

namespace faultline {

std::string limit_owner(const Json& limit) {
  return (string_at(limit, {"resource"}) == "link" ? "the link " : "") + string_at(limit, {"of"});
}

std::string limit_use(const Json& limit) {
  const std::string resource = string_at(limit, {"resource"});
  const std::string use = wording::whole_percent(number_at(limit, {"utilisation"}));
  if (resource == "link") return "bandwidth " + use;
  std::string text = string_at(limit, {"noun"});
  const Json& settings = member_at(limit, {"settings"});
  const std::string to = string_at(limit, {"to"});
  if (!to.empty() && (settings.empty() || settings[0].at("of") != to)) text += " to " + to;
  const double refused = number_at(limit, {"refused"});
  const double places = number_at(limit, {"out_of"});
  if (number_at(limit, {"capacity"}) > 0) {
    text += " " + use;
    const bool of_hosts = resource == "cpu" || resource == "disk" || resource == "network";
    const bool resized = member_at(limit, {"resized"}) == true;
    if (resized) {
      text += " on " + wording::counted(number_at(limit, {"on"}), "node");
    } else if (places > 1) {
      text += fmt::format(" on {:g} of {:g} {}", number_at(limit, {"on"}), places,
                          of_hosts ? "hosts" : "nodes");
    }
    const double elsewhere = number_at(limit, {"elsewhere"});
    if (!resized && number_at(limit, {"on"}) < places && elsewhere > 0 &&
        elsewhere < 0.6 * number_at(limit, {"utilisation"})) {
      text += fmt::format(", {} on the rest", wording::whole_percent(elsewhere));
    }
  } else if (number_at(limit, {"waiting"}) >= 0.5) {
    text += fmt::format(", with {} waiting",
                        wording::counted(std::round(number_at(limit, {"waiting"})), "request"));
  }
  if (refused > 0 && (limit.at("saturated") == false || limit.at("capacity") == 0)) {
    text += fmt::format(", {} refused", wording::number(refused));
  }
  const auto others = limit.at("shared_with").get<std::vector<std::string>>();
  if (!others.empty()) text += ", shared with " + wording::listed(others);
  for (const Json& setting : settings) {
    const std::string owner = string_at(setting, {"of"});
    text += fmt::format(" ({}{})", string_at(setting, {"name"}),
                        owner == string_at(limit, {"of"}) ? "" : " of " + owner);
  }
  return text;
}

std::string heavy_user_text(const Json& limit) {
  const Json& user = member_at(limit, {"user"});
  if (user.is_null()) return "";
  const std::string kind = string_at(user, {"kind"});
  const std::string workload = string_at(user, {"workload"});
  return " " + wording::sentence(
                   fmt::format("{}{} take {} of it, though they are {} of its requests",
                               kind.empty() ? "requests" : wording::operations_of_kind(kind),
                               workload.empty() ? "" : " of " + workload,
                               wording::whole_percent(number_at(user, {"share"})),
                               wording::whole_percent(number_at(user, {"share_of_requests"}))));
}

std::string hot_partition_text(const Json& result, const Json& episode) {
  const std::string name = string_at(episode, {"of"});
  if (string_at(episode, {"limit", "resource"}) != "concurrency" ||
      string_at(episode, {"limit", "of"}) != name || !episode.at("trigger").is_null() ||
      episode.at("ongoing") != true)
    return "";
  const Json& group = member_at(result, {"services", name});
  const double node_rate = number_at(group, {"phases", "all", "request_rate_max"});
  const auto rate_of = [&](const Json& part) {
    return (number_at(part, {"at_end", "consumer_lag"}) +
            number_at(part, {"at_end", "committed_offset"})) /
           number_at(result, {"duration"});
  };
  const auto is_too_fast = [&](const Json& part) { return rate_of(part) > node_rate; };
  const Json& parts = member_at(group, {"parts"});
  if (std::count_if(parts.begin(), parts.end(), is_too_fast) != 1) return "";
  const Json& part = *std::find_if(parts.begin(), parts.end(), is_too_fast);
  return fmt::format(
      "The bottleneck is the partition {}: it gets about {} records/s, and only one consumer of {} "
      "can read it, at no more than {}/s. More consumers will not end that; spread its keys.",
      string_at(part, {"name"}), wording::rounded(rate_of(part), 2), name,
      wording::rounded(node_rate, 2));
}

}  // namespace faultline
