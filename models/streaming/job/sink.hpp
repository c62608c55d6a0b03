// The sink of a job: it writes results to the upstreams after the first, and makes them visible.
//
// Results that must take effect exactly once are first kept in a Transaction, which becomes part of
// the job's stored progress. Any node finding it can commit it, or finish a commit that a crash
// has interrupted (Flink's write-ahead sink). The writes in flight at that crash are sent again.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "models/messaging/records/outputs.hpp"

namespace faultline::streaming {

class JobMonitor;

/// An input record on its way to the sink. The records of one result are adjacent.
struct Output {
  enum class Kind : std::uint8_t {
    part,    ///< The record belongs to the next result.
    result,  ///< the last record of a result, which has its key and size
    late     ///< left out of all results
  };
  messaging::RecordId record = 0;
  Kind kind = Kind::result;
};

/// One result for each key among `records`, and one for all that have no key.
std::vector<Output> aggregate_by_key(const std::vector<messaging::RecordId>& records,
                                     const messaging::BrokerMonitor& broker);

/// It is kept outside the job's nodes, so all of them see the same state.
struct Transaction {
  std::vector<Output> outputs;
  std::size_t committed = 0;  ///< how many of them are visible

  bool done() const { return committed == outputs.size(); }
};
using Transactions = std::vector<std::shared_ptr<Transaction>>;

class Sink {
 public:
  Sink(Context& context, JobMonitor& monitor, const std::optional<std::string>& output_topic);

  /// At least once: the results are visible as soon as they are written.
  Task<> write(std::span<const Output> outputs);
  /// Exactly once, also if several nodes commit the same transaction.
  Task<> commit(std::shared_ptr<Transaction> transaction);

 private:
  using Topic = messaging::Outputs::Topic;

  /// Each of these tries until it has succeeded.
  Task<> send(std::span<const Output> outputs);
  Task<> publish(const Topic& topic, std::vector<messaging::Record> results);
  Task<bool> put(const messaging::Outputs::Callee& store, messaging::RecordId result);

  Context& context_;
  JobMonitor& monitor_;
  CallSettings calls_;
  messaging::Outputs upstreams_;
};

}  // namespace faultline::streaming
