#include "models/replication/transactions/rules.hpp"

#include <string>

#include <fmt/format.h>

#include "models/replication/leader_follower/leader_follower.hpp"
#include "models/replication/raft/raft.hpp"
#include "sim/core/units.hpp"
#include "sim/scenario/reader/transactions.hpp"

namespace faultline::replication {
namespace {

leader_follower::Parameters* as_leader_follower(const ServiceSettings& service) {
  if (service.model->name() != leader_follower::LeaderFollower::name) return nullptr;
  return static_cast<leader_follower::Parameters*>(service.parameters.get());
}

/// Null unless the model has a Participant.
TransactionParameters* transactions_in(const ServiceSettings& service) {
  if (auto* const parameters = as_leader_follower(service)) return &parameters->transactions;
  if (service.model->name() != raft::Raft::name) return nullptr;
  return &static_cast<raft::Parameters*>(service.parameters.get())->transactions;
}

/// The name of the check that the level passes.
const char* promised_check(const TransactionParameters& parameters) {
  if (parameters.isolation == Isolation::read_committed) return "read_committed";
  if (parameters.is_serializable()) return "serializable";
  return parameters.checks_snapshot() ? "snapshot_isolation" : "monotonic_atomic_view";
}

/// Empty if only deadlocks abort.
const char* abort_reason(const TransactionParameters& parameters) {
  if (parameters.on_conflict == OnConflict::abort)
    return "a transaction aborts at once if a concurrent one has written its row (on_conflict)";
  if (parameters.tracks_reads())
    return "at serializable, a transaction aborts if a concurrent one changed the row that it "
           "writes, or if they miss each other's writes (isolation)";
  if (parameters.validates_reads())
    return "at serializable, a transaction aborts if a concurrent one changed what it read "
           "(isolation)";
  if (parameters.checks_snapshot())
    return "at repeatable read, the second transaction to update a row aborts (isolation)";
  return parameters.locking == Locking::version
             ? "the row's version had changed since the transaction read it (locking)"
             : "";
}

/// Returns why the store cannot run at its level, or nothing if it can.
std::string unfit_level(const ServiceSettings& service, const TransactionParameters& parameters) {
  if (!service.preset.empty() && levels_of_preset(service).usual.empty())
    return "this preset has no isolation levels (postgres and mysql have read_committed, "
           "repeatable_read and serializable)";
  const leader_follower::Parameters* const group = as_leader_follower(service);
  if (group == nullptr) return "";
  if (group->available())
    return "two leaders cannot isolate transactions (use on_partition: consistency)";
  // A standby's snapshot would take no part in the dependencies that the primary tracks.
  if (parameters.tracks_reads() && group->read_from != leader_follower::ReadFrom::leader)
    return "PostgreSQL refuses serializable on a standby (use repeatable_read, or read_from: "
           "leader)";
  return "";
}

}  // namespace

void TransactionRules::before_settle(const ScenarioDraft& /*draft*/,
                                     ServiceSettings& service) const {
  TransactionParameters* const parameters = transactions_in(service);
  if (parameters == nullptr || parameters->isolation) return;
  if (parameters->locking || parameters->think) parameters->isolation = Isolation::read_committed;
  if (parameters->commit_protocol) parameters->isolation = Isolation::serializable;
}

/// A level that the user has chosen is reported even if no workload sends a transaction.
void TransactionRules::after_settle(ScenarioDraft& draft, ServiceSettings& service) const {
  TransactionParameters* const parameters = transactions_in(service);
  if (parameters == nullptr) return;
  if (!parameters->isolation) {
    if (transaction_parameters().first_changed(parameters))
      draft.refuse(service, "isolation",
                   "the settings of transactions need a level (set isolation)");
    return;
  }
  if (service.parameter("isolation") == ParameterValue(levels_of_preset(service).usual) &&
      !parameters->locking && !parameters->think)
    return;
  if (const std::string why = unfit_level(service, *parameters); !why.empty())
    return draft.refuse(service, "isolation", why);
  parameters->locking = parameters->locking.value_or(Locking::none);
  parameters->first_updater_wins = parameters->first_updater_wins.value_or(true);
  parameters->read_locks = parameters->read_locks.value_or(false);
  expect_transactions(service);
}

void TransactionRules::expect_transactions(ServiceSettings& service) const {
  TransactionParameters* const parameters = transactions_in(service);
  if (parameters == nullptr || !parameters->isolation) return;
  parameters->are_reported = true;
  const leader_follower::Parameters* const group = as_leader_follower(service);
  service.has_replica_snapshots = group != nullptr && !parameters->commit_protocol &&
                                  service.copies == 1 && !service.is_cluster() &&
                                  group->read_from != leader_follower::ReadFrom::leader;
  const std::string level = parameters->isolation == Isolation::read_committed ? "read committed"
                            : parameters->is_serializable()                    ? "serializable"
                                                                               : "repeatable read";
  const bool locks_for_update = parameters->locking == Locking::for_update;
  service.isolation = {
      {"level", level},
      {"promises", promised_check(*parameters)},
      {"aborts_because", abort_reason(*parameters)},
      {"deadlocks_because", parameters->locks_reads() && !locks_for_update
                                ? "at serializable, reads take shared locks, so two readers that "
                                  "then write wait for each other (isolation)"
                                : "transactions locked the same rows in different orders"}};
  if (const Duration delay = parameters->deadlock_delay(); delay > Duration::zero())
    service.isolation["deadlocks_last"] = print_duration(delay) + " (deadlock_timeout)";
  if (parameters->is_serializable() || locks_for_update) return;
  const bool has_stronger = levels_of_preset(service).has_serializable;
  service.isolation["skews_because"] =
      fmt::format("at {}, only the rows that a transaction writes are locked ({})", level,
                  has_stronger ? "isolation" : "locking");
  if (!parameters->checks_snapshot() && parameters->locking != Locking::version)
    service.isolation["loses_because"] = fmt::format(
        "at {}, a write replaces the newest row, even if its transaction read an older one "
        "({}locking)",
        level, has_stronger ? "isolation, " : "");
}

}  // namespace faultline::replication
