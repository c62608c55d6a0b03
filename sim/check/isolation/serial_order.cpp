#include "sim/check/isolation/serial_order.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <numeric>
#include <optional>
#include <queue>
#include <tuple>

#include "sim/check/isolation/components.hpp"
#include "sim/check/isolation/transaction_moments.hpp"

namespace faultline::isolation {
namespace {

/// Kinds of edges, as bits.
constexpr unsigned bit(EdgeKind kind) { return 1U << static_cast<unsigned>(kind); }
constexpr unsigned replacing = bit(EdgeKind::ww) | bit(EdgeKind::pass);
constexpr unsigned flow = replacing | bit(EdgeKind::wr);
constexpr unsigned data = flow | bit(EdgeKind::rw);

bool is_acyclic(const DependencyGraph& graph, unsigned kinds) {
  return find_components(graph.vertices(), [&](std::uint32_t vertex, std::uint32_t& cursor) {
           const auto edges = graph.from(vertex);
           while (cursor < edges.size()) {
             const GraphEdge edge = edges[cursor++];
             if ((kinds & bit(edge.kind())) != 0) return edge.to();
           }
           return no_node;
         }).count == 0;
}

/// The strongest order that does not contradict itself.
unsigned consistent_kinds(const DependencyGraph& graph) {
  constexpr unsigned process = bit(EdgeKind::process);
  constexpr unsigned realtime = bit(EdgeKind::realtime);
  for (const unsigned kinds : {data | process | realtime, data | process, data,
                               flow | process | realtime, flow | process, flow, replacing}) {
    if (is_acyclic(graph, kinds)) return kinds;
  }
  return 0;
}

/// Numbers by transaction, stored flat.
class VersionsOf {
 public:
  /// `list` is called twice: list(add) must call add(transaction, version) for the same pairs.
  template <typename List>
  VersionsOf(std::size_t transactions, List&& list) : begins_(transactions + 2) {
    list([&](TransactionId id, VersionId) { ++begins_[id + 2]; });
    for (std::size_t id = 2; id < begins_.size(); ++id) begins_[id] += begins_[id - 1];
    versions_.resize(begins_.back());
    list([&](TransactionId id, VersionId version) { versions_[begins_[id + 1]++] = version; });
  }

  std::size_t transactions() const { return begins_.size() - 2; }
  std::span<const VersionId> operator[](TransactionId id) const {
    return std::span(versions_).subspan(begins_[id], begins_[id + 1] - begins_[id]);
  }

 private:
  std::vector<std::uint32_t> begins_;
  std::vector<VersionId> versions_;
};

/// Versions that replaced each other, each written by who had read the one before.
class Chains {
 public:
  explicit Chains(std::size_t versions) : next_(versions), continues_(versions) {
    std::iota(next_.begin(), next_.end(), VersionId{0});
  }

  void link(VersionId before, VersionId after) {
    continues_[after] = true;
    next_[of(after)] = of(before);
  }
  bool begins_with(VersionId version) const { return !continues_[version]; }
  /// The first of its chain.
  VersionId of(VersionId version) {
    while (next_[version] != version) version = next_[version] = next_[next_[version]];
    return version;
  }

 private:
  std::vector<VersionId> next_;
  std::vector<bool> continues_;
};

/// What carries the transactions out, one after another. Nobody may replace a version that somebody
/// has still to read. That matters to writers of whom nobody knows what they have replaced, since
/// they did not read it or their answer was lost: between a version and the one that a reader of it
/// wrote there is no place for them.
class Store {
 public:
  /// `for_all`: for all readers; else only for those who write the key next.
  Store(const Observations& observations, bool for_all)
      : index_(observations.index),
        reads_(observations.committed.size(),
               [&](auto&& add) {
                 for (const VersionRead& each : observations.reads) {
                   if (for_all || each.updates) add(each.reader, each.version);
                 }
               }),
        writes_(observations.committed.size(),
                [&](auto&& add) {
                  for (VersionId version = 0; version < index_.written(); ++version) {
                    const TransactionId writer = observations.committed_writer(version);
                    if (writer != no_transaction && observations.is_final(version)) {
                      add(writer, version);
                    }
                  }
                }),
        readers_(index_.size()),
        first_waiting_(index_.size(), no_transaction),
        next_waiting_(observations.committed.size(), no_transaction) {
    for (const VersionRead& each : observations.reads) {
      if (for_all || each.updates) ++readers_[each.version];
    }
    for (std::size_t key = 0; key < index_.key_count(); ++key) {
      current_.push_back(index_.initial(key));
    }
    VersionId version = 0;
    for (std::size_t key = 0; key < index_.key_count(); ++key) {
      for (; version < index_.written() && index_.key(version) == index_.key_at(key); ++version) {
        keys_.push_back(static_cast<std::uint32_t>(key));
      }
    }
  }

