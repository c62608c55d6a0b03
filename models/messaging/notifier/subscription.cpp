// What a scenario may say of subscribers.
#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "models/messaging/notifier/subscribers.hpp"
#include "sim/core/period.hpp"

namespace faultline {
namespace {

/// Whether a parameter of connections makes a difference to those who subscribe.
bool counts_for_subscribers(std::string_view parameter) {
  static constexpr std::array<std::string_view, 5> all{"protocol", "tls", "resumption", "signature",
                                                       "keep_alive"};
  return std::find(all.begin(), all.end(), parameter) != all.end();
}

void check_target(const WorkloadDraft& draft, Settlement& out) {
  if (draft.target == nullptr || draft.target->tells_news()) return;
  std::vector<std::string_view> others;
  for (const Model* model : draft.models) {
    if (model->tells_news()) others.push_back(model->name());
  }
  out.problems.push_back(
      {"target", fmt::format("\"{}\" tells nobody what others write (subscribe to a "
                             "service in front of it: {})",
                             draft.settings.target, fmt::join(others, ", "))});
}

}  // namespace

const ParameterTable<SubscriptionSettings>& Subscribers::parameters() {
  static const ParameterTable<SubscriptionSettings> table{
      choice("by", &SubscriptionSettings::by, "how they hear of writes",
             {{"short_polling", Delivery::short_polling, "they ask every so often"},
              {"long_polling", Delivery::long_polling,
               "they ask, are answered when there is news, or after a while, and ask again"},
              {"server_sent_events", Delivery::server_sent_events,
               "they ask once, and the answer never ends"},
              {"websocket", Delivery::websocket,
               "over a connection on which both may say something at any time"}}),
      duration("interval", &SubscriptionSettings::interval,
               "short polling: from one question to the next; 10s if it is not given")
          .at_least(std::chrono::milliseconds(1)),
      boolean("resumes", &SubscriptionSettings::resumes,
              "websocket: whether who comes back says what he had last, and gets what came after "
              "it, as with the others; true if it is not given"),
      period("timeout", &SubscriptionSettings::timeout,
             "for how long an answer or a heartbeat may be overdue until they turn to another "
             "node"),
      duration("ramp_up", &SubscriptionSettings::ramp_up,
               "the span over which they come, evenly and at random"),
      number("headers", &SubscriptionSettings::headers, Unit::size,
             "of HTTP, on each question, and as much on its answer"),
  };
  return table;
}

WorkloadTraits Subscribers::traits() {
  return {.passive = true,
          .keys = true,
          .backoff_key = "reconnect",
          .backoff_summary = "for how long subscribers wait until they come back",
          .protocol = Protocol::http_1_1};
}

void Subscribers::settle(const Parameters& subscription, const WorkloadDraft& draft,
                         Settlement& out) {
  check_target(draft, out);
  const ConnectionSettings& connection = draft.settings.connection;
  const auto refuse = [&](bool given, const std::string& path, const char* message) {
    if (given) out.problems.push_back({path, message});
  };
  const bool polls = subscription.by == Delivery::short_polling;
  refuse(subscription.interval && !polls, "subscribe/interval",
         "nobody asks at intervals but short_polling (leave it out)");
  refuse(subscription.resumes && subscription.by != Delivery::websocket, "subscribe/resumes",
         "the others always say what they had last (leave it out, or use websocket)");
  refuse(connection.protocol == Protocol::udp, "connection/protocol",
         "news comes by connections (http/1.1, http/2 or http/3)");
  refuse(connection.keep_alive && !polls, "connection/keep_alive",
         "the connection is always in use (leave it out, or use short_polling)");
  for (const ParameterInfo& info : connection_parameters().info()) {
    const ParameterValue value = connection_parameters().read(&connection, info.name);
    refuse(!std::holds_alternative<std::monostate>(value) && !counts_for_subscribers(info.name),
           "connection/" + info.name,
           "of subscribers' connections only the handshakes are simulated (leave it out)");
  }
}

}  // namespace faultline
