#include "sim/run/sampling/query_batches.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "sim/core/flat_map.hpp"
#include "sim/run/history_queries.hpp"
#include "sim/run/sampling/anomalies.hpp"

namespace faultline {
namespace {

class QueryBatches {
 public:
  QueryBatches(const RunHistory& history, std::uint16_t workload, std::uint32_t values,
               const std::function<void(const QueryAnswer&)>& on_answer)
      : history_(history), workload_(workload), values_(values), on_answer_(on_answer) {}

  void measure(std::span<const std::uint16_t> writers, std::size_t batch) {
    const std::vector<bool> member = workload_mask(history_, writers);
    std::size_t left = batch;
    OperationId next = 0;
    for (const Operation& operation : history_.operations) {
      const OperationId id = next++;
      if (!member[operation.workload]) continue;
      if (left == 0) {
        judge_until(operation.invoked);
        left = std::max(batch, writes_.size());
      }
      left -= std::min<std::size_t>(left, 1 + operation.more_count / 8);
      add(id, operation);
    }
    judge_until(never);
  }

 private:
  void add(OperationId id, const Operation& operation) {
    if (operation.writes()) {
      Operation& write = writes_.emplace_hint(writes_.end(), id, operation)->second;
      for (auto early = read_early_.extract(id); early; early = read_early_.extract(id)) {
        establish(write, early.mapped());
      }
    } else if (answered_read(operation)) {
      for_each_returned(history_, operation, [&](Value value) {
        const OperationId writer = writer_of(history_, value);
        if (writer != nobody && writer > id) read_early_.emplace(writer, operation);
        const auto write = writes_.find(writer);
        if (write != writes_.end()) establish(write->second, operation);
      });
    } else if (operation.kind == OperationKind::query && operation.workload == workload_ &&
               operation.outcome == Outcome::ok) {
      queries_.emplace_back(id, operation);
    }
  }

  /// A read proves no more than an acknowledgement at the same time would, so reads are not kept.
  static void establish(Operation& write, const Operation& read) {
    const Moment seen = answered(read);
    if (read.key != write.key || seen < called(write) || answered(write) <= seen) return;
    write.outcome = Outcome::ok;
    write.completed = read.completed;
  }

  /// Checks the queries that were answered before `now`. Later operations cannot affect them.
  void judge_until(Time now) {
    const auto open =
        std::stable_partition(queries_.begin(), queries_.end(),
                              [&](const auto& query) { return query.second.completed < now; });
    History batch;
    batch.workloads = history_.workloads;
    for (auto query = queries_.begin(); query != open; ++query) {
      append_to(batch, history_, query->second);
      for_each_observed(batch, batch.operations.back(),
                        [&](Value value) { recall(writer_of(history_, value)); });
    }
    for (const auto& [id, write] : writes_) batch.operations.push_back(write);
    for (QueryAnswer& answer : measure_queries(batch, workload_, values_, {})) {
      answer.query = queries_[answer.query].first;
      on_answer_(answer);
    }
    queries_.erase(queries_.begin(), open);
    forget_overwritten({queries_.empty() ? now : queries_.front().second.invoked, 0});
  }

  /// A query shows a write that was forgotten. When it was established no longer matters.
  void recall(OperationId id) {
    if (id == nobody || writes_.contains(id)) return;
    Operation write = history_.operations[id];
    if (!write.writes() || write.outcome == Outcome::failed) return;
    write.outcome = Outcome::ok;
    write.completed = write.invoked;
    writes_.emplace(id, write);
  }

  /// Forgets the writes that were overwritten before `horizon`, except each row's last established
  /// one. That write shows since when its successor has been the only version.
  void forget_overwritten(Moment horizon) {
    struct Row {
      Moment newest_call = beginning;  ///< Only writes established before the horizon count.
      Moment last_overwritten = beginning;
    };
    FlatMap<Key, Row> rows;
    for (const auto& [id, write] : writes_) {
      if (answered(write) < horizon) rows[write.key].newest_call = called(write);
    }
    for (const auto& [id, write] : writes_) {
      Row& row = rows[write.key];
      if (answered(write) >= row.newest_call) continue;
      row.last_overwritten = std::max(row.last_overwritten, answered(write));
    }
    std::erase_if(writes_, [&](const auto& write) {
      if (write.second.outcome == Outcome::failed) return completed(write.second) < horizon;
      return answered(write.second) < rows[write.second.key].last_overwritten;
    });
  }

  const RunHistory& history_;
  const std::uint16_t workload_;
  const std::uint32_t values_;
  const std::function<void(const QueryAnswer&)>& on_answer_;
  std::map<OperationId, Operation> writes_;
  std::multimap<OperationId, Operation> read_early_;  ///< reads, by a write that began after them
  std::vector<std::pair<OperationId, Operation>> queries_;  ///< These are not checked yet.
};

}  // namespace

void measure_queries_in_batches(const RunHistory& history, std::uint16_t workload,
                                std::uint32_t values, std::span<const std::uint16_t> writers,
                                std::size_t batch,
                                const std::function<void(const QueryAnswer&)>& on_answer) {
  QueryBatches(history, workload, values, on_answer).measure(writers, batch);
}

}  // namespace faultline
