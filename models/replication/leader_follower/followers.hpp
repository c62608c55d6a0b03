// The leader's record of its followers: what each has, when it last answered, and whose
// acknowledgements a write waits for.
#pragma once

#include <cassert>
#include <optional>
#include <vector>

#include "models/replication/leader_follower/connections.hpp"
#include "models/replication/leader_follower/leadership.hpp"
#include "sim/components/replication/waiting.hpp"

namespace faultline::leader_follower {

struct Follower {
  EndpointId node{};
  bool has_data = true;
  bool waited_for = true;  ///< its acknowledgements count
  bool leaving = false;
  bool follows_another = false;
  Index match = 0;                 ///< it has all up to here
  std::optional<Index> counted{};  ///< If set, only this much of `match` counts for a commit.
  Index next = 1;                  ///< the entry to send next
  Index missed = 0;                ///< the last entry that was sent while it was away
  bool probing = true;             ///< where the logs agree is not known yet
  bool in_snapshot = false;        ///< A snapshot is in flight.
  Time installed = Time::min();    ///< when it last said that it has one
  Time entries_sent = Time::min();
  // A bulk transfer of rows may be in flight, and later messages overtake it.
  Index bundle = 0;                  ///< This is the transfer's last entry.
  Index advanced = 0;                ///< It had come this far when it last missed entries.
  Time patient_until = Time::min();  ///< Missed entries are not sent again before this time.
  Time contact = Time::min();        ///< when we sent the latest message that it has answered
  std::optional<Index> join_goal{};  ///< It has caught up once it has this entry.
  Duration round_trip{0};            ///< Only the diagnosis reads this latest round trip.
};

class Followers : Part {
 public:
  Followers(const Part& part, const Group& group, const Leadership& leadership)
      : Part(part), group_(group), leadership_(leadership) {}

  /// A reign begins. `waited_for`: those whose acknowledgements count; all with data if it is null.
  void reset(const std::vector<EndpointId>* waited_for);
  /// Forgets all about a node that has left the group, or has come to join it.
  void follow_group();

  auto begin() { return all_.begin(); }
  auto end() { return all_.end(); }
  auto begin() const { return all_.begin(); }
  auto end() const { return all_.end(); }
  Follower& at(EndpointId node) {
    const std::uint32_t number = context_.number_of(node);
    Follower& follower = all_[number < context_.number() ? number : number - 1];
    assert(follower.node == node);
    return follower;
  }

  /// Entries beyond this wait for their sync or their ship_delay.
  Index shippable() const { return shippable_; }
  void allow_shipping(Index index) {
    assert(index <= log().last());
    shippable_ = index;
  }

  // Acknowledgements.
  std::size_t required_acks() const;
  Index acknowledged_by(std::size_t acks) const;
  /// After ack_timeout, replication is asynchronous until enough followers have caught up.
  bool acks_timed_out() const { return acks_timed_out_; }
  void stop_waiting();
  void advance(Follower& follower, Index match);

  // Contact.
  void hear(Follower& sender, Time sent);
  Time majority_contact() const;
  Time recently() const;
  Standing standing() const;
  std::size_t good_replicas(const Connections& connections) const;
  /// Waits until a majority has answered a message that was sent at `asked` or later.
  auto confirmation(Time asked) {
    return confirmations_.until(context_.endpoint(), asked, parameters_.timeout);
  }
  void cancel_confirmations() { confirmations_.give_up(); }

 private:
  std::size_t followers_in_step() const;

  const Group& group_;
  const Leadership& leadership_;
  std::vector<Follower> all_;
  Index shippable_ = 0;
  bool acks_timed_out_ = false;
  WaitingLine<Time> confirmations_;
  mutable std::vector<Index> indexes_;  ///< scratch
  mutable std::vector<Time> contacts_;  ///< scratch
};

}  // namespace faultline::leader_follower
