// One workload in a run: its clients, what they ask, and what they do when it goes wrong.
//
//   Population shoppers(world, settings, store, client_hosts, history, numbers, 0);
//   shoppers.start();
//   ... run the event queue ...                  // `history` now holds what they saw
//
// One endpoint stands for all clients of a region or a zone. An operation is a task there, which
// calls the service as other services do (calling/caller.hpp).
//
// Outcomes. An attempt is answered well, refused (it did not happen and will not), or undecided: no
// answer in time, or one that says so. An operation is `ok` with the first good answer, `failed` if
// every attempt was refused, else `unknown`, even if the last attempt was refused: one before may
// have happened. What is still under way when the run ends stays as it began: completed `never`,
// outcome `unknown`, no error.
//
// Maps. If clients find their data by themselves, each session has a copy of the map, which may be
// old (model/key_map.hpp). Who is told so asks again at once: that is no retry, but it is a send.
//
// Names. If the target is a name, each session is a machine of its own that looks it up, keeps the
// addresses for as long as it may, and asks these, in their order unless the workload has a rule.
// An operation whose target has no address has failed.
//
// Chance. The k-th operation has the same kind, key, sizes, first node and (open loop) instant
// whatever the service does: each comes from a stream of its own, "WORKLOAD/arrivals", "/keys",
// "/mix", "/sizes",
// "/contact", and retries draw from "WORKLOAD/backoff". Think times of a closed loop draw from
// "/arrivals".
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/components/rpc/caller.hpp"
#include "sim/components/transport/connect.hpp"
#include "sim/core/random.hpp"
#include "sim/core/task.hpp"
#include "sim/model/contact.hpp"
#include "sim/model/service.hpp"
#include "sim/scenario/workload/arrivals.hpp"
#include "sim/scenario/workload/key_chooser.hpp"
#include "sim/scenario/workload/sessions.hpp"
#include "sim/scenario/workload/settings.hpp"
#include "sim/scenario/workload/token_cache.hpp"
#include "sim/scenario/workload/workload.hpp"

namespace faultline {

class Population final : public Workload {
 public:
  /// `client_hosts` gives the host of the clients by region; `index` is the workload's position in
  /// History::workloads. `world`, `history` and `numbers` must outlive the population.
  Population(World& world, const WorkloadSettings& settings, const Service& target,
             std::span<const HostId> client_hosts, History& history, SessionNumbers& numbers,
             std::uint16_t index);
  ~Population() override;

  /// Schedules the first arrivals, or the beginning of the loops, and makes room in the history.
  void start() override;

  /// Operations begun, those waiting for a session included; a read_modify_write counts once.
  std::uint64_t issued() const { return issued_; }
  bool exhausted() const override { return exhausted_; }
  /// Sessions so far, those that stepped in included (see sessions.hpp).
  std::size_t sessions() const { return sessions_.size(); }

  void add_streams(StreamDigests& digests) const override;

 private:
  /// All clients of one region.
  struct Client;
  /// What a session knows of the addresses behind the target's name.
  struct Bearings;
  /// The nodes that one request of a session is sent to.
  class Selection;
  /// What is to be asked, fixed on arrival.
  struct Plan {
    Time intended;
    Key key;
    Bytes size;
    std::uint64_t draw;
    std::uint32_t length;  ///< as Request::length
    OperationKind kind;
    Value operand;                 ///< of an add or a remove
    std::vector<Key> more_keys{};  ///< of a transaction
    std::uint32_t writes = 0;      ///< of a transaction
    std::uint16_t skip = 0;        ///< of a scan; see Request
  };
  struct Streams {
    Streams(std::uint64_t seed, const std::string& workload);
    RandomStream arrivals, keys, mix, sizes, contact, backoff, operands;
  };

  static void on_start(void* population, std::uint64_t);
  static void on_arrival(void* population, std::uint64_t);
  void arrive();
  void schedule_next_arrival();
  bool may_issue();
  Plan draw(Time intended, const TraceArrivals::Entry* entry);
  std::vector<Key> draw_more_keys(Key first);
  void turn_to_page(Plan& plan);
  OperationKind draw_kind();
  void issue(std::size_t session, const Plan& plan);
  void release(std::size_t session);

  Task<> loop(std::size_t session);
  Task<> perform(std::size_t session, Plan plan);
  Task<bool> modify(std::size_t session, const Plan& plan, Request request);
  Task<bool> carry_out(std::size_t session, OperationId operation, Request& request, Route route);

  Client& client_of(std::size_t session) { return *clients_[sessions_[session].client]; }
  Route route_of(std::size_t session, const Request& request, std::uint64_t draw);
  const NodeOrder& nodes_for(std::size_t session, const Request& request);
  bool may_be_lost() const { return map_ && map_->changes(); }
  Transport* transport_of(std::size_t session);
  Task<bool> look_up(std::size_t session, Route& route);
  Request request_for(std::size_t session, const Plan& plan);
  OperationId record(std::size_t session, const Request& request, Time intended, bool part);
  void close(OperationId operation, Outcome outcome, Error error);
  void close_answered(OperationId operation, const Response& response, std::uint32_t session);
  void note_observed(Operation& operation, std::span<const Value> observed);
  void count_attempt(OperationId operation);

  World& world_;
  const WorkloadSettings settings_;
  const CallSettings calls_;
  History& history_;
  const std::uint16_t index_;
  const bool open_;
  Streams streams_;
  ArrivalProcess arrivals_;
  KeyChooser keys_;
  std::array<double, operation_kinds> cumulative_mix_{};
  std::vector<std::unique_ptr<Client>> clients_;
  std::unique_ptr<KeyMap> map_;                      ///< null: clients ask the nodes of the target
  Upstream behind_;                                  ///< whom the map leads to
  std::optional<Upstream> name_;                     ///< the target, if it is a name
  std::vector<std::unique_ptr<Bearings>> bearings_;  ///< by session, once it has looked up the name
  SessionPool sessions_;
  std::vector<TransportRef> connections_;  ///< by session, if they have any
  TokenCache tokens_;
  std::uint64_t issued_ = 0;
  bool exhausted_ = false;
};

}  // namespace faultline
