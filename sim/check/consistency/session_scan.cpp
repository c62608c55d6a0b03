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
      keys_(traces.keys()) {
  links_.reserve(traces.size());
  for (StepId step = 0; step < traces.size(); ++step) {
    const TraceStep& own = traces[step];
    const auto sources = telling != nullptr ? traces.sources(step) : std::span<const StepId>();
    links_.push_back({{telling != nullptr ? (*telling)[step] : own.written,
                       sources.empty() ? no_step : sources[0]},
                      own.write ? own.key : no_step,
                      own.place == 1 || sources.size() > 1 ? no_step : own.chain});
  }
}

std::size_t SessionScan::first_unexplained(std::uint32_t chain) {
  begin(chain);
  const auto own = traces_.chain(chain);
  StepId prefetched = own.front();
  for (std::uint32_t position = 0; position < own.size(); ++position) {
    // The walk visits recent steps in an order that the processor cannot predict.
    constexpr StepId max_prefetched = 512;
    prefetched = std::max(prefetched, own[position] - std::min(own[position], max_prefetched));
    for (; prefetched < own[position]; prefetched += 4) __builtin_prefetch(&links_[prefetched]);
    work_.emplace_back(own[position], position);
    if (!propagate() || !add_read(own[position], position)) {
      const std::size_t earlier = first_cycle(position);
      return earlier > 0 ? earlier : std::size_t{position} + 1;
    }
    if (effort_.spent()) return first_cycle(position);
    edges_.push_back(precedence_.added());
  }
  return has_cycle() ? first_cycle(own.size()) : 0;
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
  back_edges_.clear();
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

[[gnu::flatten]] bool SessionScan::order_before(StepId write, const Run& run) {
  if (run.source == no_step) return false;
  const auto chain_of = [&](StepId step) {
    return links_[step].chain != no_step ? links_[step].chain : traces_[step].chain;
  };
  if (chain_of(write) == chain_of(run.source) && write <= run.source) return true;
  precedence_.append(write, run.source, traces_.chain(chain_)[run.last]);
  if (write > run.source) back_edges_.emplace_back(write, run.source);
  if (deadlines_[write] > deadlines_[run.source]) work_.emplace_back(write, deadlines_[run.source]);
  return true;
}

[[gnu::flatten]] bool SessionScan::lower_deadline(StepId step, std::uint32_t deadline) {
  const Links& links = links_[step];
  const std::uint32_t old = std::exchange(deadlines_[step], deadline);
  if (old == no_deadline) reached_.push_back(step);
  const auto pass_on = [&](StepId before) __attribute__((flatten)) {
    if (deadlines_[before] > deadline) work_.emplace_back(before, deadline);
    if (before >= step && old == no_deadline) back_edges_.emplace_back(before, step);
  };
  // Added edges only lead to steps that have a deadline.
  if (old == no_deadline && links.chain != chain_ && links.chain != no_step) {
    for (const StepId before : links.before) {
      if (before != no_step) pass_on(before);
    }
  } else {
    if (traces_[step].chain == chain_ && traces_[step].place - 1 > deadline) return false;
    std::uint64_t cursor = 0;
    for (StepId before = precedence_.next_before(step, cursor); before != no_step;
         before = precedence_.next_before(step, cursor)) {
      pass_on(before);
      if (old != no_deadline) effort_.spend(1);
    }
  }
  if (links.written_key == no_step) return true;
  KeyReads& reads = reads_of(links.written_key);
  if (reads.runs.empty() || reads.runs.back().last < deadline) {
    if (old == no_deadline) reads.pending.push_back(step);
    return true;
  }
  const Run& run = *std::ranges::lower_bound(reads.runs, deadline, {}, &Run::last);
  return run.last >= old || order_before(step, run);
}

[[gnu::flatten]] bool SessionScan::propagate() {
  while (!work_.empty()) {
    const auto [step, deadline] = work_.back();
    work_.pop_back();
    if (deadlines_[step] <= deadline) continue;
    if (!effort_.spend(1)) break;
    if (!lower_deadline(step, deadline)) return false;
  }
  return true;
}

// Deadlines never fall along an edge, so the steps of a cycle share one. Every cycle also has a
// back edge. Few edges meet both conditions, which spares most sessions a second walk of the
// history.
bool SessionScan::has_cycle() {
  order_.restart();
  return std::ranges::any_of(back_edges_, [&](const auto& edge) {
    return deadlines_[edge.first] == deadlines_[edge.second] &&
           !order_.append(precedence_, edge.first, deadlines_);
  });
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