  /// Calls visit(writer, version) for whatever is written.
  template <typename Visitor>
  void for_each_write(Visitor&& visit) const {
    for (TransactionId id = 0; id < writes_.transactions(); ++id) {
      for (const VersionId version : writes_[id]) visit(id, version);
    }
  }
  Chains chains(const Observations& observations) const {
    Chains chains(index_.size());
    for (const VersionRead& read : observations.reads) {
      if (!read.updates) continue;
      const Key key = index_.key(read.version);
      for (const VersionId version : writes_[read.reader]) {
        if (index_.key(version) == key) chains.link(read.version, version);
      }
    }
    return chains;
  }

  /// A version that `id` would replace, and that others have still to read; else no_version.
  VersionId in_the_way_of(TransactionId id) const {
    for (const VersionId version : writes_[id]) {
      const VersionId current = current_[keys_[version]];
      if (readers_[current] == 0) continue;
      const auto own = std::count(reads_[id].begin(), reads_[id].end(), current);
      if (readers_[current] > static_cast<std::uint32_t>(own)) return current;
    }
    return no_version;
  }
  /// Whether `id` may go now. If not, carry_out() names it when it is worth another question.
  bool admits(TransactionId id) {
    const VersionId current = in_the_way_of(id);
    if (current == no_version) return true;
    next_waiting_[id] = std::exchange(first_waiting_[current], id);
    return false;
  }

  /// Returns who was held up by what `id` has read. Valid until the next call.
  const std::vector<TransactionId>& carry_out(TransactionId id) {
    freed_.clear();
    for (const VersionId version : reads_[id]) {
      if (--readers_[version] > 1) continue;
      TransactionId waiting = std::exchange(first_waiting_[version], no_transaction);
      for (; waiting != no_transaction; waiting = next_waiting_[waiting]) freed_.push_back(waiting);
    }
    for (const VersionId version : writes_[id]) current_[keys_[version]] = version;
    return freed_;
  }

 private:
  const VersionIndex& index_;
  VersionsOf reads_;
  VersionsOf writes_;
  std::vector<std::uint32_t> readers_;  ///< by version: still to come
  std::vector<std::uint32_t> keys_;     ///< by version that somebody wrote: position of its key
  std::vector<VersionId> current_;      ///< by position of the key
  std::vector<TransactionId> first_waiting_;  ///< by version: in a list of those it holds up
  std::vector<TransactionId> next_waiting_;
  std::vector<TransactionId> freed_;
};

/// That the first of two writers of a key goes before the second, although nothing shows it.
using Choice = std::pair<TransactionId, TransactionId>;
using Choices = std::multimap<TransactionId, TransactionId>;

struct Order {
  std::vector<std::uint32_t> places;  ///< by transaction
  bool serial = true;                 ///< nobody has replaced what somebody had still to read
  /// If not: one of these holds in every order that is, and keeps the choices that were made.
  std::vector<Choice> ways_out;
};

class SerialOrder {
 public:
  SerialOrder(const TransactionHistory& history, const DependencyGraph& graph,
              const Observations& observations, unsigned kinds, const Choices& choices)
      : history_(history),
        graph_(graph),
        observations_(observations),
        kinds_(kinds),
        choices_(choices),
        awaited_(graph.vertices()),
        turns_(graph.transactions(), beginning),
        places_(graph.transactions(), no_node),
        store_(observations, (kinds_ & bit(EdgeKind::rw)) != 0) {}

  Order find() {
    Order order;
    find_turns();
    for (std::uint32_t vertex = 0; vertex < graph_.vertices(); ++vertex) {
      for_each_successor(vertex, [&](std::uint32_t to) { ++awaited_[to]; });
    }
    std::vector<std::uint32_t> first;
    for (std::uint32_t vertex = 0; vertex < graph_.vertices(); ++vertex) {
      if (awaited_[vertex] == 0) first.push_back(vertex);
    }
    for (const std::uint32_t vertex : first) release(vertex);
    for (std::uint32_t place = 0; !ready_.empty() || !held_up_.empty();) {
      const bool in_a_circle = ready_.empty();
      auto& queue = in_a_circle ? held_up_ : ready_;
      const Candidate next = queue.top();
      queue.pop();
      if (places_[next.second] != no_node) continue;  // was held up once, and has gone
      if (!in_a_circle && !store_.admits(next.second)) {
        held_up_.push(next);
        continue;
      }
      if (in_a_circle && std::exchange(order.serial, false)) order.ways_out = ways_out(next.second);
      places_[next.second] = place++;
      for (const TransactionId freed : store_.carry_out(next.second)) {
        if (places_[freed] == no_node) ready_.emplace(turns_[freed], freed);
      }
      proceed(next.second);
    }
    const auto is_placed = [&](const auto& choice) { return places_[choice.second] != no_node; };
    if (!std::all_of(choices_.begin(), choices_.end(), is_placed)) return {{}, false, {}};
    order.places = std::move(places_);
    return order;
  }

