#include "sim/engine/message_network.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/engine/platform_file.hpp"

namespace faultline {
namespace {

/// So many small messages travel beside bulk data at a time; others stay events. On a link that is
/// overloaded they pile up, and each one more is work for SimGrid whenever any begins or ends.
constexpr std::size_t most_beside_bulk = 256;

/// Of two independent chances, that at least one strikes.
double either(double a, double b) { return 1 - (1 - a) * (1 - b); }

}  // namespace

MessageNetwork::MessageNetwork(EventQueue& queue, const Topology& topology, const Paths& paths,
                               HostsAtWork& at_work, Bulk bulk)
    : queue_(queue),
      topology_(topology),
      settings_(topology.network),
      paths_(paths),
      at_work_(at_work),
      bulk_(std::move(bulk)),
      busy_(topology, paths),
      cuts_(topology.platform_file ? 1 : 0),
      regions_(topology.regions.size()),
      sent_(regions_ * regions_),
      links_(topology.platform_file ? 0 : sent_.size()) {
  uplinks_.reserve(topology.hosts.size());
  for (const Host& host : topology.hosts) {
    uplinks_.push_back({host.settings.uplink});
    region_.push_back(host.region);
  }
  queue_.look_ahead(on_event, [](void* target) {
    const auto& packet = *static_cast<const Packet*>(target);
    if (packet.expect != nullptr) packet.expect(packet);
  });
}

MessageNetwork::~MessageNetwork() {
  queue_.for_each_pending(on_event, [](void* target, std::uint64_t) {
    auto& packet = *static_cast<Packet*>(target);
    let_go(packet);
  });
}

/// `last`: of the packet's flow, if it has one. Every message comes through here, so that what it
/// calls becomes part of it.
[[gnu::flatten]] void MessageNetwork::carry(Packet& packet, RandomStream& random, Time* last) {
  const Bytes size = packet.size + settings_.overhead;
  ++traffic_.messages;
  traffic_.bytes += size;
  packet.holders = 1;
  const auto self = reinterpret_cast<std::uintptr_t>(this);
  if (packet.from == packet.to) {
    queue_.after(loopback_latency, on_event, &packet, self);
    return;
  }
  if (cuts_ > 0 && cut(packet.from, packet.to)) {
    lose_to_cut(packet);
    return;
  }
  sent_[regions_of(packet)] += size;
  if (traffic_meter_.started()) traffic_meter_.add(topology_, packet.from, packet.to, size);
  if (const PlatformRoute* route = paths_.route(packet.from, packet.to))
    link_meter_.add(*route, size);
  at_work_.add(packet.from);
  if (size > settings_.bulk_threshold) packet.bulk = true;
  const bool meets_bulk =
      busy_.any_between(packet.from, packet.to) && small_transfers_ < most_beside_bulk;
  const bool follows = last != nullptr && convoys_.under_way(last);
  if (packet.bulk || meets_bulk || follows ||
      settings_.fidelity == NetworkSettings::Fidelity::flow) {
    send_as_transfer(packet, random, last, size);
    return;
  }
  const PathSettings& path = paths_.between(packet.from, packet.to);
  const Conditions now = conditions(packet.from, packet.to, path);
  const Time sent = transmit(packet, size, path, now.bandwidth_factor);
  if (random.chance(now.loss)) {
    lose(packet);
    return;
  }
  if (random.chance(now.duplication)) {
    ++traffic_.duplicated;
    hold(packet);
    queue_.at(arrival(sent, path, now, random, last), on_event, &packet, self);
  }
  queue_.at(arrival(sent, path, now, random, last), on_event, &packet, self);
}

/// A small message is a datagram still.
[[gnu::noinline]] void MessageNetwork::send_as_transfer(Packet& packet, RandomStream& random,
                                                        Time* last, Bytes size) {
  Uplink& uplink = uplinks_[index_of(packet.from)];
  uplink.busy += from_seconds(static_cast<double>(size) / uplink.bandwidth);
  const PathSettings& path = paths_.between(packet.from, packet.to);
  Conditions now = conditions(packet.from, packet.to, path);
  if (size > settings_.bulk_threshold) now.loss = now.duplication = now.reordering = 0;
  if (!packet.bulk && !links_.empty()) {  // events that come later find the link taken, too
    links_[regions_of(packet)].pass(queue_.now(), static_cast<double>(size), path.bandwidth,
                                    path.bandwidth * now.bandwidth_factor);
  } else if (!packet.bulk) {
    cross(*paths_.route(packet.from, packet.to), static_cast<double>(size), now.bandwidth_factor);
  }
  if (random.chance(now.loss)) {
    lose(packet);
    return;
  }
  packet.size = size;
  const auto send_copy = [&] {
    const Time first_byte =
        arrival(std::max(queue_.now(), uplink.line.free), path, now, random, last);
    const PendingTransfer transfer{&packet, first_byte, now.bandwidth_factor};
    const bool in_order = last != nullptr && *last == first_byte;  // else the path holds it back
    if (!in_order || convoys_.join(last, transfer)) set_out(transfer);
  };
  if (random.chance(now.duplication)) {
    ++traffic_.duplicated;
    hold(packet);
    send_copy();
  }
  send_copy();
}

void MessageNetwork::set_out(const PendingTransfer& transfer) {
  Packet& packet = *transfer.packet;
  if (packet.bulk) {
    busy_.occupy(packet.from, packet.to);
  } else {
    ++small_transfers_;
  }
  bulk_(packet, {transfer.first_byte - queue_.now(), transfer.bandwidth_factor});
}

void MessageNetwork::carried(Packet& packet) {
  if (packet.bulk) {
    busy_.release(packet.from, packet.to);
  } else {
    --small_transfers_;
  }
  let_follow(packet);
  on_arrival(this, packet);
}

/// What has waited behind it. Once the bulk data is gone and no packet is overdue, these are events
/// again: a connection that is never idle would else stay with SimGrid for good. A backlog stays
/// there, since whatever comes next has to share the link with it.
void MessageNetwork::let_follow(const Packet& through) {
  Time arrives = queue_.now();
  convoys_.through(through, [&](Time* last, const PendingTransfer& next) {
    Packet& packet = *next.packet;
    const bool overdue = next.first_byte < queue_.now();
    if (packet.bulk || overdue || busy_.any_between(packet.from, packet.to) ||
        settings_.fidelity == NetworkSettings::Fidelity::flow) {
      set_out({&packet, std::max(arrives, next.first_byte), next.bandwidth_factor});
      return true;
    }
    const Bandwidth rate =
        next.bandwidth_factor * std::min({uplinks_[index_of(packet.from)].bandwidth,
                                          uplinks_[index_of(packet.to)].bandwidth,
                                          paths_.between(packet.from, packet.to).bandwidth});
    arrives =
        std::max(arrives, next.first_byte) + from_seconds(static_cast<double>(packet.size) / rate);
    *last = std::max(*last, arrives);
    queue_.at(arrives, on_event, &packet, reinterpret_cast<std::uintptr_t>(this));
    return false;
  });
}

void MessageNetwork::lose(Packet& packet) {
  ++traffic_.lost;
  let_go(packet);
}

/// A missing route ends the run, from an event of its own: the sender is in the middle of a task.
[[gnu::noinline]] void MessageNetwork::lose_to_cut(Packet& packet) {
  const PlatformRoute* const route = paths_.route(packet.from, packet.to);
  if (route != nullptr && !route->exists) {
    queue_.at(queue_.now(), on_missing_route, this,
              index_of(packet.from) * uplinks_.size() + index_of(packet.to));
  }
  lose(packet);
}

void MessageNetwork::on_missing_route(void* network, std::uint64_t hosts) {
  const Topology& topology = static_cast<MessageNetwork*>(network)->topology_;
  throw MissingRoute(fmt::format(
      "{}: no route from {} to {}, which the run needs (add one, or place the services with "
      "\"on\")",
      topology.platform_file.value_or(""), topology.hosts[hosts / topology.hosts.size()].name,
      topology.hosts[hosts % topology.hosts.size()].name));
}

MessageNetwork::Conditions MessageNetwork::conditions(HostId from, HostId to,
                                                      const PathSettings& path) const {
  Conditions result{1, Duration::zero(), path.loss, path.duplication, path.reordering, 1};
  for (const auto& [id, impairment] : impairments_) {
    if (!impairment.from.contains(from) || !impairment.to.contains(to)) continue;
    result.latency_factor *= impairment.latency_factor;
    result.extra_latency += impairment.extra_latency;
    result.loss = either(result.loss, impairment.loss);
    result.duplication = either(result.duplication, impairment.duplication);
    result.reordering = either(result.reordering, impairment.reordering);
    result.bandwidth_factor *= impairment.bandwidth_factor;
  }
  return result;
}

Time MessageNetwork::Line::pass(Time now, double bytes, Bandwidth bandwidth, Bandwidth pace) {
  free = std::max(free, now) + from_seconds(bytes / std::max(bandwidth, pace));
  if (pace >= bandwidth) return free;
  auto lane = std::ranges::find(lanes, pace, &std::pair<Bandwidth, Time>::first);
  if (lane == lanes.end()) lane = lanes.emplace(lane, pace, now);
  lane->second = std::max(lane->second, now) + from_seconds(bytes / pace);
  return std::max(free, lane->second);
}

/// When the last byte has left for the receiver. Bytes flow through all links at once, so the
/// slowest sets the pace.
Time MessageNetwork::transmit(const Packet& packet, Bytes size, const PathSettings& path,
                              double factor) {
  Uplink& uplink = uplinks_[index_of(packet.from)];
  const double bytes = static_cast<double>(size);
  const Bandwidth rate = std::min(uplink.bandwidth, path.bandwidth) * factor;
  const bool abroad =
      region_[index_of(packet.from)] != region_[index_of(packet.to)] && !links_.empty();
  const PlatformRoute* const route = paths_.route(packet.from, packet.to);
  const bool has_links = route != nullptr && !route->links.empty();
  const Bandwidth at_sender = abroad || has_links ? uplink.bandwidth * factor : rate;
  const Time free = std::max(uplink.line.free, queue_.now());
  Time sent = uplink.line.pass(queue_.now(), bytes, uplink.bandwidth, at_sender);
  uplink.busy += uplink.line.free - free;
  if (abroad) {
    Line& link = links_[regions_of(packet)];
    sent = std::max(sent, link.pass(queue_.now(), bytes, path.bandwidth, path.bandwidth * factor));
  }
  if (has_links) sent = std::max(sent, cross(*route, bytes, factor));
  const Bandwidth at_receiver = uplinks_[index_of(packet.to)].bandwidth;
  if (at_receiver >= rate) return sent;
  return sent + from_seconds(bytes / at_receiver - bytes / rate);
}

/// When the last byte is through all links of the route.
[[gnu::noinline]] Time MessageNetwork::cross(const PlatformRoute& route, double bytes,
                                             double factor) {
  Time through = queue_.now();
  for (const PlatformLink* link : route.links) {
    if (link->number >= platform_lines_.size()) platform_lines_.resize(link->number + 1);
    Line fat_pipe;
    Line& line = link->shared ? platform_lines_[link->number] : fat_pipe;
    through = std::max(through,
                       line.pass(queue_.now(), bytes, link->bandwidth, link->bandwidth * factor));
  }
  return through;
}

Time MessageNetwork::arrival(Time sent, const PathSettings& path, const Conditions& conditions,
                             RandomStream& random, Time* last) {
  Duration total = path.latency.sample_duration(random);
  const bool held_back = random.chance(conditions.reordering);
  if (held_back) total += path.latency.sample_duration(random);
  if (conditions.latency_factor != 1) {
    total = from_seconds(seconds(total) * conditions.latency_factor);
  }
  const Time at = sent + total + conditions.extra_latency;
  if (last == nullptr || held_back) return at;
  return *last = std::max(*last, at);
}

void MessageNetwork::on_event(void* packet, std::uint64_t network) {
  on_arrival(reinterpret_cast<MessageNetwork*>(static_cast<std::uintptr_t>(network)),
             *static_cast<Packet*>(packet));
}

void MessageNetwork::on_arrival(MessageNetwork* network, Packet& packet) {
  if (network->cuts_ > 0 && network->cut(packet.from, packet.to)) {
    ++network->traffic_.lost;
  } else {
    packet.arrive(packet);
  }
  let_go(packet);
}

ImpairmentId MessageNetwork::impair(Impairment impairment) {
  const auto id = static_cast<ImpairmentId>(next_impairment_++);
  if (impairment.cut) ++cuts_;
  impairments_.push_back({id, std::move(impairment)});
  return id;
}

void MessageNetwork::repair(ImpairmentId id) {
  const auto found = std::find_if(impairments_.begin(), impairments_.end(),
                                  [id](const Active& active) { return active.id == id; });
  if (found == impairments_.end()) return;
  if (found->impairment.cut) --cuts_;
  impairments_.erase(found);
}

bool MessageNetwork::cut(HostId from, HostId to) const {
  if (from == to) return false;
  const PlatformRoute* const route = paths_.route(from, to);
  if (route != nullptr && !route->up) return true;
  return std::any_of(impairments_.begin(), impairments_.end(), [&](const Active& active) {
    return active.impairment.cut && active.impairment.from.contains(from) &&
           active.impairment.to.contains(to);
  });
}

}  // namespace faultline
