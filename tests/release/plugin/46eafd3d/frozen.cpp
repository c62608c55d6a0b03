// A plug-in that uses the seams added between releases 7cc195e3 and 46eafd3d. Each has an effect:
// hooks.json expects those that have a metric, and checks.sh the others.
#include <chrono>
#include <cstdio>
#include <memory>
#include <string>

#include "headers.hpp"

namespace frozen {

using namespace faultline;
using namespace std::chrono_literals;

/// For hooks that are asked when no metric counts any more.
void note_call(const char* hook) { std::fprintf(stderr, "called %s\n", hook); }

// ---- an asynchronous store: StoreNode, the reasons of its settings, a ring, a deploy ------------

struct Offer {
  static constexpr std::string_view name = "offer";
  using Reply = void;
  Key key;
  VersionedRow row;
};

constexpr EventKind prepared = counter_metric("prepared");
constexpr EventKind ring_size = sum_metric("ring_size");

template <class Self>
struct Asynchronous : StoreNode<Self> {
  using StoreNode<Self>::StoreNode;
  Task<Response> serve(Request request) override {
    const VersionedRow held = this->row(request.key);
    if (request.reads()) co_return found(held.value, held.size);
    this->merge(request.key, {held.version + 1, request.value, request.size});
    this->spawn(replicate(request.key));
    co_await this->context_.overlapping_sync(request.size);
    co_return succeeded();
  }
  Task<> replicate(Key key) {
    co_await this->sleep(200ms);
    for (const EndpointId peer : this->context_.peers())
      this->tell(peer, Offer{key, this->row(key)});
  }
  void on(EndpointId, Offer offer) { this->merge(offer.key, offer.row); }
};

struct CaveatMonitor : Monitor {
  using Monitor::Monitor;
  MonitorReport finish() override {
    MonitorReport report;
    report.findings.push_back({.text = "A frozen caveat.", .caveat = true});
    return report;
  }
};

struct Lazy : Asynchronous<Lazy>, PlannedRestart {
  static constexpr std::string_view name = "frozen_lazy";
  using Asynchronous::Asynchronous;
  static void settle(Parameters&, const ServiceView&, Settlement& settlement) {
    settlement.stale_because = "frozen replicas answer alone";
    settlement.lost_because = "frozen writes wait for nobody";
    settlement.split_because = "frozen leaders never step down";
    settlement.lag_because = "frozen writes leave late";
  }
  static Claims claims(const Parameters&, const ServiceView&) { return {.caveat = "frozen claim"}; }
  static Figures figures(const Parameters&) { return Figures({&prepared}); }
  static std::unique_ptr<Monitor> monitor(const Parameters&, const Service& service) {
    return std::make_unique<CaveatMonitor>(service);
  }
  void prepare_restart() override { emit(prepared); }
};

struct Ring : Asynchronous<Ring>, ResizableRing {
  static constexpr std::string_view name = "frozen_ring";
  using Implements = Interfaces<ResizableRing>;
  using Asynchronous::Asynchronous;
  static Figures figures(const Parameters&) { return Figures({&ring_size}); }
  void reconfigure() override {
    Resharding& change = context_.service().layout->reshardings.back();
    if (change.ended != never) return;
    change.ended = change.at;
    emit(ring_size, change.after);
  }
};

// ---- a store with a leader: obstacles, its log, and a change that its rules refuse --------------

constexpr ObstacleKind no_successor{"frozen_obstacle", "{service} had no frozen successor"};

/// Node 0 leads, and nobody replaces it.
struct Led : StoreNode<Led>, GroupMember, RollsBack, LeaseKeeper, Inspectable {
  static constexpr std::string_view name = "frozen_led";
  struct Parameters : StoreNode::Parameters {
    std::int64_t format = 1;
  };
  struct Durable : StoreNode::Durable, LogsWrites {
    std::vector<Value> unapplied_writes() const override {
      note_call("LogsWrites");
      return {};
    }
  };
  static const ParameterTable<Parameters>& parameters() {
    static const ParameterTable<Parameters> table{
        integer("format", &Parameters::format, "of its files")};
    return table;
  }
  static Contact contact(const Parameters&) { return Contact::in_order; }
  using StoreNode::StoreNode;

  Task<Response> serve(Request request) override {
    if (!leading()) co_return refused(Error::unavailable);
    const VersionedRow held = row(request.key);
    if (request.reads()) co_return found(held.value, held.size);
    merge(request.key, {held.version + 1, request.value, request.size});
    log_.push_back({1, "write", request.key, request.value});
    co_return succeeded();
  }
  Gauges gauges() const override { return {.leads = leading()}; }

  Obstacle obstacle(const Inquiry& inquiry) const override {
    return LeaderGroup{nodes(), group_member<Led>, false}.obstacle(inquiry);
  }
  bool leading() const override { return self() == nodes().front(); }
  Obstacle without_quorum(const Inquiry& inquiry) const override {
    return unless_majority(inquiry.count_reached(self(), nodes()), nodes().size());
  }
  Obstacle as_candidate(const Inquiry&) const override { return {&no_successor}; }

  bool has_taken_over() const override {
    note_call("RollsBack");
    return false;
  }
  std::optional<Time> leading_since() const override {
    note_call("LeaseKeeper");
    return leading() ? std::optional(Time{}) : std::nullopt;
  }
  std::vector<Value> pending_writes() const override { return {}; }

  InspectedReplica inspect() const override { return {.commit = log_.size(), .last = log_.size()}; }
  InspectedEntry inspect_entry(std::uint64_t index) const override { return log_[index - 1]; }
  std::vector<EndpointId> acknowledgers(std::uint64_t) const override {
    note_call("acknowledgers");
    return {};
  }

 private:
  std::vector<InspectedEntry> log_;
};

struct Rules : ScenarioRules {
  void after_settle(ScenarioDraft& draft, ServiceSettings& service) const override {
    if (draft.value_size_for(service) == 777) service.notes.push_back("has values of 777 B");
  }
  std::optional<std::string> refuse_change(const ServiceSettings&,
                                           std::string_view key) const override {
    if (key == "format") return "the format is frozen (keep it)";
    return std::nullopt;
  }
};

}  // namespace frozen

FAULTLINE_PLUGIN(frozen::Lazy, frozen::Ring, frozen::Led, frozen::Rules)
