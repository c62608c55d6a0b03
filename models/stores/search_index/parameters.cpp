#include <fmt/format.h>

#include "models/stores/search_index/costs.hpp"
#include "models/stores/search_index/search_index.hpp"
#include "sim/core/period.hpp"

namespace faultline::search_index {

const ParameterTable<Parameters>& SearchIndex::parameters() {
  static const ParameterTable<Parameters> table{
      integer("shards", &Parameters::shards, "primary shards; one per node by default")
          .between(1, 1024)
          .also("number_of_shards"),
      integer("replicas", &Parameters::replicas,
              "copies of each shard beside its primary; 1 by default, or 0 on a single node")
          .between(0, 63)
          .also("number_of_replicas"),
      integer("documents", &Parameters::documents, "documents in the index when the run starts")
          .between(0, 1e11),
      number("document_size", &Parameters::document_size, Unit::size,
             "size of each of those, and of each document that a get or a search returns")
          .between(1, 1e7),
      period("refresh_interval", &Parameters::refresh_interval,
             "how often new documents become a segment that searches see")
          .as(ParameterInfo::Role::freshness),
      integer("merge_factor", &Parameters::merge_factor,
              "how many segments of one tier are merged into one of the next")
          .between(2, 1000)
          .also("segments_per_tier"),
      choice("durability", &Parameters::durability, "what an acknowledged write survives",
             {{"write", Durability::write, "a process crash: the translog is in the page cache"},
              {"fsync", Durability::fsync, "a power loss: the translog is synced, in groups"}})
          .as(ParameterInfo::Role::durability),
      distribution("work", &Parameters::work, Unit::duration,
                   "CPU time at a shard copy for any get, put or search"),
      distribution("index_work", &Parameters::index_work, Unit::duration,
                   "further CPU time of a put at each copy, per kB"),
      distribution("search_work", &Parameters::search_work, Unit::duration,
                   "further CPU time of a text search, per million documents in the shard"),
      number("cpu_fraction", &Parameters::cpu_fraction, Unit::fraction,
             "makes the `work` of an application's get or put elapsed time on an idle node: this "
             "share is CPU time, the rest a wait off the CPU")
          .as(ParameterInfo::Role::cpu_share),
      integer("search_queue", &Parameters::search_queue,
              "shard searches that a node holds at once; it rejects further ones")
          .between(1, 1e6),
      choice("search", &Parameters::search, "what a scan or a query searches",
             {{"text", SearchType::text, "an inverted index"},
              {"exact", SearchType::exact, "nearest neighbours, by comparing with every vector"},
              {"hnsw", SearchType::hnsw, "approximate nearest neighbours, in an HNSW graph"}}),
      integer("dimensions", &Parameters::dimensions, "of each document's vector")
          .between(1, 65'536)
          .also("dims"),
      choice("quantization", &Parameters::quantization, "the form of the vectors that are searched",
             {{"none", Quantization::none, "4 bytes per dimension"},
              {"int8", Quantization::int8, "1 byte per dimension; the floats stay on disk"},
              {"binary", Quantization::binary, "1 bit per dimension; the floats stay on disk"}}),
      integer("num_candidates", &Parameters::num_candidates,
              "neighbours that an HNSW search keeps in each segment (ef)")
          .between(1, 10'000),
      number("vector_memory", &Parameters::vector_memory, Unit::size,
             "page cache of a node for vectors; searches read the rest from disk"),
      period("heartbeat", &Parameters::heartbeat, "how often nodes show that they are alive"),
      period("failure_timeout", &Parameters::failure_timeout,
             "silence after which a node counts as failed; a process crash is noticed at once"),
  };
  return table;
}

void SearchIndex::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  const auto nodes = static_cast<std::uint32_t>(service.nodes.size());
  const std::uint32_t shards = parameters.shards.value_or(std::max(nodes, 1U));
  const std::uint32_t replicas = parameters.replicas.value_or(nodes > 1 ? 1 : 0);
  parameters.shards = shards;
  parameters.replicas = replicas;
  if (replicas >= nodes) {
    out.problems.push_back(
        {"replicas", fmt::format("a primary and its replicas need {} nodes, but there are {} (add "
                                 "nodes, or set \"replicas\" to {})",
                                 replicas + 1, nodes, nodes - 1)});
  }
  if (parameters.failure_timeout < 2 * parameters.heartbeat) {
    out.problems.push_back(
        {"failure_timeout", fmt::format("healthy nodes would count as failed (at least two "
                                        "heartbeats: {})",
                                        print_duration(2 * parameters.heartbeat))});
  }

  const Parameters plain;
  const ParameterList& table = SearchIndex::parameters();
  const auto needs = [&](const char* key, bool met, const char* search) {
    if (met || table.read(&parameters, key) == table.read(&plain, key)) return;
    out.problems.push_back(
        {key, fmt::format(R"(has no effect on this search (remove it, or set "search": "{}"))",
                          search)});
  };
  const bool text = parameters.search == SearchType::text;
  for (const char* key : {"dimensions", "quantization", "vector_memory"}) needs(key, !text, "hnsw");
  needs("num_candidates", parameters.search == SearchType::hnsw, "hnsw");
  needs("search_work", text, "text");

  const double per_node = static_cast<double>(parameters.documents) * (replicas + 1) / nodes;
  const double vectors = per_node * vector_memory_size(parameters);
  if (vectors > parameters.vector_memory) {
    out.notes.push_back(fmt::format(
        "a node has {:.1f} GB of vectors and {:.1f} GB of vector_memory, so searches read from "
        "disk (add nodes or memory, or set \"quantization\")",
        vectors / 1e9, parameters.vector_memory / 1e9));
  }
}

}  // namespace faultline::search_index
