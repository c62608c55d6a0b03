#include "models/messaging/records/topics.hpp"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>

#include "sim/core/plain_text.hpp"
#include "sim/core/text.hpp"
#include "sim/core/trimmed.hpp"

namespace faultline::messaging {
namespace {

Topic parse_topic(std::string_view item) {
  const std::size_t colon = item.find(':');
  Topic topic{std::string(trimmed(item.substr(0, colon)))};
  const auto allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 || c >= 0x80 || c == '.' || c == '_' || c == '-';
  };
  if (topic.name.empty() || !std::ranges::all_of(topic.name, allowed)) {
    throw BadValue(fmt::format(R"("{}" is no name of a topic (use letters, digits, ".", "_", "-"))",
                               topic.name));
  }
  if (colon == std::string_view::npos) return topic;
  const std::string_view count = trimmed(item.substr(colon + 1));
  const std::int64_t partitions = integer_in<std::int64_t>(count).value_or(0);
  if (partitions < 1) {
    throw BadValue(fmt::format(R"(the topic "{}" has "{}" partitions (use a number from 1))",
                               topic.name, count));
  }
  topic.partitions = partitions;
  return topic;
}

}  // namespace

std::vector<Topic> parse_topics(std::string_view list) {
  std::vector<Topic> topics;
  for (const std::string_view item : split_at(list, ',')) {
    Topic topic = parse_topic(item);
    if (std::ranges::contains(topics, topic.name, &Topic::name)) {
      throw BadValue(fmt::format(R"(the topic "{}" is listed twice (remove one))", topic.name));
    }
    if (topics.size() == max_topics) {
      throw BadValue(fmt::format("there are too many topics (at most {})", max_topics));
    }
    topics.push_back(std::move(topic));
  }
  return topics;
}

std::vector<Topic> settle_topics(std::string_view list, Settlement& out) {
  try {
    return parse_topics(list);
  } catch (const BadValue& error) {
    out.problems.push_back({"topics", error.what()});
    return {};
  }
}

std::vector<std::string> topics_of(const Model& broker, const void* parameters) {
  Settlement reported_by_the_broker;
  std::vector<std::string> names;
  for (const Topic& topic :
       settle_topics(std::get<std::string>(broker.parameters().read(parameters, "topics")),
                     reported_by_the_broker)) {
    names.push_back(topic.name);
  }
  return names;
}

std::vector<TopicId> find_topics(const std::vector<std::string>& topics,
                                 const std::optional<std::string>& list) {
  if (!list) return {0};
  std::vector<TopicId> found;
  for (const Topic& topic : parse_topics(*list)) {
    if (topic.partitions) {
      throw BadValue(R"(partitions are set at the broker (move the number to its "topics"))");
    }
    const auto known = std::ranges::find(topics, topic.name);
    if (known == topics.end()) {
      throw BadValue(fmt::format(R"(unknown topic "{}" (add it to the broker's "topics"; {}))",
                                 topic.name, suggestion(topic.name, topics)));
    }
    found.push_back(static_cast<TopicId>(known - topics.begin()));
  }
  return found;
}

TopicId find_topic(const std::vector<std::string>& topics, const std::optional<std::string>& name) {
  const std::vector<TopicId> found = find_topics(topics, name);
  if (found.size() > 1) throw BadValue("records are published to one topic (name only one)");
  return found.front();
}

}  // namespace faultline::messaging
