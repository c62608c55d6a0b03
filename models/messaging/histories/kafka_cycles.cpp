#include "models/messaging/histories/kafka_cycles.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/check/isolation/components.hpp"

namespace faultline::histories {
namespace {

/// The first nodes are the operations. Those after them stand for instants.
class PollGraph {
 public:
  explicit PollGraph(const KafkaHistory& history)
      : history_(history), edges_(history.operations.size()) {
    for (std::uint32_t id = 0; id < history.operations.size(); ++id) {
      for (const auto& [key, records] : history.operations[id].polled) {
        for (const KafkaRecord& record : records) {
          const auto& sender = history.messages[record.message].sender;
          if (sender && *sender != id) edges_[*sender].push_back({id, &record});
        }
      }
    }
  }

  /// An operation that succeeded precedes all that are invoked later. A chain of instants, one for
  /// each invocation, keeps the number of edges linear.
  void add_real_time() {
    const std::vector<KafkaOperation>& operations = history_.operations;
    const auto count = static_cast<std::uint32_t>(operations.size());
    edges_.resize(std::size_t{2} * count);
    for (std::uint32_t id = 0; id < count; ++id) {
      edges_[count + id].push_back({id});
      if (id + 1 < count) edges_[count + id].push_back({count + id + 1});
      const ClientCall& call = operations[id].call;
      if (!call.ok()) continue;
      const auto next = std::partition_point(
          operations.begin(), operations.end(),
          [&](const KafkaOperation& other) { return other.call.invoked < call.completed; });
      if (next == operations.end()) continue;
      edges_[id].push_back({count + static_cast<std::uint32_t>(next - operations.begin())});
    }
  }

  isolation::Components components() const {
    return isolation::find_components(edges_.size(), [&](std::uint32_t node, std::uint32_t& next) {
      return next < edges_[node].size() ? edges_[node][next++].to : isolation::no_node;
    });
  }

  /// A shortest cycle through `start`. Precondition: there is one.
  AnomalyCase cycle_through(std::uint32_t start) const {
    std::vector<Hop> reached_by(edges_.size());
    std::vector<std::uint32_t> queue{start};
    for (std::size_t next = 0; reached_by[start].from == isolation::no_node; ++next) {
      const std::uint32_t node = queue[next];
      for (const Edge& edge : edges_[node]) {
        if (reached_by[edge.to].from != isolation::no_node) continue;
        reached_by[edge.to] = {node, edge.polled};
        queue.push_back(edge.to);
      }
    }
    std::vector<Hop> cycle;
    std::uint32_t node = start;
    do {
      const Hop& hop = reached_by[node];
      if (hop.from < history_.operations.size()) cycle.push_back(hop);
      node = hop.from;
    } while (node != start);
    std::reverse(cycle.begin(), cycle.end());
    return describe(cycle);
  }

 private:
  struct Edge {
    std::uint32_t to = 0;
    const KafkaRecord* polled = nullptr;  ///< null for the order in real time
  };
  struct Hop {
    std::uint32_t from = isolation::no_node;
    const KafkaRecord* polled = nullptr;
  };

  AnomalyCase describe(const std::vector<Hop>& cycle) const {
    AnomalyCase found;
    std::vector<std::string> sentences;
    for (std::size_t place = 0; place < cycle.size(); ++place) {
      const Hop& hop = cycle[place];
      const std::uint32_t to = cycle[(place + 1) % cycle.size()].from;
      const ClientCall& first = history_.operations[hop.from].call;
      const ClientCall& then = history_.operations[to].call;
      if (hop.polled == nullptr) {
        sentences.push_back(fmt::format("Line {} completed before line {} was invoked.",
                                        first.line(), then.invoked_line));
        continue;
      }
      const KafkaMessage& message = history_.messages[hop.polled->message];
      found.key = history_.keys[message.key];
      found.rows.push_back(history_.row(hop.from, "send", {hop.polled->message}));
      found.rows.push_back(history_.row(to, "poll", *hop.polled));
      sentences.push_back(fmt::format("Line {} sent {} to key {}, which line {} polled.",
                                      first.line(), message.value, found.key, then.line()));
    }
    found.explanation = fmt::format("{}", fmt::join(sentences, " "));
    return found;
  }

  const KafkaHistory& history_;
  std::vector<std::vector<Edge>> edges_;
};

}  // namespace

void report_cycles(const KafkaHistory& history, Judgement& judgement) {
  PollGraph graph(history);
  std::vector<bool> explained(history.operations.size());  // by a cycle that is already counted
  const auto report = [&](AnomalyCount anomaly) {
    const isolation::Components components = graph.components();
    std::vector<bool> counted(components.count);
    for (std::uint32_t id = 0; id < explained.size(); ++id) {
      if (explained[id]) counted[components.of[id]] = true;
    }
    for (std::uint32_t id = 0; id < explained.size(); ++id) {
      if (!components.in_cycle(id)) continue;
      explained[id] = true;
      if (counted[components.of[id]]) continue;
      counted[components.of[id]] = true;
      anomaly.add([&] { return graph.cycle_through(id); });
    }
    judgement.report(std::move(anomaly));
  };
  report({"G1c", "transactions polled each other's sends"});
  graph.add_real_time();
  report({"G1c-realtime", "a message was polled before it was sent"});
}

}  // namespace faultline::histories
