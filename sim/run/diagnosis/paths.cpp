#include "sim/run/diagnosis/paths.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <set>
#include <utility>

#include "sim/run/diagnosis/blockages.hpp"
#include "sim/run/diagnosis/limits.hpp"
#include "sim/run/diagnosis/routes.hpp"

namespace faultline {
namespace {

using RoutedRequests = std::vector<const RoutedRequest*>;

/// A number for how a request fared: the logarithm of its latency, or of a very long one if it was
/// not served. Differences far below a millisecond count for little.
double fate_of(const RoutedRequest& request) {
  return std::log(request.served ? seconds(request.latency) + 0.0005 : 30);
}

/// The weighted sums of some requests.
struct Fates {
  double requests = 0, served = 0, sum = 0;
  std::size_t sampled = 0;

  void add(const RoutedRequest& each, double fate) {
    requests += each.weight;
    served += each.served ? each.weight : 0;
    sum += each.weight * fate;
    ++sampled;
  }
  Fates without(const Fates& part) const {
    return {requests - part.requests, served - part.served, sum - part.sum, sampled - part.sampled};
  }
  double mean() const { return sum / requests; }
  double availability() const { return std::round(1e12 * served / requests) / 1e12; }
};

/// Returns the request in the middle of those that were served, or of those that were not.
const RoutedRequest* median_of(const RoutedRequests& requests, bool served) {
  double left = 0;
  for (const RoutedRequest* each : requests) left += each->served == served ? each->weight / 2 : 0;
  for (const RoutedRequest* each : requests) {
    if (each->served != served) continue;
    left -= each->weight;
    if (left <= 0) return each;
  }
  return nullptr;
}

/// Grows a regression tree over the tags, always at the split that explains most of the variance.
class PathSplitter {
 public:
  struct Leaf {
    RoutedRequests requests;
    std::vector<RequestPath::Condition> conditions{};
    Fates fates{};
  };

  /// Without `by_route` it splits only by kind and place.
  PathSplitter(const RouteSample& routes, bool by_route) : routes_(routes), by_route_(by_route) {
    Leaf& all = leaves_.emplace_back();
    for (const RoutedRequest& each : routes.requests) {
      all.requests.push_back(&each);
      all.fates.add(each, fates_.emplace_back(fate_of(each)));
      variance_ += each.weight * fates_.back() * fates_.back();
    }
    all_ = all.fates;
    if (all_.requests > 0) variance_ -= all.fates.sum * all.fates.mean();
    while (leaves_.size() < RequestPaths::max_rows) {
      std::optional<Split> best;
      for (std::size_t leaf = 0; leaf < leaves_.size(); ++leaf) consider(leaf, best);
      if (!best) break;
      explained_ += best->gain / variance_;
      leaves_[best->leaf] = std::move(best->halves[1]);
      leaves_.insert(leaves_.begin() + static_cast<std::ptrdiff_t>(best->leaf),
                     std::move(best->halves[0]));
    }
  }

  const std::vector<Leaf>& leaves() const { return leaves_; }
  /// The leaves explain this share of the variance.
  double explained() const { return explained_; }
  double availability() const { return all_.availability(); }
  bool splits_by(const std::function<bool(const RouteTag&)>& holds) const {
    return std::ranges::any_of(leaves_, [&](const Leaf& each) {
      return std::ranges::any_of(each.conditions, holds, &RequestPath::Condition::tag);
    });
  }

 private:
  struct Split {
    std::size_t leaf;
    double gain, score;
    std::array<Leaf, 2> halves;  ///< The first has the tag.
  };

  /// Where tags divide alike, a cause is preferred to its symptom, and a place to a route.
  static double preference(const RouteTag& tag) {
    using enum RouteTag::Kind;
    if (tag.is_cause()) return 1.5;
    if (tag.kind == retried) return 0.5;
    return tag.is_route() ? (tag.kind == role ? 0.9 : 1) : 1.2;
  }

  /// A label stays readable with two routes. That failed requests did not get far explains nothing.
  static bool may_name(const Leaf& leaf, const RouteTag& tag, bool is_worse) {
    const auto routes = std::ranges::count_if(
        leaf.conditions,
        [](const RequestPath::Condition& each) { return each.tag.is_route() && each.holds; });
    if (tag.kind == RouteTag::Kind::reached) return is_worse && routes == 0;
    return !tag.is_route() || routes < 2;
  }

  static bool differ(const std::array<Leaf, 2>& halves) {
    const auto& [with, rest] = halves;
    const double gap = std::abs(with.fates.availability() - rest.fates.availability());
    const auto error = [](const Fates& of) { return 0.25 / static_cast<double>(of.sampled); };
    if (gap >= 0.1 && gap * gap > 9 * (error(with.fates) + error(rest.fates))) return true;
    if (std::min(with.fates.availability(), rest.fates.availability()) < 0.25) return false;
    const auto [fast, slow] = std::minmax(
        {median_of(with.requests, true)->latency, median_of(rest.requests, true)->latency});
    return 10 * slow >= 18 * fast && slow - fast > std::chrono::milliseconds(1);
  }

