// Uses what docs/reference/plugin-api.md shows of C++. A hook whose signature has drifted silently
// gives its default, so each has an effect here: hooks.json expects those that have a metric, and
// ../plugin.sh checks the others.
#include <chrono>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>

#include <faultline/components/replication/leader_group.hpp>
#include <faultline/model/durable.hpp>
#include <faultline/model/front_door.hpp>
#include <faultline/model/invariants.hpp>
#include <faultline/model/operable.hpp>
#include <faultline/model/plugin.hpp>
#include <faultline/model/resource.hpp>
#include <faultline/model/store_node.hpp>
#include <faultline/scenario/rules.hpp>

namespace frozen {

using namespace faultline;
using namespace std::chrono_literals;

// ---- a store with a leader: messages, durable state, claims, obstacles and invariants -----------

constexpr EventKind restarts = counter_metric("restarts");
constexpr EventKind refusals = counter_metric("refusals");
constexpr EventKind notes = sum_metric("notes");
constexpr EventKind written = gauge_metric("written", {.chart = "Frozen keys"});
constexpr ObstacleKind no_successor{"frozen_obstacle", "{service} had no frozen successor"};

struct Stored {
  static constexpr std::string_view name = "stored";
  bool accepted() const { return is_accepted; }
  bool is_accepted = true;
};
struct Copy {
  static constexpr std::string_view name = "copy";
  using Reply = Stored;
  Bytes bytes() const { return 4321; }
  std::string traced_fields() const { return debug_text("frozen field", 1); }
  Key key;
  VersionedRow row;
};
struct Vote {
  static constexpr std::string_view name = "vote";
  using Reply = Stored;
};
struct Note {
  static constexpr std::string_view name = "note";
  using Reply = void;
  std::uint64_t worth = 0;
};

/// Node 0 leads, and nobody replaces it.
struct Led : StoreNode<Led>, GroupMember, Invariants {
  static constexpr std::string_view name = "frozen_led";
  struct Parameters : StoreNode::Parameters {
    std::int64_t worth = 1;
    std::int64_t reads = 1;
    bool needs_all = false;
    bool throws = false;
  };
  struct Durable : StoreNode::Durable {
    DurableCell<int> starts{*this};
    DurableMap<Key, int> writes{*this};
    DurableLog<Value> log{*this};
  };
  static const ParameterTable<Parameters>& parameters() {
    static const ParameterTable<Parameters> table{
        integer("worth", &Parameters::worth, "of a note"),
        integer("reads", &Parameters::reads, "has a role").as(ParameterInfo::Role::read_quorum),
        boolean("needs_all", &Parameters::needs_all, "a node that is down breaks the invariant"),
        boolean("throws", &Parameters::throws, "a request fails the model")};
    return table;
  }
  static void settle(Parameters&, const ServiceView&, Settlement& settlement) {
    settlement.guarantee_assumes = {{"frozen", "the frozen leader stays"}};
  }
  static bool is_stationary(const Parameters& parameters) { return parameters.reads == 1; }
  static Claims claims(const Parameters&, const ServiceView&) { return {.is_proven = true}; }
  static Figures figures(const Parameters&) {
    return Figures({&restarts, &refusals, &notes, &written});
  }

  Led(Context& context, const Parameters& parameters, Durable& durable)
      : StoreNode(context, parameters, durable), parameters_(parameters), state_(durable) {}

