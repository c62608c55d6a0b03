#include "models/replication/causal/causal.hpp"
#include "models/replication/chain_replication/chain_replication.hpp"
#include "models/replication/epaxos/epaxos.hpp"
#include "models/replication/gossip/gossip.hpp"
#include "models/replication/leader_follower/leader_follower.hpp"
#include "models/replication/leader_follower/systems/failover_rules.hpp"
#include "models/replication/multi_leader/multi_leader.hpp"
#include "models/replication/multi_paxos/multi_paxos.hpp"
#include "models/replication/primary_backup/primary_backup.hpp"
#include "models/replication/quorum/quorum.hpp"
#include "models/replication/raft/learner_rules.hpp"
#include "models/replication/raft/raft.hpp"
#include "models/replication/transactions/rules.hpp"
#include "sim/components/storage/host/on_engine.hpp"
#include "sim/model/registry.hpp"
#include "sim/scenario/billing.hpp"
#include "sim/scenario/rules.hpp"

namespace faultline {
namespace {

/// The other models keep all data on every node of a replica group, which therefore cannot shrink.
class RingScaling final : public ScenarioRules {
 public:
  void declare_scaling(const ScalingContext&, const ServiceSettings& service,
                       Scaling& out) const override {
    if (service.model->name() != quorum::Quorum::name) return;
    out.nodes = true;
    const ParameterValue replicas = service.parameter("replicas");
    if (const auto* total = std::get_if<std::int64_t>(&replicas)) out.min_nodes = *total;
    if (const auto* each = std::get_if<CountsByRegion>(&replicas)) out.min_nodes.by_region = *each;
  }
};

/// A real system whose nodes change has so much data, unless the scenario says otherwise.
constexpr Bytes usual_data_size = 1'000'000'000;

/// What a ring needs to know of its scenario.
class RingData final : public ScenarioRules {
 public:
  void before_settle(const ScenarioDraft& draft, ServiceSettings& service) const override {
    if (service.model->name() != quorum::Quorum::name) return;
    auto& parameters = *static_cast<quorum::Parameters*>(service.parameters.get());
    parameters.of_cassandra = service.preset == "cassandra" || service.preset == "scylladb";
    parameters.stacks_fallbacks = service.preset == "riak";
    // A ring that changes its size streams the rows from before the run, too.
    if (!service.initial_size || service.is_cluster()) return;
    if (!service.preset.empty() && !parameters.data_size && !draft.is_given(service, "row_size"))
      parameters.data_size = usual_data_size;
    if (parameters.data_size && !parameters.row_size)
      parameters.row_size = draft.value_size_for(service);
    parameters.preloaded_rows = std::max(
        static_cast<std::uint64_t>(draft.keys_asked_for(service)),
        parameters.data_size.value_or(0) / std::max<Bytes>(parameters.row_size.value_or(0), 1));
  }
};

/// A real system has a leader and data before the run. A plain model has data if it has a row_size.
class InitialStates final : public ScenarioRules {
 public:
  void before_settle(const ScenarioDraft& draft, ServiceSettings& service) const override {
    if (service.model->name() == raft::Raft::name) fill<raft::Parameters>(draft, service);
    if (service.model->name() == leader_follower::LeaderFollower::name)
      fill<leader_follower::Parameters>(draft, service);
  }

  std::optional<std::string> refuse_change(const ServiceSettings& service,
                                           std::string_view key) const override {
    if (key == "preferred_leader" &&
        service.parameter("failover") != ParameterValue(std::string("election")))
      return "this store does not move a running leader to its preferred_leader (for a switchover, "
             "change \"leader\")";
    const bool fails_back = service.model->name() == raft::Raft::name &&
                            service.parameter("failback_after") != ParameterValue();
    // The files of a storage engine outlive a restart, and keep the settings that they began with.
    const bool shapes_files = key.starts_with("storage") && key != "storage_row_work" &&
                              service.model->parameters().find("storage_row_work") != nullptr;
    return refusal_if_initial(shapes_files || key == "first_leader" || key == "initial_members" ||
                              (key == "first_candidate" && !fails_back) ||
                              (key == "leaders" && service.model->name() == "spanner"));
  }

 private:
  template <class Parameters>
  static void fill(const ScenarioDraft& draft, ServiceSettings& service) {
    auto& parameters = *static_cast<Parameters*>(service.parameters.get());
    replication::InitialState& initial = parameters.initial;
    initial.has_leader = !service.preset.empty();
    std::optional<Bytes>& data_size = parameters.costs.data_size;
    if (service.members && !service.preset.empty() && !data_size && !parameters.row_size)
      data_size = usual_data_size;
    const bool has_rows = !service.preset.empty() || data_size;
    initial.row_size = parameters.row_size.value_or(has_rows ? draft.value_size_for(service) : 0);
    if (initial.row_size == 0) return;
    constexpr Bytes max_size = Bytes{1} << 60U;
    const auto keys = std::max(static_cast<std::uint64_t>(draft.keys_asked_for(service)),
                               data_size.value_or(0) / initial.row_size);
    initial.rows = std::min(keys / service.copies, max_size / initial.row_size);
  }
};

/// Bills the key-value and transactional stores of all families, unless they are in memory only.
class StoreBilling final : public ScenarioRules {
 public:
  void declare_billing(const ServiceSettings& service, Billing& out) const override {
    if (!has_replicas(*service.model, service.parameters.get())) return;
    const ParameterList& list = service.model->parameters();
    const ParameterValue in_memory = std::string("memory");
    out.stores_keys = list.find("durability") == nullptr ||
                      list.read(service.parameters.get(), "durability") != in_memory;
  }
};

}  // namespace

void register_replication(Registry& registry) {
  registry.add_model<OnEngine<causal::Causal>>();
  registry.add_model<OnEngine<chain_replication::ChainReplication>>();
  registry.add_model<OnEngine<epaxos::Epaxos>>();
  registry.add_model<OnEngine<gossip::Gossip>>();
  registry.add_model<leader_follower::LeaderFollower>();
  registry.add_model<OnEngine<multi_leader::MultiLeader>>();
  registry.add_model<OnEngine<multi_paxos::MultiPaxos>>();
  registry.add_model<OnEngine<primary_backup::PrimaryBackup>>();
  registry.add_model<quorum::Quorum>();
  registry.add_model<OnEngine<raft::Raft>>();
  registry.add_rules<leader_follower::FailoverRules>();
  registry.add_rules<raft::LearnerRules>();
  registry.add_rules<replication::TransactionRules>();
  registry.add_rules<InitialStates>();
  registry.add_rules<RingData>();
  registry.add_rules<RingScaling>();
  registry.add_rules<StoreBilling>();
}

}  // namespace faultline
