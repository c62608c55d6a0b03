#include "models/messaging/log/obstacles.hpp"

#include <algorithm>

#include "models/messaging/log/assignors.hpp"
#include "models/messaging/log/monitor.hpp"
#include "models/messaging/records/publish.hpp"
#include "sim/components/replication/leader_group.hpp"

namespace faultline::commit_log {
namespace {

constexpr ObstacleKind below_min_in_sync{
    "too_few_replicas",
    "partitions of {service} had only {have} of {of} replicas in sync, and need {need}"};
constexpr ObstacleKind partition_offline{
    "no_candidate", "partitions of {service} had no leader, as none of their in-sync replicas ran"};
constexpr ObstacleKind silent_broker{"detection",
                                     "{service} had not yet given up on the silent broker {node}"};
constexpr ObstacleKind leader_cut_off{
    "leader_unreachable",
    "producers were cut off from the leaders of their partitions, such as {node}"};
constexpr ObstacleKind stalled_producer{
    "stalled_connection", "producers still waited for an answer from {node}, which was {state}"};
constexpr ObstacleKind old_session{
    "detection", "{node} had restarted, but could not register until its old session had expired"};
constexpr ObstacleKind deposed_leader{
    "stalled_connection",
    "producers still waited for {node}, which did not know that it had been replaced"};
constexpr ObstacleKind retransmission{"stalled_connection",
                                      "producers waited for TCP to retransmit to {node}"};
constexpr ObstacleKind silent_controller{"election", "{service} had to replace its controller"};
constexpr ObstacleKind slow_replica{
    "replica_behind",
    "commits of {service} waited for every in-sync replica, and a slow one stayed in sync"};
constexpr ObstacleKind no_controller{
    "no_majority",
    "{service} could not replace {node} without a controller: {have} of its {of} voters could be "
    "reached, and a majority is {need}"};
constexpr ObstacleKind no_controller_or_replicas{
    "no_majority",
    "{service} had no majority of its controllers, and with {node} {state}, partitions had only "
    "{have} of the {need} in-sync replicas that they need"};

/// The remedy for min_insync_replicas with so many replicas in sync.
std::string_view lower_minimum(std::size_t in_sync) { return in_sync >= 2 ? "2" : "1"; }

/// `broker` is needed, and the leader or the client does not reach it. None if it keeps its
/// session.
Obstacle until_fenced(const BrokerContext& own, const Inquiry& inquiry, EndpointId broker) {
  const auto nodes = own.node.nodes();
  const auto lacks_majority = [&](EndpointId from) {
    return unless_majority(inquiry.count_reached(from, nodes), nodes.size());
  };
  if (inquiry.runs(broker) && !lacks_majority(broker)) return {};
  Obstacle found = lacks_majority(own.node.self());
  const auto is_in_majority = [&](EndpointId node) {
    return inquiry.reaches(inquiry.client, node) && !lacks_majority(node);
  };
  if (!found || std::ranges::any_of(nodes, is_in_majority)) {
    if (broker == nodes[own.replicated.controller])
      return {&silent_controller, "controller_timeout", "x0.5", broker};
    return {&silent_broker, "session_timeout", "x0.5", broker};
  }
  if (own.parameters.producer.waits_for_replicas() && found.have < own.layout.min_in_sync()) {
    return {&no_controller_or_replicas,
            "min_insync_replicas",
            lower_minimum(found.have),
            broker,
            found.have,
            found.of,
            own.layout.min_in_sync()};
  }
  found.kind = &no_controller;
  found.node = broker;
  return found;
}

Obstacle obstacle_at(const BrokerContext& own, const Inquiry& inquiry, PartitionId partition) {
  const PartitionState& state = own.replicated.metadata->partitions[partition];
  const auto nodes = own.node.nodes();
  const auto replicas = own.layout.replicas(partition);
  const bool needs_followers = own.parameters.producer.waits_for_replicas();
  const bool needs_more = state.leader == no_broker ||
                          (needs_followers && size_of(state.in_sync) < own.layout.min_in_sync());
  for (std::size_t i = 0; i < replicas.size(); ++i) {
    const EndpointId node = nodes[replicas[i]];
    const bool needed = needs_more || replicas[i] == state.leader ||
                        (needs_followers && (state.in_sync & only(i)) != 0);
    const Incarnation registered = own.replicated.metadata->brokers[replicas[i]].incarnation;
    if (needed && inquiry.world.endpoint(node).since() != registered &&
        !until_fenced(own, inquiry, node))
      return {&old_session, "session_timeout", "x0.5", node};
  }
  if (state.leader == no_broker) {
    const auto runs = [&](BrokerId each) { return inquiry.runs(nodes[each]); };
    if (std::ranges::any_of(replicas, runs))
      return {&partition_offline, "unclean_election", "true"};
    return {&partition_offline, "replication_factor", "3"};
  }
  const EndpointId leader = nodes[state.leader];
  if (!inquiry.reaches(inquiry.client, leader)) {
    const Obstacle found = until_fenced(own, inquiry, leader);
    return found ? found : Obstacle{.kind = &leader_cut_off, .node = leader};
  }
  if (!needs_followers) return {};
  if (size_of(state.in_sync) < own.layout.min_in_sync()) {
    return {&below_min_in_sync,
            "min_insync_replicas",
            lower_minimum(size_of(state.in_sync)),
            leader,
            size_of(state.in_sync),
            replicas.size(),
            own.layout.min_in_sync()};
  }
  for (std::size_t i = 0; i < replicas.size(); ++i) {
    const EndpointId follower = nodes[replicas[i]];
    if ((state.in_sync & only(i)) == 0 || inquiry.reaches(leader, follower)) continue;
    if (const Obstacle found = until_fenced(own, inquiry, follower)) return found;
    if (const Obstacle found = until_fenced(own, inquiry, leader)) return found;
    return {&obstacles::silent_replica, "replica_lag_time", "x0.25", follower};
  }
  return own.monitor.commits_slowly(partition) ? Obstacle{&slow_replica, "acks", "1"} : Obstacle{};
}

Obstacle obstacle_in_cluster(const BrokerContext& broker, const Inquiry& inquiry) {
  const auto* const publish = inquiry.request.body().as<messaging::Publish>();
  const messaging::TopicId topic =
      publish != nullptr && publish->topic
          ? messaging::find_topic(broker.monitor.topics(), publish->topic)
          : messaging::TopicId{0};
  const PartitionId first = broker.layout.first(topic);
  const std::uint32_t count = broker.layout.count(topic);
  if ((publish == nullptr || publish->keyed) && !broker.parameters.producer.ignore_keys) {
    return obstacle_at(broker, inquiry, first + partition_for(inquiry.request.key, count));
  }
  // It may go to any partition, and their replicas repeat after one round of the brokers.
  for (PartitionId i = 0; i < count && i < broker.node.nodes().size(); ++i) {
    if (const Obstacle found = obstacle_at(broker, inquiry, first + i)) return found;
  }
  return {};
}

}  // namespace

Obstacle obstacle_to_publishing(const BrokerContext& broker, const Inquiry& inquiry) {
  const Obstacle found = obstacle_in_cluster(broker, inquiry);
  if (found || inquiry.asked == no_endpoint) return found;
  if (!inquiry.reaches(inquiry.client, inquiry.asked))
    return {&stalled_producer, "request_timeout", "x0.1", inquiry.asked};
  // The other reasons of LogProducer::stalled_node().
  const auto nodes = broker.node.nodes();
  if (!unless_majority(inquiry.count_reached(inquiry.asked, nodes), nodes.size()))
    return {&retransmission, "request_timeout", "x0.1", inquiry.asked};
  if (!broker.parameters.producer.waits_for_replicas()) return {};
  return {&deposed_leader, "request_timeout", "x0.1", inquiry.asked};
}

}  // namespace faultline::commit_log