 private:
  using Candidate = std::pair<Moment, TransactionId>;

  template <typename Visitor>
  void for_each_successor(std::uint32_t vertex, Visitor&& visit) const {
    for (const GraphEdge edge : graph_.from(vertex)) {
      if ((kinds_ & bit(edge.kind())) != 0) visit(edge.to());
    }
    const auto [first, last] = choices_.equal_range(vertex);
    std::for_each(first, last, [&](const auto& choice) { visit(choice.second); });
  }

  /// By vertex: a predecessor that is still to come, if there is one.
  std::vector<std::uint32_t> awaited_predecessors() const {
    std::vector<std::uint32_t> awaited(graph_.vertices(), no_node);
    for (std::uint32_t vertex = 0; vertex < graph_.vertices(); ++vertex) {
      const bool gone =
          graph_.is_transaction(vertex) ? places_[vertex] != no_node : awaited_[vertex] == 0;
      if (!gone) for_each_successor(vertex, [&](std::uint32_t to) { awaited[to] = vertex; });
    }
    return awaited;
  }

  /// Nobody can go: each waits for a predecessor, or for a reader of what it would replace. So some
  /// wait in a circle, and one of these should have gone before whoever began the chain of versions
  /// that is in its way. The latest mistake comes first.
  std::vector<Choice> ways_out(TransactionId held_up) const {
    std::vector<std::uint32_t> waits_for = awaited_predecessors();
    std::multimap<VersionId, TransactionId> writers;  // by what is in their way
    for (TransactionId id = 0; id < graph_.transactions(); ++id) {
      if (places_[id] != no_node || awaited_[id] > 0) continue;
      writers.emplace(store_.in_the_way_of(id), id);
    }
    for (const VersionRead& read : observations_.reads) {
      if (places_[read.reader] != no_node) continue;
      for (auto [each, end] = writers.equal_range(read.version); each != end; ++each) {
        if (each->second != read.reader) waits_for[each->second] = read.reader;
      }
    }
    std::vector<bool> met(graph_.vertices());
    std::uint32_t at = held_up;
    for (; at != no_node && !met[at]; at = waits_for[at]) met[at] = true;
    Chains chains = store_.chains(observations_);
    std::vector<Choice> ways;
    for (; at != no_node && met[at]; at = waits_for[at]) {
      met[at] = false;
      if (awaited_[at] > 0) continue;
      const TransactionId began =
          observations_.committed_writer(chains.of(store_.in_the_way_of(at)));
      if (began != no_transaction) ways.emplace_back(at, began);
    }
    std::stable_sort(ways.begin(), ways.end(), [&](const Choice& a, const Choice& b) {
      return places_[a.second] > places_[b.second];
    });
    return ways;
  }

  /// Whoever replaced what it had read, or only reads, goes as soon as it can. The turn of others
  /// is where the zone of what they wrote begins, the stretch of time between the first answer and
  /// the last call that have to do with the version, or with those that replaced it one after the
  /// other: in this order the versions of a single register are linearizable if they are in any
  /// (see zones.hpp).
  void find_turns() {
    struct Zone {
      Moment first_answer = endless;
      Moment last_call = beginning;
    };
    std::vector<Zone> zones(observations_.index.size());
    Chains chains = store_.chains(observations_);
    const auto extend = [&](VersionId version, TransactionId id) {
      const Transaction& each = history_.transactions[id];
      Zone& zone = zones[chains.of(version)];
      zone.first_answer = std::min(zone.first_answer, answered(each));
      zone.last_call = std::max(zone.last_call, called(each));
    };
    for (const VersionRead& read : observations_.reads) extend(read.version, read.reader);
    store_.for_each_write(
        [&](TransactionId writer, VersionId version) { extend(version, writer); });
    store_.for_each_write([&](TransactionId writer, VersionId version) {
      if (!chains.begins_with(version)) return;
      const Zone& zone = zones[chains.of(version)];
      const Moment begin = std::min(zone.first_answer, zone.last_call);
      Moment& turn = turns_[writer];
      turn = turn == beginning ? begin : std::min(turn, begin);
    });
  }

