#include "tools/import/flow.hpp"

#include <algorithm>
#include <cmath>
#include <deque>
#include <numeric>

#include "tools/import/alignment.hpp"

namespace faultline::traces {
namespace {

constexpr int max_branch_depth = 3;
constexpr double max_work = 1;              // longer self time is taken for waiting
constexpr double cache_timeout = 3;         // an application's default
constexpr double cache_work = 10e-6;        // the least that a simulated cache takes
constexpr double negligible_share = 0.005;  // This is a share of the endpoint's mean latency.
constexpr double max_untraced_error_ratio = 1e-4;

/// A sequence, with the time that has no step yet.
struct Member {
  std::size_t position;
  Index trace;
  double self;
  double transit;

  double time() const { return self + transit; }
};
using Members = std::vector<Member>;
using Columns = std::span<const Column>;

template <class Value>
Samples samples_of(const Members& members, const Value& value) {
  Samples samples;
  for (const Member& member : members) {
    samples.push_back({static_cast<double>(std::invoke(value, member)), member.trace});
  }
  return samples;
}

/// The slope of y over x, if x explains at least half of the variance of y; else 0.
double clear_slope(const Samples& x, const Samples& y) {
  const double mean_x = mean_value(x);
  const double mean_y = mean_value(y);
  double xx = 0;
  double xy = 0;
  double yy = 0;
  for (std::size_t i = 0; i < x.size(); ++i) {
    xx += (x[i].value - mean_x) * (x[i].value - mean_x);
    xy += (x[i].value - mean_x) * (y[i].value - mean_y);
    yy += (y[i].value - mean_y) * (y[i].value - mean_y);
  }
  return x.size() >= 10 && xx > 0 && xy * xy > 0.5 * xx * yy ? xy / xx : 0;
}

void append(Json& steps, const Json& more) { steps.insert(steps.end(), more.begin(), more.end()); }

/// One step that runs `steps`, with the keys of `modifiers` in front.
Json as_step(const Json& steps, Json modifiers = Json::object()) {
  const bool merges = steps.size() == 1 && !steps[0].contains("probability") &&
                      !(modifiers.contains("for_each") && steps[0].contains("for_each"));
  modifiers.update(merges ? steps[0] : Json{{"steps", steps}});
  return modifiers;
}

/// Copies the loops into `storage`, with only their background or only their awaited iterations.
Column iterations_of(Column loops, bool background, std::deque<Block>& storage) {
  const auto is_other = [&](const Block& item) { return item.background != background; };
  for (const Block*& loop : loops) {
    if (loop == nullptr || std::ranges::all_of(loop->iterations(), is_other)) {
      loop = nullptr;
    } else if (loop->kind == Block::Kind::loop) {
      std::erase_if(storage.emplace_back(*loop).items, is_other);
      loop = &storage.back();
    }
  }
  return loops;
}

class FlowWriter {
 public:
  FlowWriter(Index endpoint, const FlowContext& context)
      : map_(context.map),
        caches_(context.caches),
        estimates_(context.estimates),
        totals_(context.totals),
        waits_(context.waits),
        endpoint_(endpoint),
        service_(map_.targets[endpoint].component) {}

  Json write(const std::vector<Block>& shapes) {
    Column sequences;
    std::vector<double> latencies;
    for (const Block& shape : shapes) {
      sequences.push_back(&shape);
      latencies.push_back(shape.simulated + shape.transit + shape.own);
      latency_ += latencies.back() / static_cast<double>(shapes.size());
    }
    // A few very slow requests must not make the times of all others negligible.
    latency_ = std::min(latency_, 3 * quantile(std::move(latencies), 0.5));
    return sequence(sequences, true);
  }

 private:
  Json duration(Samples samples) { return estimates_.duration(std::move(samples), latency_ / 3); }

  /// Whether it is a loop of calls of which each request awaits some, but not always all.
  bool is_partly_awaited(const Column& column) const {
    bool has_background = false;
    for (const Block* block : column) {
      if (block == nullptr) continue;
      const auto items = block->iterations();
      if (std::ranges::all_of(items, &Block::background)) return false;
      has_background |= std::ranges::any_of(items, [&](const Block& item) {
        return item.background && item.target != no_index &&
               map_.component_of(item.target).kind != Component::Kind::broker;
      });
    }
    return has_background;
  }

