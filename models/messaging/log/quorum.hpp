// The controller quorum (KRaft), in which every broker votes: which broker is the controller, and
// whether a majority can be reached.
#pragma once

#include <functional>

#include "models/messaging/log/cluster.hpp"

namespace faultline::commit_log {

class Quorum {
 public:
  /// `learn` is given the metadata that the active controller announces.
  Quorum(BrokerContext& broker, std::function<void(const Shared<Metadata>&)> learn);

  Task<> run();
  /// The active controller, as far as this broker knows; no_broker if it knows none.
  BrokerId controller() const { return controller_; }
  bool is_controller() const { return controller_ == broker_.id(); }
  Time controller_since() const { return since_; }
  /// A round trip to a majority; false if there was none.
  Task<bool> replicate();
  /// Like replicate(), and returns true if this broker may then change the metadata.
  Task<bool> replicate_as_controller();
  /// Like replicate(), and returns true if this broker may then change groups and transactions.
  Task<bool> replicate_as_coordinator();
  bool is_coordinator() const {
    return broker_.registered() && broker_.metadata->coordinator == broker_.id();
  }
  /// Sends the metadata to all brokers.
  Task<> announce();

  Ack on(BrokerId from, const Announce& announce);
  Ack on(Vote vote) const;

 private:
  template <class Message>
  Task<bool> ask_majority(Message message);
  Task<> catch_up();

  BrokerContext& broker_;
  std::function<void(const Shared<Metadata>&)> learn_;
  std::vector<EndpointId> peers_;
  BrokerId controller_ = no_broker;
  std::uint64_t term_ = 1;
  Time heard_;  ///< from the controller; the controller: from a majority
  Time since_{};
  Shared<Metadata> unapplied_;  ///< the latest announced, while it catches up
};

}  // namespace faultline::commit_log
