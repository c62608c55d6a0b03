#include "models/catalog.hpp"

#include "models/caching/cache/cache.hpp"
#include "models/caching/cdn/cdn.hpp"
#include "models/caching/proxy/proxy.hpp"
#include "models/messaging/notifier/notifier.hpp"
#include "models/naming/dns/dns.hpp"
#include "models/naming/service_discovery/service_discovery.hpp"
#include "models/partitioning/secondary_index/secondary_index.hpp"
#include "models/partitioning/sharded/sharded.hpp"
#include "models/replication/causal/causal.hpp"
#include "models/replication/chain_replication/chain_replication.hpp"
#include "models/replication/epaxos/epaxos.hpp"
#include "models/replication/gossip/gossip.hpp"
#include "models/replication/leader_follower/leader_follower.hpp"
#include "models/replication/multi_leader/multi_leader.hpp"
#include "models/replication/multi_paxos/multi_paxos.hpp"
#include "models/replication/primary_backup/primary_backup.hpp"
#include "models/replication/quorum/quorum.hpp"
#include "models/replication/raft/raft.hpp"
#include "models/serving/api_gateway/api_gateway.hpp"
#include "models/serving/autoscaler/autoscaler.hpp"
#include "models/serving/load_balancer/load_balancer.hpp"
#include "models/serving/microservice/microservice.hpp"
#include "models/serving/rate_limiter/rate_limiter.hpp"
#include "models/transactions/atomic_commit/atomic_commit.hpp"
#include "models/transactions/calvin/calvin.hpp"
#include "models/transactions/percolator/percolator.hpp"
#include "models/transactions/saga/saga.hpp"
#include "models/transactions/spanner/spanner.hpp"
#include "sim/components/storage/host/on_engine.hpp"

namespace faultline {
namespace {

Catalog& all_models() {
  static Catalog all{
      &model<api_gateway::ApiGateway>(),
      &model<OnEngine<atomic_commit::AtomicCommit>>(),
      &model<autoscaler::Autoscaler>(),
      &model<cache::Cache>(),
      &model<OnEngine<calvin::Calvin>>(),
      &model<OnEngine<causal::Causal>>(),
      &model<cdn::Cdn>(),
      &model<OnEngine<chain_replication::ChainReplication>>(),
      &model<dns::Dns>(),
      &model<OnEngine<epaxos::Epaxos>>(),
      &model<OnEngine<gossip::Gossip>>(),
      &model<leader_follower::LeaderFollower>(),
      &model<load_balancer::LoadBalancer>(),
      &model<microservice::Microservice>(),
      &model<OnEngine<multi_leader::MultiLeader>>(),
      &model<OnEngine<multi_paxos::MultiPaxos>>(),
      &model<notifier::Notifier>(),
      &model<OnEngine<percolator::Percolator>>(),
      &model<OnEngine<primary_backup::PrimaryBackup>>(),
      &model<proxy::Proxy>(),
      &model<quorum::Quorum>(),
      &model<OnEngine<raft::Raft>>(),
      &model<rate_limiter::RateLimiter>(),
      &model<OnEngine<saga::Saga>>(),
      &model<secondary_index::SecondaryIndex>(),
      &model<service_discovery::ServiceDiscovery>(),
      &model<sharded::Sharded>(),
      &model<OnEngine<spanner::Spanner>>(),
  };
  return all;
}

}  // namespace

const Catalog& catalog() { return all_models(); }

void add_to_catalog(const Model& model) { all_models().push_back(&model); }

}  // namespace faultline
