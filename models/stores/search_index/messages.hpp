// What the nodes of a search index send each other, over TCP: nothing arrives twice.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "models/stores/search_index/segments.hpp"
#include "sim/model/request.hpp"

namespace faultline::search_index {

struct ShardReply {
  static constexpr std::string_view name = "shard reply";
  Error error = Error::none;
  std::uint32_t hits = 0;
  Bytes size = 0;
  Bytes bytes() const { return bytes_beside_data + size; }
};

/// From the coordinator to the primary, and from there to the replicas.
struct IndexDocument {
  static constexpr std::string_view name = "index";
  using Reply = ShardReply;
  std::uint32_t shard = 0;
  Bytes size = 0;
  Time deadline = never;
  std::optional<Duration> query_work{};  ///< It replaces the usual CPU time at the primary.
  bool to_replica = false;
  static bool once() { return true; }
  Bytes bytes() const { return bytes_beside_data + size; }
};

/// The query phase: the ids and scores of a shard's best `hits`.
struct QueryShard {
  static constexpr std::string_view name = "query phase";
  using Reply = ShardReply;
  std::uint32_t shard = 0;
  std::uint32_t hits = 0;
  Bytes size = 0;  ///< This is the size of the query's vector.
  Time deadline = never;
  static bool once() { return true; }
  Bytes bytes() const { return bytes_beside_data + size; }
};

/// The fetch phase, or a get.
struct FetchDocuments {
  static constexpr std::string_view name = "fetch phase";
  using Reply = ShardReply;
  std::uint32_t shard = 0;
  std::uint32_t documents = 0;
  bool by_id = false;
  std::optional<Duration> query_work{};  ///< It replaces the usual CPU time.
  static bool once() { return true; }
  static Bytes bytes() { return 12; }
};

struct RecoveryChunk {
  static constexpr std::string_view name = "recovery chunk";
  Segment chunk;
  Bytes left = 0;
  Bytes bytes() const { return bytes_beside_data + chunk.size; }
};

struct Recover {
  static constexpr std::string_view name = "recover";
  using Reply = RecoveryChunk;
  std::uint32_t shard = 0;
  Segment has;
};

}  // namespace faultline::search_index
