// Change of members by joint consensus (section 6), and leadership handed over on purpose
// (dissertation, section 3.10).
//
// A change takes two entries. C_old,new: from the moment a server has it in its log, it counts by
// both, old members and new. Once it is committed by both, neither can decide without the other, so
// C_new may follow; once that is committed, whoever is not in it can go. A server always goes by
// the latest configuration in its log, committed or not.
#include <algorithm>
#include <utility>

#include "models/replication/raft/raft.hpp"

namespace faultline::raft {
namespace {

constexpr Reason late_change{Reason::Role::change,
                             "{node} repeated the change of members, which needs a majority",
                             "reconfigure"};
constexpr EventKind changed_late =
    EventKind{"change of members repeated", "", true}.with(late_change);

constexpr Reason unhealthy{Reason::Role::change,
                           "{node} refused to add a node while a member was down",
                           "strict_reconfig", "false"};
constexpr EventKind member_refused = EventKind{"new member refused", "", true}.with(unhealthy);

constexpr Duration catch_up_poll = std::chrono::milliseconds(100);

}  // namespace

Figures Raft::figures(const Parameters& parameters) {
  static const Figures all({&changed_late, &copy_to_empty_node_began, &full_copy_began,
                            &full_copy_ended, &member_refused});
  return all + replication::transaction_figures(parameters.transactions);
}

// ---- the members of today ----------------------------------------------------------------------

/// From the disk: the snapshot's, then those in the log.
void Membership::rebuild(const Log& log, const ServiceView& service) {
  Configuration first;
  first.members = parameters_.initial_voters(service);
  if (log.snapshot()) first = log.snapshot()->configuration;
  configurations_ = {{log.snapshot_end().index, first}};
  for (Index index = log.snapshot_end().index + 1; index <= log.last(); ++index) {
    note(index, log.at(index));
  }
}

Configuration Membership::at(Index index) const {
  Configuration latest = configurations_.front().second;
  for (const auto& [from, configuration] : configurations_) {
    if (from <= index) latest = configuration;
  }
  return latest;
}

void Membership::truncate(Index kept) {
  while (configurations_.size() > 1 && latest_index() > kept) configurations_.pop_back();
}

// ---- the members of tomorrow -------------------------------------------------------------------

/// What the operator has ordered for a time that has come.
void Raft::follow_schedule() {
  const Duration today = now().time_since_epoch();
  const Reconfiguration* due = nullptr;
  for (const Reconfiguration& change : parameters_.reconfigurations) {
    if (change.at <= today) due = &change;
  }
  const bool free = membership_.may_change(current_term());
  if (due != nullptr && free && configuration().members != due->members) {
    if (leadership_.reign().began.time_since_epoch() > due->at && current_term() > 1)
      emit(changed_late);
    spawn(change_members(due->members));
  }
  while (const Transfer* transfer = transfer_.next_due(parameters_.transfers, today)) {
    if (today < transfer->at + parameters_.election_timeout_min) begin_transfer(transfer->to);
  }
  if (!parameters_.failback_after) return;
  const auto preferred =
      roster().leader.value_or(static_cast<std::uint32_t>(parameters_.first_candidate));
  const Peer& peer = followers_[preferred];
  const bool is_ready = roster().serves(preferred) && !peer.installing &&
                        now() < peer.contact + 2 * parameters_.heartbeat;
  if (transfer_.is_failback_due(is_ready, now(), *parameters_.failback_after))
    begin_transfer(preferred);
}

Task<> Raft::change_members(Members target) {
  const Term term = current_term();
  // New servers get the log before they count: else nothing could be committed until they have it
  // (section 6, the first issue).
  const std::uint64_t change = membership_.begin_change(term, target);
  Index goal = 0;
  const auto has_caught_up = [&](std::uint32_t server) {
    return !target.has(server) || configuration().has(server) ||
           followers_[server].match_index >= goal;
  };
  // A long copy leaves a server behind again, so that rounds follow until one is short
  // (dissertation, section 4.2.1).
  for (Time began = Time::min(); began + parameters_.election_timeout_min < now();) {
    began = now();
    goal = log().last();
    for (std::uint32_t server = 0; server < followers_.size(); ++server) {
      while (!has_caught_up(server)) {
        co_await sleep(roster().is_fixed() ? parameters_.heartbeat : catch_up_poll);
        if (!leads(term) || !membership_.is_changing(change)) co_return;
      }
    }
  }
  // An heir that lacks this entry would lose its election.
  while (transfer_.heir()) {
    co_await sleep(catch_up_poll);
    if (!leads(term) || !membership_.is_changing(change)) co_return;
  }
  Entry entry;
  entry.kind = Entry::Kind::configuration;
  entry.configuration = {configuration().members, target};
  append(entry);
}

/// The second half of a change, also of one that an earlier leader has begun; and the leader's
/// leave if it is not a member any more (section 6, the second issue).
void Raft::go_on_with_change() {
  if (membership_.latest_index() > commit_index_) return;
  const Configuration& latest = configuration();
  if (latest.joint()) {
    Entry entry;
    entry.kind = Entry::Kind::configuration;
    entry.configuration = {latest.next, {}};
    append(entry);
  } else {
    if (membership_.has_reached_target(current_term())) membership_.end_change();
    if (!latest.has(my_number())) step_down();
  }
}

// ---- the operator's calls ----------------------------------------------------------------------

/// Returns whether these are the members for good, and otherwise begins the change if it may.
bool Raft::reach_members(Members target) {
  if (commit_index_ < std::max(term_start(), membership_.latest_index())) return false;
  if (configuration() == Configuration{target, {}}) return true;
  if (!membership_.may_change(current_term()) || transfer_.heir()) return false;
  const Members added = target.without(configuration().all());
  if (!added.empty()) followers_[added.lowest()] = {.next_index = log().last() + 1};
  spawn(change_members(target));
  if (!added.empty()) heartbeat(added.lowest());
  return false;
}

bool Raft::add_member(std::uint32_t number) {
  if (membership_.is_learner(number)) return followers_[number].match_index >= term_start();
  Members target = configuration().members;
  const bool is_new = !target.has(number) && membership_.may_change(current_term());
  for (std::uint32_t each = 0; is_new && parameters_.strict_reconfig == true && each < target.end();
       ++each) {
    const Time silent_from = std::max(followers_[each].contact, leadership_.reign().began);
    if (!target.has(each) || each == my_number() ||
        now() < silent_from + parameters_.election_timeout_min)
      continue;
    if (std::exchange(refused_in_, current_term()) != current_term()) emit(member_refused);
    return false;
  }
  target.add(number);
  return reach_members(target);
}

bool Raft::remove_member(std::uint32_t number) {
  // A server that is still catching up is in no entry of the log.
  if (!configuration().has(number) && membership_.latest_index() <= commit_index_)
    membership_.end_change();
  Members leaving;
  leaving.add(number);
  return reach_members(configuration().members.without(leaving));
}

void Raft::hand_over_to(std::uint32_t number) {
  const Peer& heir = followers_[number];
  if (transfer_.heir() || configuration().joint()) return;
  if (heir.pipelining && now() < heir.contact + 2 * parameters_.heartbeat) begin_transfer(number);
}

// ---- leadership handed over --------------------------------------------------------------------

/// Takes no more requests until `number` leads, or an election timeout has passed.
void Raft::begin_transfer(std::uint32_t number) {
  if (number == my_number() || !configuration().has(number)) return;
  transfer_.begin(number);
  spawn(give_up_hand_over(current_term()));
  send_timeout_now_when_ready();
}

/// A clean stop: to the member with the longest log among those that answer.
void Raft::begin_shutdown() {
  if (!leading()) return;
  std::optional<std::uint32_t> best;
  for (std::uint32_t server = 0; server < followers_.size(); ++server) {
    const bool answers = followers_[server].contact > now() - parameters_.election_timeout_min;
    if (server == my_number() || !answers || !configuration().has(server)) continue;
    if (!best || followers_[server].match_index > followers_[*best].match_index) best = server;
  }
  if (best) begin_transfer(*best);
}

void Raft::send_timeout_now_when_ready() {
  if (!transfer_.heir() || followers_[*transfer_.heir()].match_index < log().last()) return;
  if (!clock_.after(safe_time_.promised()))
    return;  // the heir does not know what others were promised
  tell(nodes()[*transfer_.heir()], TimeoutNow{current_term()});
}

Task<> Raft::give_up_hand_over(Term term) {
  co_await sleep(parameters_.election_timeout_min);
  if (leads(term)) transfer_.abort();
}

void Raft::on(EndpointId, const TimeoutNow& request) {
  if (request.term == current_term() && !leading()) spawn(stand_for_election(true));
}

}  // namespace faultline::raft
