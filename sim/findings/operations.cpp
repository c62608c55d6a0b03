// The findings on what the operator of a store did, and what that cost.
#include <fmt/format.h>

#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

/// `is_lossless` says that the store lost no acknowledged write in the whole run.
std::string toll_text(const summary::Resharding& move, bool is_lossless) {
  // Failures that began before the operation are not its cost.
  const bool was_failing = move.before.failed > 0 && move.during.failed > 0;
  const std::string text = was_failing ? "" : text_during_move(move);
  return is_lossless && !text.empty() ? text + " No acknowledged write was lost." : text;
}

const char* interruption_of(const summary::Resharding& move) {
  return move.superseded.known() ? "the next change came" : "the run ended";
}

struct Resized {
  std::string service;
  summary::Resharding move;
  bool is_lossless = false;
  FAULTLINE_FINDING("resize", service, move, is_lossless)

  std::string copy_text() const {
    if (!(move.copies > 0)) return "";
    if (!(move.bytes > 0)) return "No data was copied, and machines start at once (startup_time).";
    if (move.unit == "host") {
      return fmt::format("{} of its replicas moved, with {} (data_size, copy_limit).",
                         wording::whole_percent(move.moved), wording::bytes(move.bytes));
    }
    return fmt::format("{} new node copied {} from the leader (data_size).",
                       move.copies > 1 ? "Each" : "The", wording::bytes(move.bytes / move.copies));
  }

  std::string capacity_text() const {
    if (move.unused)
      return "The new nodes add no capacity, since clients kept to their servers (read_from, "
             "client).";
    constexpr double noise = 1.15;
    return capacities_around_move(move, noise);
  }

  Finding text() const {
    const std::string after = wording::counted(move.after.size, "node");
    const bool replaces = move.before.size == move.after.size;
    if (replaces && !(move.copies > 0)) {
      return {.harm = fmt::format("The service {} had {} at {:.4g} s, and none was replaced.",
                                  service, after, move.from)};
    }
    const std::string change = replaces
                                   ? "replace its dead nodes"
                                   : fmt::format("go from {:g} to {}", move.before.size, after);
    Finding found{.harm = "", .chart = "latency"};
    found.caveats = toll_text(move, is_lossless);
    if (move.to.known()) {
      found.time = {move.from, move.to};
      found.harm = fmt::format("The service {} took {} to {}.", service,
                               wording::duration(move.to - move.from), change);
      found.cause = copy_text();
      found.caveats += capacity_text();
      if (!move.small_rack.empty()) found.caveats += wording::sentence(uneven_move_text(move));
      return found;
    }
    found.harm =
        fmt::format("The service {} began to {} at {:.4g} s, and had not finished when {}.",
                    service, change, move.from, interruption_of(move));
    if (move.would_end.known()) {
      found.cause = fmt::format("It had copied {} of {}, and would take {} in all (data_size).",
                                wording::percent(move.progress), wording::bytes(move.bytes),
                                wording::duration(move.length()));
    }
    return found;
  }
};

struct LeaderMoved {
  std::string service;
  summary::Resharding move;
  bool is_lossless = false;
  FAULTLINE_FINDING("leader_move", service, move, is_lossless)

  Finding text() const {
    Finding found{.harm = "", .chart = "latency"};
    if (!move.to.known()) {
      found.harm = fmt::format("The leadership of {} had not moved to {} when {}.", service,
                               move.place, interruption_of(move));
    } else if (move.promoted) {
      found.harm = fmt::format(
          "The operator promoted {} as it was, since it reached no leader. It led {} from {:.4g} "
          "s.",
          move.place.starts_with(service + "/") ? move.place : "a replica in " + move.place,
          service, move.to);
    } else if (move.switchovers > 0) {
      found.time = {move.from, move.to};
      found.harm = fmt::format("The switchover of {} to {} took {}.", service, move.place,
                               wording::duration(move.to - move.from));
      if (!move.needed_majority) found.caveats = toll_text(move, is_lossless);
    } else {
      found.harm = fmt::format("The leader of {} came to be in {} without a switchover.", service,
                               move.place);
    }
    if (move.needed_majority)
      found.cause =
          "It had to wait for an election: a store that needs a majority promotes no replica by "
          "hand.";
    return found;
  }
};

}  // namespace

Findings findings_of_operations(const Summary& run) {
  Findings found;
  for (const summary::Sharding& store : run.diagnosis.sharding) {
    const Service& service = run.services[store.name];
    const bool is_lossless = service.all().numbers("lost_writes") == 0;
    for (const summary::Resharding& move : store.reshardings) {
      if (move.is_operated()) found.push_back(finding(Resized{store.name, move, is_lossless}));
    }
    for (const summary::Resharding& move : store.leader_moves)
      found.push_back(finding(LeaderMoved{store.name, move, is_lossless}));
  }
  for (Finding& each : found) each.is_operation = true;
  return found;
}

}  // namespace faultline::findings
