// A store that outgrows one machine: its keys are divided among shards, and each shard is a store
// of its own, replicated in whatever way. This service divides; it keeps nothing itself.
//
//     clients -> a router -> the shard that has the key -> answer
//
// The shards are the copies of the service behind ("copies": 8, model/service.hpp), of any model:
// Spanner and CockroachDB have a group of Paxos or Raft for each (Corbett et al., "Spanner:
// Google's globally-distributed database", OSDI 2012), MongoDB a leader with followers. Nothing but
// the map ties them together.
//
// 1. Who has a key is said by a partitioner (sim/components/placement/partitioner.hpp). Hashes
//    spread keys evenly and scatter neighbours; ranges keep neighbours together, and with them
//    whatever is hot: who writes keys in the order of time writes all to one shard.
//
// 2. Who looks it up:
//      router   clients ask a node of this service, which asks the shard: one hop more, and clients
//               need to know nothing. On hosts of their own the nodes are a tier of routers; on the
//               hosts of the shards, any node can be asked for any key.
//      client   the clients' library has the map and asks the shard at once (Karger et al. 1997).
//               If keys move, its copy of the map may be old. Then nodes of this service stand
//               before the shards, best on their hosts, and tell clients who come in vain what is
//               new (clients_map.hpp).
//
// 3. A scan that touches many shards is *scattered* to them and their answers are *gathered*: it is
//    as slow as the slowest, and fails with any. If one server in a hundred is slow, of the scans
//    that need a hundred servers 63 % are (Dean and Barroso, "The Tail at Scale", CACM 56(2),
//    2013). A page of a list is one, too. Who asks for it by its number has every shard look for
//    all pages before it, since none knows what the others have of them; the router throws them
//    away. Whoever asks for rows by an attribute asks all shards, too, each of which has an index
//    of its own (models/partitioning/secondary_index has more to say of that).
//
// 4. When a shard joins or leaves, keys move: how many follows from the partitioner, and it is what
//    partitioners are chosen by. The map then changes, and no two routers must act on different
//    ones for the same key, or a write goes where nobody looks for it any more. Shards are also
//    lost, and then nobody can ask them for what they had: others begin anew with their keys. One
//    node of this service sees to all that; if it is lost itself, another one takes over.
//
// 5. Partitioners even out keys, not what people want. With `balance` the store watches its shards,
//    and gives parts of the keys from those that have too much to those that have least: ranges,
//    which are cut where that helps, slots, or virtual nodes.
//
// 6. However many shards there are, all who want one key ask the same one. Of a celebrity no map
//    can make less; what helps is
//      coalesce   one read at a time, for all who want the same (shared_reads.hpp). It costs
//      nothing
//                 but the wait for it
//      hot_ttl    a router that knows what is hot, and answers that by itself (hot_keys.hpp).
//                 Answers are as old as they may be
//      salts      every key under several names, each with a shard of its own. Reads are divided
//                 among them, writes are multiplied; and two who read while somebody writes may
//                 see the new value first and the old one then
//
// What is promised of one key is what the shard promises, also while it moves. Of several keys
// nothing is, outside a transaction (transactions.cpp).
//
// Where to find it: shard_map.hpp who has a key; course.hpp the map on its way from one to the
// next, map_lease.hpp how long a router may rely on it, clients_map.hpp what clients know of it,
// mover.hpp how keys are moved, and when, office.hpp which node does that; forwarding.cpp who gets
// them meanwhile, members.cpp what becomes of shards that are lost.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "models/partitioning/sharded/events.hpp"
#include "models/partitioning/sharded/hot_keys.hpp"
#include "models/partitioning/sharded/key_sample.hpp"
#include "models/partitioning/sharded/map_history.hpp"
#include "models/partitioning/sharded/map_lease.hpp"
#include "models/partitioning/sharded/mover.hpp"
#include "models/partitioning/sharded/office.hpp"
#include "models/partitioning/sharded/parameters.hpp"
#include "models/partitioning/sharded/shards.hpp"
#include "models/partitioning/sharded/shared_reads.hpp"
#include "sim/components/replication/waiting.hpp"
#include "sim/components/rpc/library/hello.hpp"
#include "sim/components/transactions/messages.hpp"
#include "sim/model/catalog.hpp"

namespace faultline::sharded {

class Sharded : public ModelNode<Sharded>, public ShardRouter, public Discoverable {
 public:
  using Implements = Interfaces<ShardRouter>;
  using Parameters = sharded::Parameters;
  static constexpr std::string_view name = "sharded";
  static constexpr std::string_view summary =
      "Sharding with routing, rebalancing and hot-key handling (MongoDB, Vitess).";

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static Figures figures(const Parameters& parameters);
  static std::unique_ptr<KeyMap> key_map(const Parameters& parameters);
  static bool serves(const Parameters& parameters, OperationKind kind) {
    return is_of_registers(kind) || kind == OperationKind::query ||
           (kind == OperationKind::transaction && parameters.has_transactions);
  }

