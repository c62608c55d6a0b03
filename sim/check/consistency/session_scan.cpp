#include "sim/check/consistency/session_scan.hpp"

#include <algorithm>

namespace faultline {

SessionScan::SessionScan(const Traces& traces, const std::vector<StepId>* telling, Effort& effort)
    : traces_(traces),
      effort_(effort),
      precedence_(telling != nullptr ? Precedence::of_causes(traces, 0, *telling)
                                     : Precedence::of_arrivals(traces, 0)),
      order_(traces.size()),
      deadlines_(traces.size(), no_deadline),
      keys_(traces.keys()) {}

std::size_t SessionScan::first_unexplained(std::uint32_t chain) {
  begin(chain);
  const auto own = traces_.chain(chain);
  for (std::uint32_t position = 0; position < own.size(); ++position) {
    work_.emplace_back(own[position], position);
    if (!propagate() || !add_read(own[position], position)) {
      const std::size_t earlier = first_cycle(position);
      return earlier > 0 ? earlier : std::size_t{position} + 1;
    }
    if (effort_.spent()) return first_cycle(position);
    edges_.push_back(precedence_.added());
  }
  return first_cycle(own.size());
}

void SessionScan::begin(std::uint32_t chain) {
  chain_ = chain;
  precedence_.observe(chain);
  for (const StepId step : reached_) deadlines_[step] = no_deadline;
  reached_.clear();
  for (const std::uint32_t key : used_keys_) {
    keys_[key].runs.clear();
    keys_[key].pending.clear();
  }
  used_keys_.clear();
  work_.clear();
  edges_.assign(1, 0);
}

SessionScan::KeyReads& SessionScan::reads_of(std::uint32_t key) {
  KeyReads& reads = keys_[key];
  if (reads.runs.empty() && reads.pending.empty()) used_keys_.push_back(key);
  return reads;
}

bool SessionScan::add_read(StepId read, std::uint32_t position) {
  if (traces_.sources(read).size() != 1) return true;
  const Run run{traces_.sources(read)[0], position};
  KeyReads& reads = reads_of(traces_[read].key);
  if (!reads.runs.empty() && reads.runs.back().source == run.source) {
    reads.runs.pop_back();
  } else if (!reads.runs.empty() && reads.runs.back().source != no_step) {
    reads.pending.push_back(reads.runs.back().source);
  }
  reads.runs.push_back(run);
  for (const StepId write : reads.pending) {
    if (!order_before(write, run)) return false;
  }
  reads.pending.clear();
  return propagate();
}

bool SessionScan::order_before(StepId write, const Run& run) {
  if (run.source == no_step) return false;
  const TraceStep& first = traces_[write];
  const TraceStep& second = traces_[run.source];
  if (first.chain == second.chain && first.place <= second.place) return true;
  precedence_.append(write, run.source, traces_.chain(chain_)[run.last]);
  work_.emplace_back(write, deadlines_[run.source]);
  return true;
}

bool SessionScan::lower_deadline(StepId step, std::uint32_t deadline) {
  const TraceStep& lowered = traces_[step];
  if (lowered.chain == chain_ && lowered.place - 1 > deadline) return false;
  const std::uint32_t old = std::exchange(deadlines_[step], deadline);
  if (old == no_deadline) reached_.push_back(step);
  std::uint64_t cursor = 0;
  for (StepId before = precedence_.next_before(step, cursor); before != no_step;
       before = precedence_.next_before(step, cursor)) {
    if (deadlines_[before] > deadline) work_.emplace_back(before, deadline);
    if (old != no_deadline) effort_.spend(1);
  }
  if (!lowered.write) return true;
  KeyReads& reads = reads_of(lowered.key);
  if (reads.runs.empty() || reads.runs.back().last < deadline) {
    if (old == no_deadline) reads.pending.push_back(step);
    return true;
  }
  const Run& run = *std::ranges::lower_bound(reads.runs, deadline, {}, &Run::last);
  return run.last >= old || order_before(step, run);
}

bool SessionScan::propagate() {
  while (!work_.empty()) {
    const auto [step, deadline] = work_.back();
    work_.pop_back();
    if (deadlines_[step] <= deadline) continue;
    if (!effort_.spend(1)) break;
    if (!lower_deadline(step, deadline)) return false;
  }
  return true;
}

std::size_t SessionScan::first_cycle(std::size_t count) {
  const auto own = traces_.chain(chain_);
  std::size_t shortest = 0;
  for (;;) {
    precedence_.truncate(edges_[count]);
    order_.restart();
    std::size_t ordered = 0;
    while (ordered < count && order_.append(precedence_, own[ordered])) ++ordered;
    if (ordered == count) return shortest;
    // A shorter prefix may have another cycle.
    const auto demanding = std::ranges::lower_bound(edges_, precedence_.needed_by(order_.circle()));
    shortest = std::max(ordered + 1, static_cast<std::size_t>(demanding - edges_.begin()));
    count = shortest - 1;
    if (!effort_.spend(order_.order().size())) return shortest;
  }
}

}  // namespace faultline
