// The findings on shards: resharding, a hot shard, and scatter-gather.
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

using wording::whole_percent;

std::string capacity_in_state(const summary::Resharding::State& state) {
  if (state.saturated) return "exceeded";
  return state.capacity > 0 ? "about " + wording::rounded(state.capacity, 2) + " requests/s" : "";
}

struct Resharded {
  std::string service;
  summary::Resharding move;
  Measured bytes, redirects;
  FAULTLINE_FINDING("resharding", service, move, bytes, redirects)

  std::string unfinished(const std::string& change, const std::string& moved) const {
    const std::string began = fmt::format("The service {} began to go {}", service, change);
    if (!move.would_end.known()) return began + ", and keys had yet to move when the run ended.";
    return fmt::format(
        "{}, which moves {}. {} of the move was done when the run ended, and at that pace it "
        "would take {} in all (data_size, move_rate).",
        began, moved, wording::percent(move.progress), wording::duration(move.length()));
  }

  Finding text() const {
    const std::string change = fmt::format("from {:g} to {} at {:.4g} s", move.before.size,
                                           wording::counted(move.after.size, move.unit), move.from);
    const std::string moved = fmt::format("{} of its {}", whole_percent(move.moved),
                                          move.unit == "shard" ? "keys" : "data");
    Finding found{.harm = "", .chart = "latency"};
    if (!move.to.known()) {
      found.harm = unfinished(change, moved);
    } else if (move.moved == 0) {
      found.harm = fmt::format("The service {} went {}, but no data moved.", service, change);
    } else {
      found.time = {move.from, move.to};
      found.harm = fmt::format(
          "The service {} went {}: {} moved, in {}{}.", service, change, moved,
          wording::duration(move.to - move.from),
          bytes.known() ? " for " + wording::bytes(bytes) + " (data_size, move_rate)" : "");
    }
    if (const std::string uneven = uneven_move_text(move); !uneven.empty() && move.to.known())
      found.cause = wording::sentence(uneven);
    if (move.by_slot && found.cause.empty())
      found.cause = "Slots move one by one, each with a round trip to every master (slot_work).";
    if (move.ring_delay > 0.2 * move.length())
      found.cause += fmt::format("Of that time, {} are waits for gossip (ring_delay).",
                                 wording::duration(move.ring_delay));
    found.caveats = text_during_move(move);
    found.caveats += capacities_around_move(move);
    if (move.interrupted)
      found.caveats += "This assumes that the migration resumes by itself after a fault.";
    if (redirects > 0)
      found.aside =
          fmt::format("Clients with an old shard map were redirected {}, a round trip each.",
                      wording::counted(redirects, "time"));
    return found;
  }
};

struct ScatterGather {
  std::string service;
  summary::FanOut fan_out;
  FAULTLINE_FINDING("scatter_gather", service, fan_out)

  Finding text() const {
    Finding found{
        .harm = fmt::format("{} of the requests to {} went to {} shards and waited for the slowest "
                            "(scatter-gather): {} at the median, where one shard took {}.",
                            whole_percent(fan_out.requests), service,
                            wording::rounded(fan_out.shards, fan_out.shards < 100 ? 2 : 4),
                            wording::duration(fan_out.median_of_all),
                            wording::duration(fan_out.median_of_one)),
        .chart = "latency"};
    if (fan_out.slowest_in > 0.4 + 1 / fan_out.shards)
      found.cause = fmt::format("In {} of them that was {}.", whole_percent(fan_out.slowest_in),
                                fan_out.slowest);
    return found;
  }
};

struct CrossShard {
  Measured share;
  FAULTLINE_FINDING("cross_shard", share)

  Finding text() const {
    return {.harm = share > 0
                        ? whole_percent(share) +
                              " of transactions crossed shards, and so needed a two-phase commit "
                              "(commit_protocol)."
                        : "No transaction crossed shards, so all skipped the two-phase commit.",
            .chart = "latency"};
  }
};

/// A metric of the store, or of the routers in front of it.
Measured of_routers(const Summary& run, const std::string& store, const char* metric) {
  for (const Service& each : run.services) {
    const Measured count = each.all().numbers(metric);
    if (count > 0 && (each.name == store || std::ranges::contains(each.upstream, store)))
      return count;
  }
  return {};
}

std::string why_hot(const summary::HotShard& hot) {
  if (hot.reason == "growing_key" && hot.shards_with_new_keys > 1) {
    return "every new key falls into the last range, and moving that range only made another shard "
           "the hot one (partitioner)";
  }
  if (hot.reason == "growing_key") {
    return "the key grows as a timestamp does, so every new key falls into the last range "
           "(partitioner)";
  }
  if (hot.tenant)
    return fmt::format("one tenant ({}) took {}, and more shards cannot split a tenant",
                       *hot.tenant, whole_percent(hot.key_requests));
  if (hot.reason == "hot_key")
    return fmt::format("key {:.0f} alone took {}, and more shards cannot split one key{}", hot.key,
                       whole_percent(hot.key_requests), hot.can_salt ? " (salts)" : "");
  if (hot.reason == "uneven_map")
    return fmt::format("it has {} of the keys (partitioner)", whole_percent(hot.keys));
  return hot.reason == "key_range" ? "its range holds the popular keys (partitioner)"
                                   : "several popular keys fell on it (balance)";
}

}  // namespace

std::string text_during_move(const summary::Resharding& move) {
  if (!(move.before.p99 > 0 && move.during.p99 > 0)) return "";
  return fmt::format(
      "Meanwhile p99 latency was {} ({} before), and {} failed.",
      wording::duration(move.during.p99), wording::duration(move.before.p99),
      move.during.failed > 0 ? wording::counted(move.during.failed, "request") : "no request");
}

