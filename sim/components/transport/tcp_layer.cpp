#include "sim/components/transport/tcp_layer.hpp"

#include "sim/components/transport/tcp_stream.hpp"
#include "sim/model/node.hpp"

namespace faultline {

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
    return take_from_pool(message.sender, message.receiver).get()->send(message);
  }
  Link& shared = link(message.sender, message.receiver, settings->timeout);
  auto& stream = static_cast<TcpStream&>(*shared.stream.get());
  if (settings->replication_only && sender.node() != nullptr) {
    const bool leads = sender.node()->gauges().leads;
    if (std::exchange(shared.from_leader, leads) != leads)
      disconnect(sender.id(), message.receiver);
  }
  stream.send(message);
}

TcpLayer::Link& TcpLayer::link(EndpointId from, EndpointId to, Duration timeout) {
  Link& link = links_[{from, to}];
  if (link.stream.get() == nullptr)
    link.stream = TransportRef(new TcpStream(*this, from, to, TcpStream::Use::shared, timeout));
  return link;
}

TcpStream* TcpLayer::find(EndpointId from, EndpointId to) const {
  const auto found = links_.find({from, to});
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

TransportRef TcpLayer::handshake(EndpointId client, EndpointId node) {
  auto* const syn = new TcpStream(*this, client, node, TcpStream::Use::handshake);
  syn->reply_by(TransportRef(new TcpStream(*this, node, client, TcpStream::Use::handshake)));
  return TransportRef(syn);
}

TransportRef TcpLayer::take_from_pool(EndpointId from, EndpointId to) {
  const auto closed = closed_.find({from, to});
  if (closed == closed_.end())
    return TransportRef(new TcpStream(*this, from, to, TcpStream::Use::one_call));
  if (--closed->second == 0) closed_.erase(closed);
  return handshake(from, to);
}

bool TcpLayer::is_backing_off(EndpointId one, EndpointId other) const {
  if (impaired_.empty()) return false;
  for (const TcpStream* const stream : {find(one, other), find(other, one)}) {
    if (stream != nullptr && stream->is_backing_off()) return world_.connected(one, other);
  }
  return false;
}

void TcpLayer::shut_down() {
  is_shut_down_ = true;
  world_.tcp = nullptr;
  for (const auto& [key, stream] : std::exchange(impaired_, {}))
    static_cast<TcpStream*>(stream.get())->reset();
  links_.clear();
}

}  // namespace faultline
