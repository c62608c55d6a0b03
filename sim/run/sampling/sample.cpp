#include "sim/run/sampling/sample.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <deque>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "sim/core/flat_map.hpp"
#include "sim/core/random.hpp"
#include "sim/core/to_size.hpp"
#include "sim/run/history_queries.hpp"
#include "sim/scenario/settings/exact_operations.hpp"

namespace faultline {
namespace {

constexpr std::size_t max_sample_budget = 150'000;
constexpr Duration::rep regular_windows = 8;
constexpr std::size_t max_leader_windows = 16;
constexpr std::size_t fault_window_weight = 4;
constexpr std::size_t min_window = 6;  ///< operations

class Sampler {
 public:
  Sampler(const RunHistory& history, std::span<const std::uint16_t> workloads,
          const SamplePlan& plan)
      : history_(history),
        member_(workload_mask(history, workloads)),
        plan_(plan),
        chosen_(history.operations.size()) {}

  Sample draw(const Anomalies& anomalies) {
    sample_.complete = anomalies.operations <= plan_.budget;
    if (!sample_.complete) {
      sample_.key_fraction =
          static_cast<double>(plan_.budget) / 2 / static_cast<double>(anomalies.operations);
      choose_suspects(anomalies.suspects);
    }
    scan();
    choose_writers();
    copy();
    return std::move(sample_);
  }

 private:
  /// The latest operations of one session on one key.
  using Trail = std::array<OperationId, 4>;

  static std::uint64_t trail_of(const Operation& operation) {
    return scatter(operation.key) + operation.session;
  }

  bool is_checked(const Operation& operation) const {
    return member_[operation.workload] && (operation.writes() || answered_read(operation));
  }

  /// The transaction of which `id` is a part, with its parts; otherwise only `id`.
  std::pair<OperationId, OperationId> unit_of(OperationId id) const {
    const Operation part = history_.operations[id];
    for (OperationId first = id; part.part && first-- > 0;) {
      const Operation before = history_.operations[first];
      if (before.session != part.session || before.invoked != part.invoked) break;
      // A transaction that is in flight in a partial run counts as a part (Run::count_in_metrics).
      if (before.part && before.kind != OperationKind::transaction) continue;
      if (before.kind != OperationKind::transaction) break;
      return {first, first + 1 + static_cast<OperationId>(before.key)};
    }
    return {id, id + 1};
  }

  /// Returns how many operations it adds.
  std::size_t choose(OperationId id) {
    if (chosen_[id]) return 0;
    const auto [first, end] = unit_of(id);
    for (OperationId each = first; each < end; ++each) {
      chosen_[each] = true;
      order_.push_back(each);
    }
    return end - first;
  }

  void choose_suspects(const std::vector<Suspect>& suspects) {
    for (const Suspect& suspect : suspects) {
      for (const OperationId id : suspect) choose(id);
      Trail empty;
      empty.fill(nobody);
      trails_.emplace(trail_of(history_.operations[suspect.front()]), empty);
      suspects_.push_back(suspect.front());
    }
    std::ranges::sort(suspects_);
    choose_writers();
  }

  void scan() {
    std::size_t weights = 1;  // It starts with the weight of the last window.
    for (const SampleWindow& window : plan_.windows) weights += window.weight;
    const auto size_of = [&](std::size_t weight) {
      return std::max(min_window, plan_.budget / 2 * weight / weights);
    };
    std::deque<OperationId> recent;
    const std::size_t max_recent = size_of(fault_window_weight);
    std::size_t open = 0;  // how many operations the windows have still to take
    const auto look_back = [&](std::size_t count) {
      for (std::size_t taken = 0; !recent.empty() && taken < count; recent.pop_back()) {
        taken += choose(recent.back());
      }
    };
    auto window = plan_.windows.begin();
    OperationId next = 0;
    for (const Operation& operation : history_.operations) {
      const OperationId id = next++;
      if (!is_checked(operation)) continue;
      for (; window != plan_.windows.end() && window->at <= operation.invoked; ++window) {
        const std::size_t size = size_of(window->weight);
        look_back(size / 3);
        open += size - size / 3;
      }
      if (open > 0 || sample_.complete) open -= std::min(open, choose(id));
      recent.push_back(id);
      if (recent.size() > max_recent) recent.pop_front();
      follow_key(id, operation);
      follow_session(id, operation);
    }
    look_back(size_of(1));
  }