  Sharded(Context& context, const Parameters& parameters);

  void start() override;
  Task<Response> serve(Request request) override;
  Obstacle obstacle(const Inquiry& inquiry) const override;

  using ModelNode::on;
  ServerRole on(EndpointId, Hello) override {
    return {.leader = self(), .takes_reads = true, .takes_writes = true};
  }
  Task<Known> on(EndpointId from, MapStep news);
  Load on(EndpointId from, AskLoad);
  Task<Arrived> on(EndpointId from, AskForKey question);
  Task<Heard> on(EndpointId from, AskWhetherHeard question);

 private:
  Task<Response> work_first(Request request);
  // No coroutines: they choose the one that gets the request.
  Task<Response> route(Request&& request);
  Task<Response> fetch(Request&& request);
  Task<Response> find(Request&& request);
  Task<Response> find_one(Request&& request);
  Task<Response> call_shard(std::uint32_t shard, const Request& request);
  Duration patience_for(const Request& request) const;
  Task<Response> share(Request read);
  Task<Response> answer_hot(Request request);
  Task<Response> find_salted(Request request);
  Task<Response> gather(Request scan);
  Task<Response> find_rows(Request query);
  Task<Response> look_again(Request query, Response found, std::vector<Key> keys);

  // Transactions (transactions.cpp).
  Task<Response> transact(Request request);
  Task<Response> send_access(std::uint32_t shard, Request access);
  Request to_shard(Request request, Statement statement, std::uint32_t shard);
  Task<std::vector<Response>> ask_shards(Request cause, Statement statement, Statement::Kind kind,
                                         std::ptrdiff_t first = 0,
                                         std::ptrdiff_t count = PTRDIFF_MAX);
  Task<> conclude(Statement statement, Statement::Kind kind);
  Task<Response> commit(Request request, Statement statement);
  bool needs_second_shard(const Request& request) const;
  std::uint32_t shard_of(Key key) const { return parameters_.course->first_map()->shard_of(key); }

  // While the map may change (changing_map.cpp).
  Task<std::optional<Value>> read_map(Key key);
  Task<> keep_lease();
  bool relies_on_map(std::optional<Key> key = {}) const;
  Task<bool> first_reading(Request request);
  Task<bool> know(Progress progress);
  Task<Response> route_by_step(Request request);
  Task<Response> ask_shard(std::uint32_t shard, Request request);
  Task<Response> ask_both(Request request, std::uint32_t source, std::uint32_t target);
  Task<bool> wait_for_key(const Request& request, Step step);
  Task<bool> ask_for_key(Key key, Step step, Duration patience);
  bool has_arrived(Key key, Step step) const {
    return arrived_.step == step && (arrived_.all || arrived_.keys.contains(key));
  }
  bool counts(Step step, Key key) const;
  bool has_lost_its_way(const Request& request) const;
  std::optional<Response> refusal_of_replica(const Request& request, std::uint32_t shard);
  Response redirect(const Request& request);
  void learn(Step step);

  Task<> move_keys();

  const Course& course() const { return *course_; }
  bool flawed(Flaw flaw) const { return parameters_.flaw == flaw; }

  const Parameters& parameters_;
  const std::shared_ptr<Course> course_;
  const MapHistory& history_ = MapHistory::of(context_, parameters_);
  Shards shards_;
  SharedReads shared_;
  std::optional<HotKeys> hot_;

  std::optional<Caller> map_;  ///< nothing if the map never changes; nor is the rest needed then
  MapLease lease_;
  std::set<std::uint32_t> given_up_;  ///< shards that are not asked, though the map may name them
  WaitingLine<Step> beginning_;       ///< requests that came before the map was known
  WaitingLine<Step> steps_;           ///< requests for what is under way
  std::map<Step, std::uint32_t> under_way_;  ///< requests that shards have, by the map's step
  /// Of what is under way, which keys can be had from their new shards already.
  struct {
    Step step = 0;
    std::set<Key> keys;
    bool all = false;
  } arrived_;
  KeySample asked_for_;
  Key end_ = 0;  ///< nobody has written this key or a larger one by way of this node
  std::optional<Office> office_;
  std::vector<std::unique_ptr<Mover>> movers_;  ///< one for each term; only the last may move
};

}  // namespace faultline::sharded
