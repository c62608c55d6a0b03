// Which nodes one request is sent to.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/components/rpc/node_health.hpp"
#include "sim/model/contact.hpp"

namespace faultline {

/// How an attempt ended, as its sender knows it.
enum class Ending : std::uint8_t {
  well,
  refused,    ///< The node reported a failure or an unknown outcome.
  silent,     ///< no answer in time, or the connection was refused or reset
  overtaken,  ///< another node was faster; what became of this one is not known
  not_asked   ///< it was chosen, but there was no need any more
};

/// Chooses the nodes that one request tries in sequence, and learns from each attempt.
class Candidates {
 public:
  virtual ~Candidates() = default;
  /// Returns the node to ask now, or nothing if the request is given up.
  virtual std::optional<EndpointId> next() = 0;
  /// Returns a node not yet asked that may race the current one, or nothing for no race.
  virtual std::optional<EndpointId> rival() = 0;
  /// Called once for each chosen node, with the duration of its attempt.
  virtual void ended(EndpointId node, Ending ending, Duration took) = 0;
  /// Whether next() has another node that is not known to be down or failing.
  virtual bool can_fail_over() const = 0;
  /// A node has answered with a newer shard map. Whether to send `request` again at once.
  virtual bool redirected(Request& /*request*/, const MapNews& /*update*/) { return false; }
  /// The node that was asked has forwarded the request to `leader`.
  virtual void forwarded_to(EndpointId /*leader*/) {}
  /// The pause, beyond the backoff, before the failed attempt is retried. None forbids the retry.
  virtual std::optional<Duration> retry_after() { return Duration::zero(); }
};

/// What a driver does: it asks the leader if it knows one, else the node that its rule gives, and
/// spreads the requests of unhealthy nodes over the others by the same rule.
class NodeSelection : public Candidates {
 public:
  /// `health`: null for a naive client, which has only the rule.
  NodeSelection(Route route, bool reads, NodeHealth* health, bool follows_leader)
      : route_(route),
        health_(health),
        reads_(reads),
        follows_leader_(follows_leader && health != nullptr) {}

  std::optional<EndpointId> next() override;
  std::optional<EndpointId> rival() override;
  void ended(EndpointId /*node*/, Ending /*ending*/, Duration /*took*/) override {}
  bool can_fail_over() const override;
  void forwarded_to(EndpointId leader) override;

  /// From now on the request goes to other nodes: those of another shard, say.
  void reroute(const NodeOrder& nodes);

 private:
  EndpointId choose();
  /// One of the nodes with the least penalty.
  EndpointId avoid(EndpointId preferred);
  /// 0 for a healthy node that was not asked last; more for worse ones.
  int penalty(EndpointId node) const;
  int least_penalty() const;

  Route route_;
  NodeHealth* health_;
  bool reads_;
  bool follows_leader_;
  EndpointId last_ = no_endpoint;
  std::size_t asked_ = 0;
};

}  // namespace faultline
