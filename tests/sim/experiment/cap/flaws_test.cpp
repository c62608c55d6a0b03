// Protocols with one line wrong, where a partition is enough to show it.
#include <doctest/doctest.h>

#include "models/catalog.hpp"
#include "models/replication/quorum/quorum.hpp"
#include "models/replication/raft/raft.hpp"
#include "sim/components/storage/host/on_engine.hpp"
#include "sim/experiment/cap/survey.hpp"
#include "sim/scenario/rules.hpp"

#include "tests/sim/experiment/fixtures.hpp"

namespace faultline::cap {
namespace {

template <class Protocol, auto flaw>
struct PlantedFlaw final : ScenarioRules {
  void before_settle(const ScenarioDraft&, ServiceSettings& service) const override {
    static_cast<typename Protocol::Parameters*>(service.parameters.get())->flaw = flaw;
  }
};

template <class Protocol, auto flaw>
std::string class_with() {
  Registry flawed = registry();
  flawed.add_rules<PlantedFlaw<Protocol, flaw>>();
  Document design = design_for(std::string(Protocol::name), {}, flawed);
  // Otherwise a leader that is cut off steps down before another is elected.
  if (Protocol::name == "raft") design.set("/services/db/check_quorum", "false");
  testing::RecordedProgress progress;
  return survey(stores_in(design, false, flawed, ".").front(), flawed, {}, progress).cap_class();
}

TEST_CASE("cap catches a Raft leader that reads without a majority") {
  CHECK(class_with<OnEngine<raft::Raft>, raft::Flaw::none>() == "CP");
  CHECK(class_with<OnEngine<raft::Raft>, raft::Flaw::reads_unconfirmed>() == "neither");
}

TEST_CASE("cap catches quorums that do not meet, and a repair that goes backwards") {
  CHECK(class_with<quorum::Quorum, quorum::Flaw::none>() == "CP");
  CHECK(class_with<quorum::Quorum, quorum::Flaw::quorums_do_not_meet>() == "neither");
  CHECK(class_with<quorum::Quorum, quorum::Flaw::repairs_backwards>() == "neither");
}

}  // namespace
}  // namespace faultline::cap
