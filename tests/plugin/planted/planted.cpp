// Two protocols of its own, and a switch for the flaws of three built-in models.
#include "models/replication/multi_paxos/multi_paxos.hpp"
#include "models/replication/primary_backup/primary_backup.hpp"
#include "models/replication/raft/raft.hpp"
#include "sim/model/plugin.hpp"
#include "sim/scenario/rules.hpp"

#include "tests/plugin/planted/caspaxos.hpp"
#include "tests/plugin/planted/lease.hpp"

namespace planted {

using namespace faultline;

#define PLANT(protocol, mistake)                                                  \
  if (service.model->name() == #protocol && bug(#mistake))                        \
  static_cast<faultline::protocol::Parameters*>(service.parameters.get())->flaw = \
      faultline::protocol::Flaw::mistake

struct BuiltInFlaws final : ScenarioRules {
  void before_settle(const ScenarioDraft&, ServiceSettings& service) const override {
    PLANT(raft, votes_twice);
    PLANT(raft, votes_for_any_log);
    PLANT(raft, skips_the_check);
    PLANT(raft, reads_unconfirmed);
    PLANT(raft, reads_early);
    PLANT(raft, executes_twice);
    PLANT(multi_paxos, accepts_any_ballot);
    PLANT(multi_paxos, forgets_promise);
    PLANT(multi_paxos, proposes_its_own);
    PLANT(multi_paxos, learns_any_ballot);
    PLANT(multi_paxos, chooses_early);
    PLANT(primary_backup, reads_alone);
    PLANT(primary_backup, acknowledges_early);
    PLANT(primary_backup, joins_empty);
  }
};

}  // namespace planted

FAULTLINE_PLUGIN(planted::lease::Lease, planted::caspaxos::CasPaxos, planted::BuiltInFlaws)
