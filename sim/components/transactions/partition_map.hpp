// Which node has which key, each being on one of them: for models whose transactions touch several.
// A node may stand for a group of machines that do not fail together; those beyond the shards have
// no keys, and only coordinate.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <iterator>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "sim/components/transactions/partitioning.hpp"
#include "sim/model/catalog.hpp"

namespace faultline {

class PartitionMap {
 public:
  /// `nodes`: of the service, in order of their numbers; the first of them have keys, as many as
  /// `partitioning` says. It has to be settled, and to outlive this.
  PartitionMap(std::span<const EndpointId> nodes, const Partitioning& partitioning)
      : nodes_(nodes), partitioner_(*partitioning.partitioner) {}

  EndpointId owner_of(Key key) const { return nodes_[partitioner_.owner(key)]; }
  /// Each once, in the order of the keys.
  std::vector<EndpointId> owners_of(std::span<const Key> keys) const {
    std::vector<EndpointId> owners;
    for (const Key key : keys) {
      const EndpointId owner = owner_of(key);
      if (std::find(owners.begin(), owners.end(), owner) == owners.end()) owners.push_back(owner);
    }
    return owners;
  }
  /// Those that `node` has.
  std::vector<Key> of(EndpointId node, std::span<const Key> keys) const {
    std::vector<Key> own;
    std::copy_if(keys.begin(), keys.end(), std::back_inserter(own),
                 [&](Key key) { return owner_of(key) == node; });
    return own;
  }

  /// What the keys held, in their order, if all owners have answered with the `values` of theirs
  /// and the `size` of these. `answers`: Replies, or a container of Answer.
  template <class Answers>
  Response gather(std::span<const Key> keys, const Answers& answers) const {
    Response response;
    std::map<EndpointId, std::size_t> next;
    for (const Key key : keys) {
      const EndpointId owner = owner_of(key);
      const auto answer = std::find_if(answers.begin(), answers.end(),
                                       [&](const auto& each) { return each.from == owner; });
      response.values.add(answer->reply.values[next[owner]++]);
    }
    for (const auto& [from, reply] : answers) response.size += reply.size;
    return response;
  }

 private:
  std::span<const EndpointId> nodes_;
  const Partitioner& partitioner_;
};

/// What a request wants of its keys: a get is a transaction that reads one.
inline Shared<Statements> statements_of(const Request& request) {
  if (request.statements()) return request.statements();
  return Shared<Statements>::make(std::array<Key, 1>{request.key}, 0U, nil);
}

/// The size of each value that a transaction writes, if all of them together have `total` bytes.
inline Bytes size_per_write(const Statements& statements, Bytes total) {
  return statements.writes().empty() ? 0 : total / statements.writes().size();
}

/// Why not all have agreed: somebody said no, or some said nothing.
template <class Reply>
Error why_not_all(const Replies<Reply>& replies) {
  const bool refused = std::any_of(replies.begin(), replies.end(),
                                   [](const auto& answer) { return !answer.reply.accepted(); });
  return refused ? Error::conflict : Error::unavailable;
}

/// Numbers for what a node begins, which say whose they are. None comes twice, not even after a
/// restart: they are at least the microseconds since the beginning.
class NodeNumbers {
 public:
  static constexpr unsigned node_bits = 20;
  static std::uint64_t of(std::uint64_t number, EndpointId node) {
    return number << node_bits | static_cast<std::uint64_t>(node);
  }
  static EndpointId node_of(std::uint64_t number) {
    return static_cast<EndpointId>(number & ((1U << node_bits) - 1));
  }

  /// Not before then the number was given.
  static Time begun(std::uint64_t number) {
    return Time{} + std::chrono::microseconds(number >> node_bits);
  }

  explicit NodeNumbers(EndpointId node) : node_(node) {}
  std::uint64_t next(Time elapsed) {
    const auto now = static_cast<std::uint64_t>(elapsed.time_since_epoch().count() / 1000);
    last_ = std::max(last_ + 1, now);
    return of(last_, node_);
  }

 private:
  EndpointId node_;
  std::uint64_t last_ = 0;
};

/// The line of a ParameterTable<P> for how many shards there are.
template <class P>
Parameter<P> shards_parameter(std::int64_t P::*member) {
  return integer("shards", member,
                 "number of nodes, counted from the first, that store keys; the others only "
                 "coordinate; 0: all nodes")
      .between(0, 1'000'000);
}

/// For a model's settle(): 0 becomes the number of nodes, and more than that is a problem.
inline void settle_shards(std::int64_t& shards, const ServiceView& service, Settlement& out) {
  const auto nodes = static_cast<std::int64_t>(service.nodes.size());
  if (shards > nodes) {
    out.problems.push_back({"shards", std::to_string(shards) + " shards do not fit on " +
                                          std::to_string(nodes) +
                                          " nodes (use at most one per node)"});
  }
  if (shards == 0) shards = nodes;
}

}  // namespace faultline