  /// A hot key is followed only for a while: the windows have enough of it.
  void follow_key(OperationId id, const Operation& operation) {
    const double place = static_cast<double>(scatter(operation.key + 1) >> 11U) * 0x1p-53;
    if (place >= sample_.key_fraction || by_key_total_ >= plan_.budget) return;
    std::size_t& taken = by_key_[operation.key];
    if (taken > plan_.budget / 8) return;
    const std::size_t added = choose(id);
    taken += added;
    by_key_total_ += added;
  }

  /// The session's earlier operations on the key show which session guarantees an anomaly violates.
  void follow_session(OperationId id, const Operation& operation) {
    const auto found = trails_.find(trail_of(operation));
    if (found == trails_.end()) return;
    Trail& trail = found.value();
    if (std::ranges::binary_search(suspects_, id)) {
      for (const OperationId earlier : trail) {
        if (earlier != nobody) choose(earlier);
      }
    }
    // The first place keeps the latest write.
    if (operation.writes()) {
      trail.front() = id;
    } else {
      std::shift_left(trail.begin() + 1, trail.end(), 1);
      trail.back() = id;
    }
  }

  /// Calls `visit(write)` for each write that a read returned and that is not in the sample.
  template <class Visitor>
  void for_each_missing_writer(const Operation& read, Visitor visit) const {
    if (!answered_read(read)) return;
    for_each_returned(history_, read, [&](Value value) {
      const OperationId writer = writer_of(history_, value);
      if (writer == nobody || chosen_[writer]) return;
      const Operation write = history_.operations[writer];
      if (write.writes() && member_[write.workload]) visit(writer);
    });
  }

  /// Chooses the writers of the reads chosen so far, but not of reads that a transaction adds.
  void choose_writers() {
    const std::size_t end = order_.size();
    for (std::size_t place = 0; place < end && order_.size() < end + plan_.budget; ++place) {
      for_each_missing_writer(history_.operations[order_[place]],
                              [&](OperationId writer) { choose(writer); });
    }
  }

  /// Leaves out the reads whose writes are missing, from their transactions too.
  void copy() {
    History& copy = sample_.history;
    copy.workloads = history_.workloads;
    copy.regions = history_.regions;
    copy.operations.reserve(order_.size());
    std::ranges::sort(order_);
    std::size_t transaction = 0;  // This is the latest one in the sample.
    OperationId transaction_end = 0;
    for (const OperationId id : order_) {
      const Operation operation = history_.operations[id];
      bool explained = true;
      for_each_missing_writer(operation, [&](OperationId) { explained = false; });
      if (!explained) {
        if (id < transaction_end) --copy.operations[transaction].key;
        continue;
      }
      if (operation.kind == OperationKind::transaction) {
        transaction = copy.operations.size();
        transaction_end = id + 1 + static_cast<OperationId>(operation.key);
      } else {
        ++sample_.operations;
      }
      append_to(copy, history_, operation);
      sample_.ids.push_back(id);
    }
  }

