// The message-level carrier: every small message is one event. Private to sim/engine.
//
// On its way a message waits for the sender's uplink and the link between two regions, each first
// come first served (with a platform file: for every shared link of its route); then for one sample
// of its path's latency. Samples are independent, so
// messages between two hosts may overtake each other, as datagrams do; those of one flow only if
// the path reorders. A cut path loses what is sent into it and what is still under way when it
// would arrive.
//
// Messages above the bulk threshold, and all messages if the scenario asks for flows, meet their
// sample of latency first; then SimGrid carries their data, which shares bandwidth, under what
// impaired the path when they were sent. Above the threshold nothing is lost, doubled or held back:
// a transport would see to that. As long as their latencies are equal transfers get equal shares,
// else shares in inverse proportion to latency, as TCP flows do (Casanova and Marchal, "A network
// model for simulation of Grid applications", LIP 2002-40).
//
// A small message travels so, too, if bulk data is on one of its links when it is sent: each takes
// bandwidth from the other. Packets that are sent in order become transfers one after the other
// (convoys.hpp).
#pragma once

#include <functional>
#include <utility>
#include <vector>

#include "sim/engine/busy_links.hpp"
#include "sim/engine/carrier.hpp"
#include "sim/engine/convoys.hpp"
#include "sim/engine/hosts_at_work.hpp"
#include "sim/engine/link_meter.hpp"
#include "sim/engine/network.hpp"
#include "sim/engine/paths.hpp"
#include "sim/engine/traffic_meter.hpp"

namespace faultline {

class MessageNetwork final : public Network {
 public:
  using Bulk = std::function<void(Packet&, TransferPath)>;

  /// `bulk` takes the messages that travel as transfers and calls carried() when they are through.
  MessageNetwork(EventQueue& queue, const Topology& topology, const Paths& paths,
                 HostsAtWork& at_work, Bulk bulk);
  /// Releases the packets that are still under way.
  ~MessageNetwork() override;

  void send(Packet& packet, RandomStream& random) override { carry(packet, random, nullptr); }
  void send_in_order(Packet& packet, RandomStream& random, Time& last) override {
    carry(packet, random, &last);
  }
  Quality quality(HostId from, HostId to) const override;
  /// A message has come through as a transfer.
  void carried(Packet& packet);

  ImpairmentId impair(Impairment impairment);
  void repair(ImpairmentId id);
  bool cut(HostId from, HostId to) const;

  const TrafficCounters& traffic() const { return traffic_; }
  Duration uplink_busy(HostId host) const { return uplinks_[index_of(host)].busy; }
  /// Bytes that hosts of one region have sent to another so far, messages and transfers alike.
  Bytes sent_between(std::uint32_t from, std::uint32_t to) const {
    return sent_[from * regions_ + to];
  }
  LinkMeter& link_meter() { return link_meter_; }
  TrafficMeter& traffic_meter() { return traffic_meter_; }

 private:
  /// How long a message takes on a link of `bandwidth`, if it goes at `own_pace` itself.
  struct Passage {
    Passage() = default;
    Passage(double bytes, Bandwidth bandwidth, Bandwidth own_pace);
    Duration on_link{0};
    Duration in_lane{0};
    Bandwidth pace = 0;
    bool slowed = false;
  };
  /// One direction of a link. What a fault or a narrow path slows down also waits in a lane, for
  /// those that are as slow, and holds up nobody else by that.
  struct Line {
    Time free{};
    std::vector<std::pair<Bandwidth, Time>> lanes{};  ///< by pace, when each is free
    /// When a message is through.
    Time pass(Time now, const Passage& passage);
    Time& lane_of(Bandwidth pace, Time now);
  };
  struct Uplink {
    Bandwidth bandwidth;
    std::uint64_t kind;  ///< the same for the hosts of one zone that have one bandwidth
    Line line{};
    Duration busy{0};
  };
  /// What sending a message takes, beside waiting and latency.
  struct Transmission {
    Passage uplink;
    Line* link = nullptr;  ///< between two regions
    Passage on_link;
    Duration at_receiver{0};
  };
  /// What all messages of one size between two kinds of hosts meet while the network is calm.
  struct CachedPath {
    std::uint64_t kinds = UINT64_MAX;
    Bytes size = 0;
    bool is_plain = false;  ///< they are no bulk data, and none is lost, doubled or held back
    Bytes* sent = nullptr;  ///< in `sent_`
    const Distribution* random_latency = nullptr;
    Duration fixed_delay{0};  ///< after the last link
    Transmission transmission;
  };
  static constexpr unsigned cache_bits = 9;
  /// What all impairments of a path come to, together with its own settings.
  struct Conditions {
    double latency_factor = 1;
    Duration extra_latency{0};
    double loss;
    double duplication;
    double reordering;
    double bandwidth_factor = 1;
  };

  std::size_t regions_of(const Packet& packet) const {
    return region_[index_of(packet.from)] * regions_ + region_[index_of(packet.to)];
  }
  Conditions conditions(HostId from, HostId to, const PathSettings& path) const;
  void carry(Packet& packet, RandomStream& random, Time* last);
  void carry_disturbed(Packet& packet, RandomStream& random, Time* last, Bytes size);
  void cache_path(CachedPath& cached, const Packet& packet, Bytes size);
  void count_sent(const Packet& packet, Bytes size);
  void update_calm();
  void lose(Packet& packet);
  void send_as_transfer(Packet& packet, RandomStream& random, Time* last, Bytes size);
  void let_follow(const Packet& through);
  void set_out(const PendingTransfer& transfer);
  Transmission transmission_of(const Packet& packet, Bytes size, const PathSettings& path,
                               double factor);
  Time transmit(Uplink& uplink, const Transmission& transmission);
  Time cross(const PlatformRoute& route, double bytes, double factor);
  void lose_to_cut(Packet& packet);
  static void on_missing_route(void* network, std::uint64_t hosts);
  static Time arrival(Time sent, const PathSettings& path, const Conditions& conditions,
                      RandomStream& random, Time* last);
  static void on_event(void* packet, std::uint64_t network);
  static void on_arrival(MessageNetwork* network, Packet& packet);

  EventQueue& queue_;
  const Topology& topology_;
  const NetworkSettings settings_;
  const Paths& paths_;
  HostsAtWork& at_work_;
  Bulk bulk_;
  BusyLinks busy_;
  Convoys convoys_;
  std::size_t small_transfers_ = 0;  ///< under way, and no bulk data
  std::vector<Uplink> uplinks_;      ///< by host
  struct Active {
    ImpairmentId id;
    Impairment impairment;
  };
  std::vector<Active> impairments_;
  std::size_t cuts_;  ///< a platform file counts as one: its routes may be down
  std::uint32_t next_impairment_ = 0;
  TrafficCounters traffic_;
  const std::size_t regions_;
  std::vector<std::uint32_t> region_;  ///< by host
  std::vector<Bytes> sent_;            ///< by region of the sender, then of the receiver
  std::vector<Line> links_;            ///< likewise; none where a platform file has the links
  std::vector<Line> platform_lines_;   ///< by PlatformLink::number, as far as used
  LinkMeter link_meter_;
  TrafficMeter traffic_meter_;
  bool calm_ = false;  ///< no impairment, transfer, platform file or flow fidelity
  std::vector<CachedPath> cached_paths_{1U << cache_bits};  ///< direct-mapped
};

}  // namespace faultline
