// Sagas: a transaction across services as a row of local ones, each of which commits by itself, and
// compensations for those already done if a later one is refused (Garcia-Molina and Salem, "Sagas",
// SIGMOD 1987; Richardson, "Microservices patterns", 2018, chapter 4).
//
//     T1 T2 T3                   every step is done: the saga is completed
//     T1 T2 (T3 refused) C2 C1   what was done is undone
//
// In the paper all steps share a database, and compensations go backwards. Here each service has
// its own, and all are told at once.
//
// Each node is a service that owns a part of the keys; a step is all that a transaction does there.
// Nobody holds a lock from one step to the next, so nobody waits for a service that is down but who
// needs it. The price is isolation: every step is there for all to see as soon as it is done, and
// whoever reads what is compensated later has read what never was.
//
// 1. *Orchestrated*: the node that the client asks tells one service after the other what to do. It
//    notes in a log on its disk that a saga has begun, and how it is to end; after a crash it goes
//    on from there. A service remembers what it has done, and does nothing twice.
//
// 2. *Choreographed*: each service tells the next. Its step and the message stand on its disk with
//    one and the same local commit (a *transactional outbox*), so that there is never one without
//    the other. A message is half a round trip, so a saga takes about half the time; but nobody
//    sees the whole of it, and nobody can give it up.
//
// 3. *Try, confirm, cancel* (Helland, "Life beyond distributed transactions", CIDR 2007, on
//    tentative operations): a step only reserves, and what it writes is there for others once the
//    saga is completed. Whoever wants what is reserved is refused.
//
// If a service is silent, `recovery: forward` asks until it answers, `backward` compensates. Who
// waits for a service that stays away has more and more to see to, and refuses more than
// `max_in_flight`.
//
// Compensations undo what a saga did, not what others did since: a cancelled booking gives back its
// own seat. So a service keeps the writes of open sagas one on top of the other, and a compensation
// takes out its own (Record). Then a failed saga leaves nothing, unless somebody has read it.
//
// Where to find it: orchestration.cpp and choreography.cpp say who asks whom; service.cpp has the
// local transactions.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <string_view>
#include <vector>

#include "models/transactions/partitioned_store.hpp"
#include "models/transactions/saga/events.hpp"
#include "models/transactions/saga/messages.hpp"
#include "sim/components/replication/waiting.hpp"
#include "sim/components/replication/write_back.hpp"
#include "sim/model/catalog.hpp"

namespace faultline::saga {

enum class Style : std::uint8_t { orchestrated, choreographed, try_confirm_cancel };
enum class Recovery : std::uint8_t { forward, backward };

/// Broken on purpose, out of reach of scenarios.
enum class Flaw : std::uint8_t {
  none,
  forgets_a_compensation,  ///< the last step that was done stays
  loses_its_outbox,        ///< what is still to be said is in memory only: lost in a crash
  compensates_twice,       ///< a service that hears twice that a saga failed
  steps_twice,             ///< or is asked twice for a step
  shows_reservations       ///< try, confirm, cancel: before they are confirmed
};

/// See parameters() for meanings, ranges and defaults in words.
struct Parameters {
  Distribution work = Distribution::constant(0);
  Style style = Style::orchestrated;
  Recovery recovery = Recovery::forward;
  Partitioning partitioning;
  double refusals = 0;
  Duration timeout = std::chrono::milliseconds(500);
  std::int64_t most_open = 10'000;
  Durability durability = Durability::fsync;
  Flaw flaw = Flaw::none;
};

/// What a saga has written under a key.
struct Version {
  SagaId saga = 0;
  Value value = nil;
  Bytes size = 0;
};
/// What is under a key.
struct Record {
  Version settled;            ///< of a saga that is completed
  std::vector<Version> open;  ///< on top of it, of sagas that are not over; the latest last
};

/// A service's memory of a step, by which it knows one that it is asked for again.
struct Entry {
  Shared<Statements> statements;  ///< until the saga is over
  Findings findings;
  Time since{};
};

struct Durable : DurableState {
  /// Sagas that are over and still known.
  static constexpr std::uint64_t most_remembered = 10'000;

