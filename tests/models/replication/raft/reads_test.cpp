// Serializable reads, shared ReadIndex rounds, held requests and replication lag. Every message
// takes 10 ms, and with durability: memory nothing else takes time.
#include <doctest/doctest.h>

#include "models/replication/raft/raft.hpp"

#include "tests/sim/model/conversation.hpp"

namespace faultline::raft {
namespace {

using namespace std::chrono_literals;

/// Three servers at 1.1 s. Node 0 has led since 40 ms, and sends heartbeats every 500 ms.
struct Servers : testing::Conversation<Raft> {
  static Parameters settings(Reads reads, Duration timeout) {
    Parameters given;
    given.reads = reads;
    given.timeout = timeout;
    given.heartbeat = 500ms;
    given.durability = Durability::memory;
    return given;
  }
  explicit Servers(Reads reads, Duration timeout = 1s)
      : Conversation(settings(reads, timeout), testing::Stage{}) {
    silent = true;
    patience = 10s;
    run_until(1100ms);  // between two heartbeats
  }
  Duration latency(OperationId id) const { return operation(id).completed - operation(id).invoked; }
  Duration lag(std::size_t number) const { return node(number)->gauges().replication_lag.value(); }
};

TEST_CASE("a serializable read is local, and stale until the commit reaches the follower") {
  Servers servers(Reads::serializable);
  servers.put(0, 7, 101);  // at the leader after 10 ms, committed at 30, known to followers at 40
  servers.run_for(29ms);
  const OperationId early = servers.get(1, 7);  // arrives at 39
  servers.run_for(2ms);
  const OperationId late = servers.get(1, 7);  // arrives at 41
  servers.run_for(100ms);
  CHECK(servers.operation(early).observed == nil);
  CHECK(servers.operation(late).observed == 101);
  CHECK(servers.latency(late) == 20ms);
  CHECK(servers.service->claims().otherwise == Claims::Else::latency);

  servers.cut({1}, {0, 2});
  servers.put(0, 7, 102);
  servers.run_for(5s);
  const OperationId cut_off = servers.get(1, 7);
  servers.run_for(100ms);
  CHECK(servers.operation(cut_off).observed == 101);
}

TEST_CASE("reads that arrive during a ReadIndex round share the next one") {
  Servers servers(Reads::read_index);
  const std::size_t before = servers.sent_by_name[AppendEntries::name];
  const OperationId first = servers.get(0, 7);  // its round runs from 10 to 30 ms
  servers.run_for(5ms);
  const OperationId second = servers.get(0, 7);  // the next from 30 to 50
  servers.run_for(10ms);
  const OperationId third = servers.get(0, 7);
  servers.run_for(100ms);
  CHECK(servers.latency(first) == 40ms);
  CHECK(servers.latency(second) == 55ms);
  CHECK(servers.latency(third) == 45ms);
  CHECK(servers.sent_by_name[AppendEntries::name] - before == 4);
}

TEST_CASE("a request is held until there is a leader, or for the timeout") {
  Servers servers(Reads::read_index, 7s);
  servers.cut({1}, {0, 2});
  servers.run_for(3s);
  const OperationId refused_write = servers.put(1, 7, 101);
  servers.run_for(8s);
  CHECK(servers.operation(refused_write).outcome == Outcome::failed);
  CHECK(servers.latency(refused_write) == 7020ms);

  servers.run_until(13s);
  const OperationId held_write = servers.put(1, 7, 102);
  servers.run_for(400ms);
  servers.heal();  // the heartbeat of 13,540 ms arrives 10 ms later; then five more messages
  servers.run_for(1s);
  CHECK(servers.operation(held_write).outcome == Outcome::ok);
  CHECK(std::chrono::round<std::chrono::milliseconds>(servers.latency(held_write)) == 600ms);
  CHECK(servers.held_by(0, 7) == 102);
}

TEST_CASE("replication lag is the link's delay, grows in a partition, and is zero when idle") {
  Servers servers(Reads::read_index);
  CHECK(servers.lag(1) == 0ms);
  servers.put(0, 7, 101);
  servers.run_for(300ms);
  CHECK(servers.lag(1) == 10ms);
  servers.cut({1}, {0, 2});
  servers.run_for(3s);
  CHECK(servers.lag(1) == 0ms);  // it has missed nothing
  servers.put(0, 7, 102);
  servers.run_for(2010ms);
  CHECK(servers.lag(1) == 2s);
  servers.heal();
  servers.run_for(4s);
  CHECK(servers.lag(1) == 0ms);
}

}  // namespace
}  // namespace faultline::raft
