// How the nodes of a real system use TCP among themselves: the key "tcp" of a preset.
#pragma once

#include <chrono>

#include "sim/core/time.hpp"

namespace faultline {

struct TcpSettings {
  /// A connection is reset after this long without progress. The default is Linux's tcp_retries2.
  Duration timeout = std::chrono::seconds(925);
  /// The long-lived connection carries only the log of one leader. Votes, pings and other calls
  /// have connections of their own.
  bool replication_only = false;
};

}  // namespace faultline
