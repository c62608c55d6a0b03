// What was typed to name one scenario. Nothing else reads those words.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/json/document.hpp"

#include "tools/faultline/chains/chain.hpp"

namespace faultline::what_if {

/// In the order in which they are applied.
enum class Layer : std::uint8_t { workload, cluster, setting, incident, incident_setting };

/// `--load 2000/s` is the override "load=2000/s", so whatever varies settings can vary it too.
struct Shorthand {
  const char* name;
  Layer layer;
  const char* value;
  const char* help;
};
inline constexpr auto shorthands = std::to_array<Shorthand>({
    {"load", Layer::workload, "RATE",
     "requests of all clients together, such as 2000/s, 2k or 1M/day; 3x triples them"},
    {"writes", Layer::workload, "SHARE", "the share of writes, such as 10%"},
    {"pattern", Layer::workload, "NAME",
     "what clients do: read-your-writes (each write is read back at once, or as in "
     "read-your-writes:200ms), monotonic-reads (each read is repeated), read-modify-write, the "
     "transactions lost-update, write-skew and transfer, deletes, lock (a job holds a lock for at "
     "most 10s, or as in lock:30s), scatter-gather (queries without the shard key), "
     "or ycsb-a to ycsb-f"},
    {"keys", Layer::workload, "N|KIND",
     "the number of keys, such as 1M, or uniform, zipf, hot (one key gets half of the requests, or "
     "as in hot:30%) or "
     "sequential "
     "(writes add rising keys, like timestamps)"},
    {"skew", Layer::workload, "EXPONENT",
     "the Zipf exponent of keys: 0 is uniform, 0.99 has hot keys"},
    {"nodes", Layer::cluster, "N",
     "the nodes of the store or of each shard; the hosts of a sharded preset"},
    {"shards", Layer::cluster, "N", "the shards of the store"},
    {"regions", Layer::cluster, "N", "1 to 5 regions, or their names with commas"},
    {"duration", Layer::cluster, "TIME", "how long clients send requests"},
    {"crash", Layer::incident, "TARGET",
     "crash the leader, a follower, a consumer, a zone, a region, a number of nodes, or a name "
     "such as db/1; "
     "every fault takes a start and a length, as in leader@20s+1m"},
    {"partition", Layer::incident, "KIND",
     "minority (the first leader's zone or region, with its clients), follower-minority, "
     "no-majority, partial, one-way, client, or a TARGET to cut off"},
    {"pause", Layer::incident, "TARGET", "freeze it, as a long garbage collection does"},
    {"clock-skew", Layer::incident, "TIME",
     "put the first node's clock ahead, or a TARGET's behind, as in leader:-2s"},
    {"slow", Layer::incident, "TARGET",
     "delay its messages by 100ms, or as in follower:20ms; app/0:10x slows its CPU instead"},
    {"loss", Layer::incident, "SHARE", "lose this share of all packets, such as 2%"},
    {"flush", Layer::incident, "CACHE", "empty the cache with this name, as in cache@20s"},
    {"change", Layer::incident, "NAME=VALUE",
     "change a setting during the run, as in shards=6@20s, nodes=5, leader=db/1, load=3x, or "
     "load=10x@20s+5s for a spike"},
});

/// Null if there is none of that name.
const Shorthand* find_shorthand(std::string name);

/// Whether the word is a path, and not the name of a preset, a model or a design.
bool names_file(const std::string& word);
/// Whether the word is a chain of several parts.
bool names_chain(const std::string& word);
/// Whether lone parts among these words run as chains. Different brokers do, since their examples
/// have different consumers.
bool are_chains(const std::vector<std::string>& compared);
/// Returns the words that run one experiment on these sides. Different lone parts, such as two load
/// balancers, get the same chain around them. Throws BadInput if they cannot play one role.
std::vector<std::string> sides_of(const std::vector<std::string>& words);
/// The model that the word names alone, such as "cache", which also names a service of its
/// scenario. It is empty for a file, a chain or a preset.
std::string subject_of(const std::string& word);
/// What to call the files that are made of it: "quorum-cp".
std::string stem_of(const std::string& word);

struct Edit {
  std::string name;  ///< After a part of a chain, that part's name comes first.
  std::string value;
  Layer layer = Layer::setting;
  std::string option{};  ///< It is the edit as the user wrote it.
  bool is_in_name = false;
  std::string typed{};  ///< It is the name that a comparison shows.
  std::string scope{};  ///< It is the pointer of the part that it follows.

  bool takes_list() const {
    return layer == Layer::incident ? name != "change"
                                    : layer == Layer::cluster && name == "regions";
  }
};

struct Line {
  enum class Source : std::uint8_t { file, store, example, chain };
  std::string word;
  Source source = Source::file;
  std::string name{};  ///< It is the store or the example, without settings.
  Chain parts{};       ///< Only a chain has any.
  std::vector<Edit> edits{};

  /// Returns null if there is no such edit.
  const Edit* find(const std::string& edit) const;
  bool has(Layer layer) const;
};

/// Each override is "NAME=VALUE". A lone part is a chain if one of the `compared` words is. Throws
/// BadInput.
Line parse_line(const std::string& word, const std::vector<std::string>& overrides = {},
                const std::vector<std::string>& compared = {});

/// Returns the scenario that a line starts from, before its edits. Chains share their load with the
/// `compared` words. Throws BadInput.
Document open(const Line& line, const std::vector<std::string>& compared = {});

}  // namespace faultline::what_if