  void consider(std::size_t position, std::optional<Split>& best) const {
    constexpr std::size_t min_sampled = 10;
    const Leaf& leaf = leaves_[position];
    std::vector<Fates> tagged(routes_.tags.size());
    for (const RoutedRequest* each : leaf.requests) {
      const double fate = fates_[static_cast<std::size_t>(each - routes_.requests.data())];
      for (std::uint64_t left = each->tags; left != 0; left &= left - 1)
        tagged[static_cast<std::size_t>(std::countr_zero(left))].add(*each, fate);
    }
    for (std::size_t i = 0; i < tagged.size(); ++i) {
      const Fates& with = tagged[i];
      const Fates rest = leaf.fates.without(with);
      if ((routes_.tags[i].is_route() && !by_route_) ||
          std::min(with.requests, rest.requests) < 0.01 * all_.requests ||
          std::min(with.sampled, rest.sampled) < min_sampled)
        continue;
      const double gap = with.mean() - rest.mean();
      const double gain = gap * gap * with.requests * rest.requests / leaf.fates.requests;
      // The half that fared worse is the one to name.
      const double score = gain * preference(routes_.tags[i]) * (gap > 0 ? 1.01 : 1);
      // Among many shards, a few fare worse by chance.
      if (routes_.tags[i].kind == RouteTag::Kind::shard && with.requests < 0.05 * all_.requests)
        continue;
      if (!may_name(leaf, routes_.tags[i], gap > 0)) continue;
      if (gain < 0.03 * variance_ || (best && score <= best->score)) continue;
      Split split{
          position, gain, score, {{{{}, leaf.conditions, with}, {{}, leaf.conditions, rest}}}};
      for (const RoutedRequest* each : leaf.requests)
        split.halves.at((each->tags >> i & 1U) == 0).requests.push_back(each);
      if (!differ(split.halves)) continue;
      split.halves[0].conditions.push_back({routes_.tags[i], true});
      split.halves[1].conditions.push_back(opposite(i, tagged, rest));
      best = std::move(split);
    }
  }

  /// If all requests that are no writes are reads, they are called so.
  RequestPath::Condition opposite(std::size_t tag, const std::vector<Fates>& tagged,
                                  const Fates& rest) const {
    const RouteTag& own = routes_.tags[tag];
    for (std::size_t i = 0; i < tagged.size(); ++i) {
      const RouteTag& other = routes_.tags[i];
      if (i != tag && other.kind == own.kind && other.service == own.service &&
          tagged[i].sampled == rest.sampled)
        return {other, true};
    }
    return {own, false};
  }

  const RouteSample& routes_;
  bool by_route_;
  double explained_ = 0;
  std::vector<double> fates_;  ///< They are in the order of the requests.
  std::vector<Leaf> leaves_;
  Fates all_;
  double variance_ = 0;  ///< It is the weighted sum of squares.
};

/// Finds why a path fared as it did, from its own requests alone.
class PathReasons {
 public:
  PathReasons(const Run& run, const ChargeLedger& ledger) : run_(run), ledger_(ledger) {}

  /// The mean charges of the served or of the unserved requests. A verdict takes all of a request.
  Charges charges(const RoutedRequests& requests, bool served) const {
    constexpr std::size_t max_charged = 40;
    RoutedRequests own;
    std::ranges::copy_if(requests, std::back_inserter(own),
                         [=](const RoutedRequest* each) { return each->served == served; });
    const std::size_t count = std::min(own.size(), max_charged);
    Charges mean;
    for (std::size_t i = 0; i < count; ++i) {
      const auto traced = ledger_.traced(own[(2 * i + 1) * own.size() / (2 * count)]->id);
      if (!traced) continue;
      const auto [verdict, charges, abandoned] =
          was_served(traced->operation) ? ChargeLedger::Failure{{}, ledger_.charges(*traced)}
                                        : ledger_.failure(*traced);
      const double divisor = static_cast<double>(count) * (served ? 1 : total_of(charges));
      if (verdict) mean[*verdict] += 1 / static_cast<double>(count);
      for (const auto& [charge, time] : verdict ? Charges() : charges)
        mean[charge] += time / divisor;
    }
    return mean;
  }

  /// Returns the obstacle that most of the served, or of the unserved, requests met.
  std::optional<Blockage> main_obstacle(const Episode& episode, const RoutedRequests& requests,
                                        bool served) const {
    std::set<OperationId> own;
    for (const RoutedRequest* each : requests) {
      if (each->served == served) own.insert(each->id);
    }
    std::vector<BlockedAttempt> blocked;
    for (const BlockedAttempt& each : episode.blocked) {
      if (own.contains(each.operation)) blocked.emplace_back(each).weight = 1;
    }
    for (Blockage& each : group_by_obstacle(run_, blocked)) {
      each.share = static_cast<double>(each.requests) / static_cast<double>(own.size());
      if (each.share > 0.5) return std::move(each);
    }
    return std::nullopt;
  }

