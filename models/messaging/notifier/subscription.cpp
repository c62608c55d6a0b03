// What a scenario may say of subscribers.
#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "models/messaging/notifier/subscribers.hpp"
#include "sim/core/period.hpp"

namespace faultline {
namespace {

/// Whether a connection parameter matters to subscribers.
bool counts_for_subscribers(std::string_view parameter) {
  static constexpr std::array<std::string_view, 5> all{"protocol", "tls", "resumption", "signature",
                                                       "keep_alive"};
  return std::ranges::contains(all, parameter);
}

void check_target(const WorkloadDraft& draft, Settlement& out) {
  if (draft.target == nullptr || draft.target->tells_news()) return;
  std::vector<std::string_view> others;
  for (const Model* model : draft.models) {
    if (model->tells_news()) others.push_back(model->name());
  }
  out.problems.push_back({"target", fmt::format("\"{}\" does not send notifications (subscribe to "
                                                "a service in front of it, of model {})",
                                                draft.settings.target, fmt::join(others, ", "))});
}

}  // namespace

const ParameterTable<SubscriptionSettings>& Subscribers::parameters() {
  static const ParameterTable<SubscriptionSettings> table{
      choice("by", &SubscriptionSettings::by, "how notifications are delivered",
             {{"short_polling", Delivery::short_polling, "the client polls at a fixed interval"},
              {"long_polling", Delivery::long_polling,
               "the server holds each poll until there is an event or a heartbeat is due; then the "
               "client polls again"},
              {"server_sent_events", Delivery::server_sent_events,
               "one request, whose response streams events"},
              {"websocket", Delivery::websocket, "a persistent two-way connection"}}),
      duration("interval", &SubscriptionSettings::interval,
               "short_polling: time between polls; 10s by default")
          .at_least(std::chrono::milliseconds(1)),
      boolean("resumes", &SubscriptionSettings::resumes,
              "websocket: a client that reconnects sends its last event ID and gets what it "
              "missed, as with the other methods; true by default"),
      period("timeout", &SubscriptionSettings::timeout,
             "how long a response or heartbeat may be overdue before the client reconnects to "
             "another node"),
      duration("ramp_up", &SubscriptionSettings::ramp_up,
               "period over which subscribers connect, at uniformly random times"),
      number("headers", &SubscriptionSettings::headers, Unit::size,
             "size of the HTTP headers on each request and on each response"),
  };
  return table;
}

WorkloadTraits Subscribers::traits() {
  return {.passive = true,
          .keys = true,
          .backoff_key = "reconnect",
          .backoff_summary = "backoff before a subscriber reconnects",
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
         "applies only to short_polling (remove it)");
  refuse(subscription.resumes && subscription.by != Delivery::websocket, "subscribe/resumes",
         "applies only to websocket, since the other methods always resume (remove it, or use "
         "websocket)");
  refuse(connection.protocol == Protocol::udp, "connection/protocol",
         "subscriptions need a connection (use http/1.1, http/2 or http/3)");
  refuse(connection.keep_alive && !polls, "connection/keep_alive",
         "has no effect on a connection that is never idle (remove it, or use short_polling)");
  for (const ParameterInfo& info : connection_parameters().info()) {
    const ParameterValue value = connection_parameters().read(&connection, info.name);
    refuse(
        !std::holds_alternative<std::monostate>(value) && !counts_for_subscribers(info.name),
        "connection/" + info.name,
        "has no effect: only the handshakes of subscribers' connections are simulated (remove it)");
  }
}

}  // namespace faultline
