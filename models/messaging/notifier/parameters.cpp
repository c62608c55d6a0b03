#include "models/messaging/notifier/notifier.hpp"

namespace faultline::notifier {

using namespace std::chrono_literals;

const ParameterTable<Parameters>& Notifier::parameters() {
  static const ParameterTable<Parameters> table{
      duration("request_work", &Parameters::request_work,
               "CPU time of a request: a write, a poll, a subscription"),
      duration("message_work", &Parameters::message_work,
               "CPU time of a message that nobody has asked for: news for one subscriber, a "
               "heartbeat, news from another node"),
      duration("connection_work", &Parameters::connection_work,
               "CPU time of a new connection, beside the signature of TLS: who is it, may he do "
               "what he wants"),
      number("connection_memory", &Parameters::connection_memory, Unit::size,
             "what an open connection takes: buffers and stacks of a plain server in Go by default "
             "(Kamardin 2017); the figure connection_bytes is made of it"),
      integer("connections", &Parameters::connections,
              "that a node holds at most, others are refused; any number if it is not given")
          .between(1, 100'000'000),
      integer("backlog", &Parameters::backlog,
              "polls and subscriptions that wait for the processor at most; others are refused")
          .between(1, 100'000'000),
      duration("heartbeat", &Parameters::heartbeat,
               "for how long a connection is silent at most: then a poll is answered with nothing, "
               "and a stream gets a sign of life")
          .at_least(100ms),
      duration("remembers", &Parameters::remembers,
               "for how long a node keeps news for those who come back")
          .above(0ns),
      included(&Parameters::call, call_parameters()),
  };
  return table;
}

void Notifier::settle(Parameters& parameters, const ServiceView&, Settlement& out) {
  settle_calls(parameters.call, out);
}

const Figures& Notifier::figures() {
  static const Figures all({&write_published, &news_sent, &client_connected, &poll_in_vain,
                            &heartbeat_sent, &connections_held, &memory_held});
  return all;
}

}  // namespace faultline::notifier