  void start() override {
    StoreNode::start();
    if (state_.starts.get() > 0) emit(restarts);
    state_.starts.set(state_.starts.get() + 1);
    if (!leading()) return;
    emit(EventKind::leader_elected, 7);
    spawn(tour());
  }
  Task<Response> serve(Request request) override {
    if (parameters_.throws) throw std::runtime_error("frozen failure");
    if (!leading()) {
      const auto response = co_await forward(nodes().front(), request, 500ms);
      co_return response.value_or(undecided(Error::timeout));
    }
    co_await compute(Duration{10us});
    const VersionedRow held = row(request.key);
    if (request.reads()) co_return found(held.value, held.size);
    const Copy copy{request.key, {held.version + 1, request.value, request.size}};
    merge(copy.key, copy.row);
    state_.writes.put(copy.key, 1);
    state_.log.append(request.value);
    context_.log("frozen log", 3);
    auto replies = ask(nodes(), copy);
    const bool has_majority = co_await replies.until(nodes().size() / 2 + 1, 400ms);
    co_return has_majority ? succeeded() : undecided(Error::unavailable);
  }
  Task<Stored> on(EndpointId, Copy copy) {
    merge(copy.key, copy.row);
    co_await sync(durable_);
    co_return Stored{};
  }
  Stored on(EndpointId, Vote) { return {false}; }
  void on(EndpointId, Note note) { emit(notes, note.worth); }
  Gauges gauges() const override {
    return {.leads = leading(), .levels = {{&written, state_.writes.size()}}};
  }

  Obstacle obstacle(const Inquiry& inquiry) const override {
    return LeaderGroup{nodes(), group_member<Led>, true}.obstacle(inquiry);
  }
  bool leading() const override { return context_.number() == 0; }
  Obstacle without_quorum(const Inquiry& inquiry) const override {
    return unless_majority(inquiry.count_reached(self(), nodes()), nodes().size());
  }
  Obstacle as_candidate(const Inquiry&) const override { return {&no_successor}; }

  std::optional<BrokenInvariant> check_invariants(
      std::span<const Node* const> group) const override {
    if (!parameters_.needs_all || group.back() != nullptr) return std::nullopt;
    return BrokenInvariant{"frozen invariant", "The last frozen node is down."};
  }

 private:
  Task<> tour() {
    const Time began = now();
    co_await sleep(Duration{100ms});
    if (now() - began < 100ms || random().uniform() >= 1 || random().below(3) > 2) co_return;
    const auto answer = co_await call(context_.peers().front(), Vote{}, 100ms);
    auto replies = ask(context_.peers(), Vote{});
    const bool has_one = co_await replies.until(1, 100ms);
    if (answer && !has_one) emit(refusals);
    tell(context_.peers().back(), Note{static_cast<std::uint64_t>(parameters_.worth)});
  }

  const Parameters& parameters_;
  Durable& state_;
};

// ---- a store whose nodes never talk: the reasons of its settings, and shared terms --------------

struct Alone : StoreNode<Alone>, Invariants {
  static constexpr std::string_view name = "frozen_alone";
  static constexpr bool stationary = true;
  using StoreNode::StoreNode;
  static void settle(Parameters&, const ServiceView&, Settlement& settlement) {
    settlement.stale_because = "frozen replicas answer alone";
    settlement.lost_because = "frozen writes wait for nobody";
  }
  static Claims claims(const Parameters&, const ServiceView&) {
    return {Claims::Partition::availability, Claims::Else::latency};
  }
  static bool serves(const Parameters&, OperationKind kind) {
    return kind == OperationKind::get || kind == OperationKind::put;
  }

  void start() override { emit(EventKind::leader_elected, 1); }
  Task<Response> serve(Request request) override {
    const VersionedRow held = row(request.key);
    if (request.reads()) co_return found(held.value, held.size);
    merge(request.key, {held.version + 1, request.value, request.size});
    co_return succeeded();
  }

  std::optional<BrokenInvariant> check_invariants(std::span<const Node* const>) const override {
    return std::nullopt;
  }
  bool has_one_leader_per_term() const override { return nodes().size() == 2; }
};

// ---- a store without data that can be operated, or has a front door -----------------------------

struct Lead {
  static constexpr std::string_view name = "lead";
  using Reply = void;
  std::uint64_t term = 0;
};

/// Node 0 leads at first. Each call of the operator leaves a line in the log.
struct Managed : StoreNode<Managed>, Operable {
  static constexpr std::string_view name = "frozen_managed";
  using Implements = Interfaces<Operable>;
  struct Parameters : StoreNode::Parameters {
    FrontDoor front_door;
    Durability durability = Durability::fsync;
  };
  static const ParameterTable<Parameters>& parameters() {
    static const ParameterTable<Parameters> table{
        durability_choice(&Parameters::durability, "what a write survives"),
        included(&Parameters::front_door, front_door_parameters())};
    return table;
  }
  using StoreNode::StoreNode;

