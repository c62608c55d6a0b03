// What clients see, and the life of a node. The algorithm's parts are in the files beside this.
#include "models/replication/multi_paxos/multi_paxos.hpp"

#include <algorithm>

#include "sim/components/replication/majority.hpp"

namespace faultline::multi_paxos {

std::vector<Value> Durable::unapplied_writes() const {
  std::vector<Value> values;
  for (Slot slot = disk->ledger.chosen_until() + 1; slot <= disk->ledger.last(); ++slot) {
    const Vote* vote = disk->ledger.find(slot);
    if (vote != nullptr && vote->proposal.kind == Proposal::Kind::write)
      values.push_back(vote->proposal.command.value);
  }
  return values;
}

MultiPaxos::MultiPaxos(Context& context, const Parameters& parameters, Durable& durable)
    : LedNode(context),
      parameters_(parameters),
      durable_(durable),
      peers_(context.peers()),
      write_back_(context, durable, parameters.durability),
      patience_(parameters.retransmission) {
  // Nothing to take back after a power loss where nothing outlives even a crash.
  if (parameters_.durability == Durability::memory) durable_.set_journaled(false);
}

void MultiPaxos::start() {
  // An operator brings a new cluster up on empty disks at the start of the run; from then on an
  // empty disk is a lost one.
  const bool first_boot = context_.endpoint().queue().now() == Time{};
  if (first_boot) disk().complete.set(true);
  catching_up_ = !first_boot;
  std::vector<Key> keys;  // that this replica held before
  if (ledger().snapshot()) {
    for (const auto& [key, stored] : ledger().snapshot()->image.table) keys.push_back(key);
  }
  for (Slot slot = ledger().first(); slot <= ledger().last(); ++slot) {
    const Vote* vote = ledger().find(slot);
    if (vote != nullptr && vote->proposal.kind == Proposal::Kind::write) {
      keys.push_back(vote->proposal.command.key);
    }
  }
  if (parameters_.durability == Durability::memory && !first_boot) {
    durable_.disk = std::make_unique<Durable::Disk>(durable_);
  }
  if (flawed(Flaw::forgets_promise)) disk().promised.set({});
  for (const Key key : keys) holds(key, nil);
  restore_from_snapshot();
  execute();
  progress_.start_at(progress_.last(), context_.elapsed());
  if (durable_.journaled() && parameters_.durability == Durability::write) {
    spawn(flush_now_and_then(durable_));
  }

  // It may have heard a leader just before, and given its word not to help another for a while.
  if (!first_boot) last_heard_ = now();
  if (first_boot && parameters_.first_candidate == my_number()) {
    spawn(wait_for_leader(++timer_, Duration(1)));  // prepares as soon as all are up
  } else {
    start_election_timer();
  }
}

// ---- requests ----------------------------------------------------------------------------------

Task<Response> MultiPaxos::serve(Request request) {
  if (!leader_ && parameters_.forward) co_await hold(request, parameters_.timeout);
  if (leading()) co_return co_await lead(request);
  if (!leader_ || !parameters_.forward) co_return refuse(request, Error::not_leader);
  co_return co_await pass_on(request, *leader_, parameters_.timeout);
}

Task<Response> MultiPaxos::lead(Request request) {
  return executor_.run(*this, &MultiPaxos::process, std::move(request));
}

Task<Response> MultiPaxos::process(Request request) {
  if (rows_ != nullptr && request.reads()) {
    co_await find_rows(*rows_, request, [&] { return machine_.answer(request); });
  }
  if (!leading()) co_return refuse(request, Error::not_leader);
  if (request.reads() && parameters_.reads != Reads::log) co_return co_await read(request);
  co_return co_await propose(request);
}

void MultiPaxos::report_open_slots() {
  const Slot open = leading() && next_slot_ > executed_ ? next_slot_ - 1 - executed_ : 0;
  window_.set_in_use(static_cast<double>(std::min(open, static_cast<Slot>(parameters_.window))));
}

/// Has a request chosen in the next slot, and answers when it has been executed.
Task<Response> MultiPaxos::propose(Request request) {
  // At most so many slots may be open: the alpha of "simple", section 3.
  const auto window = static_cast<Slot>(parameters_.window);
  while (next_slot_ > executed_ + window) {
    const ResourceWait waiting = window_.wait();
    const bool opened =
        co_await executions_.until(context_.endpoint(), next_slot_ - window, parameters_.timeout);
    if (!leading()) co_return refuse(request, Error::not_leader);
    if (!opened) {
      window_.refuse();
      co_return refuse(request, Error::overloaded);
    }
  }
  const bool writes = !request.reads();
  Proposal proposal;
  proposal.kind = writes ? Proposal::Kind::write : Proposal::Kind::read;
  if (writes) proposal.command = {request.key, request.value, request.size, request.session};
  if (writes) entrusted_.take(request.value);
  const Value before = writes ? machine_.value_of(request.key) : nil;
  const Slot slot = next_slot_++;
  report_open_slots();
  put_to_vote(slot, proposal);
  if (executed_ < slot &&
      !co_await executions_.until(context_.endpoint(), slot, parameters_.timeout)) {
    if (!writes) co_return refused(Error::unavailable);
    // Some acceptors may have voted for it, and a later leader may yet have it chosen.
    co_return undecided(leading() ? Error::timeout : Error::indeterminate);
  }
  if (!writes) co_return machine_.answer(request);
  if (rows_ != nullptr) co_await rows_->taken_in();
  co_return machine_.answer_to(request, before);
}

Gauges MultiPaxos::gauges() const {
  Gauges gauges;
  gauges.leads = leading();
  const MultiPaxos* ahead = leading() ? nullptr : lag_reference(leader_, progress_.last());
  if (ahead == nullptr) return gauges;
  const Slot matching = promised() == ahead->promised() ? progress_.last() : executed_;
  gauges.replication_lag = progress_.lag_behind(ahead->progress_, matching, context_.elapsed());
  return gauges;
}

Obstacle MultiPaxos::obstacle(const Inquiry& inquiry) const {
  return LeaderGroup{nodes(), group_member<MultiPaxos>, parameters_.forward}.obstacle(inquiry);
}

Obstacle MultiPaxos::without_quorum(const Inquiry& inquiry) const {
  const std::size_t reached = inquiry.count_reached(self(), nodes());
  const bool to_elect = !leading() && election_quorum() > replication_quorum();
  const std::size_t need = to_elect ? election_quorum() : replication_quorum();
  if (need == majority(nodes().size())) return unless_majority(reached, nodes().size());
  if (reached >= need) return {};
  return {&obstacles::too_few_replicas,
          to_elect ? "election_quorum" : "replication_quorum",
          "\"majority\"",
          self(),
          reached,
          nodes().size(),
          need};
}

Obstacle MultiPaxos::as_candidate(const Inquiry&) const { return stage_of_election(!leader_); }

}  // namespace faultline::multi_paxos
