// The partitions of a managed table, such as DynamoDB's, in a question about a fault.
#pragma once

#include "sim/scenario/reader/reader.hpp"

namespace faultline::what_if {

/// Divides the "partitions" of the preset store "db" among replica groups on the same hosts, so
/// that they fail over separately. `calm` is the document as read.
void shard_partitions(Document& document, const Scenario& calm);

}  // namespace faultline::what_if