  void start() override {
    if (context_.number() == 0) term_ = 1;
  }
  Task<Response> serve(Request request) override {
    co_return request.reads() ? found(nil, 0) : succeeded();
  }
  void on(EndpointId, Lead lead) { term_ = lead.term; }
  Gauges gauges() const override { return {.leads = term_.has_value()}; }
  void reconfigure() override {
    if (context_.service().roster[context_.number()] == MemberState::leaving)
      context_.log("frozen leaving", context_.number());
  }

  std::optional<std::uint64_t> leading_term() const override { return term_; }
  bool add_member(std::uint32_t number) override {
    context_.log("frozen add", number);
    return true;
  }
  bool remove_member(std::uint32_t number) override {
    context_.log("frozen remove", number);
    return true;
  }
  void hand_over_to(std::uint32_t number) override {
    context_.log("frozen hand-over", number);
    tell(nodes()[number], Lead{term_.value_or(0) + 1});
    term_.reset();
  }
  bool promote() override {
    context_.log("frozen promotion", context_.number());
    term_ = 100;
    return true;
  }
  JoinProgress join_progress() const override { return {.copied = 4321, .total = 4321}; }

 private:
  std::optional<std::uint64_t> term_;
};

// ---- a server without data: a resource and a reason ---------------------------------------------

constexpr ResourceKind slots{"frozen_slots", "upload slots", resources::pool, "max_uploads"};
constexpr Reason overflow{Reason::Role::change, "{node} overflowed", "max_uploads"};
constexpr EventKind overflows = counter_metric("overflows").with(overflow);

/// A request holds a slot for 50 ms, or is refused.
struct Server : ModelNode<Server> {
  static constexpr std::string_view name = "frozen_server";
  static constexpr std::string_view summary = "Has a resource of its own.";
  struct Parameters {
    std::int64_t max_uploads = 2;
  };
  static const ParameterTable<Parameters>& parameters() {
    static const ParameterTable<Parameters> table{
        integer("max_uploads", &Parameters::max_uploads, "requests at once")};
    return table;
  }
  static void settle(Parameters&, const ServiceView&, Settlement&) {}
  static Contact contact(const Parameters&) { return Contact::in_order; }
  static Figures figures(const Parameters&) { return Figures({&overflows}); }

  Server(Context& context, const Parameters& parameters)
      : ModelNode(context),
        capacity_(static_cast<double>(parameters.max_uploads)),
        slots_(context.endpoint(), slots, capacity_) {}

  Task<Response> serve(Request) override {
    if (busy_ >= capacity_) {
      slots_.refuse();
      emit(overflows);
      co_return refused(Error::overloaded);
    }
    slots_.set_in_use(++busy_);
    co_await sleep(Duration{50ms});
    slots_.set_in_use(--busy_);
    co_return succeeded();
  }

 private:
  double capacity_;
  double busy_ = 0;
  Resource slots_;
};

struct Rules : ScenarioRules {
  void after_settle(ScenarioDraft&, ServiceSettings& service) const override {
    if (service.model == &model<Led>()) service.notes.emplace_back("follows the frozen rules");
    if (service.model->stationary(service.parameters.get()))
      service.notes.emplace_back("is steady");
  }
  std::optional<std::string> refuse_leader(const ServiceSettings& service, const ServiceView&,
                                           std::uint32_t number) const override {
    if (service.model != &model<Managed>() || number != 2) return std::nullopt;
    return "it is a frozen witness";
  }
};

}  // namespace frozen

FAULTLINE_PLUGIN(frozen::Led, frozen::Alone, frozen::Managed, frozen::Server, frozen::Rules)
