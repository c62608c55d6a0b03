// How the holder of the leader lock keeps it.
#include <algorithm>
#include <utility>

#include "models/replication/leader_follower/systems/patroni/lock.hpp"

namespace faultline::leader_follower {

/// Patroni keeps its settings in the store, so a change reaches the leader only with a renewal.
void Lock::read_settings() {
  loop_wait_ = *parameters_.loop_wait;
  lease_ = parameters_.lease.value_or(
      std::min(loop_wait_ + *parameters_.retry_timeout, *parameters_.ttl));
  failsafe_ = *parameters_.failsafe_mode;
}

Task<> Lock::keep_lease(Term term, Duration pause) {
  co_await sleep(pause);
  while (leadership.leads(term)) {
    const Time before = looped_;
    if (store_) {
      co_await run_loop(term);
    } else {
      spawn(run_loop(term));  // its pings are not retransmitted, so attempts overlap
    }
    const Duration retry = std::min({parameters_.heartbeat, store_timeout(), loop_wait_});
    if (looped_ == before) co_await sleep(retry);
    if (looped_ == before) continue;
    co_await sleep(std::max(looped_ + loop_wait_ - now(), Duration::zero()));
  }
}

/// One pass of Patroni's loop. In failsafe_mode, a majority would not do: the store may be on the
/// side of the others.
Task<> Lock::run_loop(Term term) {
  const bool renewed = co_await renew();
  if (renewed && has_leases()) spawn(write_status_aside(term));
  if (renewed || !failsafe_ || !leadership.leads(term)) co_return;
  const Time asked = now();
  auto answers = ask(group.peers(), FailsafeCheck{term});
  const bool all = co_await answers.all(std::min(poll_timeout(), store_timeout()));
  if (!all || !leadership.leads(term)) co_return;
  renewed_ = std::max(renewed_, asked);
  looped_ = std::max(looped_, asked);
}

/// A session only has to be connected, since its pings renew the lock.
Task<bool> Lock::renew() {
  const Term term = leadership.term();
  if (writer.is_blocked()) co_await writer.unblocked();
  const Time asked = now();
  const bool reaches = co_await reaches_store(store_timeout());
  if (!reaches || !still_holds(term)) co_return false;
  read_settings();
  looped_ = std::max(looped_, asked);
  if (!has_session()) {
    lock_.expires = context_.elapsed() + *parameters_.ttl;
    renewed_ = std::max(renewed_, asked);
  }
  if (!has_leases()) record_status(asked);  // the renewal was a write
  co_return true;
}

/// A leader that finds the lock taken steps down.
bool Lock::still_holds(Term term) {
  if (leadership.leads(term) && lock_.term != term && !is_unaware()) replica.adopt(lock_.term);
  return leadership.leads(term) && lock_.term == term;
}

/// Writes its position in the log and its standbys to the store. No renewal waits for that.
Task<bool> Lock::write_status(Term term) {
  const Time asked = now();
  const bool written = co_await writes_lock(store_timeout());
  if (!written || !still_holds(term)) co_return false;
  if (has_session()) touch_session(asked);
  record_status(asked);
  co_return true;
}

void Lock::record_status(Time asked) {
  recorded_ = now();
  lock_.min_log = shortest_promotable_log();
  if (parameters_.min_acks) record_standbys(asked);
}

/// The store's leader has heard of the session at `heard`. While it is connected, a leader relies
/// on the session for as long as that lasts.
void Lock::touch_session(Time heard) {
  lock_.expires = std::max(lock_.expires, context_.elapsed() - (now() - heard) + *parameters_.ttl);
  renewed_ = std::max(renewed_, std::min(now(), heard + *parameters_.ttl - lease_));
}

/// A leader that is disconnected retries for retry_timeout, from wherever its loop is.
Task<> Lock::keep_session() {
  for (;;) {
    const std::optional<Duration> age = co_await store_->session().ping(*parameters_.loop_wait);
    if (!leadership.leading() || writer.is_blocked()) continue;
    if (age) {
      if (still_holds(leadership.term())) touch_session(now() - *age);
      continue;
    }
    renewed_ = std::min(renewed_, now() + *parameters_.retry_timeout - lease_);
    if (failsafe_) spawn(run_loop(leadership.term()));
  }
}

/// Patroni keeps the lock for a primary that recovers. It deletes it if that takes too long or
/// the data is gone, except from the session of its former process.
Task<> Lock::hold_while_starting() {
  const bool has_data = disk().member.get();
  if (!has_data && has_session()) co_return;
  const Time deadline = context_.elapsed() + primary_start_timeout;
  const Term term = lock_.term;
  const auto is_due = [&] {
    return lock_.term == term && context_.elapsed() < expiry() &&
           !(has_data && recovery.has_its_log());
  };
  co_await sleep(parameters_.heartbeat);
  while (is_due()) {
    const bool deletes = !has_data || context_.elapsed() >= deadline;
    Task<bool> request = deletes ? writes_lock(store_timeout()) : reaches_store(store_timeout());
    const bool reaches = co_await std::move(request);
    if (reaches && is_due()) {
      lock_.deleted = deletes;
      lock_.expires = context_.elapsed() + (lock_.deleted ? Duration{} : *parameters_.ttl);
    }
    co_await sleep(reaches ? *parameters_.loop_wait : parameters_.heartbeat);
  }
}

}  // namespace faultline::leader_follower
