#include "sim/check/consistency/precedence.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/check/consistency/wording.hpp"

namespace faultline {

Precedence Precedence::of_causes(const Traces& traces) { return {traces, everybody, nullptr}; }

Precedence Precedence::of_causes(const Traces& traces, std::uint32_t observer,
                                 const std::vector<StepId>& telling) {
  return {traces, observer, &telling};
}

Precedence Precedence::of_arrivals(const Traces& traces, std::uint32_t observer) {
  return {traces, observer, nullptr};
}

bool Precedence::add(StepId before, StepId after, StepId reader) {
  if (find(before, after, edges_.size()) != nullptr) return false;
  append(before, after, reader);
  return true;
}

[[gnu::flatten]] void Precedence::append(StepId before, StepId after, StepId reader) {
  if (heads_.empty()) {
    heads_.resize(traces_.size(), no_edge);
    onward_.resize(traces_.size(), no_edge);
  }
  const auto edge = static_cast<std::uint32_t>(edges_.size());
  edges_.emplace_back(Edge{before, after, reader, heads_[after], onward_[before]});
  heads_[after] = onward_[before] = edge;
}

void Precedence::truncate(std::size_t edges) {
  for (; edges_.size() > edges; edges_.pop_back()) {
    heads_[edges_.back().after] = edges_.back().next;
    onward_[edges_.back().before] = edges_.back().next_onward;
  }
}

void Precedence::observe(std::uint32_t observer) {
  truncate(0);
  observer_ = observer;
}

std::size_t Precedence::needed_by(std::span<const StepId> circle) const {
  std::size_t needed = 0;
  for (std::size_t place = 0; place < circle.size(); ++place) {
    const Edge* edge = find(circle[place], circle[(place + 1) % circle.size()], edges_.size());
    if (edge == nullptr) continue;
    needed = std::max(needed, static_cast<std::size_t>(edge - edges_.data()) + 1);
  }
  return needed;
}

std::string Precedence::reason(StepId before, StepId after, const Edge* edge) const {
  const History& history = traces_.history();
  const std::string first = in_words_with_key(history, traces_.operation(before));
  const std::string second = in_words_with_key(history, traces_.operation(after));
  const auto sources = sources_of(after);
  if (std::find(sources.begin(), sources.end(), before) != sources.end()) {
    return fmt::format(" {} returned {}.", second, first);
  }
  if (edge != nullptr) {
    return fmt::format(" {} precedes {}, because {} follows both and returned the second.", first,
                       second, in_words_with_key(history, traces_.operation(edge->reader)));
  }
  return fmt::format(" {} precedes {} in their session.", first, second);
}

Witness Precedence::explain_circle(std::span<const StepId> circle) const {
  // Begun where a session is entered, so that no run of its steps is cut in two.
  std::vector<StepId> way(circle.begin(), circle.end());
  for (std::size_t place = 0; place < way.size(); ++place) {
    const StepId last = way[(place + way.size() - 1) % way.size()];
    if (session_order(way[place]) == last) continue;
    std::rotate(way.begin(), way.begin() + static_cast<std::ptrdiff_t>(place), way.end());
    break;
  }
  way.push_back(way.front());
  Witness witness;
  describe(way, edges_.size(), witness);
  return witness;
}

void Precedence::explain_way(StepId from, StepId to, std::string_view heading,
                             Witness& witness) const {
  const std::vector<StepId> way = way_between(from, to, edges_.size());
  if (way.empty()) return;
  witness.explanation += heading;
  describe(way, edges_.size(), witness);
}

std::vector<StepId> Precedence::way_between(StepId from, StepId to, std::size_t edges) const {
  std::vector<StepId>& onward = towards_;
  onward.resize(traces_.size(), no_step);
  std::vector<StepId> queue{to};
  for (std::size_t place = 0; place < queue.size() && onward[from] == no_step; ++place) {
    const StepId step = queue[place];
    const auto visit = [&](StepId before) {
      if (before == no_step || before == to || onward[before] != no_step) return;
      onward[before] = step;
      queue.push_back(before);
    };
    visit(session_order(step));
    for (const StepId source : sources_of(step)) visit(source);
    if (heads_.empty()) continue;
    for (std::uint32_t at = heads_[step]; at != no_edge; at = edges_[at].next) {
      if (at < edges) visit(edges_[at].before);
    }
  }
  std::vector<StepId> way{from};
  while (way.back() != to && way.back() != no_step) way.push_back(onward[way.back()]);
  if (way.back() == no_step) way.clear();
  for (const StepId step : queue) onward[step] = no_step;
  return way;
}

std::vector<StepId> Precedence::corners_of(std::span<const StepId> way) const {
  std::vector<StepId> corners;
  for (std::size_t place = 0; place < way.size(); ++place) {
    const bool inside = place > 0 && place + 1 < way.size() &&
                        session_order(way[place]) == way[place - 1] &&
                        session_order(way[place + 1]) == way[place];
    if (!inside) corners.push_back(way[place]);
  }
  return corners;
}

void Precedence::describe(std::span<const StepId> way, std::size_t edges, Witness& witness) const {
  const std::vector<StepId> corners = corners_of(way);
  auto& operations = witness.operations;
  operations.push_back(traces_[corners.front()].id);
  for (std::size_t place = 1; place < corners.size(); ++place) {
    const StepId before = corners[place - 1];
    const StepId after = corners[place];
    operations.push_back(traces_[after].id);
    const Edge* edge = find(before, after, edges);
    witness.explanation += reason(before, after, edge);
    if (edge == nullptr) continue;
    witness.key = traces_.operation(after).key;
    operations.push_back(traces_[edge->reader].id);
    // That the reader came after both is plain if one thing led to it; else it needs reasons, too.
    // One observer goes by what was said before; of all together each knows only its causes.
    const auto earlier =
        observer_ == everybody ? 0 : static_cast<std::size_t>(edge - edges_.data());
    const std::vector<StepId> known = way_between(before, edge->reader, earlier);
    if (corners_of(known).size() > 2) describe(known, earlier, witness);
  }
  std::sort(operations.begin(), operations.end());
  operations.erase(std::unique(operations.begin(), operations.end()), operations.end());
}

const Precedence::Edge* Precedence::find(StepId before, StepId after, std::size_t edges) const {
  const Edge* first = nullptr;
  if (heads_.empty()) return first;
  for (std::uint32_t at = onward_[before]; at != no_edge; at = edges_[at].next_onward) {
    if (edges_[at].after == after && at < edges) first = &edges_[at];
  }
  return first;
}

void DependencyOrder::restart() {
  round_ += 2;
  way_.clear();
  order_.clear();
  circle_.clear();
}

[[gnu::flatten]] bool DependencyOrder::append(const Precedence& precedence, StepId step,
                                              std::span<const std::uint32_t> groups) {
  if (marks_[step] == round_ + 1) return true;
  marks_[step] = round_;
  way_.push_back({step, 0});
  while (!way_.empty()) {
    const StepId before = precedence.next_before(way_.back().step, way_.back().cursor);
    if (before == no_step) {
      marks_[way_.back().step] = round_ + 1;
      order_.push_back(way_.back().step);
      way_.pop_back();
    } else if (marks_[before] == round_) {
      close_circle(before);
      return false;
    } else if (marks_[before] != round_ + 1 && (groups.empty() || groups[before] == groups[step])) {
      marks_[before] = round_;
      way_.push_back({before, 0});
    }
  }
  return true;
}

void DependencyOrder::close_circle(StepId step) {
  // The way leads from each step to one that must come before it.
  const auto first = std::find_if(way_.begin(), way_.end(),
                                  [&](const Visit& visit) { return visit.step == step; });
  for (auto visit = way_.end(); visit != first;) circle_.push_back((--visit)->step);
}

}  // namespace faultline
