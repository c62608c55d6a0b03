#include "sim/components/transport/tcp_layer.hpp"

#include <algorithm>

#include "sim/components/transport/reachability.hpp"
#include "sim/components/transport/tcp_stream.hpp"
#include "sim/model/node.hpp"

namespace faultline {
namespace {

TcpStream& stream_of(const TransportRef& stream) { return static_cast<TcpStream&>(*stream.get()); }

std::uint64_t pair_of(EndpointId from, EndpointId to) {
  return std::uint64_t{index_of(from)} << 32U | index_of(to);
}

}  // namespace

void TcpLayer::PooledConnection::close() const {
  stream_of(requests).reset();
  stream_of(replies).reset();
}

/// One call's use of a pooled connection. It lasts as long as the request or the reply exists.
class TcpLayer::Lease final : public Transport {
 public:
  Lease(const TcpLayer& layer, std::vector<PooledConnection>& pool, PooledConnection connection)
      : layer_(layer), pool_(pool), connection_(std::move(connection)) {}
  ~Lease() override {
    if (messages_ > 1 && stream_of(connection_.requests).is_open() &&
        stream_of(connection_.replies).is_open() && !layer_.is_shut_down_) {
      pool_.push_back(std::move(connection_));
    } else {
      connection_.close();
    }
  }

  void send(MessagePacket& message) override {
    message.by = TransportRef(this);
    stream_of(messages_++ == 0 ? connection_.requests : connection_.replies).send(message);
  }

 private:
  const TcpLayer& layer_;  ///< The streams keep it alive.
  std::vector<PooledConnection>& pool_;
  PooledConnection connection_;
  int messages_ = 0;
};

TcpLayer::TcpLayer(World& world, const NetworkSettings& network, bool watches_paths,
                   std::vector<std::optional<TcpSettings>> services,
                   std::vector<std::uint32_t> service_of)
    : world_(world),
      network_(network),
      watches_paths_(watches_paths),
      services_(std::move(services)),
      service_of_(std::move(service_of)) {}

const TcpSettings* TcpLayer::settings_of(EndpointId endpoint) const {
  if (index_of(endpoint) >= service_of_.size()) return nullptr;
  const std::optional<TcpSettings>& settings = services_[service_of_[index_of(endpoint)]];
  return settings ? &*settings : nullptr;
}

void TcpLayer::send(MessagePacket& message) {
  Endpoint& sender = world_.endpoint(message.sender);
  if (!watches_paths_ && world_.endpoint(message.receiver).up()) {
    if (!closed_.empty()) closed_.erase({message.sender, message.receiver});
    return world_.network.send(message, sender.delays());
  }
  const TcpSettings* const own = settings_of(message.sender);
  const TcpSettings* const other = settings_of(message.receiver);
  const TcpSettings* const settings = other != nullptr ? other : own;
  if (settings == nullptr && world_.network.quality(message.from, message.to).loses)
    statistics_.lost_datagrams |= world_.connected(message.sender, message.receiver);
  if (settings == nullptr || message.is_datagram || message.from == message.to)
    return world_.network.send(message, sender.delays());

  const bool is_call = message.awaited != nullptr;
  if (is_call && (own != other || settings->replication_only || message.bulk)) {
    const auto closed = closed_.find({message.sender, message.receiver});
    const bool reopens = closed != closed_.end();
    if (reopens && --closed->second == 0) closed_.erase(closed);
    return take_from_pool(message.sender, message.receiver, reopens).get()->send(message);
  }
  Link& shared = link(message.sender, message.receiver, settings->timeout);
  TcpStream& stream = stream_of(shared.stream);
  if (settings->replication_only && sender.node() != nullptr) {
    const bool leads = sender.node()->gauges().leads;
    if (std::exchange(shared.from_leader, leads) != leads)
      disconnect(sender.id(), message.receiver);
  }
  stream.send(message);
}

TcpLayer::Link& TcpLayer::link(EndpointId from, EndpointId to, Duration timeout) {
  Link& link = links_[pair_of(from, to)];
  if (link.stream.get() == nullptr) {
    link.stream = TransportRef(new TcpStream(*this, from, to, TcpStream::Use::shared, timeout));
    if (TcpStream* const opposite = find(to, from)) opposite->pair_with(stream_of(link.stream));
  }
  return link;
}

TcpStream* TcpLayer::find(EndpointId from, EndpointId to) const {
  const auto found = links_.find(pair_of(from, to));
  return found == links_.end() ? nullptr : static_cast<TcpStream*>(found->second.stream.get());
}

Transport* TcpLayer::connect(EndpointId client, EndpointId node) {
  if (!watches_paths_ && world_.endpoint(node).up()) return nullptr;
  const Duration timeout = TcpSettings().timeout;
  auto* const requests = static_cast<TcpStream*>(link(client, node, timeout).stream.get());
  requests->reply_by(link(node, client, timeout).stream);
  return requests;
}

void TcpLayer::disconnect(EndpointId one, EndpointId other) {
  for (TcpStream* const stream : {find(one, other), find(other, one)}) {
    if (stream != nullptr) stream->reset();
  }
}

bool TcpLayer::may_lose_packets(EndpointId client, EndpointId node) const {
  const HostId one = world_.endpoint(client).host();
  const HostId other = world_.endpoint(node).host();
  return world_.network.quality(one, other).loses || world_.network.quality(other, one).loses;
}

/// The connection that was used last, or a new one in its place. An empty pool gives an open
/// connection too: only Peers knows how many a process has.
TransportRef TcpLayer::take_from_pool(EndpointId from, EndpointId to, bool reopens) {
  std::vector<PooledConnection>& pool = idle_[{from, to}];
  if (!pool.empty()) {
    PooledConnection last = std::move(pool.back());
    pool.pop_back();
    const Time restarted = std::max(world_.endpoint(from).since(), world_.endpoint(to).since());
    if (!reopens && last.opened >= restarted)
      return TransportRef(new Lease(*this, pool, std::move(last)));
    last.close();
  }
  using Use = TcpStream::Use;
  PooledConnection fresh{
      TransportRef(new TcpStream(*this, from, to, reopens ? Use::syn : Use::pooled)),
      TransportRef(new TcpStream(*this, to, from, reopens ? Use::syn_ack : Use::pooled)),
      world_.queue.now()};
  stream_of(fresh.requests).reply_by(fresh.replies);
  stream_of(fresh.requests).pair_with(stream_of(fresh.replies));
  return TransportRef(new Lease(*this, pool, std::move(fresh)));
}

bool TcpLayer::is_backing_off(EndpointId one, EndpointId other) const {
  if (impaired_.empty()) return false;
  for (const TcpStream* const stream : {find(one, other), find(other, one)}) {
    if (stream != nullptr && stream->is_backing_off()) return world_.connected(one, other);
  }
  return false;
}

bool can_talk(const World& world, EndpointId one, EndpointId other) {
  const TcpLayer* const tcp = TcpLayer::of(world);
  return world.connected(one, other) && (tcp == nullptr || !tcp->is_backing_off(one, other));
}

void TcpLayer::shut_down() {
  is_shut_down_ = true;
  world_.tcp = nullptr;
  for (const auto& [key, stream] : std::exchange(impaired_, {}))
    static_cast<TcpStream*>(stream.get())->reset();
  links_.clear();
  idle_.clear();
}

}  // namespace faultline