  const RunHistory& history_;
  const std::vector<bool> member_;
  const SamplePlan& plan_;
  std::vector<bool> chosen_;        ///< by operation
  std::vector<OperationId> order_;  ///< in which they were chosen
  FlatMap<Key, std::size_t> by_key_;
  std::size_t by_key_total_ = 0;
  std::vector<OperationId> suspects_;  ///< ascending
  FlatMap<std::uint64_t, Trail> trails_;
  Sample sample_;
};

/// Explanations call a transaction "T" and the id of its operation.
std::string rename_transactions(const std::string& text, const std::vector<OperationId>& ids) {
  std::string renamed;
  for (std::size_t place = 0; place < text.size();) {
    const bool begins_word =
        place == 0 || std::isalnum(static_cast<unsigned char>(text[place - 1])) == 0;
    renamed += text[place++];
    if (renamed.back() != 'T' || !begins_word) continue;
    std::size_t id = 0;
    const auto [end, error] = std::from_chars(text.data() + place, text.data() + text.size(), id);
    if (error != std::errc{} || id >= ids.size()) continue;
    renamed += std::to_string(ids[id]);
    place = static_cast<std::size_t>(end - text.data());
  }
  return renamed;
}

/// Adds `update` to an earlier one of the same kind, outcome and attempts, unless that overflows.
bool merge_into_counter(Operation& sum, const Operation& update) {
  Value total = 0;
  if (__builtin_add_overflow(sum.written, update.written, &total)) return false;
  sum.written = total;
  return true;
}

}  // namespace

void Sample::translate(CheckResult& result) const {
  for (Witness& witness : result.witnesses) {
    for (OperationId& id : witness.operations) id = ids[id];
    if (witness.culprit) witness.culprit = ids[*witness.culprit];
    witness.explanation = rename_transactions(witness.explanation, ids);
  }
}

SamplePlan plan_sample(const Run& run, std::size_t service) {
  SamplePlan plan;
  plan.budget =
      std::min<std::size_t>(max_sample_budget, to_size(exact_operations_of(run.scenario())));
  std::map<Time, std::size_t> weights;
  for (const FaultSpan& span : run.spans()) {
    weights[span.from] = weights[span.to] = fault_window_weight;
  }
  for (const Phase& phase : run.phases()) {
    weights.emplace(phase.from, 1);
    weights.emplace(phase.from + (phase.to - phase.from) / 2, 1);
  }
  const Duration duration = run.scenario().duration;
  for (Duration::rep i = 0; i < regular_windows; ++i) {
    weights.emplace(Time{duration / regular_windows * i}, 1);
  }
  std::size_t elections = 0;
  for (const NodeEvent& event : run.recorder().events()) {
    const bool elected =
        event.kind == EventKind::leader_elected && run.recorder().service_of(event.node) == service;
    if (elected && elections++ < max_leader_windows) weights.emplace(event.at, 1);
  }
  weights.erase(weights.lower_bound(Time{duration}), weights.end());
  const std::size_t max_windows = std::max<std::size_t>(64, plan.budget / 32);
  std::size_t seen = 0;
  for (const auto& [at, weight] : weights) {
    if (plan.windows.size() * weights.size() <= seen++ * max_windows) {
      plan.windows.push_back({at, weight});
    }
  }
  plan.windows_omitted = weights.size() - plan.windows.size();
  return plan;
}

Sample draw_sample(const RunHistory& history, std::span<const std::uint16_t> workloads,
                   const SamplePlan& plan, const Anomalies& anomalies) {
  return Sampler(history, workloads, plan).draw(anomalies);
}

History condense_updates(const RunHistory& history, std::span<const std::uint16_t> workloads,
                         DataKind kind) {
  const std::vector<bool> member = workload_mask(history, workloads);
  History condensed;
  condensed.workloads = history.workloads;
  std::map<std::tuple<Key, Value, OperationKind, Outcome, std::uint8_t>, std::size_t> alike;
  for (const Operation& update : history.operations) {
    if (!member[update.workload] || !update.updates()) continue;
    const Value element = kind == DataKind::set ? update.written : nil;
    const auto [place, is_new] = alike.try_emplace(
        {update.key, element, update.kind, update.outcome, update.attempts}, std::size_t{0});
    if (!is_new) {
      Operation& merged = condensed.operations[place->second];
      merged.invoked = std::max(merged.invoked, update.invoked);
      merged.completed = std::max(merged.completed, update.completed);
      if (kind == DataKind::set || merge_into_counter(merged, update)) continue;
    }
    place->second = condensed.operations.size();
    condensed.operations.push_back(update);
  }
  return condensed;
}

}  // namespace faultline
