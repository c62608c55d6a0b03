// A scenario as the command line names it: a file, preset, model, design or chain, with the options
// laid over it. The result is an ordinary scenario document.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/findings/page.hpp"
#include "sim/scenario/json/document.hpp"
#include "sim/scenario/scenario.hpp"

#include "tools/faultline/chains/chain.hpp"

namespace faultline::what_if {

/// In the order in which they are applied.
enum class Layer { workload, cluster, setting, incident, incident_setting };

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
     "read-your-writes:200ms), read-modify-write, scatter-gather (queries without the shard key), "
     "or ycsb-a to ycsb-f"},
    {"keys", Layer::workload, "N|KIND",
     "the number of keys, such as 1M, or uniform, zipf, hot (one key gets half of the requests) or "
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
    {"slow", Layer::incident, "TARGET", "delay its messages by 100ms, or as in follower:20ms"},
    {"loss", Layer::incident, "SHARE", "lose this share of all packets, such as 2%"},
    {"flush", Layer::incident, "CACHE", "empty the cache with this name, as in cache@20s"},
    {"change", Layer::incident, "NAME=VALUE",
     "change a setting during the run, as in shards=6@20s, nodes=4 for a ring, load=3x, or "
     "load=10x@20s+5s for a spike"},
});

/// Null if there is none of that name.
const Shorthand* find_shorthand(std::string name);

/// Whether the word is a path, and not the name of a preset, a model or a design.
bool names_file(const std::string& word);
/// Whether the word is a chain of several parts.
bool names_chain(const std::string& word);
/// What to call the files that are made of it: "quorum-cp".
std::string stem_of(const std::string& word);

/// Made in two steps, so that scenarios that are compared can share a schedule. Both throw
/// BadInput.
class Question {
 public:
  /// Applies the overrides, each "NAME=VALUE", except for faults. `content` is the scenario of a
  /// resumed sweep, which does not get a fault again that it has. Chains share their load with the
  /// `compared` words.
  Question(std::string word, const std::vector<std::string>& overrides,
           const std::vector<std::string>& compared = {}, std::optional<Document> content = {});
  /// Only applies settings, to a design whose load and schedule cap derives. A chain needs no
  /// design.
  static Document for_cap(std::string word, const std::vector<std::string>& overrides,
                          Document design);
  /// The longest timer that its faults must outlast, in seconds.
  double timer() const { return timer_; }
  /// Adds the faults, and the time to recover from them.
  void finish(double timer, const std::optional<std::uint64_t>& seed);

  const Document& document() const { return document_; }
  /// Phrases; none for a file with nothing but --set.
  const std::vector<std::string>& assumptions() const { return assumptions_; }
  /// The most important of them, for any scenario. `scenario` is read from document().
  findings::PageSetup outline(const Scenario& scenario) const;
  /// The overrides with the schedule written out, so that further settings cannot move it.
  const std::vector<std::string>& pinned_overrides() const { return pinned_; }

 private:
  struct Given {
    std::string name;
    std::string value;
    Layer layer;
    std::string option;  ///< as the user wrote it
    bool is_in_name = false;
    std::string typed{};  ///< This is the name as typed; in a chain, its part's name comes first.
    std::string scope{};  ///< This is the pointer of that part.
  };

  Question() = default;
  void parse(const std::vector<std::string>& overrides);
  const Given* given(const std::string& name) const;
  bool has(Layer layer) const;
  void open(const std::vector<std::string>& compared);
  void open_store();
  void open_chain(const std::vector<std::string>& compared);
  void open_example(const std::string& base);
  std::vector<std::string> regions();
  void share_load(const std::vector<std::string>& compared);
  void rewire();
  double longest_timer(const Scenario& calm) const;
  void spread_replica_reads();
  void apply(Layer layer, const std::function<void(const Given&)>& step);
  void set(const std::string& pointer, const Json& value);
  void set_workloads(const Given& option);
  void set_cluster(const Given& option);
  bool warn_if_no_effect(const std::string& pointer, const Given& setting) const;
  bool set_real_setting(const std::string& pointer, const Given& setting);
  void set_value(const Given& setting);
  void append(const std::string& list, Json entry);
  void add_incident(const Given& option, const Scenario& calm);
  summary::TypedSettings typed_settings() const;
  Scenario read() const;

  std::string word_;
  std::vector<std::string> pinned_;
  bool is_resumed_ = false;
  std::vector<Given> given_;
  Document document_;
  Chain chain_;            ///< It is empty for a file, a lone store or an example.
  bool is_store_ = false;  ///< its topology and its clients are generated
  double timer_ = 0;
  double end_ = 0;  ///< of the recovery from the last fault, in seconds
  std::string applying_;
  std::map<std::string, std::string> options_;  ///< that set them, by JSON pointer
  std::map<std::string, bool> translated_;  ///< pointers that real settings have set: by a switch?
  std::vector<std::string> assumptions_;
  std::vector<std::string> brief_setup_;  ///< before any change of the load
  std::size_t setup_phrases_ = 0;         ///< the first of the assumptions
};

}  // namespace faultline::what_if
