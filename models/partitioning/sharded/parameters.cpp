// The parameters: their one list, and how they fit to what is behind.
#include <algorithm>
#include <cmath>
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
               "when the last shard joins; it has no keys before. Always there if it is not given")
          .in_the_run(),
      duration(
          "leaves_at", &Moving::leaves_at,
          "when a shard leaves and gives its keys away: the last one, unless \"leaver\" is given")
          .in_the_run(),
      integer("leaver", &Moving::leaver, "the number of the shard that leaves").at_least(0),
      period("lost_after", &Moving::lost_after,
             "how long nobody has heard of a shard when it is given up: others have its keys "
             "from then on, and what only it had is gone. Never if this is not given"),
      boolean(
          "drains", &Moving::drains,
          "whether a shard leaves and gives its keys away, too, if any of its machines has been "
          "silent for that long while it still answers"),
      choice("during_move", &Moving::during, "what becomes of requests for keys that are under way",
             {{"wait", DuringMove::wait, "they wait until all keys of the piece have arrived"},
              {"forward", DuringMove::forward,
               "they go to the new shard at once, and who moves the keys fetches theirs before all "
               "others"},
              {"write_both", DuringMove::write_both,
               "nobody waits: the old shard is read, and both are written; who moves the key may "
               "come after a client and undo what it wrote"}}),
      integer("pieces", &Moving::pieces, "keys move in so many pieces, one after the other")
          .between(1, 10'000),
      integer("moves_at_once", &Moving::at_once,
              "keys that are read and written at the same time; or pairs of shards of which one "
              "gives to the other, where many rows move at once")
          .between(1, 10'000),
      number("move_batch", &Moving::batch, Unit::size,
             "how much moves at once; written keys go singly if they are forwarded, or the store "
             "behind takes no more")
          .between(1, 1e9),
      number("move_rate", &Moving::rate, Unit::bandwidth,
             "how fast data moves at most; as fast as it can if it is not given")
          .above(0.0),
      period("map_lease", &Moving::map_lease,
             "how long a router relies on the map without having read it again")};
  return table;
}

const ParameterTable<Balancing>& balancing_parameters() {
  static const ParameterTable<Balancing> table{
      choice("balance", &Balancing::by,
             "what is kept even among the shards, by giving parts of the keys from one to another; "
             "nothing if it is not given",
             {{"load", Balancing::By::load, "the requests that come by way of routers"},
              {"size", Balancing::By::size, "the data, if the partitioner is range"}}),
      period("balance_every", &Balancing::every, "how often that is looked at"),
      number("balance_above", &Balancing::above, Unit::none,
             "how much a shard may have, over the mean, before keys move")
          .above(1.0)};
  return table;
}

const ParameterTable<Crowds>& crowd_parameters() {
  static const ParameterTable<Crowds> table{
      boolean("coalesce", &Crowds::coalesce,
              "whether a node asks a shard once for all who want to read the same key"),
      duration("hot_ttl", &Crowds::hot_ttl,
               "how long a node itself answers reads of hot keys by what a shard has said last; it "
               "does not if this is not given")
          .above(0ns),
      number("hot_above", &Crowds::hot_above, Unit::fraction,
             "the share of a node's requests that makes a key hot")
          .between(0.001, 1.0),
      integer("salts", &Crowds::salts,
              "under how many names each key is kept, and so on other shards: a read asks for one "
              "of them, a write goes to all")
          .between(1, 64)};
  return table;
}

