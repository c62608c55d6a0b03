// The configurations in a server's log, and the change of members that it has begun as leader.
#pragma once

#include <cassert>
#include <optional>
#include <utility>
#include <vector>

#include "models/replication/raft/log.hpp"
#include "models/replication/raft/parameters.hpp"

namespace faultline::raft {

class Membership {
 public:
  Membership(const Parameters& parameters, const ServiceView& service)
      : parameters_(parameters), learners_(parameters.learners(service)) {}

  /// A server goes by the latest configuration in its log, committed or not.
  const Configuration& latest() const { return configurations_.back().second; }
  Index latest_index() const { return configurations_.back().first; }
  Configuration at(Index index) const;
  bool may_have_learners() const { return !learners_.empty(); }
  bool is_learner(std::uint32_t number) const {
    return learners_.has(number) && !latest().has(number);
  }
  /// Voters and learners.
  Members replicas() const { return latest().all() | learners_; }
  /// Returns the configuration by which majorities are counted.
  Configuration counting() const {
    if (parameters_.flaw != Flaw::one_majority) return latest();
    Configuration together;  // the flaw: one majority of old and new members together
    together.members = latest().all();
    return together;
  }
  /// The nodes that get the leader's log: members, learners, joining nodes, and leaving nodes until
  /// their removal is committed.
  Members audience(Index committed) const {
    Members all = replicas() | joining_;
    const bool settled = latest_index() <= committed;
    if (!settled && configurations_.size() > 1) {
      all = all | configurations_[configurations_.size() - 2].second.all();
    }
    return all;
  }

  // Each change of the log is reported here.
  void rebuild(const Log& log, const ServiceView& service);
  void note(Index index, const Entry& entry) {
    if (entry.kind != Entry::Kind::configuration) return;
    assert(!configurations_.empty());
    configurations_.emplace_back(index, entry.configuration);
  }
  void truncate(Index kept);

  // A leader makes one change at a time.
  bool may_change(Term term) const { return !latest().joint() && changing_in_ != term; }
  bool has_reached_target(Term term) const {
    return changing_in_ == term && latest().members == joining_;
  }
  /// Returns the number of the change.
  std::uint64_t begin_change(Term term, Members target) {
    assert(may_change(term) && !target.empty());
    changing_in_ = term;
    joining_ = target;
    return ++changes_;
  }
  bool is_changing(std::uint64_t change) const { return changing_in_ && change == changes_; }
  void end_change() {
    changing_in_.reset();
    joining_ = {};
  }

 private:
  const Parameters& parameters_;
  const Members learners_;
  std::vector<std::pair<Index, Configuration>>
      configurations_;               ///< each with the index of its entry
  Members joining_;                  ///< catching up before they become members
  std::optional<Term> changing_in_;  ///< the term in which a change of members was begun
  std::uint64_t changes_ = 0;
};

}  // namespace faultline::raft
