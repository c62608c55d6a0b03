#include "sim/run/store_log.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/components/rpc/caller.hpp"
#include "sim/components/storage/conditional_write.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/scenario/workload/operation_log.hpp"
#include "sim/scenario/workload/parts.hpp"
#include "sim/scenario/workload/token_cache.hpp"

namespace faultline {
namespace {

class RunStoreLog final : public StoreLog {
 public:
  RunStoreLog(const Run& run, RunHistory& history, SessionNumbers& sessions)
      : run_(run), history_(history), sessions_(sessions) {
    stores_.reserve(run.services().size());
    for (const auto& service : run.services()) {
      stores_.push_back({TokenCache(service->token_scope())});
      stores_.back().derived.resize(history.scenario_workloads() + 1);
    }
  }

  std::optional<Store> find(std::string_view name) const override {
    const auto& services = run_.scenario().services;
    const auto found = std::ranges::find(services, name, &ServiceSettings::name);
    if (found == services.end() || !has_replicas(*found->model, found->parameters.get())) {
      return std::nullopt;
    }
    return static_cast<Store>(found - services.begin());
  }

  Entry begin(Store store, Request& request, Context& sender, std::span<const Key> rows) override {
    PerStore& state = stores_[store];
    const std::optional<Operation> cause = cause_of(request);
    // A consumer has a session of its own, which is not numbered.
    const bool of_client = cause && cause->session == request.session;
    const OperationId caused_by = request.operation;
    const bool spare = !of_client || state.session(request.session).busy;
    if (spare) request.session = state.take_spare(request.session, sessions_);
    state.session(request.session).busy = true;
    request.token = state.tokens.find(request.session, request.key);
    // A lost write counts against the clients that caused it, even if a consumer made it later.
    const bool has_origin = of_client || (cause && !request.reads());
    const auto origin = has_origin ? std::optional(cause->workload) : std::nullopt;
    OperationLog log(run_.world().queue, history_, derived_workload(store, origin));
    const auto region = static_cast<std::uint16_t>(sender.service().regions[sender.number()]);
    const OperationId operation = log.begin(request, region, sender.elapsed());
    log.count_attempt(operation);
    if (const auto watch = watches_.find(caused_by); watch != watches_.end())
      watch->second.accesses.push_back({operation, store});
    if (cause) state.note_table(request, cause->key);
    // A write that the store tests does not rest on an earlier read.
    const auto* condition = request.body().as<WriteCondition>();
    if (condition == nullptr || !condition->test || condition->is_fence) {
      pair_with_read(state.session(request.session), request, caused_by);
    }
    state.session(request.session).is_atomic =
        condition != nullptr && !condition->is_fence && !condition->is_lock;
    if (request.kind == OperationKind::transaction) {
      const Value first = Value{operation} + rows.size() + 2;  // the number of the write, from 1
      request.set(&Particulars::statements, record_parts(history_, rows, rows.size(), first));
    }
    return {operation, store, spare};
  }

  void end(const Entry& entry, const Response& response) override {
    PerStore& state = stores_[entry.store];
    const Operation operation = std::as_const(history_).operations[entry.operation];
    OperationLog log(run_.world().queue, history_, operation.workload);
    if (log.end(entry.operation, response)) {
      state.tokens.remember(operation.session, operation.key, response.token);
    }
    Session& session = state.session(operation.session);
    session.busy = false;
    if (session.is_atomic && response.accepted() && !response.values.empty() &&
        response.values[0] != operation.written) {
      // What replaced this version before is lost, with all that was built on it.
      Value version = response.values[0];
      while (const auto lost = state.successors.extract({operation.key, version})) {
        forked_.push_back(lost.mapped());
        version = std::as_const(history_).operations[lost.mapped()].written;
      }
      state.successors.emplace(std::pair(operation.key, response.values[0]), entry.operation);
    }
    if (entry.spare_session) state.spares[session.owner].push_back(operation.session);
  }

  void watch_rows(const Request& request) override { ++watches_[request.operation].caches; }

  void add_source_rows(const Request& request, Response& answer) override {
    const auto watch = watches_.find(request.operation);
    SourceRows rows;
    for (const Entry& entry : watch->second.accesses) {
      const Operation access = std::as_const(history_).operations[entry.operation];
      if (access.outcome != Outcome::ok || access.more_count > 0) continue;
      if (access.reads()) rows.versions[{entry.store, access.key}] = access.observed;
      if (access.writes()) rows.versions[{entry.store, access.key}] = access.written;
    }
    if (!rows.versions.empty() && answer.body == Body()) answer.body = Body::of(std::move(rows));
    if (--watch->second.caches == 0) watches_.erase(watch);
  }

  void record_hit(const Request& request, const Response& answer, Context& cache) override {
    const auto* const rows = answer.body.as<SourceRows>();
    if (rows == nullptr) return;
    const auto record = [&](Store store, Key key, Value version) {
      Request read = beside(request, key);
      end(begin(store, read, cache, {}), found(version, 0));
    };
    for (const auto& [row, version] : rows->versions) record(row.first, row.second, version);
    if (!rows->versions.empty()) return;
    // An answer from before the run stands for the first version of the row with its key.
    const std::vector<Store>& behind = stores_behind(cache.service());
    const auto use = [this](Store store) { return stores_[store].table.use; };
    if (const auto store = std::ranges::max_element(behind, {}, use);
        store != behind.end() && use(*store) != Table::Use::none)
      record(*store, stores_[*store].table.first_key + request.key, nil);
  }

  const std::vector<OperationId>& forked() const { return forked_; }

  bool complete() const override { return !run_.stopped_early(); }

