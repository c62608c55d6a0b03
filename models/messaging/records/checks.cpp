#include "models/messaging/records/checks.hpp"

#include <array>

#include <fmt/format.h>

#include "models/messaging/records/publish.hpp"
#include "sim/model/registry.hpp"

namespace faultline::messaging {
namespace {

bool is_group(const Model& model) {
  return model.consumes() && std::ranges::contains(model.needs(), Broker::interface_name);
}

bool is_broker_or_group(const Model& model) { return is_broker(model) || is_group(model); }

}  // namespace

void add_delivery_checks(Registry& registry) {
  static constexpr std::array checkers{Checker{no_lost_records, is_broker_or_group, nullptr},
                                       Checker{no_duplicates, is_group, nullptr},
                                       Checker{partition_order, is_group, nullptr},
                                       Checker{key_order, is_group, nullptr},
                                       Checker{no_aborted_reads, is_group, nullptr},
                                       Checker{exactly_once, is_group, nullptr}};
  for (const Checker& checker : checkers) registry.add(checker);
}

std::string in_words(RecordId id, const Record& record) {
  return fmt::format("record {} ({}, published at {:.3f} s)", id,
                     record.keyed ? fmt::format("key {}", record.key) : "no key",
                     seconds(record.published));
}

}  // namespace faultline::messaging
