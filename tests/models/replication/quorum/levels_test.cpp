// Replicas by region and Cassandra's consistency levels. Nodes 0 to 2 are in the east, 3 to 5 in
// the west. A message takes 1 ms in a region and from the client, and 30 ms between the regions.
#include <optional>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "models/replication/quorum/quorum.hpp"

#include "tests/sim/model/conversation.hpp"

namespace faultline::quorum {
namespace {

using namespace std::chrono_literals;

Parameters at_levels(const std::string& read, const std::string& write) {
  Parameters parameters;
  parameters.durability = Durability::memory;
  // The test cluster's regions are named by their numbers.
  Quorum::parameters().assign(&parameters, "replicas", CountsByRegion{{"0", 3}, {"1", 3}});
  Quorum::parameters().assign(&parameters, "read_quorum", read);
  Quorum::parameters().assign(&parameters, "write_quorum", write);
  return parameters;
}

struct TwoRegions : testing::Conversation<Quorum> {
  explicit TwoRegions(const Parameters& given)
      : Conversation(given, testing::Stage{.nodes = 6, .regions = {0, 0, 0, 1, 1, 1}}) {
    silent = true;
    network.latency = [](HostId from, HostId to, std::string_view) -> Duration {
      if (from == to) return 0ms;
      const bool across = index_of(from) / 3 + index_of(to) / 3 == 1;
      return across ? 30ms : 1ms;
    };
  }
  /// Its latency; nothing if it fails.
  std::optional<Duration> finish(OperationId id) {
    run_for(1500ms);
    if (operation(id).outcome != Outcome::ok) return std::nullopt;
    return operation(id).completed - operation(id).invoked;
  }
};

TEST_CASE("each level waits for the replicas that Cassandra waits for") {
  struct Case {
    const char* level;
    Duration latency;
    bool survives_partition;
    bool survives_loss_of_two;  // in the coordinator's region
  };
  for (const Case& each :
       {Case{"ONE", 2ms, true, true}, Case{"local_one", 2ms, true, true},
        Case{"Two", 4ms, true, true}, Case{"THREE", 4ms, true, true},
        Case{"LOCAL_QUORUM", 4ms, true, false}, Case{"QUORUM", 62ms, false, true},
        Case{"EACH_QUORUM", 62ms, false, false}, Case{"ALL", 62ms, false, false}}) {
    CAPTURE(std::string(each.level));
    TwoRegions talk(at_levels(each.level, each.level));
    REQUIRE(talk.settlement.problems.empty());
    CHECK(talk.finish(talk.put(0, 7, 101)) == each.latency);
    CHECK(talk.finish(talk.get(0, 7)) == each.latency);
    CHECK(talk.held_by(5, 7) == 101);  // writes go to all

    talk.cut({0, 1, 2}, {3, 4, 5});
    CHECK(talk.finish(talk.put(0, 7, 102)).has_value() == each.survives_partition);
    CHECK(talk.finish(talk.get(0, 7)).has_value() == each.survives_partition);
    talk.heal();
    talk.run_for(3s);
    CHECK(talk.held_by(5, 7) == 102);  // by a hint

    talk.crash(1);
    talk.crash(2);
    CHECK(talk.finish(talk.put(0, 7, 103)).has_value() == each.survives_loss_of_two);
    CHECK(talk.finish(talk.get(0, 7)).has_value() == each.survives_loss_of_two);
  }
}

TEST_CASE("local reads see EACH_QUORUM writes, and go on in a partition") {
  TwoRegions talk(at_levels("LOCAL_QUORUM", "EACH_QUORUM"));
  talk.put(0, 7, 101);
  talk.run_for(62ms);
  talk.cut({0, 1, 2}, {3, 4, 5});
  const OperationId read = talk.get(4, 7);
  CHECK(talk.finish(read) == 4ms);
  CHECK(talk.operation(read).observed == 101);
  CHECK(talk.sent_by_name[Fetch::name] == 3);
}

TEST_CASE("levels have their PACELC classes") {
  const auto pacelc = [](const char* read, const char* write) {
    const Claims claims = TwoRegions(at_levels(read, write)).service->claims();
    return std::string(claims.on_partition == Claims::Partition::availability ? "PA" : "PC") +
           (claims.otherwise == Claims::Else::latency ? "/EL" : "/EC");
  };
  CHECK(pacelc("ONE", "ONE") == "PA/EL");
  CHECK(pacelc("LOCAL_QUORUM", "LOCAL_QUORUM") == "PA/EL");
  CHECK(pacelc("LOCAL_QUORUM", "QUORUM") == "PC/EL");
  CHECK(pacelc("LOCAL_ONE", "EACH_QUORUM") == "PC/EL");
  CHECK(pacelc("LOCAL_QUORUM", "EACH_QUORUM") == "PC/EC");
  CHECK(pacelc("QUORUM", "majority") == "PC/EC");
  CHECK(pacelc("LOCAL_ONE", "ALL") == "PC/EC");
}

TEST_CASE("regions of different sizes get their replicas, spread evenly") {
  const std::vector<std::uint32_t> regions{0, 0, 0, 0, 0, 0, 1, 1, 1, 1, 2};
  const std::vector<std::uint32_t> replicas{3, 2, 0};
  const Placement placement(regions, replicas);
  REQUIRE(placement.partitions() == 12);
  for (NodeNumber node = 0; node < regions.size(); ++node) {
    // 3 of 6 and 2 of 4: half of the partitions.
    CHECK(placement.partitions_of(node, 5).size() == (node < 10 ? 6 : 0));
  }
  for (std::uint32_t partition = 0; partition < 12; ++partition) {
    for (std::uint32_t place = 0; place < 5; ++place) {
      const NodeNumber node = placement.node_at(partition, place);
      CHECK(regions[node] == (place < 3 ? 0 : 1));
      CHECK(placement.place_of(node, partition) == place);
    }
  }
}

TEST_CASE("anti-entropy repairs replicas by region") {
  Parameters parameters = at_levels("ONE", "ONE");
  Quorum::parameters().assign(&parameters, "replicas", CountsByRegion{{"0", 2}, {"1", 1}});
  parameters.hinted_handoff = false;
  parameters.anti_entropy = 1s;
  TwoRegions talk(parameters);
  const auto held_in_west = [&] {
    return talk.held[3].size() + talk.held[4].size() + talk.held[5].size();
  };
  talk.cut({0, 1, 2}, {3, 4, 5});
  for (Key key = 0; key < 20; ++key) talk.put(0, key, 100 + key);
  talk.run_for(2s);
  CHECK(held_in_west() == 0);
  talk.heal();
  talk.run_for(30s);
  CHECK(held_in_west() == 20);
}

TEST_CASE("replicas and levels that do not fit the deployment are refused") {
  const auto problem = [](const ParameterValue& replicas, const char* level, bool sloppy = false) {
    Parameters parameters = at_levels(level, "ONE");
    Quorum::parameters().assign(&parameters, "replicas", replicas);
    parameters.sloppy = sloppy;
    ServiceView view;
    view.nodes.resize(6);
    view.regions = {0, 0, 0, 1, 1, 1};
    view.region_names = {"east", "west", "north"};
    Settlement out;
    Quorum::settle(parameters, view, out);
    return out.problems.size() == 1 ? out.problems[0].parameter : std::string("none, or several");
  };
  CHECK(problem(CountsByRegion{{"east", 4}}, "ONE") == "replicas");
  CHECK(problem(CountsByRegion{{"north", 1}}, "ONE") == "replicas");
  CHECK(problem(CountsByRegion{{"east", 3}}, "LOCAL_ONE") == "read_quorum");
  CHECK(problem(std::int64_t{1}, "LOCAL_QUORUM") == "read_quorum");
  CHECK(problem(std::int64_t{2}, "THREE") == "read_quorum");
  CHECK(problem(CountsByRegion{{"east", 2}, {"west", 2}}, "ONE", true) == "sloppy");
  CHECK_THROWS_WITH_AS(at_levels("SERIAL", "ONE"), doctest::Contains("one of majority, ONE"),
                       BadValue);
}

}  // namespace
}  // namespace faultline::quorum