  std::optional<bool> holds(Store store, Key key) override {
    const Service& service = *run_.services()[store];
    bool is_up = false;
    for (std::size_t node = 0; node < service.size(); ++node) is_up |= service.up(node);
    if (!is_up || !complete()) return std::nullopt;
    auto& keys = stores_[store].keys_at_end;
    if (!keys) {
      keys.emplace();
      for (const KeyState& row : run_.replica_states(store)) {
        if (std::ranges::any_of(row.held, [](Value value) { return value != nil; })) {
          keys->push_back(row.key);
        }
      }
      std::ranges::sort(*keys);
    }
    return std::ranges::binary_search(*keys, key);
  }

 private:
  struct Session {
    bool busy = false;
    bool is_atomic = false;   ///< its current write is told exactly what it replaces
    std::uint32_t owner = 0;  ///< A spare session acts for this one.
    std::optional<OperationId> last_get{};
    OperationId caused_by = 0;  ///< This request caused that get.
  };
  struct Watch {
    int caches = 0;
    std::vector<Entry> accesses;
  };
  /// Where a store has the rows that are named by the keys of the clients' requests.
  struct Table {
    enum class Use : std::uint8_t { none, written, read };
    Use use = Use::none;
    Key first_key = 0;
  };
  struct PerStore {
    TokenCache tokens;
    Table table{};
    /// By origin, and last that of consumers.
    std::vector<std::optional<std::uint16_t>> derived{};
    std::vector<Session> sessions{};
    /// The idle ones, by owner: a session that served several clients would hop between replicas.
    FlatMap<std::uint32_t, std::vector<std::uint32_t>> spares{};
    std::optional<std::vector<Key>> keys_at_end{};
    /// The acknowledged atomic write that replaced each version of a row.
    std::map<std::pair<Key, Value>, OperationId> successors{};

    void note_table(const Request& request, Key clients_key) {
      const auto use = request.reads() ? Table::Use::read : Table::Use::written;
      if (use > table.use && static_cast<std::uint32_t>(request.key) == clients_key)
        table = {use, request.key - clients_key};
    }
    Session& session(std::uint32_t number) {
      if (number >= sessions.size()) sessions.resize(std::size_t{number} + 1);
      return sessions[number];
    }
    std::uint32_t take_spare(std::uint32_t owner, SessionNumbers& numbers) {
      std::vector<std::uint32_t>& idle = spares[owner];
      if (idle.empty()) {
        session(numbers.next).owner = owner;
        return numbers.next++;
      }
      const std::uint32_t spare = idle.back();
      idle.pop_back();
      return spare;
    }
  };

  /// A put that follows a get of its key for the same request is a read-modify-write, whose parts
  /// are checked for lost updates.
  void pair_with_read(Session& session, const Request& request, OperationId caused_by) {
    if (request.kind == OperationKind::get) {
      // A client that has given up uses its session again, while its request may still write.
      if (session.last_get && session.caused_by < history_.operations.size() &&
          history_.operations.get(session.caused_by, &Operation::error) == Error::timeout)
        abandoned_gets_[{request.session, session.caused_by}] = *session.last_get;
      session.last_get = request.operation;
      session.caused_by = caused_by;
      return;
    }
    if (request.kind != OperationKind::put) return;
    const bool is_latest = session.caused_by == caused_by;
    std::optional<OperationId> read = is_latest ? session.last_get : std::nullopt;
    if (const auto late = abandoned_gets_.extract({request.session, caused_by}); late && !read)
      read = late.mapped();
    if (!read || std::as_const(history_).operations[*read].key != request.key) return;
    history_.operations[*read].part = true;
    history_.operations[request.operation].part = true;
    if (is_latest) session.last_get.reset();
  }

  const std::vector<Store>& stores_behind(const ServiceView& cache) {
    const auto [known, is_new] = behind_.try_emplace(&cache);
    if (!is_new) return known->second;
    const auto& services = run_.scenario().services;
    const Store position = *position_of_service(run_.scenario(), cache.name);
    for (Store store = 0; store < services.size(); ++store) {
      if (reaches(services, position, store)) known->second.push_back(store);
    }
    return known->second;
  }

  std::optional<Operation> cause_of(const Request& request) const {
    if (request.operation >= history_.operations.size()) return std::nullopt;
    const Operation cause = std::as_const(history_).operations[request.operation];
    return cause.workload < history_.scenario_workloads() ? std::optional(cause) : std::nullopt;
  }

  std::uint16_t derived_workload(Store store, std::optional<std::uint16_t> origin) {
    auto& known = stores_[store].derived;
    std::optional<std::uint16_t>& workload = origin ? known[*origin] : known.back();
    if (!workload) {
      workload = static_cast<std::uint16_t>(history_.workloads.size());
      history_.workloads.push_back((origin ? history_.workloads[*origin] : "consumers") + "@" +
                                   run_.scenario().services[store].name);
      history_.derived.push_back({store, origin});
    }
    return *workload;
  }

  const Run& run_;
  RunHistory& history_;
  SessionNumbers& sessions_;
  std::vector<PerStore> stores_;  ///< by service
  std::vector<OperationId> forked_;
  std::map<std::pair<std::uint32_t, OperationId>, OperationId>
      abandoned_gets_;                    ///< by session and request
  std::map<OperationId, Watch> watches_;  ///< by the operation that missed a cache
  std::map<const ServiceView*, std::vector<Store>> behind_;
};

}  // namespace

std::unique_ptr<StoreLog> make_store_log(const Run& run, RunHistory& history,
                                         SessionNumbers& sessions) {
  return std::make_unique<RunStoreLog>(run, history, sessions);
}

const std::vector<OperationId>& forked_writes(const Run& run) {
  return static_cast<const RunStoreLog&>(*run.world().store_log).forked();
}

}  // namespace faultline
