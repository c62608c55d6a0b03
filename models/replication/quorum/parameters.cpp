// The parameters: their one list, what follows from what, and what they promise.
#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "models/replication/quorum/quorum.hpp"
#include "sim/core/period.hpp"

namespace faultline::quorum {

using namespace std::chrono_literals;

const ParameterTable<Parameters>& Quorum::parameters() {
  static const ParameterTable<Parameters> table{
      choice("on_partition", &Parameters::on_partition, "what to keep up when the network is cut",
             {{"consistency", OnPartition::consistency,
               "strict quorums of a majority; the minority refuses"},
              {"availability", OnPartition::availability,
               "sloppy quorums; conflicts are resolved afterwards"}}),
      choice("else", &Parameters::otherwise,
             "what to favour without a partition; sets quorums where not given",
             {{"latency", Else::latency, "as few replicas as permitted"},
              {"consistency", Else::consistency, "R + W > N"}}),
      node_count(
          "replicas", &Parameters::replicas,
          "N: how many nodes hold each key, in all or in each region, as in {\"us-east-1\": 3, "
          "\"us-west-2\": 3}; 3 unless there are fewer nodes, and with a LOCAL or EACH level 3 "
          "in each region")
          .between(1, static_cast<double>(Targets::most))
          .or_by_region(),
      node_count("read_quorum", &Parameters::read_quorum,
                 "R: how many replicas a read waits for, or a consistency level", level_keywords())
          .between(1, static_cast<double>(Targets::most)),
      node_count("write_quorum", &Parameters::write_quorum,
                 "W: how many replicas a write waits for, or a consistency level", level_keywords())
          .between(1, static_cast<double>(Targets::most)),
      boolean(
          "sloppy", &Parameters::sloppy,
          "whether the next nodes of the ring stand in for replicas that cannot be reached, and "
          "keep hints for them"),
      boolean(
          "hinted_handoff", &Parameters::hinted_handoff,
          "whether replicas that missed a write get it from a hint later; by default with sloppy "
          "quorums and with named consistency levels"),
      choice("read_repair", &Parameters::read_repair, "what a read does for replicas with old data",
             {{"none", ReadRepair::none, "nothing"},
              {"async", ReadRepair::async, "sends them the new version after it has answered"},
              {"blocking", ReadRepair::blocking,
               "brings the version to W replicas before it answers; at a named level, to that "
               "level"}}),
      choice(
          "versions", &Parameters::versions, "which of two versions is newer",
          {{"last_writer_wins", Versions::last_writer_wins, "the one with the later timestamp"},
           {"vector_clocks", Versions::vector_clocks,
            fmt::format("the one that knows of the other; else both stay as siblings, of which a "
                        "key keeps {}: then the oldest is lost",
                        Siblings::capacity)}}),
      choice("write_versions", &Parameters::write_versions,
             "where a write's timestamp comes from (last_writer_wins)",
             {{"clock", WriteVersions::clock, "the coordinator's clock"},
              {"quorum", WriteVersions::quorum,
               "R replicas are asked first, and it is later than all of theirs"}}),
      period_or_zero("anti_entropy", &Parameters::anti_entropy,
                     "how often a node compares hash trees with a fellow replica; 0s: never"),
      period("timeout", &Parameters::timeout, "how long a coordinator waits for a quorum"),
      duration("handoff_after", &Parameters::handoff_after,
               "how long a sloppy quorum waits for replicas before it turns to others; by default "
               "three fifths of the timeout")
          .above(0ms),
      period("hint_retry", &Parameters::hint_retry,
             "how often a node tries whether those it suspects or has hints for answer again"),
      integer("most_hints", &Parameters::most_hints, "keys that a node keeps hints for at most")
          .between(0, 100'000'000),
      distribution("work", &Parameters::work, Unit::duration,
                   "CPU time of a request at its coordinator, and again at each replica"),
      durability_choice(&Parameters::durability,
                        "what a write has survived when a replica acknowledges it"),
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
                            "no node stands in where replicas are counted by region (use "
                            "hinted_handoff: true instead)"});
  }
  const bool named = has_named_level(parameters);
  if (!parameters.sloppy &&
      (named || (by_region && parameters.on_partition == OnPartition::availability))) {
    parameters.sloppy = false;
    if (!parameters.hinted_handoff) parameters.hinted_handoff = true;
    out.notes.push_back(fmt::format("sloppy: false and hinted_handoff: {} follow from {}",
                                    *parameters.hinted_handoff,
                                    named ? "the consistency level" : "replicas by region"));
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
  if (!parameters.handoff_after) parameters.handoff_after = parameters.timeout * 3 / 5;
}

/// What keeps the store from being linearizable, in words; empty if nothing does.
std::vector<std::string> short_of_linearizable(const Parameters& parameters) {
  std::vector<std::string> reasons;
  if (!reads_meet_writes(parameters)) reasons.emplace_back("R + W <= N: a read may miss a write");
  if (*parameters.sloppy) reasons.emplace_back("a sloppy read may miss a write on other nodes");
  if (parameters.versions == Versions::vector_clocks) {
    reasons.emplace_back("a read may return siblings");
  } else if (*parameters.write_versions == WriteVersions::clock) {
    reasons.emplace_back("a slow clock lets a write be older than what it should replace");
  }
  const bool repairs_too_few = is_named_level(*parameters.read_quorum) &&
                               !overlap(parameters.read_level, parameters.read_level,
                                        static_cast<std::size_t>(*parameters.replicas));
  if (*parameters.read_repair != ReadRepair::blocking || repairs_too_few) {
    reasons.emplace_back("a read may be followed by one that returns an older value");
  }
  if (parameters.durability == Durability::memory) {
    reasons.emplace_back("a replica that crashes forgets what it acknowledged");
  }
  return reasons;
}