  /// `is_scope`: their self time is their own, and not counted by what encloses them.
  Json sequence(const Column& sequences, bool is_scope) {
    Members members;
    for (const Block* each : sequences) {
      members.push_back({members.size(), each->trace, each->own, is_scope ? each->transit : 0});
    }
    const Alignment alignment = align(sequences, map_);
    for (const auto& [position, block] : alignment.folded) {
      members[position].transit += block->simulated;
      for_each_call(*block, [&](const Block&) { ++totals_.folded_calls; });
    }
    std::deque<Block> parts;
    std::vector<Column> columns;
    for (const Column& column : alignment.columns) {
      if (is_partly_awaited(column)) {
        columns.push_back(iterations_of(column, false, parts));
        columns.push_back(iterations_of(column, true, parts));
      } else {
        columns.push_back(column);
      }
    }
    Json steps = steps_in(columns, std::move(members));
    if (steps.empty()) steps.push_back({{"delay", "0ms"}});
    return steps;
  }

  Json steps_in(Columns columns, Members members) {
    Json calls = Json::array();
    while (!columns.empty()) {
      Column blocks;
      for (const Member& member : members) blocks.push_back(columns.front()[member.position]);
      if (std::ranges::contains(blocks, nullptr)) {
        calls.push_back(choice(columns, members));
      } else {
        calls.push_back(loop(blocks, members));
        columns = columns.subspan(1);
      }
    }
    Json steps = own_time(members);
    append(steps, calls);
    return steps;
  }

  /// Takes the waits out of the members' self time, and returns their step; null if there are none.
  /// A member that waited gets the self time of one that did not, which keeps their distribution.
  Json take_waits(Members& members) {
    std::vector<double> times;
    for (const Member& member : members) times.push_back(member.self);
    if (times.empty()) return nullptr;
    const double outlier = std::max(max_work, 10 * quantile(times, 0.49));
    const double min_length = std::min(waits_.min_length, outlier);
    if (std::erase_if(times, [&](double time) { return time >= min_length; }) == 0) return nullptr;
    const double work =
        times.empty() ? std::min(waits_.work, min_length)
                      : std::reduce(times.begin(), times.end()) / static_cast<double>(times.size());
    Json step = Json::object();
    if (!times.empty()) {
      step["probability"] = estimates_.probability(
          samples_of(members, [&](const Member& member) { return member.self >= min_length; }));
    }
    Samples lengths;
    for (Member& member : members) {
      if (member.self < min_length) continue;
      lengths.push_back({member.self - work, member.trace});
      member.self = times.empty() ? work : times[lengths.size() % times.size()];
    }
    if (!waits_.is_proxy) totals_.waits += lengths.size();
    step["delay"] = duration(std::move(lengths));
    if (waits_.is_guess) step[guessed_wait_key] = true;
    return step;
  }

  /// All self time of a sequence is one step, which keeps the file short and its parts correlated.
  Json own_time(Members members) {
    const Json wait = take_waits(members);
    Samples work = samples_of(members, &Member::self);
    Samples delay = samples_of(members, &Member::transit);

    if (mean_value(work) > max_work || mean_value(work) < negligible_share * mean_value(delay)) {
      delay = samples_of(members, &Member::time);
      work.clear();
    } else if (mean_value(delay) < 0.5 * mean_value(work)) {
      work = samples_of(members, &Member::time);
      delay.clear();
    }
    Json steps = Json::array();
    if (mean_value(work) >= 1e-6) {
      totals_.work[service_] += mean_value(work) * static_cast<double>(work.size());
      steps.push_back({{"work", duration(std::move(work))}});
    }
    if (mean_value(delay) > negligible_share * latency_) {
      steps.push_back({{"delay", duration(std::move(delay))}});
    }
    if (!wait.is_null()) steps.push_back(wait);
    return steps;
  }

  /// Takes the first column, which only some members have, with the following ones that depend on
  /// it or exclude it. The branches get the members' self time if it differs between them.
  Json choice(Columns& columns, Members& members) {
    const auto has = [](const Column& column) {
      return [&column](const Member& member) { return column[member.position] != nullptr; };
    };
    const Samples taken = samples_of(members, has(columns.front()));

    const bool splits =
        std::abs(clear_slope(taken, samples_of(members, &Member::time))) > 0.02 * latency_;
    Members rest = members;
    for (Member& member : splits ? members : rest) member.self = member.transit = 0;
    std::vector<std::pair<Samples, Json>> branches;
    Members placed;
    ++depth_;
    while (!columns.empty() && std::ranges::none_of(placed, has(columns.front()))) {
      Members branch;
      std::ranges::copy_if(rest, std::back_inserter(branch), has(columns.front()));
      std::erase_if(rest, has(columns.front()));
      const auto is_within = [&](const Column& column) {
        return std::ranges::none_of(rest, has(column)) &&
               std::ranges::none_of(placed, has(column)) &&
               (depth_ < max_branch_depth || std::ranges::all_of(branch, has(column)));
      };
      std::size_t length = 1;
      while (length < columns.size() && is_within(columns[length])) ++length;
      branches.emplace_back(samples_of(branch, &Member::time),
                            steps_in(columns.first(length), branch));
      placed.insert(placed.end(), branch.begin(), branch.end());
      columns = columns.subspan(length);
    }
    --depth_;
    if (!rest.empty()) branches.emplace_back(samples_of(rest, &Member::time), own_time(rest));
    if (branches.size() == 2) {
      Json step = as_step(branches[0].second, {{"probability", estimates_.probability(taken)}});
      if (!branches[1].second.empty()) step["otherwise"] = branches[1].second;
      return step;
    }
    Json options = Json::array();
    for (auto& [samples, steps] : branches) {
      if (steps.empty()) steps.push_back({{"delay", "0ms"}});
      for (Sample& sample : samples) sample.value = 1;
      options.push_back(as_step(steps, {{"weight", estimates_.weight(std::move(samples))}}));
    }
    return {{"one_of", options}};
  }

