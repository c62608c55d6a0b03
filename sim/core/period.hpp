// Periods: how often something comes back, be it a heartbeat, a round of gossip or a look at the
// load.
//
//   period("heartbeat", &Parameters::heartbeat, "how often the leader shows that it is alive"),
//   period_or_zero("anti_entropy", &Parameters::anti_entropy, "how often ...; 0s: never"),
//
// Whoever waits again and again for the same span has one, too, whatever it is called: who sends
// again after a silence, or asks again what was decided. So is every timeout, since whoever has
// waited in vain may ask again.
#pragma once

#include <chrono>
#include <string>
#include <utility>

#include "sim/core/parameters.hpp"

namespace faultline {

/// No period is shorter. Every time costs events, and a "1ns" that was to be "1s" makes so many of
/// them that the run does not end. Nobody can mean less than this: not even by remote access to
/// memory does a message cross a rack in a microsecond, so that nothing could have come of one time
/// before the next; and operating systems wake nobody so exactly (Linux: to 50us).
inline constexpr Duration shortest_period = std::chrono::microseconds(1);

template <class T, class M>
Parameter<T> period(std::string name, M T::*member, std::string sentence) {
  return duration(std::move(name), member, std::move(sentence)).at_least(shortest_period);
}

/// 0s has a meaning of its own, which `sentence` has to tell.
template <class T, class M>
Parameter<T> period_or_zero(std::string name, M T::*member, std::string sentence) {
  Parameter<T> line = duration(std::move(name), member, std::move(sentence));
  line.assign = [any = line.assign](T& settings, const ParameterInfo& info,
                                    const ParameterValue& value, const std::string& folder) {
    const Duration span = detail::to_duration(info, value);
    if (span != Duration::zero() && span < shortest_period) {
      throw BadValue("\"" + std::get<std::string>(value) + "\" is out of range (0s, or at least " +
                     print_duration(shortest_period) + ")");
    }
    any(settings, info, value, folder);
  };
  return line;
}

}  // namespace faultline
