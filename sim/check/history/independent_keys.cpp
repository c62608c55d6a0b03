#include "sim/check/history/independent_keys.hpp"

#include <utility>

#include <fmt/format.h>

namespace faultline {
namespace {

bool may_be_tuple(const Event& event, Argument argument) {
  if (!event.key.nothing() || !event.value.pair() || event.value.children[0].nothing()) {
    return false;
  }
  return argument != Argument::pair || event.value.children[1].pair();
}

bool must_be_tuple(const Event& invocation, Argument argument) {
  return argument == Argument::none && may_be_tuple(invocation, argument) &&
         invocation.value.children[1].nothing();
}

}  // namespace

IndependentKeys::IndependentKeys(std::string_view text, ArgumentOf argument_of)
    : argument_of_(argument_of) {
  const auto source = make_event_source(text);
  std::size_t ambiguous_read = 0;
  for (Event event; source->next_of_client(event);) {
    const std::optional<Argument> argument = argument_of(event.function);
    if (event.type != EventType::invoke || !argument) continue;
    decided_in_ = event.line;
    present_ = may_be_tuple(event, *argument);
    if (!present_ || must_be_tuple(event, *argument)) return;
    if (argument == Argument::none && ambiguous_read == 0) ambiguous_read = event.line;
  }
  if (ambiguous_read > 0) {
    complain_of_line(ambiguous_read,
                     "the value may be a pair or a [key value] tuple (invoke reads with nil for "
                     "pairs, with [key nil] for independent keys)");
  }
}

void IndependentKeys::unwrap(Event& event) const {
  const Argument argument = *argument_of_(event.function);
  const bool invocation = event.type == EventType::invoke;
  if (!present_) {
    if (!invocation || !must_be_tuple(event, argument)) return;
    complain_of_line(event.line,
                     fmt::format("{} is a [key value] tuple, but the value in line {} is not",
                                 edn::excerpt(event.value), decided_in_));
  }
  if (may_be_tuple(event, invocation ? argument : Argument::value)) {
    edn::Term tuple = std::move(event.value);
    // The pair of an operation that did not succeed may be its error.
    if (invocation || event.type == EventType::ok) event.key = std::move(tuple.children[0]);
    event.value = std::move(tuple.children[1]);
  } else if (invocation || event.type == EventType::ok) {
    complain_of_line(event.line,
                     fmt::format("{} is not a [key value] tuple, but the value in line {} is",
                                 edn::excerpt(event.value), decided_in_));
  }
}

}  // namespace faultline
