#include "sim/check/isolation/atomic_visibility.hpp"

#include <algorithm>
#include <functional>
#include <numeric>
#include <queue>
#include <span>

#include <fmt/format.h>

#include "sim/check/isolation/components.hpp"

namespace faultline::isolation {
namespace {

class FractureFinder {
 public:
  FractureFinder(const TransactionHistory& history, const Observations& observations,
                 const std::vector<std::uint32_t>& components, std::uint64_t bound,
                 Findings& findings)
      : history_(history),
        observations_(observations),
        index_(observations.index),
        components_(components),
        bound_(bound),
        findings_(findings) {}

  bool find() {
    if (!components_.empty()) rank_versions();
    for (TransactionId id = 0; id < components_.size(); ++id) {
      if (components_[id] == Components::alone) continue;
      if (history_.transactions[id].outcome == Outcome::ok) look_at(id);
    }
    return bound_ > 0;
  }

 private:
  /// What a reader saw at one of its steps.
  struct Sight {
    std::uint32_t step;
    VersionId version;
  };

  void look_at(TransactionId reader) {
    const auto steps = history_.steps_of(history_.transactions[reader]);
    std::vector<Sight> sights;
    for (std::uint32_t step = 0; step < steps.size(); ++step) {
      if (steps[step].kind != StepKind::read || !steps[step].known) continue;
      const VersionId version = observations_.read_version(history_, reader, steps[step]);
      if (version != no_version) sights.push_back({step, version});
    }
    bool vanished = false;
    bool fractured = false;
    for (const Sight& seen : sights) {
      const TransactionId writer = observations_.committed_writer(seen.version);
      if (writer == no_transaction || components_[writer] != components_[reader]) continue;
      for (const Sight& other : sights) {
        const VersionId missed = write_of(writer, index_.key(other.version));
        if (missed == no_version || index_.key(other.version) == index_.key(seen.version)) continue;
        if (!is_older(other.version, missed)) continue;
        if (!fractured) report(Anomaly::fractured_read, reader, seen, other, missed);
        fractured = true;
        if (other.step < seen.step || vanished) continue;
        vanished = true;
        report(Anomaly::vanishing_transaction, reader, seen, other, missed);
      }
    }
  }

  /// The last version of a key that a transaction wrote.
  VersionId write_of(TransactionId writer, Key key) const {
    VersionId last = no_version;
    for (const Step& step : history_.steps_of(history_.transactions[writer])) {
      if (step.kind != StepKind::read && step.key == key) last = index_.find(key, step.value);
    }
    return last;
  }

  std::span<const Succession> successions_of(VersionId version) const {
    return std::span(observations_.successions)
        .subspan(begins_[version], begins_[version + 1] - begins_[version]);
  }

  /// Sorts the versions topologically, the lowest number first, which in a run is the order of
  /// time. What follows a cycle has the last rank.
  void rank_versions() {
    std::vector<std::uint32_t> awaited(index_.size());
    begins_.resize(index_.size() + 1);
    for (const Succession& each : observations_.successions) {
      ++begins_[each.earlier + 1];
      ++awaited[each.later];
    }
    std::partial_sum(begins_.begin(), begins_.end(), begins_.begin());
    ranks_.resize(index_.size(), no_node);
    searched_.resize(index_.size());
    std::priority_queue<VersionId, std::vector<VersionId>, std::greater<>> ready;
    for (VersionId version = 0; version < index_.size(); ++version) {
      if (awaited[version] == 0) ready.push(version);
    }
    for (std::uint32_t rank = 0; !ready.empty(); ++rank) {
      const VersionId version = ready.top();
      ready.pop();
      ranks_[version] = rank;
      for (const Succession& each : successions_of(version)) {
        if (--awaited[each.later] == 0) ready.push(each.later);
      }
    }
  }

  /// Whether `newer` is known to come after `older`: follows successions, as far as its rank.
  bool is_older(VersionId older, VersionId newer) {
    if (older == newer) return false;
    if (index_.is_initial(older)) return true;
    if (ranks_[older] > ranks_[newer]) return false;
    searched_[older] = ++searches_;
    std::vector<VersionId> open = {older};
    while (!open.empty() && bound_ > 0) {
      const VersionId version = open.back();
      open.pop_back();
      for (const Succession& next : successions_of(version)) {
        if (bound_ > 0) --bound_;
        if (next.later == newer) return true;
        if (ranks_[next.later] > ranks_[newer] || searched_[next.later] == searches_) continue;
        searched_[next.later] = searches_;
        open.push_back(next.later);
      }
    }
    return false;
  }

  std::string key(VersionId version) const { return key_in_words(history_, index_.key(version)); }
  std::string value(VersionId version) const {
    return value_in_words(history_, index_.value(version));
  }

  void report(Anomaly anomaly, TransactionId reader, const Sight& seen, const Sight& other,
              VersionId missed) {
    const TransactionId writer = index_.writer(missed);
    findings_.add(anomaly, {writer, reader}, [&] {
      const std::string older = index_.is_initial(other.version)
                                    ? std::string("in its initial state")
                                    : fmt::format("at {}", value(other.version));
      return fmt::format(
          "{} wrote {} to {} and {} to {}. {} saw the first write, but {}read {} {}, which is "
          "older than the second.",
          name_of(history_, writer), value(seen.version), key(seen.version), value(missed),
          key(missed), name_of(history_, reader), other.step > seen.step ? "then " : "",
          key(other.version), older);
    });
  }

  const TransactionHistory& history_;
  const Observations& observations_;
  const VersionIndex& index_;
  const std::vector<std::uint32_t>& components_;
  std::uint64_t bound_;
  Findings& findings_;
  std::vector<std::uint32_t> begins_;    ///< by version: its first succession
  std::vector<std::uint32_t> ranks_;     ///< by version
  std::vector<std::uint64_t> searched_;  ///< by version: the last search that met it
  std::uint64_t searches_ = 0;
};

}  // namespace

bool find_fractured_reads(const TransactionHistory& history, const Observations& observations,
                          const std::vector<std::uint32_t>& components, std::uint64_t bound,
                          Findings& findings) {
  return FractureFinder(history, observations, components, bound, findings).find();
}

}  // namespace faultline::isolation
