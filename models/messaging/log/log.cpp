#include "models/messaging/log/log.hpp"

#include "models/messaging/log/controller.hpp"
#include "models/messaging/log/monitor.hpp"
#include "models/messaging/log/obstacles.hpp"
#include "models/messaging/log/replicas.hpp"
#include "models/messaging/log/transactions.hpp"

namespace faultline::commit_log {

struct Log::Parts {
  Parts(Context& context, const Parameters& parameters, Disk& disk)
      : broker{context,
               parameters,
               *parameters.layout,
               static_cast<LogMonitor&>(*context.service().monitor),
               ReplicatedState::of(context.service(), *parameters.layout),
               nullptr},
        quorum(broker, [this](const Shared<Metadata>& metadata) { learn(metadata); }),
        controller(broker, quorum),
        replicas(broker, quorum, disk),
        groups(broker, quorum),
        transactions(broker, quorum, groups),
        stop_notice(context.endpoint()),
        clean(std::exchange(disk.clean_shutdown, false)) {}

  void learn(const Shared<Metadata>& metadata) {
    if (broker.metadata && metadata->version <= broker.metadata->version) return;
    broker.metadata = metadata;
    replicas.update();
  }

  BrokerContext broker;
  Quorum quorum;
  Controller controller;
  Replicas replicas;
  Groups groups;
  Transactions transactions;
  messaging::Signal stop_notice;
  bool clean;  ///< whether its predecessor had flushed its logs
  bool stopping = false;
};

namespace {
constexpr Duration timer_resolution = std::chrono::milliseconds(100);
}  // namespace

Log::Log(Context& context, const Parameters& parameters, Disk& disk)
    : ModelNode(context), parts_(std::make_unique<Parts>(context, parameters, disk)) {}

Log::~Log() = default;

void Log::start() {
  parts_->replicas.start();
  if (context_.elapsed() == Time{}) parts_->learn(parts_->broker.replicated.metadata);
  spawn(parts_->quorum.run());
  spawn(send_heartbeats());
  spawn(keep_time());
}

void Log::begin_shutdown() {
  parts_->stopping = true;
  parts_->replicas.stop();
  parts_->stop_notice.notify();
}

Gauges Log::gauges() const {
  Gauges gauges;
  gauges.leads = parts_->replicas.leads(0);
  return gauges;
}

Task<> Log::send_heartbeats() {
  const Parameters& parameters = parts_->broker.parameters;
  if (context_.elapsed() == Time{})
    co_await parts_->stop_notice.wait(parts_->broker.phase("heartbeat", parameters.heartbeat));
  for (;;) {
    BrokerHeartbeat heartbeat;
    heartbeat.incarnation = parts_->broker.incarnation();
    heartbeat.clean = parts_->clean;
    heartbeat.stopping = parts_->stopping;
    const BrokerId controller = parts_->quorum.controller();
    std::optional<Ack> ack;
    if (controller != no_broker) {
      const Duration timeout = std::min(parameters.heartbeat, parameters.controller_timeout / 2);
      ack = co_await call(nodes()[controller], heartbeat, timeout);
    }
    const bool done = ack && (ack->accepted() || ack->status == Status::fenced) &&
                      heartbeat.stopping == parts_->stopping;
    co_await parts_->stop_notice.wait(done ? parameters.heartbeat : timer_resolution);
  }
}

Task<> Log::keep_time() {
  for (;;) {
    co_await sleep(timer_resolution);
    parts_->controller.tick();
    parts_->replicas.tick();
    parts_->groups.tick();
    parts_->transactions.tick();
  }
}

/// Clients come through the driver.
Task<Response> Log::serve(Request) { co_return refused(Error::unavailable); }

Obstacle Log::obstacle(const Inquiry& inquiry) const {
  return obstacle_to_publishing(parts_->broker, inquiry);
}

Ack Log::on(EndpointId from, const Announce& announce) {
  return parts_->quorum.on(context_.number_of(from), announce);
}
Ack Log::on(EndpointId, Vote vote) { return parts_->quorum.on(vote); }
Ack Log::on(EndpointId, Replicate) { return {Status::ok}; }
Task<Ack> Log::on(EndpointId from, BrokerHeartbeat heartbeat) {
  return parts_->controller.on(context_.number_of(from), heartbeat);
}
Task<Ack> Log::on(EndpointId, const AlterPartitions& request) {
  return parts_->controller.on(request);
}

/// A broker opens its port once it has registered.
Ack Log::on(EndpointId, Handshake) {
  return {parts_->broker.registered() ? Status::ok : Status::disconnected};
}
MetadataReply Log::on(EndpointId from, GetMetadata) {
  MetadataReply reply;
  reply.status = on(from, Handshake{}).status;
  reply.metadata = parts_->broker.metadata;
  return reply;
}
Task<Produced> Log::on(EndpointId from, const Produce& produce) {
  context_.endpoint().take_request();
  return parts_->replicas.on(from, produce);
}
Task<Fetched> Log::on(EndpointId, const Fetch& fetch) { return parts_->replicas.on(fetch); }
OffsetsReply Log::on(EndpointId, const ListOffsets& request) {
  return parts_->replicas.on(request);
}

Task<Assignment> Log::on(EndpointId, const JoinGroup& join) { return parts_->groups.on(join); }
Ack Log::on(EndpointId, Heartbeat heartbeat) { return parts_->groups.on(heartbeat); }
Task<Ack> Log::on(EndpointId, LeaveGroup leave) { return parts_->groups.on(leave); }
Task<Ack> Log::on(EndpointId, const CommitOffsets& commit) { return parts_->groups.on(commit); }
Task<OffsetsReply> Log::on(EndpointId, const FetchOffsets& request) {
  return parts_->transactions.on(request);
}
Task<Ack> Log::on(EndpointId, const UpdateTransaction& update) {
  return parts_->transactions.on(update);
}

}  // namespace faultline::commit_log