std::string capacities_around_move(const summary::Resharding& move, double noise) {
  const std::string before = capacity_in_state(move.before);
  const std::string after = capacity_in_state(move.after);
  if (before.empty() || after.empty()) return "";
  const double ratio = move.after.capacity / move.before.capacity;
  if (ratio < noise && ratio > 1 / noise) return "Its capacity stayed at " + before + ".";
  return fmt::format("Its capacity was {} before, and {} after.", before, after);
}

std::string uneven_move_text(const summary::Resharding& move) {
  const double needed =
      std::abs(move.after.size - move.before.size) / std::fmax(move.after.size, move.before.size);
  if (!move.small_rack.empty()) {
    return fmt::format(
        "each zone (rack) keeps its own replicas, so a node in {}, which has too few, holds {} of "
        "the keys (give all zones as many nodes)",
        move.small_rack, whole_percent(move.small_rack_share));
  }
  if (move.chunk > 0 && move.moved < 0.9 * needed) {
    return fmt::format(
        "an even spread needs {}, but the balancer stops when shards differ by less than three "
        "chunks of {} (chunk_size)",
        whole_percent(needed), wording::bytes(move.chunk));
  }
  if (move.unit != "shard" || move.by_tenant || !(move.moved > 1.5 * needed)) return "";
  return fmt::format(
      "only {} had to move, but keys also changed places among the other shards (partitioner)",
      whole_percent(needed));
}

std::string hot_shard_text(const summary::HotShard& hot) {
  return fmt::format("The hot shard {}, one of {:g}, took {} of the requests: {}.", hot.shard,
                     hot.shards, whole_percent(hot.requests), why_hot(hot));
}

Sentences blocked_shards_text(const Episode& episode, const std::string& affected) {
  if (!episode.shards || !episode.shards->of.known()) return "";
  const summary::BlockedShards& shards = *episode.shards;
  const std::string some =
      fmt::format("{:.0f} of {:.0f} shards of {}", shards.blocked, shards.of, shards.service);
  // The count leaves out the shards that only a lesser cause has blocked.
  if (shards.could_serve && shards.blocked < shards.of && episode.reasons.size() > 1)
    return fmt::format("It hit some requests to at least {}.", some);
  if (shards.could_serve)
    return fmt::format("It hit some requests to {}, which hold {} of keys.", some,
                       whole_percent(shards.keys));
  const bool is_partial = affected.empty() && !shards.without_leader &&
                          episode.reasons.size() > 1 && episode.is(SymptomKind::errors) &&
                          shards.blocked == shards.of && episode.symptom.value < 0.85;
  if (is_partial) return "";  // Every shard went on serving some requests.
  const bool has_kind = !shards.kind.empty() && episode.symptom.kinds.empty();
  const std::string whom = (has_kind ? wording::operations_of_kind(shards.kind) : "") + affected;
  const bool ends_early = episode.symptom.outage == 0 && shards.outage < 0.8 * episode.length;
  Sentences text = fmt::format(
      "{} {}, so {}{} of keys were unavailable{}{}{}.", some,
      shards.without_leader ? "had no leader" : "could not serve",
      shards.were_all_out() ? "" : "on average ", whole_percent(shards.unavailable_keys()),
      whom.empty() || whom[0] == ' ' ? whom : " for " + whom,
      affected.empty() && !shards.without_leader && episode.trigger.kind == "partition"
          ? " to some clients"
          : "",
      ends_early && shards.outage > 0 ? " (for " + wording::duration(shards.outage) + ")" : "");
  if (shards.requests.known() && shards.were_all_out())
    text += "Those keys get " + whole_percent(shards.requests) + " of its requests.";
  return text;
}

Findings findings_of_shards(const Summary& run) {
  Findings found;
  for (const Service& each : run.services) {
    if (const Measured share = each.all().numbers("cross_shard_ratio");
        share.known() && !(each.all().numbers("cross_shard_failures") > 0))
      found.push_back(finding(CrossShard{share}));
  }
  for (const auto& [service, hot, moves, fan_out, leader_moves] : run.diagnosis.sharding) {
    for (const summary::Resharding& move : moves) {
      if (move.is_operated()) continue;
      // The metric counts only the bytes of the measured time.
      const bool is_counted =
          moves.size() == 1 && move.from >= run.warmup && !(move.to > run.duration);
      found.push_back(finding(Resharded{
          service, move, is_counted ? of_routers(run, service, "moved_bytes") : Measured(),
          &move == &moves.back() ? of_routers(run, service, "redirects") : Measured()}));
    }
    bool is_limit = run.diagnosis.bottleneck && run.diagnosis.bottleneck->of == service;
    for (const Episode& each : run.diagnosis.episodes)
      is_limit |= each.limit && each.limit->of == service;
    const auto& busiest = run.bottlenecks(run.baseline_phase());
    const bool is_idle =
        busiest.empty() || busiest[0].of != service || busiest[0].utilisation < 0.5;
    if (hot && !is_limit)
      found.push_back(
          identified({.harm = hot_shard_text(*hot),
                      .chart = "load",
                      .is_detail = is_idle && (!run.faults.empty() || hot->requests < 0.25)},
                     "hot_shard", *hot, service));
    if (fan_out && !of_routers(run, service, "transactions").known())
      found.push_back(finding(ScatterGather{service, *fan_out}));
  }
  return found;
}

}  // namespace faultline::findings
