// The parameters: their one list, what follows from what, and what they promise.
#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "models/replication/quorum/quorum.hpp"
#include "sim/core/period.hpp"
#include "sim/core/plain_text.hpp"

namespace faultline::quorum {

using namespace std::chrono_literals;

const ParameterTable<Parameters>& Quorum::parameters() {
  static const ParameterTable<Parameters> table{
      choice("on_partition", &Parameters::on_partition,
             "what to favour in a network partition (CAP)",
             {{"consistency", OnPartition::consistency,
               "strict majority quorums; the minority side rejects requests (CP)"},
              {"availability", OnPartition::availability,
               "sloppy quorums; conflicts are resolved afterwards (AP)"}})
          .as(ParameterInfo::Role::on_partition),
      choice("else", &Parameters::otherwise,
             "what to favour without a partition (PACELC); sets the default quorums",
             {{"latency", Else::latency, "wait for as few replicas as possible"},
              {"consistency", Else::consistency, "R + W > N"}})
          .as(ParameterInfo::Role::otherwise),
      node_count("replicas", &Parameters::replicas,
                 "replication factor N, in total or per region, as in {\"us-east-1\": 3, "
                 "\"us-west-2\": 3}; by default 3, or all nodes if there are fewer, or 3 per "
                 "region with a LOCAL or EACH level")
          .between(1, static_cast<double>(Targets::most))
          .or_by_region(),
      node_count("read_quorum", &Parameters::read_quorum,
                 "R: replicas that a read waits for, or a Cassandra consistency level",
                 level_keywords())
          .as(ParameterInfo::Role::read_quorum)
          .as(ParameterInfo::Role::freshness)
          .between(1, static_cast<double>(Targets::most)),
      node_count("write_quorum", &Parameters::write_quorum,
                 "W: replicas that a write waits for, or a Cassandra consistency level",
                 level_keywords())
          .as(ParameterInfo::Role::write_quorum)
          .as(ParameterInfo::Role::freshness)
          .between(1, static_cast<double>(Targets::most)),
      boolean("sloppy", &Parameters::sloppy,
              "sloppy quorum: the next nodes on the ring replace unreachable replicas and store "
              "hints for them"),
      boolean(
          "hinted_handoff", &Parameters::hinted_handoff,
          "deliver missed writes to a replica later from stored hints; on by default with sloppy "
          "quorums and with named consistency levels (Cassandra: hinted_handoff_enabled)"),
      choice("read_repair", &Parameters::read_repair, "how a read repairs stale replicas",
             {{"none", ReadRepair::none, "no read repair"},
              {"async", ReadRepair::async, "it sends them the newest version after it responds"},
              {"blocking", ReadRepair::blocking,
               "it writes the newest version to W replicas before it responds; with a named level, "
               "to the replicas that it has waited for"}}),
      choice(
          "versions", &Parameters::versions, "how versions of a key are ordered",
          {{"last_writer_wins", Versions::last_writer_wins, "the later timestamp wins (Cassandra)"},
           {"vector_clocks", Versions::vector_clocks,
            "by causality; concurrent versions are kept as siblings (Dynamo, Riak)"}}),
      choice("write_versions", &Parameters::write_versions,
             "last_writer_wins: source of a write's timestamp",
             {{"clock", WriteVersions::clock, "the coordinator's clock"},
              {"quorum", WriteVersions::quorum,
               "the coordinator first reads a quorum and picks a later timestamp (ABD)"},
              {"client", WriteVersions::client,
               "the clock of the client, if the preset's driver sends it (Cassandra); else the "
               "coordinator's"}}),
      period_or_zero("anti_entropy", &Parameters::anti_entropy,
                     "how often a node compares Merkle trees with another replica (Cassandra: "
                     "nodetool repair); 0s: never"),
      period("timeout", &Parameters::timeout,
             "how long a coordinator waits for a quorum (Cassandra: write_request_timeout)"),
      period("read_timeout", &Parameters::read_timeout,
             "the same for reads of a strict quorum (Cassandra: read_request_timeout); `timeout` "
             "by default"),
      period("queue_timeout", &Parameters::queue_timeout,
             "a coordinator drops a request that has waited this long for the CPU, and a replica "
             "drops work that has timed out (Cassandra: native_transport_timeout); off by default"),
      period("suspect_after", &Parameters::suspect_after,
             "a strict quorum marks a node down when gossip has brought no news of it for this "
             "long, even through other nodes (Cassandra: phi_convict_threshold); by default after "
             "one timeout"),
      number("hedge_quantile", &Parameters::hedge_quantile, Unit::fraction,
             "a read asks only the nearest R replicas, and one more when it is slower than this "
             "latency quantile (Cassandra: speculative_retry); it asks all by default, with "
             "`sloppy` and with async `read_repair`")
          .between(0.01, 0.9999),
      duration("gc_grace", &Parameters::gc_grace,
               "a write without data is a delete, and its tombstone is dropped after this time, as "
               "are older hints in hint files; never by default"),
      duration("hint_window", &Parameters::hint_window,
               "a strict quorum stores no more hints for a replica that has been away this long "
               "(Cassandra: max_hint_window); no limit by default"),
      number("hint_rate", &Parameters::hint_rate, Unit::bandwidth,
             "bandwidth at which a strict quorum replays hints to a node, divided equally among "
             "the other nodes (Cassandra: hinted_handoff_throttle); unlimited by default")
          .at_least(1),
      duration("handoff_after", &Parameters::handoff_after,
               "how long a sloppy quorum waits for replicas before it uses fallback nodes; 3/5 of "
               "`timeout` by default")
          .above(0ms),
      period(
          "hint_retry", &Parameters::hint_retry,
          "how often a node probes the nodes that it suspects or holds hints for; with "
          "`hint_rate` or `hint_window`, the period of flushing, closing and sending hint files"),
      integer("max_hints", &Parameters::most_hints,
              "maximum keys that a node stores hints for; with `hint_rate` or `hint_window`, "
              "maximum writes")
          .between(0, 100'000'000),
      integer(
          "virtual_nodes", &Parameters::virtual_nodes,
          "token ranges per node, with their replicas in different zones (Cassandra: num_tokens); "
          "by default neighbours on the ring are replicas, or 16 if a change sets `nodes`")
          .between(1, 256),
      number("move_rate", &Parameters::move_rate, Unit::bandwidth,
             "bandwidth at which a node streams ranges when another joins or it leaves (Cassandra: "
             "stream_throughput_outbound); unlimited by default")
          .as(ParameterInfo::Role::move_rate)
          .at_least(1),
      number("data_size", &Parameters::data_size, Unit::size,
             "amount of data without its replicas, which counts when a node joins or leaves; at "
             "least the rows of the keys, which is the default")
          .between(1, 1e15),
      duration("ring_delay", &Parameters::ring_delay,
               "how long a node that joins or leaves waits for gossip to spread before ranges are "
               "streamed (Cassandra: ring_delay_ms)"),
      choice("paxos_variant", &Parameters::paxos_variant,
             "how a conditional write runs as a lightweight transaction; there are none by "
             "default, with `sloppy` or with vector clocks",
             {{"v1", PaxosVariant::v1, "prepare, read, propose and commit (Cassandra)"},
              {"scylladb", PaxosVariant::scylladb,
               "the prepare also reads, a coordinator queues the transactions of a key, and "
               "replicas sync their Paxos state"}}),
      period("contention_timeout", &Parameters::contention_timeout,
             "how long a coordinator starts new ballots for a lightweight transaction (Cassandra: "
             "cas_contention_timeout); `timeout` by default"),
      inherited<Parameters>(replication::server_parameters(
          "CPU time per request on the coordinator, and again on each replica")),
      durability_choice(&Parameters::durability,
                        "what a write must survive once a replica acknowledges it"),
      included(&Parameters::storage, storage_parameters()),
  };
  return table;
}

namespace {

std::string text(std::int64_t number) { return std::to_string(number); }

std::string preference_of(const Parameters& parameters) {
  return std::string("on_partition: ") +
         (parameters.on_partition == OnPartition::consistency ? "consistency" : "availability") +
         ", else: " + (parameters.otherwise == Else::consistency ? "consistency" : "latency");
}

/// R and W where they are not given. A given one decides how large the other has to be.
void derive_quorums(Parameters& parameters, Settlement& out) {
  const std::int64_t n = *parameters.replicas;
  const std::int64_t majority = n / 2 + 1;
  const bool strong = parameters.otherwise == Else::consistency;
  // A level that counts by region has no numeric complement: the other is the same, and reads of
  // what every region has acknowledged stay local.
  const auto follow = [&](const char* name, auto& quorum, const auto& given, bool reads) {
    if (quorum || !given || kind_of(*given) == Level::Kind::count) return;
    quorum = given;
    if (reads && kind_of(*given) == Level::Kind::each_quorum) quorum->keyword = "LOCAL_QUORUM";
    out.notes.push_back(fmt::format("{}: {} follows from {}", name, quorum->keyword,
                                    reads ? "write_quorum" : "read_quorum"));
  };
  follow("read_quorum", parameters.read_quorum, parameters.write_quorum, true);
  follow("write_quorum", parameters.write_quorum, parameters.read_quorum, false);
  if (!parameters.write_quorum) {
    std::int64_t w = 1;
    if (strong) {
      w = parameters.read_quorum ? n - *parameters.read_quorum + 1 : majority;
    }
    // Only one side of a cut may write if it is to stay consistent.
    if (parameters.on_partition == OnPartition::consistency) w = std::max(w, majority);
    parameters.write_quorum = std::clamp<std::int64_t>(w, 1, n);
    out.notes.push_back("write_quorum: " + text(*parameters.write_quorum) + " follows from " +
                        preference_of(parameters));
  }
  if (!parameters.read_quorum) {
    const std::int64_t r = strong ? n - *parameters.write_quorum + 1 : 1;
    parameters.read_quorum = std::clamp<std::int64_t>(r, 1, n);
    out.notes.push_back("read_quorum: " + text(*parameters.read_quorum) + " follows from " +
                        preference_of(parameters));
  }
}

bool has_named_level(const Parameters& parameters) {
  return is_named_level(*parameters.read_quorum) || is_named_level(*parameters.write_quorum);
}

/// Named levels bring Cassandra's defaults, and stand-ins belong to no region's replicas.
void derive_from_levels(Parameters& parameters, Settlement& out) {
  const bool by_region = !parameters.replicas->by_region.empty() ||
                         parameters.read_level.regional() || parameters.write_level.regional();
  if (by_region && parameters.sloppy == true) {
    out.problems.push_back({"sloppy",
                            "sloppy quorums are not supported when replicas are counted per region "
                            "(use hinted_handoff: true instead)"});
  }
  const bool named = has_named_level(parameters);
  if (!parameters.sloppy &&
      (named || (by_region && parameters.on_partition == OnPartition::availability))) {
    parameters.sloppy = false;
    if (!parameters.hinted_handoff) parameters.hinted_handoff = true;
    out.notes.push_back(fmt::format("sloppy: false and hinted_handoff: {} follow from {}",
                                    *parameters.hinted_handoff,
                                    named ? "the consistency level" : "replicas per region"));
  }
  if (!named) return;
  if (!parameters.hinted_handoff) parameters.hinted_handoff = true;
  if (!parameters.write_versions) {
    parameters.write_versions = WriteVersions::clock;
    out.notes.emplace_back("write_versions: clock follows from the consistency level");
  }
}

bool reads_meet_writes(const Parameters& parameters) {
  return overlap(parameters.read_level, parameters.write_level,
                 static_cast<std::size_t>(*parameters.replicas));
}

void derive_rest(Parameters& parameters, Settlement& out) {
  const bool available = parameters.on_partition == OnPartition::availability;
  const bool linearizable = !available && parameters.otherwise == Else::consistency;
  if (!parameters.sloppy) {
    parameters.sloppy = available;
    out.notes.push_back(std::string("sloppy: ") + (available ? "true" : "false") +
                        " follows from " + preference_of(parameters));
  }
  const std::int64_t r = *parameters.read_quorum;
  const std::int64_t w = *parameters.write_quorum;
  if (linearizable && !parameters.write_versions && w < r && 2 * w <= *parameters.replicas) {
    parameters.write_versions = WriteVersions::clock;
    out.notes.emplace_back("write_versions: clock, so that a write needs only W replicas");
  }
  if (!parameters.read_repair) {
    parameters.read_repair = linearizable ? ReadRepair::blocking : ReadRepair::async;
    out.notes.push_back(std::string("read_repair: ") + (linearizable ? "blocking" : "async") +
                        " follows from " + preference_of(parameters));
  }
  if (!parameters.write_versions) {
    parameters.write_versions = linearizable && parameters.versions == Versions::last_writer_wins
                                    ? WriteVersions::quorum
                                    : WriteVersions::clock;
    if (*parameters.write_versions == WriteVersions::quorum) {
      out.notes.push_back("write_versions: quorum follows from " + preference_of(parameters));
    }
  }
  if (parameters.gc_grace && parameters.versions != Versions::last_writer_wins)
    out.problems.push_back({"gc_grace",
                            "tombstones are not modelled with siblings (use cassandra, or set "
                            "versions=last_writer_wins)"});
  if (*parameters.sloppy || parameters.versions != Versions::last_writer_wins)
    parameters.paxos_variant.reset();
  out.ignores_conditions = !parameters.paxos_variant;
  if (!parameters.handoff_after) parameters.handoff_after = parameters.timeout * 3 / 5;
}

/// Why a later read may return an older value than an earlier one; empty if it cannot.
std::string_view why_reads_regress(const Parameters& parameters) {
  if (*parameters.read_repair != ReadRepair::blocking) {
    return "a later read may return an older value than an earlier one, which saw an unfinished "
           "write (read_repair)";
  }
  const bool repairs_too_few =
      parameters.repairs_what_it_read() && !overlap(parameters.read_level, parameters.read_level,
                                                    static_cast<std::size_t>(*parameters.replicas));
  return repairs_too_few ? "two reads need not overlap, so a later one may miss an unfinished "
                           "write that an earlier one saw (read_quorum)"
                         : "";
}

bool uses_fallbacks(const Parameters& parameters, const ServiceView& service) {
  return *parameters.sloppy && std::ssize(service.nodes) >
                                   (parameters.stacks_fallbacks ? 1 : parameters.replicas->number);
}

/// What keeps the store from being linearizable, in words; empty if nothing does.
std::vector<std::string_view> short_of_linearizable(const Parameters& parameters,
                                                    bool has_fallbacks) {
  std::vector<std::string_view> reasons;
  if (!reads_meet_writes(parameters)) reasons.emplace_back("R + W <= N: a read may miss a write");
  if (has_fallbacks)
    reasons.emplace_back("a sloppy quorum read may miss a write stored on other nodes");
  if (const auto why = why_reads_regress(parameters); !why.empty()) reasons.push_back(why);
  if (parameters.versions == Versions::vector_clocks) {
    reasons.emplace_back("a read may return siblings (versions)");
  } else if (*parameters.write_versions != WriteVersions::quorum) {
    reasons.emplace_back(
        "clock skew can give a write an older timestamp than the one it should replace "
        "(write_versions)");
  }
  if (parameters.durability == Durability::memory) {
    reasons.emplace_back("a replica that crashes loses acknowledged writes (durability)");
  }
  return reasons;
}

void explain_anomalies(const Parameters& parameters, bool has_fallbacks, Settlement& out) {
  const Level& read = parameters.read_level;
  const Level& write = parameters.write_level;
  const auto n = static_cast<std::size_t>(*parameters.replicas);
  const auto replicas = [](const Level& level) {
    return std::to_string(level.replicas) + (level.local() ? " local" : "");
  };
  if (!overlap(read, write, n)) {
    out.stale_because = "reads wait for " + replicas(read) + " and writes for " + replicas(write) +
                        " of " + std::to_string(n) +
                        " replicas, which need not overlap (read_quorum, write_quorum)";
    if (parameters.repairs_only_responders() && read.replicas == 1 &&
        parameters.hinted_handoff == false && parameters.anti_entropy == Duration::zero()) {
      out.stale_because +=
          ", and a replica is never sent the writes that it missed (hinted_handoff, anti_entropy)";
    }
  } else if (has_fallbacks) {
    out.stale_because = "fallback nodes count for a quorum, so quorums need not overlap (sloppy)";
  }
  out.inverted_because = why_reads_regress(parameters);
  out.lost_because = "a write waits for " + replicas(write) + " of " + std::to_string(n) +
                     " replicas (write_quorum)";
  if (overlap(write, write, n)) {
    out.lost_because =
        has_fallbacks
            ? "fallback nodes count for a quorum, so two write quorums need not overlap (sloppy)"
            : "";
  }
}

/// Says what the safety of writes rests on besides overlapping quorums.
void declare_safety(const Parameters& parameters, Settlement& out) {
  const bool has_two_rounds = parameters.write_versions == WriteVersions::quorum;
  out.clients_stamp_writes = parameters.write_versions == WriteVersions::client;
  if (!has_two_rounds && parameters.versions == Versions::last_writer_wins) {
    out.skew_loses_because =
        out.clients_stamp_writes ? "write_versions = client" : "write_versions = clock";
  }
  const std::string& level = parameters.write_quorum->keyword;
  out.has_write_level_one = level == "ONE" || level == "LOCAL_ONE" || level == "ANY";
  if (*parameters.replicas == 1) return;
  if (parameters.read_repair == ReadRepair::blocking)
    out.guarantee_assumes.emplace_back("write_back", "reads write back (read_repair = blocking)");
  if (has_two_rounds) {
    out.guarantee_assumes.emplace_back("two_rounds",
                                       "writes take two rounds (write_versions = quorum)");
  }
}

std::string quorum_in_words(const NodeCount& quorum) {
  for (const auto& [level, words] : {std::pair{"QUORUM", "a majority"},
                                     {"ALL", "all replicas"},
                                     {"LOCAL_ONE", "1 local replica"},
                                     {"LOCAL_QUORUM", "a majority in their region"},
                                     {"EACH_QUORUM", "a majority in every region"}}) {
    if (quorum.keyword == level) return words;
  }
  return with_count(static_cast<std::size_t>(quorum.number), "replica");
}

void note_contradictions(const Parameters& parameters, std::int64_t nodes, Settlement& out) {
  const std::int64_t n = *parameters.replicas;
  const std::int64_t r = *parameters.read_quorum;
  const std::int64_t w = *parameters.write_quorum;
  const std::string sum = "R + W = " + text(r + w);
  if (parameters.otherwise == Else::consistency && r + w <= n) {
    out.notes.push_back(sum + " <= N = " + text(n) +
                        ": reads may be stale, despite else: consistency");
  }
  if (parameters.otherwise == Else::latency && r + w > n) {
    out.notes.push_back(sum + " > N = " + text(n) + ": slower than necessary for else: latency");
  }
  if (parameters.on_partition == OnPartition::consistency) {
    if (2 * w <= n) {
      out.notes.push_back(
          "W = " + text(w) + " is not a majority of N = " + text(n) +
          ": both sides of a partition may accept writes, despite on_partition: consistency");
    }
    if (*parameters.sloppy) {
      out.notes.push_back(
          "sloppy quorums do not intersect across a partition, despite on_partition: consistency");
    }
  } else if (*parameters.sloppy && !parameters.stacks_fallbacks && nodes == n &&
             std::max(r, w) > 1) {
    out.notes.push_back("all " + text(n) +
                        " nodes are replicas, so there are no fallback nodes and the minority side "
                        "rejects requests (use fewer replicas than nodes)");
  } else if (!*parameters.sloppy && std::max(r, w) > 1) {
    out.notes.push_back("a strict quorum of " + text(std::max(r, w)) +
                        " fails on the minority side, despite on_partition: availability");
  }
}

}  // namespace

void Quorum::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  const auto nodes = static_cast<std::int64_t>(service.nodes.size());
  out.condition_test = Conduct::ConditionTest::by_paxos;
  settle_replicas(parameters, service, out);
  const std::int64_t n = *parameters.replicas;
  const auto at_most_n = [&](const char* name, std::optional<NodeCount>& quorum) {
    if (!quorum) return;
    quorum->number = count_of(*quorum, n);
    if (*quorum <= n) return;
    out.problems.push_back({name, text(*quorum) + " is more than the " + text(n) +
                                      " replicas (use 1 to " + text(n) + ")"});
  };
  at_most_n("read_quorum", parameters.read_quorum);
  at_most_n("write_quorum", parameters.write_quorum);
  if (parameters.handoff_after && *parameters.handoff_after >= parameters.timeout) {
    out.problems.push_back(
        {"handoff_after", "leaves no time for fallback nodes (use less than timeout, " +
                              print_duration(parameters.timeout) + ")"});
  }
  if (parameters.versions == Versions::vector_clocks &&
      parameters.write_versions == WriteVersions::quorum) {
    out.problems.push_back(
        {"write_versions", "vector clocks use no timestamps (remove it, or use clock)"});
  }
  settle_storage(parameters.storage, parameters.durability, out);
  if (!out.problems.empty()) return;