  DurableMap<Key, Record> records{*this};
  DurableMap<SagaId, Entry> journal{*this};
  DurableLog<SagaId> over{*this};  ///< of those in the journal
  /// What this node has yet to see to: an orchestrator's log, a service's outbox.
  DurableMap<SagaId, State> agenda{*this};
};

/// It reports only refusals.
inline constexpr ResourceKind open_sagas{"sagas", "limit of open sagas", resources::pool,
                                         "max_in_flight"};

class Saga : public ModelNode<Saga>, public PartitionedStore<Parameters> {
 public:
  using Parameters = saga::Parameters;
  using Durable = saga::Durable;
  static constexpr std::string_view name = "saga";
  static constexpr std::string_view summary =
      "Sagas: local transactions with compensation, without isolation (Temporal, Seata).";

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static Claims claims(const Parameters&, const ServiceView&) {
    return {Claims::Partition::availability, Claims::Else::latency};
  }
  static const Figures& figures();

  Saga(Context& context, const Parameters& parameters, Durable& durable);

  void start() override;
  Task<Response> serve(Request request) override;

  using ModelNode::on;
  Task<Findings> on(EndpointId from, Step step);
  Task<Noted> on(EndpointId from, Event event);
  Task<Noted> on(EndpointId from, End end);

  // For tests.
  /// Whether no saga is under way as far as this node knows.
  bool idle() const;

 private:
  /// Who waits here for the end of a choreographed saga.
  struct Client {
    WaitingLine<int> line;
    Findings findings;
    bool over = false;
  };

  // Orchestration: orchestration.cpp.
  Task<Response> carry_through(State state);
  Task<Response> read_only(State state);
  Task<Response> one_step(State state);
  Task<Response> orchestrate(State state);
  Task<Findings> have_done(EndpointId service, State state);
  Task<> see_to(State state);
  Task<> announce(State state);
  /// Tells them until each has confirmed it.
  template <class Message>
  Task<> insist(std::vector<EndpointId> receivers, Message message);
  void decide(State& state);

  // Choreography: choreography.cpp.
  Task<Response> choreograph(State state);
  Task<> hand_on(State state);

  // The service: service.cpp.
  /// In the order of the keys, those that are written first.
  std::vector<EndpointId> services_of(const State& state) const {
    return shards_.owners_of(state.statements->reads());
  }
  Task<> read_rows(State state);
  Findings read(const Statements& statements) const;
  Findings carry_out(const State& state);
  Error objection(const Statements& statements);
  void end_here(SagaId saga, bool completed);
  void take_out(SagaId saga, Key key, bool completed);
  void forget_later(SagaId saga);
  const Version& visible(const Record& record) const;
  Bytes written_here(const State& state) const;

  Task<> persist(Bytes size) { return write_back_.keep(size); }
  /// Whether it has enough to see to.
  bool full() const {
    return std::max(asked_for_, durable_.agenda.size()) >=
           static_cast<std::size_t>(parameters_.most_open);
  }
  Error refuse_saga() {
    Resource(context_.endpoint(), open_sagas).refuse();
    return Error::overloaded;
  }
  bool flawed(Flaw flaw) const { return parameters_.flaw == flaw; }
  bool choreographed() const { return parameters_.style == Style::choreographed; }
  bool reserves() const { return parameters_.style == Style::try_confirm_cancel; }

  static constexpr Bytes entry_size = 64;  ///< of a log or a journal, without values

  const Parameters& parameters_;
  Durable& durable_;
  WriteBack write_back_;
  const PartitionMap shards_;
  std::map<SagaId, std::shared_ptr<Client>> clients_;  ///< who wakes one keeps it meanwhile
  NodeNumbers numbers_;
  std::size_t asked_for_ = 0;  ///< transactions of clients that write and have not ended here
};

template <class Message>
Task<> Saga::insist(std::vector<EndpointId> receivers, Message message) {
  while (!receivers.empty()) {
    auto noted = ask(receivers, message);
    co_await noted.until(receivers.size(), parameters_.timeout);
    for (const auto& answer : noted) std::erase(receivers, answer.from);
  }
}

}  // namespace faultline::saga
