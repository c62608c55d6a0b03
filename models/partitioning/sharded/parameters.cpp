// The parameters: their one list, and how they fit to what is behind.
#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "models/partitioning/sharded/homes.hpp"
#include "models/partitioning/sharded/sharded.hpp"
#include "sim/core/period.hpp"
#include "sim/core/text.hpp"

namespace faultline::sharded {

using namespace std::chrono_literals;

namespace {

using Problem = Settlement::Problem;

const ParameterTable<Moving>& moving_parameters() {
  static const ParameterTable<Moving> table{
      duration("joins_at", &Moving::joins_at,
               "when the last shard joins and starts to receive keys; by default it is there from "
               "the start")
          .in_the_run(),
      duration("leaves_at", &Moving::leaves_at,
               "when a shard leaves and hands over its keys: the last shard, unless "
               "`leaving_shard` is set")
          .in_the_run(),
      integer("leaving_shard", &Moving::leaver, "index of the shard that leaves").at_least(0),
      period("lost_after", &Moving::lost_after,
             "how long a shard may be unresponsive before its keys are reassigned and its data is "
             "lost; never by default"),
      boolean("drains", &Moving::drains,
              "also drain a shard that still responds when one of its nodes has been unresponsive "
              "for `lost_after`"),
      choice("during_move", &Moving::during,
             "how requests for keys that are being migrated are handled",
             {{"wait", DuringMove::wait, "they wait until their whole chunk has arrived"},
              {"forward", DuringMove::forward,
               "they go to the new shard at once, and their keys are migrated first"},
              {"dual_write", DuringMove::write_both,
               "dual writes: reads go to the old shard and writes to both; the migration may "
               "overwrite a newer write"}}),
      integer("pieces", &Moving::pieces,
              "number of chunks in which keys migrate, one chunk at a time")
          .between(1, 10'000),
      integer("move_concurrency", &Moving::at_once,
              "migration concurrency: keys in flight, or pairs of source and target shards for "
              "bulk transfers")
          .between(1, 10'000),
      number("move_batch", &Moving::batch, Unit::size,
             "size of a bulk transfer; written keys move one by one with during_move: forward "
             "(except when `shards` changes), or "
             "if the store has no bulk transfer")
          .between(1, 1e9),
      number("move_rate", &Moving::rate, Unit::bandwidth,
             "bandwidth at which each host sends or receives migrating data; unlimited by default")
          .above(0.0),
      duration("move_work", &Moving::work_per_mb,
               "CPU time for each migrating MB, at the donor and again at the recipient"),
      number(
          "chunk_size", &Moving::chunk, Unit::size,
          "slots or ranges migrate in chunks of this size, one at a time for each shard, and new "
          "shards get chunks only while shards differ by three (MongoDB); by default the data "
          "is spread evenly")
          .between(1e3, 1e12),
      distribution("cutover", &Moving::cutover, Unit::duration,
                   "how long writes to the donor wait after each chunk of chunk_size (MongoDB's "
                   "critical section); by default they do not"),
      duration("slot_work", &Moving::slot_work,
               "slots migrate one by one, with commands to all masters that each take this CPU "
               "time (Redis Cluster); by default they migrate in bulk"),
      integer("reload_after", &Moving::reload_after,
              "with routing: client, the number of redirects after which a client reloads its map "
              "(redis-py: reinitialize_steps)")
          .between(1, 1000),
      period("map_lease", &Moving::map_lease,
             "how long a router trusts its shard map before it must read it again"),
      boolean("cached_map", &Moving::cached_map,
              "a router that cannot renew its map goes on with it, for the keys that have not "
              "moved since (mongos); on by default with `shards`")};
  return table;
}

const ParameterTable<Balancing>& balancing_parameters() {
  static const ParameterTable<Balancing> table{
      choice("balance", &Balancing::by,
             "what automatic rebalancing evens out across shards; off by default",
             {{"load", Balancing::By::load, "the requests that pass through routers"},
              {"size", Balancing::By::size, "the amount of data; needs the range partitioner"}})
          .as(ParameterInfo::Role::slow_state),
      period("balance_every", &Balancing::every, "how often the balancer runs"),
      number("balance_above", &Balancing::above, Unit::none,
             "rebalance when a shard has more than this multiple of the mean")
          .above(1.0)};
  return table;
}

const ParameterTable<Crowds>& crowd_parameters() {
  static const ParameterTable<Crowds> table{
      boolean("coalesce", &Crowds::coalesce,
              "request coalescing: concurrent reads of a key share one request to the shard"),
      duration("hot_ttl", &Crowds::hot_ttl,
               "how long a router serves reads of hot keys from its own cache; off by default")
          .as(ParameterInfo::Role::slow_state)
          .as(ParameterInfo::Role::freshness)
          .above(0ns),
      number("hot_above", &Crowds::hot_above, Unit::fraction,
             "fraction of a router's requests above which a key counts as hot")
          .between(0.001, 1.0),
      integer("salts", &Crowds::salts,
              "key salting: each key is stored under this many salted keys; a read uses one and a "
              "write updates all")
          .between(1, 64)};
  return table;
}

/// How the router weakens the store behind it; empty if it only passes requests on.
std::string how_it_weakens(const Parameters& parameters) {
  if (parameters.crowds.hot_ttl) return "answers reads from a cache";
  if (parameters.crowds.coalesce) return "lets a read join one that began earlier (coalesce)";
  if (parameters.crowds.salts != 1) return "writes a key in several places (salts)";
  if (parameters.moving.lost_after) return "gives up the data of a silent shard (lost_after)";
  if (parameters.moving.during == DuringMove::write_both)
    return "can overwrite a write while keys migrate (during_move)";
  return "";
}

/// Why a shard must not be lost; nothing if any may. Of all partitioners only those that have
/// groups cannot always do without one.
std::optional<Problem> irreplaceable(const Parameters& parameters, std::uint32_t shards) {
  const Duration timeout = parameters.call.timeout;
  if (*parameters.moving.lost_after <= timeout) {
    return Problem{"lost_after",
                   fmt::format("a healthy shard may take {} to respond (use more than \"timeout\")",
                               print_duration(timeout))};
  }
  const PartitionerKind kind = parameters.placement.kind;
  if (kind != PartitionerKind::geographic && kind != PartitionerKind::composite) return {};
  const ShardMap& map = *parameters.course->first_map();
  for (std::uint32_t shard = 0; shard < shards; ++shard) {
    if (map.can_do_without({shard})) continue;
    return Problem{"lost_after",
                   fmt::format("shard {} is alone in its group, so no shard could take over its "
                               "keys (use fewer \"groups\", or more \"copies\" of the upstream)",
                               shard)};
  }
  return std::nullopt;
}

/// Why it cannot be said who leaves; nothing if it can.
std::optional<Problem> unknown_leaver(const Moving& moving, std::uint32_t shards) {
  if (!moving.leaver) return std::nullopt;
  if (!moving.leaves_at) {
    return Problem{"leaving_shard", "has no effect when no shard leaves (set \"leaves_at\")"};
  }
  if (*moving.leaver < shards) return std::nullopt;
  return Problem{"leaving_shard",
                 fmt::format("there is no shard {} (use 0 to {})", *moving.leaver, shards - 1)};
}

/// The maps that follow from one another when the last of `shards` joins, and one leaves.
void plan(Parameters& parameters, std::uint32_t shards, const std::string& shard, Settlement& out) {
  parameters.planned_shards = shards;
  Moving& moving = parameters.moving;
  const bool joins_first =
      moving.joins_at && (!moving.leaves_at || *moving.joins_at < *moving.leaves_at);
  const std::uint32_t last = shards - 1;
  const std::uint32_t leaver = moving.leaver.value_or(last);
  const bool comes_back = moving.joins_at && !joins_first && leaver == last;
  std::vector<std::shared_ptr<const ShardMap>> maps{std::make_shared<const ShardMap>(
      parameters.placement, moving.joins_at && !comes_back ? last : shards, parameters.keys)};
  const auto change = [&](const std::optional<Duration>& at, bool joins) {
    if (!at) return;
    const ShardMap& before = *maps.back();
    const std::uint32_t who = joins ? last : leaver;
    maps.push_back(joins ? before.joined_by(who) : before.left_by(who));
    moving.changes_at.push_back(*at);
    out.notes.push_back(fmt::format(
        "at {} {}.{} {}: {:.1f} % of the keys move{}", print_duration(*at), shard, who,
        joins ? "joins" : "leaves", 100 * share_moved(before, *maps.back(), parameters.keys),
        parameters.balancing.by ? ", not counting earlier rebalancing" : ""));
  };
  moving.changes_at.clear();
  if (joins_first) change(moving.joins_at, true);
  change(moving.leaves_at, false);
  if (!joins_first) change(moving.joins_at, true);
  parameters.course =
      std::make_shared<const PlannedCourse>(std::move(maps), parameters.keys, moving.pieces);
}

/// Why keys cannot have several names; nothing if they can.
std::optional<Problem> unsalted(const Parameters& parameters) {
  if (parameters.placement.tenants)
    return Problem{"salts", "salting would spread a tenant over several shards (remove it)"};
  const PartitionerKind kind = parameters.placement.kind;
  if (kind == PartitionerKind::range || kind == PartitionerKind::composite ||
      kind == PartitionerKind::geographic || kind == PartitionerKind::round_robin) {
    return Problem{
        "salts",
        "salting needs a partitioner that hashes the whole key (use one such as consistent)"};
  }
  if (parameters.routing == Routing::client) {
    return Problem{"salts",
                   "client-side routing does not support salted keys (use routing: router)"};
  }
  return std::nullopt;
}

/// An option that would do nothing; nothing if each has its use.
std::optional<Problem> idle(const Parameters& parameters) {
  const Crowds& crowds = parameters.crowds;
  if (parameters.ring_seed && !parameters.has_ring())
    return Problem{"ring_seed", "has no effect without a ring (use partitioner: consistent)"};
  if (!parameters.balancing.by) {
    const auto name = balancing_parameters().first_changed(&parameters.balancing);
    if (name) return Problem{*name, "has no effect without rebalancing (set \"balance\")"};
  }
  // A cluster keeps its settings for migrations, whether or not this run changes its shards.
  if (!parameters.changes() && !parameters.is_of_cluster) {
    const auto name = moving_parameters().first_changed(&parameters.moving);
    if (name && *name != "leaving_shard")  // see unknown_leaver()
      return Problem{
          *name,
          "has no effect when no keys migrate (set joins_at, leaves_at, lost_after or balance)"};
  }
  if (parameters.moving.drains && !parameters.moving.lost_after) {
    return Problem{"drains", "has no effect without failure detection (set \"lost_after\")"};
  }
  if (parameters.balancing.by && !parameters.members_change() &&
      parameters.moving.pieces != Moving{}.pieces) {
    return Problem{"pieces",
                   "has no effect, because the balancer sizes its own chunks (remove it)"};
  }
  if (!crowds.hot_ttl && crowds.hot_above != Crowds{}.hot_above) {
    return Problem{"hot_above", "has no effect unless hot keys are cached (set \"hot_ttl\")"};
  }
  return std::nullopt;
}

/// Why there cannot be rows before the run; nothing if there can.
std::optional<Problem> unfillable(const Parameters& parameters, const Upstream& shard) {
  if (parameters.stored() == 0 || shard.keeps_rows || shard.takes_bundles) return std::nullopt;
  return Problem{
      parameters.data_size ? "data_size" : "row_size",
      fmt::format(
          "{} cannot hold preloaded rows (remove it, or shard a replicated store such as raft)",
          shard.name)};
}

/// What is wrong with the deployment; nothing if it can be divided.
std::optional<Problem> misfit(const Parameters& parameters, const ServiceView& service) {
  const auto& behind = service.upstreams;
  const bool changes = parameters.changes();
  const bool balances = parameters.balancing.by.has_value();
  if (behind.empty()) {
    return Problem{
        "upstream",
        "there are no shards (set upstream to a service with several \"copies\", such as a raft)"};
  }
  if (changes && behind.size() != 2) {
    return Problem{"upstream",
                   "a shard map that changes needs a store (add a second upstream, such as a raft "
                   "of three nodes)"};
  }
  if (!changes && behind.size() > 1) {
    return Problem{"upstream",
                   "a fixed shard map needs only one upstream (remove the others; a second one "
                   "stores the map when keys migrate)"};
  }
  if (changes && behind[1].copies > 1) {
    return Problem{
        "upstream",
        fmt::format("the shard map's store cannot be sharded (remove \"copies\" from {})",
                    behind[1].name)};
  }
  const Upstream& shard = behind.front();
  if (changes && shard.copies == 1 && !parameters.resizes) {
    const char* const what = balances                      ? "balance"
                             : parameters.moving.joins_at  ? "joins_at"
                             : parameters.moving.leaves_at ? "leaves_at"
                                                           : "lost_after";
    return Problem{
        what, fmt::format("{} has only one shard, so keys cannot migrate (raise its \"copies\")",
                          shard.name)};
  }
  if (changes && parameters.routing == Routing::client &&
      service.nodes.size() % shard.copies != 0) {
    return Problem{
        "nodes",
        fmt::format(
            "{} nodes do not divide evenly among {} shards, where they redirect clients after keys "
            "migrate (use the same number per shard, ideally on the hosts of {})",
            service.nodes.size(), shard.copies, shard.name)};
  }
  if (parameters.moving.joins_at && parameters.moving.joins_at == parameters.moving.leaves_at) {
    return Problem{"leaves_at", "is the same time as joins_at (use different times)"};
  }
  if (parameters.crowds.salts > 1) {
    if (auto problem = unsalted(parameters)) return problem;
  }
  const Crowds& crowds = parameters.crowds;
  if (parameters.routing == Routing::client && (crowds.coalesce || crowds.hot_ttl)) {
    return Problem{crowds.coalesce ? "coalesce" : "hot_ttl",
                   "has no effect with client-side routing, where no router sees the reads (use "
                   "routing: router)"};
  }
  if (auto problem = too_large(parameters.placement, shard.copies)) {
    return Problem{std::move(problem->name), std::move(problem->message)};
  }
  if (shard.copies > parameters.keys) {
    return Problem{
        "keys",
        fmt::format(
            "there are more shards than keys, {} and {} (lower \"copies\" of {}, or raise keys)",
            shard.copies, parameters.keys, shard.name)};
  }
  return std::nullopt;
}

/// What is wrong with a map whose parts are to be given from shard to shard.
std::optional<Problem> immovable(const Parameters& parameters) {
  const ShardMap& map = *parameters.course->first_map();
  if (map.parts() == nullptr) {
    return Problem{"balance",
                   "this partitioner cannot reassign individual partitions (use range, directory "
                   "or consistent)"};
  }
  if (*parameters.balancing.by == Balancing::By::size && map.tenants() != nullptr)
    return Problem{"balance", "tenants are not balanced by size (use balance: load)"};
  if (*parameters.balancing.by == Balancing::By::size && !map.ordered()) {
    return Problem{
        "balance",
        "the size of a hash partition is unknown (use balance: load, or partitioner: range)"};
  }
  if (parameters.keys >> Change::part_bits != 0) {
    return Problem{"keys", fmt::format("too many keys to rebalance (use at most {})",
                                       std::uint64_t{1} << Change::part_bits)};
  }
  return std::nullopt;
}

/// Takes the commit protocol from the shards. A transaction needs each row to have one copy, at a
/// shard that never gives it up.
void settle_transactions(Parameters& parameters, const Upstream& shard) {
  if (shard.model == nullptr || shard.model->parameters().find("commit_protocol") == nullptr)
    return;
  const ParameterValue protocol =
      shard.model->parameters().read(shard.parameters, "commit_protocol");
  if (const auto* name = std::get_if<std::string>(&protocol)) parameters.commit_protocol = *name;
  if (!shard.model->serves(shard.parameters, OperationKind::transaction)) return;
  parameters.placement.by_row = true;
  parameters.has_transactions = parameters.crowds.salts == 1 && !parameters.moving.lost_after &&
                                parameters.moving.during != DuringMove::write_both;
}

/// The timeout is not live here: a router derives its leases from it when it starts.
ParameterLines<Parameters> router_call_parameters() {
  ParameterLines<Parameters> calls = included(&Parameters::call, call_parameters());
  for (auto& line : calls.lines) line.info.live &= line.info.name != "timeout";
  return calls;
}

}  // namespace

const ParameterTable<Parameters>& Sharded::parameters() {
  static const ParameterTable<Parameters> table{
      included(&Parameters::placement, partitioner_parameters()),
      integer("ring_seed", &Parameters::ring_seed,
              "consistent, geographic: seed that places the points of the ring; by default the "
              "seed of the run, so that each trial has another ring")
          .at_least(0.0),
      keys_parameter(&Parameters::keys),
      number("row_size", &Parameters::row_size, Unit::size,
             "preload every key with a row of this size, which counts in reads, migration and "
             "rebalancing but has no value; by default unwritten keys have no row")
          .between(1, 1e9),
      number("data_size", &Parameters::data_size, Unit::size,
             "amount of data in all shards together, which counts in migrations and full copies; "
             "at least the rows of the keys, which is the default")
          .between(1, 1e15),
      choice("routing", &Parameters::routing, "where a key is mapped to its shard",
             {{"router", Routing::router, "on the nodes of this service (MongoDB: mongos)"},
              {"client", Routing::client,
               "in the client library (Redis Cluster); multi-shard scans still go through this "
               "service, whose nodes also redirect clients with a stale map when keys migrate"}}),
      distribution("work", &Parameters::work, Unit::duration,
                   "CPU time per request on a node of this service"),
      included(&Parameters::crowds, crowd_parameters()),
      included(&Parameters::moving, moving_parameters()),
      included(&Parameters::balancing, balancing_parameters()),
      period("check_timeout", &Parameters::check_timeout,
             "routers ping every replica once a second, and avoid one that is silent for this "
             "long; 2s with `shards`, and otherwise no pings"),
      period_or_zero(
          "leader_timeout", &Parameters::leader_timeout,
          "how long a router holds a request while its shard has no leader, without using up "
          "a retry; by default it does not"),
      integer("conflict_retries", &Parameters::conflict_retries,
              "how often a router itself repeats an aborted transaction that came as one request")
          .between(0, 1000),
      boolean("keep_deadline", &Parameters::keep_deadline,
              "a router waits for a shard as long as its caller does, and `timeout` applies only "
              "to rebalancing and the shard map; on with `shards`, unless `router_timeout` is set"),
      router_call_parameters(),
  };
  return table;
}

void Sharded::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  settle_calls(parameters.call, out);
  parameters.call.has_own_monitor = parameters.leader_timeout || parameters.check_timeout;
  out.weakens = how_it_weakens(parameters);
  parameters.resizes = !service.upstreams.empty() && service.upstreams.front().initial_size;
  for (UnfitParameter& one : unused_parameters(parameters.placement)) {
    out.problems.push_back({std::move(one.name), std::move(one.message)});
  }
  if (auto problem = misfit(parameters, service)) {
    out.problems.push_back(std::move(*problem));
    return;
  }
  if (auto problem = idle(parameters)) out.problems.push_back(std::move(*problem));
  const Upstream& shard = service.upstreams.front();
  settle_transactions(parameters, shard);
  parameters.moving.in_bundles =
      shard.takes_bundles && parameters.moving.during != DuringMove::forward;
  parameters.moving.forwards_batches = shard.takes_bundles && !parameters.moving.in_bundles &&
                                       parameters.resizes && !parameters.moving.lost_after;
  parameters.moving.reads_lag = shard.reads_lag && shard.nodes.size() > shard.copies;
  if (auto problem = unfillable(parameters, shard)) out.problems.push_back(std::move(*problem));
  if (parameters.row_size && !shard.takes_bundles) {
    out.notes.push_back(
        "preloaded rows migrate as files; only raft, leader_follower and quorum simulate the cost "
        "of copying them to a replica that missed or lost them");
  }
  if (shard.copies == 1) {
    out.notes.push_back(
        fmt::format("all keys are in one shard (set \"copies\" of {} to shard them)", shard.name));
  }
  if (auto problem = unknown_leaver(parameters.moving, shard.copies)) {
    out.problems.push_back(std::move(*problem));
    return;
  }
  settle_homes(parameters.placement, parameters.keys, shard, service.region_names, out);
  try {
    plan(parameters, shard.initial_size.value_or(shard.copies), shard.name, out);
    // Throws if the partitioner has no room for all.
    if (parameters.resizes)
      parameters.course->first_map()->resized(*shard.initial_size, shard.copies);
  } catch (const BadValue& error) {
    out.problems.push_back({std::string(decisive_parameter(parameters.placement)), error.what()});
    return;
  }
  if (parameters.moving.lost_after) {
    if (auto problem = irreplaceable(parameters, shard.copies))
      out.problems.push_back(std::move(*problem));
  }
  if (!parameters.balancing.by) return;
  if (auto problem = immovable(parameters)) out.problems.push_back(std::move(*problem));
}

std::shared_ptr<void> with_ring_of_seed(const void* parameters, std::uint64_t seed) {
  auto copy = std::make_shared<Parameters>(*static_cast<const Parameters*>(parameters));
  if (copy->ring_seed) seed = static_cast<std::uint64_t>(*copy->ring_seed);
  // Seed 1 has the ring that `faultline placement` shows.
  const std::uint64_t salt = seed == 1 ? 0 : RandomStream(seed, "ring").next();
  if (std::exchange(copy->placement.ring_salt, salt) != salt && copy->course && copy->has_ring()) {
    Settlement unread;
    plan(*copy, copy->planned_shards, "", unread);
  }
  return copy;
}

std::unique_ptr<Course> Parameters::own_course() const {
  if (all_is_planned()) return std::make_unique<PlannedCourse>(*course);
  return std::make_unique<DecidedCourse>(course->first_map(), keys, moving.pieces, chunk_share());
}

Figures Sharded::figures(const Parameters& parameters) {
  static const Figures all({&keys_moved, &data_moved, &map_changed, &hot_read, &client_redirected,
                            &request_forwarded, &shard_lost, &keys_scanned, &mover_changed,
                            &move_began});
  static const Figures of_transactions(
      {&transaction_began, &shards_crossed, &second_shard_refused},
      {{"cross_shard_ratio",
        {&shards_crossed},
        {&transaction_began},
        MetricStyle{
            .unit = Unit::fraction, .chart = "Transactions across shards", .headline = true}}});
  return parameters.reports_transactions ? all + of_transactions : all;
}

}  // namespace faultline::sharded