  derive_quorums(parameters, out);
  parameters.read_level =
      settle_level(parameters, "read_quorum", *parameters.read_quorum, service, out);
  parameters.write_level =
      settle_level(parameters, "write_quorum", *parameters.write_quorum, service, out);
  derive_from_levels(parameters, out);
  derive_rest(parameters, out);
  if (*parameters.sloppy && parameters.hinted_handoff == false) {
    out.problems.push_back(
        {"hinted_handoff", "a sloppy quorum always stores hints (use true, or set sloppy: false)"});
  }
  if (parameters.suspect_after && !parameters.gossips())
    out.notes.emplace_back("suspect_after has no effect on a sloppy quorum");
  if (parameters.write_versions == WriteVersions::client && !parameters.of_cassandra)
    out.problems.push_back(
        {"write_versions",
         "only Cassandra's driver sends timestamps (use clock, or the preset cassandra)"});
  if (!has_named_level(parameters)) {
    note_contradictions(parameters, nodes, out);
  } else if (parameters.of_cassandra && !reads_meet_writes(parameters) &&
             (parameters.on_partition == OnPartition::consistency ||
              parameters.otherwise == Else::consistency)) {
    out.notes.emplace_back(
        "the consistency levels override on_partition and else (for consistency, set read_quorum "
        "and write_quorum to QUORUM)");
  }
  const bool has_fallbacks = uses_fallbacks(parameters, service);
  explain_anomalies(parameters, has_fallbacks, out);
  declare_safety(parameters, out);
  out.reads_wait_for = quorum_in_words(*parameters.read_quorum) + " (read_quorum)";
  out.writes_wait_for =
      quorum_in_words(*parameters.write_quorum) + " (write_quorum)" +
      (parameters.write_versions == WriteVersions::quorum ? " in two rounds" : "");
  out.keeps_siblings = parameters.versions == Versions::vector_clocks;
  const auto reasons = short_of_linearizable(parameters, has_fallbacks);
  if (reasons.empty()) {
    out.notes.push_back(std::string("linearizable, as long as no replica loses its disk") +
                        (parameters.durability == Durability::fsync ? "" : " or power") +
                        " and no write is delivered twice (retries, duplication). R + W > N alone "
                        "is not enough: here reads also write back (read_repair), and writes first "
                        "ask for the latest version (write_versions)");
  } else if (parameters.on_partition == OnPartition::consistency &&
             parameters.otherwise == Else::consistency) {
    for (const auto reason : reasons)
      out.notes.push_back(fmt::format("linearizability is not guaranteed: {}", reason));
  }
}

