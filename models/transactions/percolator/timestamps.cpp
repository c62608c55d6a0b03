// Where timestamps come from: the oracle, on the first node (section 2.3 of the paper), or clocks.
#include <algorithm>

#include "models/transactions/percolator/percolator.hpp"

namespace faultline::percolator {

/// Later than that of every transaction that has ended; none if the oracle does not answer.
Task<Timestamp> Percolator::start_timestamp() {
  if (by_clocks()) co_return clock_.next();
  const auto stamp = co_await call(nodes().front(), GetTimestamp{}, parameters_.timeout);
  co_return stamp ? stamp->timestamp : no_timestamp;
}

/// Later than `served`, the latest snapshot that was shown of what is locked by now.
Task<Timestamp> Percolator::commit_timestamp(Timestamp served) {
  if (!by_clocks()) co_return co_await start_timestamp();
  const Timestamp commit = clock_.next(flawed(Flaw::ignores_readers) ? no_timestamp : served);
  // Commit wait: whoever sees the transaction, or hears of its end, begins later than this.
  if (!flawed(Flaw::commits_early)) co_await sleep(clock_.until_past(commit));
  co_return commit;
}

/// The oracle: it gives out nothing before something higher is on disk as reserved, and begins
/// above that when it restarts.
Task<Stamp> Percolator::on(EndpointId, GetTimestamp) {
  constexpr Timestamp at_once = 10'000;
  const Timestamp given = ++last_timestamp_;
  if (given > durable_.reserved.get()) durable_.reserved.set(given + at_once);
  if (given > reserved_until_) {
    const Timestamp reserved = durable_.reserved.get();
    co_await persist(8);
    reserved_until_ = std::max(reserved_until_, reserved);
  }
  co_return Stamp{given};
}

}  // namespace faultline::percolator
