#include "sim/experiment/findings/shard_findings.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "sim/experiment/findings/result_view.hpp"
#include "sim/summary/wording.hpp"

namespace faultline {
namespace {

using wording::whole_percent;

std::string capacity_text(const Json& before, const Json& after) {
  const auto words = [](const Json& state) -> std::string {
    if (state.at("saturated") == true) return "exceeded";
    const double rate = number_at(state, {"capacity"});
    return rate > 0 ? "about " + wording::rounded(rate, 2) + " requests/s" : "";
  };
  if (words(before).empty() || words(after).empty()) return "";
  return fmt::format(" Its capacity was {} before, and {} after.", words(before), words(after));
}

/// Of the store, or of the routers in front of it.
double of_routers(const Json& result, const std::string& store, const char* metric) {
  for (const auto& [name, service] : result.at("services").items()) {
    const double count = number_at(service, {"phases", "all", metric});
    const Json& behind = member_at(service, {"upstream"});
    if (count > 0 && (name == store || std::ranges::count(behind, Json(store)) > 0)) return count;
  }
  return std::nan("");
}

Finding finding_of_resharding(const std::string& service, const Json& move, double bytes) {
  const double from = number_at(move, {"from"});
  const double to = number_at(move, {"to"});
  const std::string unit = string_at(move, {"unit"});
  const std::string change =
      fmt::format("from {:g} to {} at {:.4g} s", number_at(move, {"before", "size"}),
                  wording::counted(number_at(move, {"after", "size"}), unit), from);
  Finding found{.harm = fmt::format("The service {} began to go {}, and keys had yet to move when "
                                    "the run ended.",
                                    service, change),
                .chart = "latency",
                .rank = Finding::Rank::harm};
  if (!std::isnan(to)) {
    found.time = {from, to};
    found.harm =
        fmt::format("The service {} went {}: {} of its {} moved, in {}{}.", service, change,
                    whole_percent(number_at(move, {"moved"})), unit == "shard" ? "keys" : "data",
                    wording::duration(to - from),
                    bytes >= 0 ? " for " + wording::bytes(bytes) + " (row_size, move_rate)" : "");
  }
  const double usual = number_at(move, {"before", "p99"});
  const double during = number_at(move, {"during", "p99"});
  if (const double failed = number_at(move, {"during", "failed"}); usual > 0 && during > 0) {
    found.caveats = fmt::format(" Meanwhile p99 latency was {} ({} before), and {} failed.",
                                wording::duration(during), wording::duration(usual),
                                failed > 0 ? wording::counted(failed, "request") : "no request");
  }
  found.caveats += capacity_text(move.at("before"), move.at("after"));
  return found;
}

Finding finding_of_fan_out(const std::string& service, const Json& fan_out) {
  const double shards = number_at(fan_out, {"shards"});
  Finding found{
      .harm = fmt::format("{} of the requests to {} went to {} shards and waited for the slowest "
                          "(scatter-gather): {} at the median, where one shard took {}.",
                          whole_percent(number_at(fan_out, {"requests"})), service,
                          wording::rounded(shards, shards < 100 ? 2 : 4),
                          wording::duration(number_at(fan_out, {"median_of_all"})),
                          wording::duration(number_at(fan_out, {"median_of_one"}))),
      .chart = "latency",
      .rank = Finding::Rank::remark};
  if (const double share = number_at(fan_out, {"slowest_in"}); share > 0.4 + 1 / shards) {
    found.cause = fmt::format("In {} of them that was {}.", whole_percent(share),
                              string_at(fan_out, {"slowest"}));
  }
  return found;
}

std::string why_hot(const Json& hot) {
  const std::string reason = string_at(hot, {"reason"});
  if (reason == "growing_key" && number_at(hot, {"shards_with_new_keys"}) > 1) {
    return "every new key falls into the last range, and moving that range only made another shard "
           "the hot one (partitioner)";
  }
  if (reason == "growing_key") {
    return "the key grows as a timestamp does, so every new key falls into the last range "
           "(partitioner)";
  }
  if (reason == "hot_key") {
    return fmt::format("key {} alone took {}, and more shards cannot split one key (salts)",
                       hot.at("key").dump(), whole_percent(number_at(hot, {"key_requests"})));
  }
  if (reason == "uneven_map") {
    return fmt::format("it has {} of the keys (partitioner)",
                       whole_percent(number_at(hot, {"keys"})));
  }
  return reason == "key_range" ? "its range holds the popular keys (partitioner)"
                               : "several popular keys fell on it (balance)";
}

bool is_limit(const Json& diagnosis, const std::string& service) {
  return string_at(diagnosis, {"bottleneck", "of"}) == service ||
         std::ranges::any_of(diagnosis.at("episodes"), [&](const Json& each) {
           return string_at(each, {"limit", "of"}) == service;
         });
}

}  // namespace

std::string hot_shard_text(const Json& result, const std::string& service) {
  const Json& hot = member_at(result, {"diagnosis", "sharding", service, "hot_shard"});
  if (hot.is_null()) return "";
  return fmt::format(" The hot shard {}, one of {:g}, took {} of the requests: {}.",
                     string_at(hot, {"shard"}), number_at(hot, {"shards"}),
                     whole_percent(number_at(hot, {"requests"})), why_hot(hot));
}

std::string blocked_shards_text(const Json& episode, const std::string& affected) {
  const Json& shards = member_at(episode, {"shards"});
  if (shards.is_null()) return "";
  if (member_at(shards, {"could_serve"}) == true) {
    return fmt::format(
        "It hit some requests to {:.0f} of {:.0f} shards of {}, which hold {} of keys. ",
        number_at(shards, {"blocked"}), number_at(shards, {"of"}), string_at(shards, {"service"}),
        whole_percent(number_at(shards, {"keys"})));
  }
  const double requests = number_at(shards, {"requests"});
  const bool is_partial = affected.empty() && shards.at("without_leader") == false &&
                          member_at(episode, {"reasons"}).size() > 1 &&
                          member_at(episode, {"symptom", "kind"}) == "errors" &&
                          shards.at("blocked") == shards.at("of") &&
                          number_at(episode, {"symptom", "value"}) < 0.85;
  return fmt::format(
      "{:.0f} of {:.0f} shards of {} {}, so {} of keys were unavailable{}{}. {}",
      number_at(shards, {"blocked"}), number_at(shards, {"of"}), string_at(shards, {"service"}),
      shards.at("without_leader") == true ? "had no leader" : "could not serve",
      whole_percent(number_at(shards, {"keys"})),
      affected.empty() || affected[0] == ' ' ? affected : " for " + affected,
      is_partial ? " for part of that time" : "",
      requests >= 0 ? "Those keys get " + whole_percent(requests) + " of its requests. " : "");
}

std::vector<Finding> findings_of_shards(const Json& result) {
  std::vector<Finding> found;
  for (const auto& [service, own] : member_at(result, {"diagnosis", "sharding"}).items()) {
    const Json& moves = member_at(own, {"reshardings"});
    const double bytes =
        moves.size() == 1 ? of_routers(result, service, "moved_bytes") : std::nan("");
    for (const Json& move : moves) {
      found.push_back(finding_of_resharding(service, move, bytes));
      if (member_at(move, {"interrupted"}) == true)
        found.back().caveats += " This assumes that the migration resumes by itself after a fault.";
    }
    if (const double redirects = of_routers(result, service, "redirects");
        !moves.empty() && redirects > 0) {
      found.back().caveats +=
          fmt::format(" Clients with an old shard map were redirected {}, a round trip each.",
                      wording::counted(redirects, "time"));
    }
    if (own.contains("hot_shard") && !is_limit(result.at("diagnosis"), service)) {
      found.push_back({.harm = hot_shard_text(result, service).substr(1),
                       .chart = "load",
                       .of = service,
                       .rank = Finding::Rank::remark});
    }
    if (own.contains("fan_out")) found.push_back(finding_of_fan_out(service, own.at("fan_out")));
  }
  return found;
}

}  // namespace faultline
