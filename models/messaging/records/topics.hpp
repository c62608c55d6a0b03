// The topics of a broker, and the parameters by which services name them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "models/messaging/records/record.hpp"
#include "sim/model/catalog.hpp"

namespace faultline::messaging {

inline constexpr std::string_view default_topic = "events";
inline constexpr std::size_t max_topics = 1000;

struct Topic {
  std::string name;
  std::optional<std::int64_t> partitions{};  ///< if the list gives a number
};

/// Reads "orders: 12, invoices". Throws BadValue.
std::vector<Topic> parse_topics(std::string_view list);
/// Like parse_topics(), for a broker's settle(). It reports a problem instead of throwing.
std::vector<Topic> settle_topics(std::string_view list, Settlement& out);
/// The names in the parameter "topics" of a broker; none if they are invalid.
std::vector<std::string> topics_of(const Model& broker, const void* parameters);

/// Returns the positions of the topics in `list`, or else of the first topic. Throws BadValue.
std::vector<TopicId> find_topics(const std::vector<std::string>& topics,
                                 const std::optional<std::string>& list);
/// Like find_topics(), but for one topic.
TopicId find_topic(const std::vector<std::string>& topics, const std::optional<std::string>& name);

}  // namespace faultline::messaging
