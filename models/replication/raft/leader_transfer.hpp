// The state of a leadership transfer (dissertation, section 3.10). Its steps are in membership.cpp.
#pragma once

#include <cassert>
#include <optional>
#include <vector>

#include "models/replication/raft/parameters.hpp"

namespace faultline::raft {

class LeaderTransfer {
 public:
  /// The server that is to lead next, while a transfer is in progress.
  const std::optional<std::uint32_t>& heir() const { return heir_; }
  /// The heir does not wait for the lease to end, so the lease is void for the rest of the term.
  bool lease_given_up() const { return lease_given_up_; }

  void begin_term() {
    heir_.reset();
    lease_given_up_ = false;
  }
  void begin(std::uint32_t heir) {
    heir_ = heir;
    lease_given_up_ = true;
  }
  void abort() {
    assert(lease_given_up_);
    heir_.reset();
  }
  /// Returns each scheduled transfer once, when it is due. Null if none is.
  const Transfer* next_due(const std::vector<Transfer>& schedule, Duration now) {
    return taken_ < schedule.size() && schedule[taken_].at <= now ? &schedule[taken_++] : nullptr;
  }

 private:
  std::optional<std::uint32_t> heir_;
  bool lease_given_up_ = false;
  std::size_t taken_ = 0;
};

}  // namespace faultline::raft
