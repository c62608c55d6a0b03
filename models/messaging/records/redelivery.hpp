// Why a group gets a record again. The code that causes a redelivery tells the group's monitor,
// which counts one event for each when it happens.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "sim/model/event_kind.hpp"

namespace faultline::messaging {

enum class Redelivery : std::uint8_t {
  published_twice,
  crash,  ///< A queue's consumer crashed.
  // On a queue.
  requeue,
  visibility_timeout,
  connection_closed,
  failover,
  // On a log.
  retry,
  uncommitted,  ///< A crash came before the commit.
  max_poll_interval,
  session_timeout,
  aborted_transaction,
  // In a job.
  restart,
  lost_task,
  backup_task
};
inline constexpr std::size_t redelivery_count =
    static_cast<std::size_t>(Redelivery::backup_task) + 1;

struct RedeliveryInfo {
  std::string_view event;
  Reason reason;
  std::string_view because;  ///< the clause of a finding
  bool of_broker = false;    ///< the event and its setting are the broker's, not the group's
};

const RedeliveryInfo& info_of(Redelivery why);
const EventKind& event_of(Redelivery why);
/// The events that count at brokers, or those that count at groups.
Figures redelivery_events(bool of_broker);

}  // namespace faultline::messaging