  void release(std::uint32_t vertex) {
    if (!graph_.is_transaction(vertex)) {
      proceed(vertex);
    } else if (observations_.is_committed(vertex)) {
      ready_.emplace(turns_[vertex], vertex);
    }
  }

  /// Helpers form long chains, so they are followed without recursion.
  void proceed(std::uint32_t vertex) {
    std::vector<std::uint32_t> helpers = {vertex};
    while (!helpers.empty()) {
      const std::uint32_t helper = helpers.back();
      helpers.pop_back();
      for_each_successor(helper, [&](std::uint32_t to) {
        if (--awaited_[to] > 0) return;
        if (graph_.is_transaction(to)) {
          release(to);
        } else {
          helpers.push_back(to);
        }
      });
    }
  }

  const TransactionHistory& history_;
  const DependencyGraph& graph_;
  const Observations& observations_;
  unsigned kinds_;
  const Choices& choices_;
  std::vector<std::uint32_t> awaited_;  ///< by vertex: predecessors that are still to come
  std::vector<Moment> turns_;           ///< by transaction; the earlier the better
  std::vector<std::uint32_t> places_;
  Store store_;
  std::priority_queue<Candidate, std::vector<Candidate>, std::greater<>> ready_;
  /// By the store; some have gone since.
  std::priority_queue<Candidate, std::vector<Candidate>, std::greater<>> held_up_;
};

/// Takes back what has led into a circle, and begins again: depth first, and a bounded number of
/// times.
class OrderSearch {
 public:
  OrderSearch(const TransactionHistory& history, const DependencyGraph& graph,
              const Observations& observations)
      : history_(history),
        graph_(graph),
        observations_(observations),
        kinds_(consistent_kinds(graph)),
        attempts_(std::min(most_attempts, most_edges / (graph.edges() + 1))) {}

  /// By transaction: its place in a serial order if one is found, else in the first that was tried.
  std::vector<std::uint32_t> find(bool backtrack) {
    Order first = attempt();
    const bool may_be_serial = (kinds_ & bit(EdgeKind::rw)) != 0;
    if (!backtrack || !may_be_serial || first.serial) return std::move(first.places);
    return mend(first.ways_out).value_or(std::move(first.places));
  }

 private:
  static constexpr std::size_t most_attempts = 200;
  static constexpr std::size_t most_edges = 20'000'000;  ///< of all attempts together

  Order attempt() const {
    return SerialOrder(history_, graph_, observations_, kinds_, choices_).find();
  }

  std::optional<std::vector<std::uint32_t>> mend(const std::vector<Choice>& ways_out) {
    for (const Choice& way : ways_out) {
      if (attempts_ == 0) break;
      --attempts_;
      const auto chosen = choices_.insert(way);
      Order order = attempt();
      if (order.serial) return std::move(order.places);
      order.places = std::vector<std::uint32_t>();  // not kept while the search goes deeper
      if (auto places = mend(order.ways_out)) return places;
      choices_.erase(chosen);
    }
    return std::nullopt;
  }

  const TransactionHistory& history_;
  const DependencyGraph& graph_;
  const Observations& observations_;
  unsigned kinds_;
  std::size_t attempts_;  ///< that are left
  Choices choices_;
};

}  // namespace

bool has_open_order(const Observations& observations) {
  const auto& all = observations.successions;
  for (std::size_t next = 1; next < all.size(); ++next) {
    if (all[next - 1].earlier != all[next].earlier) continue;
    if (all[next - 1].later != all[next].later) return true;
  }
  return false;
}

void suppose_order(const TransactionHistory& history, const DependencyGraph& graph,
                   Observations& observations, bool backtrack) {
  const std::vector<std::uint32_t> places =
      OrderSearch(history, graph, observations).find(backtrack);
  const VersionIndex& index = observations.index;
  std::vector<VersionId> versions;
  VersionId next = 0;
  for (std::size_t key = 0; key < index.key_count(); ++key) {
    versions.clear();
    for (; next < index.written() && index.key(next) == index.key_at(key); ++next) {
      if (observations.committed_writer(next) != no_transaction) versions.push_back(next);
    }
    const auto place = [&](VersionId version) {
      return std::tuple(places[index.writer(version)], index.step(version));
    };
    std::sort(versions.begin(), versions.end(),
              [&](VersionId a, VersionId b) { return place(a) < place(b); });
    VersionId before = index.initial(key);
    for (const VersionId version : versions) {
      observations.successions.push_back({before, version, no_transaction, Shown::by_supposition});
      before = version;
    }
  }
  std::sort(observations.successions.begin(), observations.successions.end(), in_witness_order);
}

}  // namespace faultline::isolation