void note_contradictions(const Parameters& parameters, std::int64_t nodes, Settlement& out) {
  const std::int64_t n = *parameters.replicas;
  const std::int64_t r = *parameters.read_quorum;
  const std::int64_t w = *parameters.write_quorum;
  const std::string sum = "R + W = " + text(r + w);
  if (parameters.otherwise == Else::consistency && r + w <= n) {
    out.notes.push_back(sum + " <= N = " + text(n) +
                        ": reads may be stale, against else: "
                        "consistency");
  }
  if (parameters.otherwise == Else::latency && r + w > n) {
    out.notes.push_back(sum + " > N = " + text(n) + ": slower than else: latency asks for");
  }
  if (parameters.on_partition == OnPartition::consistency) {
    if (2 * w <= n) {
      out.notes.push_back("W = " + text(w) + " is no majority of N = " + text(n) +
                          ": both sides of a cut may write, against on_partition: consistency");
    }
    if (*parameters.sloppy) {
      out.notes.push_back(
          "sloppy quorums do not meet across a cut, against on_partition: "
          "consistency");
    }
  } else if (*parameters.sloppy && nodes == n && std::max(r, w) > 1) {
    out.notes.push_back("all " + text(n) +
                        " nodes are replicas: nobody can stand in, and the "
                        "minority's side refuses (fewer replicas than nodes would help)");
  } else if (!*parameters.sloppy && std::max(r, w) > 1) {
    out.notes.push_back("a strict quorum of " + text(std::max(r, w)) +
                        " refuses on the minority's side, against on_partition: availability");
  }
}

}  // namespace

void Quorum::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  const auto nodes = static_cast<std::int64_t>(service.nodes.size());
  settle_replicas(parameters, service, out);
  const std::int64_t n = *parameters.replicas;
  const auto at_most_n = [&](const char* name, std::optional<NodeCount>& quorum) {
    if (!quorum) return;
    quorum->number = count_of(*quorum, n);
    if (*quorum <= n) return;
    out.problems.push_back({name, text(*quorum) + " of " + text(n) +
                                      " replicas cannot answer (1 to " + text(n) + ")"});
  };
  at_most_n("read_quorum", parameters.read_quorum);
  at_most_n("write_quorum", parameters.write_quorum);
  if (parameters.handoff_after && *parameters.handoff_after >= parameters.timeout) {
    out.problems.push_back({"handoff_after", "leaves no time for others (below timeout, " +
                                                 print_duration(parameters.timeout) + ")"});
  }
  if (parameters.versions == Versions::vector_clocks &&
      parameters.write_versions == WriteVersions::quorum) {
    out.problems.push_back(
        {"write_versions", "vector clocks have no timestamps (leave it out, or clock)"});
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
        {"hinted_handoff", "a node that stands in keeps a hint (use true, or sloppy: false)"});
  }
  if (!has_named_level(parameters)) note_contradictions(parameters, nodes, out);
  const auto reasons = short_of_linearizable(parameters);
  if (reasons.empty()) {
    out.notes.push_back(std::string("linearizable, as long as no replica loses its disk") +
                        (parameters.durability == Durability::fsync ? "" : " or its power") +
                        " and no write comes twice (retries, duplication)");
  } else if (parameters.on_partition == OnPartition::consistency &&
             parameters.otherwise == Else::consistency) {
    for (const std::string& reason : reasons) out.notes.push_back("not linearizable: " + reason);
  }
}

Claims Quorum::claims(const Parameters& parameters, const ServiceView& service) {
  const std::int64_t n = *parameters.replicas;
  const bool others_stand_in =
      *parameters.sloppy && static_cast<std::int64_t>(service.nodes.size()) > n;
  Claims claims;
  // One replica of several is enough, or those of one region, or there are nodes that stand in for
  // those out of reach.
  const auto needs_one_side = [](const Level& level) {
    return level.local() || level.replicas == 1;
  };
  const bool each_side_has_one =
      n > 1 && needs_one_side(parameters.read_level) && needs_one_side(parameters.write_level);
  claims.on_partition = each_side_has_one || others_stand_in ? Claims::Partition::availability
                                                             : Claims::Partition::consistency;
  claims.otherwise =
      reads_meet_writes(parameters) ? Claims::Else::consistency : Claims::Else::latency;
  return claims;
}

std::vector<EndpointId> Quorum::replica_nodes(const Parameters& parameters,
                                              const ServiceView& service, Key key) {
  std::vector<EndpointId> replicas;
  const Placement& placement = *parameters.placement;
  for (std::uint32_t place = 0; place < *parameters.replicas; ++place) {
    replicas.push_back(service.nodes[placement.node_at(placement.partition_of(key), place)]);
  }
  return replicas;
}

}  // namespace faultline::quorum
