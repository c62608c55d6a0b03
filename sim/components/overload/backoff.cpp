#include "sim/components/overload/backoff.hpp"

namespace faultline {

using namespace std::chrono_literals;

const ParameterTable<RetrySettings>& retry_parameters() {
  static const ParameterTable<RetrySettings> table{
      integer("attempts", &RetrySettings::attempts, "maximum attempts, including the first")
          .between(1, 100),
      backoff_parameters().lines(),
  };
  return table;
}

const ParameterTable<RetrySettings>& backoff_parameters() {
  static const ParameterTable<RetrySettings> table{
      choice("backoff", &RetrySettings::backoff, "backoff between attempts",
             {{"none", Backoff::none, "retry at once"},
              {"constant", Backoff::constant, "always the base delay"},
              {"exponential", Backoff::exponential,
               "the base delay, doubled after each attempt, up to the cap"},
              {"full_jitter", Backoff::full_jitter, "random, from 0 to the exponential delay"},
              {"equal_jitter", Backoff::equal_jitter,
               "random, from half of the exponential delay to all of it"},
              {"decorrelated_jitter", Backoff::decorrelated_jitter,
               "random, from the base delay to three times the previous delay, up to the cap"}}),
      duration("base", &RetrySettings::base, "base delay of the backoff").above(0ns),
      duration("cap", &RetrySettings::cap, "maximum delay of the backoff").above(0ns),
  };
  return table;
}

}  // namespace faultline