  /// Self time that grows with the number of iterations moves into the loop.
  Json loop(const Column& blocks, Members& members) {
    Column items;
    Samples counts;
    double concurrent = 0;
    std::uint32_t concurrency = 1;
    for (const Block* block : blocks) {
      for (const Block& item : block->iterations()) items.push_back(&item);
      counts.push_back({static_cast<double>(block->iterations().size()), block->trace});
      concurrency = std::max(concurrency, block->concurrency);
      if (block->kind == Block::Kind::loop) concurrent += block->concurrency > 1 ? 1 : -1;
    }
    Json body = step(items);
    if (items.size() == blocks.size()) return body;
    Json steps = body.size() == 1 && body.contains("steps") ? body["steps"] : Json::array({body});
    Json modifiers{{"for_each", estimates_.count(counts)}};
    if (concurrent > 0) {
      modifiers["concurrency"] = std::min(concurrency, 10'000U);
      return as_step(steps, modifiers);
    }
    for (const auto part : {&Member::self, &Member::transit}) {
      const Samples times = samples_of(members, part);
      const double each =
          std::min(clear_slope(counts, times), mean_value(times) / mean_value(counts));
      if (each * mean_value(counts) <= 0.05 * latency_) continue;
      for (std::size_t i = 0; i < members.size(); ++i) {
        members[i].*part = std::max(0.0, members[i].*part - each * counts[i].value);
      }
      if (part == &Member::self) totals_.work[service_] += each * static_cast<double>(items.size());
      steps.push_back({{part == &Member::self ? "work" : "delay", duration_text(each)}});
    }
    return as_step(steps, modifiers);
  }

  Json step(const Column& blocks) {
    const Block& first = *blocks.front();
    if (first.kind == Block::Kind::sequence) return {{"steps", sequence(blocks, false)}};
    if (first.kind == Block::Kind::parallel) return parallel(blocks);
    const Target& target = map_.targets[first.target];
    const Component& component = map_.components[target.component];
    totals_.calls.emplace(endpoint_, first.target);
    if (target.component != service_) totals_.upstreams[service_].insert(target.component);
    Json result;
    if (first.kind == Block::Kind::transaction) {
      result = {{"transaction", component.name}, {"steps", sequence(bodies_of(blocks), true)}};
    } else if (component.kind == Component::Kind::broker) {
      result = batch_of(publish(target, component.name + "/" + target.name), blocks);
    } else if (component.has_endpoints()) {
      result = call(blocks, component.name + "/" + target.name, target.component != service_);
    } else {
      result = query(blocks, target, component);
    }
    if (2 * std::ranges::count_if(blocks, &Block::background) > std::ssize(blocks)) {
      result["wait"] = false;
    }
    return result;
  }

  static Column bodies_of(const Column& blocks) {
    Column bodies;
    for (const Block* block : blocks) {
      if (!block->items.empty()) bodies.push_back(&block->items.front());
    }
    return bodies;
  }

  Json batch_of(const Json& message, const Column& blocks) {
    const int largest = std::ranges::max(blocks, {}, &Block::messages)->messages;
    if (largest == 1) return message;
    Samples sizes;
    for (const Block* block : blocks)
      sizes.push_back({static_cast<double>(block->messages), block->trace});
    return as_step(Json::array({message}), {{"for_each", estimates_.count(std::move(sizes))},
                                            {"concurrency", std::min(largest, 10'000)}});
  }

  static Json publish(const Target& topic, const std::string& name) {
    Json spread{{"publish", name}};
    if (!topic.partitions.empty()) spread["key"] = "new";
    const double hot = significant(topic.hot_key_share(), 3);
    if (hot == 0) return spread;
    spread["weight"] = significant(1 - hot, 3);
    return {{"one_of", {Json{{"publish", name}, {"keys", 1}, {"weight", hot}}, spread}}};
  }

  /// Where no call gave up, the traced attempts are only a lower bound. If calls would probably
  /// have given up at that bound, it is raised until they would not.
  static int max_attempts(const Column& blocks) {
    int attempts = std::ranges::max(blocks, {}, &Block::attempts)->attempts;
    const auto calls = static_cast<double>(blocks.size());
    double sent = 0;
    for (const Block* each : blocks) sent += each->attempts;
    const auto expected_failures = [&] { return calls * std::pow(1 - calls / sent, attempts); };
    if (std::ranges::any_of(blocks, &Block::gave_up) || expected_failures() < 0.2) return attempts;
    std::set<Index> traces;
    for (const Block* each : blocks) traces.insert(each->trace);
    const double allowed =
        std::min(0.01, max_untraced_error_ratio * static_cast<double>(traces.size()));
    while (attempts < 10 && expected_failures() > allowed) ++attempts;
    return attempts;
  }

  /// A failed call in a request that succeeded shows that the call is optional.
  Json call(const Column& blocks, const std::string& endpoint, bool is_remote) {
    Json result{{"call", endpoint}};
    const int attempts = max_attempts(blocks);
    if (attempts > 1 && is_remote) {
      result["attempts"] = attempts;
      totals_.retried[service_].emplace(endpoint_, blocks.front()->target);
    }
    if (std::ranges::any_of(blocks, &Block::failed)) {
      result["optional"] = true;
      totals_.optional.insert(map_.targets[blocks.front()->target].component);
    }
    return result;
  }

  Json query(const Column& blocks, const Target& target, const Component& store) {
    const bool reads = target.verb == Verb::read || target.verb == Verb::begin;
    const bool at_cache = store.kind == Component::Kind::cache;
    Json result{{reads ? "get" : target.verb == Verb::remove ? "delete" : "put", store.name}};
    if (target.verb == Verb::set && missed_ == target.component) return result;
    // Traces do not show rows, so a write contends with no other.
    if (!reads) result["key"] = "new";
    if (store.system == "s3") return result;  // It takes no query cost.
    Samples times;
    for (const Block* block : blocks) {
      times.push_back({std::max(0.0, block->own - (at_cache ? cache_work : 0)), block->trace});
    }
    if (!at_cache) {
      totals_.work[target.component] += mean_value(times) * static_cast<double>(times.size());
    }
    const double longest = std::ranges::max(times, {}, &Sample::value).value;
    result[at_cache ? "delay" : "work"] = duration(std::move(times));
    if (caches_.caches.contains(target.component) && longest > 0.8 * cache_timeout) {
      result["timeout"] = duration_text(significant(2 * longest, 1));
    }
    // A counter or a rate limiter is required, although it lives in a cache.
    if (target.verb == Verb::write && missed_ == no_index &&
        caches_.caches.contains(target.component)) {
      result["on_failure"] = Json::array({{{"fail", "unavailable"}}});
    }
    const Column misses = bodies_of(blocks);
    if (misses.empty()) return result;
    if (!caches_.tables.contains(blocks.front()->target)) {
      Json steps = Json::array({result});
      append(steps, sequence(misses, true));
      return {{"steps", steps}};
    }
    const CacheTable& table = caches_.tables.at(blocks.front()->target);
    if (!table.name.empty()) {
      result.update({{"table", table.name}, {"key", "random"}, {"keys", table.space.keys}});
    }
    const Index outer = std::exchange(missed_, target.component);
    result["on_miss"] = sequence(misses, true);
    missed_ = outer;
    return result;
  }

  Json parallel(const Column& blocks) {
    std::map<std::uint64_t, Column> branches;
    for (const Block* block : blocks) {
      for (const Block& branch : block->items) branches[branch.label].push_back(&branch);
    }
    Json steps = Json::array();
    for (const auto& [label, lanes] : branches) {
      Json modifiers = Json::object();
      if (lanes.size() < blocks.size()) {
        Samples taken;
        for (const Block* block : blocks) {
          const auto count = std::ranges::count(block->items, label, &Block::label);
          taken.push_back({static_cast<double>(count), block->trace});
        }
        modifiers["probability"] = estimates_.probability(std::move(taken));
      }
      steps.push_back(as_step(sequence(lanes, false), modifiers));
    }
    return {{"parallel", steps}};
  }

  const SystemMap& map_;
  const CacheFit& caches_;
  Estimates& estimates_;
  FlowTotals& totals_;
  const Waits waits_;
  const Index endpoint_;
  const Index service_;
  double latency_ = 0;
  int depth_ = 0;            ///< It counts the enclosing branches.
  Index missed_ = no_index;  ///< the cache whose on_miss is being written
};

}  // namespace

Json steps_for(Index endpoint, const std::vector<Block>& shapes, const FlowContext& context) {
  return FlowWriter(endpoint, context).write(shapes);
}

}  // namespace faultline::traces
