// A warm start: before the run, a node replays requests like those that the workloads will send,
// against its own eviction policy and ttl. That takes no simulated time and sends no message.
//
// Nothing has been written at the start of a run, so every entry says just that, as the store
// would: no read is stale because of it.
#include <algorithm>
#include <utility>

#include "models/caching/cache/cache.hpp"
#include "sim/core/text.hpp"
#include "sim/model/monitor.hpp"
#include "sim/model/stored_objects.hpp"

namespace faultline::cache {
namespace {

/// Enough that a key which is still missing is hardly ever read.
constexpr double requests_per_entry = 50;
/// Enough that keys which are seldom read reach their steady state too.
constexpr double replayed_lifetimes = 3;
/// After so many, no key is seldom read any more.
constexpr double max_requests_per_entry = 500;
/// Bounds the time that one node takes, except that a larger cache still gets 5 for each entry.
constexpr double usual_request_limit = 5e6;

struct EarlierRequest {
  Key key;
  float ahead;  ///< This many requests lie between it and the start of the run.
  bool writes;
};
using EarlierRequests = std::vector<EarlierRequest>;

/// The mean size of the objects that an origin has from before the run, if it is such a store.
std::optional<Bytes> object_size_at(const Upstream& origin, const Demand& demand) {
  const auto* store = dynamic_cast<const StoredObjects*>(origin.monitor);
  if (store == nullptr) return std::nullopt;
  const Distribution* given = store->object_size();
  return static_cast<Bytes>(std::min((given != nullptr ? *given : demand.value_size).mean(), 1e12));
}

}  // namespace

/// The share of a workload's requests that comes to this node. With `by_key` it is all of them for
/// some keys.
double Cache::share_of(const Demand& demand) const {
  if (parameters_.contact == Contact::by_key) return 1;
  const std::size_t running = context_.service().running;
  const double even = 1.0 / static_cast<double>(running);
  if (parameters_.contact != Contact::nearest) return even;
  const auto regions = std::span(context_.service().regions).first(running);
  double share = 0;
  for (const auto& [region, part] : demand.from) {
    const auto there = std::count(regions.begin(), regions.end(), region);
    if (there == 0) {
      share += part * even;
    } else if (region == regions[context_.number()]) {
      share += part / static_cast<double>(there);
    }
  }
  return share;
}

void Cache::warm_up() {
  const std::vector<Demand>& workloads = parameters_.demand;
  std::vector<double> cumulative;  // requests a second
  double rate = 0;
  double keys = 0;
  double bytes = 0;  // written a second
  double write_rate = 0;
  for (const Demand& demand : workloads) {
    rate += share_of(demand) * (demand.read_rate + demand.write_rate);
    cumulative.push_back(rate);
    keys += static_cast<double>(demand.keys);
    write_rate += demand.write_rate;
    bytes += demand.write_rate * demand.value_size.mean();
  }
  if (!(rate > 0)) return;

  // If keys get written, an entry is as large as its value will be.
  Response answer;
  if (write_rate > 0) answer.size = static_cast<Bytes>(std::min(bytes / write_rate, 1e12));
  for (const Demand& demand : workloads) answer.size = std::max(answer.size, demand.row_size);
  for (const Upstream& origin : context_.service().upstreams) {
    answer.size = object_size_at(origin, workloads.back()).value_or(answer.size);
  }
  if (parameters_.reads == Reads::aside) answer.values.add(nil);
  if (row_log_ != nullptr) answer.body = Body::of(StoreLog::SourceRows{});
  double room = parameters_.memory
                    ? static_cast<double>(*parameters_.memory) / static_cast<double>(answer.bytes())
                    : static_cast<double>(*parameters_.entries);
  const bool by_key = parameters_.contact == Contact::by_key;
  const auto running = nodes().first(context_.service().running);
  if (by_key) room *= static_cast<double>(running.size());
  const double entries = std::max(std::min(room, keys), 100.0);
  double wanted = requests_per_entry * entries;
  if (parameters_.ttl) {
    // A part of a long ttl, such as a CDN's day, is not worth the time.
    const double steady = replayed_lifetimes * seconds(*parameters_.ttl) * rate;
    if (steady <= usual_request_limit)
      wanted = std::clamp(steady, wanted, max_requests_per_entry * entries);
  }
  const double requests = std::max(5 * entries, std::min(wanted, usual_request_limit));

  const NodeOrder order = NodeOrder::of(Contact::by_key, {running.begin(), running.end()},
                                        [](EndpointId) { return Duration::zero(); });
  constexpr double longest_history = 1e9;  // seconds
  const double gap = std::min(1 / rate, longest_history / requests);
  // Nodes that divide the keys divide one history, which the first of them draws.
  std::shared_ptr<void> own;
  std::shared_ptr<void>& drawn = by_key ? context_.service().external_state : own;
  if (!drawn) {
    const auto histories = std::make_shared<std::vector<EarlierRequests>>(nodes().size());
    for (auto left = static_cast<std::uint64_t>(requests); left > 0; --left) {
      const auto which =
          std::upper_bound(cumulative.begin(), cumulative.end() - 1, random().uniform() * rate);
      const Demand& demand = workloads[static_cast<std::size_t>(which - cumulative.begin())];
      const Key key = demand.draw_key(random());
      const EndpointId node = by_key ? Route(order, 0, 0, key).next() : self();
      const bool writes =
          random().chance(demand.write_rate / (demand.read_rate + demand.write_rate));
      (*histories)[context_.number_of(node)].push_back({key, static_cast<float>(left), writes});
    }
    drawn = histories;
  }
  auto& histories = *static_cast<std::vector<EarlierRequests>*>(drawn.get());
  const EarlierRequests history = std::exchange(histories[context_.number()], {});
  for (std::size_t i = 0; i < history.size(); ++i) {
    constexpr std::size_t prefetch_distance = 16;
    if (i + prefetch_distance < history.size())
      entries_.expect_put(history[i + prefetch_distance].key);
    const EarlierRequest& each = history[i];
    const double ahead = each.ahead;
    replay(each.key, answer, each.writes, Time{} - from_seconds(ahead * gap), ahead > requests / 2);
  }
}

/// One request at a time before the run. Early in the replay entries are `of_any_age`, or the hot
/// ones would all expire together.
void Cache::replay(Key key, const Response& answer, bool writes, Time at, bool of_any_age) {
  if (writes && (parameters_.writes == Writes::around || parameters_.reads == Reads::aside)) {
    entries_.erase(key);
    return;
  }
  if (entries_.touch(key) && !writes) {
    const bool may_expire = parameters_.ttl || parameters_.negative_ttl;
    if (!may_expire || at < entries_.find(key)->expires) return;
    // Shortening every lifetime of a key, and not only its first, favours early expiry.
    of_any_age = false;
  }
  // Keys that are never written do not exist.
  const auto ttl =
      answer.size == 0 && parameters_.negative_ttl ? parameters_.negative_ttl : parameters_.ttl;
  if (ttl == Duration::zero()) return;
  Entry entry;
  entry.answer = answer;
  entry.kept_at = at;
  if (ttl) {
    const double life = seconds(*ttl) * (1 - parameters_.ttl_jitter * random().uniform());
    if (of_any_age) entry.kept_at -= from_seconds(life * random().uniform());
    entry.expires = entry.kept_at + from_seconds(life);
  }
  entries_.put(key, entry);
}

}  // namespace faultline::cache
