// Paxos Commit: the votes are on record with several nodes, and whoever asks a majority of them
// learns the decision, or makes it.
#include <algorithm>

#include "models/transactions/atomic_commit/atomic_commit.hpp"

namespace faultline::atomic_commit {

// ---- a shard votes ------------------------------------------------------------------------------

void AtomicCommit::register_vote(const Transaction& transaction, const Statements& statements) {
  const std::vector<EndpointId> bound = bound_by(statements);
  const auto place = std::find(bound.begin(), bound.end(), self()) - bound.begin();
  for (const EndpointId acceptor : acceptors()) {
    tell(acceptor, Register{transaction, static_cast<std::uint32_t>(place)});
  }
}

// ---- an acceptor --------------------------------------------------------------------------------

Registered AtomicCommit::on_record(const Transaction& transaction) const {
  const Registered* known = durable_.registered.find(transaction.number);
  return known == nullptr ? Registered() : *known;
}

void AtomicCommit::on(EndpointId, Register vote) { spawn(accept(vote)); }

Task<> AtomicCommit::accept(Register vote) {
  Registered now = on_record(vote.transaction);
  if (now.promised > 0) co_return;  // somebody is finding out the decision: too late
  now.votes |= 1U << vote.shard;
  durable_.registered.put(vote.transaction.number, now);
  co_await persist(64);
  tell(vote.transaction.coordinator(), Registration{vote.transaction, vote.shard});
}

Task<Claimed> AtomicCommit::on(EndpointId, Claim claim) {
  Registered now = on_record(claim.transaction);
  if (claim.ballot <= now.promised) co_return Claimed{false, now.promised};
  now.promised = claim.ballot;
  durable_.registered.put(claim.transaction.number, now);
  co_await persist(64);
  co_return Claimed{true, now.settled, now.commit, now.votes};
}

Task<Settled> AtomicCommit::on(EndpointId, Settle settle) {
  Registered now = on_record(settle.transaction);
  if (settle.ballot < now.promised) co_return Settled{false};
  now.promised = now.settled = settle.ballot;
  now.commit = settle.commit;
  durable_.registered.put(settle.transaction.number, now);
  co_await persist(64);
  co_return Settled{true};
}

void AtomicCommit::on(EndpointId, Forget forget) {
  durable_.registered.erase(forget.transaction.number);
}

/// A coordinator that has died never says that all know the decision. Its votes go once nobody will
/// ask for them any more: no shard is bound to the transaction, nobody decides on it, and it is so
/// old that no shard can still be asked to vote.
Task<> AtomicCommit::forget_what_is_over() {
  const Duration old = 10 * std::max(parameters_.timeout, parameters_.inquire_after);
  for (;;) {
    co_await sleep(old);
    for (const std::uint64_t number : durable_.registered.keys()) {
      if (NodeNumbers::begun(number) + old > context_.elapsed()) break;  // the others are younger
      auto known = ask(nodes(), Inquire{Transaction{0, number}});
      co_await known.all(parameters_.timeout);
      const auto wanted = [](const auto& answer) {
        return answer.reply.standing != Standing::unknown;
      };
      const bool all_say_no =
          known.size() == nodes().size() && std::none_of(known.begin(), known.end(), wanted);
      if (all_say_no) durable_.registered.erase(number);
    }
  }
}

// ---- the coordinator ----------------------------------------------------------------------------

/// Every vote has to be with a majority of the acceptors. There is nothing to put on record here.
Task<Error> AtomicCommit::agree_by_majority(Transaction transaction,
                                            Shared<Statements> statements) {
  const std::vector<EndpointId> shards = shards_.owners_of(statements->reads());
  const std::vector<EndpointId> bound = bound_by(*statements);
  const auto count = std::make_shared<Count>();
  count->acceptors.resize(bound.size());
  count->complete = bound.empty();
  counts_[transaction.number] = count;
  deciding_.insert(transaction.number);
  auto votes = ask(shards, Prepare{transaction});
  bool commit = co_await votes.until(shards.size(), parameters_.timeout);
  if (commit && !count->complete) {
    commit = co_await count->line.until(context_.endpoint(), 1, parameters_.timeout);
  }
  counts_.erase(transaction.number);
  const bool voted_no = why_not_all(votes) == Error::conflict;
  // A shard that said no never registers a yes. If one is silent, others may know more.
  if (!commit && !voted_no) {
    const Standing standing = co_await find_out(transaction, statements);
    if (standing == Standing::unknown) {
      deciding_.erase(transaction.number);
      co_return Error::indeterminate;
    }
    commit = standing == Standing::committed;
  }
  deciding_.erase(transaction.number);
  spawn(announce(transaction, commit ? bound : shards, commit));
  if (commit) co_return Error::none;
  co_return voted_no ? Error::conflict : Error::unavailable;
}

void AtomicCommit::on(EndpointId from, Registration registration) {
  const auto place = counts_.find(registration.transaction.number);
  if (place == counts_.end()) return;
  const std::shared_ptr<Count> count = place->second;
  count->acceptors[registration.shard].insert(from);
  count->complete = std::all_of(count->acceptors.begin(), count->acceptors.end(),
                                [this](const auto& having) { return having.size() >= majority(); });
  if (count->complete) count->line.reached(1);
}

// ---- whoever misses the decision ----------------------------------------------------------------

/// As a new leader does in Paxos: takes over a majority, and decides what it may have decided
/// already. A vote that no majority can have any more is taken for a no.
Task<Standing> AtomicCommit::find_out(Transaction transaction, Shared<Statements> statements) {
  const std::uint32_t all = (1U << bound_by(*statements).size()) - 1;
  std::uint64_t round = 1;
  constexpr int attempts = 5;
  for (int attempt = 0; attempt < attempts; ++attempt) {
    const std::uint64_t ballot = NodeNumbers::of(round, self());
    auto claimed = ask(acceptors(), Claim{transaction, ballot});
    const bool granted = co_await claimed.until(majority(), parameters_.timeout);
    std::uint32_t votes = 0;
    Claimed latest;
    for (const auto& answer : claimed) {
      const Claimed& each = answer.reply;
      round = std::max(round, each.ballot >> NodeNumbers::node_bits);
      if (!each.granted) continue;
      votes |= each.votes;
      if (each.ballot > latest.ballot) latest = each;
    }
    ++round;
    if (granted) {
      const bool all_yes = votes == all && !flawed(Flaw::settles_blindly);
      const bool commit = latest.ballot > 0 ? latest.commit : all_yes;
      auto settled = ask(acceptors(), Settle{transaction, ballot, commit});
      if (co_await settled.until(majority(), parameters_.timeout)) {
        emit(transaction_terminated, transaction.number);
        co_return commit ? Standing::committed : Standing::aborted;
      }
    }
    co_await sleep(from_seconds(random().uniform() * seconds(parameters_.timeout)));
  }
  co_return Standing::unknown;
}

}  // namespace faultline::atomic_commit
