// What a request costs the node that executes it, and the limits that it meets there. Every
// replication model wraps the part of its protocol that executes a request:
//
//   struct Parameters : ServerLimits { ... };
//   return executor_.run(*this, &Raft::process, request);
//
// A request is admitted, takes its CPU time, waits for its query's delay, and then runs the
// protocol. It keeps its connection until the protocol answers.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "sim/components/overload/command_threads.hpp"
#include "sim/components/replication/entrusted.hpp"

namespace faultline::replication {

/// The base of a model's Parameters; see server_parameters() for the meanings.
struct ServerLimits {
  Distribution work = Distribution::constant(0);
  std::optional<Duration> work_per_kb;
  std::optional<Distribution> write_work;
  std::optional<Duration> write_work_per_kb;
  std::optional<double> cpu_fraction;  ///< applied by the calling application
  std::optional<std::int64_t> threads;
  std::optional<std::int64_t> max_connections;
  std::optional<Bytes> max_value_size;
  std::optional<Bytes> row_size;
  std::optional<double> key_read_limit;
  std::optional<double> key_write_limit;
  std::optional<std::int64_t> partitions;
  std::optional<Duration> work_per_follower;
};

/// `work`: the description of that parameter, which says where the model spends it.
ParameterTable<ServerLimits> server_parameters(std::string_view work);
/// For models whose leader sends each write to all other nodes.
ParameterTable<ServerLimits> leader_parameters();

class Executor {
 public:
  Executor(Context& context, const ServerLimits& limits);

  /// Whether run() takes the request's CPU time, or the protocol calls work() at another node.
  enum class Work : std::uint8_t { here, elsewhere };

  template <class Node>
  Task<Response> run(Node& node, Task<Response> (Node::*protocol)(Request), Request request,
                     Work where = Work::here) {
    const Particulars& query = request.particulars();
    if (!costs() && !query.query_work && query.query_delay == Duration::zero()) {
      return (node.*protocol)(std::move(request));
    }
    return run_within_limits(node, protocol, std::move(request), where);
  }

  /// Opens or closes a connection that outlasts its requests, as that of a transaction does.
  void add_connections(std::int64_t count) {
    if (connections_) connections_->set_in_use(static_cast<double>(in_progress_ += count));
  }
  bool costs() const { return !free_ || limits_.work.mean() != 0; }
  /// In seconds, of a write that brings no `work` of its own.
  double mean_write_work() const { return limits_.write_work.value_or(limits_.work).mean(); }
  CommandThreads& threads() { return threads_; }
  /// The CPU time of a request.
  Task<> compute(const Request& request);
  /// The CPU time of a request, and its query's delay. `request` must outlive the task.
  Task<> work(const Request& request);
  /// The CPU time of reading or writing `size` bytes for another node.
  Task<> replica_work(bool writes, Bytes size);
  /// Counts a write that `origin` admitted against the limit of its partition, unless another node
  /// of this region has done so. The writes of one origin must come in order.
  void charge_write(EndpointId origin, Time written, Key key, Bytes size);

 private:
  template <class Node>
  Task<Response> run_within_limits(Node& node, Task<Response> (Node::*protocol)(Request),
                                   Request request, Work where) {
    if (!admit(request)) co_return refusal(request);
    if (where == Work::here) co_await compute(request);
    const Duration delay = request.particulars().query_delay;
    if (where == Work::here && delay > Duration::zero()) co_await context_.sleep(delay);
    Response response = co_await (node.*protocol)(request);
    if (request.reads() && response.size > expected_size(request)) {
      co_await read_more(request, response.size);
    }
    finish(request, response);
    co_return response;
  }

  /// Takes a connection, unless a limit refuses the request. Gives a read the store's row size.
  bool admit(Request& request);
  Response refusal(const Request& request) const;
  void finish(const Request& request, const Response& response);
  /// What is charged in advance: a write's value, or the row that a get expects.
  static Bytes expected_size(const Request& request);
  /// Charges a read for the rest of the `size` bytes that it has found.
  Task<> read_more(const Request& request, Bytes size);
  Duration work_per_request(bool writes);
  Duration work_for_bytes(bool writes, Bytes size) const;
  /// Whether a limit on the throughput of keys applies to the request.
  bool is_metered(const Request& request) const;
  /// Charges the request to its partition. If that is full, reports the refusal and returns false.
  bool take_units(const Request& request);
  /// Until when the request's partition has used up its limit.
  Time& partition_budget(const Request& request);
  Key partition_of(const Request& request) const;
  void meter_partitions();
  void charge_partition(const Request& request, Duration cost);
  /// How much of that time `size` bytes take.
  Duration key_time(const Request& request, Bytes size) const;

  struct KeyBudgets;

  Context& context_;
  const ServerLimits& limits_;
  const bool free_;  ///< It had no cost or limit at the start. `work` may change later.
  CommandThreads threads_;
  std::optional<Resource> connections_;
  std::int64_t in_progress_ = 0;
  KeyBudgets* key_budgets_ = nullptr;  ///< shared by the replicas in this region
  /// The use of the busiest partition, for reads and for writes, at the first of those replicas.
  std::array<std::optional<Resource>, 2> partition_use_;
  Entrusted admitted_;  ///< It has the writes whose duplicates a limit might refuse.
};

}  // namespace faultline::replication
