#include "tools/import/waits.hpp"

#include <algorithm>

#include "sim/core/plain_text.hpp"

#include "tools/import/estimates.hpp"
#include "tools/import/names.hpp"

namespace faultline::traces {
namespace {

constexpr double shortest_wait = 0.05;
/// Requests of a similar length also overlap when they run on several cores.
constexpr double min_wait_over_work = 10;
/// Within one endpoint, less may be the tail of its CPU time.
constexpr double min_wait_over_own_work = 50;
constexpr std::ptrdiff_t max_searched_requests = 100;

struct SelfTime {
  double total = 0;
  double from = 0;  ///< The longest period of self time begins here.
  double to = 0;
};

SelfTime self_time_of(const TracedRequest& request) {
  SelfTime self;
  const double end = request.start + request.duration;
  double from = request.start;
  const auto add_stretch = [&](double to) {
    self.total += std::max(0.0, to - from);
    if (to - from > self.to - self.from) self = {self.total, from, to};
  };
  for (const TracedCall& call : request.calls) {
    add_stretch(std::min(end, call.start - call.pool_wait));
    from = std::max(from, call.end());
  }
  add_stretch(end);
  return self;
}

/// Whether a process runs its threads in parallel, and has the cores for all its self time.
bool may_all_be_work(const Component& service, const std::vector<const TracedRequest*>& requests,
                     double rate) {
  if (!is_one_of(service.system, {"java", "go", "dotnet", "rust", "cpp", "erlang", "swift"}))
    return false;
  double seconds = 0;
  for (const TracedRequest* each : requests) seconds += self_time_of(*each).total * each->weight;
  return seconds * rate < service.deployment.settings.cpu_limit.value_or(usual_cores);
}

/// Whether the service is nginx or HAProxy, and has no client span that times the upstream.
bool hides_upstream(const Target& endpoint, const Component& service, const Recording& recording) {
  if (service.kind != Component::Kind::service || !is_one_of(service.system, {"", "c", "cpp"}))
    return false;
  const std::string name = in_lower_case(service.name);
  const auto is_proxy = [](std::string_view word) { return is_one_of(word, {"nginx", "haproxy"}); };
  return std::ranges::any_of(words_in(name, "-_"), is_proxy) &&
         std::ranges::all_of(endpoint.requests, [&](Index index) {
           const TracedRequest& request = recording.requests[index];
           return request.type->role == Role::server &&
                  std::ranges::none_of(request.calls, [](const TracedCall& call) {
                    return is_outgoing(call.type->role);
                  });
         });
}

}  // namespace

std::map<Index, Waits> find_waits(const Recording& recording, const SystemMap& map, double rate) {
  std::map<std::pair<Index, std::uint32_t>, std::vector<const TracedRequest*>> by_process;
  std::vector<double> usual_work(map.targets.size());
  for (Index i = 0; i < map.targets.size(); ++i) {
    if (map.component_of(i).kind != Component::Kind::service) continue;
    std::vector<double> times;
    for (const Index index : map.targets[i].requests) {
      const TracedRequest& request = recording.requests[index];
      by_process[{map.targets[i].component, request.instance}].push_back(&request);
      times.push_back(self_time_of(request).total);
    }
    if (!times.empty()) usual_work[i] = quantile(std::move(times), 0.5);
  }
  std::map<Index, Waits> by_endpoint;
  for (auto& [process, requests] : by_process) {
    const Component& service = map.components[process.first];
    if (may_all_be_work(service, requests, rate)) continue;
    std::ranges::stable_sort(requests, {}, &TracedRequest::start);
    for (const TracedRequest* request : requests) {
      const SelfTime self = self_time_of(*request);
      const double length = self.to - self.from;
      if (length < shortest_wait || request->failed) continue;
      const auto first = std::ranges::upper_bound(requests, self.from, {}, &TracedRequest::start);
      const auto last = first + std::min(max_searched_requests, requests.end() - first);
      const auto served = std::find_if(first, last, [&](const TracedRequest* other) {
        const double ratio =
            other->target == request->target ? min_wait_over_own_work : min_wait_over_work;
        return other->start + other->duration < self.to &&
               ratio * usual_work[other->target] < length;
      });
      if (served == last) continue;
      // Waits of this length count also where no other request happened to arrive.
      Waits& waits = by_endpoint[request->target];
      waits.is_guess = service.system != "nodejs";
      waits.min_length = std::min(waits.min_length, length / 2);
      waits.work = std::max(waits.work, usual_work[(*served)->target]);
    }
  }
  for (Index i = 0; i < map.targets.size(); ++i) {
    if (hides_upstream(map.targets[i], map.component_of(i), recording))
      by_endpoint[i] = {.min_length = 1e-6, .is_guess = true, .is_proxy = true};
  }
  return by_endpoint;
}

}  // namespace faultline::traces
