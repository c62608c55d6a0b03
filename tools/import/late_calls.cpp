#include "tools/import/late_calls.hpp"

#include <algorithm>
#include <cmath>

#include "tools/import/names.hpp"
#include "tools/import/shape.hpp"

namespace faultline::traces {
namespace {

constexpr double min_covered_share = 0.9;
constexpr double min_filled_share = 2.0 / 3;
constexpr std::size_t max_controls = 200;
constexpr double min_regression_samples = 10;

/// How long a call went on after the span of its request.
struct Overhang {
  Index request;
  double length;
  double slack;  ///< See TracedRequest::slack.
  double resolution;

  bool is_covered() const { return length <= slack + resolution + rounding_error; }
};

/// A slow network covers short background calls too. But then the slack does not grow with the
/// calls: its slope is 0, and not 1. If the slope is unclear, the calls must fill most of it.
/// `controls`: requests to the same endpoint, of which those without the call count as well.
bool explain_slack(const std::vector<Overhang>& site, const std::vector<Overhang>& controls) {
  std::vector<Overhang> overhangs;
  std::ranges::set_union(site, controls, std::back_inserter(overhangs), {}, &Overhang::request,
                         &Overhang::request);
  const auto count = static_cast<double>(overhangs.size());
  double length = 0;
  double slack = 0;
  for (const Overhang& each : overhangs) {
    length += each.length / count;
    slack += each.slack / count;
  }
  double xx = 0;
  double xy = 0;
  double yy = 0;
  for (const Overhang& each : overhangs) {
    xx += (each.length - length) * (each.length - length);
    xy += (each.length - length) * (each.slack - slack);
    yy += (each.slack - slack) * (each.slack - slack);
  }
  if (count >= min_regression_samples &&
      std::sqrt(xx / count) > overhangs[0].resolution + rounding_error) {
    const double slope = xy / xx;
    const double error = std::sqrt(std::max(0.0, yy - slope * xy) / (count - 2) / xx);
    if (std::abs(slope - 0.5) > 2 * error) return slope > 0.5;
  }
  double excess = 0;
  for (const Overhang& each : site) excess += each.length - min_filled_share * each.slack;
  return excess > 0;
}

/// By type, some requests whose callers outlasted all their calls.
auto find_controls(const Recording& recording) {
  std::map<const SpanType*, std::vector<Overhang>> controls;
  for (Index i = 0; i < recording.requests.size(); ++i) {
    const TracedRequest& request = recording.requests[i];
    if (request.slack <= 0 || request.busy || controls[request.type].size() >= max_controls)
      continue;
    Overhang last{i, 0, request.slack, request.resolution};
    for (const TracedCall& call : request.calls)
      last.length = std::max(last.length, call.end() - request.start - request.duration);
    if (last.is_covered()) controls[request.type].push_back(last);
  }
  return controls;
}

/// Groups by the types of request and call. Only the last such call of a request counts.
auto find_overhangs(const Recording& recording) {
  std::map<std::pair<const SpanType*, const SpanType*>, std::vector<Overhang>> sites;
  for (Index i = 0; i < recording.requests.size(); ++i) {
    const TracedRequest& request = recording.requests[i];
    if (request.slack <= 0 || request.busy) continue;
    for (const TracedCall& call : request.calls) {
      const double length = call.end() - request.start - request.duration;
      if (length <= rounding_error) continue;
      auto& site = sites[{request.type, call.type}];
      if (site.empty() || site.back().request != i)
        site.push_back({i, length, request.slack, request.resolution});
      site.back().length = std::max(site.back().length, length);
    }
  }
  return sites;
}

}  // namespace

void await_late_calls(Recording& recording) {
  std::map<Index, double> extensions;
  std::set<std::string> endpoints;
  auto controls = find_controls(recording);
  for (auto& [types, site] : find_overhangs(recording)) {
    const auto all = static_cast<double>(site.size());
    std::erase_if(site, [](const Overhang& each) { return !each.is_covered(); });
    const bool is_late = std::ranges::any_of(
        site, [](const Overhang& each) { return each.length > each.resolution; });
    if (!is_late || static_cast<double>(site.size()) < min_covered_share * all ||
        !explain_slack(site, controls[types.first]))
      continue;
    endpoints.insert(types.first->service + " " + types.first->name);
    for (const Overhang& each : site) {
      extensions[each.request] =
          std::max(extensions[each.request], std::min(each.length, each.slack));
    }
  }
  for (const auto& [index, extension] : extensions) {
    TracedRequest& request = recording.requests[index];
    request.duration += extension;
    if (request.round_trip) *request.round_trip -= static_cast<float>(extension);
  }
  // A call without a client span has the times of its server span.
  for (TracedRequest& request : recording.requests) {
    for (TracedCall& call : request.calls) {
      if (!is_outgoing(call.type->role) && extensions.contains(call.callee))
        call.duration += extensions[call.callee];
    }
  }
  note_names("Guessed to wait for calls that outlast their spans, since their callers do",
             endpoints, recording.notes);
}

}  // namespace faultline::traces
