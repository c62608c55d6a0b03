// The acknowledged writes that asynchronous replication leaves at risk, whatever a run lost.
#pragma once

#include "sim/summary/summary.hpp"

namespace faultline::summary {

/// All values are means over the time before the first fault.
struct LossWindow {
  Measured lag;         ///< A write takes this many seconds to reach all replicas.
  Measured write_rate;  ///< It is unknown if the clients' writes may go to another store.
  Measured writes;      ///< This is the product of the two.
  FAULTLINE_FIELDS(lag, write_rate, writes)
};

/// All values are unknown unless the store acknowledges writes that only one node has.
LossWindow loss_window(const Summary& run, const Service& store);

}  // namespace faultline::summary