Claims Quorum::claims(const Parameters& parameters, const ServiceView& service) {
  const std::int64_t n = *parameters.replicas;
  const bool has_fallbacks = uses_fallbacks(parameters, service);
  Claims claims{.is_proven = true};
  // One replica of several is enough, or those of one region, or there are nodes that stand in for
  // those out of reach.
  const auto needs_one_side = [](const Level& level) {
    return level.local() || level.replicas == 1;
  };
  const bool each_side_has_one =
      n > 1 && needs_one_side(parameters.read_level) && needs_one_side(parameters.write_level);
  claims.on_partition = each_side_has_one || has_fallbacks ? Claims::Partition::availability
                                                           : Claims::Partition::consistency;
  claims.otherwise =
      reads_meet_writes(parameters) ? Claims::Else::consistency : Claims::Else::latency;
  if (const auto reasons = short_of_linearizable(parameters, has_fallbacks);
      !reasons.empty() && reads_meet_writes(parameters))
    claims.caveat = reasons.front();
  return claims;
}

std::vector<EndpointId> Quorum::replica_nodes(const Parameters& parameters,
                                              const ServiceView& service, Key key) {
  std::vector<EndpointId> replicas;
  const RingMembership* const ring = RingMembership::of(service);
  const Placement& placement = ring != nullptr ? ring->placement() : *parameters.placement;
  for (std::uint32_t place = 0; place < *parameters.replicas; ++place) {
    replicas.push_back(service.nodes[placement.node_at(placement.partition_of(key), place)]);
  }
  return replicas;
}

}  // namespace faultline::quorum
