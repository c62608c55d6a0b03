// How the mover has many rows move at once, if the shards can (model/bundle.hpp). It only gives
// orders: the shard that is to have the rows fetches them from the one that has them.
//
// There is one attempt at a time for each bundle. An order has a deadline, behind which nobody
// begins with it any more, and the mover does not try again before. So what an attempt has left
// behind comes before the next one, and before what clients write when the keys are open again.
#include <algorithm>
#include <map>
#include <utility>

#include <faultline/calling/together.hpp>
#include <faultline/sharded/sharded.hpp>

namespace faultline::sharded {

/// All keys that are under way at `step`, or only what is left of them at the source.
Task<> Mover::carry_all(Step step, bool names_only) {
  if (parameters_.row_size) co_return co_await carry_every_key(step, names_only);
  Parcels parcels;
  for (const auto& [source, keys] : written_keys_under_way(step)) {
    for (const Key key : keys) {
      parcels[{source, names_only ? source : course().place_of(key, step).shard}].add(key);
    }
  }
  co_await carry(std::move(parcels), names_only);
}

/// The same of a full store, in which those have a row, too, that nobody has written.
Task<> Mover::carry_every_key(Step step, bool names_only) {
  constexpr std::uint64_t most_keys = 1U << 20U;  // one bit each, for every source
  for (std::uint64_t number = 0;;) {
    Parcels parcels;
    Course::Stretch stretch{};
    std::uint64_t looked_at = 0;
    do {
      stretch = course().stretch(step, number++);
      looked_at += stretch.last - stretch.first;
      for (Key key = stretch.first; key < stretch.last; ++key) {
        if (!course().may_move(key, step)) continue;
        const Course::Place place = course().place_of(key, step);
        if (!place.under_way) continue;
        const std::uint32_t source = course().source_of(key, step);
        parcels[{source, names_only ? source : place.shard}].add(key);
      }
    } while (!stretch.empty() && stretch.last < end_ && looked_at < most_keys);
    const bool some = co_await carry(std::move(parcels), names_only);
    if (stretch.empty() || (!some && stretch.first >= end_)) break;
  }
}

/// Whether there was anything.
Task<bool> Mover::carry(Parcels parcels, bool names_only) {
  bool some = false;
  for (auto next = parcels.begin(); next != parcels.end();) {
    std::vector<Task<std::uint64_t>> several;
    for (; next != parcels.end() && several.size() < moving().at_once; ++next) {
      const auto [source, target] = next->first;
      several.push_back(carry_parcel(source, target, std::move(next->second), names_only));
    }
    const std::vector<std::uint64_t> rows =
        co_await together(context_.endpoint(), std::move(several));
    some |= std::any_of(rows.begin(), rows.end(), [](std::uint64_t found) { return found > 0; });
  }
  co_return some;
}

/// One bundle after the other, no faster than allowed. How many rows there were.
Task<std::uint64_t> Mover::carry_parcel(std::uint32_t source, std::uint32_t target, KeySet keys,
                                        bool names_only) {
  const FirstRows first = names_only ? FirstRows{} : parameters_.first_rows();
  CopyRows order(FetchRows(Shared<KeySet>::make(std::move(keys)), first));
  order.wanted.most = moving().batch;
  order.names_only = names_only;
  std::uint64_t rows = 0;
  for (bool all = false; !all;) {
    const Time begun = context_.elapsed();
    const RowsCopied copied = co_await carry_bundle(order, source, target);
    all = copied.all;
    order.wanted.key = copied.next;
    rows += copied.rows;
    if (names_only) continue;
    context_.emit(keys_moved, copied.rows);
    context_.emit(data_moved, copied.size);
    if (!moving().rate) continue;
    paid_until_ = std::max(paid_until_, begun) +
                  from_seconds(static_cast<double>(copied.size) / *moving().rate);
    const Duration early = paid_until_ - context_.elapsed();
    if (early > Duration::zero()) co_await sleep(early);
  }
  co_return rows;
}

/// Tries until it is there. Shards have leaders: whoever refuses, or is silent, may not be one. And
/// who is silent may have had too much to carry.
Task<RowsCopied> Mover::carry_bundle(CopyRows& order, std::uint32_t source, std::uint32_t target) {
  using Ending = RowsCopied::Ending;
  RowsCopied nothing_left;
  nothing_left.all = true;
  for (std::uint32_t refusals = 0;;) {
    const std::uint32_t turn = contacts_[target];
    const std::uint32_t turn_of_source = contacts_[source];
    const EndpointId node = shards_.node_of(target, turn);
    order.source = shards_.node_of(source, turn_of_source);
    const RowsCopied copied = co_await give_order(node, order);
    if (copied.ending == Ending::done) co_return copied;
    const bool by_source = copied.ending == Ending::withheld || copied.ending == Ending::silent;
    // Several bundles go at once: whoever comes first turns to the next node, for all.
    std::uint32_t& contact = contacts_[by_source ? source : target];
    if (contact == (by_source ? turn_of_source : turn)) ++contact;
    if (copied.ending == Ending::silent || copied.ending == Ending::in_doubt) {
      order.wanted.most = std::max<Bytes>(order.wanted.most / 2, 1);
    } else if (++refusals % shards_.nodes_each() == 0) {
      if (has_left(source)) co_return nothing_left;  // it may have been switched off since
      co_await sleep(parameters_.call.timeout / 10);
    }
  }
}

/// Who is dead gets none: else nobody could try again before its deadline. (Whether the source is
/// alive the receiver sees, who has to reach it.)
Task<RowsCopied> Mover::give_order(EndpointId node, CopyRows& order) {
  const Duration timeout = parameters_.call.timeout;
  RowsCopied copied;
  const HealthCheck check;
  const std::optional<Health> alive =
      co_await call<Node>(context_.endpoint(), node, check, timeout);
  co_await in_office();
  if (!alive) co_return copied;
  const Duration patience = patience_for_bundle();
  order.deadline = context_.elapsed() + patience;
  const std::optional<RowsCopied> answer =
      co_await call<Node>(context_.endpoint(), node, order, patience + timeout);
  co_await in_office();
  copied.ending = RowsCopied::Ending::in_doubt;
  co_return answer.value_or(copied);
}

/// Says which shard has which rows of before the run. Of a piece that is under way that is whoever
/// has had it so far.
void divide_first_rows(const Context& context, const Parameters& parameters,
                       std::shared_ptr<const Course> course, Step step) {
  if (!parameters.row_size) return;
  // A course may learn more, and outlive whoever goes by it: of this step it says the same for
  // ever.
  const auto shard_of = [course = std::move(course), step](Key key) {
    const Course::Place place = course->place_of(key, step);
    return place.under_way ? course->source_of(key, step) : place.shard;
  };
  context.service().upstreams.front().first_rows->divide(parameters.first_rows(), shard_of);
}

/// To fetch it, and to take it in.
Duration Mover::patience_for_bundle() const {
  constexpr double least_bandwidth = 1e6;
  return 2 * parameters_.call.timeout +
         from_seconds(static_cast<double>(moving().batch) / least_bandwidth);
}

}  // namespace faultline::sharded
