// A plug-in that uses the seams added between releases 717e6c6c and bc7e1781. hooks.json expects
// the effects that have a metric, and checks.sh the others.
#include <chrono>
#include <optional>
#include <span>

#include "headers.hpp"

namespace frozen {

using namespace faultline;
using namespace std::chrono_literals;

// ---- a store that relays its writes: ReturnAddress, can_talk and the new fields of Settlement ---

constexpr EventKind relayed = counter_metric("relayed");
constexpr EventKind parted = counter_metric("parted");

struct Stored {
  static constexpr std::string_view name = "stored";
};

struct Copy {
  static constexpr std::string_view name = "copy";
  using Reply = Stored;
  Key key;
  VersionedRow row;
};

struct RelayedCopy {
  static constexpr std::string_view name = "relayed copy";
  using Reply = void;
  RelayedCopy(const Copy& what, const ReturnAddress<Stored>& to) : copy(what), coordinator(to) {}
  Copy copy;
  ReturnAddress<Stored> coordinator;
};

struct Relay : StoreNode<Relay> {
  static constexpr std::string_view name = "frozen_relay";
  using StoreNode::StoreNode;
  static Figures figures(const Parameters&) { return Figures({&relayed, &parted}); }
  static void settle(Parameters&, const ServiceView&, Settlement& settlement) {
    settlement.reads_wait_for = "a frozen replica";
    settlement.writes_wait_for = "a frozen relay";
    settlement.stale_because = "frozen replicas answer alone";
    settlement.discarded_because = "frozen replicas drop their backlog";
    settlement.reads_own_writes = true;
    settlement.keeps_siblings = true;
  }

  Task<Response> serve(Request request) override {
    const VersionedRow held = row(request.key);
    if (request.reads()) co_return found(held.value, held.size);
    const Copy copy{request.key, {held.version + 1, request.value, request.size}};
    merge(copy.key, copy.row);
    const EndpointId first = context_.peers().front();
    if (!can_talk(context_.endpoint().world(), self(), first)) emit(parted);
    Replies<Stored> acks = ask(std::span(&first, 1), copy);
    tell(context_.peers().back(), RelayedCopy{copy, acks.also_expect(1)});
    const bool both = co_await acks.until(2, 100ms);
    if (both) emit(relayed);
    co_return succeeded();
  }
  Stored on(EndpointId, Copy copy) {
    merge(copy.key, copy.row);
    return {};
  }
  void on(EndpointId from, RelayedCopy message) {
    message.coordinator.reply(context_.endpoint(), on(from, message.copy), message.copy.key);
  }
};

// ---- Invariants ---------------------------------------------------------------------------------

/// All nodes lead term 1, and none may be down. The number of nodes chooses what is checked.
struct Watched : StoreNode<Watched>, Invariants {
  static constexpr std::string_view name = "frozen_watched";
  using StoreNode::StoreNode;
  void start() override { emit(EventKind::leader_elected, 1); }
  Task<Response> serve(Request) override { co_return found(nil, 0); }

  std::optional<BrokenInvariant> check_invariants(
      std::span<const Node* const> group) const override {
    if (group.back() != nullptr) return std::nullopt;
    return BrokenInvariant{"frozen invariant", "The last frozen node is down."};
  }
  bool has_invariants() const override { return nodes().size() == 3; }
  bool has_one_leader_per_term() const override { return nodes().size() == 4; }
};

// ---- seams that act only within a preset or a diagnosis: they must still compile ----------------

struct AnnouncingRing : TokenAware {
  Time announced_up(EndpointId) const override { return Time::min(); }
  const Service* store() const override { return nullptr; }
};

struct StalledDriver : Driver {
  EndpointId stalled_node(const Inquiry&) const override { return no_endpoint; }
};

std::optional<Time> sent_at(const Request& request) { return request.particulars().timestamp; }
void hold_in_background(ResourceKind& kind) { kind.background = true; }

}  // namespace frozen

FAULTLINE_PLUGIN(frozen::Relay, frozen::Watched)
