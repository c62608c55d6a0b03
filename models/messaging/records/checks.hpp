// The checks of delivery. Monitors run them while the run goes on.
#pragma once

#include <string>
#include <string_view>

#include "models/messaging/records/record.hpp"
#include "sim/check/consistency/check.hpp"

namespace faultline {
class Registry;
}

namespace faultline::messaging {

// This check applies to brokers and to consumer groups.
inline constexpr std::string_view no_lost_records = "no_lost_records";
// These checks apply to consumer groups.
inline constexpr std::string_view no_duplicates = "no_duplicates";
inline constexpr std::string_view partition_order = "partition_order";
inline constexpr std::string_view key_order = "key_order";
inline constexpr std::string_view no_aborted_reads = "no_aborted_reads";
inline constexpr std::string_view exactly_once = "exactly_once";

void add_delivery_checks(Registry& registry);

/// "record 7 (key 42, published at 1.250 s)"
std::string in_words(RecordId id, const Record& record);

/// Counts a violation. `explain` is called only for those that are kept as witnesses.
template <class Explain>
void add_violation(CheckResult& check, const Record& record, Explain explain) {
  constexpr std::size_t max_witnesses = 8;
  check.verdict = Verdict::invalid;
  if (++check.violations > max_witnesses) return;
  Witness& witness = check.witnesses.emplace_back();
  witness.explanation = explain();
  witness.key = record.key;
  if ((record.operation & record_operations) == 0) witness.operations = {record.operation};
}

inline CheckResult check_named(std::string_view name) {
  CheckResult result;
  result.check = name;
  return result;
}

}  // namespace faultline::messaging
