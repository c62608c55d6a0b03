// A sharded search index in the manner of Elasticsearch. Documents are counts and sizes.
//
// 1. Indexing. A put goes to the primary of its key's shard, and from there to all in-sync
//    replicas. Each copy appends it to its translog. Every put adds a document.
// 2. Refresh. Searches see a document only once a refresh has written it to a segment. A get sees
//    it at once.
// 3. Merges. merge_factor segments of a tier become one of the next, so each byte is written once
//    per tier.
// 4. Search. Any node coordinates. It asks one copy of every shard for its best from + size hits,
//    merges them, and fetches the documents of the page. The slowest shard decides the latency.
//    Without some shards, the result is partial (degraded).
// 5. Failures. The master drops a failed node's copies from the in-sync sets, which promotes
//    replicas; writes wait for that. A copy that returns gets what it missed from its primary.
//
// coordinator.cpp has the clients' side, and data_node.cpp that of the shards.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "models/stores/request_slots.hpp"
#include "models/stores/search_index/cluster.hpp"
#include "models/stores/search_index/messages.hpp"
#include "models/stores/search_index/monitor.hpp"
#include "sim/components/replication/write_back.hpp"
#include "sim/model/catalog.hpp"

namespace faultline::search_index {

class SearchIndex final : public ModelNode<SearchIndex> {
 public:
  using Parameters = search_index::Parameters;
  using Durable = search_index::Durable;
  static constexpr std::string_view name = "search_index";
  static constexpr std::string_view summary =
      "Sharded text or vector search: refresh, merges, scatter and gather (Elasticsearch).";
  static constexpr bool stationary = true;

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static const Figures& figures() { return index_metrics(); }
  static Claims claims(const Parameters&, const ServiceView&) { return {}; }
  static Contact contact(const Parameters&) { return Contact::round_robin; }
  static DataKind data_kind(const Parameters&) { return DataKind::opaque; }
  static bool serves(const Parameters&, OperationKind kind) {
    return kind <= OperationKind::scan || kind == OperationKind::query;
  }
  static std::vector<EndpointId> replica_nodes(const Parameters& parameters,
                                               const ServiceView& service, Key key);
  static std::unique_ptr<Monitor> monitor(const Parameters&, const Service& service) {
    return std::make_unique<IndexMonitor>(service);
  }

  SearchIndex(Context& context, const Parameters& parameters, Durable& durable);

  void start() override;
  void hang_up() override;
  Task<Response> serve(Request request) override;

  using ModelNode::on;
  void on(EndpointId from, Heartbeat heartbeat);
  Task<ShardReply> on(EndpointId from, IndexDocument document);
  Task<ShardReply> on(EndpointId from, QueryShard query);
  Task<ShardReply> on(EndpointId from, FetchDocuments fetch);
  Task<RecoveryChunk> on(EndpointId from, Recover recover);

 private:
  /// How often a request that waits for a node looks whether that has failed.
  static constexpr Duration failure_poll = std::chrono::milliseconds(100);

  struct Answered {
    ShardReply reply;
    std::uint32_t node = 0;
  };
  /// The state of a shard's replica that a crash loses.
  struct OpenCopy {
    std::vector<Time> unrefreshed;  ///< when each document in the buffer was indexed
    std::set<std::size_t> merging;  ///< tiers
    bool recovering = false;
  };

  Task<Response> put(Request request);
  Task<Response> get(Request request);
  Task<Response> search(Request request);
  template <class Message>
  Task<Answered> call_node(std::uint32_t node, Message message, Time deadline);
  template <class Message>
  Task<Answered> call_any_copy(Message message, Time deadline);

  const std::vector<std::uint32_t>& in_sync(std::uint32_t shard) const {
    return membership_.state().shards[shard].in_sync;
  }
  bool is_in_sync(std::uint32_t shard, std::uint32_t node) const {
    return std::ranges::contains(in_sync(shard), node);
  }
  void broadcast(const Heartbeat& heartbeat);
  Task<> keep_heartbeating();
  Task<> keep_refreshing(std::uint32_t shard);
  void start_merges(std::uint32_t shard);
  Task<> merge(std::uint32_t shard, std::size_t tier, Segment merged);
  Task<> recover(std::uint32_t shard);
  Task<> append_to_translog(Bytes size);
  Task<ShardReply> replicate(IndexDocument document);
  double uncached_vectors() const;

  const Parameters& parameters_;
  Durable& durable_;
  Membership membership_;
  std::map<std::uint32_t, OpenCopy> open_;  ///< by shard
  std::vector<std::uint32_t> in_flight_;    ///< this coordinator's calls, by node
  std::vector<std::uint32_t> overdue_;      ///< those given up since the node's last heartbeat
  stores::RequestSlots searching_;
  stores::RequestSlots indexing_;
  WriteBack translog_{context_, durable_, Durability::fsync};
};

}  // namespace faultline::search_index