 private:
  const Run& run_;
  const ChargeLedger& ledger_;
};

/// Without an episode, the paths are of the largest workload, in the first fault or else
/// throughout.
RequestPaths window_of(const Evidence& evidence, const Episode* episode) {
  const Run& run = evidence.run;
  const std::size_t services = run.services().size();
  if (episode != nullptr) {
    TimeWindow time{episode->from(), episode->to()};
    // The recovery after a fault would blur how requests fared during it.
    const auto middle = phase_at(run.phases(), time.from + (time.to - time.from) / 2);
    if (middle && !run.phases()[*middle].active.empty()) {
      const Phase& phase = run.phases()[*middle];
      if (2 * (phase.to - phase.from) > time.to - time.from)
        time = {std::max(time.from, phase.from), std::min(time.to, phase.to)};
    }
    return {episode->of, time};
  }
  const auto largest = std::ranges::max_element(
      evidence.workloads, {},
      [](const WorkloadOutages& each) { return each.arrivals().items.size(); });
  const auto struck =
      std::ranges::find_if(run.phases(), [](const Phase& each) { return each.name != "before"; });
  const Phase& phase = struck == run.phases().end() ? run.phases().front() : *struck;
  return {static_cast<OwnerId>(services +
                               static_cast<std::size_t>(largest - evidence.workloads.begin())),
          {phase.from, phase.to}};
}

}  // namespace

std::optional<RequestPaths> find_paths(const Evidence& evidence, std::span<const Episode> episodes,
                                       const std::function<const ChargeLedger&()>& ledger) {
  const Run& run = evidence.run;
  if (run.phases().empty() || evidence.workloads.empty()) return std::nullopt;
  const auto first = std::ranges::find_if(episodes, [&](const Episode& each) {
    return each.symptom.kind != SymptomKind::staleness && each.of >= run.services().size() &&
           !each.trigger.start;
  });
  const Episode* const episode = first == episodes.end() ? nullptr : &*first;
  // In an outage of everybody, all requests fail alike.
  if (episode != nullptr &&
      10 * episode->symptom.full_outage > 7 * (episode->to() - episode->from()))
    return std::nullopt;
  RequestPaths paths = window_of(evidence, episode);
  const auto workload = static_cast<std::uint16_t>(paths.of - run.services().size());
  const RouteSample routes = sample_routes(evidence, workload, paths.time);
  const PathSplitter full(routes, true);
  // A timeline shows that requests failed until a failover, and the edges of an outage say nothing.
  if (full.explained() < 0.5 || full.availability() < 0.1 ||
      !full.splits_by([](const RouteTag& each) { return each.kind < RouteTag::Kind::retried; }))
    return std::nullopt;
  const PathSplitter plain(routes, false);
  paths.by_route =
      plain.explained() < 0.9 * full.explained() || full.splits_by(&RouteTag::is_cause);
  // Kinds and regions have metrics of their own, so without an episode only a route is told.
  if (episode == nullptr && !paths.by_route) return std::nullopt;
  const auto& leaves = (paths.by_route ? full : plain).leaves();

  const PathReasons reasons(run, ledger());
  const auto& best = *std::ranges::min_element(
      leaves, {}, [](const PathSplitter::Leaf& each) { return each.fates.mean(); });
  const Charges fastest = reasons.charges(best.requests, true);
  for (const PathSplitter::Leaf& leaf : leaves) {
    RequestPath& path = paths.rows.emplace_back(
        RequestPath{leaf.conditions, leaf.fates.requests, leaf.fates.availability()});
    if (const RoutedRequest* middle = median_of(leaf.requests, true)) path.p50 = middle->latency;
    const bool served = path.served > 0.9;
    if (const auto example = ledger().traced(median_of(leaf.requests, path.served >= 0.5)->id))
      path.example = ledger().steps(*example);
    if (served && &leaf == &best) continue;
    if (episode != nullptr) path.blockage = reasons.main_obstacle(*episode, leaf.requests, served);
    // A row that has clients of both sides has no side.
    if (path.blockage && path.blockage->example.obstacle.kind == &obstacles::minority_side &&
        path.served > 0.1 &&
        std::ranges::none_of(leaf.conditions, [](const RequestPath::Condition& each) {
          return each.holds &&
                 (each.tag.kind == RouteTag::Kind::side || each.tag.kind == RouteTag::Kind::region);
        }))
      path.blockage.reset();
    const Charges own = reasons.charges(leaf.requests, served);
    if (!served || total_of(own) > 1.5 * total_of(fastest))
      path.delay = largest_growth(own, served ? fastest : Charges());
    if (path.delay &&
        (path.delay->share < 0.5 || path.delay->charge.kind == Charge::Kind::unexplained))
      path.delay.reset();
  }
  // That its limit refused some requests and served the rest is all that the episode says.
  const std::optional<Delay>& worse = paths.rows[0].delay;
  if (paths.rows.size() == 2 && episode != nullptr && episode->limit && worse &&
      worse->charge.kind == Charge::Kind::refusal &&
      worse->charge.resource == episode->limit->usage.key)
    return std::nullopt;
  return paths;
}

}  // namespace faultline