/// Of keys spread over all, the share that two maps give to different shards.
double share_moved(const ShardMap& before, const ShardMap& after, std::uint64_t keys) {
  const std::uint64_t looked_at = std::min<std::uint64_t>(keys, 100'000);
  std::uint64_t moved = 0;
  for (std::uint64_t i = 0; i < looked_at; ++i) {
    // By the golden ratio, which no span of keys keeps step with.
    constexpr double ratio = 0.6180339887498949;
    const double place = static_cast<double>(i) * ratio;
    const Key key = keys == looked_at
                        ? i
                        : static_cast<Key>((place - std::floor(place)) * static_cast<double>(keys));
    if (after.may_have_moved(key) && before.shard_of(key) != after.shard_of(key)) ++moved;
  }
  return static_cast<double>(moved) / static_cast<double>(looked_at);
}

/// Why a shard must not be lost; nothing if any may. Of all partitioners only those that have
/// groups cannot always do without one.
std::optional<Problem> irreplaceable(const Parameters& parameters, std::uint32_t shards) {
  const Duration timeout = parameters.call.timeout;
  if (*parameters.moving.lost_after <= timeout) {
    return Problem{"lost_after",
                   fmt::format("a shard may take {} to answer (give more than \"timeout\")",
                               print_duration(timeout))};
  }
  const PartitionerKind kind = parameters.placement.kind;
  if (kind != PartitionerKind::geographic && kind != PartitionerKind::composite) return {};
  const ShardMap& map = *parameters.course->first_map();
  for (std::uint32_t shard = 0; shard < shards; ++shard) {
    if (map.can_do_without({shard})) continue;
    return Problem{"lost_after",
                   fmt::format("shard {} is alone in its group, and nobody could have its keys "
                               "(fewer \"groups\", or more \"copies\" behind)",
                               shard)};
  }
  return std::nullopt;
}

/// Why it cannot be said who leaves; nothing if it can.
std::optional<Problem> unknown_leaver(const Moving& moving, std::uint32_t shards) {
  if (!moving.leaver) return std::nullopt;
  if (!moving.leaves_at) {
    return Problem{"leaver", "no shard leaves (say when by \"leaves_at\")"};
  }
  if (*moving.leaver < shards) return std::nullopt;
  return Problem{"leaver",
                 fmt::format("there is no shard {} (0 to {})", *moving.leaver, shards - 1)};
}

/// The maps that follow from one another when the last of `shards` joins, and one leaves.
void plan(Parameters& parameters, std::uint32_t shards, const std::string& shard, Settlement& out) {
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
    out.notes.push_back(fmt::format("at {} {}.{} {}: {:.1f} % of the keys move{}",
                                    print_duration(*at), shard, who, joins ? "joins" : "leaves",
                                    100 * share_moved(before, *maps.back(), parameters.keys),
                                    parameters.balancing.by ? ", if none have before" : ""));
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
  const PartitionerKind kind = parameters.placement.kind;
  if (kind == PartitionerKind::range || kind == PartitionerKind::composite ||
      kind == PartitionerKind::geographic || kind == PartitionerKind::round_robin) {
    return Problem{"salts",
                   "a name more has another hash, but here keys are not placed by one (choose "
                   "another partitioner, such as consistent)"};
  }
  if (parameters.changes()) {
    return Problem{"salts",
                   "keys of several names do not move (leave out joins_at, leaves_at, lost_after "
                   "and balance, or this)"};
  }
  if (parameters.routing == Routing::client) {
    return Problem{"salts", "clients know keys by one name (let routers find the shards)"};
  }
  return std::nullopt;
}

/// An option that would do nothing; nothing if each has its use.
std::optional<Problem> idle(const Parameters& parameters) {
  const Crowds& crowds = parameters.crowds;
  if (!parameters.balancing.by) {
    const auto name = balancing_parameters().first_changed(&parameters.balancing);
    if (name) return Problem{*name, "nothing is kept even (say by \"balance\" what is to be)"};
  }
  if (!parameters.changes()) {
    const auto name = moving_parameters().first_changed(&parameters.moving);
    if (name) return Problem{*name, "no key ever moves (let a shard join or leave, or balance)"};
  }
  if (parameters.moving.drains && !parameters.moving.lost_after) {
    return Problem{"drains",
                   "nobody looks after the shards (say by \"lost_after\" for how long one "
                   "may be silent)"};
  }
  if (!parameters.members_change() && parameters.moving.pieces != Moving{}.pieces) {
    return Problem{"pieces", "what moves at a time follows from loads (leave it out)"};
  }
  if (!crowds.hot_ttl && crowds.hot_above != Crowds{}.hot_above) {
    return Problem{"hot_above", "hot keys are treated like all others (give \"hot_ttl\")"};
  }
  return std::nullopt;
}

/// Why there cannot be rows before the run; nothing if there can.
std::optional<Problem> unfillable(const Parameters& parameters, const Upstream& shard) {
  if (!parameters.row_size) return std::nullopt;
  if (parameters.crowds.salts > 1) {
    return Problem{"row_size", "rows of before the run have one name (leave out this or salts)"};
  }
  if (shard.keeps_rows) return std::nullopt;
  return Problem{"row_size", fmt::format("{} keeps no plain rows of its own (leave it out, or have "
                                         "shards of a replicated store, such as raft)",
                                         shard.name)};
}

/// What is wrong with the deployment; nothing if it can be divided.
std::optional<Problem> misfit(const Parameters& parameters, const ServiceView& service) {
  const auto& behind = service.upstreams;
  const bool changes = parameters.changes();
  const bool balances = parameters.balancing.by.has_value();
  if (behind.empty()) {
    return Problem{"upstream",
                   "there is nothing to divide keys among (give a service in several "
                   "\"copies\", such as a raft)"};
  }
  if (changes && behind.size() != 2) {
    return Problem{"upstream",
                   "a map that changes has to be kept (give a second service, such as a raft "
                   "of three nodes)"};
  }
  if (!changes && behind.size() > 1) {
    return Problem{"upstream",
                   "keys are divided among the copies of one service (a second one keeps the "
                   "map, if shards join or leave)"};
  }
  if (changes && behind[1].copies > 1) {
    return Problem{"upstream", fmt::format("there is one map (leave out the \"copies\" of {})",
                                           behind[1].name)};
  }
  const Upstream& shard = behind.front();
  if (changes && shard.copies == 1) {
    const char* const what = balances                      ? "balance"
                             : parameters.moving.joins_at  ? "joins_at"
                             : parameters.moving.leaves_at ? "leaves_at"
                                                           : "lost_after";
    return Problem{what,
                   fmt::format("{} has one copy, and keys have nowhere else to go (give it more "
                               "\"copies\")",
                               shard.name)};
  }
  if (changes && parameters.routing == Routing::client &&
      service.nodes.size() % shard.copies != 0) {
    return Problem{"nodes",
                   fmt::format("{} nodes cannot stand before {} shards, which is where clients "
                               "learn that keys have moved (as many before each, best on the hosts "
                               "of {})",
                               service.nodes.size(), shard.copies, shard.name)};
  }
  if (parameters.moving.joins_at && parameters.moving.joins_at == parameters.moving.leaves_at) {
    return Problem{"leaves_at", "the shard joins at the same time (let one come after the other)"};
  }
  if (parameters.crowds.salts > 1) {
    if (auto problem = unsalted(parameters)) return problem;
  }
  const Crowds& crowds = parameters.crowds;
  if (parameters.routing == Routing::client && (crowds.coalesce || crowds.hot_ttl)) {
    return Problem{crowds.coalesce ? "coalesce" : "hot_ttl",
                   "clients ask shards by themselves, and no router sees what they read (let "
                   "routers find the shards)"};
  }
  if (auto problem = too_large(parameters.placement, shard.copies)) {
    return Problem{std::move(problem->name), std::move(problem->message)};
  }
  if (shard.copies > parameters.keys) {
    return Problem{"keys",
                   fmt::format("there are more shards than keys, {} and {} (give {} fewer copies, "
                               "or say how many keys there are)",
                               shard.copies, parameters.keys, shard.name)};
  }
  return std::nullopt;
}

/// What is wrong with a map whose parts are to be given from shard to shard.
std::optional<Problem> immovable(const Parameters& parameters) {
  const ShardMap& map = *parameters.course->first_map();
  if (map.parts() == nullptr) {
    return Problem{"balance",
                   "the partitioner places all keys by a rule (range, directory and consistent "
                   "have parts that can be moved)"};
  }
  if (*parameters.balancing.by == Balancing::By::size && !map.ordered()) {
    return Problem{"balance",
                   "how much there is of a part that a hash has scattered is not known (balance "
                   "the load, or use the partitioner range)"};
  }
  if (parameters.keys >> Change::part_bits != 0) {
    return Problem{"keys", fmt::format("there are more than can be balanced (at most {})",
                                       std::uint64_t{1} << Change::part_bits)};
  }
  return std::nullopt;
}

}  // namespace

