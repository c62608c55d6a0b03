#include "sim/scenario/scaling/scale_load.hpp"

#include <algorithm>
#include <cmath>
#include <memory>
#include <optional>
#include <unordered_map>

#include <fmt/format.h>

#include "sim/core/random.hpp"
#include "sim/scenario/scaling/scale_down.hpp"
#include "sim/scenario/workload/arrivals.hpp"
#include "sim/scenario/workload/workload.hpp"

namespace faultline {
namespace {

/// In [0, 1), and the same for the same number.
double hashed_fraction(std::uint64_t number) {
  return static_cast<double>(scatter(number + 1) >> 11U) * 0x1.0p-53;
}

/// A hash keeps one in every 1/scale consecutive keys. Returns the new number if `key` is kept.
std::optional<Key> sampled_key(Key key, double scale) {
  constexpr Key largest_exact = Key{1} << 48U;
  if (key > largest_exact) return hashed_fraction(key) < scale ? std::optional(key) : std::nullopt;
  const auto first = static_cast<Key>(static_cast<double>(key) * scale);
  for (const Key block : {first, first + 1}) {
    const double picked = (static_cast<double>(block) + hashed_fraction(block)) / scale;
    if (static_cast<Key>(picked) == key) return block;
  }
  return std::nullopt;
}

/// Keeps all requests for a sample of the keys, and a random sample of the requests without a key.
void thin_trace(TraceArrivals& trace, double scale) {
  for (TraceArrivals::Total& total : trace.totals) total.requests *= scale;
  std::vector<TraceArrivals::Entry> kept;
  for (std::size_t i = 0; i < trace.entries.size(); ++i) {
    TraceArrivals::Entry& entry = trace.entries[i];
    if (entry.has_key && !entry.more_keys) {
      const auto key = sampled_key(entry.key, scale);
      if (!key) continue;
      entry.key = *key;
    } else if (hashed_fraction(i) >= scale) {
      continue;
    }
    kept.push_back(std::move(entry));
  }
  trace.entries = std::move(kept);
}

/// The share of all requests that the most popular key of a trace takes; 0 without keys.
double top_share_of_trace(const TraceArrivals& trace) {
  std::unordered_map<Key, std::uint64_t> requests;
  std::uint64_t most = 0;
  for (const TraceArrivals::Entry& entry : trace.entries) {
    if (entry.has_key) most = std::max(most, ++requests[entry.key]);
  }
  return most == 0 ? 0 : static_cast<double>(most) / static_cast<double>(trace.entries.size());
}

/// The sum of 1/rank^exponent over the ranks up to `count`; the tail by the midpoint rule.
double zipf_weight(double count, double exponent) {
  constexpr int summed = 1000;
  double sum = 0;
  for (int rank = 1; rank <= summed && rank <= count; ++rank) sum += std::pow(rank, -exponent);
  if (count <= summed) return sum;
  const double from = summed + 0.5;
  const double to = count + 0.5;
  const double power = 1 - exponent;
  return sum + (std::abs(power) < 1e-9 ? std::log(to / from)
                                       : (std::pow(to, power) - std::pow(from, power)) / power);
}

/// Returns "690 requests/s", or for a closed loop, whose rate is unknown, "6.9 % of the requests".
std::string share_of_load(const WorkloadSettings& workload, double share) {
  const double length = seconds(workload.stop - workload.start);
  const double rate = ArrivalProcess(workload.arrivals, workload.start, workload.stop).expected();
  if (rate == 0) return fmt::format("{:.2g} % of the requests", 100 * share);
  const double own = share * rate / length;
  return fmt::format("{:.{}f} requests/s", own, own < 10 ? 2 : 0);
}

std::string zipf_caveat(const WorkloadSettings& full, const WorkloadSettings& small) {
  const auto top = [](const KeySettings& keys, double part) {
    const auto count = static_cast<double>(keys.count);
    return zipf_weight(std::max(1.0, std::round(part * count)), keys.exponent) /
           zipf_weight(count, keys.exponent);
  };
  if (is_passive(full)) return "the hottest key has far more subscribers at full size";
  return fmt::format(
      "hot keys do not scale: the hottest takes {} at full size, all on one shard or cache node, "
      "and {} in the run. The top tenth of the keys takes {:.0f} % of the requests, and {:.0f} % "
      "in the run, so hit ratios differ",
      share_of_load(full, top(full.keys, 0)), share_of_load(small, top(small.keys, 0)),
      100 * top(full.keys, 0.1), 100 * top(small.keys, 0.1));
}

std::uint32_t sessions_in_run(const WorkloadSettings& workload, double scale) {
  const auto fewer = static_cast<std::uint32_t>(scaled_count(workload.sessions, scale));
  if (is_sized_by_sessions(workload)) return fewer;
  // Sessions decide the regions and nodes that requests go to, and too few would be uneven.
  return std::max(fewer, std::min(workload.sessions, WorkloadSettings().sessions));
}

void scale_arrivals(Arrivals& arrivals, double scale) {
  std::visit(
      [scale](auto& kind) {
        if constexpr (requires { kind.rate; }) kind.rate *= scale;
        if constexpr (requires { kind.burst_rate; }) kind.burst_rate *= scale;
        if constexpr (requires { kind.low; }) {
          kind.low *= scale;
          kind.high *= scale;
        }
        if constexpr (requires { kind.entries; }) thin_trace(kind, scale);
      },
      arrivals);
}

void scale_keys(WorkloadSettings& workload, double scale) {
  KeySettings& keys = workload.keys;
  const auto has = [&](OperationKind kind) {
    return workload.mix[static_cast<std::size_t>(kind)] > 0;
  };
  // One operation must still find all its keys.
  std::uint64_t needed = has(OperationKind::transaction) ? workload.transaction.keys : 1;
  if (has(OperationKind::scan)) {
    needed = std::max(needed, scaled_count(workload.scan_length.mean(), 10));
  }
  keys.count =
      std::max(scaled_count(static_cast<double>(keys.count), scale), std::min(needed, keys.count));
  keys.first = static_cast<std::uint64_t>(std::round(static_cast<double>(keys.first) * scale));
  workload.query.values = static_cast<std::uint32_t>(scaled_count(workload.query.values, scale));
}

}  // namespace

std::uint64_t scaled_count(double count, double factor) {
  return static_cast<std::uint64_t>(std::max(1.0, std::round(count * factor)));
}

bool rounds_well(double exact, double rounded) {
  return rounded <= exact * scale_tolerance && exact <= rounded * scale_tolerance;
}

bool is_sized_by_sessions(const WorkloadSettings& workload) {
  return is_passive(workload) || std::holds_alternative<ClosedLoop>(workload.arrivals);
}

double session_load(const WorkloadSettings& workload, double scale) {
  if (is_sized_by_sessions(workload)) return 1;
  return scale * workload.sessions / sessions_in_run(workload, scale);
}

bool fans_out(const WorkloadSettings& workload) {
  const auto spans_keys = [](OperationKind kind) {
    return kind == OperationKind::scan || kind == OperationKind::query;
  };
  for (std::size_t kind = 0; kind < operation_kinds; ++kind) {
    if (workload.mix[kind] > 0 && spans_keys(static_cast<OperationKind>(kind))) return true;
  }
  const auto* trace = std::get_if<TraceArrivals>(&workload.arrivals);
  return trace != nullptr && std::ranges::any_of(trace->entries, [&](const auto& entry) {
           return entry.has_kind && spans_keys(entry.kind);
         });
}

std::vector<std::string> scale_load(WorkloadSettings& workload, double scale,
                                    std::uint64_t too_few_keys) {
  const WorkloadSettings full = workload;
  scale_arrivals(workload.arrivals, scale);
  scale_keys(workload, scale);
  workload.sessions = sessions_in_run(full, scale);
  multiply_stages(workload.arrivals, is_sized_by_sessions(full)
                                         ? static_cast<double>(workload.sessions) / full.sessions
                                         : scale);
  for (WorkloadSettings::Later& later : workload.later) {
    auto smaller = std::make_shared<WorkloadSettings>(*later.settings);
    scale_keys(*smaller, scale);
    later.settings = std::move(smaller);
  }
  workload.most_sessions =
      std::max(static_cast<std::uint32_t>(scaled_count(full.most_sessions, scale)),
               std::min(full.most_sessions, workload.sessions));
  if (full.most_operations != WorkloadSettings().most_operations) {
    workload.most_operations = scaled_count(static_cast<double>(full.most_operations), scale);
  }

  std::vector<std::string> caveats;
  if (full.connection.connects() && !rounds_well(session_load(full, scale), 1)) {
    caveats.push_back(fmt::format(
        "each connection carries {:.2g} times its full-size load, so handshakes and connection "
        "counts are overstated (raise \"sessions\")",
        session_load(full, scale)));
  }
  if (const auto* trace = std::get_if<TraceArrivals>(&full.arrivals);
      trace != nullptr && !trace->entries.empty()) {
    const auto all = static_cast<double>(trace->entries.size());
    const auto& kept = std::get<TraceArrivals>(workload.arrivals).entries;
    if (!rounds_well(scale * all, static_cast<double>(kept.size()))) {
      caveats.push_back(fmt::format(
          "the sample has {} of the trace's {} requests instead of {:.0f}, and all rates are off "
          "by as much",
          kept.size(), trace->entries.size(), scale * all));
    }
    if (const double share = top_share_of_trace(*trace); share > 0) {
      caveats.push_back(fmt::format(
          "the run samples the trace's keys and may miss the hottest, which takes {} at full size",
          share_of_load(full, share)));
      return caveats;
    }
  }
  if (full.type != nullptr && !full.type->traits.keys) return caveats;
  const KeySettings& keys = workload.keys;
  const double exact = scale * static_cast<double>(full.keys.count);
  if (!rounds_well(exact, static_cast<double>(keys.count))) {
    caveats.push_back(fmt::format(
        "the run has {} of {} keys, so a key sees {:.2g} times its full-size load: contention, "
        "staleness and hit ratios differ",
        keys.count, full.keys.count, exact / static_cast<double>(keys.count)));
  } else if (keys.count < too_few_keys) {
    caveats.push_back(fmt::format(
        "the run has only {} of {} keys, which spread unevenly, so the busiest node's load may be "
        "overstated",
        keys.count, full.keys.count));
  }
  const bool by_rank =
      keys.kind == KeySettings::Kind::zipfian || keys.kind == KeySettings::Kind::latest;
  if (by_rank && keys.exponent > 0) caveats.push_back(zipf_caveat(full, workload));
  const double hot = keys.hot_keys * static_cast<double>(full.keys.count);
  if (keys.hot_key > 0 || (keys.kind == KeySettings::Kind::hotspot && hot * scale < 1)) {
    caveats.push_back(fmt::format(
        "hot keys do not scale: each takes {} at full size, and less in the run",
        share_of_load(full, keys.hot_key.value_or(keys.hot_operations / std::max(1.0, hot)))));
  }
  return caveats;
}

}  // namespace faultline
