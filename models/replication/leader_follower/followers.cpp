#include "models/replication/leader_follower/followers.hpp"

#include <algorithm>
#include <utility>

#include "models/replication/leader_follower/events.hpp"
#include "sim/components/replication/majority.hpp"

namespace faultline::leader_follower {

void Followers::reset(const std::vector<EndpointId>* waited_for) {
  all_.clear();
  for (const EndpointId peer : nodes()) {
    if (peer == self()) continue;
    Follower follower;
    follower.node = peer;
    follower.next = log().last() + 1;
    follower.has_data = group_.member(peer).has_data;
    follower.waited_for = waited_for != nullptr ? std::ranges::contains(*waited_for, peer)
                                                : group_.member(peer).acknowledges();
    all_.push_back(follower);
  }
  shippable_ = log().last();
  acks_timed_out_ = false;
}

void Followers::follow_group() {
  for (Follower& each : all_) {
    const Member& member = group_.member(each.node);
    if (member.has_data == each.has_data) continue;
    each = {.node = each.node,
            .has_data = member.has_data,
            .waited_for = false,
            .next = shippable_ + 1};
  }
}

std::size_t Followers::required_acks() const {
  if (parameters_.replication == Replication::asynchronous) return 0;
  std::size_t acks = group_.members().acks();
  if (parameters_.replication == Replication::semi_synchronous && flawed(Flaw::acknowledges_early))
    --acks;  // the flaw: almost as many
  // To stay available, the leader does not wait for unreachable followers.
  return parameters_.available() ? std::min<std::size_t>(acks, standing().following - 1) : acks;
}

/// Counts the followers that answer, have caught up, and have been sent the whole log.
std::size_t Followers::followers_in_step() const {
  const Time since = recently();
  return static_cast<std::size_t>(std::ranges::count_if(all_, [&](const Follower& each) {
    return each.waited_for && each.contact >= since && each.match >= each.missed &&
           each.next > shippable_;
  }));
}

/// Up to where so many of the followers that count have the log.
Index Followers::acknowledged_by(std::size_t acks) const {
  if (acks == 0 || acks_timed_out_) return log().last();
  indexes_.clear();
  for (const Follower& follower : all_) {
    if (follower.waited_for)
      indexes_.push_back(std::min(follower.match, follower.counted.value_or(follower.match)));
  }
  return acks <= indexes_.size() ? reached_by(acks, indexes_) : 0;
}

void Followers::stop_waiting() {
  if (!std::exchange(acks_timed_out_, true)) emit(leader_follower::acks_timed_out);
}

void Followers::advance(Follower& follower, Index match) {
  assert(match > follower.match);
  follower.match = match;
  follower.next = std::max(follower.next, follower.match + 1);
  if (acks_timed_out_) acks_timed_out_ = followers_in_step() < required_acks();
}

/// It has answered a message that was sent at that time.
void Followers::hear(Follower& sender, Time sent) {
  if (sent > sender.contact + 5 * parameters_.heartbeat) {
    // It was away, so whatever was in flight to it is lost.
    sender.patient_until = now();
    sender.advanced = sender.match;
    sender.missed = sender.next - 1;
  }
  sender.contact = std::max(sender.contact, sent);
  sender.round_trip = now() - sent;
  if (!confirmations_.empty()) confirmations_.reached(majority_contact());
}

/// When this leader sent the latest message that a majority of the voters has heard.
Time Followers::majority_contact() const {
  const std::size_t others = majority(group_.voters().size()) - (group_.own().votes ? 1 : 0);
  if (others == 0) return now();
  contacts_.clear();
  for (std::size_t i = 0; i < all_.size(); ++i) {
    if (group_.members()[i < context_.number() ? i : i + 1].votes) {
      contacts_.push_back(all_[i].contact);
    }
  }
  return reached_by(others, contacts_);
}

/// A follower that has not answered since then is taken for absent.
Time Followers::recently() const { return now() - poll_timeout() - parameters_.heartbeat; }

Standing Followers::standing() const {
  Standing mine{1, leadership_.term()};
  for (const Follower& follower : all_) {
    if (follower.contact > Time::min() &&
        now() < follower.contact + parameters_.election_timeout_min) {
      ++mine.following;
    }
  }
  return mine;
}

std::size_t Followers::good_replicas(const Connections& connections) const {
  const Time since = now() - parameters_.min_replicas_max_lag;
  // The first leader's replicas were connected before the run.
  const bool is_first = leadership_.is_initial();
  return static_cast<std::size_t>(std::ranges::count_if(all_, [&](const Follower& each) {
    const bool has_disconnected = each.follows_another || connections.is_refused(each.node);
    return each.has_data && !has_disconnected &&
           std::max(each.contact, is_first ? Time{} : Time::min()) >= since;
  }));
}

}  // namespace faultline::leader_follower