const ParameterTable<Parameters>& Sharded::parameters() {
  static const ParameterTable<Parameters> table{
      included(&Parameters::placement, partitioner_parameters()),
      keys_parameter(&Parameters::keys),
      number("row_size", &Parameters::row_size, Unit::size,
             "the size of a row that each of these keys has before the run. It weighs that much "
             "where it is read, moves or is balanced, though who reads it "
             "finds no value; keys that nobody has written have none if it is not given")
          .between(1, 1e9),
      choice("routing", &Parameters::routing, "who finds the shard of a key",
             {{"router", Routing::router, "the nodes of this service"},
              {"client", Routing::client,
               "the clients' library; scans of several shards go by a node of this service. If "
               "keys move, its nodes stand before the shards and redirect clients whose map is "
               "old"}}),
      distribution("work", &Parameters::work, Unit::duration,
                   "CPU time of a request on a node of this service"),
      included(&Parameters::crowds, crowd_parameters()),
      included(&Parameters::moving, moving_parameters()),
      included(&Parameters::balancing, balancing_parameters()),
      included(&Parameters::call, call_parameters()),
  };
  return table;
}

void Sharded::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  settle_calls(parameters.call, out);
  for (UnfitParameter& one : unused_parameters(parameters.placement)) {
    out.problems.push_back({std::move(one.name), std::move(one.message)});
  }
  if (auto problem = misfit(parameters, service)) {
    out.problems.push_back(std::move(*problem));
    return;
  }
  if (auto problem = idle(parameters)) out.problems.push_back(std::move(*problem));
  const Upstream& shard = service.upstreams.front();
  parameters.moving.in_bundles =
      shard.takes_bundles && parameters.moving.during != DuringMove::forward;
  parameters.moving.reads_lag = shard.reads_lag && shard.nodes.size() > shard.copies;
  if (auto problem = unfillable(parameters, shard)) out.problems.push_back(std::move(*problem));
  if (parameters.row_size && !shard.takes_bundles) {
    out.notes.push_back(
        "rows of before the run move as files; a replica that has missed or lost them "
        "pays for them only in raft, leader_follower and quorum");
  }
  if (shard.copies == 1) {
    out.notes.push_back(
        fmt::format("all keys are in one shard (give {} \"copies\" to divide them)", shard.name));
  }
  if (auto problem = unknown_leaver(parameters.moving, shard.copies)) {
    out.problems.push_back(std::move(*problem));
    return;
  }
  settle_homes(parameters.placement, parameters.keys, shard, service.region_names, out);
  try {
    plan(parameters, shard.copies, shard.name, out);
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

std::unique_ptr<Course> Parameters::own_course() const {
  if (all_is_planned()) return std::make_unique<PlannedCourse>(*course);
  return std::make_unique<DecidedCourse>(course->first_map(), keys, moving.pieces);
}

const Figures& Sharded::figures() {
  static const Figures all({&keys_moved, &data_moved, &map_changed, &hot_read, &client_redirected,
                            &request_forwarded, &shard_lost, &keys_scanned, &mover_changed});
  return all;
}

}  // namespace faultline::sharded
